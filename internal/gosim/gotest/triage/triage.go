// Package triage gives a test its first run, and decides whether the test or the simulation is to blame for a failure.
package triage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// A Triager gives tests their first runs on a worker.
type Triager struct {
	*runner.Worker
	// ChecksGoTest makes it find out whether a failure under the default schedule always occurs under go test too, because
	// a flag would excuse it otherwise.
	ChecksGoTest bool
	// The seeds that the search will run. A count of 0 means no limit.
	FirstSeed, SeedCount uint64
	// Patience, unless it is 0, is the CPU time after which a first run may be given up early. See stress.go.
	Patience time.Duration

	apartRounds int // the depth of the calls of setApart
}

// A Result says whether a test passes, fails or must be skipped, and how it must be run.
type Result struct {
	Test      runner.Test       // the test, updated with what its runs have shown
	Skipped   *SkippedTest      // set if the test must be skipped; it takes precedence over failure
	Obstacle  *SkippedTest      // set if the test has no verdict, but is searched as far as it gets; see Test.Obstructed
	Failure   *runner.FailedRun // set if the test has failed
	OutOfTime bool              // the deadline passed before there was an answer
	Seeds     uint64            // the number of seeds, from the first on, that it has passed meanwhile

	// These describe the run under the default schedule.
	Cpu        time.Duration
	Quick      bool          // it took less than a second of CPU time
	FirstSteps uint64        // its cost without that of the process
	Waits      time.Duration // how long it took on its own clock
	MayWait    time.Duration // how long that would be if none of its subtests overlapped
	Uses       overlay.Uses
	Starvation []overlay.Switch              // see starvationDelays
	Results    map[string]overlay.TestResult // of the test and its subtests
	ranNoPart  bool                          // nothing was left to do without the parts in Test.Apart
	obstructed bool                          // it has met an obstacle and failed, but has ended by itself
}

// A SkippedTest is a test that is not run with seeds, because its result does not depend on the schedule.
type SkippedTest struct {
	runner.Test
	Reason   SkipReason
	Detail   string   // a few words for the report, or empty
	Fails    []string // the checks that fail for this reason; see diagnose.Symptom.Check
	Messages []string // one line for each of Fails
}

// skip returns a test that is skipped because of its run o.
func skip(t runner.Test, reason SkipReason, detail string, o *diagnose.Outcome) *SkippedTest {
	skipped := &SkippedTest{Test: t, Reason: reason, Detail: detail}
	for _, s := range o.Symptoms {
		if s.Obstructed || len(o.Reports.Obstacles) == 0 || o.Stopped() { // The others are findings; see checkTheRest.
			skipped.Fails = append(skipped.Fails, s.Check())
			skipped.Messages = append(skipped.Messages, source.Printable(strings.Join(strings.Fields(s.Message), " ")))
		}
	}
	return skipped
}

// A SkipReason says why a test is not run with seeds.
type SkipReason int

// The reasons for skipping a test.
const (
	SkipsItself       SkipReason = iota // the test calls Skip or is not started, as under go test
	NeedsUnavailable                    // it needs a host, a service or a feature that the sandbox lacks
	FailsOnlyInGyre                     // it fails under every schedule, but passes under go test
	NeedsEarlierTests                   // it fails alone, and passes after the tests before it
	Inconclusive                        // it fails under every schedule, and go test gave no clear answer
	NeedsRealMachine                    // it needs real time, a real socket or a child process, and there is no sandbox
	HasNoCalls                          // it is generated, but has no instance or no method to call
)

// FirstRun runs a test with the default schedule and, if it fails, finds out why. If the test turns out to depend on
// the tests before it, FirstRun starts over and runs those first.
func (w *Triager) FirstRun(t runner.Test) *Result {
	if t.IsGenerated() {
		return w.survey(t)
	}
	r := w.runUnseeded(t, true)
	if r.Skipped != nil && r.Skipped.Reason == NeedsEarlierTests {
		t.After = t.EarlierTests()
		r = w.runUnseeded(t, true)
	}
	if r.Skipped != nil && r.obstructed {
		r = w.checkTheRest(r)
	}
	if f := r.Failure; f != nil && r.Skipped == nil {
		f.ByDefault = true
		if !f.Constant {
			r.Test.Serial = serialSymptoms(w.Worker, r.Test, &f.Outcome)
		}
		if w.ChecksGoTest && !f.UnderGoTest && !r.Test.Obstructed && !f.Outcome.OnlyLeaked() {
			f.UnderGoTest = alwaysFailsUnderGoTest(w.Worker, r.Test, &f.Outcome)
		}
	}
	return r
}

