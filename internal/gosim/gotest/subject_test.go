package gotest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
	"gyre/internal/testkit/longtest"
)

// saveSchedule saves a schedule for a test of the package in the working directory, and returns its path.
func saveSchedule(t *testing.T, test string, record finding.Record, schedule string) string {
	path, err := finding.Save(filepath.Join("testdata", "gyre", test, "saved"), record.Insert(schedule))
	check.Must(t, err)
	return path
}

func forgetSchedules(t *testing.T) { check.Must(t, os.RemoveAll("testdata")) }

// listFindings describes each finding of a search that has ended by its state, its cause and its tests.
func listFindings(s *fakeSubject) (list []string) {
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
func (s *fakeSubject) record(n int, result fakebin.Result) {
	test := s.test(n)
	failure := &runner.FailedRun{Outcome: fakerun.OutcomeFor(result, test.Test), Hinted: true}
	merge := func() []search.Failure { return []search.Failure{{State: test, Test: test.Test, Run: failure}} }
	s.propose(search.Round{Count: 1, Run: func(uint64) search.Step { return search.Step{Merge: merge} }})
}

// investigateSoFar has the failures so far investigated, and later ones as soon as they are recorded.
func (s *fakeSubject) investigateSoFar() { s.propose(search.Round{AfterInvestigations: true}) }

// recordOnly runs a campaign that meets nothing but one run of the first test.
func (s *fakeSubject) recordOnly(t *testing.T, result fakebin.Result) {
	t.Helper()
	s.drive(t, func(context.Context) { s.record(0, result) })
}

// replayOnly runs a campaign that only replays the saved schedules.
func (s *fakeSubject) replayOnly(t *testing.T) {
	t.Helper()
	s.skipFirstRuns()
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
	both := fakebin.FailsWith(fakebin.FailsAt(4).Output + fakebin.FailsAt(5).Output)
	f := fakerun.New(t, fakebin.Always(both))
	s, found := subjectOn(f, Config{}, "TestA", "TestB")
	s.drive(t, func(context.Context) {
		s.record(0, both)
		s.investigateSoFar()
		f.Set(fakebin.Always(fakebin.FailsIn("TestB", 5)))
		s.record(0, fakebin.FailsAt(5))
		check.Equal(t, "processes for the repetition", f.History(), "")
		s.record(1, fakebin.FailsIn("TestB", 5))
	})
	check.Equal(t, "findings", listFindings(s),
		[]string{"new: " + fakebin.FirstCause + ", TestA", "new: " + fakebin.SecondCause + ", TestA TestB"})
	check.Equal(t, "counts", []int{len(*found), int(s.published.Load()), s.Failed}, []int{2, 2, 2})
	check.Equal(t, "subjects", s.Findings[1].Subjects, []string{"TestA", "TestB"})
	check.Equal(t, "files", len(s.Findings[1].Files), 2)
	check.Equal(t, "the test gets no more jobs", s.test(0).IsStopped(), false)
}

func TestFailureThatNeedsADelayWaitsForTheEnd(t *testing.T) {
	delay := fakebin.DelayAt(1, time.Second)
	f := fakerun.New(t, fakebin.Needs(delay))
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
			saveSchedule(t, "TestB", accepting(fakerun.CheckAt(4, finding.NeedsDelay), c.accepted, "TestA"), fakebin.EmptySchedule)
		}
		s, found := subjectOn(f, Config{Timing: c.timing, Shrink: time.Hour}, "TestA")
		name := fmt.Sprintf("%+v", c)
		s.drive(t, func(context.Context) {
			s.record(0, fakebin.FailsAt(4).After(delay))
			s.record(0, fakebin.FailsAt(4).After(delay))
			check.Equal(t, name+": reported during the search", len(*found), 0)
		})
		check.Equal(t, name+": failing", finding.AnyFails(s.Findings), c.failing)
		check.Equal(t, name+": reported and tolerated", []int{len(*found), s.Tolerated}, []int{c.reported, c.tolerated})
	}
}

