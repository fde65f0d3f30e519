package simtest

import (
	"context"
	"encoding/hex"
	"fmt"
	"iter"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"

	"gyre/internal/campaign"
	"gyre/internal/campaign/intest"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/finding"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/harness"
	"gyre/internal/trace"
)

// A clusterSubject is the subject of TestPrograms, and implements intest.Subject. It is that of gyre fuzz, with files
// that have only a timeline: the command of the test's host differs from run to run.
type clusterSubject struct {
	*program.Subject
	config    *Config
	options   *intest.Options
	hostLines string
	counting  *scenario.Plan                  // the base scenario, with a test that counts relapses
	inventory func() (*expect.Outcome, error) // a run that only lists the operations and checks of the test
	result    *program.Result                 // once the campaign has run
}

type (
	clusterResult  = campaign.Result[*program.Case]
	clusterFailure = campaign.Failure[*program.Case]
)

// searchPrograms runs the campaign of a test in the sandbox, and returns its messages. dir has the executables.
func searchPrograms(c *Config, hosts, dir string) ([]intest.Message, error) {
	options := &intest.Options{}
	if err := readJSON(filepath.Join(dir, optionsFile), options); err != nil {
		return nil, err
	}
	if err := sandbox.Enter(); err != nil {
		return nil, fmt.Errorf("cannot simulate programs: %w", err)
	}
	base, err := baseScenario(c, options.Test, hosts, dir, roleHost)
	if err != nil {
		return nil, err
	}
	s := &clusterSubject{config: c, options: options, hostLines: hostLines(options.Test, hosts, dir, roleHost)}
	if s.counting, err = baseScenario(c, options.Test, hosts, dir, roleCountingHost); err != nil {
		return nil, err
	}
	// The host named "test", which runs the test function, is immune to faults.
	s.Subject = &program.Subject{Waivers: options.WaiversFile(), Search: program.Search{
		Base: base, First: c.First, Count: uint64(c.Seeds), Workers: runtime.NumCPU(),
		Budget: options.ShrinkBudget(c.Budget),
		Faults: c.Faults, Immune: append(c.Immune, "test"), Directives: c.Directives, Span: c.Span, Longest: c.Longest,
		OnlyRandom: true, // The command that reproduces a failure names only its seed.
	}}
	s.inventory = sync.OnceValues(func() (*expect.Outcome, error) {
		p, err := baseScenario(c, options.Test, hosts, dir, roleInventory)
		if err != nil {
			return nil, err
		}
		return program.Run(p)
	})
	driver, err := s.NewCampaign()
	if err != nil {
		return nil, err
	}
	return intest.Configure(driver, options, s).Messages(s.run), nil
}

func (s *clusterSubject) run(ctx context.Context) (_ *campaign.Report[*program.Case], err error) {
	s.result, err = s.Run(ctx)
	return &s.result.Report, err
}

// Decode completes the timeline in a file to a scenario.
func (s *clusterSubject) Decode(file *finding.Saved) (*program.Case, error) {
	complete := *file
	complete.Body = s.hostLines + file.Body + "\n" + settleLine(s.config)
	if _, err := scenario.Parse(file.Path, complete.Body); err != nil {
		// If the file is intact and only its hosts are gone, it parses once they are declared.
		complete.Body = declareAllNames(file.Body) + "\n" + settleLine(s.config)
	}
	c, err := s.Subject.Decode(&complete)
	if err != nil {
		return nil, err
	}
	// Earlier releases counted relapses by default, and their files say so only in the message.
	if strings.Contains(file.Cause.Symptom(), oscillationMark) {
		c.Plan.Groups = s.counting.Groups
	}
	for _, need := range file.Cause.Needs {
		isNeeded := func(d directive) bool { return d.Verb == need }
		if !slices.ContainsFunc(c.Plan.Steps, isNeeded) && len(c.Plan.Without) == 0 {
			return nil, fmt.Errorf("%s: its cause needs the fault %s, and its timeline has none", file.Path, need)
		}
	}
	return c, nil
}

// nameOrRange matches what may be the name of a host, or a range such as n1..n3.
var nameOrRange = regexp.MustCompile(`[a-z0-9]+(?:[.-]+[a-z0-9]+)*`)

// declareAllNames returns a timeline that begins with a line which declares each of its words as a host. That takes the
// place of a leading comment, so that errors have the numbers of the file's lines.
func declareAllNames(timeline string) string {
	if strings.HasPrefix(timeline, "#") {
		_, timeline, _ = strings.Cut(timeline, "\n")
	}
	all := []string{"test"}
	for _, word := range nameOrRange.FindAllString(timeline, -1) {
		names, _ := harness.Names("NODES", word, anyHost{}) // A bad range is reported where it stands.
		all = append(all, names...)
	}
	slices.Sort(all)
	return "host " + strings.Join(slices.Compact(all), ",") + " runs gone\n" + timeline
}

func (s *clusterSubject) Replay(ctx context.Context, saved *program.Case) clusterResult {
	r := s.Subject.Replay(ctx, saved)
	isOwn := func(f *clusterFailure) bool { return saved.Plan.Target.SameSymptom(f.Cause) }
	if r.Doubt == "" && !slices.ContainsFunc(r.Failures, isOwn) {
		r.Doubt = s.missingFromTest(saved.Plan)
	}
	return r
}

