package gotest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/harness"
	"gyre/internal/gosim/overlay"
)

// Most seeds run one test alone, which is fast and gives short schedules. But go test runs the tests of a package in
// one process, where parallel tests share variables, and a goroutine can outlive its test and break the next one. So
// each package also has a group, which is searched like one more test: a Test whose field Together names the members.

// groupShare is the part of a package's steps, seeds and time that its group gets: one in groupShare.
const groupShare = 4

// groupName stands for the tests of a package that run together.
const groupName = "(together)"

// A Separation says why the tests of a package were not searched together, or why a failure there was ignored.
type Separation struct {
	Package *Package
	Reason  string
}

// canJoinGroup reports whether a test is simulated in the way that all members of a group must be. A heavy test would
// leave the group too few seeds.
func (t *testState) canJoinGroup() bool {
	const maxSteps, maxTime = 1_000_000, 100 * time.Millisecond
	return t.ready && !t.closed.Load() && t.isRepeatable() && t.WholeProcess && !t.RealTime &&
		t.After == "" && t.Sub == "" && t.firstSteps <= maxSteps && t.cpu <= maxTime
}

// canRunWithAll reports whether a test takes part when all tests of its package run in one process. One that skips
// itself or fails does, since what it has done until then can break a later test.
func (t *testState) canRunWithAll() bool {
	return t.ready && (t.skipsItself || !t.closed.Load()) && !t.unfitForPlainRun.Load()
}

// cannotShareProcess reports whether the first run of the named test has shown that it is not simulated as the members
// of a group are.
func (p *Package) cannotShareProcess(name string) bool {
	t := p.states[name]
	return t != nil && (!t.WholeProcess || t.RealTime)
}