func TestSymptomWithoutADelaySupersedesTheTimingAssumption(t *testing.T) {
	delay := fakebin.DelayAt(1, time.Second)
	f := fakerun.New(t, fakebin.Needs(delay))
	s, _ := subjectOn(f, Config{Shrink: time.Hour}, "TestA", "TestB")
	s.drive(t, func(context.Context) {
		s.record(0, fakebin.FailsAt(4).After(delay))
		s.investigateSoFar()
		f.Set(fakebin.Always(fakebin.FailsIn("TestB", 4)))
		s.record(1, fakebin.FailsIn("TestB", 4))
	})
	check.Equal(t, "findings", listFindings(s), []string{"new: " + fakebin.FirstCause + ", TestB TestA"})
}

func TestShortestDelayStandsForItsCause(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	f.Test.Package.TestNames = []string{"TestA", "TestB", "TestC"}
	s, found := subjectOn(f, Config{Shrink: time.Hour}, f.Test.Package.TestNames...)
	s.drive(t, func(context.Context) {
		for i, d := range []time.Duration{time.Second, time.Millisecond, time.Minute} {
			result := fakebin.FailsIn(s.test(i).Name, 4).After(fakebin.DelayAt(1, d))
			f.Set(func(r fakebin.Run) fakebin.Result {
				if runner.TotalDelay(r.Switches) < d {
					return fakebin.Result{}
				}
				return result
			})
			s.record(i, result)
			s.investigateSoFar()
		}
	})
	check.Equal(t, "findings", listFindings(s), []string{"new: " + fakebin.FirstCause + fakebin.NeedsDelay + ", TestB TestA TestC"})
	check.Equal(t, "reported", []any{len(*found), (*found)[0].Name}, []any{1, "TestB"})
	check.Equal(t, "delay", s.Findings[0].Delay, time.Millisecond)
}

func TestHangClosesItsTestUnlessItIsAccepted(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	hang := f.Test.Target().Outcome("", runner.ErrIdle)
	check.Equal(t, "cause", hang.Described().Cause.String(), "hang in m.TestA")
	for _, accepted := range []string{"", "later"} {
		forgetSchedules(t)
		saveSchedule(t, "TestA", accepting(hang.Described().Cause, accepted, "TestA"), fakebin.EmptySchedule)
		s, _ := subjectOn(f, Config{}, "TestA")
		test := s.test(0)
		s.drive(t, func(context.Context) { s.failuresOf(test, test.Test, &runner.FailedRun{Outcome: hang}) })
		check.Equal(t, "closed if accepted with "+accepted, test.IsStopped(), accepted == "")
	}
}

func TestFailureSavesOrRefreshesOneFileInItsTest(t *testing.T) {
	longtest.BeforeMerge(t, "it starts a process for each of many runs")
	f := fakerun.New(t, fakebin.Racing(fakebin.AtSend))
	preemption := fakebin.SwitchAt(1, fakebin.AtSend, 2)
	moved := strings.Replace(fakebin.RacingSchedule, "second()", "second(x)", 1)
	const lost = fakebin.EmptySchedule + "together TestA TestGone\n"
	for name, c := range map[string]struct {
		test     string // these describe the saved file
		cause    finding.Cause
		schedule string
		want     string
	}{
		"found anew":               {"TestA", fakerun.CheckAt(5), lost, "new saved, stale"},
		"found, saved before":      {"TestA", fakerun.CheckAt(4), lost, "still failing refreshed"},
		"saved for other subtests": {"TestA", fakerun.CheckAt(4), fakebin.RacingSchedule + "subtests \"x\"\n", "still failing"},
		"saved for another test":   {"TestB", fakerun.CheckAt(4), fakebin.RacingSchedule, "still failing saved"},
		"replayed":                 {"TestA", fakerun.CheckAt(4), fakebin.RacingSchedule, "still failing replayed"},
		"replayed, outdated":       {"TestA", fakerun.CheckAt(4), moved, "still failing refreshed replayed"},
		"replayed without a cause": {"TestA", finding.Cause{}, fakebin.RacingSchedule, "still failing refreshed replayed"},
		"replayed another cause":   {"TestA", fakerun.CheckAt(5), fakebin.RacingSchedule, "new saved, stale"},
	} {
		forgetSchedules(t)
		path := saveSchedule(t, c.test, finding.Record{Cause: c.cause}, "My title\n"+c.schedule)
		s, found := subjectOn(f, Config{}, "TestA")
		s.skipFirstRuns()
		if name == "saved for other subtests" {
			s.test(0).Sub = "y"
		}
		s.recordOnly(t, fakebin.FailsAt(4).After(preemption))
		failure := (*found)[0]
		got := string(failure.Finding.State) + strings.Repeat(" saved", int(fakebin.OneIf(failure.NewlySaved))) +
			strings.Repeat(" refreshed", int(fakebin.OneIf(failure.Refreshed))) +
			strings.Repeat(" replayed", int(fakebin.OneIf(failure.Replayed)))
		for _, other := range s.Findings[1:] {
			got += ", " + string(other.State)
		}
		check.Equal(t, name, got, c.want)
		check.Equal(t, name+": outcome", s.Outcome(), cli.Violated)
		check.Equal(t, name+": it names the saved file", failure.SavedTo == path, failure.Refreshed || failure.Replayed)
		if text, _ := os.ReadFile(path); failure.Refreshed {
			check.Equal(t, name+": steps", fakebin.SavedPart(string(text)), fakebin.RacingGoroutines+fakebin.RacingStep)
			check.Equal(t, name+": title and cause", strings.HasPrefix(string(text), "# My title\n") &&
				strings.Contains(string(text), "\ncause: "+fakebin.FirstCause+"\n"), true)
		}
	}
}

