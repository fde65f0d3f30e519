package gotest

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/source"
)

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
func (s *search) checkArgs() error {
	w := <-s.idle
	defer func() { s.idle <- w }()
	for _, p := range s.packages() {
		none := runner.Test{Package: p, WholeProcess: true}
		if m := undefinedFlag.FindStringSubmatch(w.Run(none, none.DefaultSchedule()).Output); m != nil {
			return &UndefinedFlagError{p.Path, source.Printable(m[1])}
		}
	}
	return nil
}

// collectCoverage completes the profiles of the packages once no test runs any more.
func (s *search) collectCoverage() {
	for range s.Workers {
		w := <-s.idle
		w.Coverage.Collect()
		s.idle <- w
	}
}

// A packageState is what a search knows about one package.
type packageState struct {
	states          map[string]*testState   // of the selected tests, by name
	replays         map[string]passedReplay // what became of its saved schedules, by path
	hints           []schedule.Hint         // guarded by search.mu
	messages        map[string][]string     // those with which each check has failed; guarded by search.mu
	defaultSymptoms sync.Map                // the names of the symptoms that its tests have shown in their first runs
	ranPlainly      bool
	firstRunsCPU    atomic.Int64 // the CPU time that one run of each test under the default schedule took

	cacheFile string      // its entry in the cache, which need not exist; empty if the cache is not used
	cached    *cacheEntry // the content of that file, if it is up to date
}

// of returns what the search knows about a package.
func (s *search) of(p *build.Package) *packageState {
	state, ok := s.byPackage.Load(p)
	if !ok {
		state, _ = s.byPackage.LoadOrStore(p, &packageState{states: map[string]*testState{},
			replays: map[string]passedReplay{}})
	}
	return state.(*packageState)
}

// forBuild returns the part of c that concerns the build.
func (c *Config) forBuild() *build.Config {
	return &build.Config{
		Patterns: c.Patterns, Flags: c.Build, Run: c.Run, Skip: c.Skip, Shuffle: c.Shuffle, Vet: c.Vet,
		Full: c.All && !c.skipFullBuild, FullPaths: c.FullPaths,
	}
}

// Fetch downloads the modules that the packages need. After that, Run needs no network.
func Fetch(c *Config) error {
	defer (&progress.Reporter{Show: c.Show}).StartActivity("downloading the modules that the tests need")()
	fetchBase(context.Background(), c)
	// With -e, a broken package does not stop the others. Its error recurs when it is built.
	_, err := build.Go(context.Background(), slices.Concat([]string{"list", "-e", "-test", "-deps"}, c.Build, c.Patterns))
	return err
}

// prepare builds the test binaries in dir, and adds their selected tests to the search. A package that does not build
// is recorded in s.Broken.
func (s *search) prepare(ctx context.Context, dir string) (err error) {
	if s.listed, err = build.Packages(ctx, s.forBuild(), dir, &s.reporter); err != nil {
		return err
	}
	for _, p := range s.listed {
		if p.Err != nil {
			s.Broken = append(s.Broken, p.Err)
		}
		for _, t := range runner.TestsOf(p) {
			t.FailOnLeak = s.Config.Leaks
			s.addTest(t)
		}
	}
	return nil
}

// addTest adds a selected test to the search.
func (s *search) addTest(t runner.Test) {
	state := &testState{Test: t}
	s.of(t.Package).states[t.Name], s.tests = state, append(s.tests, state)
}
