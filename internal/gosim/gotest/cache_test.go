package gotest

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
	"gyre/internal/testkit/longtest"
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
	for name, change := range map[string]func(*fakeSubject, runner.Test){
		"skips itself": func(s *fakeSubject, t runner.Test) {
			s.search.Skipped = []triage.SkippedTest{{Test: t, Reason: triage.SkipsItself}}
		},
		"has a problem": func(s *fakeSubject, t runner.Test) { s.addProblem(t, unclearTogether, "") },
		"has failed":    func(s *fakeSubject, t runner.Test) { s.admits(t.Package, diagnose.Symptom{}) },
		"may differ":    func(s *fakeSubject, t runner.Test) { s.search.Separations = []search.Separation{{Package: t.Package}} },
	} {
		p, other := &build.Package{}, &build.Package{Tree: source.Tree{Dir: "other"}}
		s := cachingSearch(p)
		s.search.Omit(other)
		change(s, s.test(0).Test)
		check.Equal(t, name, s.isCacheable(p), name == "skips itself")
		check.Equal(t, name+": another package", s.isCacheable(other), true)
	}
}

// cachingSearch returns a search of TestA and TestB whose results may be written to its cache file.
func cachingSearch(p *build.Package) *fakeSubject {
	s, _ := newFakeSubject(Config{CacheDir: "cache", Count: 9}, p, "TestA", "TestB")
	s.began, p.Binary = time.Now().Add(time.Hour), "m.test"
	s.search.Omit(p)
	s.skipFirstRuns()
	s.of(p).cacheFile, p.Inputs = filepath.Join("cache", "entry"), build.NewInputLog(p)
	p.Inputs.Add(fakebin.Input(overlay.InputOpen, "a_test.go"))
	return s
}

func TestCachedTestsComeBackAsTheyWere(t *testing.T) {
	const profile = "mode: set\nm/a.go:1.1,2.2 3 1\n"
	p := fakerun.Package(t)
	path := saveSchedule(t, "TestA", finding.Record{Cause: fakerun.CheckAt(4)}, fakebin.EmptySchedule)
	s := cachingSearch(p)
	a, b := s.test(0), s.test(1)
	a.RawLog, a.Seeds, a.Leaked, a.FailOnLeak = "log", 5, []diagnose.Leak{{At: fakerun.ShownAt(4), Reason: diagnose.WaitSend}}, true
	s.of(p).replays[path] = passedReplay{schedule.Passes, "why"}
	other := runner.Test{Package: &build.Package{}, Name: "TestA"}
	s.search.Skipped = []triage.SkippedTest{{Test: b.Test, Reason: triage.NeedsUnavailable, Detail: "a host"}, {Test: other}}
	s.search.AddTest(other)
	p.Coverage = &build.Profile{}
	p.Coverage.Merge(profile)
	s.storeCache()

	later := cachingSearch(p)
	later.of(p).cached, p.Coverage, later.test(0).FailOnLeak = readCacheEntry(s.of(p).cacheFile), &build.Profile{}, true
	later.replayOnly(t)
	check.Equal(t, "findings", listFindings(later), []string{"fixed: " + fakebin.FirstCause + ", TestA"})
	check.Equal(t, "detail", later.Details[0].Detail, "why")
	check.Equal(t, "passed", later.Passed, []runner.Test{a.Test})
	check.Equal(t, "skipped", later.Skipped, s.search.Skipped[:1])
	check.Equal(t, "problems", len(later.Problems), 1)
	check.Equal(t, "coverage", later.Coverage().String(), profile)
	check.Equal(t, "cached", later.Cached(), 1)
}