// checkTheRest gives a test that would be skipped for an obstacle another first run, in which only the failures count
// that the obstacle cannot have caused. A waiver must not hide those.
func (w *Triager) checkTheRest(skipped *Result) *Result {
	t := skipped.Test
	t.Obstructed = true
	r := w.runUnseeded(t, true)
	if r.Skipped != nil || r.OutOfTime || r.Test.RealTime {
		return skipped
	}
	r.Obstacle = skipped.Skipped
	return r
}

// runUnseeded gives a test its first run, under the default schedule. The result says whether the test passes, fails or
// must be skipped, and has the measurements with which the search plans further runs.
//
// If probing is set, the run is stopped early when the test appears to need real time.
func (w *Triager) runUnseeded(t runner.Test, probing bool) *Result {
	var profile defaultRunProfile
	o := w.runWithPatience(&t, probing, &profile)
	// The source suggested that the test uses testing/synctest, but it did not. Simulate its whole process instead.
	if !t.WholeProcess && o.Bubbles == 0 && !o.OutOfTime {
		t.WholeProcess = true
		o = runAndProfile(w.Worker, &t, probing, &profile)
	}
	// It may have failed because a clock that it reads through go:linkname has stood still.
	if t.WholeProcess && !t.SeesInternals && (o.Choices|o.SetupChoices)&overlay.ChoseInternals != 0 {
		t.SeesInternals = true
		if o.Failed && !o.OnlyLeaked() && !o.Stopped() {
			o = runAndProfile(w.Worker, &t, probing, &profile)
		}
	}

	r := w.judgeFirstRun(t, o)
	if len(r.Test.Apart) > len(t.Apart) { // The rest of the test has had a first run of its own.
		return r
	}
	r.Results = o.Reports.Results
	r.obstructed = r.obstructed || o.Failed && len(o.Reports.Obstacles) > 0 && !o.Stopped()
	r.ranNoPart = len(t.Apart) > 0 && !o.Failed && !ranOtherPart(t, &o)
	if t.WholeProcess { // a test that uses testing/synctest must not be delayed
		r.Starvation = profile.starvation
	}
	atLeast, atMost := o.Took(t.Name)
	r.Waits, r.MayWait, r.Uses = cmp.Or(r.Waits, atLeast), atMost, o.Uses
	r.Cpu, r.Quick = profile.cpu, profile.cpu < time.Second
	startupSteps := min(profile.steps, runner.ProcessSteps(t.Package))
	r.FirstSteps = profile.steps - startupSteps
	return r
}

