package main

import (
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/report/reportfile"
	"gyre/internal/report/testreport"
)

type testFlags struct {
	seeds    string
	duration time.Duration
	workers  int
	run      string
	skip     string
	short    bool
	race     bool
	failFast bool
	verbose  bool
	count    int
	leaks    bool
	all      bool
	timeout  time.Duration
	args     []string // for the test binaries
	build    map[string]*string
	ci       ciFlags
}

// buildFlags are the flags with values that go to go build.
var buildFlags = []string{"asmflags", "gcflags", "ldflags", "mod", "modfile", "pgo", "tags"}

const useGoTest = "use go test for that"

// unsupportedTestFlags maps the flags of go test that gyre test lacks to advice on what to do instead.
var unsupportedTestFlags = map[string]string{
	"bench": useGoTest, "benchtime": useGoTest, "benchmem": useGoTest, "cover": useGoTest, "coverprofile": useGoTest,
	"fuzz": useGoTest, "list": useGoTest, "cpu": "tests always run on one CPU here", "parallel": "use -j N",
	"p": "use -j N", "json": "use --junit FILE", "shuffle": "each test runs in a process of its own", "vet": "use go vet",
}

// defaultTestSeeds is the number of seeds to run if neither --seeds nor --for is given.
const defaultTestSeeds = 100

// testCommand returns the command gyre test, which runs Go tests under many schedules.
func testCommand() *cobra.Command {
	f := testFlags{build: map[string]*string{}}
	cmd := &cobra.Command{
		Use:   "test [PACKAGE...]",
		Short: "Run your Go tests under many goroutine schedules",
		Long: `Test runs Go tests as go test does, but in virtual time and with another goroutine schedule for each seed.
The tests need no changes. If one fails, Gyre shrinks the schedule to the fewest preemptions that still trigger the
failure, prints them, and saves the schedule under testdata/gyre in the package. Later runs replay it first.

Packages are named as for go test. The flags of go test that are listed below work with one dash, too. Everything after
-args is passed to the test binary.

Exit codes: 0 no test failed, 1 a test failed, 2 bad usage or a package does not build, 130 interrupted.`,
		Example: `  gyre test ./...
  gyre test -run TestCache --seeds 1..10000 ./cache
  gyre test --for 10m ./...`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error { return f.runTests(cmd, args) },
	}
	flags := cmd.Flags()
	flags.StringVar(&f.seeds, "seeds", "", fmt.Sprintf("seeds to run, A..B inclusive (default 1..%d)", defaultTestSeeds))
	flags.DurationVar(&f.duration, "for", 0, "try seeds for this long, as in 10m, not counting the build")
	flags.IntVarP(&f.workers, "workers", "j", runtime.NumCPU(), "number of tests to run in parallel")
	flags.StringVar(&f.run, "run", "", "run only tests that match this regular expression")
	flags.StringVar(&f.skip, "skip", "", "skip tests that match this regular expression")
	flags.BoolVar(&f.short, "short", false, "pass -test.short to the tests")
	flags.BoolVar(&f.race, "race", false, "enable the race detector; needs a C compiler")
	flags.DurationVar(&f.timeout, "timeout", time.Minute,
		"stop a single run after this time; while it computes, only its CPU time counts")
	flags.BoolVar(&f.failFast, "failfast", false, "stop at the first failure")
	flags.BoolVarP(&f.verbose, "verbose", "v", false,
		"print the trace of each failing test, step by step, and list the tests that pass")
	flags.IntVar(&f.count, "count", 1, "run each test `N` times with each seed")
	flags.BoolVar(&f.leaks, "leaks", false, "fail a test that always leaks goroutines that are blocked forever")
	flags.BoolVar(&f.all, "all", false, "first run every interleaving of locks, channels, select, atomic\n"+
		"operations and timers (model checking), with one seed's\nrandom values and without scheduling delays")
	for _, name := range buildFlags {
		f.build[name] = flags.String(name, "", "as for go build")
	}
	f.ci.register(cmd)
	return cmd
}

// translateGoTestFlags rewrites arguments in the style of go test for cobra: long flags get a second dash, and
// -args becomes --.
func translateGoTestFlags(args []string) []string {
	out := make([]string, 0, len(args))
	for i, a := range args {
		name, _, _ := strings.Cut(strings.TrimPrefix(a, "-"), "=")
		switch {
		case a == "-args" || a == "--args":
			return append(append(out, "--"), args[i+1:]...)
		case len(name) > 1 && a[0] == '-' && a[1] != '-' && name[1] > '9': // A digit begins a value, as in -j4.
			a = "-" + a
		}
		out = append(out, a)
	}
	return out
}

