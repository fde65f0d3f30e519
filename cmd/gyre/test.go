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
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest"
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
	cover    bool
	failFast bool
	verbose  bool
	count    int
	leaks    bool
	network  bool
	all      bool
	timeout  time.Duration
	shard    string
	accept   string
	timing   finding.TimingPolicy
	json     bool
	args     []string // for the test binaries
	build    map[string]*string
	ci       ciFlags
}

// buildFlags are the flags with values that go to go build.
var buildFlags = []string{"asmflags", "gcflags", "ldflags", "mod", "modfile", "pgo", "tags"}

const useGoTest = "use go test for that"

// unsupportedTestFlags maps the flags of go test that gyre test lacks to advice on what to do instead.
var unsupportedTestFlags = map[string]string{
	"bench": useGoTest, "benchtime": useGoTest, "benchmem": useGoTest, "coverprofile": useGoTest,
	"fuzz": useGoTest, "list": useGoTest, "cpu": "tests always run on one CPU here", "parallel": "use -j N",
	"p": "use -j N", "shuffle": "most seeds run each test alone", "vet": "use go vet",
}

// Without --seeds and --for, a test gets up to defaultTestSeeds, as far as its package's CPU time allows.
const (
	defaultTestSeeds  = 2000
	defaultTestBudget = 30 * time.Second
)

