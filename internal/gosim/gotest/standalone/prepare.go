// Package standalone builds a test binary that replays a saved schedule by itself, for go test and for debuggers.
package standalone

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/overlay"
	"gyre/internal/surroundings"
)

// This file prepares a test binary that replays a saved schedule by itself, for go test and for debuggers. It follows
// the schedule as a search does, compiles the run that failed into the binary, and checks that the binary fails alike.

// A Config says which saved schedule to prepare, and how its test is built and run.
type Config struct {
	File  string   // the schedule file, in testdata/gyre/TEST of its package
	Build []string // as in Config
	Args  []string // as in Config
	Dir   string   // a temporary directory for binaries
	Show  func(progress.Status)
}

// A Replay is a saved schedule that is ready to be replayed without Gyre.
type Replay struct {
	runner.Test
	Binary string // the test binary, which needs no arguments; it is in ReplayConfig.Dir

	// The go command builds such a binary with these settings, which stay valid after Gyre has exited.
	Overlay    string   // the value of -overlay; other files may be stored in its directory
	BuildFlags []string // the other flags
	Env        []string

	Stops     []Stop          // in chronological order
	FailsAt   string          // the absolute position of the failure; empty if it is not in the module under test
	Failure   source.Location // the same position for display
	BeginsAt  string          // the absolute position of the test function
	Optimized bool            // the failure occurs only if the module is compiled with optimizations
	Numbered  bool            // the run is too long for steps, so there are no Stops, and any edit may break the replay
	Verbose   bool            // the failure also occurs with -test.v
}

// A NotReproducedError says why a saved schedule could not be prepared, although nothing is wrong with the file or the
// build.
type NotReproducedError struct{ File, Reason string }

func (e *NotReproducedError) Error() string { return e.File + ": " + e.Reason }

// A preparer is one call of PrepareReplay in progress.
type preparer struct {
	*Config
	file        *schedule.File
	absFile     string
	packageName string
	modulePath  string
	worker      *runner.Worker
}

