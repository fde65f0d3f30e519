package gotest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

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

// listFindings ends a search, and describes each finding by its state, its cause and its tests.
func listFindings(s *search) (list []string) {
	s.summarize()
	for _, f := range s.Findings {
		text := fmt.Sprintf("%s: %s,", f.State, f.Cause)
		for _, test := range f.Tests {
			text += " " + test.Name
		}
		list = append(list, text)
	}
	return list
}

// record passes a run of the search's nth test to the search, as a job does. The run counts as hinted, which spares the
// 50 seeds that measure a failure rate.
func record(t *testing.T, s *search, n int, result fakeResult) {
	test := s.tests[n]
	failure := &failedRun{outcome: result.outcomeOf(test.Test), hinted: true}
	s.recordRaceFailures(t.Context(), []*jobResult{{state: test, test: test.Test, failure: failure}})
}

func TestSymptomIsInvestigatedOnceForAllTests(t *testing.T) {
	both := failsWith(failsAt(4).output + failsAt(5).output)
	f := newFake(t, always(both))
	s, found := f.search(Config{}, "TestA", "TestB")
	record(t, s, 0, both)
	f.set(passes)
	record(t, s, 1, failsAt(5))
	expect(t, "processes for the repetition", f.history(), "")
	expect(t, "findings", listFindings(s), []string{"new: " + inFirst + ", TestA", "new: " + inSecond + ", TestA TestB"})
	expect(t, "counts", []int{len(*found), int(s.published.Load()), s.Failed}, []int{2, 2, 2})
	expect(t, "subjects", s.Findings[1].Subjects, []string{"TestA", "TestB"})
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
			saveSchedule(t, "TestB", finding.Record{Cause: inFirst + needsDelay, Accepted: c.accepted}, emptySchedule)
		}
		s, found := f.search(Config{Timing: c.timing}, "TestA")
		record(t, s, 0, failsAt(4).after(delay))
		record(t, s, 0, failsAt(4).after(delay))
		name := fmt.Sprintf("%+v", c)
		expect(t, name+": held back and reported", []int{len(s.heldBack), len(*found)}, []int{1, 0})
		expect(t, name+": failing", s.failing, c.failing)
		s.summarize()
		expect(t, name+": reported and tolerated", []int{len(*found), s.Tolerated}, []int{c.reported, c.tolerated})
	}
}

func TestSymptomWithoutADelaySupersedesTheTimingAssumption(t *testing.T) {
	delay := delayAt(1, time.Second)
	f := newFake(t, needs(delay))
	s, _ := f.search(Config{}, "TestA", "TestB")
	record(t, s, 0, failsAt(4).after(delay))
	f.set(needs())
	record(t, s, 1, failsAt(4))
	expect(t, "findings", listFindings(s), []string{"new: " + inFirst + ", TestA TestB"})
}

func TestShortestDelayStandsForItsCause(t *testing.T) {
	s, found := newSearch(Config{}, fakePackage(t), "TestA")
	s.symptoms[inFirst] = &symptomState{}
	for _, d := range []time.Duration{time.Second, time.Millisecond, time.Minute} {
		s.heldBack = append(s.heldBack, failureOf(s.tests[0].Test, delayAt(1, d)))
	}
	expect(t, "findings", listFindings(s), []string{"new: " + inFirst + needsDelay + ", TestA"})
	expect(t, "reported", *found, s.heldBack[:1])
	expect(t, "delay", s.Findings[0].Delay, time.Millisecond)
}

func TestHangClosesItsTestUnlessItIsAccepted(t *testing.T) {
	p := fakePackage(t)
	const hang = "hang in m.TestA"
	for _, accepted := range []string{"", "later"} {
		forgetSchedules(t)
		saveSchedule(t, "TestA", finding.Record{Cause: hang, Accepted: accepted}, emptySchedule)
		s, _ := newSearch(Config{}, p, "TestA")
		test := s.tests[0]
		s.symptoms[hang] = &symptomState{investigated: true, conclusive: true}
		s.recordFailure(t.Context(), nil, test, test.Test, failedRun{outcome: test.newOutcome("", errIdle)})
		expect(t, "closed if accepted with "+accepted, test.closed.Load(), accepted == "")
	}
}

func TestPublishingSavesOrRefreshesOneFileForACause(t *testing.T) {
	p := fakePackage(t)
	for name, c := range map[string]struct {
		test, cause, extra string // of the saved file
		replayed, outdated bool
		want               string
	}{
		"found anew":               {"TestA", inSecond, "", false, false, "new saved"},
		"found, saved before":      {"TestA", inFirst, "", false, false, "still failing refreshed"},
		"saved for other subtests": {"TestA", inFirst, "subtests \"x\"\n", false, false, "still failing"},
		"saved for another test":   {"TestB", inFirst, "", false, false, "still failing"},
		"replayed":                 {"TestA", inFirst, "", true, false, "still failing replayed"},
		"replayed, outdated":       {"TestA", inFirst, "", true, true, "still failing refreshed replayed"},
		"replayed without a cause": {"TestA", "", "", true, false, "still failing refreshed replayed"},
		"replayed another cause":   {"TestA", inSecond, "", true, false, "new saved, stale"},
	} {
		forgetSchedules(t)
		path := saveSchedule(t, c.test, finding.Record{Cause: c.cause}, "My title\n"+emptySchedule+c.extra)
		s, _ := newSearch(Config{}, p, "TestA")
		f := failureOf(s.tests[0].Test)
		f.scheduleText, f.outdated, s.symptoms[inFirst] = emptySchedule, c.outdated, &symptomState{}
		if c.replayed {
			f.file = s.tests[0].files[0]
		}
		s.publish(f)
		got := string(f.Finding.State) + strings.Repeat(" saved", int(oneIf(f.NewlySaved))) +
			strings.Repeat(" refreshed", int(oneIf(f.Refreshed))) + strings.Repeat(" replayed", int(oneIf(f.Replayed)))
		if other, ok := s.ledger.Lookup(inSecond); ok {
			got += ", " + string(other.State)
		}
		expect(t, name, got, c.want)
		expect(t, name+": failing", s.failing, true)
		expect(t, name+": it names the saved file", f.SavedTo == path, f.Refreshed || f.Replayed)
		if text, _ := os.ReadFile(path); f.Refreshed {
			expect(t, name+": file", string(text), "# My title\ncause: "+inFirst+"\n"+emptySchedule)
		}
	}
}

