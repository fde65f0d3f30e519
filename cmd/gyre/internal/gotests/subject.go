// Package gotests has the command gyre test, and carries out the verbs for Go tests and their saved schedules.
package gotests

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/report/testreport"
	"gyre/internal/safefile"
	"gyre/sim"
)

// Subject is ordinary Go tests, and the schedules that gyre test saves. Its verbs run gyre test.
var Subject = &subject.Subject{
	Name: "Go tests",
	Flags: map[string]string{
		"run":    subject.GoTestFlagNames + " leaks network run",
		"fuzz":   subject.GoTestFlagNames + " leaks network run base workers",
		"replay": subject.GoTestFlagNames + " leaks network",
		"shrink": subject.GoTestFlagNames + " leaks network",
		"trace":  subject.GoTestFlagNames + " leaks network",
		"report": subject.GoTestFlagNames + " leaks network",
		"debug":  subject.GoTestFlagNames + " network listen settings",
	},
	Kinds:   []finding.Kind{finding.Schedule},
	Owns:    func(_, path string) bool { return schedule.IsFile(path) || liesAmongSchedules(path) },
	IsSaved: func(f finding.Listed) bool { return f.Is(finding.Schedule, liesAmongSchedules(f.Path)) },
	BatchOf: batchOfTests,
	Open: func(name string, _ subject.ScenarioFile) (subject.Target, error) {
		return savedSchedule(name), nil
	},
	OpenPackages: func(b subject.Batch) subject.Searcher { return testPackages(b) },
	Replay: func(cmd *cobra.Command, _ *subject.ReplayFlags, b subject.Batch) error {
		t, err := newReplayOfSchedules(cmd, b.Args)
		if err != nil {
			return err
		}
		return t.run()
	},
}

// RegisterGoTestFlags adds the flags of go test and gyre test that decide how a test is built and run.
func RegisterGoTestFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.String("gcflags", "", "arguments for the compiler, as for go test")
	flags.String("ldflags", "", "arguments for the linker, as for go test")
	flags.String("mod", "", "how to get modules: readonly, vendor or mod")
	flags.String("modfile", "", "use this file in place of go.mod")
	flags.String("tags", "", "build tags, separated by commas")
	flags.String("skip", "", skipUsage)
	flags.Bool("race", false, raceUsage)
	flags.Bool("short", false, shortUsage)
	flags.Bool("network", false, networkUsage)
	if cmd.Name() != "debug" { // That follows the modes in the file.
		flags.Bool("leaks", false, leaksUsage)
	}
}

// liesAmongSchedules reports whether gyre test would take a file for a schedule, however damaged it is.
func liesAmongSchedules(path string) bool {
	_, _, err := schedule.TestOf(path)
	return err == nil && !finding.IsStray(filepath.Base(path))
}

// batchOfTests returns the key of a saved schedule or of a package pattern.
func batchOfTests(arg string) subject.BatchKey {
	if !schedule.IsFile(arg) && !liesAmongSchedules(arg) {
		dir, _ := subject.SplitPattern(arg)
		return subject.BatchKey{Module: subject.OtherModule(dir)}
	}
	s, err := schedule.Read(arg)
	if err != nil {
		return subject.BatchKey{Damaged: arg}
	}
	return subject.BatchKey{
		Module: subject.OtherModule(s.Dir), Race: s.NeedsRace(), Types: s.Schedule.OfTypes, Tags: s.Tags(),
	}
}

// A testCommandLine is the command gyre test that carries out another verb.
type testCommandLine struct {
	*testFlags
	cmd      *cobra.Command
	patterns []string
}