func TestKnownFindingIsReportedOnlyOnRequest(t *testing.T) {
	f := fakerun.New(t, fakebin.Needs())
	saveSchedule(t, "TestB", accepting(fakerun.CheckAt(4), "later", "TestA"), fakebin.EmptySchedule)
	saveSchedule(t, "TestB", finding.Record{Cause: fakerun.CheckAt(4)}, fakebin.EmptySchedule) // One file that accepts it is enough.
	saveSchedule(t, "TestGone", finding.Record{Cause: fakerun.CheckAt(4)}, fakebin.EmptySchedule)
	for _, explain := range []bool{false, true} {
		s, found := subjectOn(f, Config{ExplainKnown: explain, Run: "TestA"}, "TestA")
		s.recordOnly(t, fakebin.FailsAt(4))
		check.Equal(t, "reported", len(*found) == 1, explain)
		check.Equal(t, "failing", finding.AnyFails(s.Findings), false)
		check.Equal(t, "findings", listFindings(s), []string{"known: " + fakebin.FirstCause + ", TestA"})
	}
}

func TestSchedulesThatDoNotFailAreFixedOrStale(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	saveSchedule(t, "TestA", finding.Record{Cause: fakebin.LegacyCause("a")}, fakebin.EmptySchedule)
	saveSchedule(t, "TestA", finding.Record{Cause: fakebin.LegacyCause("b")}, fakebin.EmptySchedule+"together TestA TestC\n")
	gone := saveSchedule(t, "TestGone", finding.Record{}, fakebin.EmptySchedule)
	s, _ := subjectOn(f, Config{Run: "TestB"}, "TestB")
	s.replayOnly(t)
	check.Equal(t, "findings with -run", listFindings(s), nil)
	s, _ = subjectOn(f, Config{}, "TestA")
	s.replayOnly(t)
	check.Equal(t, "findings", listFindings(s), []string{
		"stale: b, TestA", "stale: the failure saved in " + gone + ", TestGone", "fixed: a, TestA",
	})
	check.Equal(t, "details", s.Details[0].Detail+", "+s.Details[1].Detail,
		"the package has no test TestC, the package has no test TestGone")
	check.Equal(t, "evidence", strings.HasPrefix(s.Details[2].Detail, "it was followed and passes"), true)
	check.Equal(t, "a replay without time is in doubt", passedReplay{Verdict: schedule.OutOfTime}.result().Doubt != "", true)
}

