package gotest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/overlay"
)

// A SkippedTest is a test that is not run with seeds, because its result does not depend on the schedule.
type SkippedTest struct {
	Test
	Reason SkipReason
	Detail string // a few words for the report, or empty
}

// A SkipReason says why a test is not run with seeds.
type SkipReason int

// The reasons for skipping a test.
const (
	SkipsItself       SkipReason = iota // the test calls Skip
	NeedsUnavailable                    // it needs a host, a service or a feature that the sandbox lacks
	FailsOnlyInGyre                     // it fails under every schedule, but passes under go test
	NeedsEarlierTests                   // it fails alone, and passes after the tests before it
	Inconclusive                        // it fails under every schedule, and go test gave no clear answer
	NeedsRealMachine                    // it needs real time, a real socket or a child process, and there is no sandbox
)

// runInitial runs a test with the default schedule and, if it fails, finds out why. If the test turns out to depend on
// the tests before it, runInitial starts over and runs those first.
func (w *worker) runInitial(t Test) *jobResult {
	r := w.runUnseeded(t, true)
	if r.skipped != nil && r.skipped.Reason == NeedsEarlierTests {
		t.After = t.earlierTests()
		r = w.runUnseeded(t, true)
	}
	if f := r.failure; f != nil && r.skipped == nil {
		f.byDefault = true
		if w.checksGoTest && !f.underGoTest && !f.outcome.onlyLeaked() {
			f.underGoTest = w.alwaysFailsUnderGoTest(r.test, &f.outcome)
		}
	}
	return r
}

// runUnseeded gives a test its first run, under the default schedule. The result says whether the test passes, fails or
// must be skipped, and has the measurements with which the search plans further runs.
//
// If probing is set, the run is stopped early when the test appears to need real time.
func (w *worker) runUnseeded(t Test, probing bool) *jobResult {
	var profile defaultRunProfile
	o := w.runAndProfile(&t, probing, &profile)
	// The source suggested that the test uses testing/synctest, but it did not. Simulate its whole process instead.
	if !t.WholeProcess && o.Bubbles == 0 && !o.outOfTime {
		t.WholeProcess = true
		o = w.runAndProfile(&t, probing, &profile)
	}

	r := w.judgeFirstRun(t, o)

	if t.WholeProcess { // a test that uses testing/synctest must not be delayed
		r.starvation = profile.starvation
	}
	r.waits, r.uses = cmp.Or(r.waits, o.reports.Results[t.Name].Took), o.Uses
	r.cpu, r.quick = profile.cpu, profile.cpu < time.Second
	startupSteps := min(profile.steps, t.Package.processSteps())
	r.firstSteps = profile.steps - startupSteps
	return r
}

// judgeFirstRun decides from o, the outcome of a test under the default schedule, whether the test passes, fails or
// must be skipped. That may take further runs. A goroutine leak that occurs under every schedule is tolerated, unless
// the user has asked for a strict check.
func (w *worker) judgeFirstRun(t Test, o Outcome) *jobResult {
	r := &jobResult{test: t, outOfTime: o.outOfTime}
	if mayBeTolerated := o.onlyLeaked() && !t.failOnLeak; mayBeTolerated && !t.skippedItself(&o) {
		r.test.AlwaysLeaks, r.seeds = w.leaksWithSeeds(t, t.Package.parseLeaks(o.ending))
	}
	passedButForLeak := !o.Failed || o.onlyLeaked()
	switch {
	case r.test.AlwaysLeaks:
		r.test.Leaked = t.Package.parseLeaks(o.ending)
	case passedButForLeak && t.skippedItself(&o):
		r.skipped = &SkippedTest{t, SkipsItself, ""}
	case o.Failed:
		return w.triage(t, &failedRun{schedule: t.defaultSchedule(), outcome: o})
	}
	return r
}

// A defaultRunProfile is what a run under the default schedule has shown about a test, apart from its outcome.
type defaultRunProfile struct {
	cpu        time.Duration
	steps      uint64           // the cost of the run, including that of starting a process
	starvation []overlay.Switch // see starvationDelays
}

