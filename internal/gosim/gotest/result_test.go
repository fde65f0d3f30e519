package gotest

import (
	"testing"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestEachTestIsCountedOnce(t *testing.T) {
	p := fakerun.Package(t)
	p.Coverage = &build.Profile{}
	s, _ := newFakeSubject(Config{Budget: time.Second, Count: 9}, p, "Fails", "Known", "Skipped", "Passes", "Moved", "Late")
	isNew, known := finding.Finding{ID: "new", Fails: true}, finding.Finding{ID: "known"}
	in := func(test int, found finding.Finding) *runFailure {
		f := &runFailure{Finding: found, Case: &testCase{test: s.test(test).Test, failure: &investigate.Failure{}}}
		f.Scope.Test = s.test(test).Name + "/sub"
		return f
	}
	report := &campaign.Report[*testCase]{Failures: []*runFailure{in(0, isNew), in(0, known), in(1, known)}}
	report.Findings = []finding.Finding{isNew, known}
	report.Examples = map[string]*runFailure{"new": report.Failures[0], "known": report.Failures[1]}
	s.test(2).Stop()
	passed := runner.Test{
		Package: p, Name: "Passes", Options: runner.Options{WholeProcess: true}, Summary: runner.Summary{Seeds: 4},
	}
	moved := runner.Test{Package: p, Name: "Moved", Options: runner.Options{RealTime: true}}
	s.search.Restore(s.test(3), search.Record{Test: passed})
	s.search.Restore(s.test(4), search.Record{Test: moved})
	f := fakerun.New(t, fakebin.Passes)
	s.search.AddWorker(f.Worker)
	f.Run(f.Test, f.Test.DefaultSchedule())
	f.Pool.CPU(p).Store(int64(time.Hour))
	s.summarize(report)

	check.Equal(t, "failed, tolerated, run", []int{s.Failed, s.Tolerated, s.Tests()}, []int{1, 1, 4})
	check.Equal(t, "passed", s.Passed, []runner.Test{passed, moved})
	check.Equal(t, "cut by time", s.CutByTime, []runner.Test{passed})
	check.Equal(t, "not reached", s.NotReached, []runner.Test{s.test(5).Test})
	check.Equal(t, "seeds and runs", []uint64{s.Seeds, s.MostSeeds, s.Runs}, []uint64{4, 4, 1})
	check.Equal(t, "kinds", []int{s.InRealTime(), s.Nondeterministic(), s.Leaking(), s.Cached()}, []int{1, 0, 0, 0})
	check.Equal(t, "nondeterministic", (&Result{Passed: []runner.Test{{Summary: runner.Summary{Nondeterministic: true}}, {}}}).Nondeterministic(), 1)
	check.Equal(t, "packages", s.Packages, []PackageResult{{Package: p, HasTestFiles: true, Selected: p.Selected}})
	check.Equal(t, "a package without tests", packageResult(new(build.Package), false).HasTestFiles, false)
}

func TestSkippedTestsAreCountedByReason(t *testing.T) {
	r := Result{Skipped: []triage.SkippedTest{{Reason: triage.SkipsItself}, {Reason: triage.Inconclusive}}}
	check.Equal(t, "skipped", []int{r.CountSkipped(triage.Inconclusive), r.CountSkipped(triage.FailsOnlyInGyre)}, []int{1, 0})
}

func TestLeaksAreGroupedInOrderOfAppearance(t *testing.T) {
	send, lock := diagnose.Leak{Reason: diagnose.WaitSend}, diagnose.Leak{Reason: diagnose.WaitLock}
	r := Result{Passed: []runner.Test{{Name: "A", Options: runner.Options{Leaked: []diagnose.Leak{send}}}, {Name: "B", Options: runner.Options{Leaked: []diagnose.Leak{lock, send}}}}}
	leaks, names := r.Leaks()
	check.Equal(t, "leaks", leaks, []diagnose.Leak{send, lock})
	check.Equal(t, "names", names, map[diagnose.Leak][]string{send: {"A", "B"}, lock: {"B"}})
}
