package gotest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/overlay"
)

const emptySchedule = "gyre.schedule/4\nseed 0\nmodes 0\nprocess whole\n"

// saveSchedule saves a schedule for a test of the package in the working directory, and returns its path.
func saveSchedule(t *testing.T, test string, record finding.Record, schedule string) string {
	path, err := finding.Save(filepath.Join("testdata", "gyre", test, "saved"), record.Insert(schedule))
	must(t, err)
	return path
}

func forgetSchedules(t *testing.T) { must(t, os.RemoveAll("testdata")) }

// listFindings describes each finding of a search that has ended by its state, its cause and its tests.
func listFindings(s *search) (list []string) {
	for _, f := range s.Details {
		text := fmt.Sprintf("%s: %s,", f.State, f.Cause)
		for _, test := range f.Tests {
			text += " " + test.Name
		}
		list = append(list, text)
	}
	return list
}

// record passes a run of the search's nth test to the campaign, as a job does. The run counts as hinted, which spares
// the 50 seeds that measure a failure rate.
func (s *search) record(n int, result fakeResult) {
	test := s.tests[n]
	failure := &failedRun{outcome: result.outcomeOf(test.Test), hinted: true}
	job := &jobResult{test: test.Test, failure: failure}
	s.propose(round{Count: 1, Run: func(uint64) runResult { return s.resultOf(test, job, nil) }})
}

// recordOnly runs a campaign that meets nothing but one run of the first test.
func (s *search) recordOnly(t *testing.T, result fakeResult) {
	t.Helper()
	s.drive(t, func(context.Context) { s.record(0, result) })
}

// replayOnly runs a campaign that only replays the saved schedules.
func (s *search) replayOnly(t *testing.T) {
	t.Helper()
	for _, test := range s.tests {
		test.ready = true
	}
	s.drive(t, func(context.Context) {})
}

// accepting returns the record of a file that accepts a cause in some tests. With an empty reason it accepts nothing.
func accepting(cause finding.Cause, reason string, tests ...string) finding.Record {
	r := finding.Record{Cause: cause, Accepted: reason}
	for _, test := range tests {
		r.Scope = append(r.Scope, finding.Scope{Test: test})
	}
	return r
}

func TestSymptomIsInvestigatedOnceInEachTestAndReportedOnce(t *testing.T) {
	both := failsWith(failsAt(4).output + failsAt(5).output)
	f := newFake(t, always(both))
	s, found := f.search(Config{}, "TestA", "TestB")
	s.drive(t, func(context.Context) {
		s.record(0, both)
		f.set(always(failsIn("TestB", 5)))
		s.record(0, failsAt(5))
		expect(t, "processes for the repetition", f.history(), "")
		s.record(1, failsIn("TestB", 5))
	})
	expect(t, "findings", listFindings(s),
		[]string{"new: " + firstCause + ", TestA", "new: " + secondCause + ", TestA TestB"})
	expect(t, "counts", []int{len(*found), int(s.published.Load()), s.Failed}, []int{2, 2, 2})
	expect(t, "subjects", s.Findings[1].Subjects, []string{"TestA", "TestB"})
	expect(t, "files", len(s.Findings[1].Files), 2)
	expect(t, "the test gets no more jobs", s.tests[0].closed.Load(), false)
}

func TestFailureThatNeedsADelayWaitsForTheEnd(t *testing.T) {
	delay := delayAt(1, time.Second)
	f := newFake(t, needs(delay))
	for _, c := range []struct {
		timing              finding.TimingPolicy
		accepted            string
		failing             bool
		reported, tolerated int
	}{
		{finding.TimingFail, "", true, 1, 0},
		{finding.TimingFail, "later", false, 0, 1},
		{finding.TimingWarn, "", false, 1, 1},
		{finding.TimingOff, "", false, 0, 0},
	} {
		forgetSchedules(t)
		if c.accepted != "" {
			saveSchedule(t, "TestB", accepting(checkAt(4, finding.NeedsDelay), c.accepted, "TestA"), emptySchedule)
		}
		s, found := f.search(Config{Timing: c.timing}, "TestA")
		name := fmt.Sprintf("%+v", c)
		s.drive(t, func(context.Context) {
			s.record(0, failsAt(4).after(delay))
			s.record(0, failsAt(4).after(delay))
			expect(t, name+": reported during the search", len(*found), 0)
		})
		expect(t, name+": failing", finding.AnyFails(s.Findings), c.failing)
		expect(t, name+": reported and tolerated", []int{len(*found), s.Tolerated}, []int{c.reported, c.tolerated})
	}
}