// runAndProfile runs a test under the default schedule and returns the outcome. A failure is repeated if concurrent
// tests may have caused it. If probing is set, the run is stopped early when the test appears to need real time.
//
// It stores the cost of the run in profile, and keeps the test's log. If the test passes or only leaks, it also
// analyzes the trace: for locks that are taken in both orders, and for goroutines that later runs should hold back.
func (w *worker) runAndProfile(t *Test, probing bool, profile *defaultRunProfile) Outcome {
	const verbose = "-test.v" // makes the output say whether the test skips itself
	schedule := t.defaultSchedule()
	schedule.Trace = true
	cpuBefore, stepsBefore := w.cpu, w.steps
	w.probing = probing
	o := w.run(*t, schedule, verbose)
	w.probing = false
	profile.cpu, profile.steps = w.cpu-cpuBefore, w.steps-stepsBefore

	if !o.Failed || o.onlyLeaked() {
		trace := w.board.Trace()
		t.LockInversions = t.Package.lockInversions(trace)
		profile.starvation = t.Package.starvationDelays(trace, w.board.Points())
	}

	// Find out whether a deadlock is due to a cycle of locks now, because a repeated run would overwrite the trace.
	lockCycle := o.blockedForever && !o.onlyLeaked() && hasLockCycle(w.board.Trace())
	o = w.confirmAlone(*t, t.defaultSchedule(), o, verbose)
	t.log = o.verbose
	o.lockCycle = lockCycle && o.blockedForever // only if the deadlock is confirmed
	return o
}

// leaksWithSeeds finds out whether a test that leaks goroutines under the default schedule does so under any schedule,
// in which case the leak is tolerated. usual lists the goroutines that it leaked.
//
// It runs the first few seeds of the search, and reports whether the test leaks or fails with each. So that the search
// need not repeat them, passed says how many in a row, from the first on, showed nothing but the tolerated leak.
func (w *worker) leaksWithSeeds(t Test, usual []Leak) (always bool, passed uint64) {
	seeds := uint64(3)
	if w.seedCount > 0 { // 0 means no limit
		seeds = min(seeds, w.seedCount)
	}
	allPassed := w.repeat == 1 // a seed that is to be repeated does not pass with a single run
	for i := range seeds {
		o := w.run(t, t.seededSchedule(w.firstSeed+i))
		if !o.Failed && !o.outOfTime {
			return false, 0
		}
		allPassed = allPassed && t.showsOnlyUsualLeak(&o, usual)
		if allPassed {
			passed++
		}
	}
	return true, passed
}

// showsOnlyUsualLeak reports whether a run failed only by a leak that can be tolerated. A leak cannot be if some
// goroutine is stuck on a lock and is not among the usual ones.
func (t Test) showsOnlyUsualLeak(o *Outcome, usual []Leak) bool {
	isNewLockWait := func(l Leak) bool { return l.reason == waitLock && !slices.Contains(usual, l) }
	return o.onlyLeaked() && !slices.ContainsFunc(t.Package.parseLeaks(o.ending), isNewLockWait)
}

// triage finds out whether the test or the simulation is to blame for first, a failure under the default schedule. If
// some seed passes, it is an ordinary failure. If none does, or Gyre had to stop the run, the simulation may be at
// fault. The test is then tried in real time and under plain go test, and the result may say to skip it.
func (w *worker) triage(t Test, first *failedRun) *jobResult {
	o := &first.outcome
	// A definite bug, such as a data race, needs no passing seed, unless the test used something that is not simulated.
	isReportedAnyway := o.isDefiniteBug(t) && len(o.Unsupported) == 0
	if !o.stopped() {
		if isOrdinary := isReportedAnyway || !w.failsWithEverySeed(t); isOrdinary {
			return w.confirmFailure(t, first)
		}
	}

	// The simulation may be at fault. If the test passes in real time, it keeps running that way.
	if r := w.tryRealTime(t, o); r != nil {
		return r
	}
	// The run was cut short to try real time, which did not help. Simulate it again, this time to its end.
	if o.stoppedAsSlow() {
		const probing = false
		return w.runUnseeded(t, probing)
	}
	skipped, underGoTest := w.classifyConstantFailure(t, o) // may run plain go test
	first.constant, first.underGoTest = true, underGoTest
	return &jobResult{test: t, failure: first, skipped: skipped}
}

