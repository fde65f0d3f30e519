package viatest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gocmd"
	"gyre/internal/safefile"
	"gyre/sim"
)

// Drives reports whether the tests of a package with these imports have campaigns that this package can drive.
func Drives(imports []string) bool {
	module, _, _ := strings.Cut(reflect.TypeFor[Request]().PkgPath(), "/internal/")
	return slices.Contains(imports, module+"/simtest") || slices.Contains(imports, module+"/gyretest")
}

// A Job says how to run go test.
type Job struct {
	Request
	Flags  []string // for go test, such as -tags
	Args   []string // for the test binaries
	Accept string   // the reason with which findings are accepted; empty to leave them as they are

	Kill func(goCommand *os.Process) error // ends go test after an interrupt

	// These are for a search. Without them, each test runs the seeds of its own configuration.
	First sim.Seed
	Count uint64
}

// A Result has the answers of all campaigns. Its paths are relative to the working directory.
type Result struct {
	Packages []Package
	Problems []campaign.Problem // those that belong to no campaign

	ExcusesNothing bool // a finding that occurs fails the run even if it is accepted
	Interrupted    bool // some campaigns have not finished, or not begun
}

// A Package is one run of go test.
type Package struct {
	Dir     string
	Answers []Answer
	Output  string // of go test
	// FailsOtherwise means that go test has a failure that no answer accounts for.
	FailsOtherwise bool
}

// Outcome returns how the campaigns have ended, taken together.
func (r *Result) Outcome() cli.Outcome {
	outcome := (&campaign.Verdict{Problems: r.Problems, Interrupted: r.Interrupted}).Outcome()
	for _, p := range r.Packages {
		for _, a := range p.Answers {
			outcome = cli.Worse(outcome, a.Outcome)
			if r.ExcusesNothing && len(a.Failures) > 0 {
				outcome = cli.Worse(outcome, cli.Violated)
			}
		}
	}
	return outcome
}

// ifInterrupted returns what Replay and Search return along with an error: r after an interruption, and otherwise nil.
func (r *Result) ifInterrupted() *Result {
	if r.Interrupted {
		return r
	}
	return nil
}

// FailureOf returns the failure that the replay of a file has shown, or nil.
func (r *Result) FailureOf(path string) *Failure {
	for _, p := range r.Packages {
		for _, a := range p.Answers {
			i := slices.IndexFunc(a.Failures, func(f Failure) bool { return f.Replayed && finding.SameFile(f.File, path) })
			if i >= 0 {
				return &a.Failures[i]
			}
		}
	}
	return nil
}

// Replay has the tests that saved the files at paths replay them. It runs go test once in each package.
func (j Job) Replay(ctx context.Context, paths []string) (*Result, error) {
	var dirs []string
	files := map[string][]File{}
	for _, path := range paths {
		dir, file, err := PackageOf(path)
		if err != nil {
			return nil, cli.Exit(cli.BadUsage, err)
		}
		if files[dir] == nil {
			dirs = append(dirs, dir)
		}
		files[dir] = append(files[dir], file)
	}
	result := new(Result)
	for _, dir := range dirs {
		j.ReplayOnly, j.Files = true, files[dir]
		p, err := j.goTest(ctx, dir, result, "-run", Pattern(j.Files...))
		if err != nil {
			return result.ifInterrupted(), err
		}
		result.Problems = append(result.Problems, p.notTaken(j.Files)...)
		if j.stops(result) {
			break
		}
	}
	return result, nil
}

// Pattern returns the value of -run that selects the test functions of some files.
func Pattern(files ...File) string {
	var names []string
	for _, f := range files {
		function, _, _ := strings.Cut(f.Test, "/")
		names = append(names, regexp.QuoteMeta(function))
	}
	slices.Sort(names)
	names = slices.Compact(names)
	if len(names) > 1 {
		return "^(" + strings.Join(names, "|") + ")$"
	}
	return "^" + names[0] + "$"
}

