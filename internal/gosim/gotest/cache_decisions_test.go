package gotest

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/overlay"
)

func TestCacheIsNotUsedIfSpeedDecidesTheResult(t *testing.T) {
	for name, c := range map[string]Config{
		"cached": {CacheDir: "d"}, "no directory": {},
		"time limit": {CacheDir: "d", For: 1}, "all": {CacheDir: "d", All: true},
	} {
		expect(t, name, c.usesCache(), name == "cached")
	}
}

func TestPackageIsCacheableOnlyIfNothingInItFailedOrMayDiffer(t *testing.T) {
	skip := func(reason SkipReason) func(*search, *testState) {
		return func(s *search, t *testState) { s.Skipped = []SkippedTest{{Test: t.Test, Reason: reason}} }
	}
	for name, change := range map[string]func(*search, *testState){
		"skips itself":     skip(SkipsItself),
		"has a problem":    func(s *search, t *testState) { s.addProblem(t.Test, unclearTogether, "") },
		"has failed":       func(s *search, t *testState) { s.admits(t.Package, symptom{}) },
		"no plain run":     func(_ *search, t *testState) { t.Package.ranPlainly = false },
		"nondeterministic": func(_ *search, t *testState) { t.nondeterministic.Store(true) },
		"not reached":      func(_ *search, t *testState) { t.ready = false },
		"cut by time":      func(_ *search, t *testState) { t.slowed = true },
		"unready group":    func(s *search, t *testState) { s.groups = []*testState{{Test: t.Test}} },
		"separated":        func(s *search, t *testState) { s.Separations = []Separation{{Package: t.Package}} },
	} {
		s, test := oneTest(Config{Budget: time.Second, Count: 1}, timeShare{})
		test.Package.ranPlainly = true
		change(s, test)
		expect(t, name, s.isCacheable(test.Package), name == "skips itself")
		expect(t, name+": another package", s.isCacheable(&Package{Dir: "other", ranPlainly: true}), true)
	}
}

// cachingSearch returns a search of TestA and TestB whose results may be written to p.cacheFile.
func cachingSearch(p *Package) *search {
	s, _ := newSearch(Config{CacheDir: "cache", Count: 9}, p, "TestA", "TestB")
	s.began, s.tests[0].ready, s.tests[1].ready = time.Now().Add(time.Hour), true, true
	p.binary, p.ranPlainly = "m.test", true
	p.cacheFile, p.inputs = filepath.Join("cache", "entry"), &inputLog{pkg: p, seen: map[overlay.Input]bool{}}
	p.inputs.add(input(overlay.InputOpen, "a_test.go"))
	return s
}

func TestCachedTestsComeBackAsTheyWere(t *testing.T) {
	const profile = "mode: set\nm/a.go:1.1,2.2 3 1\n"
	p := fakePackage(t)
	path := saveSchedule(t, "TestA", finding.Record{Cause: checkAt(4)}, emptySchedule)
	s := cachingSearch(p)
	a, b := s.tests[0], s.tests[1]
	a.log, a.quick, a.Seeds, a.Leaked, a.failOnLeak = "log", true, 5, []Leak{{At: shownAt(4), reason: waitSend}}, true
	p.replays[path] = passedReplay{replayPasses, "why"}
	other := Test{Package: &Package{}, Name: "TestA"}
	s.Skipped = []SkippedTest{{b.Test, NeedsUnavailable, "a host"}, {Test: other}}
	s.tests = append(s.tests, &testState{Test: other})
	p.coverage = &Profile{}
	p.coverage.merge(profile)
	s.storeCache()

	later := cachingSearch(p)
	p.cached, p.coverage, later.tests[0].failOnLeak = readCacheEntry(p.cacheFile), &Profile{}, true
	later.replayOnly(t)
	expect(t, "findings", listFindings(later), []string{"fixed: " + firstCause + ", TestA"})
	expect(t, "detail", later.Details[0].Detail, "why")
	expect(t, "passed", later.Passed, []Test{a.Test})
	expect(t, "quick", later.tests[0].quick, true)
	expect(t, "skipped", later.Skipped, s.Skipped[:1])
	expect(t, "problems", len(later.Problems), 1)
	expect(t, "coverage", later.Coverage().String(), profile)
	expect(t, "cached", later.Cached(), 1)
}

func TestNothingIsCachedIfInputsAreUnknownOrHaveJustChanged(t *testing.T) {
	p := fakePackage(t)
	for name, change := range map[string]func(*search){
		"unknown": func(*search) { p.inputs.addUnknown() },
		"changed": func(s *search) { s.began = time.Now().Add(-time.Hour) },
		"no log":  func(*search) { p.inputs = nil },
	} {
		s := cachingSearch(p)
		change(s)
		s.storeCache()
		expect(t, name, readCacheEntry(p.cacheFile), nil)
	}
}

func TestCacheKeyCoversTheBinaryThePlaceAndTheSchedules(t *testing.T) {
	p, search, seen := fakePackage(t), "", map[string]bool{}
	p.binary = "a_test.go"
	const file = "testdata/gyre/TestA/saved"
	for i, change := range []func(){
		func() {},
		func() { search = "other" },
		func() { p.binary = "go.mod" },
		func() { p.Path = "n" },
		func() { saveSchedule(t, "TestA", finding.Record{}, emptySchedule) },
		func() { must(t, os.WriteFile(file, nil, 0o666)) },
		func() { must(t, os.Rename(file, file+"2")) },
	} {
		change()
		key, err := p.cacheKey(search)
		if err != nil || seen[key] {
			t.Errorf("change %d gives %s, %v", i, key, err)
		}
		seen[key] = true
	}
}