func TestSymptomWithoutADelaySupersedesTheTimingAssumption(t *testing.T) {
	delay := delayAt(1, time.Second)
	f := newFake(t, needs(delay))
	s, _ := f.search(Config{}, "TestA", "TestB")
	s.drive(t, func(context.Context) {
		s.record(0, failsAt(4).after(delay))
		f.set(always(failsIn("TestB", 4)))
		s.record(1, failsIn("TestB", 4))
	})
	expect(t, "findings", listFindings(s), []string{"new: " + firstCause + ", TestB TestA"})
}

func TestShortestDelayStandsForItsCause(t *testing.T) {
	f := newFake(t, passes)
	f.test.Package.testNames = []string{"TestA", "TestB", "TestC"}
	s, found := f.search(Config{}, f.test.Package.testNames...)
	s.drive(t, func(context.Context) {
		for i, d := range []time.Duration{time.Second, time.Millisecond, time.Minute} {
			result := failsIn(s.tests[i].Name, 4).after(delayAt(1, d))
			f.set(always(result))
			s.record(i, result)
		}
	})
	expect(t, "findings", listFindings(s), []string{"new: " + firstCause + needsDelay + ", TestB TestA TestC"})
	expect(t, "reported", []any{len(*found), (*found)[0].Name}, []any{1, "TestB"})
	expect(t, "delay", s.Findings[0].Delay, time.Millisecond)
}

func TestHangClosesItsTestUnlessItIsAccepted(t *testing.T) {
	f := newFake(t, passes)
	hang := f.test.newOutcome("", errIdle)
	expect(t, "cause", hang.described().cause.String(), "hang in m.TestA")
	for _, accepted := range []string{"", "later"} {
		forgetSchedules(t)
		saveSchedule(t, "TestA", accepting(hang.described().cause, accepted, "TestA"), emptySchedule)
		s, _ := f.search(Config{}, "TestA")
		test := s.tests[0]
		s.drive(t, func(context.Context) { s.failuresOf(test, test.Test, &failedRun{outcome: hang}) })
		expect(t, "closed if accepted with "+accepted, test.closed.Load(), accepted == "")
	}
}

func TestFailureSavesOrRefreshesOneFileInItsTest(t *testing.T) {
	f := newFake(t, racing(atSend))
	preemption := switchAt(1, atSend, 2)
	moved := strings.Replace(racingSchedule, "second()", "second(x)", 1)
	const lost = emptySchedule + "together TestA TestGone\n"
	for name, c := range map[string]struct {
		test     string // these describe the saved file
		cause    finding.Cause
		schedule string
		want     string
	}{
		"found anew":               {"TestA", checkAt(5), lost, "new saved, stale"},
		"found, saved before":      {"TestA", checkAt(4), lost, "still failing refreshed"},
		"saved for other subtests": {"TestA", checkAt(4), racingSchedule + "subtests \"x\"\n", "still failing"},
		"saved for another test":   {"TestB", checkAt(4), racingSchedule, "still failing saved"},
		"replayed":                 {"TestA", checkAt(4), racingSchedule, "still failing replayed"},
		"replayed, outdated":       {"TestA", checkAt(4), moved, "still failing refreshed replayed"},
		"replayed without a cause": {"TestA", finding.Cause{}, racingSchedule, "still failing refreshed replayed"},
		"replayed another cause":   {"TestA", checkAt(5), racingSchedule, "new saved, stale"},
	} {
		forgetSchedules(t)
		path := saveSchedule(t, c.test, finding.Record{Cause: c.cause}, "My title\n"+c.schedule)
		s, found := f.search(Config{}, "TestA")
		s.tests[0].ready = true
		if name == "saved for other subtests" {
			s.tests[0].Sub = "y"
		}
		s.recordOnly(t, failsAt(4).after(preemption))
		failure := (*found)[0]
		got := string(failure.Finding.State) + strings.Repeat(" saved", int(oneIf(failure.NewlySaved))) +
			strings.Repeat(" refreshed", int(oneIf(failure.Refreshed))) +
			strings.Repeat(" replayed", int(oneIf(failure.Replayed)))
		for _, other := range s.Findings[1:] {
			got += ", " + string(other.State)
		}
		expect(t, name, got, c.want)
		expect(t, name+": outcome", s.Outcome(), cli.Violated)
		expect(t, name+": it names the saved file", failure.SavedTo == path, failure.Refreshed || failure.Replayed)
		if text, _ := os.ReadFile(path); failure.Refreshed {
			expect(t, name+": steps", savedPart(string(text)), racingGoroutines+racingStep)
			expect(t, name+": title and cause", strings.HasPrefix(string(text), "# My title\n") &&
				strings.Contains(string(text), "\ncause: "+firstCause+"\n"), true)
		}
	}
}