// Prepare builds a test binary that reproduces the failure of a saved schedule by itself. It changes no file of
// the module, not even a schedule that is outdated.
func Prepare(ctx context.Context, c *Config) (*Replay, error) {
	p := &preparer{Config: c}
	if err := p.locate(ctx); err != nil {
		return nil, err
	}
	board, err := overlay.NewSharedMem()
	if err != nil {
		return nil, err
	}
	defer board.Close()
	p.worker = &runner.Worker{
		Board: board, Timeout: time.Minute, Args: c.Args, Repeat: 1, Pool: new(runner.Pool),
		OverBudget: func(time.Duration) bool { return ctx.Err() != nil },
	}
	// A debugger shows variables reliably only without optimizations, so try that first. But it changes the number of
	// memory accesses, which some schedules count to find their preemptions.
	const unoptimized, optimized = false, true
	r, err := p.prepare(ctx, unoptimized)
	if _, notReproduced := errors.AsType[*NotReproducedError](err); notReproduced && ctx.Err() == nil {
		r, err = p.prepare(ctx, optimized)
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return r, err
}

// locate reads the schedule file, and finds its test, package and module from its path, which has the form
// PACKAGE/testdata/gyre/TEST/FILE. If the saved failure is a data race, it adds -race to the build flags.
func (p *preparer) locate(ctx context.Context) (err error) {
	if p.file, err = schedule.Read(p.File); err != nil {
		return err
	}
	if p.file.Schedule.OfTypes { // Nothing would confine its calls.
		return fmt.Errorf("%s was found with --types: to debug it, write its constructor and run gyre test", p.File)
	}
	if p.absFile, err = filepath.Abs(p.File); err != nil {
		return err
	}
	if p.file.NeedsRace() && !slices.Contains(p.Build, "-race") {
		p.Build = append(slices.Clip(p.Build), "-race")
	}
	namesTags := func(flag string) bool { return strings.HasPrefix(flag, "-tags=") }
	if tags := p.file.Tags(); tags != "" && !slices.ContainsFunc(p.Build, namesTags) {
		p.Build = append(slices.Clip(p.Build), "-tags="+tags)
	}
	const nameAndModule = "{{.Name}} {{with .Module}}{{.Path}}{{end}}"
	out, err := build.Tool{Cgo: true}.Go(ctx, []string{"list", "-f", nameAndModule}, p.Build, []string{p.file.Dir})
	p.packageName, p.modulePath, _ = strings.Cut(strings.TrimSpace(string(out)), " ")
	return err
}

// prepare builds a test binary that reproduces the saved failure by itself, with or without compiler optimizations. It
// first replays the schedule file as a search would. It then compiles that schedule into the binary.
func (p *preparer) prepare(ctx context.Context, optimized bool) (*Replay, error) {
	overlayFile, err := overlay.Cached()
	if err != nil {
		return nil, err
	}
	baseOverlay, flags := overlay.ForDebugging(overlayFile, p.modulePath, slices.Contains(p.Build, "-race"), optimized)
	flags = append(flags, p.Build...)
	t, err := p.build(ctx, flags)
	if err != nil {
		return nil, err
	}
	progress := &progress.Reporter{Show: p.Show}
	endActivity := progress.StartActivity("following the schedule")
	defer endActivity()
	t, failure, err := p.follow(ctx, t)
	if err != nil {
		return nil, err
	}
	pkg, at := t.Package, failure.Outcome.Described().At
	r := &Replay{
		Test: t, Binary: filepath.Join(p.Dir, pkg.Executable()), BuildFlags: flags,
		Env: overlay.BuildSettings(flags, pkg.Tool.Cgo), BeginsAt: pkg.PositionOfTest(t.Name), Optimized: optimized,
	}
	if at != "" {
		r.FailsAt, r.Failure = pkg.AbsPath(at), pkg.Locate(at)
	}
	if err := p.compileUntilReproduced(ctx, r, failure, baseOverlay); err != nil {
		return nil, err
	}
	return r, nil
}

// compileUntilReproduced compiles the schedule of failure into r.Binary. It tries each way to describe the schedule
// until the binary fails with the same symptom, and records in r which one has worked.
func (p *preparer) compileUntilReproduced(
	ctx context.Context, r *Replay, failure *runner.FailedRun, baseOverlay string,
) error {
	// A replay that names source lines (placed) gives the debugger lines to stop at, so it is preferred. The fallback only
	// counts scheduling points (numbered).
	t := r.Test
	numbered := p.numberedReplay(t, failure.Schedule)
	candidates := []*overlay.Replay{&numbered}
	if listsItsChoices := failure.Schedule.Replay; listsItsChoices { // as opposed to deriving them from a seed
		if placed, stops, ok := placeSteps(p.worker, t, numbered); ok {
			candidates, r.Stops = []*overlay.Replay{placed, &numbered}, stops
		}
	}
	for _, candidate := range candidates {
		if candidate == &numbered {
			r.Numbered, r.Stops = true, nil
		}
		if reproduced, err := p.compileAndCheck(ctx, r, candidate, failure, baseOverlay); reproduced || err != nil {
			return err
		}
	}
	return &NotReproducedError{p.File, "the schedule fails, but not in the same way each time"}
}

// compileAndCheck compiles replay into r.Binary, and reports whether that binary has the symptom of failure. If so, it
// sets r.Verbose to whether it also does with -test.v.
func (p *preparer) compileAndCheck(
	ctx context.Context, r *Replay, replay *overlay.Replay, failure *runner.FailedRun, baseOverlay string,
) (reproduced bool, err error) {
	symptom := failure.Outcome.Symptom
	// The replay must state whether the failure comes before package testing reports the test's result. Only a run can
	// tell, so try both.
	for _, failsInTest := range []bool{true, false} {
		replay.FailsInTest = failsInTest
		if err := p.compile(ctx, r, replay, baseOverlay); err != nil {
			return false, err
		}
		if p.reproduces(r, replay, symptom) {
			r.Verbose = p.reproduces(r, replay, symptom, "-test.v")
			return true, nil
		}
	}
	return false, nil
}

// build compiles the test with the given flags.
func (p *preparer) build(ctx context.Context, flags []string) (runner.Test, error) {
	c := &build.Config{
		Patterns: []string{p.file.Dir}, Flags: flags, Vet: "off", Run: "^" + regexp.QuoteMeta(p.file.Test) + "$",
	}
	packages, err := build.Packages(ctx, c, p.Dir, &progress.Reporter{Show: p.Show})
	var tests []runner.Test
	for _, pkg := range packages {
		err, tests = errors.Join(err, pkg.Err), append(tests, runner.TestsOf(pkg)...)
	}
	if err != nil {
		return runner.Test{}, err
	}
	if len(tests) == 0 {
		return runner.Test{}, fmt.Errorf("%s: its package has no test %s. If you have renamed the test, rename the "+
			"directory too. If it is behind a build tag, name that with -tags", p.File, source.Printable(p.file.Test))
	}
	return tests[0], nil
}

// follow replays the schedule file as a search does. It returns the run that shows the saved failure, and the test as
// it had to be run for that, possibly after other tests. If the failure does not recur, the error is a
// NotReproducedError that says why.
func (p *preparer) follow(ctx context.Context, t runner.Test) (runner.Test, *runner.FailedRun, error) {
	isAlone := func(name string) bool { return name == t.Name && !t.WholeProcess }
	r := schedule.ReplayFile(p.worker, t, p.file, isAlone)
	// Which goroutine stands for a hang or a leak depends on what the first runs of a search have shown.
	mayHaveOtherName := p.file.Cause.IsKind(diagnose.KindDeadlock) || p.file.Cause.IsKind(diagnose.KindLeak)
	if r.Failure == nil && len(r.Others) > 0 && mayHaveOtherName && !t.IsGenerated() {
		known := (&triage.Triager{Worker: p.worker, FirstSeed: 1}).FirstRun(t).Test
		t.IdleWaits, t.AlwaysLeaks, t.Leaked = known.IdleWaits, known.AlwaysLeaks, known.Leaked
		r = schedule.ReplayFile(p.worker, t, p.file, isAlone)
	}
	// The file does not say whether the test needs those before it. If so, it fails differently without them.
	if earlier := runner.TestsBefore(t.Name, t.Package.TestNames); r.Failure == nil && len(r.Others) > 0 && earlier != "" {
		t.After = earlier
		if after := schedule.ReplayFile(p.worker, t, p.file, isAlone); after.Failure != nil {
			r = after
		}
	}
	if r.Failure == nil {
		if p.file.Surroundings != nil {
			then := *p.file.Surroundings
			then.Unset = nil // Some of these were set, so it is no difference if they are now.
			if doubt, _ := surroundings.Compare(&then, p.worker.SettingOf(t).Describe(ctx, r.Test, &then)); doubt != "" {
				return t, nil, &NotReproducedError{p.File, "the failure does not occur, and " + source.Printable(doubt)}
			}
		}
		return t, nil, &NotReproducedError{p.File, whyNotReproduced(&r)}
	}
	r.Test.Focus = r.Failure.Outcome.Symptom // Later runs are compared by this symptom.
	return r.Test, r.Failure, nil
}

// whyNotReproduced tells the user why r, a replay of a schedule file, does not show the saved failure.
func whyNotReproduced(r *schedule.Result) string {
	const refresh = ". Run gyre test: it saves a new schedule if the test can still fail"
	switch {
	case r.Refused != "":
		return "the test needs " + r.Refused + ". Add --network to allow that"
	case len(r.Others) > 0 && r.Verdict != schedule.Passes:
		return "the test fails in another way: " + r.Others[0].Outcome.Described().Cause.Symptom() + refresh
	case r.Verdict == schedule.Passes:
		return "the failure is fixed: the schedule " + strings.TrimPrefix(r.Detail, "it ")
	case r.Detail == "": // the replay has neither failed nor explained why not
		return "the test cannot be simulated. Debug it with dlv test"
	}
	return "the schedule is stale: " + r.Detail + refresh
}

// numberedReplay returns a replay that identifies each scheduling decision by its goroutine's count of scheduling
// points, and not by a source line. Its flags make the binary run the test once, as testCommand does in a search.
func (p *preparer) numberedReplay(t runner.Test, schedule overlay.RunConfig) overlay.Replay {
	parallel := "1" // the value of -test.parallel
	if t.WholeProcess {
		schedule.StandaloneStart, parallel = runner.StartTime(schedule), "8"
	}
	r := overlay.Replay{File: p.absFile, Test: t.Name, Args: t.Args(p.Args), Config: schedule, Flags: [][2]string{
		{"test.run", t.RunPattern()},
		{"test.benchtime", "100x"}, // otherwise testing.Benchmark would run for a second of virtual time
		{"test.timeout", "0"},      // it would fire in virtual time, or at a breakpoint
		{"test.count", "1"},
	}}
	// These flags keep the values that the user has given to Gyre.
	for _, flag := range [][2]string{{"cpu", ""}, {"shuffle", "off"}, {"parallel", parallel}} {
		isGiven := func(arg string) bool {
			return strings.HasPrefix(strings.Replace(arg, ".gyre", "", 1), "-test."+flag[0])
		}
		if !slices.ContainsFunc(p.Args, isGiven) {
			r.Flags = append(r.Flags, [2]string{"test." + flag[0], flag[1]})
		}
	}
	return r
}

// compile builds r.Binary with a replay, and sets r.Overlay. The overlay's path depends only on that of the schedule
// file, so the settings in an editor stay valid when the replay is prepared again.
func (p *preparer) compile(ctx context.Context, r *Replay, replay *overlay.Replay, baseOverlay string) error {
	cache, err := os.UserCacheDir()
	if err != nil {
		return err
	}
	hash := sha256.Sum256([]byte(p.absFile))
	dir := filepath.Join(cache, "gyre", "replay", fmt.Sprintf("%x", hash[:6]))
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	baseOverlay, err = build.WithGeneratedTests(baseOverlay, dir, r.Package)
	if err != nil {
		return err
	}
	if r.Test.Input.Rapid != "" {
		replay.Args = append(r.Test.Args(p.Args), r.Test.RapidArgs(dir)...)
	}
	if r.Overlay, err = replay.Write(dir, baseOverlay, r.Package.Dir, p.packageName); err != nil {
		return err
	}
	args := []string{"test", "-c", "-vet=off", "-overlay", r.Overlay, "-o", r.Binary}
	_, err = r.Package.Tool.Go(ctx, args, r.BuildFlags, []string{r.Package.Path})
	return err
}

// reproduces reports whether r.Binary, into which replay is compiled, fails with the given symptom.
func (p *preparer) reproduces(r *Replay, replay *overlay.Replay, symptom string, args ...string) bool {
	o := p.worker.RunCompiled(r.Test, r.Binary, replay.Config.StandaloneStart, args...)
	return o.Symptom == symptom && !overlay.ReplayDiverged(o.Output)
}