func TestSubjectNamesThePackageIfThereAreSeveral(t *testing.T) {
	a, b := runner.Test{Package: &build.Package{Tree: source.Tree{Path: "x/a/v2"}}, Name: "TestA"},
		runner.Test{Package: &build.Package{}, Name: "TestA"}
	s, _ := newFakeSubject(Config{}, a.Package, "TestA")
	s.listed = append(s.listed, b.Package)
	check.Equal(t, "one package with tests", s.nameOf(a), "TestA")
	b.Package.Selected = []string{"TestA"}
	s.search.AddTest(b)
	check.Equal(t, "two packages", s.nameOf(a), "a.TestA")
	check.Equal(t, "the state of the second", s.search.StateOf(b) == s.test(1), true)
}

func TestInvestigationDoesOnlyWhatTheReportNeeds(t *testing.T) {
	f := fakerun.New(t, fakebin.Racing(fakebin.AtSend))
	const needless = "preempt A for B at send[1] in m.TestA \"first()\"\n"
	current := fakebin.EmptySchedule + fakebin.RacingGoroutines + needless + fakebin.RacingStep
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
		saveSchedule(t, "TestA", accepting(fakerun.CheckAt(4), c.accepted, "TestA"), c.schedule)
		s, _ := subjectOn(f, Config{Shrink: time.Hour, ExplainKnown: c.explain}, "TestA")
		s.replayOnly(t)
		got := s.Details[0].Failure
		check.Equal(t, name+": switches, refreshed, traced, sampled",
			[]any{len(got.Switches), got.Refreshed, got.HasTrace(), got.Sampled > 0},
			[]any{c.switches, c.refreshed, c.traced, c.traced})
	}
}

func TestShrinkingGetsAShareOfTheTimeLimit(t *testing.T) {
	for _, c := range []struct{ limit, shrink, want time.Duration }{
		{0, time.Hour, time.Hour},
		{2 * time.Hour, 9 * time.Hour, time.Hour},
		{2 * time.Hour, time.Minute, time.Minute},
		{1, time.Hour, 0},
	} {
		s, _ := subjectOn(fakerun.New(t, fakebin.Passes), Config{For: c.limit, Shrink: c.shrink}, "TestA", "TestB")
		started, end := time.Now(), time.Time{}
		if c.limit > 0 {
			end = started.Add(c.limit)
		}
		for r := range s.search.Rounds(t.Context(), func() time.Time { return end }) { // The clock starts after the first rounds.
			if !r.First && r.Count > 0 {
				break
			}
		}
		shrinkEnd := s.search.PlanInvestigation(c.shrink).ShrinkEnd
		if got := shrinkEnd.Sub(started); got < c.want*9/10-time.Second || time.Until(shrinkEnd) > c.want+time.Second {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestGroupWithoutASeedHasNoVerdictIfAnInvestigationTookItsTime(t *testing.T) {
	for _, investigates := range []bool{false, true} {
		s, _ := subjectOn(fakerun.New(t, fakebin.Passes), Config{For: time.Hour}, "TestA", "TestB")
		s.campaign = s.newCampaign()
		if investigates {
			_, release := s.search.AcquireToInvestigate(s.test(0), s.test(0).Test, search.Shrinking, time.Now().Add(time.Hour))
			release()
		}
		past := time.Now().Add(-time.Hour)
		for r := range s.search.Rounds(t.Context(), func() time.Time { return past }) {
			if !r.First && r.Count > 0 {
				break
			}
			for n := range r.Count {
				r.Run(n).Merge()
			}
		}
		hasNoVerdict := slices.ContainsFunc(s.Unfinished(), func(p campaign.Problem) bool {
			return p.Reason == crowdedOut.reason && strings.HasSuffix(p.Name, " in one process")
		})
		check.Equal(t, "the group has no verdict", hasNoVerdict, investigates)
	}
}

func TestProgressCountsTheFindings(t *testing.T) {
	var shown progress.Status
	s, _ := newFakeSubject(Config{Show: func(p progress.Status) { shown = p }}, &build.Package{}, "TestA")
	s.published.Store(3)
	s.reportProgress()
	check.Equal(t, "progress", shown, progress.Status{Tests: 1, Findings: 3})
}