// config validates the flags and converts them to the configuration of the test runner. args holds the package
// patterns and, after --, the arguments for the test binaries.
func (f *testFlags) config(cmd *cobra.Command, args []string) (*gotest.Config, error) {
	c := &gotest.Config{
		Patterns: args, Run: f.run, For: f.duration, Workers: f.workers, Timeout: f.timeout, First: 1,
		Shrink: 30 * time.Second, FailFast: f.failFast, Skip: f.skip, Repeat: f.count, Leaks: f.leaks, All: f.all,
	}
	if dash := cmd.ArgsLenAtDash(); dash >= 0 {
		c.Patterns, f.args = args[:dash], args[dash:]
		c.Args = f.args
	}
	if len(c.Patterns) == 0 {
		c.Patterns = []string{"."}
	}
	switch {
	case f.workers < 1 || f.workers > workersMax:
		return nil, cli.Usage("--workers %d: write a number from 1 to %d", f.workers, workersMax)
	case f.duration < 0 || cmd.Flags().Changed("for") && f.duration == 0:
		return nil, cli.Usage("--for %s: write a positive duration, as in 10m", f.duration)
	case f.timeout <= 0:
		return nil, cli.Usage("--timeout %s: write a positive duration, as in 1m", f.timeout)
	case f.seeds != "":
		first, count, err := parseSeedRange(f.seeds)
		if err != nil {
			return nil, err
		}
		c.First, c.Count = uint64(first), count
	case f.duration == 0:
		c.Count, c.RealTimeFor = defaultTestSeeds, 10*time.Second
	}
	for flag, text := range map[string]string{"run": f.run, "skip": f.skip} {
		if _, err := regexp.Compile(text); err != nil {
			return nil, cli.Usage("--%s %s: %w", flag, text, err)
		}
	}
	for _, name := range buildFlags {
		if value := *f.build[name]; value != "" {
			c.Build = append(c.Build, "-"+name+"="+value)
		}
	}
	if f.race {
		c.Build = append(c.Build, "-race")
	}
	if f.verbose {
		c.Args = append([]string{"-test.v"}, c.Args...)
	}
	if f.short {
		c.Args = append([]string{"-test.short"}, c.Args...)
	}
	if strings.Contains(f.skip, "/") {
		c.Args = append([]string{"-test.skip", f.skip}, c.Args...)
	}
	return c, nil
}

// runTests builds and runs the tests, prints each failure as soon as it is found, and writes the report files. It
// downloads dependencies before it enters the sandbox, which has no network. Running no test at all is an error.
func (f *testFlags) runTests(cmd *cobra.Command, args []string) error {
	c, err := f.config(cmd, args)
	if err != nil {
		return err
	}
	if err := f.ci.Check(); err != nil {
		return err
	}
	if err := sandbox.Supported(); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	progress, start := cli.NewLive(cmd.ErrOrStderr(), true), time.Now()
	c.Show = func(p gotest.Progress) { progress.Show(func() string { return testreport.Progress(p) }) }
	err = gotest.Fetch(c)
	progress.Clear()
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	if err := sandbox.Enter(); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "finishing the current tests", "what was found is saved")
	defer stop()
	var failures []*gotest.Failure
	c.Found = func(failure *gotest.Failure) {
		progress.Clear()
		f.reporter().Failure(cmd.OutOrStdout(), failure)
		failures = append(failures, failure)
	}
	r, err := gotest.Run(ctx, c)
	progress.Clear()
	if r == nil {
		if ctx.Err() != nil {
			return cli.Exit(cli.Interrupted, nil)
		}
		return cli.Exit(cli.BadUsage, err)
	}
	f.reporter().Rest(cmd.OutOrStdout(), r)
	var end error
	switch {
	case ctx.Err() != nil:
		end = cli.Exit(cli.Interrupted, nil)
	case err != nil:
		end = cli.Exit(cli.BadUsage, err)
	case len(r.Broken) > 0:
		end = cli.Exit(cli.BadUsage, nil)
	case r.Failed+r.CountSkipped(gotest.FailsUnderGoTest)+r.CountSkipped(gotest.BadScheduleFile) > 0:
		end = cli.Exit(cli.Violated, nil)
	case r.Tests() > 0: // All tests passed. The remaining cases explain why none ran.
	case len(r.Skipped) > 0:
		end = cli.Exit(cli.BadUsage, errors.New("no test was run"))
	case f.run != "":
		end = cli.Exit(cli.BadUsage, fmt.Errorf("no test in these packages matches -run %s", cli.Quote(f.run)))
	case f.skip != "":
		end = cli.Exit(cli.BadUsage, fmt.Errorf("-skip %s leaves no test", cli.Quote(f.skip)))
	default:
		end = cli.Exit(cli.BadUsage, errors.New("these packages have no tests"))
	}
	report := reportfile.New("gyre test", start)
	f.reporter().Fill(report, r, failures)
	return f.ci.Finish(report, end)
}

func (f *testFlags) reporter() *testreport.Command {
	return &testreport.Command{Verbose: f.verbose, Short: f.short, Leaks: f.leaks, Skip: f.skip, Args: f.args}
}
