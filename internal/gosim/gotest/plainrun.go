package gotest

import (
	"cmp"
	"slices"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
)

// A test can pass alone in virtual time and yet fail under go test: an earlier test has left something behind, the code
// takes longer than its deadline allows, or TestMain objects. So each package is also run once as go test runs it, in
// one process and in real time. That is its plain run.
//
// Such a run is not deterministic. So its failure counts only if it occurs every time, and under plain go test too.

// plainRunSleep limits how long the tests of a plain run wait in all. Those that wait longest are left out, and meet
// the others only in virtual time; see formGroups.
const plainRunSleep = 5 * time.Second

// mainTest stands for what a test binary does if no test is selected: its initialization and TestMain.
const mainTest = "TestMain"

// owesPlainRun reports whether the package is still to have its plain run.
func (s *search) owesPlainRun(p *build.Package) bool {
	return p.Binary != "" && s.of(p).cached == nil && !s.of(p).ranPlainly
}

// plainRuns returns the round with the plain run of each package.
func (s *search) plainRuns() round {
	packages := slices.DeleteFunc(slices.Clone(s.listed), func(p *build.Package) bool { return !s.owesPlainRun(p) })
	return round{Count: uint64(len(packages)), Run: func(n uint64) runResult {
		p := packages[n]
		state, took := s.plainRunOf(p)
		w, release := s.acquireWorker(state, time.Time{})
		defer release()
		s.checkTimeout(w, p)
		var jobs []*jobResult
		// A crash ends the process, so the tests after it need another.
		for t, more := state.Test, true; more; {
			job := s.runPlainly(w, t, took)
			jobs = append(jobs, job)
			rest := slices.DeleteFunc(slices.Clone(t.Together), func(name string) bool { return name == job.test.Name })
			more, t.Together = job.endedEarly && 0 < len(rest) && len(rest) < len(t.Together), rest
		}
		return runResult{Merge: func(r *runResult) error {
			s.of(p).ranPlainly = true
			for _, job := range jobs {
				r.Failures = append(r.Failures, s.collect(state, job)...)
			}
			return nil
		}}
	}}
}

// plainRunOf returns the tests of a plain run of p, as a group, and about how long they take. It leaves out the tests
// that Gyre cannot run, or has seen crashing or hanging.
func (s *search) plainRunOf(p *build.Package) (group *testState, took time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var fit []*testState
	for _, name := range p.Selected {
		t := s.of(p).states[name]
		needsSandbox := sandbox.Offline() && t.uses&(overlay.UsedPort|overlay.UsedChild) != 0
		if t.canRunWithAll() && !needsSandbox {
			fit = append(fit, t)
		}
	}
	slices.SortStableFunc(fit, func(a, b *testState) int { return cmp.Compare(a.waits, b.waits) })
	group = &testState{Test: runner.Test{Package: p, Name: mainTest, RealTime: true, Count: s.plainCount(fit)}}
	waits, chosen := time.Duration(0), map[string]bool{}
	for _, t := range fit {
		waits += t.waits * time.Duration(group.Count)
		if waits <= plainRunSleep {
			group.Name, chosen[t.Name] = runner.GroupName, true
			took += (t.waits + t.firstCPU) * time.Duration(group.Count)
		}
	}
	group.Together = slices.DeleteFunc(slices.Clone(p.Selected), func(name string) bool { return !chosen[name] })
	return group, took
}

// plainCount returns how often a plain run repeats some tests, which share a process under go test -count. If they are
// slow it does so only twice, which already shows what the first time has left behind.
func (s *search) plainCount(tests []*testState) int {
	once := time.Millisecond
	for _, t := range tests {
		once += t.waits + t.firstCPU
	}
	return min(max(s.Repeat, 1), max(int(plainRunSleep/once), 2))
}

// checkTimeout notes a problem if the user has given a timeout that the tests of p exceed together under go test, which
// applies it to the whole process. It runs go test only if they wait for longer than that in all.
func (s *search) checkTimeout(w *runner.Worker, p *build.Package) {
	all, waits := runner.Test{Package: p, Name: runner.GroupName, Count: s.Repeat}, time.Duration(0)
	s.mu.Lock()
	for _, name := range p.Selected {
		if t := s.of(p).states[name]; t.canRunWithAll() && t.waits <= s.Timeout { // A longer one is a problem by itself.
			all.Together, waits = append(all.Together, name), waits+t.waits
		}
	}
	s.mu.Unlock()
	if !s.TimeoutGiven || waits*time.Duration(max(s.Repeat, 1)) <= s.Timeout {
		return
	}
	if verdict, why := w.RunTogetherUnderGoTest(all, s.Timeout); verdict == runner.NativeUnknown {
		s.addProblem(all, outlastsTimeout, why)
	}
}

// runPlainly does the plain run of the tests in t, which should take about so long. The result has a failure if they
// fail alike every time, and under go test. Its test is named after the member that has failed.
func (s *search) runPlainly(w *runner.Worker, t runner.Test, took time.Duration) *jobResult {
	const patience = 5 * time.Second
	r, limit := &jobResult{test: t}, min(w.Timeout, patience)+3*took
	t.Plain = true
	first := w.RunInRealTime(t, 0, limit)
	dropDefaultSymptoms(&first, s.of(t.Package))
	r.test = t.AsVictim(&first)
	// Without a sandbox, a test in real time is refused the sockets that the simulation has given it.
	if !first.Failed || first.Refused != "" {
		r.endedEarly = first.Failed
		return r
	}
	for i := 1; i < triage.PlainRunRepeats && len(first.Symptoms) > 0 && !(first.Stopped() && i > 1); i++ {
		again := w.RunInRealTime(t, 0, limit)
		first.Symptoms = slices.DeleteFunc(first.Symptoms, func(sym diagnose.Symptom) bool {
			return !again.FocusOn(func(other diagnose.Symptom) bool { return other.Test == sym.Test })
		})
	}
	if len(first.Symptoms) == 0 {
		return r
	}
	first.Symptom = first.Symptoms[0].Name
	r.test = t.AsVictim(&first)
	r.endedEarly = first.Stopped() || first.Crash != diagnose.NoCrash || first.ExitErr != nil
	switch verdict, why := w.RunTogetherUnderGoTest(r.test, w.Timeout+3*took); {
	case verdict == runner.NativeFails && !first.Stopped():
		r.failure = &runner.FailedRun{Schedule: t.SeededSchedule(0), Outcome: first, UnderGoTest: true}
	case verdict == runner.NativeFails || verdict == runner.NativeUnknown:
		s.addProblem(r.test, unclearTogether, why)
	}
	return r
}