// newTestCommandLine returns gyre test for some packages, with the flags of the same names that the verb cmd has got.
func newTestCommandLine(cmd *cobra.Command, key subject.BatchKey, packages []string) (t *testCommandLine, err error) {
	t = &testCommandLine{testFlags: new(testFlags)}
	t.cmd = t.command()
	t.cmd.SetOut(cmd.OutOrStdout())
	t.cmd.SetErr(cmd.ErrOrStderr())
	t.cmd.SetContext(cmd.Context())
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if t.cmd.Flags().Lookup(f.Name) != nil && f.Name != "all" { // In gyre trace, --all means something else.
			err = cmp.Or(err, t.cmd.Flags().Set(f.Name, f.Value.String()))
		}
	})
	if key.Tags != "" && !cmd.Flags().Changed("tags") {
		err = cmp.Or(err, t.cmd.Flags().Set("tags", key.Tags))
	}
	_, t.ownFlags = command.Operands(cmd)
	t.tool, t.dir, t.race = cmd.CommandPath(), key.Module, t.race || key.Race
	t.types = key.Types
	for _, path := range []*string{&t.ci.JUnit, &t.ci.SARIF, &t.ci.Summary, &t.ci.HTML} {
		if *path != "" && t.dir != "" { // gyre test would write them in the other directory.
			*path, _ = filepath.Abs(*path)
		}
	}
	for _, p := range packages {
		if pattern := subject.GoPattern(p, key.Module); !slices.Contains(t.patterns, pattern) {
			t.patterns = append(t.patterns, pattern)
		}
	}
	return t, err
}

func (t *testCommandLine) run() error { return t.runTests(t.cmd, t.patterns) }

// runOneSeed runs the tests with the seed of --seed, by default 1.
func (t *testCommandLine) runOneSeed() error {
	seed, err := sim.ParseSeed(cmp.Or(t.seed, "1"))
	if err != nil {
		return cli.Usage("--seed: %w", err)
	}
	t.seed, t.seeds = "", fmt.Sprintf("%d..%[1]d", uint64(seed))
	return t.run()
}

// newSearchOfSchedules returns gyre test for the tests that some schedules of one batch belong to.
func newSearchOfSchedules(cmd *cobra.Command, paths []string) (*testCommandLine, error) {
	var dirs, tests []string
	for _, path := range paths {
		s, err := schedule.Read(path)
		if err != nil {
			return nil, cli.Exit(cli.BadUsage, err)
		}
		dirs, tests = append(dirs, s.Dir), append(tests, s.Test)
	}
	t, err := newTestCommandLine(cmd, batchOfTests(paths[0]), dirs)
	slices.Sort(tests)
	t.testFlags.run = cmp.Or(t.testFlags.run, "^("+strings.Join(slices.Compact(tests), "|")+")$")
	return t, err
}

// newReplayOfSchedules returns gyre test for some schedules of one batch, without a search.
func newReplayOfSchedules(cmd *cobra.Command, paths []string) (*testCommandLine, error) {
	t, err := newSearchOfSchedules(cmd, paths)
	if err != nil {
		return nil, err
	}
	for _, path := range paths {
		absolute, _ := filepath.Abs(path) // schedule.Read has done the same.
		t.saved = append(t.saved, absolute)
	}
	t.explainKnown = len(paths) == 1
	return t, nil
}

// testPackages are packages with ordinary tests.
type testPackages subject.Batch

func (p testPackages) Run(cmd *cobra.Command, _ *subject.RunFlags) error {
	t, err := newTestCommandLine(cmd, p.BatchKey, p.Args)
	if err != nil {
		return err
	}
	return t.runOneSeed()
}

func (p testPackages) Fuzz(cmd *cobra.Command, _ *subject.FuzzFlags) error {
	t, err := newTestCommandLine(cmd, p.BatchKey, p.Args)
	if err != nil {
		return err
	}
	return t.run()
}

// savedSchedule is the path of a file that gyre test has saved.
type savedSchedule string

