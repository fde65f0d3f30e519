package gotests

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/overlay"
	"gyre/internal/report/testreport"
)

type testFlags struct {
	seed     string
	seeds    string
	duration time.Duration
	workers  int
	run      string
	skip     string
	short    bool
	race     bool
	cover    bool
	stop     command.StopFlags
	verbose  bool
	count    int
	leaks    bool
	network  bool
	all      bool
	types    bool
	timeout  time.Duration
	shard    string
	accept   string
	base     string
	timing   finding.TimingPolicy
	json     bool
	args     []string // for the test binaries
	ci       command.CIFlags

	dir, list, shuffle, color string
	fullPath                  bool
	programs, parallel        int // -p and -parallel
	cpu                       string
	ownFlags                  []string // the words of the command line that belong to the tests, before -args

	coverMode, coverPackages, coverProfile, outputDir string

	// The other verbs set these when they run Go tests.
	tool           string   // the command's name in reports
	saved          []string // the only schedules to replay, instead of a search
	shrinkRuns     uint64
	explainKnown   bool
	excusesNothing bool           // a finding that occurs fails the run even if it is accepted
	result         *gotest.Result // what the search has ended with
}

// These describe the flags that the other verbs share with gyre test.
const (
	RunUsage   = "run only tests that match this regular expression"
	skipUsage  = "skip tests that match this regular expression"
	shortUsage = "pass -test.short to the tests"
	raceUsage  = "enable the race detector; needs a C compiler"
	leaksUsage = "fail a test that always leaks goroutines that are blocked forever"
)

// Command returns the command gyre test, which runs Go tests under many schedules.
func Command() *cobra.Command { return new(testFlags).command() }

// command returns a command gyre test that stores its flags in f.
func (f *testFlags) command() *cobra.Command {
	f.timing, f.tool = finding.TimingFail, "gyre test"
	cmd := &cobra.Command{
		Use:   "test [PACKAGE...]",
		Short: "Run your Go tests under many goroutine schedules",
		Long: `Test runs Go tests as go test does, but in virtual time and with another goroutine schedule for each seed.
The tests need no changes. If one fails, Gyre shrinks the schedule to the fewest preemptions that still trigger the
failure, prints them, and saves the schedule under testdata/gyre in the package. Later runs replay it first.

Failures with the same cause are one finding, and the run ends with a list of them. A finding that is new or still
failing fails the run. One that is accepted, older than your change (see --base) or fixed does not, nor one whose file
no longer fits the code (stale). A test that Gyre cannot run gives the exit code 3, until --accept has excused it.

Packages, flags and GOFLAGS follow the rules of go test, so one dash is enough, and your tests' own flags go after the
packages or after -args. Build flags such as -tags, -mod and -trimpath work, too. A flag of go test that makes no sense
here is refused with the reason; docs/go-test.md lists them all. A package that has passed is (cached) until its code,
its flags or its inputs change.

Exit codes: 0 every test has a verdict and every failure is excused, 1 a test fails, 2 bad usage, a package does not
build or a saved file is damaged, 3 a test has no verdict, 130 interrupted.`,
		Example: `  gyre test -race ./...               # search all tests
  gyre test -run TestCache --for 10m  # search one test for longer
  gyre test -run TestCache --seed 7   # begin with another seed
  gyre test --base origin/main ./...  # fail only for bugs of your change
  gyre test --accept REASON ./...     # mark today's failures as known`,
		RunE: f.runTests,
	}
	flags := cmd.Flags()
	flags.StringVar(&f.seeds, "seeds", "", fmt.Sprintf("seeds to run, A..B inclusive (default: up to %d for each test, "+
		"as far as the budget of its package allows)", search.DefaultSeeds))
	flags.StringVar(&f.seed, "seed", "", "first seed (default 1); write it before the packages, or it goes to the tests")
	flags.StringVar(&f.shard, "shard", "", "run only the i-th of n shards of the seeds: i/n, i from 1")
	flags.StringVar(&f.accept, "accept", "",
		"mark the findings of this run as known, and waive the tests that Gyre cannot run, for this `REASON`")
	flags.StringVar(&f.base, "base", "", command.BaseUsage)
	flags.Var(&f.timing, "timing", "what becomes of failures that need a delay")
	flags.BoolVar(&f.json, "json", false, "print the events of go test -json, and one for each finding")
	flags.DurationVar(&f.duration, "for", 0, "try seeds for this long, as in 10m, not counting the build")
	flags.IntVarP(&f.workers, "workers", "j", runtime.GOMAXPROCS(0), "number of tests to run in parallel")
	flags.StringVar(&f.run, "run", "", RunUsage)
	flags.StringVar(&f.skip, "skip", "", skipUsage)
	flags.BoolVar(&f.short, "short", false, shortUsage)
	flags.BoolVar(&f.race, "race", false, raceUsage)
	flags.DurationVar(&f.timeout, "timeout", time.Minute,
		"stop a single run after this time; while it computes, only its CPU time counts; 0 means no limit")
	f.stop.Register(cmd)
	flags.BoolVarP(&f.verbose, "verbose", "v", false,
		"print the trace of each finding, known ones too, and the log of each test")
	flags.IntVar(&f.count, "count", 1, "run each test `N` times with each seed, and do not use the cache")
	flags.BoolVar(&f.leaks, "leaks", false, leaksUsage)
	flags.BoolVar(&f.network, "network", false, networkUsage)
	flags.BoolVar(&f.all, "all", false, "first run every interleaving of locks, channels, select, atomic "+
		"operations and timers (model checking), with one seed's random values and without scheduling delays")
	flags.BoolVar(&f.types, "types", false, "run no tests, but call the methods of the exported types that are meant "+
		"for concurrent use; implies -race if there is a C compiler")
	command.RegisterColor(cmd, &f.color)
	f.registerGoFlags(cmd.Flags())
	f.ci.Register(cmd)
	return cmd
}

