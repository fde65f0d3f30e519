package gotest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
	"gyre/internal/testkit/longtest"
)

// The failure was found with a delay, but needs only its preemption.
func TestRaceIsRedWhereverItsShrinkingEnds(t *testing.T) {
	preemption := fakebin.SwitchAt(1, 9, 2)
	found := fakebin.FailsAt(4).After(fakebin.DelayAt(1, time.Millisecond), fakebin.DelayAt(2, time.Millisecond), preemption)
	f := fakerun.New(t, fakebin.Needs(preemption))
	for _, timing := range []finding.TimingPolicy{finding.TimingWarn, finding.TimingOff} {
		for runs := range uint64(6) {
			s, _ := subjectOn(f, Config{Timing: timing, Shrink: time.Hour, ShrinkRuns: runs + 1}, "TestA")
			s.skipFirstRuns()
			s.recordOnly(t, found)
			check.Equal(t, fmt.Sprint(timing, " after ", runs+1, " runs"), s.Outcome(), cli.Violated)
			forgetSchedules(t)
		}
	}
}

func TestTimingAssumptionIsExcusedOnceItIsShrunk(t *testing.T) {
	f := fakerun.New(t, func(r fakebin.Run) fakebin.Result {
		r.Switches = slices.DeleteFunc(slices.Clone(r.Switches), func(s overlay.Switch) bool {
			return runner.TotalDelay(fakebin.Switches{s}) == 0
		})
		return fakebin.Racing(fakebin.AtSend)(r)
	})
	s, _ := subjectOn(f, Config{Timing: finding.TimingWarn}, "TestA")
	s.skipFirstRuns()
	s.recordOnly(t, fakebin.FailsAt(4).After(fakebin.DelayAt(fakebin.AtSend, time.Millisecond)))
	check.Equal(t, "it fails without time", finding.AnyFails(s.Findings), true)

	s, _ = subjectOn(f, Config{Timing: finding.TimingWarn, Shrink: time.Hour}, "TestA")
	s.replayOnly(t)
	check.Equal(t, "it fails the next run", finding.AnyFails(s.Findings), false)
	check.Equal(t, "its findings", listFindings(s), []string{"still failing: " + fakebin.FirstCause + fakebin.NeedsDelay + ", TestA"})
}

func TestHangWithoutProofLeavesNoVerdict(t *testing.T) {
	cutShort := fakebin.Deadlocks
	cutShort.Uses = overlay.UsedAllIdles
	for want, result := range map[bool]fakebin.Result{true: cutShort, false: {}} {
		f := fakerun.New(t, fakebin.Always(result))
		s, _ := subjectOn(f, Config{}, "TestA")
		s.skipFirstRuns()
		s.drive(t, func(context.Context) {
			f.Cutoff = time.Unix(1, 0)
			f.Confirm(f.Test, f.Test.SeededSchedule(2))
		})
		isHang := func(p campaign.Problem) bool { return p.Reason == mayHang.reason && p.Outcome == cli.Inconclusive }
		check.Equal(t, "the test has no verdict", slices.ContainsFunc(s.Problems, isHang), want)
	}
}

func TestFailureIsConfirmedAfterTheDeadline(t *testing.T) {
	f := fakerun.New(t, fakebin.Always(fakebin.FailsAt(4)))
	f.Cutoff = time.Unix(1, 0)
	schedule, seen := f.Test.SeededSchedule(1), fakerun.OutcomeFor(fakebin.FailsAt(4), f.Test)
	check.Equal(t, "in its own process", f.Confirm(f.Test, schedule).Failed, true)
	check.Equal(t, "alone", f.ConfirmAlone(f.Test, schedule, seen).Failed, true)
	check.Equal(t, "any other run is out of time", f.Worker.Run(f.Test, schedule).OutOfTime, true)
}

func TestRecordedRunThatIsCutOffKeepsItsFailure(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	fakebin.EnterModule(t, "cut", map[string]string{"a_test.go": `package cut

import "testing"

func TestFails(t *testing.T) {
	t.Error("wrong")
	for {
	}
}

func TestSpins(t *testing.T) {
	for {
	}
}
`})
	tests, w := endtoend.Build(t, build.Config{})
	for _, test := range tests {
		session := w.NewSession(test, 0)
		session.Timeout = time.Millisecond
		run, err := session.Run(nil)
		session.Stop()
		check.Equal(t, test.Name+" fails", err == nil && run.Failed, test.Name == "TestFails")
	}
}

func TestShrinkingGoesOnFromWhereItWasCutShort(t *testing.T) {
	longtest.BeforeMerge(t, "it shrinks a long schedule several times")
	needed := fakebin.SwitchAt(1, 250, 2)
	var switches []overlay.Switch
	for n := range uint32(1000) {
		switches = append(switches, fakebin.SwitchAt(1, n+1, 2))
	}
	f := fakerun.New(t, fakebin.Needs(needed))
	saved := func(s *fakeSubject) int {
		file, err := schedule.Read(s.Findings[0].Files[0])
		check.Must(t, err)
		return len(file.Schedule.Switches)
	}
	var s *fakeSubject
	var found *[]*investigate.Failure
	left := len(switches)
	// The first 120 runs look for the failure in short windows. The loop ends with the first progress.
	for runs := uint64(123); left == len(switches) && runs < 130; runs++ {
		forgetSchedules(t)
		s, found = subjectOn(f, Config{Shrink: time.Hour, ShrinkRuns: runs}, "TestA")
		s.skipFirstRuns()
		s.recordOnly(t, fakebin.FailsAt(4).After(switches...))
		left = len((*found)[0].Switches)
	}
	if !(*found)[0].Unshrunk || left <= schedule.MaxSavedSwitches || left >= len(switches) || saved(s) != left {
		t.Fatalf("%d switches are left, and %d saved; unshrunk: %t", left, saved(s), (*found)[0].Unshrunk)
	}
	s, found = subjectOn(f, Config{Shrink: time.Hour}, "TestA")
	s.replayOnly(t)
	check.Equal(t, "findings", listFindings(s), []string{"still failing: " + fakebin.FirstCause + ", TestA"})
	check.Equal(t, "unshrunk, and the file is short", []bool{(*found)[0].Unshrunk, saved(s) <= 1}, []bool{false, true})
}

func TestRaceWithATimeoutIsNoTimingAssumption(t *testing.T) {
	endtoend.Test(t)
	longtest.AtNight(t, "it investigates four failures")
	dir, err := filepath.Abs("testdata/handover")
	check.Must(t, err)
	fakebin.EnterModule(t, "handover", map[string]string{})
	check.Must(t, os.CopyFS(".", os.DirFS(dir)))
	r, err := Run(t.Context(), &Config{
		Patterns: []string{"."}, First: 1, Count: 100, Workers: 1, Timeout: time.Minute, Shrink: time.Minute,
		Found: func(*investigate.Failure) {},
	})
	check.Must(t, err)
	ranks := map[string]finding.Rank{}
	for _, f := range r.Details {
		for _, test := range f.Tests {
			ranks[test.Name] = f.Rank
		}
	}
	check.Equal(t, "ranks", ranks, map[string]finding.Rank{
		"TestLateGiftIsNotLost": finding.Violation, "TestEarlyGiftIsNotLost": finding.Violation,
		"TestEarlyGiftArrives": finding.Timing, "TestLateGiftDoesNot": finding.Timing,
	})
}