// testCommand returns the command gyre test, which runs Go tests under many schedules.
func testCommand() *cobra.Command {
	f := testFlags{timing: finding.TimingFail, build: map[string]*string{}}
	cmd := &cobra.Command{
		Use:   "test [PACKAGE...]",
		Short: "Run your Go tests under many goroutine schedules",
		Long: `Test runs Go tests as go test does, but in virtual time and with another goroutine schedule for each seed.
The tests need no changes. If one fails, Gyre shrinks the schedule to the fewest preemptions that still trigger the
failure, prints them, and saves the schedule under testdata/gyre in the package. Later runs replay it first.

Failures with the same cause are one finding, and the run ends with a list of them. A finding that is new or still
failing fails the run. One that is known, because it was accepted, does not, and nor does one that is fixed or stale.

Packages are named as for go test. The flags of go test that are listed below work with one dash, too. Everything after
-args is passed to the test binary.

Exit codes: 0 nothing fails, 1 a finding or a test fails, 2 bad usage or a package does not build, 130 interrupted.`,
		Example: `  gyre test ./...
  gyre test -run TestCache --seeds 1..10000 ./cache
  gyre test --for 10m --timing=warn ./...
  gyre test --accept 'found before Gyre was a gate' ./...`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error { return f.runTests(cmd, args) },
	}
	flags := cmd.Flags()
	flags.StringVar(&f.seeds, "seeds", "", fmt.Sprintf("seeds to run, A..B inclusive (default: up to %d for each test, "+
		"within %s of CPU time for each package)", defaultTestSeeds, defaultTestBudget))
	flags.StringVar(&f.shard, "shard", "", "run only the i-th of n shards of the seeds: i/n, i from 1")
	flags.StringVar(&f.accept, "accept", "", "mark the findings of this run as known, for this `REASON`")
	flags.Var(&f.timing, "timing", "what becomes of failures that need a delay")
	flags.BoolVar(&f.json, "json", false, "print the results at the end, as go test -json does, with the findings")
	flags.DurationVar(&f.duration, "for", 0, "try seeds for this long, as in 10m, not counting the build")
	flags.IntVarP(&f.workers, "workers", "j", runtime.NumCPU(), "number of tests to run in parallel")
	flags.StringVar(&f.run, "run", "", "run only tests that match this regular expression")
	flags.StringVar(&f.skip, "skip", "", "skip tests that match this regular expression")
	flags.BoolVar(&f.short, "short", false, "pass -test.short to the tests")
	flags.BoolVar(&f.race, "race", false, "enable the race detector; needs a C compiler")
	flags.BoolVar(&f.cover, "cover", false, "build with coverage counters, as go test -cover does; no report is printed")
	flags.DurationVar(&f.timeout, "timeout", time.Minute,
		"stop a single run after this time; while it computes, only its CPU time counts")
	flags.BoolVar(&f.failFast, "failfast", false, "stop at the first finding that fails the run")
	flags.BoolVarP(&f.verbose, "verbose", "v", false,
		"print the trace of each finding, known ones too, and list the tests that pass")
	flags.IntVar(&f.count, "count", 1, "run each test `N` times with each seed")
	flags.BoolVar(&f.leaks, "leaks", false, "fail a test that always leaks goroutines that are blocked forever")
	flags.BoolVar(&f.network, "network", false, networkUsage)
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
		Timing: f.timing, Accept: f.accept, ExplainKnown: f.verbose,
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
	}
	if err := finding.CheckReason(f.accept); err != nil && cmd.Flags().Changed("accept") {
		return nil, cli.Usage("--accept: %w", err)
	}
	if err := f.selectSeeds(c); err != nil {
		return nil, err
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
	if f.cover {
		c.Build = append(c.Build, "-cover")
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

// selectSeeds stores in c which seeds the tests get, according to --seeds, --for and --shard. A shard is a range of
// consecutive seeds, because only those cover all scheduling strategies evenly.
func (f *testFlags) selectSeeds(c *gotest.Config) error {
	const shardDistance = 1_000_000_000_000 // between the first seeds of shards that have no last seed
	shard, shards := uint64(0), uint64(1)
	if f.shard != "" {
		i, n, err := parseShard(f.shard)
		if err != nil {
			return err
		}
		shard, shards = uint64(i-1), uint64(n)
	}
	if f.seeds == "" {
		c.First += shard * shardDistance
		if f.duration == 0 {
			c.Count, c.Budget = defaultTestSeeds, defaultTestBudget
		}
		return nil
	}
	first, count, err := parseSeedRange(f.seeds)
	if err != nil {
		return err
	}
	if count < shards {
		return cli.Usage("--seeds %s cannot be divided among %d shards: give more seeds", f.seeds, shards)
	}
	// The first count%shards shards get one seed more.
	c.First, c.Count = uint64(first)+shard*(count/shards)+min(shard, count%shards), count/shards
	if shard < count%shards {
		c.Count++
	}
	return nil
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
	progress, start := cli.NewLive(cmd.ErrOrStderr(), true), time.Now()
	c.Show = func(p gotest.Progress) { progress.Show(func() string { return testreport.Progress(p) }) }
	err = gotest.Fetch(c)
	progress.Clear()
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	cleanup, err := isolateTests(cmd.ErrOrStderr(), f.network)
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	defer cleanup()
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "finishing the current tests", "what was found is saved")
	defer stop()
	c.Found = func(failure *gotest.Failure) {
		if !f.json {
			progress.Clear()
			f.reporter().Failure(cmd.OutOrStdout(), failure)
		}
	}
	r, err := gotest.Run(ctx, c)
	progress.Clear()
	if r == nil {
		if ctx.Err() != nil {
			return cli.Exit(cli.Interrupted, nil)
		}
		return cli.Exit(cli.BadUsage, err)
	}
	if f.json {
		err = errors.Join(err, f.reporter().JSON(cmd.OutOrStdout(), r))
	} else {
		f.reporter().Rest(cmd.OutOrStdout(), r)
	}
	end := f.outcome(r, err)
	if ctx.Err() != nil {
		end = cli.Exit(cli.Interrupted, nil)
	}
	report := reportfile.New("gyre test", start)
	f.reporter().Fill(report, r)
	return f.ci.Finish(report, end)
}

// outcome returns how a search ends that had the result r and the error err.
func (f *testFlags) outcome(r *gotest.Result, err error) error {
	switch {
	case err != nil:
		return cli.Exit(cli.BadUsage, err)
	case r.AcceptErr != nil:
		return cli.Exit(cli.BadUsage, fmt.Errorf("--accept: %w", r.AcceptErr))
	case len(r.Broken) > 0:
		return cli.Exit(cli.BadUsage, nil)
	case r.Fails():
		return cli.Exit(cli.Violated, nil)
	case r.Tests() > 0: // The remaining cases explain why no test ran.
		return nil
	case len(r.Skipped) > 0:
		return cli.Exit(cli.BadUsage, errors.New("no test was run"))
	case f.run != "":
		return cli.Exit(cli.BadUsage, fmt.Errorf("no test in these packages matches -run %s", cli.Quote(f.run)))
	case f.skip != "":
		return cli.Exit(cli.BadUsage, fmt.Errorf("-skip %s leaves no test", cli.Quote(f.skip)))
	}
	return cli.Exit(cli.BadUsage, errors.New("these packages have no tests"))
}

func (f *testFlags) reporter() *testreport.Command {
	return &testreport.Command{
		Verbose: f.verbose, Short: f.short, Leaks: f.leaks, Skip: f.skip, Args: f.args,
		Network: f.network,
	}
}