// registerGoFlags adds the flags of go test that do not concern the search.
func (f *testFlags) registerGoFlags(flags *pflag.FlagSet) {
	flags.StringVarP(&f.dir, "directory", "C", "", "change to `DIR` first")
	flags.StringVar(&f.list, "list", "", "only list the tests that match this regular expression")
	flags.StringVar(&f.shuffle, "shuffle", "off", "shuffle the tests that run together: off, on or a number")
	flags.BoolVar(&f.fullPath, "fullpath", false, "print absolute paths")
	flags.BoolVar(&f.cover, "cover", false, "report the coverage of all schedules together")
	flags.StringVar(&f.coverProfile, "coverprofile", "", "write that coverage to `FILE`, for go tool cover")
	flags.StringVar(&f.coverMode, "covermode", "", "as for go test: set, count or atomic")
	flags.StringVar(&f.coverPackages, "coverpkg", "", "measure the coverage of the packages that match these `PATTERNS`")

	// These are too many for the help, and docs/go-test.md has them.
	hidden := pflag.NewFlagSet("", pflag.ContinueOnError)
	hidden.StringVar(&f.outputDir, "outputdir", "", "")
	hidden.IntVar(&f.programs, "p", 0, "")
	hidden.IntVar(&f.parallel, "parallel", 0, "")
	hidden.StringVar(&f.cpu, "cpu", "", "")
	hidden.StringArrayVar(&f.ownFlags, OwnFlagOfTests, nil, "")
	for _, name := range append(goFlagNames(buildValue, buildSwitch), "gcflags", "vet") {
		hidden.String(name, "", "")
	}
	// Let switches such as -trimpath stand without a value.
	for _, name := range goFlagNames(buildSwitch) {
		hidden.Lookup(name).NoOptDefVal = "true"
	}
	hidden.VisitAll(func(flag *pflag.Flag) { flag.Hidden = true })
	flags.AddFlagSet(hidden)
}

// setTestingFlags stores -parallel, -timeout and -cpu in c.Flags.
func (f *testFlags) setTestingFlags(c *gotest.Config) error {
	c.Flags.Parallel = f.parallel
	if c.TimeoutGiven {
		c.Flags.Timeout = &f.timeout
	}
	for text := range strings.SplitSeq(f.cpu, ",") {
		text = strings.TrimSpace(text)
		if text == "" {
			continue
		}
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 || n > runner.MaxCPUs {
			return cli.Usage("-cpu %s: write numbers from 1 to %d, as in 1,2,4", f.cpu, runner.MaxCPUs)
		}
		c.Flags.CPU = append(c.Flags.CPU, n)
	}
	return nil
}