// onlyLeaked reports whether the test passed except that it leaked goroutines. A test that does so under every
// schedule usually has workers that nobody stops, which is not treated as a failure.
func (o *Outcome) onlyLeaked() bool { return o.crash == crashLeak }

// failsWithEverySeed reports whether a test fails with seeds 1 to 20. If the test is slow, it tries fewer, but at least
// three. The seeds run without delays, with which a test that expects its work to take time would sometimes pass.
func (w *worker) failsWithEverySeed(t Test) bool {
	const minSeeds, maxSeeds, budget = 3, 20, 2 * time.Second
	start := w.cpu
	for seed := uint64(1); seed <= minSeeds || seed <= maxSeeds && w.cpu-start < budget; seed++ {
		schedule := t.seededSchedule(seed)
		schedule.Modes &^= delayModes
		if o := w.run(t, schedule); !o.Failed && !o.outOfTime {
			return false
		}
	}
	return true
}

// mayHangEverywhere reports whether goroutines were blocked forever for a reason that real time would not remove.
func (o *Outcome) mayHangEverywhere() bool { return o.blockedForever && !o.mayTalkToChild() }

// isDefiniteBug reports whether the failure is a bug even if it occurs under every schedule, whatever go test
// says: a data race, misuse of a channel or of package sync, a cycle of locks, or a leak with --leaks.
func (o *Outcome) isDefiniteBug(t Test) bool {
	return o.DataRace || o.syncMisuse || o.lockCycle || t.failOnLeak && o.onlyLeaked()
}

// realTimeLimit returns how long to wait in real time for a test that failed in virtual time. The limit is short
// if the test probably hangs there too.
func (w *worker) realTimeLimit(o *Outcome) time.Duration {
	const soon = 5 * time.Second // go test itself would wait for ten minutes
	if o.mayHangEverywhere() || o.stoppedAsSlow() {
		return min(w.timeout, soon)
	}
	return w.timeout
}

// classifyConstantFailure explains why a test fails under every schedule, if necessary by running it under plain
// go test. skipped is nil if the failure counts, and underGoTest then says whether go test has failed or hung too.
func (w *worker) classifyConstantFailure(t Test, o *Outcome) (skipped *SkippedTest, underGoTest bool) {
	// The runtime knows whether the test has needed something that the simulation does not offer.
	if o.needsRemoteHost() || len(o.Unsupported) > 0 && !o.mayTalkToChild() {
		return &SkippedTest{t, NeedsUnavailable, "it needs " + strings.Join(o.Unsupported, ", ")}, false
	}
	if o.isDefiniteBug(t) {
		return nil, false
	}
	verdict, detail := w.runUnderGoTest(t, w.realTimeLimit(o))
	detail = t.Package.rewritePaths(detail)
	switch verdict {
	case nativeRefused: // go test failed only because it ran offline, which says nothing about the simulation
		return nil, false
	case nativeFails:
		return nil, true
	case nativeNeedsEarlier:
		return &SkippedTest{t, NeedsEarlierTests, detail}, false
	case nativePasses:
		detail = o.simulationProblem(t)
		if dependency := t.Package.cgoDependency(); dependency != "" {
			detail = fmt.Sprintf("go test builds %s with cgo. Set CGO_ENABLED=1 (%s)", dependency, detail)
		}
		return &SkippedTest{t, FailsOnlyInGyre, detail}, false
	}
	// Goroutines were blocked forever, and plain go test gives no answer: that is a real deadlock.
	if o.mayHangEverywhere() {
		return nil, true
	}
	return &SkippedTest{t, Inconclusive, detail}, false
}