// notTaken returns a problem for each file that no campaign of the package has replayed.
func (p *Package) notTaken(files []File) (problems []campaign.Problem) {
	for _, f := range files {
		path := filepath.Join(p.Dir, f.Path)
		if !slices.ContainsFunc(p.Answers, func(a Answer) bool { return slices.Contains(a.Taken, path) }) {
			problems = append(problems, campaign.Problem{
				Outcome: cli.Inconclusive, Name: path, Reason: "no test has replayed them",
				Remedy: "Check that their tests exist, are not skipped, and use this release of Gyre.",
				Detail: fmt.Sprintf("%s: try go test -C %s -v -run %s -gyre.replay %s",
					path, cli.Quote(p.Dir), cli.Quote(Pattern(f)), cli.Quote(f.Path)),
			})
		}
	}
	return problems
}

// Search runs the tests in some directories. A time limit is divided evenly among their campaigns.
func (j Job) Search(ctx context.Context, dirs []string) (*Result, error) {
	if j.For > 0 {
		campaigns, err := j.countCampaigns(ctx, dirs)
		if err != nil {
			return nil, err
		}
		j.For = max(j.For/time.Duration(max(campaigns, 1)), time.Millisecond)
		j.Count = cmp.Or(j.Count, math.MaxInt32)
	}
	if j.Count > 0 {
		seeds := []string{"-gyre.seed=" + j.First.String(), fmt.Sprint("-gyre.seeds=", min(j.Count, math.MaxInt32))}
		j.Args = slices.Concat(seeds, j.Args)
	}
	result := new(Result)
	for _, dir := range dirs {
		p, err := j.goTest(ctx, dir, result)
		if err != nil {
			return result.ifInterrupted(), err
		}
		if len(p.Answers) == 0 {
			result.Problems = append(result.Problems, campaign.Problem{
				Outcome: cli.Inconclusive, Name: dir, Reason: "none of their tests has run a simulation",
				Remedy: "Check -run, and that these packages use this release of Gyre.",
			})
		}
		if j.stops(result) {
			break
		}
	}
	return result, nil
}

// countCampaigns runs the tests with nothing to replay, to see how many campaigns they have.
func (j Job) countCampaigns(ctx context.Context, dirs []string) (n int, err error) {
	j.Request, j.Accept = Request{ReplayOnly: true}, ""
	for _, dir := range dirs {
		p, err := j.goTest(ctx, dir, new(Result))
		if err != nil {
			return 0, err
		}
		n += len(p.Answers)
	}
	return n, nil
}

// stops reports whether the result has a finding at which the user wants to stop.
func (j Job) stops(r *Result) bool {
	return slices.ContainsFunc(r.Packages, func(p Package) bool {
		return slices.ContainsFunc(p.Answers, func(a Answer) bool { return slices.ContainsFunc(a.Findings, j.Stop.At) })
	})
}