// Rounds gives each failure of the search the command that reproduces it.
func (s *clusterSubject) Rounds(ctx context.Context) iter.Seq[campaign.Round[*program.Case]] {
	return func(yield func(campaign.Round[*program.Case]) bool) {
		for round := range s.Subject.Rounds(ctx) {
			run := round.Run
			round.Run = func(n uint64) clusterResult {
				r := run(n)
				for _, f := range r.Failures {
					f.Command = s.options.SeedCommand(f.Case.Plan.Seed)
				}
				return r
			}
			if !yield(round) {
				return
			}
		}
	}
}

func (s *clusterSubject) Unfinished() []campaign.Problem {
	if s.options.OnlyReplays() { // No seeds are owed.
		return nil
	}
	return s.Subject.Unfinished()
}

// Scenario returns the seed and the directives. The hosts and the settle time come from the test.
func (s *clusterSubject) Scenario(f *clusterFailure) string {
	return strings.TrimSuffix(f.Case.Plan.Timeline(), fmt.Sprintf("settle %s\n", f.Case.Plan.Settle))
}

func (s *clusterSubject) Details(f *clusterFailure) string {
	return describeProgramFailure(f.Case.Finding, s.config.Tail)
}

// Totals adds what could not be checked, and how many of the clients' operations were answered.
func (s *clusterSubject) Totals() string {
	notes := slices.Concat(cli.Remarks(cli.Limit, expect.UncheckedNote(s.result.Requests.Unchecked)), s.result.Notes)
	for _, gone := range s.result.Gone { // The test says itself why these are stale.
		notes = slices.DeleteFunc(notes, func(note cli.Note) bool { return note.Text == gone.File.Path+": "+gone.Why })
	}
	totals := fmt.Sprintf("%s in %s of virtual time", cli.Plural(int(s.result.Seeds), "scenario"),
		display.Time(s.result.Virtual))
	lines := []string{totals}
	for _, note := range notes {
		lines = append(lines, note.String())
	}
	return strings.Join(lines, "\n")
}

func (s *clusterSubject) SeedsRun() uint64 { return s.result.Seeds }

// describeProgramFailure reruns a failure to collect the last lines of its trace, and formats it.
func describeProgramFailure(found *program.Finding, tailLines int) string {
	v := found.Violation
	f := &Finding{
		Property: v.Property, Rung: v.Rung, Text: strings.Join(append([]string{v.Text}, v.Because...), "\n    "),
		Seed: found.Plan.Seed, At: v.At, Event: found.Events, Digest: found.Digest, From: found.From, Plays: found.Runs,
	}
	f.Text += strings.TrimRight("\n"+found.Explanation.Text("", cli.PageWidth), "\n")
	lines, names := &tail{limit: tailLines}, found.Plan.Cast()
	tracer := trace.Trace(lines, trace.Options{Names: names, Hosts: len(names)}, world.Words())
	if _, err := program.Run(found.Plan, tracer); err != nil {
		f.Text += fmt.Sprintf(" (the rerun for the trace failed: %v)", err)
	}
	_ = tracer.Flush() // writing to a tail never fails
	f.Trace = lines.last()
	return f.format(found.Plan.Timeline(), len(found.Plan.Steps))
}

// missingFromTest tells a fixed finding from one that passes only because the test has changed. It says which operation
// or check of the saved finding the test no longer has, or returns "" if it has them all. A replay cannot tell, because
// the test ignores an unknown operation, and mentions a check only when it fails. So missingFromTest runs the test in
// a mode that only lists them.
func (s *clusterSubject) missingFromTest(saved *scenario.Plan) string {
	inventory, err := s.inventory()
	if err != nil {
		return err.Error()
	}
	for _, d := range saved.Steps {
		// An operation of the test is written "tell test NAME N", where N must be less than its bound.
		runsOperation := d.Verb == "tell" && slices.Contains(d.Nodes, "test")
		fits := func(op expect.Op) bool { return op.Name == d.Word && d.Count < op.Below }
		if runsOperation && !slices.ContainsFunc(inventory.Ops, fits) {
			return fmt.Sprintf("the test no longer has the operation %s %d", d.Word, d.Count)
		}
	}
	if !saved.Target.IsZero() && !slices.ContainsFunc(propertyNames(s.Base, inventory), saved.Target.IsKind) {
		return "the test no longer has the check that failed"
	}
	return ""
}

// propertyNames returns the names of all that can fail in a test of programs: the built-in properties of its scenario
// p, the test's checks, and the programs' assertions. inventory is the outcome of a run that lists the latter two.
func propertyNames(p *scenario.Plan, inventory *expect.Outcome) []string {
	var names []string
	for _, property := range p.Properties() {
		names = append(names, property[0]) // the name, without the description
	}
	// The test lists each check as an operation whose name is checkPrefix and the check's name in hexadecimal.
	for _, op := range inventory.Ops {
		if encoded, ok := strings.CutPrefix(op.Name, checkPrefix); ok {
			name, _ := hex.DecodeString(encoded)
			names = append(names, string(name))
		}
	}
	for _, a := range inventory.Asserts {
		names = append(names, a.String())
	}
	return names
}

// checkPrefix marks the operations by which listChecks reports checks.
const checkPrefix = "check:"

// listChecks reports the names of the checks to the search process. They are printed as operations, which the simulator
// already collects, and in hexadecimal, because the name of an operation is one word.
func (k *Cluster) listChecks() {
	for _, c := range slices.Concat(k.always, k.eventually) {
		fmt.Printf("op %s%x 1\n", checkPrefix, c.name)
	}
}
