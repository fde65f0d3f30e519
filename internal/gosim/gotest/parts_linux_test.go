package gotest

import (
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

func TestFailureIsShrunkInTheSmallestPartThatHasIt(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	enterFixture(t, "parts")
	tests, w := endtoend.Build(t, build.Config{Run: "Odd|Siblings|Steps"})
	got := map[string]string{}
	for _, test := range tests {
		got[test.Name] = investigate.ShrinkPart(w, test, firstFailingSeed(t, w, test), never).Test.Sub
	}
	check.Equal(t, "subtests", got, map[string]string{
		"TestOddName": `^outer$/^a_\(b\)\|\[c\]$/^é\\x00#01$`, "TestSiblings": "^pair$", "TestSteps": "",
	})
}

func TestSubtestThatNeedsRealTimeLeavesTheOthersSimulated(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	enterFixture(t, "parts")
	r, found := runSearch(t, func(c *Config) { c.Run, c.Count = "Apart", 20 })
	checkFindings(t, "search", r, `new!: failure in parts.TestApart: t.Error("apart"): apart`)
	check.Equal(t, "parts in real time", r.Details[0].Tests[0].Apart, []runner.Part{{Subtest: "kernel"}})
	saved := mustParseSchedule(t, found[0].ScheduleText)
	check.Equal(t, "saved subtest, with steps", []any{saved.Sub, saved.Anchored}, []any{"^count$", true})
}

func TestSavedSubtestIsReplayedWheneverItIsSelected(t *testing.T) {
	longtest.AtNight(t, "it links the tests five times")
	enterFixture(t, "parts")
	runSearch(t, func(c *Config) { c.Run = "Odd" })
	states := func(run string) (states []finding.State) {
		r, _ := runSearch(t, func(c *Config) { c.Run, c.Count = run, 1 })
		for _, f := range r.Findings {
			states = append(states, f.State)
		}
		return states
	}
	check.Equal(t, "with its parent selected", states("Odd/outer"), []finding.State{finding.StillFailing})
	check.Equal(t, "with another subtest selected", states("Odd/chat"), nil)
	editFile(t, "parts_test.go", `"outer"`, `"renamed"`)
	check.Equal(t, "after a renaming", states("Odd"), []finding.State{finding.StillFailing})
	editFile(t, "parts_test.go", `"renamed"`, `"again"`, "n.Store(n.Load() + 1)", "n.Add(1)")
	check.Equal(t, "after a renaming and a fix", states("Odd"), []finding.State{finding.Stale})
}

func TestSubtestsThatNeedEachOtherStayTogetherInRealTime(t *testing.T) {
	longtest.BeforeMerge(t, "it also builds the tests for plain go test")
	enterFixture(t, "parts")
	r, _ := runSearch(t, func(c *Config) { c.Run, c.Count = "Inseparable", 1 })
	check.Equal(t, "findings, tests in real time", []int{len(r.Findings), r.InRealTime()}, []int{0, 1})
}

func TestShortSubtestOfALongTestGetsSeedsOfItsOwn(t *testing.T) {
	longtest.AtNight(t, "it spends the budget of a long test")
	enterFixture(t, "parts")
	r, _ := runSearch(t, func(c *Config) { c.Run, c.Count, c.Budget, c.Shrink = "Long", 2000, 4*time.Second, 0 })
	checkFindings(t, "search", r, `new!: failure in parts.TestLong: t.Error("rare"): rare`)
	check.Equal(t, "subtest", r.Details[0].Failure.Test.Sub, "^all$/^short$")
}

func TestShortSubtestThatFailsOnlyByItselfHasNoFinding(t *testing.T) {
	longtest.AtNight(t, "it spends the budget of a long test")
	enterFixture(t, "parts")
	r, _ := runSearch(t, func(c *Config) { c.Run, c.Count, c.Budget, c.Shrink = "Prepared", 2000, 4*time.Second, 0 })
	checkFindings(t, "search", r)
	var problems []string
	for _, p := range r.Problems {
		problems = append(problems, p.Waiver.Kind+": "+p.Detail)
	}
	check.Equal(t, "problems", problems, []string{"part: TestPrepared/short: unprepared"})
}

// tableOfMeters has rows that each start a goroutine, which only their own subtest ends.
const tableOfMeters = `package meter

import (
	"sync"
	"sync/atomic"
	"testing"
)

func start() chan bool {
	quit := make(chan bool)
	go func() { <-quit }()
	return quit
}

func TestMeter(t *testing.T) {
	ran := 0
	for i, quit := range []chan bool{start(), start()} {
		t.Run([]string{"one", "two"}[i], func(t *testing.T) {
			defer close(quit)
			ran++
			var n atomic.Int32
			var wg sync.WaitGroup
			for range i + 1 {
				wg.Go(func() { n.Store(n.Load() + 1) })
			}
			wg.Wait()
			if int(n.Load()) != i+1 {
				t.Error("lost")
			}
		})
	}
	// the end
}
`

func TestSubtestsThatAreLeftOutCauseNoFinding(t *testing.T) {
	longtest.BeforeMerge(t, "it searches several versions of a module")
	endtoend.Test(t)
	fakebin.EnterModule(t, "meter", map[string]string{"meter_test.go": tableOfMeters})
	const cause = `: failure in meter.TestMeter: t.Error("lost"): lost`
	search := func(step, want string) []*investigate.Failure {
		t.Helper()
		r, found := runSearch(t, nil)
		checkFindings(t, step, r, want+cause)
		return found
	}
	check.Equal(t, "saved subtest", search("the bug", "new!")[0].Test.Sub, "^two$")
	editFile(t, "meter_test.go", "n.Store(n.Load() + 1)", "n.Add(n.Load()*0 + 1)")
	search("the other row leaks", "fixed")
	editFile(t, "meter_test.go", "// the end", `if ran != 2 { t.Error("rows") }`)
	search("the test counts its rows", "stale")
	// Only without the first row can the second lose an update of another counter.
	editFile(t, "meter_test.go", `if ran != 2 { t.Error("rows") }`, "", "ran := 0", "ran, m := 0, new(atomic.Int32)",
		"n.Add(n.Load()*0 + 1)", `n.Add(n.Load()*0 + 1); if m.Load() == 0 && m.Add(1) > 1 { t.Error("twice") }`)
	search("the first row prepares the second", "fixed")
}

// stoppedByTheLastSubtest has a worker that only the last subtest of each test stops. The race of TestFirst occurs
// under the default schedule too. That of TestPanic hides the check at the end, which needs both subtests.
const stoppedByTheLastSubtest = `package desk

import (
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
)

func twice(between func()) bool {
	var n atomic.Int32
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() { old := n.Load(); between(); n.Store(old + 1) })
	}
	wg.Wait()
	return n.Load() == 2
}

func day(t *testing.T, race func(*testing.T)) (stopped bool) {
	quit := make(chan bool)
	go func() { <-quit }()
	t.Run("race", race)
	t.Run("stop", func(*testing.T) { close(quit); stopped = true })
	return stopped
}

func TestRare(t *testing.T) {
	day(t, func(t *testing.T) {
		if !twice(func() {}) {
			t.Error("rare")
		}
	})
}

func TestFirst(t *testing.T) {
	day(t, func(t *testing.T) {
		if !twice(runtime.Gosched) {
			t.Error("first")
		}
	})
}

func TestPanic(t *testing.T) {
	if !day(t, func(t *testing.T) {
		if !twice(func() {}) {
			panic("lost")
		}
	}) {
		t.Error("not stopped")
	}
}
`

func TestRaceInASubtestThatNeedsALaterOneIsExplainedAndCanBeFixed(t *testing.T) {
	longtest.BeforeMerge(t, "it searches two versions of a module")
	endtoend.Test(t)
	fakebin.EnterModule(t, "desk", map[string]string{"desk_test.go": stoppedByTheLastSubtest})
	_, found := runSearch(t, nil)
	explained := map[string]bool{}
	for _, f := range found {
		explained[f.Name+" "+f.Test.Sub] = len(f.Evidence) > 0
	}
	check.Equal(t, "explained by an order", explained,
		map[string]bool{"TestRare ^race$": true, "TestFirst ^race$": true, "TestPanic ": true})

	editFile(t, "desk_test.go", "n.Store(old + 1)", "n.Add(old*0 + 1)")
	r, _ := runSearch(t, nil)
	check.Equal(t, "findings after the fix", len(r.Findings), len(found))
	for _, f := range r.Findings {
		check.Equal(t, "it fails after the fix: "+f.Cause, f.Fails, false)
	}
}
