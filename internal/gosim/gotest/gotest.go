// Package gotest runs the tests of Go packages under many deterministic schedules, as the subject of a campaign. The
// tests need no change: their binary is built with package overlay, and a seed decides how its goroutines interleave. A
// test that uses testing/synctest is scheduled inside its bubble; for any other test the whole process is simulated.
//
// [Run] takes each test through these stages: the default schedule, the saved schedules, the exhaustive search if
// requested, and seeds. Some seeds run a package's tests together, and one run does so in real time. The packages below
// this one do the work. Each imports only those above it in this list:
//
//	progress     tells the user what is going on
//	source       finds and names the code at a position
//	diagnose     turns the output of a run into symptoms
//	workload     is all that the others know about a test whose input is generated
//	generated    implements that for the methods of a type
//	build        lists packages, selects tests and compiles them
//	impact       decides which tests a change can affect
//	runner       runs one test under one schedule, and defines what a seed means
//	triage       gives a test its first run, and tells bugs from artifacts of the simulation
//	exhaustive   runs every interleaving of a test
//	schedule     saves a schedule, and follows it after edits
//	investigate  shrinks and explains a failure
//	standalone   builds a binary that replays a schedule for a debugger
//	search       decides which test runs next, and with which seeds
package gotest

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"regexp"
	"sync"
	"sync/atomic"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/impact"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// Config says which tests to run, and for how long.
type Config struct {
	Patterns []string      // packages, as for go test
	Build    []string      // flags for go list and go build, such as -tags
	Run      string        // the tests to run, as for go test -run
	Skip     string        // the tests to skip, as for go test -skip
	Args     []string      // extra arguments for the test binaries
	First    uint64        // the first seed
	Count    uint64        // the number of seeds for each test; 0 if only For ends the search
	Whole    search.Whole  // the search of which this one is a shard; zero if it is none
	For      time.Duration // the time limit of the search, without the build; 0 for none
	Budget   time.Duration // the CPU time for each package, which decides how many of the Count seeds are run; 0 for all
	Workers  int           // the number of test processes that run at a time
	Timeout  time.Duration // the limit for one run, in real time
	Repeat   int           // how often to run each seed; 0 means once
	Shrink   time.Duration // the work for shrinking one failure; see search.Search.InvestigationWork
	FailFast bool          // stop at the first finding that fails the run
	OnlyNew  bool          // with FailFast, go on after findings that were saved before
	All      bool          // search the interleavings of each test exhaustively before running seeds
	Types    bool          // generate calls for the exported types, in place of running the tests
	Leaks    bool          // a goroutine leak is a failure even if it occurs under every schedule

	// Files, unless it is empty, has the absolute paths of the only saved schedules to replay. No seeds are run then, and
	// these files do not change, except for Accept.
	Files      []string
	ShrinkRuns uint64 // the limit on the runs for shrinking one failure; 0 for none

	Vet string // the value of go test's -vet
	// TimeoutGiven means that the user has set Timeout, so that go test would apply it to the time that a test waits.
	TimeoutGiven bool

	Flags     runner.Flags
	Shuffle   *int64 // the value of -test.shuffle among Args, or nil
	CheckArgs bool   // Run fails with an UndefinedFlagError if the tests of a package do not accept Args
	FullPaths bool   // printed paths are absolute
	KeepLogs  bool   // keep what Test.Log returns
	CacheDir  string // where the results of packages are cached; empty if they are not
	BinaryDir string // where test binaries are kept, so that they need not be linked again; empty if they are not

	Timing       finding.TimingPolicy // what becomes of failures that need a delay
	Accept       string               // if set, the reason with which all findings are accepted at the end
	ExplainKnown bool                 // trace the findings that are accepted, and pass them to Found

	Base *gitbase.Base // if set, a new finding that this version has too does not fail the run
	// AcceptCommand returns the command that accepts the failure in an accepted file again. It may be nil.
	AcceptCommand func(file *finding.Saved, buildFlags []string) string

	// Calls of these functions never overlap.
	Show    func(progress.Status) // receives progress reports; it may be nil
	Started func(runner.Test)     // is called before the first run of a test, perhaps more than once; it may be nil
	// Failing, which may be nil, is called as soon as a test has failed. The failure may yet turn out to be excused.
	Failing func(test, summary string)
	Found   func(*investigate.Failure) // receives one failure for each cause

	skipFullBuild bool // spares a test of this package the second compilation of the standard library that All needs
	searchesAll   bool // lets a test of this package compare the findings of unaffected tests with the base
}

