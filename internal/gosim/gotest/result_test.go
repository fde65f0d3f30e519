package gotest

import (
	"testing"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/finding"
)

func TestEachTestIsCountedOnce(t *testing.T) {
	p := fakePackage(t)
	p.coverage = &Profile{}
	s, _ := newSearch(Config{Budget: time.Second, Count: 9}, p, "Fails", "Known", "Skipped", "Passes", "Moved", "Late")
	isNew, known := finding.Finding{ID: "new", Fails: true}, finding.Finding{ID: "known"}
	in := func(test int, found finding.Finding) *runFailure {
		f := &runFailure{Finding: found, Case: &testCase{test: s.tests[test].Test, failure: &Failure{}}}
		f.Scope.Test = s.tests[test].Name + "/sub"
		return f
	}
	report := &campaign.Report[*testCase]{Failures: []*runFailure{in(0, isNew), in(0, known), in(1, known)}}
	report.Findings = []finding.Finding{isNew, known}
	report.Examples = map[string]*runFailure{"new": report.Failures[0], "known": report.Failures[1]}
	s.tests[2].closed.Store(true)
	s.tests[3].timeShare = timeShare{ready: true, completed: 4, took: time.Minute, slowed: true}
	s.tests[3].nondeterministic.Store(true)
	s.tests[4].ready = true
	moved := Test{Package: p, Name: "Moved", RealTime: true}
	s.moveToRealTime(s.tests[4], moved)
	s.runs.Store(8)
	s.summarize(report)

	passed := Test{Package: p, Name: "Passes", WholeProcess: true, Seeds: 4, Took: time.Minute, Nondeterministic: true}
	expect(t, "failed, tolerated, run", []int{s.Failed, s.Tolerated, s.Tests()}, []int{1, 1, 4})
	expect(t, "passed", s.Passed, []Test{passed, moved})
	expect(t, "cut by time", s.CutByTime, []Test{passed})
	expect(t, "not reached", s.NotReached, []Test{s.tests[5].Test})
	expect(t, "seeds and runs", []uint64{s.Seeds, s.MostSeeds, s.Runs}, []uint64{4, 4, 8})
	expect(t, "kinds", []int{s.InRealTime(), s.Nondeterministic(), s.Leaking(), s.Cached()}, []int{1, 1, 0, 0})
	expect(t, "packages", s.Packages, []PackageResult{{Package: p, HasTestFiles: true, Selected: p.selected}})
	expect(t, "a package without tests", new(Package).result().HasTestFiles, false)
}

func TestSkippedTestsAreCountedByReason(t *testing.T) {
	r := Result{Skipped: []SkippedTest{{Reason: SkipsItself}, {Reason: Inconclusive}}}
	expect(t, "skipped", []int{r.CountSkipped(Inconclusive), r.CountSkipped(FailsOnlyInGyre)}, []int{1, 0})
}

func TestLeaksAreGroupedInOrderOfAppearance(t *testing.T) {
	send, lock := Leak{reason: waitSend}, Leak{reason: waitLock}
	r := Result{Passed: []Test{{Name: "A", Leaked: []Leak{send}}, {Name: "B", Leaked: []Leak{lock, send}}}}
	leaks, names := r.Leaks()
	expect(t, "leaks", leaks, []Leak{send, lock})
	expect(t, "names", names, map[Leak][]string{send: {"A", "B"}, lock: {"B"}})
}