func TestKnownFindingIsReportedOnlyOnRequest(t *testing.T) {
	f := newFake(t, needs())
	saveSchedule(t, "TestB", accepting(checkAt(4), "later", "TestA"), emptySchedule)
	saveSchedule(t, "TestB", finding.Record{Cause: checkAt(4)}, emptySchedule) // One file that accepts it is enough.
	saveSchedule(t, "TestGone", finding.Record{Cause: checkAt(4)}, emptySchedule)
	for _, explain := range []bool{false, true} {
		s, found := f.search(Config{ExplainKnown: explain, Run: "TestA"}, "TestA")
		s.recordOnly(t, failsAt(4))
		expect(t, "reported", len(*found) == 1, explain)
		expect(t, "failing", finding.AnyFails(s.Findings), false)
		expect(t, "findings", listFindings(s), []string{"known: " + firstCause + ", TestA"})
	}
}

func TestSchedulesThatDoNotFailAreFixedOrStale(t *testing.T) {
	f := newFake(t, passes)
	saveSchedule(t, "TestA", finding.Record{Cause: legacyCause("a")}, emptySchedule)
	saveSchedule(t, "TestA", finding.Record{Cause: legacyCause("b")}, emptySchedule+"together TestA TestC\n")
	gone := saveSchedule(t, "TestGone", finding.Record{}, emptySchedule)
	s, _ := f.search(Config{Run: "TestB"}, "TestB")
	s.replayOnly(t)
	expect(t, "findings with -run", listFindings(s), nil)
	s, _ = f.search(Config{}, "TestA")
	s.replayOnly(t)
	expect(t, "findings", listFindings(s), []string{
		"stale: b, TestA", "stale: the failure saved in " + gone + ", TestGone", "fixed: a, TestA",
	})
	expect(t, "details", s.Details[0].Detail+", "+s.Details[1].Detail,
		"the package has no test TestC, the package has no test TestGone")
	expect(t, "evidence", strings.HasPrefix(s.Details[2].Detail, "it was followed and passes"), true)
	expect(t, "a replay without time is in doubt", passedReplay{Verdict: replayOutOfTime}.result().Doubt != "", true)
}

func TestSubjectNamesThePackageIfThereAreSeveral(t *testing.T) {
	a, b := Test{Package: &Package{Path: "x/a/v2"}, Name: "TestA"}, Test{Package: &Package{}, Name: "TestA"}
	s, _ := newSearch(Config{}, a.Package, "TestA")
	s.listed = append(s.listed, b.Package)
	expect(t, "one package with tests", s.subject(a), "TestA")
	b.Package.selected = []string{"TestA"}
	s.addTest(b)
	expect(t, "two packages", s.subject(a), "a.TestA")
	expect(t, "the state of the second", s.stateOf(b) == s.tests[1], true)
}