// formGroups creates a group for each package in which at least two tests can run together. A group runs its members in
// one process, as go test does, and is searched like one more test. If it lacks tests that are simulated in the same
// way, such as heavy ones and examples, another group with all of those gets only the default schedule.
func (s *search) formGroups() {
	var groups []*testState
	for _, p := range s.packages() {
		group := &testState{Test: Test{Package: p, Name: groupName, WholeProcess: true}, quick: true}
		all := &testState{Test: group.Test, runsOnce: true}
		for _, name := range p.selected {
			t := p.states[name]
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

// isGroup reports whether t stands for several tests that run together.
func (t Test) isGroup() bool { return len(t.Together) > 0 }

// seedLimit returns the most seeds that a test or a group may get, or 0 if there is no limit.
func (s *search) seedLimit(t *testState) uint64 {
	const leastForGroup = 100
	if t.isGroup() {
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
		r, schedule := &jobResult{test: group.Test}, group.defaultSchedule()
		before := w.cpu
		o := w.run(group.Test, schedule)
		r.cpu = w.cpu - before
		// Count a failure only if it recurs while nothing else runs in the package, and Gyre itself is not to blame.
		o = w.confirmAlone(group.Test, schedule, o)
		group.addFailure(r, schedule, o)
		s.vetGroupFailures(w, group, r)
		return s.resultOf(group, r, func() {
			if group.runsOnce { // It is owed, and must not use up the budget of the seeds.
				group.Package.firstRunsCPU.Add(int64(r.cpu))
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			group.ready, group.cpu = !group.runsOnce, r.cpu
		})
	}}
}

// vetGroupFailures removes from r the failures of a group for which Gyre may be to blame. A group has no fallback to
// real time, so its search ends after one.
func (s *search) vetGroupFailures(w *worker, group *testState, r *jobResult) {
	r.seedFailures = slices.DeleteFunc(r.seedFailures, func(failure *failedRun) bool {
		if !failure.outcome.dropDefaultSymptoms(group.Package) {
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
func (s *search) doubtAbout(w *worker, group Test, failure *failedRun) string {
	o := &failure.outcome
	victim := group.asVictim(o)
	if !o.stopped() && w.mayBeArtifact(group, failure) {
		return o.simulationProblem(group)
	}
	if !o.stopped() && (o.isDefiniteBug(group) || w.someSeedAvoids(group, o.symptoms)) {
		return ""
	}
	all := victim
	all.Together = group.Package.selected
	verdict, why := w.runTogetherUnderGoTest(all, w.realTimeLimit(o))
	switch {
	case verdict == nativeUnknown && o.mayHangEverywhere(), verdict == nativeFails && !o.stopped():
		failure.underGoTest = true
		return ""
	case verdict == nativeUnknown && w.outOfTime() && !o.stopped(): // What could not be cleared in time stands.
		return ""
	case verdict == nativeUnknown || verdict == nativeFails:
		s.addProblem(victim, unclearTogether, why)
	}
	if o.stopped() {
		return o.simulationProblem(group)
	}
	return fmt.Sprintf("%s then fails under every schedule, but not under go test", victim.Name)
}

// dropDefaultSymptoms removes from the run of a group the symptoms that its members have shown alone in their first
// runs, and so have been reported. It reports whether any remain.
func (o *Outcome) dropDefaultSymptoms(p *Package) bool {
	o.symptoms = slices.DeleteFunc(slices.Clone(o.symptoms), func(sym symptom) bool {
		_, seen := p.defaultSymptoms.Load(sym.name)
		return seen
	})
	return o.focusOn(func(symptom) bool { return true })
}

// someSeedAvoids reports whether each of the symptoms that t has shown is absent under one of the first few seeds. It
// injects no delays.
func (w *worker) someSeedAvoids(t Test, symptoms []symptom) bool {
	const seeds = 10
	constant := slices.Clone(symptoms)
	for seed := uint64(1); seed <= seeds && len(constant) > 0; seed++ {
		schedule := t.seededSchedule(seed)
		schedule.Modes &^= delayModes
		o := w.run(t, schedule)
		constant = slices.DeleteFunc(constant, func(sym symptom) bool {
			return !o.focusOn(func(other symptom) bool { return other.name == sym.name })
		})
	}
	return len(constant) == 0
}

// asVictim returns a group under the name of the member that has failed in the run o. If that is not known, as after
// some crashes, it is the last, or in a plain run the first that has not ended.
func (t Test) asVictim(o *Outcome) Test {
	if name := topLevel(o.described().test); slices.Contains(t.Together, name) {
		t.Name = name
		return t
	}
	for _, t.Name = range t.Together {
		if result, ended := o.reports.Results[t.Name]; result.Failed || t.plain && !ended {
			break
		}
	}
	return t
}

// asMember returns the test that shrinkGroup has named, with what the search has learned about it.
func (s *search) asMember(shrunk Test) Test {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.stateOf(shrunk).Test
	t.Together, t.focus, t.After = shrunk.Together, shrunk.focus, ""
	if shrunk.plain {
		t.RealTime, t.plain, t.count = true, true, shrunk.count
	}
	return t
}

// Companions returns the other tests that must run in the same process for t to fail.
func (t Test) Companions() []string {
	return slices.DeleteFunc(slices.Clone(t.Together), func(name string) bool { return name == t.Name })
}

// memberList is a group's members as a candidate for harness.Search.
type memberList struct{ names []string }

func (m *memberList) String() string { return strings.Join(m.names, " ") }

// shrinkGroup finds out which members of a group (tests that run together in one process) are needed for its failed run
// r. It returns the member that fails and a failed run of it. If that member needs others in order to fail, its field
// Together lists them all.
func (w *worker) shrinkGroup(group Test, r *failedRun, outOfTime func() bool) (Test, *failedRun) {
	search := harness.Search[*memberList]{
		Best:  &memberList{group.Together},
		Clone: func(m *memberList) *memberList { return &memberList{slices.Clone(m.names)} },
		Fails: func(m *memberList) (*memberList, bool) {
			fewer := group
			fewer.Together = m.names
			found := w.findSameFailure(fewer, r, outOfTime)
			if found != nil {
				r = found // keep the run of the smallest group that fails
			}
			return m, found != nil
		},
		Over: outOfTime,
	}
	// Try the failing member by itself first, since it often needs no others. Otherwise remove members in ever smaller
	// chunks.
	victim := group.asVictim(&r.outcome).Name
	if !search.Try(func(m *memberList) { m.names = []string{victim} }) {
		search.Drop(func(m *memberList) int { return len(m.names) }, func(m *memberList, from, to int) {
			m.names = slices.Delete(m.names, from, to)
		})
	}
	group.Together = search.Best.names
	t := group.asVictim(&r.outcome)
	if failsAlone := len(t.Together) == 1; failsAlone {
		t.Together = nil
	}
	return t, r
}

// findSameFailure looks for a run of a group of tests that fails with the same symptom as r, a run of a larger group.
// It returns nil if it finds none. With fewer tests the schedule of r may mean something else, so it also tries other
// seeds. Small groups get more of them, because they are cheap, and because their verdict is the one that is reported.
func (w *worker) findSameFailure(group Test, r *failedRun, outOfTime func() bool) *failedRun {
	const processes, testsPerProcess = 8, 100
	if len(group.Together) == 0 {
		return nil
	}
	// try returns the run under a schedule if it shows the symptom, and otherwise nil.
	try := func(schedule overlay.RunConfig) *failedRun {
		if !injectsDelays(r.schedule) { // a race condition must not turn into a timing assumption
			schedule.Modes &^= delayModes
		}
		if o := w.run(group, schedule); o.symptom == r.outcome.symptom {
			return &failedRun{schedule: schedule, outcome: o}
		}
		return nil
	}
	if found := try(r.schedule); found != nil || group.RealTime {
		return found
	}

	// Run the following seeds in batches, each in one process that stops at the first failure. That failure counts only
	// if its seed shows the symptom by itself too.
	seed := r.schedule.Seed + 1
	seedsPerProcess := uint64(max(1, testsPerProcess/len(group.Together)))
	for i := 0; i < processes && !outOfTime(); i++ {
		passed, last := w.runInOneProcess(group, seed, seedsPerProcess)
		seed += passed
		if last.Failed {
			if found := try(group.seededSchedule(seed)); found != nil {
				return found
			}
			seed++
		}
	}
	return nil
}