func TestKnownFindingIsReportedOnlyOnRequest(t *testing.T) {
	f := newFake(t, needs())
	saveSchedule(t, "TestB", finding.Record{Cause: inFirst, Accepted: "later"}, emptySchedule)
	saveSchedule(t, "TestB", finding.Record{Cause: inFirst}, emptySchedule) // One file that accepts it is enough.
	saveSchedule(t, "TestGone", finding.Record{Cause: inFirst}, emptySchedule)
	for _, explain := range []bool{false, true} {
		s, found := f.search(Config{ExplainKnown: explain, Run: "TestA"}, "TestA")
		record(t, s, 0, failsAt(4))
		expect(t, "reported", len(*found) == 1, explain)
		expect(t, "failing", s.failing, false)
		expect(t, "findings", listFindings(s), []string{"known: " + inFirst + ", TestA"})
	}
}

func TestSchedulesThatDoNotFailAreFixedOrStale(t *testing.T) {
	p := fakePackage(t)
	for _, cause := range []string{"a", "b", "c"} {
		saveSchedule(t, "TestA", finding.Record{Cause: cause}, emptySchedule)
	}
	gone := saveSchedule(t, "TestGone", finding.Record{}, emptySchedule)
	s, _ := newSearch(Config{Run: "TestA"}, p, "TestA")
	expect(t, "findings with -run", listFindings(s), nil)
	s, _ = newSearch(Config{}, p, "TestA")
	for i, verdict := range []replayVerdict{replayPasses, replayNotFollowed, replayOutOfTime} {
		s.recordPassedReplay(s.tests[0], s.tests[0].files[i], passedReplay{Verdict: verdict, Detail: "why"})
	}
	expect(t, "findings", listFindings(s), []string{
		"stale: b, TestA", "stale: the failure saved in " + gone + ", TestGone", "fixed: a, TestA",
	})
	expect(t, "details", s.Findings[0].Detail+", "+s.Findings[1].Detail, "why, the package has no test TestGone")
}

func TestSubjectNamesThePackageIfThereAreSeveral(t *testing.T) {
	a, b := Test{Package: &Package{Path: "x/a/v2"}, Name: "TestA"}, Test{Package: &Package{}, Name: "TestA"}
	s := &search{tests: []*testState{{Test: a}}}
	expect(t, "one package", s.subject(a), "TestA")
	s.tests = append(s.tests, &testState{Test: b})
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
		{failsAt(4).after(switchAt(1, 1, 2)), finding.Violation, 0, inFirst, wrongInFirst},
		{failsAt(4).after(delays...), finding.Timing, 2 * time.Second, inFirst + needsDelay, wrongInFirst},
		{misusesSync.after(delays...), finding.Crash, 0, "panic in m.TestA", "panic: close of closed channel"},
	} {
		f := &Failure{Test: test, Outcome: c.result.outcomeOf(test)}
		expect(t, c.cause, []any{f.Rank(), f.Delay(), f.Cause(), f.Summary()}, []any{c.rank, c.delay, c.cause, c.summary})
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
		"file":       {run: failedRun{schedule: byDefault, file: &scheduleFile{}, outdated: true}},
		"exhaustive": {failedRun{schedule: byDefault}, overlay.Exhaustive},
	} {
		f := &Failure{Schedule: Schedule{Modes: c.modes}}
		f.recordOrigin(&c.run)
		expect(t, name, []bool{f.ByDefault, f.Starved, f.outdated}, []bool{name == "default", c.run.starved, c.run.outdated})
	}
}

func TestInvestigationDoesOnlyWhatTheReportNeeds(t *testing.T) {
	needed, other := switchAt(1, 1, 2), switchAt(1, 2, 2)
	f := newFake(t, passes)
	for name, c := range map[string]struct {
		accepted          string
		explain, outdated bool
		switches          int
		formatted, traced bool
	}{
		"not accepted":       {"", false, false, 1, false, true},
		"accepted":           {"later", false, false, 2, false, false},
		"accepted, explain":  {"later", true, false, 1, false, true},
		"accepted, outdated": {"later", false, true, 1, true, false},
	} {
		forgetSchedules(t)
		saveSchedule(t, "TestA", finding.Record{Cause: inFirst, Accepted: c.accepted}, emptySchedule)
		s, _ := f.search(Config{Shrink: time.Hour, ExplainKnown: c.explain}, "TestA")
		f.set(needs(needed))
		r := &failedRun{outcome: failureOf(f.test, needed, other).Outcome, hinted: true}
		r.file, r.outdated = s.tests[0].files[0], c.outdated
		got := s.investigate(t.Context(), f.worker, f.test, r)
		expect(t, name+": switches, formatted, traced, sampled",
			[]any{len(got.Switches), got.scheduleText != "", got.lockWaits != nil, got.Sampled > 0},
			[]any{c.switches, c.formatted, c.traced, false})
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
		if got := s.shrinkDeadline().Sub(s.started); got < c.want*9/10 || got > c.want+30*time.Second {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