// config validates the flags and converts them to the configuration of the test runner. args holds the package
// patterns and, after --, the arguments for the test binaries.
func (f *testFlags) config(cmd *cobra.Command, args []string) (*gotest.Config, error) {
	const noLimit = 365 * 24 * time.Hour
	// The flag -p of go test, the number of programs to run in parallel, is the default of --workers.
	if cmd.Flags().Changed("p") && !cmd.Flags().Changed("workers") {
		f.workers = min(f.programs, command.WorkersMax)
	}
	c := &gotest.Config{
		Run: f.run, For: f.duration, Workers: f.workers, Timeout: cmp.Or(f.timeout, noLimit), First: 1,
		Shrink: 30 * time.Second, Skip: f.skip, Repeat: f.count, Leaks: f.leaks, All: f.all, Types: f.types,
		Timing: f.timing, Accept: f.accept, ExplainKnown: f.verbose || f.explainKnown,
		FailFast: f.stop.FailFast || f.stop.StopAtFirst, OnlyNew: f.stop.StopAtFirst && !f.stop.FailFast,
		Files: f.saved, ShrinkRuns: f.shrinkRuns,
		Vet: cmd.Flags().Lookup("vet").Value.String(), TimeoutGiven: cmd.Flags().Changed("timeout"),
		FullPaths: f.fullPath || f.dir != "", KeepLogs: f.verbose || f.json, CheckArgs: len(f.ownFlags) > 0,
	}
	if err := f.setTestingFlags(c); err != nil {
		return nil, err
	}
	f.setPackages(cmd, c, args)
	if err := f.checkRanges(cmd); err != nil {
		return nil, err
	}
	if err := finding.CheckReason(f.accept); err != nil && cmd.Flags().Changed("accept") {
		return nil, cli.Usage("--accept: %w", err)
	}
	if err := f.selectSeeds(c); err != nil {
		return nil, err
	}
	for _, flag := range []struct{ name, pattern string }{{"run", f.run}, {"skip", f.skip}} {
		if _, err := regexp.Compile(flag.pattern); err != nil {
			return nil, cli.Usage("--%s %s: %w", flag.name, flag.pattern, err)
		}
	}
	if err := f.setBuildFlags(cmd, c); err != nil {
		return nil, err
	}
	return c, f.setBinaryFlags(c)
}

// setPackages stores the package patterns of args in c, and whether their results are cached. It stores the arguments
// for the test binaries in f.args: the flags that Gyre does not know (f.ownFlags), and all that follows --.
func (f *testFlags) setPackages(cmd *cobra.Command, c *gotest.Config, args []string) {
	c.Patterns, f.args = args, f.ownFlags
	if dash := cmd.ArgsLenAtDash(); dash >= 0 {
		c.Patterns, f.args = args[:dash], slices.Concat(f.ownFlags, args[dash:])
	}
	if cache, err := os.UserCacheDir(); err == nil {
		c.BinaryDir = filepath.Join(cache, "gyre", "binaries")
		// Like go test, Gyre caches results only for packages that are named, and never with -count.
		if len(c.Patterns) > 0 && !cmd.Flags().Changed("count") {
			c.CacheDir = filepath.Join(cache, "gyre", "results")
		}
	}
	if len(c.Patterns) == 0 {
		c.Patterns = []string{"."}
	}
}

// checkRanges returns a usage error if a number of workers or a duration is out of range.
func (f *testFlags) checkRanges(cmd *cobra.Command) error {
	switch {
	case cmd.Flags().Changed("p") && f.programs < 1:
		return cli.Usage("-p %d: write a number from 1", f.programs)
	case cmd.Flags().Changed("parallel") && f.parallel < 1:
		return cli.Usage("-parallel %d: write a number from 1", f.parallel)
	case f.workers < 1 || f.workers > command.WorkersMax:
		return cli.Usage("--workers %d: write a number from 1 to %d", f.workers, command.WorkersMax)
	case f.duration < 0 || cmd.Flags().Changed("for") && f.duration == 0:
		return cli.Usage("--for %s: write a positive duration, as in 10m", f.duration)
	case f.timeout < 0:
		return cli.Usage("--timeout %s: write a positive duration, as in 1m, or 0 for no limit", f.timeout)
	}
	return nil
}

