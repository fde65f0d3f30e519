package search

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
)

// Most seeds run one test alone, which is fast and gives short schedules. But go test runs the tests of a package in
// one process, where parallel tests share variables, and a goroutine can outlive its test and break the next one. So
// each package also has a group, which is searched like one more test: a Test whose field Together names the members.

// A group gets one in groupShare of the seeds that each of its members may get, but at least ampleSeeds.
const groupShare = 4

// A Separation says why the tests of a package were not searched together, or why a failure there was ignored.
type Separation struct {
	Package *build.Package
	Reason  string
}

// canJoinGroup reports whether a test is simulated in the way that all members of a group must be. A heavy test would
// leave the group too few seeds.
func (t *State) canJoinGroup() bool {
	const maxSteps, maxTime = 1_000_000, time.Second / 2 // The steps decide, unless it only computes.
	return t.ready && !t.closed.Load() && t.IsRepeatable() && isWhollySimulated(t.Test) &&
		t.After == "" && t.Sub == "" && t.firstSteps <= maxSteps && t.cpu <= maxTime
}

// isWhollySimulated reports whether the test can run with others in a process that is simulated as a whole.
func isWhollySimulated(t runner.Test) bool { return t.WholeProcess && !t.RealTime && len(t.Apart) == 0 }

// canRunWithAll reports whether a test takes part when all tests of its package run in one process. One that skips
// itself or fails does, since what it has done until then can break a later test.
func (t *State) canRunWithAll() bool {
	return t.ready && (t.skipsItself || !t.closed.Load()) && !t.unfitForPlainRun.Load() && !t.Obstructed &&
		!t.IsGenerated()
}

// RunsApart returns a function that reports whether the first run of the named test of p has shown that it is not
// simulated as the members of a group are.
func (s *Search) RunsApart(p *build.Package) func(name string) bool {
	return func(name string) bool {
		t := s.of(p).states[name]
		return t != nil && !isWhollySimulated(t.Test)
	}
}

// formGroups creates a group for each package in which at least two tests can run together. A group runs its members in
// one process, as go test does, and is searched like one more test. If it lacks tests that are simulated in the same
// way, such as heavy ones and examples, another group with all of those gets only the default schedule.
func (s *Search) formGroups() {
	var groups []*State
	for _, p := range s.Packages() {
		if s.of(p).untouched {
			continue
		}
		idle := diagnose.IdleWaits{}
		group := &State{Test: runner.Test{
			Package: p, Name: runner.GroupName, Options: runner.Options{WholeProcess: true, IdleWaits: idle},
		}, quick: true}
		all := &State{Test: group.Test, runsOnce: true}
		var members []*State
		for _, name := range p.Selected {
			t := s.of(p).states[name]
			idle.Add(t.IdleWaits)
			if t.canJoinGroup() {
				group.Together = append(group.Together, t.Name)
				group.firstSteps += t.firstSteps // the estimated cost of one run
				group.SeesInternals = group.SeesInternals || t.SeesInternals
				group.Leaked = append(group.Leaked, t.Leaked...)
				members = append(members, t)
			}
			if t.canRunWithAll() && isWhollySimulated(t.Test) {
				all.Together = append(all.Together, t.Name)
			}
		}
		if len(group.Together) > 1 {
			groups = append(groups, group)
			s.leaveSetupTo(members)
		}
		if len(all.Together) > 1 && !slices.Equal(all.Together, group.Together) {
			groups = append(groups, all)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.groups = groups
}

// firstRunsOfGroups returns the round that runs each group under the default schedule.
func (s *Search) firstRunsOfGroups() Round {
	return Round{First: true, Count: uint64(len(s.groups)), Run: func(n uint64) Step {
		group := s.groups[n]
		w, release := s.Acquire(group, time.Time{})
		defer release()
		r, schedule := &jobResult{test: group.Test}, group.DefaultSchedule()
		before, stepsBefore := w.CPU, w.Steps
		o := w.Run(group.Test, schedule)
		r.cpu = w.CPU - before
		steps, seen := w.Steps-stepsBefore, w.Seen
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
			group.ready, group.cpu, group.firstCPU = !group.runsOnce, r.cpu, r.cpu
			group.setupSteps = seen.SetupSteps
			group.firstSteps = steps - min(steps, group.processSteps())
			s.classifyGroup(group, &seen)
		})
	}}
}