// Run replays the schedule, which fails the run even if it is accepted. With --seed it runs its test with that seed.
func (s savedSchedule) Run(cmd *cobra.Command, _ *subject.RunFlags) error {
	if cmd.Flags().Changed("seed") {
		t, err := newSearchOfSchedules(cmd, []string{string(s)})
		if err != nil {
			return err
		}
		return t.runOneSeed()
	}
	t, err := newReplayOfSchedules(cmd, []string{string(s)})
	if err != nil {
		return err
	}
	t.excusesNothing = true
	return t.run()
}

// Fuzz searches the schedules of the file's test.
func (s savedSchedule) Fuzz(cmd *cobra.Command, _ *subject.FuzzFlags) error {
	t, err := newSearchOfSchedules(cmd, []string{string(s)})
	if err != nil {
		return err
	}
	return t.run()
}

// reproduce replays the schedule without printing anything, and returns its failure. adjust may change the flags. If
// there is no such failure, it prints why.
func (s savedSchedule) reproduce(cmd *cobra.Command, adjust func(*testFlags)) (*investigate.Failure, error) {
	t, err := newReplayOfSchedules(cmd, []string{string(s)})
	if err != nil {
		return nil, err
	}
	adjust(t.testFlags)
	var output bytes.Buffer
	t.cmd.SetOut(&output)
	outcome, cause := cli.OutcomeOf(t.run())
	if cause == nil && (outcome == cli.Holds || outcome == cli.Violated) {
		for _, f := range t.result.Details {
			if f.Failure != nil && f.Failure.Replayed {
				return f.Failure, nil
			}
		}
		outcome, cause = cli.Inconclusive, subject.NoLongerFails(string(s))
	}
	_, _ = io.Copy(cmd.ErrOrStderr(), &output) // Nothing can be done if standard error fails.
	return nil, cli.Exit(outcome, cause)
}

func (s savedSchedule) Shrink(cmd *cobra.Command, f *subject.ShrinkFlags) error {
	return f.ShrinkSaved(cmd, string(s), func(old finding.Saved) (string, error) {
		failure, err := s.reproduce(cmd, func(t *testFlags) { t.shrinkRuns = uint64(f.Budget) })
		if err != nil {
			return "", err
		}
		return gotest.FileText(failure, old.Record, old.Text), nil
	})
}

func (s savedSchedule) Trace(cmd *cobra.Command, f *subject.TraceFlags) error {
	if _, err := f.Options(cmd, nil, f.Nodes()); err != nil { // The goroutines are not known until the test has run.
		return err
	}
	failure, err := s.reproduce(cmd, func(*testFlags) {})
	if err != nil {
		return err
	}
	if !failure.HasTrace() {
		return command.Refuse(string(s)+" fails, but has no trace, as when its test runs in real time",
			command.Line([]string{"run", string(s)}))
	}
	goroutines := testreport.Goroutines(failure)
	options, err := f.Options(cmd, nil, goroutines)
	if err != nil {
		return err
	}
	testreport.Trace(cmd.OutOrStdout(), failure, options)
	return nil
}

func (s savedSchedule) Report(cmd *cobra.Command, f *subject.ReportFlags) error {
	// gyre test writes its page however it ends. One without the failure must not replace an earlier report.
	dir, err := os.MkdirTemp("", "gyre-report")
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	defer os.RemoveAll(dir)
	draft := filepath.Join(dir, "report.html")
	if _, err := s.reproduce(cmd, func(t *testFlags) { t.ci.HTML = draft }); err != nil {
		return err
	}
	page, err := os.ReadFile(draft)
	if err == nil {
		err = safefile.Replace(f.Output, string(page))
	}
	if err != nil {
		return cli.Usage("--output: %w", err)
	}
	return f.Announce(cmd)
}

func (s savedSchedule) Debug(cmd *cobra.Command, f *subject.DebugFlags) error {
	_, testArgs := command.Operands(cmd)
	return subject.Own[ScheduleFlags](&f.Own).debugSchedule(cmd, string(s), testArgs)
}