// setBuildFlags stores the flags for the go command in c.
func (f *testFlags) setBuildFlags(cmd *cobra.Command, c *gotest.Config) error {
	for pattern := range strings.SplitSeq(f.coverPackages, ",") {
		if pattern == "all" || pattern == "std" {
			return cli.Usage("-coverpkg %s: Gyre patches the standard library, and cannot measure its coverage; "+
				"write -coverpkg=./...", pattern)
		}
	}
	for _, name := range append(goFlagNames(buildValue, buildSwitch), "gcflags", "covermode", "coverpkg") {
		if flag := cmd.Flags().Lookup(name); flag.Changed {
			c.Build = append(c.Build, "-"+name+"="+flag.Value.String())
		}
	}
	if f.race || f.types && !cmd.Flags().Changed("race") && overlay.HasRaceDetector() {
		c.Build = append(c.Build, "-race")
	}
	if f.cover || f.coverMode != "" || f.coverPackages != "" || f.coverProfile != "" {
		c.Build = append(c.Build, "-cover")
	}
	return nil
}

// setBinaryFlags stores the arguments for the test binaries in c.
func (f *testFlags) setBinaryFlags(c *gotest.Config) error {
	// Gyre selects the top-level tests itself. Only the test binary can skip subtests.
	if strings.Contains(f.skip, "/") {
		c.Args = append(c.Args, "-test.skip", f.skip)
	}
	if f.short {
		c.Args = append(c.Args, "-test.short")
	}
	if f.verbose {
		c.Args = append(c.Args, "-test.v")
	}
	if f.shuffle != "off" {
		seed, err := strconv.ParseInt(f.shuffle, 10, 64)
		if f.shuffle == "on" {
			seed = time.Now().UnixNano()
		} else if err != nil {
			return cli.Usage("-shuffle %s: write off, on or a number", f.shuffle)
		}
		c.Shuffle, c.Args = &seed, append(c.Args, fmt.Sprint("-test.shuffle=", seed))
	}
	c.Args = append(c.Args, f.args...)
	return nil
}

// coverFile returns the path of the coverage profile, or "" if none is wanted.
func (f *testFlags) coverFile() string {
	if f.coverProfile == "" || filepath.IsAbs(f.coverProfile) {
		return f.coverProfile
	}
	return filepath.Join(f.outputDir, f.coverProfile)
}

// selectSeeds stores in c which seeds the tests get, according to --seed, --seeds, --for and --shard.
func (f *testFlags) selectSeeds(c *gotest.Config) error {
	first, count, err := command.SelectSeeds(f.seed, f.seeds, f.shard)
	c.First, c.Count = uint64(first), count
	if count == 0 && f.duration == 0 {
		c.Count, c.Budget = search.DefaultSeeds, search.DefaultBudget
		if f.types { // Its bugs show early, and the investigation of several takes as long again.
			c.Budget /= 2
		}
	}
	if err == nil && f.shard != "" { // So these can be parsed.
		first, count, _ = command.SelectSeeds(f.seed, f.seeds, "")
		c.Whole.First, c.Whole.Count = uint64(first), count
		c.Whole.Shard.Index, c.Whole.Shard.Count, _ = command.ParseShard(f.shard)
	}
	return err
}

// reporter returns what prints the results of the search with the configuration c.
func (f *testFlags) reporter(c *gotest.Config) (*testreport.Command, error) {
	color, err := cli.Colorful(f.color)
	root, _ := os.Getwd() // without it, absolute paths stay as they are
	return &testreport.Command{
		Verbose: f.verbose, Short: f.short, Leaks: f.leaks, Skip: f.skip, Args: f.args, Network: f.network,
		Root: root, Dir: f.dir, Vet: c.Vet, Flags: c.Flags, NamesSeeds: c.Budget+c.For == 0 || len(c.Files) > 0,
		Shuffle: c.Shuffle, CoverPackages: f.coverPackages, Accepts: f.accept != "", Color: color && !f.json,
	}, err
}