func TestNothingIsCachedIfInputsAreUnknownOrHaveJustChanged(t *testing.T) {
	p := fakerun.Package(t)
	for name, change := range map[string]func(*fakeSubject){
		"unknown": func(*fakeSubject) { p.Inputs.AddUnknown() },
		"changed": func(s *fakeSubject) { s.began = time.Now().Add(-time.Hour) },
		"no log":  func(*fakeSubject) { p.Inputs = nil },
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

// readingTests reads each of its inputs in another way. It fails if the file named "init" says so.
const readingTests = `package a

import (
	"math/rand"
	"os"
	"testing"
)

var atInit, _ = os.ReadFile("data/init")

func TestMain(m *testing.M) {
	os.Getenv("IN_MAIN")
	m.Run()
}

func TestReads(t *testing.T) {
	if string(atInit) == "fail" {
		t.Fatal("told to fail")
	}
	if rand.Intn(8) == 0 && !testing.Verbose() { // the default schedule runs with -test.v
		os.ReadFile("data/rare")
		os.LookupEnv("RARE")
	}
	os.WriteFile(t.TempDir()+"/scratch", nil, 0o666)
	os.Stat("data/missing")
	os.ReadDir("listed")
	root, _ := os.OpenRoot("rooted")
	root.ReadFile("sub/file")
	root.Close()
	t.Chdir("other")
	os.ReadFile("file")
}

func TestLeaks(t *testing.T) { go func() { <-make(chan int) }() }

func TestSkips(t *testing.T) { t.Skip("why") }
`

// runCached runs some packages with a cache and a number of seeds.
func runCached(t *testing.T, cache string, seeds uint64, patterns ...string) *Result {
	t.Helper()
	r, err := Run(t.Context(), &Config{
		Patterns: patterns, First: 1, Count: seeds, Workers: 2, Timeout: time.Minute, Shrink: time.Minute,
		CacheDir: cache, KeepLogs: true, Vet: "off", Found: func(*investigate.Failure) {},
	})
	if err != nil || len(r.Broken) > 0 {
		t.Fatal(err, r)
	}
	return r
}

// rewrite changes the content of a file, and keeps its modification time if it had one.
func rewrite(name, text string) error {
	before, statErr := os.Stat(name)
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil || statErr != nil {
		return err
	}
	return os.Chtimes(name, before.ModTime(), before.ModTime())
}

func TestCachedResultLastsUntilAnInputChanges(t *testing.T) {
	longtest.BeforeMerge(t, "it builds several versions of a module")
	endtoend.Test(t)
	cache := t.TempDir()
	fakebin.EnterModule(t, "a", map[string]string{
		"a_test.go": readingTests, "data/init": "pass", "data/rare": "old", "data/unread": "old", "listed/file": "old",
		"other/file": "old", "rooted/sub/file": "old",
		"testdata/gyre/TestReads/saved": "cause: failure in a.TestReads: gone\ngyre.schedule/2\nseed 7\nmodes 9\n",
	})
	first, second := runCached(t, cache, 40, "."), runCached(t, cache, 40, ".")
	p := second.Packages[0]
	if first.Packages[0].Cached || !p.Cached || second.Runs > 0 {
		t.Fatalf("cached at first: %v; then: %v, with %d runs", first.Packages[0].Cached, p.Cached, second.Runs)
	}
	for _, r := range []*Result{first, second} {
		leaks, _ := r.Leaks()
		if len(r.Passed) != 2 || r.Seeds != 40 || len(leaks) != 1 || leaks[0].Reason != diagnose.WaitReceive ||
			len(r.Skipped) != 1 || len(r.Skipped[0].Log()) != 1 ||
			len(r.Findings) != 1 || r.Findings[0].State != first.Findings[0].State {
			t.Errorf("cached: %v, result: %+v", r.Packages[0].Cached, r)
		}
	}
	entries, _ := filepath.Glob(filepath.Join(cache, "*"))
	if len(entries) != 1 {
		t.Fatalf("entries of the cache: %v", entries)
	}
	inputs := readCacheEntry(entries[0]).Inputs
	state := func() string {
		key, err := cacheKey(p.Package, "")
		if err != nil {
			t.Fatal(err)
		}
		return key + build.ReadInputState(inputs).Digest
	}
	p.Binary = "a_test.go" // the real one is gone, and any file will do
	for _, change := range []struct {
		name    string
		matters bool
	}{
		{"data/unread", false}, {"$UNREAD", false},
		{"data/rare", true}, {"data/missing", true}, {"listed/new", true}, {"other/file", true}, {"rooted/sub/file", true},
		{"$IN_MAIN", true}, {"$RARE", true}, {"$TZ", true}, {"testdata/gyre/TestReads/new", true},
	} {
		before := state()
		if change.name[0] == '$' {
			t.Setenv(change.name[1:], "Europe/Oslo")
		} else if err := rewrite(change.name, "new"); err != nil {
			t.Fatal(err)
		}
		if changed := state() != before; changed != change.matters {
			t.Errorf("after a change of %s, the result is out of date: %v", change.name, changed)
		}
	}
}

func TestCacheHidesNoFailure(t *testing.T) {
	endtoend.Test(t)
	longtest.BeforeMerge(t, "it links many binaries")
	cache := t.TempDir()
	test := func(imports, body string) string {
		return "package a\nimport (\"testing\"; " + imports + ")\nfunc TestA(t *testing.T) { " + body + " }\n"
	}
	fakebin.EnterModule(t, "m", map[string]string{
		"reads/a_test.go": test(`"os"`, `if text, _ := os.ReadFile("file"); string(text) == "fail" { panic("sync: no") }`),
		"reads/file":      "pass",
		"child/a_test.go": test(`"os/exec"`, `exec.Command("true").Run()`),
		"edits/a_test.go": test(`"os"`, `os.ReadFile("file"); os.WriteFile("file", nil, 0o666)`),
	})
	runCached(t, cache, 2, "./...")
	if entries, _ := os.ReadDir(cache); len(entries) != 1 {
		t.Fatalf("%d packages were cached, want only the one that reads a file", len(entries))
	}
	if err := rewrite("reads/file", "fail"); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if r := runCached(t, cache, 2, "./reads"); r.Outcome() != cli.Violated || r.Packages[0].Cached {
			t.Errorf("after the input has changed: %+v", r)
		}
		if err := os.RemoveAll("reads/testdata"); err != nil { // the saved schedule must not be what expires the entry
			t.Fatal(err)
		}
	}
}

// A preemption that breaks one package is not tried in another, whose verdict would then depend on what else is named.
func TestCachedPackageKeepsItsVerdictBesideAFailure(t *testing.T) {
	endtoend.Test(t)
	longtest.BeforeMerge(t, "it links three binaries")
	cache := t.TempDir()
	test := func(tries string) string {
		return "package a\nimport (\"testing\"; \"m/lib\")\n" +
			"func TestA(t *testing.T) { for range " + tries + " { if lib.Two() != 2 { t.Fatal(" + tries + ") } } }\n"
	}
	fakebin.EnterModule(t, "m", map[string]string{"once/a_test.go": test("1"), "often/a_test.go": test("200"), "lib/lib.go": `
package lib

import ("sync"; "sync/atomic")

func Two() int32 {
	var n atomic.Int32
	var all sync.WaitGroup
	for range 2 {
		all.Go(func() {
			old := n.Load()
			n.Store(old + 1)
		})
	}
	all.Wait()
	return n.Load()
}`})
	if r := runCached(t, cache, 1, "./once"); len(r.Findings) > 0 {
		t.Fatal("the first seed finds the bug without a hint")
	}
	r := runCached(t, cache, 1, "./once", "./often")
	if !r.Packages[0].Cached || len(r.Details) != 1 || r.Details[0].Failure.Package.Path != "m/often" {
		t.Errorf("cached: %v, findings: %+v", r.Packages[0].Cached, r.Findings)
	}
}

func TestDamagedAndOldEntriesAreNotUsed(t *testing.T) {
	dir := t.TempDir()
	damaged, old := filepath.Join(dir, "damaged"), filepath.Join(dir, "old")
	longAgo := time.Now().Add(-2 * cacheLife)
	if err := errors.Join(rewrite(damaged, `{"Inputs":`), rewrite(old, "{}"), os.Chtimes(old, longAgo, longAgo)); err != nil {
		t.Fatal(err)
	}
	if readCacheEntry(damaged) != nil || readCacheEntry(old) != nil {
		t.Error("an entry without the digest of its inputs was accepted")
	}
	trimCache(dir)
	if entries, _ := os.ReadDir(dir); len(entries) != 1 || entries[0].Name() != "damaged" {
		t.Errorf("after trimming: %v", entries)
	}
}