// vetGroupFailures removes from r the failures of a group for which Gyre may be to blame. A group has no fallback to
// real time, so its search ends after one.
func (s *Search) vetGroupFailures(w *runner.Worker, group *State, r *jobResult) {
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
func (s *Search) doubtAbout(w *runner.Worker, group runner.Test, failure *runner.FailedRun) string {
	o := &failure.Outcome
	if len(o.FailuresBeforeStop()) > 0 {
		return ""
	}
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
		s.addDoubt(victim, DoubtTogether, why)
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

// AsMember returns the test that investigate.ShrinkGroup has named, with what the search has learned about it.
func (s *Search) AsMember(shrunk runner.Test) runner.Test {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.StateOf(shrunk).Test
	t.Together, t.Focus, t.After = shrunk.Together, shrunk.Focus, ""
	if shrunk.Plain {
		t.RealTime, t.Plain, t.Count = true, true, shrunk.Count
	}
	return t
}

// A test can pass alone in virtual time and yet fail under go test: an earlier test has left something behind, the code
// takes longer than its deadline allows, or TestMain objects. So each package is also run once as go test runs it, in
// one process and in real time. That is its plain run.
//
// Such a run is not deterministic. So its failure counts only if it occurs every time, and under plain go test too.

// plainRunSleep limits how long the tests of a plain run wait in all. Those that wait longest are left out, and meet
// the others only in virtual time; see formGroups.
const plainRunSleep = 5 * time.Second

// MainTest stands for what a test binary does if no test is selected: its initialization and TestMain.
const MainTest = "TestMain"

// OwesPlainRun reports whether the package is still to have its plain run.
func (s *Search) OwesPlainRun(p *build.Package) bool {
	return p.Binary != "" && !s.of(p).ranPlainly && !s.ReplaysOnly && !p.OnlyTypes
}

// PlainRuns returns the round with the plain run of each package.
func (s *Search) PlainRuns() Round {
	packages := slices.DeleteFunc(slices.Clone(s.listed), func(p *build.Package) bool { return !s.OwesPlainRun(p) })
	return Round{Count: uint64(len(packages)), Run: func(n uint64) Step {
		p := packages[n]
		state, took := s.plainRunOf(p)
		w, release := s.Acquire(state, time.Time{})
		defer release()
		s.checkTimeout(w, p)
		s.checkCPUs(w, state.Test)
		var jobs []*jobResult
		// A crash ends the process, so the tests after it need another.
		for t, more := state.Test, true; more; {
			job := s.runPlainly(w, t, took)
			jobs = append(jobs, job)
			rest := slices.DeleteFunc(slices.Clone(t.Together), func(name string) bool { return name == job.test.Name })
			more, t.Together = job.endedEarly && 0 < len(rest) && len(rest) < len(t.Together), rest
		}
		return Step{Merge: func() (failures []Failure) {
			s.of(p).ranPlainly = true
			for _, job := range jobs {
				failures = append(failures, s.collect(state, job)...)
			}
			return failures
		}}
	}}
}

// plainRunOf returns the tests of a plain run of p, as a group, and about how long they take. It leaves out the tests
// that Gyre cannot run, or has seen crashing or hanging.
func (s *Search) plainRunOf(p *build.Package) (group *State, took time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var fit []*State
	for _, name := range p.Selected {
		t := s.of(p).states[name]
		needsSandbox := sandbox.Offline() && t.uses&(overlay.UsedPort|overlay.UsedChild) != 0
		if t.canRunWithAll() && !needsSandbox {
			fit = append(fit, t)
		}
	}
	slices.SortStableFunc(fit, func(a, b *State) int { return cmp.Compare(a.waits, b.waits) })
	group = &State{Test: runner.Test{
		Package: p, Name: MainTest, Options: runner.Options{RealTime: true, Count: s.plainCount(fit)},
	}}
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
func (s *Search) plainCount(tests []*State) int {
	once := time.Millisecond
	for _, t := range tests {
		once += t.waits + t.firstCPU
	}
	return min(max(s.Repeat, 1), max(int(plainRunSleep/once), 2))
}

// checkTimeout notes a problem if the user has given a timeout that the tests of p exceed together under go test, which
// applies it to the whole process. It runs go test only if they may wait for longer than that in all.
func (s *Search) checkTimeout(w *runner.Worker, p *build.Package) {
	all, waits := runner.Test{
		Package: p, Name: runner.GroupName, Options: runner.Options{Count: s.Repeat},
	}, time.Duration(0)
	s.mu.Lock()
	for _, name := range p.Selected {
		if t := s.of(p).states[name]; t.canRunWithAll() && t.waits <= s.Timeout { // A longer one is a problem by itself.
			all.Together, waits = append(all.Together, name), waits+t.mayWait
		}
	}
	s.mu.Unlock()
	if !s.TimeoutGiven || waits*time.Duration(max(s.Repeat, 1)) <= s.Timeout {
		return
	}
	if verdict, why := w.RunTogetherUnderGoTest(all, s.Timeout); verdict == runner.NativeUnknown {
		s.addDoubt(all, DoubtTimeout, why)
	}
}

// checkCPUs notes a problem for each test that has not run with every value of -cpu, given the plain run of its
// package. Only runs in real time get each value.
func (s *Search) checkCPUs(w *runner.Worker, plain runner.Test) {
	var missed []runner.Test
	s.mu.Lock()
	for _, name := range plain.Package.Selected {
		t := s.of(plain.Package).states[name]
		inRealTime := t.RealTime || slices.Contains(plain.Together, name)
		if t.canRunWithAll() && !t.skipsItself && !w.Flags.GivesEachCPU(t.Test, inRealTime) {
			missed = append(missed, t.Test)
		}
	}
	s.mu.Unlock()
	for _, t := range missed {
		s.addDoubt(t, DoubtCPUs, "")
	}
}

// runPlainly does the plain run of the tests in t, which should take about so long. The result has a failure if they
// fail alike every time, and under go test. Its test is named after the member that has failed.
func (s *Search) runPlainly(w *runner.Worker, t runner.Test, took time.Duration) *jobResult {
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
		s.addDoubt(r.test, DoubtTogether, why)
	}
	return r
}