func TestOnlyACheckThatNeedsADelayIsATimingAssumption(t *testing.T) {
	test := Test{Package: fakePackage(t), Name: "TestA"}
	delays := switches{delayAt(1, time.Second), delayAt(2, time.Second)}
	for _, c := range []struct {
		result         fakeResult
		rank           finding.Rank
		delay          time.Duration
		cause, summary string
	}{
		{failsAt(4).after(switchAt(1, 1, 2)), finding.Violation, 0, firstCause, wrongInFirst},
		{failsAt(4).after(delays...), finding.Timing, 2 * time.Second, firstCause + needsDelay, wrongInFirst},
		{misusesSync.after(delays...), finding.Crash, 0, "panic in m.TestA: close of closed channel",
			"panic: close of closed channel"},
	} {
		f := &Failure{Test: test, Outcome: c.result.outcomeOf(test)}
		expect(t, c.cause, []any{f.Rank(), f.Delay(), f.Cause().String(), f.Summary()},
			[]any{c.rank, c.delay, c.cause, c.summary})
	}
}

func TestFailureIsByDefaultOnlyUnderTheDefaultSchedule(t *testing.T) {
	byDefault := overlay.RunConfig{Replay: true}
	for name, c := range map[string]struct {
		run   failedRun
		modes overlay.Modes
	}{
		"default":    {run: failedRun{schedule: byDefault}},
		"seed":       {},
		"switches":   {run: failedRun{schedule: overlay.RunConfig{Replay: true, Switches: switches{{}}}, starved: true}},
		"file":       {run: failedRun{schedule: byDefault, saved: true, underGoTest: true}},
		"exhaustive": {failedRun{schedule: byDefault}, overlay.Exhaustive},
	} {
		f := &Failure{Schedule: Schedule{Modes: c.modes}}
		f.recordOrigin(&c.run)
		expect(t, name, []bool{f.ByDefault, f.Starved, f.UnderGoTest},
			[]bool{name == "default", c.run.starved, c.run.underGoTest})
	}
}

func TestInvestigationDoesOnlyWhatTheReportNeeds(t *testing.T) {
	f := newFake(t, racing(atSend))
	const needless = "preempt A for B at send[1] in m.TestA \"first()\"\n"
	current := emptySchedule + racingGoroutines + needless + racingStep
	for name, c := range map[string]struct {
		accepted, schedule string
		explain            bool
		switches           int
		refreshed, traced  bool
	}{
		"not accepted":       {"", current, false, 1, false, true},
		"accepted":           {"later", current, false, 2, false, false},
		"accepted, explain":  {"later", current, true, 1, false, true},
		"accepted, outdated": {"later", strings.Replace(current, "second()", "second(x)", 1), false, 1, true, false},
	} {
		forgetSchedules(t)
		saveSchedule(t, "TestA", accepting(checkAt(4), c.accepted, "TestA"), c.schedule)
		s, _ := f.search(Config{Shrink: time.Hour, ExplainKnown: c.explain}, "TestA")
		s.replayOnly(t)
		got := s.Details[0].Failure
		expect(t, name+": switches, refreshed, traced, sampled",
			[]any{len(got.Switches), got.Refreshed, got.lockWaits != nil, got.Sampled > 0},
			[]any{c.switches, c.refreshed, c.traced, c.traced})
	}
}

func TestFailureRateCountsOneSymptomInFiftySeeds(t *testing.T) {
	f := newFake(t, inTurn(failsAt(4), failsAt(5), fakeResult{}, failsAt(4)))
	f.test.focus = inFirst
	sampled, failing := f.failureRate(f.test, never)
	expect(t, "sampled, failing, first seed", []uint64{sampled, failing, f.asked()[0].Seed}, []uint64{50, 2, 1})
	sampled, _ = f.failureRate(f.test, already)
	expect(t, "sampled without time", sampled, 0)
}

func TestShrinkingGetsAShareOfTheTimeLimit(t *testing.T) {
	for _, c := range []struct{ limit, shrink, want time.Duration }{
		{0, time.Hour, time.Hour},
		{2 * time.Hour, 9 * time.Hour, time.Hour},
		{2 * time.Hour, time.Minute, time.Minute},
		{1, time.Hour, 3 * time.Second},
	} {
		s := readyTests(Config{For: c.limit, Shrink: c.shrink, Workers: 1}, 2)
		s.started = time.Now()
		s.startClock()
		if got := s.shrinkDeadline().Sub(s.started); got < c.want*9/10 || got > c.want+30*time.Second {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
