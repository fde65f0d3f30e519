package gotest

import (
	"fmt"
	"slices"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
)

// Most seeds run one test alone, which is fast and gives short schedules. But go test runs the tests of a package in
// one process, where parallel tests share variables, and a goroutine can outlive its test and break the next one. So
// each package also has a group, which is searched like one more test: a Test whose field Together names the members.

// groupShare is the part of a package's steps, seeds and time that its group gets: one in groupShare.
const groupShare = 4

// A Separation says why the tests of a package were not searched together, or why a failure there was ignored.
type Separation struct {
	Package *build.Package
	Reason  string
}

// canJoinGroup reports whether a test is simulated in the way that all members of a group must be. A heavy test would
// leave the group too few seeds.
func (t *testState) canJoinGroup() bool {
	const maxSteps, maxTime = 1_000_000, 100 * time.Millisecond
	return t.ready && !t.closed.Load() && t.IsRepeatable() && t.WholeProcess && !t.RealTime &&
		t.After == "" && t.Sub == "" && t.firstSteps <= maxSteps && t.cpu <= maxTime
}

// canRunWithAll reports whether a test takes part when all tests of its package run in one process. One that skips
// itself or fails does, since what it has done until then can break a later test.
func (t *testState) canRunWithAll() bool {
	return t.ready && (t.skipsItself || !t.closed.Load()) && !t.unfitForPlainRun.Load()
}

// cannotShareProcess reports whether the first run of the named test has shown that it is not simulated as the members
// of a group are.
func (ps *packageState) cannotShareProcess(name string) bool {
	t := ps.states[name]
	return t != nil && (!t.WholeProcess || t.RealTime)
}

// formGroups creates a group for each package in which at least two tests can run together. A group runs its members in
// one process, as go test does, and is searched like one more test. If it lacks tests that are simulated in the same
// way, such as heavy ones and examples, another group with all of those gets only the default schedule.
func (s *search) formGroups() {
	var groups []*testState
	for _, p := range s.packages() {
		group := &testState{Test: runner.Test{Package: p, Name: runner.GroupName, WholeProcess: true}, quick: true}
		all := &testState{Test: group.Test, runsOnce: true}
		for _, name := range p.Selected {
			t := s.of(p).states[name]
			if t.canJoinGroup() {
				group.Together = append(group.Together, t.Name)
				group.firstSteps += t.firstSteps // the estimated cost of one run
			}
			if t.canRunWithAll() && t.WholeProcess && !t.RealTime {
				all.Together = append(all.Together, t.Name)
			}
		}
		if len(group.Together) > 1 {
			groups = append(groups, group)
		}
		if len(all.Together) > 1 && !slices.Equal(all.Together, group.Together) {
			groups = append(groups, all)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.groups = groups
}

// seedLimit returns the most seeds that a test or a group may get, or 0 if there is no limit.
func (s *search) seedLimit(t *testState) uint64 {
	const leastForGroup = 100
	if t.IsGroup() {
		return max(min(s.Count, leastForGroup), s.Count/groupShare)
	}
	return s.Count
}

// firstRunsOfGroups returns the round that runs each group under the default schedule.
func (s *search) firstRunsOfGroups() round {
	return round{First: true, Count: uint64(len(s.groups)), Run: func(n uint64) runResult {
		group := s.groups[n]
		w, release := s.acquireWorker(group, time.Time{})
		defer release()
		r, schedule := &jobResult{test: group.Test}, group.DefaultSchedule()
		before := w.CPU
		o := w.Run(group.Test, schedule)
		r.cpu = w.CPU - before
		// Count a failure only if it recurs while nothing else runs in the package, and Gyre itself is not to blame.
		o = w.ConfirmAlone(group.Test, schedule, o)
		group.addFailure(r, schedule, o)
		s.vetGroupFailures(w, group, r)
		return s.resultOf(group, r, func() {
			if group.runsOnce { // It is owed, and must not use up the budget of the seeds.
				s.of(group.Package).firstRunsCPU.Add(int64(r.cpu))
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			group.ready, group.cpu = !group.runsOnce, r.cpu
		})
	}}
}

// vetGroupFailures removes from r the failures of a group for which Gyre may be to blame. A group has no fallback to
// real time, so its search ends after one.
func (s *search) vetGroupFailures(w *runner.Worker, group *testState, r *jobResult) {
	r.seedFailures = slices.DeleteFunc(r.seedFailures, func(failure *runner.FailedRun) bool {
		if !dropDefaultSymptoms(&failure.Outcome, s.of(group.Package)) {
			return true
		}
		reason := s.doubtAbout(w, group.Test, failure)
		if reason != "" && !group.closed.Swap(true) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.Separations = append(s.Separations, Separation{group.Package, reason})
		}
		return reason != ""
	})
}

// doubtAbout returns a reason to ignore the failure of a group (tests that run together in one process), or "" if the
// failure counts. One reason is that the simulation itself may have caused it. The other is that a group lacks the
// tests that cannot be simulated, and its members may rely on one of those. A failure that occurs under every schedule
// therefore counts only if plain go test has it too. If go test gives no answer, that is a problem.
func (s *search) doubtAbout(w *runner.Worker, group runner.Test, failure *runner.FailedRun) string {
	o := &failure.Outcome
	victim := group.AsVictim(o)
	if !o.Stopped() && triage.MayBeArtifact(w, group, failure) {
		return triage.SimulationProblem(o, group)
	}
	if !o.Stopped() && (triage.IsDefiniteBug(o, group) || triage.SomeSeedAvoids(w, group, o.Symptoms)) {
		return ""
	}
	all := victim
	all.Together = group.Package.Selected
	verdict, why := w.RunTogetherUnderGoTest(all, triage.RealTimeLimit(w, o))
	switch {
	case verdict == runner.NativeUnknown && o.MayHangEverywhere(), verdict == runner.NativeFails && !o.Stopped():
		failure.UnderGoTest = true
		return ""
	case verdict == runner.NativeUnknown && w.OutOfTime() && !o.Stopped(): // What could not be cleared in time stands.
		return ""
	case verdict == runner.NativeUnknown || verdict == runner.NativeFails:
		s.addProblem(victim, unclearTogether, why)
	}
	if o.Stopped() {
		return triage.SimulationProblem(o, group)
	}
	return fmt.Sprintf("%s then fails under every schedule, but not under go test", victim.Name)
}

// dropDefaultSymptoms removes from the run of a group the symptoms that its members have shown alone in their first
// runs, and so have been reported. It reports whether any remain.
func dropDefaultSymptoms(o *diagnose.Outcome, ps *packageState) bool {
	o.Symptoms = slices.DeleteFunc(slices.Clone(o.Symptoms), func(sym diagnose.Symptom) bool {
		_, seen := ps.defaultSymptoms.Load(sym.Name)
		return seen
	})
	return o.FocusOn(func(diagnose.Symptom) bool { return true })
}

// asMember returns the test that investigate.ShrinkGroup has named, with what the search has learned about it.
func (s *search) asMember(shrunk runner.Test) runner.Test {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.stateOf(shrunk).Test
	t.Together, t.Focus, t.After = shrunk.Together, shrunk.Focus, ""
	if shrunk.Plain {
		t.RealTime, t.Plain, t.Count = true, true, shrunk.Count
	}
	return t
}
