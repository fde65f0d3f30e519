package gotest

import (
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// fixedUnderGyre names the tests of testdata/varies that observe something which no seed decides. The limits in
// docs/test-search.md list the same.
var fixedUnderGyre = []string{
	"TestAddress", "TestCPUTime", "TestMemhash", "TestMemoryInUse", "TestPort", "TestProcessID",
}

var seenLine = regexp.MustCompile(`(?m)^seen: .*`)

// varies reports whether some of n runs, whose output run returns, see different things.
func varies(n uint64, run func(i uint64) string) bool {
	seen := map[string]bool{}
	for i := uint64(1); i <= n && len(seen) < 2; i++ {
		seen[strings.Join(seenLine.FindAllString(run(i), -1), "\n")] = true
	}
	return len(seen) > 1
}

// A test is called deterministic if its first run meets no choice. So whatever varies between runs of go test must be
// a choice, and must vary with the seed.
func TestWhatVariesUnderGoTestVariesWithTheSeed(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own, also for plain go test")
	endtoend.Test(t)
	t.Chdir("testdata/varies")
	tests, w := endtoend.Build(t, build.Config{})
	native, err := tests[0].Package.Native()
	check.Must(t, err)
	for _, test := range tests {
		w.Seen = runner.Observations{}
		first := (&triage.Triager{Worker: w}).FirstRun(test)
		if first.Failure != nil || first.Skipped != nil || first.Test.RealTime {
			t.Errorf("%s is not simulated, or fails: %+v", test.Name, first)
			continue
		}
		meetsChoice := w.Seen.Choices != 0
		underGyre := varies(30, func(seed uint64) string { return w.Run(first.Test, first.Test.SeededSchedule(seed)).Output })
		underGoTest := varies(10, func(uint64) string {
			out, _ := exec.Command(native, "-test.run", test.RunPattern(), "-test.timeout", "1m").Output()
			return string(out)
		})
		// A goroutine ends late only now and then, so that is not left to chance.
		mustVary := underGoTest || strings.HasPrefix(test.Name, "TestGoroutines")
		switch {
		case slices.Contains(fixedUnderGyre, test.Name):
			check.Equal(t, test.Name+" is searched after all", meetsChoice && underGyre, false)
		case mustVary != meetsChoice || mustVary != underGyre:
			t.Errorf("%s varies under go test: %v; with the seed: %v; it meets a choice: %v",
				test.Name, mustVary, underGyre, meetsChoice)
		}
	}
}

const lateEndTests = `package late

import (
	"runtime"
	"testing"
	"time"
)

func TestFirst(*testing.T) {}

func TestCounts(t *testing.T) {
	before := runtime.NumGoroutine()
	time.Sleep(time.Millisecond)
	if runtime.NumGoroutine() != before {
		t.Error("the count has changed")
	}
}

func TestWaitsForTheCount(t *testing.T) {
	time.Sleep(time.Second)
	before := runtime.NumGoroutine()
	t.Run("sub", func(*testing.T) {})
	for runtime.NumGoroutine() > before {
		time.Sleep(time.Millisecond)
	}
}
`

func TestLateEndOfAFinishedTestIsATimingAssumption(t *testing.T) {
	longtest.AtNight(t, "it searches for failures that need a delay")
	endtoend.Test(t)
	fakebin.EnterModule(t, "late", map[string]string{"a_test.go": lateEndTests})
	for _, wantReplay := range []bool{false, true} {
		found := map[string]*investigate.Failure{}
		r, err := Run(t.Context(), &Config{
			Patterns: []string{"."}, Vet: "off", First: 1, Count: 40, Budget: search.DefaultBudget, Workers: 1,
			Timeout: time.Minute, Shrink: time.Minute, Found: func(f *investigate.Failure) { found[f.Name] = f },
		})
		check.Must(t, err)
		check.Equal(t, "tests that fail", slices.Collect(maps.Keys(found)), []string{"TestCounts"})
		f := found["TestCounts"]
		check.Equal(t, "needs a delay, is a race, was replayed, deterministic tests",
			[]any{f.Delay() > 0, f.InBetween, f.Replayed, r.Deterministic()}, []any{true, false, wantReplay, 1})
	}
}

// The seeds of a test count only if they have the same runs in a shared process as in their own.
func TestSeedsOfParallelSubtestsCanShareAProcess(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	fakebin.EnterModule(t, "table", map[string]string{"a_test.go": `package table

import "testing"

func TestTable(t *testing.T) {
	for range 20 {
		t.Run("", func(t *testing.T) { t.Parallel() })
	}
}
`})
	tests, w := endtoend.Build(t, build.Config{})
	for seed := uint64(5); seed < 10; seed++ {
		_, shared := w.RunInOneProcess(tests[0], 1, seed)
		check.Equal(t, "the hash of its schedule", shared.Hash, w.Run(tests[0], tests[0].SeededSchedule(seed)).Hash)
	}
}
