package gotest

import (
	"context"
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

// formGroups creates a group for each package in which at least two tests can run together. A group runs its members in
// one process, as go test does, and is searched like one more test.
func (s *search) formGroups() {
	var groups []*testState
	for _, p := range s.packages() {
		group := &testState{Test: Test{Package: p, Name: "(together)", WholeProcess: true}, quick: true}
		for _, t := range s.tests {
			if t.Package == p && t.canJoinGroup() {
				group.Together = append(group.Together, t.Name)
				group.firstSteps += t.firstSteps // the estimated cost of one run
			}
		}
		if len(group.Together) > 1 {
			groups = append(groups, group)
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

// groupJobs returns the jobs that give each group (the tests of a package, run together in one process) its first run,
// under the default schedule. Play runs job n, possibly beside others, and Take merges its result into the search.
func (s *search) groupJobs(ctx context.Context) *harness.Hunt[*jobResult] {
	h := &harness.Hunt[*jobResult]{Count: uint64(len(s.groups))}
	h.Play = func(n uint64) *jobResult {
		group := s.groups[n]
		// A group is entitled to 1/groupShare of the time of its package.
		w, release := s.acquireWorker(group, s.shareDeadline(len(s.groups)*groupShare))
		defer release()
		w.overBudget = func(running time.Duration) bool { return s.exceedsBudget(group.Package, running) }
		r, schedule := &jobResult{test: group.Test}, group.defaultSchedule()
		before := w.cpu
		o := w.run(group.Test, schedule)
		r.cpu = w.cpu - before
		// Count a failure only if it recurs while nothing else runs in the package, and Gyre itself is not to blame.
		o = w.confirmAlone(group.Test, schedule, o)
		r.outOfTime = o.outOfTime
		group.addFailure(r, schedule, o)
		s.vetGroupFailures(w, group, r)
		return r
	}
	h.Take = func(n uint64, r *jobResult) bool {
		s.mu.Lock()
		// A group that has completed this run is ready for random schedules.
		s.groups[n].ready, s.groups[n].cpu = !r.outOfTime, r.cpu
		s.mu.Unlock()
		return s.collect(ctx, h, s.groups[n], r)
	}
	return h
}

// vetGroupFailures removes from r the failures of a group for which Gyre may be to blame. A group has no fallback to
// real time, so its search ends after one.
func (s *search) vetGroupFailures(w *worker, group *testState, r *jobResult) {
	r.seedFailures = slices.DeleteFunc(r.seedFailures, func(failure *failedRun) bool {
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
// therefore counts only if plain go test has it too.
func (s *search) doubtAbout(w *worker, group Test, failure *failedRun) string {
	o := &failure.outcome
	if o.stopped() || w.mayBeArtifact(group, failure) {
		return o.simulationProblem(group)
	}
	group.focus = o.symptom // look for this symptom, if a run has several
	if dependsOnSchedule := w.someSeedAvoids(group, o.symptom); dependsOnSchedule {
		return ""
	}
	// It seems to fail under every schedule. Some symptoms, such as a data race, are bugs even so.
	if o.isDefiniteBug(group) {
		return ""
	}
	victim := group.asVictim(o.Output) // the member that has failed
	if w.failsAmongAll(victim) {
		return ""
	}
	return fmt.Sprintf("%s then fails under every schedule, but not under go test", victim.Name)
}

// someSeedAvoids reports whether t runs without the symptom under one of the first few seeds. It injects no delays.
func (w *worker) someSeedAvoids(t Test, symptom string) bool {
	const seeds = 10
	for seed := range uint64(seeds) {
		schedule := t.seededSchedule(1 + seed)
		schedule.Modes &^= delayModes
		if o := w.run(t, schedule); o.symptom != symptom {
			return true
		}
	}
	return false
}

// failsAmongAll reports whether t fails under plain go test when all selected tests of its package run. It returns
// false if that cannot be determined.
func (w *worker) failsAmongAll(t Test) bool {
	done := w.reporter.startActivity("compiling for go test, to see whether " + t.Name + " fails there")
	binary, err := t.Package.buildNative()
	done()
	if err != nil {
		return false
	}
	const exclusive = true
	_, unlock := t.Package.lockDir(exclusive)
	defer unlock()
	t.Together = t.Package.selected // makes the binary run them all
	output, err := w.runBinary(t, binary, w.timeout)
	if _, refused := overlay.CutRefusal(output); refused != "" { // it may have failed only because it ran offline
		return false
	}
	// The process must have failed by itself, with either a failure of t or a crash.
	return err != nil && exitedByItself(err) && (t.reportedFailure(output) || diagnose(output).crash != noCrash)
}

// asVictim returns a group under the name of the first member that has failed in a run with this output. If the output
// names none, as after some crashes, that is the last member.
func (t Test) asVictim(output string) Test {
	for _, t.Name = range t.Together {
		if t.reportedFailure(output) {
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
	t.Together, t.focus = shrunk.Together, shrunk.focus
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
	victim := group.asVictim(r.outcome.Output).Name
	if !search.Try(func(m *memberList) { m.names = []string{victim} }) {
		search.Drop(func(m *memberList) int { return len(m.names) }, func(m *memberList, from, to int) {
			m.names = slices.Delete(m.names, from, to)
		})
	}
	group.Together = search.Best.names
	t := group.asVictim(r.outcome.Output)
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
	if found := try(r.schedule); found != nil {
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