// judgeFirstRun decides from o, the outcome of a test under the default schedule, whether the test passes, fails or
// must be skipped. That may take further runs. A goroutine leak that occurs under every schedule is tolerated, unless
// the user has asked for a strict check.
func (w *Triager) judgeFirstRun(t runner.Test, o diagnose.Outcome) *Result {
	r := &Result{Test: t, OutOfTime: o.OutOfTime}
	if mayBeTolerated := o.OnlyLeaked() && !t.FailOnLeak; mayBeTolerated && !o.Skipped(t.Name) {
		leaks := diagnose.ParseLeaks(&t.Package.Tree, o.Ending)
		r.Test.Leaked, r.Test.AlwaysLeaks, r.Seeds = w.leaksWithSeeds(t, leaks)
		if r.Test.AlwaysLeaks && len(r.Test.Leaked) < len(leaks) { // The other leaks are a failure.
			t, r.Seeds = r.Test, 0
			if again := w.Run(t, t.DefaultSchedule()); again.Failed {
				return w.triage(t, &runner.FailedRun{Schedule: t.DefaultSchedule(), Outcome: again})
			}
		}
	}
	passedButForLeak := !o.Failed || o.OnlyLeaked()
	switch {
	case o.OutOfTime:
	case !o.Failed, passedButForLeak && (r.Test.AlwaysLeaks || o.Skipped(t.Name)):
		return w.judgeSkips(r, &o)
	default:
		return w.triage(t, &runner.FailedRun{Schedule: t.DefaultSchedule(), Outcome: o})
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
func runAndProfile(w *runner.Worker, t *runner.Test, probing bool, profile *defaultRunProfile) diagnose.Outcome {
	const verbose = "-test.v" // makes the output say whether the test skips itself
	schedule := t.DefaultSchedule()
	schedule.Trace, t.IdleLimit = true, 0
	cpuBefore, stepsBefore := w.CPU, w.Steps
	w.Probing = probing
	o := w.Run(*t, schedule, verbose)
	w.Probing = false
	profile.cpu, profile.steps = w.CPU-cpuBefore, w.Steps-stepsBefore

	if !o.Failed || o.OnlyLeaked() {
		trace := w.Board.Trace()
		t.LockInversions = diagnose.LockInversions(&t.Package.Tree, trace)
		t.IdleWaits = diagnose.IdleWaitsOf(&t.Package.Tree, trace)
		profile.starvation = starvationDelays(&t.Package.Tree, trace, w.Board.Points())
	} else if o.Crash == diagnose.NoCrash && !o.Stopped() { // A check has failed, but the test has got past its waits.
		t.IdleWaits = diagnose.IdleWaitsOf(&t.Package.Tree, w.Board.Trace())
	}

	// Find out whether a deadlock is due to a cycle of locks now, because a repeated run would overwrite the trace.
	lockCycle := o.BlockedForever && !o.OnlyLeaked() && diagnose.HasLockCycle(w.Board.Trace())
	o = w.ConfirmAlone(*t, t.DefaultSchedule(), o, verbose)
	t.RawLog, t.IdleLimit, t.LeftoverTicks = o.Verbose, runner.IdleLimitAfter(&o), o.LateIdles
	o.LockCycle = lockCycle && o.BlockedForever // only if the deadlock is confirmed
	return o
}

// leaksWithSeeds finds out which of the leaks that a test has under the default schedule occur under any schedule, and
// are therefore tolerated. always reports whether there are such leaks.
//
// It runs the first few seeds of the search. So that the search need not repeat them, passed says how many in a row,
// from the first on, showed nothing but the given leaks.
func (w *Triager) leaksWithSeeds(
	t runner.Test, leaks []diagnose.Leak,
) (usual []diagnose.Leak, always bool, passed uint64) {
	usual = slices.Clone(leaks)
	seeds := uint64(3)
	if w.SeedCount > 0 { // 0 means no limit
		seeds = min(seeds, w.SeedCount)
	}
	allPassed := w.Repeat == 1 // a seed that is to be repeated does not pass with a single run
	for i := range seeds {
		o := w.Run(t, t.SeededSchedule(w.FirstSeed+i))
		seen := diagnose.ParseLeaks(&t.Package.Tree, o.Ending)
		if o.OnlyLeaked() {
			usual = slices.DeleteFunc(usual, func(l diagnose.Leak) bool { return !slices.ContainsFunc(seen, l.SameOrigin) })
		}
		if !o.Failed && !o.OutOfTime {
			return nil, false, 0
		}
		allPassed = allPassed && o.OnlyLeaked() && diagnose.Tolerates(leaks, seen...)
		if allPassed {
			passed++
		}
	}
	if len(usual) == 0 && len(leaks) > 0 {
		return nil, false, 0
	}
	return usual, true, passed
}

// triage finds out whether the test or the simulation is to blame for first, a failure under the default schedule. If
// some seed passes, it is an ordinary failure. If none does, or Gyre had to stop the run, the simulation may be at
// fault. The test is then tried in real time and under plain go test, and the result may say to skip it.
func (w *Triager) triage(t runner.Test, first *runner.FailedRun) *Result {
	o := &first.Outcome
	// A definite bug, such as a data race, needs no passing seed, unless the test used something that is not simulated.
	isReportedAnyway := IsDefiniteBug(o, t) && len(o.Unsupported) == 0
	seeds := seedTrial{w: w, test: t, hidesLeaks: !o.OnlyLeaked()}
	if !o.Stopped() && (isReportedAnyway || seeds.onePassesSoon()) {
		return seeds.confirm(first)
	}
	const probing = false
	if runner.StoppedAsSlow(o) && t.FailOnLeak { // Only the end of a simulated run shows leaks.
		return w.runUnseeded(t, probing)
	}

	// The simulation may be at fault. What passes in real time keeps running that way: some parts, or the whole test.
	r := w.setApart(t, o)
	if r == nil {
		r = tryRealTime(w.Worker, t, o)
	}
	if r != nil {
		// That excuses the failure, which must not be easier for a slow test than for a fast one.
		if mayDependOnSchedule(o) && seeds.onePasses() {
			return seeds.confirm(first)
		}
		return r
	}
	// The run was cut short to try real time, which did not help. Simulate it again, this time to its end.
	if runner.StoppedAsSlow(o) {
		return w.runUnseeded(t, probing)
	}
	skipped, underGoTest := classifyConstantFailure(w.Worker, t, o) // may run plain go test
	first.Constant, first.UnderGoTest = true, underGoTest
	return &Result{Test: t, Failure: first, Skipped: skipped}
}

// mayDependOnSchedule reports whether a run has failed by itself, had a choice of goroutines, and has met nothing that
// the simulation lacks.
func mayDependOnSchedule(o *diagnose.Outcome) bool {
	return !o.Stopped() && o.Choices&overlay.ChoseGoroutine != 0 && len(o.Unsupported) == 0 && !o.MayTalkToChild()
}

// trialSeeds is the number of seeds with which a test must fail before it counts as failing under every schedule.
const trialSeeds = 20

// A seedTrial looks for one of the seeds 1 to 20 with which a test passes. They run without delays, with which a test
// that expects its work to take time would sometimes pass.
type seedTrial struct {
	w     *Triager
	test  runner.Test
	tried uint64
	// hidesLeaks means that the default schedule fails before the check for leaks. The trial then finds the leaks that
	// are tolerated, and adds them to test.
	hidesLeaks bool
}

// onePassesSoon is onePasses, but tries fewer seeds if the test is slow, and at least three.
func (s *seedTrial) onePassesSoon() bool {
	const minSeeds, budget = 3, 2 * time.Second
	start := s.w.CPU
	return s.onePassesWhile(func() bool { return s.tried < minSeeds || s.w.CPU-start < budget })
}

// onePasses reports whether the test passes with one of the seeds that have not been tried yet.
func (s *seedTrial) onePasses() bool { return s.onePassesWhile(func() bool { return true }) }

func (s *seedTrial) onePassesWhile(goesOn func() bool) bool {
	for s.tried < trialSeeds && goesOn() {
		s.tried++
		schedule := s.test.SeededSchedule(s.tried)
		schedule.Modes &^= runner.DelayModes
		o := s.w.Run(s.test, schedule)
		if t := &s.test; s.hidesLeaks && o.OnlyLeaked() {
			if !t.FailOnLeak {
				t.Leaked, t.AlwaysLeaks, _ = s.w.leaksWithSeeds(*t, diagnose.ParseLeaks(&t.Package.Tree, o.Ending))
			}
			return true
		}
		if !o.Failed && !o.OutOfTime {
			return true
		}
	}
	return false
}

// idleWaits returns those of the seed that has just passed, and of the next few that pass. One run is not enough, since
// a seed may hold a worker back until its job is there.
func (s *seedTrial) idleWaits() diagnose.IdleWaits {
	const wanted = 4
	idle := diagnose.IdleWaits{}
	for seed, passed := s.tried, 0; seed < s.tried+trialSeeds/2 && passed < wanted; seed++ {
		schedule := s.test.SeededSchedule(seed)
		schedule.Modes, schedule.Trace = schedule.Modes&^runner.DelayModes, true
		if o := s.w.Run(s.test, schedule); !o.Failed && !o.OutOfTime || o.OnlyLeaked() {
			idle.Add(diagnose.IdleWaitsOf(&s.test.Package.Tree, s.w.Board.Trace()))
			passed++
		}
	}
	return idle
}

// confirm is ConfirmFailure for the run under the default schedule. A hang is repeated once the idle goroutines are
// known, so that it has the same cause as in later runs.
func (s *seedTrial) confirm(first *runner.FailedRun) *Result {
	if first.Outcome.Crash == diagnose.CrashHang && s.tried > 0 {
		s.test.IdleWaits = s.idleWaits()
		if again := s.w.Confirm(s.test, first.Schedule); again.Crash == diagnose.CrashHang {
			first.Outcome.Symptoms, first.Outcome.Symptom = again.Symptoms, again.Symptom
		}
	}
	return ConfirmFailure(s.w.Worker, s.test, first)
}

// IsDefiniteBug reports whether the failure is a bug even if it occurs under every schedule, whatever go test
// says: a data race, misuse of a channel or of package sync, a cycle of locks, or a leak with --leaks.
func IsDefiniteBug(o *diagnose.Outcome, t runner.Test) bool {
	return o.DataRace || o.SyncMisuse || o.LockCycle || t.FailOnLeak && o.OnlyLeaked()
}

// RealTimeLimit returns how long to wait in real time for a test that failed in virtual time. The limit is short
// if the test probably hangs there too.
func RealTimeLimit(w *runner.Worker, o *diagnose.Outcome) time.Duration {
	const soon = 5 * time.Second // go test itself would wait for ten minutes
	if o.MayHangEverywhere() || runner.StoppedAsSlow(o) {
		return min(w.Timeout, soon)
	}
	return w.Timeout
}

// classifyConstantFailure explains why a test fails under every schedule, if necessary by running it under plain
// go test. skipped is nil if the failure counts, and underGoTest then says whether go test has failed or hung too.
func classifyConstantFailure(
	w *runner.Worker, t runner.Test, o *diagnose.Outcome,
) (skipped *SkippedTest, underGoTest bool) {
	// The runtime knows whether the test has needed something that the simulation does not offer.
	if o.NeedsRemoteHost() || len(o.Unsupported) > 0 && !o.MayTalkToChild() {
		return skip(t, NeedsUnavailable, "it needs "+strings.Join(o.Unsupported, ", "), o), false
	}
	if IsDefiniteBug(o, t) {
		return nil, false
	}
	verdict, detail := w.RunUnderGoTest(t, RealTimeLimit(w, o))
	detail = t.Package.RewritePaths(detail)
	switch verdict {
	case runner.NativeRefused: // go test failed only because it ran offline, which says nothing about the simulation
		return nil, false
	case runner.NativeFails:
		return nil, true
	case runner.NativeNeedsEarlier:
		return skip(t, NeedsEarlierTests, detail, o), false
	case runner.NativePasses:
		detail = SimulationProblem(o, t)
		if dependency := t.Package.CgoDependency(); dependency != "" {
			detail = fmt.Sprintf("go test builds %s with cgo. Set CGO_ENABLED=1 (%s)", dependency, detail)
		}
		return skip(t, FailsOnlyInGyre, detail, o), false
	}
	// Goroutines were blocked forever, and plain go test gives no answer: that is a real deadlock.
	if o.MayHangEverywhere() {
		return nil, true
	}
	return skip(t, Inconclusive, detail, o), false
}

// fewSeeds is the number of seeds after which a symptom is taken to occur under every schedule.
const fewSeeds = 10

func withoutDelays(t runner.Test, seed uint64) overlay.RunConfig {
	schedule := t.SeededSchedule(seed)
	schedule.Modes &^= runner.DelayModes
	return schedule
}

// SomeSeedAvoids reports whether each of the symptoms that t has shown is absent under one of the first few seeds, or
// under the default schedule. It injects no delays.
func SomeSeedAvoids(w *runner.Worker, t runner.Test, symptoms []diagnose.Symptom) bool {
	constant := slices.Clone(symptoms)
	for seed := uint64(1); seed <= fewSeeds+1 && len(constant) > 0; seed++ {
		schedule := withoutDelays(t, seed)
		if seed > fewSeeds { // A race in a long loop occurs with every seed.
			schedule = t.DefaultSchedule()
		}
		o := w.Run(t, schedule)
		constant = slices.DeleteFunc(constant, func(sym diagnose.Symptom) bool { return !o.Shows(sym.Name) })
	}
	return len(constant) == 0
}

// PlainRunRepeats is how often a failure in real time must occur in a row before it counts.
const PlainRunRepeats = 3

// alwaysFailsUnderGoTest reports whether a test fails in each of a few runs of plain go test. o is its failure under
// the default schedule.
func alwaysFailsUnderGoTest(w *runner.Worker, t runner.Test, o *diagnose.Outcome) bool {
	for range PlainRunRepeats {
		verdict, _ := w.RunUnderGoTest(t, RealTimeLimit(w, o))
		if verdict != runner.NativeFails && (verdict != runner.NativeUnknown || !o.MayHangEverywhere()) {
			return false
		}
	}
	return true
}