// A subject is one call of Run in progress, and the subject of its campaign.
type subject struct {
	*Config
	Result

	campaign  *campaign.Campaign[*testCase]
	search    *search.Search
	change    *gitbase.Change  // since Base; nil if it is not known
	listed    []*build.Package // all that match the patterns
	byPackage sync.Map         // see of
	reporter  progress.Reporter
	published atomic.Int64  // counts the findings that have been reported
	shown     []*runFailure // see announceFinding, whose calls never overlap
	tempDir   string
	began     time.Time // when Run was called
	taken     []string  // the saved schedules that the campaign is to replay
	ended     bool      // the campaign has wanted no more rounds
	generated []string  // the files that go generate has written to the copy of the base

	// If divertFailure is set, it receives the failed runs, which then become no findings. It is for benchmarks.
	divertFailure func(*runner.FailedRun)

	mu       sync.Mutex
	problems []campaign.Problem // those that Unfinished cannot derive
	passedOn []*testCase        // see notePassedOn
}

// newSubject returns a subject without tests.
func newSubject(c *Config) *subject {
	s := &subject{Config: c, began: time.Now(), reporter: progress.Reporter{Show: c.Show}}
	s.search = search.New(search.Config{
		First: c.First, Count: c.Count, For: c.For, Budget: c.Budget, Workers: c.Workers, Repeat: c.Repeat,
		Whole: c.Whole, Timeout: c.Timeout, TimeoutGiven: c.TimeoutGiven, All: c.All, KeepLogs: c.KeepLogs,
		FailFast: c.FailFast, ReplaysOnly: len(c.Files) > 0,
		Accepts: c.Accept != "", ChecksGoTest: c.Base != nil || c.Timing == finding.TimingWarn,
		Started: s.announce, Unclear: s.addUnclear,
	})
	return s
}

// A packageRecord is what the subject knows about one package.
type packageRecord struct {
	replays   map[string]passedReplay // what became of its saved schedules, by path
	decoded   []*testCase             // its saved schedules that the campaign is to replay
	messages  map[string][]string     // those with which each check has failed; guarded by subject.mu
	announced []string                // the symptoms that Config.Failing has received; guarded by subject.reporter
	explained atomic.Bool             // the explanation of some failure has begun
	causes    []*investigate.Failure  // one that needs no delay for each explanation so far; guarded by subject.mu
	impact    impact.Impact           // that of the change on its tests
	cacheFile string                  // its entry in the cache, which need not exist; empty if the cache is not used
	cached    *cacheEntry             // the content of that file, if it is up to date

	// See acceptance.go.
	bugs           []*bug          // guarded by subject.mu
	savedCauses    []finding.Cause // of all its files, replayed or not
	formerSymptoms sync.Map        // by name, a diagnose.Symptom whose former cause is among savedCauses
}

func (s *subject) of(p *build.Package) *packageRecord {
	record, _ := s.byPackage.LoadOrStore(p, &packageRecord{replays: map[string]passedReplay{}})
	return record.(*packageRecord)
}

// Run builds the test binaries and runs each test: first with the default schedule and its saved schedules, then
// exhaustively if c.All is set, and then with seeds. It calls c.Found for each finding, after shrinking it. If ctx
// is canceled during the search, it returns the result so far together with the context's error.
func Run(ctx context.Context, c *Config) (*Result, error) {
	s := newSubject(c)
	defer func() { s.Wall = time.Since(s.began) }()
	dir, err := os.MkdirTemp("", "gyre-test")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // leftover temporary files do no harm
	s.tempDir = dir
	if err := s.prepare(ctx, dir); err != nil {
		return nil, err
	}
	return s.runTests(ctx)
}

