package gotest

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestCacheIsNotUsedIfSpeedDecidesTheResult(t *testing.T) {
	for name, c := range map[string]Config{
		"cached": {CacheDir: "d"}, "no directory": {},
		"time limit": {CacheDir: "d", For: 1}, "all": {CacheDir: "d", All: true},
	} {
		check.Equal(t, name, c.usesCache(), name == "cached")
	}
}

func TestPackageIsCacheableOnlyIfNothingInItFailedOrMayDiffer(t *testing.T) {
	skip := func(reason triage.SkipReason) func(*search, *testState) {
		return func(s *search, t *testState) { s.Skipped = []triage.SkippedTest{{Test: t.Test, Reason: reason}} }
	}
	for name, change := range map[string]func(*search, *testState){
		"skips itself":     skip(triage.SkipsItself),
		"has a problem":    func(s *search, t *testState) { s.addProblem(t.Test, unclearTogether, "") },
		"has failed":       func(s *search, t *testState) { s.admits(t.Package, diagnose.Symptom{}) },
		"no plain run":     func(s *search, t *testState) { s.of(t.Package).ranPlainly = false },
		"nondeterministic": func(_ *search, t *testState) { t.nondeterministic.Store(true) },
		"not reached":      func(_ *search, t *testState) { t.ready = false },
		"cut by time":      func(_ *search, t *testState) { t.slowed = true },
		"unready group":    func(s *search, t *testState) { s.groups = []*testState{{Test: t.Test}} },
		"separated":        func(s *search, t *testState) { s.Separations = []Separation{{Package: t.Package}} },
	} {
		s, test := oneTest(Config{Budget: time.Second, Count: 1}, timeShare{})
		s.of(test.Package).ranPlainly = true
		change(s, test)
		check.Equal(t, name, s.isCacheable(test.Package), name == "skips itself")
		other := &build.Package{Tree: source.Tree{Dir: "other"}}
		s.of(other).ranPlainly = true
		check.Equal(t, name+": another package", s.isCacheable(other), true)
	}
}

// cachingSearch returns a search of TestA and TestB whose results may be written to its cache file.
func cachingSearch(p *build.Package) *search {
	s, _ := newSearch(Config{CacheDir: "cache", Count: 9}, p, "TestA", "TestB")
	s.began, s.tests[0].ready, s.tests[1].ready = time.Now().Add(time.Hour), true, true
	p.Binary, s.of(p).ranPlainly = "m.test", true
	s.of(p).cacheFile, p.Inputs = filepath.Join("cache", "entry"), build.NewInputLog(p)
	p.Inputs.Add(fakebin.Input(overlay.InputOpen, "a_test.go"))
	return s
}

func TestCachedTestsComeBackAsTheyWere(t *testing.T) {
	const profile = "mode: set\nm/a.go:1.1,2.2 3 1\n"
	p := fakerun.Package(t)
	path := saveSchedule(t, "TestA", finding.Record{Cause: fakerun.CheckAt(4)}, fakebin.EmptySchedule)
	s := cachingSearch(p)
	a, b := s.tests[0], s.tests[1]
	a.RawLog, a.quick, a.Seeds, a.Leaked, a.FailOnLeak = "log", true, 5,
		[]diagnose.Leak{{At: fakerun.ShownAt(4), Reason: diagnose.WaitSend}}, true
	s.of(p).replays[path] = passedReplay{schedule.Passes, "why"}
	other := runner.Test{Package: &build.Package{}, Name: "TestA"}
	s.Skipped = []triage.SkippedTest{{Test: b.Test, Reason: triage.NeedsUnavailable, Detail: "a host"}, {Test: other}}
	s.tests = append(s.tests, &testState{Test: other})
	p.Coverage = &build.Profile{}
	p.Coverage.Merge(profile)
	s.storeCache()

	later := cachingSearch(p)
	later.of(p).cached, p.Coverage, later.tests[0].FailOnLeak = readCacheEntry(s.of(p).cacheFile), &build.Profile{}, true
	replayOnly(later, t)
	check.Equal(t, "findings", listFindings(later), []string{"fixed: " + fakebin.FirstCause + ", TestA"})
	check.Equal(t, "detail", later.Details[0].Detail, "why")
	check.Equal(t, "passed", later.Passed, []runner.Test{a.Test})
	check.Equal(t, "quick", later.tests[0].quick, true)
	check.Equal(t, "skipped", later.Skipped, s.Skipped[:1])
	check.Equal(t, "problems", len(later.Problems), 1)
	check.Equal(t, "coverage", later.Coverage().String(), profile)
	check.Equal(t, "cached", later.Cached(), 1)
}

func TestNothingIsCachedIfInputsAreUnknownOrHaveJustChanged(t *testing.T) {
	p := fakerun.Package(t)
	for name, change := range map[string]func(*search){
		"unknown": func(*search) { p.Inputs.AddUnknown() },
		"changed": func(s *search) { s.began = time.Now().Add(-time.Hour) },
		"no log":  func(*search) { p.Inputs = nil },
	} {
		s := cachingSearch(p)
		change(s)
		s.storeCache()
		check.Equal(t, name, readCacheEntry(s.of(p).cacheFile), nil)
	}
}

func TestCacheKeyCoversTheBinaryThePlaceAndTheSchedules(t *testing.T) {
	p, search, seen := fakerun.Package(t), "", map[string]bool{}
	p.Binary = "a_test.go"
	const file = "testdata/gyre/TestA/saved"
	for i, change := range []func(){
		func() {},
		func() { search = "other" },
		func() { p.Binary = "go.mod" },
		func() { p.Path = "n" },
		func() { saveSchedule(t, "TestA", finding.Record{}, fakebin.EmptySchedule) },
		func() { check.Must(t, os.WriteFile(file, nil, 0o666)) },
		func() { check.Must(t, os.Rename(file, file+"2")) },
	} {
		change()
		key, err := cacheKey(p, search)
		if err != nil || seen[key] {
			t.Errorf("change %d gives %s, %v", i, key, err)
		}
		seen[key] = true
	}
}