// goTest runs go test in dir, and adds the package to result. It is an error if the package does not build.
func (j Job) goTest(ctx context.Context, dir string, result *Result, flags ...string) (*Package, error) {
	var err error
	if j.AnswerDir, err = os.MkdirTemp("", "gyre"); err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(j.AnswerDir) }() // Leftover temporary files do no harm.
	request, err := json.Marshal(j.Request)
	if err != nil {
		return nil, err
	}
	if j.Stop == campaign.StopAtFailure {
		flags = append(flags, "-failfast")
	}
	args := slices.Concat([]string{"test", "-count=1", "-timeout=0"}, j.Flags, flags, []string{"."}, j.Args)
	cmd := gocmd.New(ctx, dir, args...).With(requestVariable+"="+string(request), "GYRE_ACCEPT="+j.Accept)
	cli.WaitForOutput(cmd.Cmd, func() error { return j.Kill(cmd.Process) })
	var output strings.Builder
	cmd.Stdout, cmd.Stderr = &output, &output
	testErr := cmd.Run()

	p := Package{Dir: dir, Output: output.String()}
	if p.Answers, err = readAnswers(j.AnswerDir, dir); err != nil {
		return nil, err
	}
	if ctx.Err() != nil {
		result.Packages, result.Interrupted = append(result.Packages, p), true
		return nil, cli.Exit(cli.Interrupted, nil)
	}
	// The test of such a campaign has ended it, and the output says why.
	p.Answers = slices.DeleteFunc(p.Answers, func(a Answer) bool { return a.Unfinished })
	_, hasRun := errors.AsType[*exec.ExitError](testErr)
	switch {
	case testErr == nil:
	case !hasRun:
		return nil, cli.Usage("go test in %s: %w", dir, testErr)
	case len(p.Answers) == 0 && !failedTest.MatchString(p.Output):
		return nil, cli.Usage("go test in %s has run no test:\n%s", dir, p.Output)
	default:
		others := p.otherFailures()
		result.Problems, p.FailsOtherwise = append(result.Problems, others...), len(others) > 0
	}
	result.Packages = append(result.Packages, p)
	return &p, nil
}

var failedTest = regexp.MustCompile(`(?m)^--- FAIL: (\S+)`)

// otherFailures is for a package whose go test has failed. It returns a problem for each failure that no campaign
// accounts for.
func (p *Package) otherFailures() (problems []campaign.Problem) {
	problem := func(name string) campaign.Problem {
		return campaign.Problem{
			Outcome: cli.Violated, Name: name, Reason: "go test fails outside any simulation",
			Remedy: "Run go test, and fix what it reports.",
		}
	}
	failed := failedTest.FindAllStringSubmatch(p.Output, -1)
	for _, m := range failed {
		explains := func(a Answer) bool { return a.Outcome != cli.Holds && strings.HasPrefix(a.Test+"/", m[1]+"/") }
		if !slices.ContainsFunc(p.Answers, explains) {
			problems = append(problems, problem(m[1]))
		}
	}
	if len(failed) == 0 { // The binary has crashed, or TestMain has failed.
		problems = append(problems, problem(p.Dir))
	}
	return problems
}

// readAnswers reads the answers in answerDir, which have come from the package in dir. It sorts them by test.
func readAnswers(answerDir, dir string) (answers []Answer, err error) {
	entries, err := os.ReadDir(answerDir)
	for _, e := range entries {
		if safefile.IsTemp(e.Name()) { // The test binary was killed while it wrote this.
			continue
		}
		var a Answer
		text, err := os.ReadFile(filepath.Join(answerDir, e.Name()))
		if err := cmp.Or(err, json.Unmarshal(text, &a)); err != nil {
			return nil, fmt.Errorf("the answer of a test in %s: %w", dir, err)
		}
		a.rebase(dir)
		answers = append(answers, a)
	}
	slices.SortFunc(answers, func(a, b Answer) int {
		return cmp.Or(cmp.Compare(a.Test, b.Test), cmp.Compare(a.Totals, b.Totals))
	})
	return answers, err
}

// rebase makes the paths of an answer, which has come from the package in dir, relative to the working directory. Its
// findings get commands that work from there.
func (a *Answer) rebase(dir string) {
	join := func(path *string) {
		if *path != "" && !filepath.IsAbs(*path) {
			*path = filepath.Join(dir, *path)
		}
	}
	for i := range a.Taken {
		join(&a.Taken[i])
	}
	for i := range a.Problems {
		join(&a.Problems[i].WaiverFile)
	}
	for i := range a.Failures {
		join(&a.Failures[i].File)
	}
	for i := range a.Findings {
		f := &a.Findings[i]
		for k := range f.Files {
			join(&f.Files[k])
		}
		if f.State.Occurred() && len(f.Files) > 0 {
			f.Command = "gyre run " + cli.QuotePath(f.Files[0])
		}
	}
}