// runTests is the part of Run that follows the build. It creates the workers, loads the cached results and the saved
// findings, searches the tests, and returns the summarized result. It updates the cache only if the search ran to its
// end.
func (s *subject) runTests(ctx context.Context) (*Result, error) {
	c := s.Config
	for i := range c.Workers {
		// Each worker talks to its test processes through its own shared memory.
		b, err := overlay.NewSharedMem()
		if err != nil {
			return nil, err
		}
		defer b.Close()
		s.search.AddWorker(&runner.Worker{
			Board: b, Timeout: c.Timeout, Args: c.Args, Number: i, Repeat: max(1, c.Repeat), Reporter: &s.reporter,
			Flags: c.Flags, Interrupted: ctx,
		})
	}
	if s.CheckArgs {
		if err := s.checkArgs(); err != nil {
			return nil, err
		}
	}
	change := s.readChange(ctx)
	s.change = change
	if change != nil && s.sparesUnaffected() && !s.searchesAll {
		s.spareUnaffected(ctx, change)
	}
	s.loadCache()
	started := time.Now()
	s.campaign = s.newCampaign()
	stopReporting := cli.Every(time.Second, s.reportProgress)
	report, err := s.campaign.Run(ctx)
	stopReporting()
	s.Searched = time.Since(started)
	s.summarize(report)
	if ctx.Err() == nil && err == nil && !(s.FailFast && s.ended) {
		s.storeCache()
	}
	if change != nil && err == nil && s.Outcome() == cli.Holds {
		s.Reach = s.measureReach(ctx, change)
	}
	if err = cmp.Or(ctx.Err(), err); err == nil {
		s.findGuiltyHunks(ctx, report)
	}
	return &s.Result, err
}

// forBuild returns the part of c that concerns the build.
func (c *Config) forBuild() *build.Config {
	return &build.Config{
		Patterns: c.Patterns, Flags: c.Build, Run: c.Run, Skip: c.Skip, Shuffle: c.Shuffle, Vet: c.Vet,
		Types: c.Types, Full: c.All && !c.skipFullBuild, FullPaths: c.FullPaths, KeepIn: c.BinaryDir,
	}
}

// Fetch downloads the modules that the packages need. After that, Run needs no network.
func Fetch(c *Config) error {
	defer (&progress.Reporter{Show: c.Show}).StartActivity("downloading the modules that the tests need")()
	fetchBase(context.Background(), c)
	return build.Download(context.Background(), "", c.Build, c.Patterns)
}

// prepare builds the test binaries in dir, and adds their selected tests to the search. A package that does not build
// is recorded in s.Broken.
func (s *subject) prepare(ctx context.Context, dir string) (err error) {
	if s.listed, err = build.Packages(ctx, s.forBuild(), dir, &s.reporter); err != nil {
		return err
	}
	for _, p := range s.listed {
		if p.Err != nil {
			s.Broken = append(s.Broken, p.Err)
		}
		tests := runner.TestsOf(p)
		for i := range tests {
			tests[i].FailOnLeak = s.Config.Leaks
		}
		s.search.AddPackage(p, tests...)
	}
	return nil
}

// List returns the packages that match c.Patterns, with the tests whose names match a pattern as the selected ones. It
// reads their source, and builds nothing.
func List(ctx context.Context, c *Config, pattern *regexp.Regexp) (results []PackageResult, err error) {
	packages, err := build.List(ctx, c.forBuild(), pattern)
	for _, p := range packages {
		results = append(results, packageResult(p, false))
	}
	return results, err
}

// An UndefinedFlagError says that the tests of a package do not define a flag that was passed on to them.
type UndefinedFlagError struct {
	Package string
	Flag    string // without dashes
}

func (e *UndefinedFlagError) Error() string {
	return fmt.Sprintf("neither gyre test nor the tests of %s have a flag -%s", e.Package, e.Flag)
}

var undefinedFlag = regexp.MustCompile(`(?m)^flag provided but not defined: -(\S+)$`)

// checkArgs starts the test binary of each package without selecting a test, to see whether it accepts s.Args.
// Otherwise a mistyped flag would make every test fail.
func (s *subject) checkArgs() error {
	w, release := s.search.Acquire(new(search.State), time.Time{})
	defer release()
	for _, p := range s.search.Packages() {
		none := runner.Test{Package: p, Options: runner.Options{WholeProcess: true}}
		if m := undefinedFlag.FindStringSubmatch(w.Run(none, none.DefaultSchedule()).Output); m != nil {
			return &UndefinedFlagError{p.Path, source.Printable(m[1])}
		}
	}
	return nil
}
