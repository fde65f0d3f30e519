package simtest

import (
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"

	"gyre/internal/finding"
	"gyre/internal/harness"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// violation says why a run failed.
type violation struct {
	property string
	// kind of evidence: witness, lasso, closure, deadline; empty if the property is not a check
	rung  string
	text  string
	stack string // only of a panic

	// With the property, these are the symptom: what two violations have in common if they may be the same bug.
	message  string         // of a check or a panic, without its data
	masked   *finding.Cause // has message without the credentials of the text; nil if that has none
	function string         // the one that panicked
	class    string         // relapse, transient, or empty
	anyClass bool           // in a violation that is looked for: the class does not matter

	check       int               // of an Eventually or a Stable check: the index of its series
	key         uint64            // of a Stable check: the ID of the key that changes
	unrest      *unrest           // of a Stable check that fails after its deadline
	formerly    []symptom         // of a Stable check: what earlier rules may have called it
	isRenamed   bool              // it has one of those symptoms
	isInWait    bool              // it shows while the run waits for the Stable checks
	roles       map[timerKey]role // of that wait
	oscillation *oscillation      // nil unless an experiment has shown it
	revealedIn  uint64            // of a history: the event in which the contradicting operation returned
}

func (v *violation) sameSymptom(w *violation) bool {
	return v.property == w.property && v.message == w.message && v.function == w.function &&
		(v.class == w.class || w.anyClass)
}

// is reports whether v violates the given built-in property, and not a check that has the same name.
func (v *violation) is(builtin string) bool { return v != nil && v.property == builtin && v.rung == "" }

// builtinViolation returns a violation of a property whose message does not help to tell bugs apart.
func builtinViolation(property, text string) *violation {
	return &violation{property: property, text: text}
}

// Properties that Test checks by itself.
const (
	Panic       = "panic"       // a node, an operation or a check panicked, or the simulator refused a call
	Determinism = "determinism" // two runs of one plan differ
	Stuck       = "stuck"       // a step did not end within Config.Patience
	Limit       = "limit"       // the run had more events than Config.Events, or exceeded a limit of the simulator
	Aliasing    = "aliasing"    // a map or a slice was changed after it had been sent or saved
)

// incompleteCanon is a property that only saved findings have: a Canon method omitted state.
const incompleteCanon = "canon"

// outcome is the result of one run of a plan.
type outcome struct {
	violations []*violation // in the order in which they occurred, one for each symptom
	stopped    bool         // the last violation ended the run before all checks had their verdicts
	overflowed bool         // there were more than maxViolations
	digest     uint64
	// hash of the final state, unless the run was stopped; it reveals nondeterminism that no message shows
	state     uint64
	events    uint64
	at        sim.Time
	converged bool // nothing can change any more
	looped    bool // the state recurred
	shortened bool // steady traffic has used up Config.Events after the faults, and no check had a deadline

	livelocks  []livelock
	liveness   []livenessState // per Eventually, if the faults have ended
	series     []series        // per Eventually and Stable
	unproven   []series        // those that change often, with no evidence of an oscillation
	hosts      harness.Cast
	steps      *stepLog // only of an experiment
	omitted    omitted
	timers     map[timerName]bool // whether each that was set has fired; only with runOptions.recordTimers
	operations int
	period     sim.Duration // of the longest timer
	usage      *usage       // only with runOptions.recordUsage

	// The wait for the Stable checks is no part of digest, state, events and at, unless the run is stopped in it.
	waitedEvents   uint64
	waitedTime     sim.Duration
	hold           *hold  // of the wait
	isSkimmed      bool   // see runOptions.skims
	usageWithWait  *usage // only with runOptions.recordUsage and isPatient
	valuesRead     uint64 // by the Stable checks
	ordinaryLength uint64 // see length; it is without the wait
	lines          *timerLines

	histories, checkedHistories int // all, and those with results

	invariants []string       // the names of the Always checks that have applied
	checks     []string       // the names of the world's checks
	missed     []string       // the lose directives whose datagram was never sent
	lost       []datagramKind // what the other lose directives lost
	datagrams  []datagram     // only with runOptions.recordDatagrams
}

// same reports whether two runs of a plan were the same.
func (o *outcome) same(as *outcome) bool { return o.digest == as.digest && o.state == as.state }

// stopWith records a violation after which the run cannot continue.
func (o *outcome) stopWith(v *violation) { o.violations, o.stopped = append(o.violations, v), true }

// last returns the last violation, or nil if the run passed.
func (o *outcome) last() *violation {
	if len(o.violations) == 0 {
		return nil
	}
	return o.violations[len(o.violations)-1]
}

// runOptions adapt a run to its purpose.
type runOptions[M sim.Canonical] struct {
	// stopAt reports whether a failed check ends the run. Otherwise the run continues, to show what else fails. If it
	// is nil, subject.continuesAfterFailure decides.
	stopAt func(*violation) bool
	// watch, if not nil, is called before the run, and the function that it returns is called afterwards.
	watch           func(*Bed[M]) func()
	recordDatagrams bool
	recordUsage     bool
	recordTimers    bool
	// until, if not nil, is called after each event. If it returns true, the run ends without further verdicts.
	until          func(*Bed[M]) bool
	skipsSettle    bool // the run ends with its last fault or operation
	ignoresCycles  bool
	checksEarly    bool // Eventually checks are also evaluated before the faults have ended
	checksAliasing bool
	omission       *omission // makes the run an experiment
	check          int       // of that experiment; the run ends at the deadline if it is an Eventually check
	// onChange, if not nil, is called when the result of an Eventually check or a key of a Stable value has changed.
	onChange   func(check int, key uint64, value string)
	onLoopEdit func() // if not nil, is called when the loop itself has changed what is wanted

	waits     bool              // see holdAndWait
	isPatient bool              // the run waits even if nothing changes
	watchFor  watch             // otherwise it does so only for this long
	roles     map[timerKey]role // of the timers that make edits
	// spares, if not nil, makes the wait a probe, which judges nothing and lasts until probeEnd. It holds each timer that
	// edits or changes a value, unless it spares that timer.
	spares   func(timerKey) bool
	probeEnd sim.Time
	probe    *feedbackProbe // nil unless the probe stops more than that
	// skims lets the run sample a large Stable value before its wait too. Unless it is patient, it does not wait either
	// while no key changes often and the first run of the search was still at work, until busyUntil.
	skims     bool
	busyUntil sim.Time
	// isKnown, if not nil, reports whether the search has found this failure of a Stable check, so that no run need wait.
	isKnown func(check int, err error) bool
	shown   []moment // the changes that a finding shows; a long run is traced only near them
}

// runInline builds a world and runs a plan (a schedule of faults and operations) in the calling goroutine, turning a
// panic into a violation. It counts finished events in the given counter, so that a watchdog can detect a hang.
func runInline[M sim.Canonical](s *subject[M], p *Plan, options runOptions[M], events *atomic.Uint64) (o *outcome) {
	b := newBed[M](s.config, p)
	o = &outcome{}
	r := &runner[M]{runOptions: options, config: s.config, bed: b, plan: p, outcome: o, events: events}
	b.beforeStep, r.sampler.next = r.readBeforeStep, map[stepSource]uint64{}
	r.hasStatedSettle, r.renamings, b.shown = s.stated.Settle != 0, s.renamings, options.shown
	r.isFailing = s.isFailing && options.spares == nil // A probe must not depend on the search.
	defer func() {
		if v := recover(); v != nil {
			o.stopWith(panicViolation(v, b.hostNames()))
		}
		r.finish()
	}()
	defer cryptoReader.use(&b.random)()
	b.populate(s.config, s.build)
	if options.recordUsage {
		b.usage = newUsage(b.hostNames())
		o.usage = b.usage
	}
	if options.recordTimers {
		b.timers = map[timerName]bool{}
	}
	if options.checksAliasing {
		b.aliases = newAliasChecker(b.hostNames())
	}
	if options.isPatient {
		b.findTimerLines(tracedEvents)
	}
	if options.watch != nil {
		stopWatching := options.watch(b)
		defer stopWatching()
	}
	r.run()
	if !o.stopped {
		o.state = b.State()
		r.finish()
		r.holdAndWait()
	}
	return o
}

// finish fills in the outcome. It is called again after the wait.
func (r *runner[M]) finish() {
	o, b := r.outcome, r.bed
	if r.isWaiting {
		o.waitedEvents, o.waitedTime = b.Events()-o.events, b.Now().Sub(o.at)
		o.converged = o.converged && len(o.violations) == 0
		if o.stopped {
			o.digest, o.events, o.at, o.waitedEvents, o.waitedTime = b.Digest(), b.Events(), b.Now(), 0, 0
		}
		for _, v := range o.violations[r.violationsBeforeWait:] {
			v.isInWait, v.roles = true, r.roles
		}
		return
	}
	o.digest, o.events, o.at, o.operations = b.Digest(), b.Events(), b.Now(), b.operationCount()
	o.hosts, o.steps, o.omitted, o.timers = b.hostNames(), b.steps, b.omitted, b.timers
	o.omitted.held = b.hold.remark()
	o.period, o.ordinaryLength, r.violationsBeforeWait = b.delays.longest(), o.length(), len(o.violations)
	o.lines = b.lines
	for i := range o.series {
		if all := &o.series[i]; all.isStable() {
			all.changes = all.busiestKey()
		}
	}
}

// panicViolation turns a recovered value into a violation. It must be called by the deferred function that recovered
// the value, while the stack still shows where the panic happened.
func panicViolation(v any, hosts []string) *violation {
	text := fmt.Sprint(v)
	if f, ok := v.(sim.Fault); ok {
		text = f.Text
	}
	return &violation{
		property: Panic, text: text, stack: string(debug.Stack()),
		message: withoutData(text, hosts), masked: maskedMessage(text, hosts), function: panickingFunction(),
	}
}

// newBed makes an empty world for a plan.
func newBed[M sim.Canonical](c *Config, p *Plan) *Bed[M] {
	var message M
	b := &Bed[M]{Seed: p.Seed, random: randomSource{seed: p.Seed}, lacksCanon: embedsNoCanon(message)}
	link := c.Link
	link.Jitter = max(link.Jitter, p.Jitter)
	b.World = sim.New[M](sim.Config{
		Seed: p.Seed, Names: b, Events: c.Events, Shuffle: p.Shuffle, Link: link, NoZeroMessages: true,
	})
	b.Intercept(b.onEffect)
	return b
}

// runner holds the state of one run of a plan.
type runner[M sim.Canonical] struct {
	runOptions[M]
	config   *Config
	bed      *Bed[M]
	plan     *Plan
	outcome  *outcome
	loop     harness.Loop
	timeline *harness.Timeline[*Bed[M]]

	events *atomic.Uint64

	invariantErrors []string // per Always: the text of its latest error, so that a lasting failure is examined once

	faultsEnd    sim.Time        // when the last fault or operation is over
	deadline     sim.Time        // Settle after the end of the faults
	pastDeadline bool            // Settle is over: every Eventually must hold from now on
	liveness     []livenessState // per Eventually
	failures     []int           // per Eventually: the number of events after which it failed

	draws                 uint64 // random numbers so far
	lastDraw, lastFailure uint64 // the latest events with a draw, and with a failed Eventually

	hasStatedSettle      bool
	isFailing            bool // the search is
	renamings            []renaming
	lastRead             uint64 // the event after which the Stable values were last read
	valuesPerRead        int
	load                 uint64 // its sum over the events of the wait, which is the work of hosts that list all objects
	isWaiting            bool
	hasUnrest            bool // a Stable check has failed
	violationsBeforeWait int
	sampler              sampler

	nearLimit sim.Time // when the run had used nine tenths of Config.Events
}

// livenessState is what a run has seen of one Eventually check since the faults ended.
type livenessState struct {
	current  error    // its error after the latest event; nil if it holds
	errors   []streak // its errors, in order
	heldAt   sim.Time // until when it last held
	failedAt sim.Time // when it last failed
	reported string   // the text of the error that was last examined
	violated bool     // it has its first verdict
}

// A streak is a number of failures of a check in a row that have the same text.
type streak struct {
	err      error
	text     string
	failures int // how often the check had failed in all, after the last of them
}

// run starts all hosts and executes the plan, checking the invariants after every event. After the plan's last action
// it ends all faults, lets the world settle, and checks the histories.
func (r *runner[M]) run() {
	r.faultsEnd = r.plan.end()
	for _, call := range r.bed.scheduled {
		r.faultsEnd = max(r.faultsEnd, call.at)
	}
	if r.omission != nil {
		r.applyOmission()
		r.bed.steps = newStepLog(len(r.bed.hosts))
	}
	network := newLossyNetwork(r.bed, r.plan)
	if r.recordDatagrams {
		network.recordUntil(sim.Time(r.config.Span))
	}
	if r.plan.neverHeals { // The other checks are not written for such a run.
		r.bed.always, r.bed.histories = nil, nil
	}
	if len(r.bed.stable) == 0 {
		r.bed.beforeStep = nil
	}
	r.invariantErrors = make([]string, len(r.bed.always))
	r.outcome.series = r.bed.newSeries(r.plan)
	r.startAllHosts()

	r.scheduleActions()
	r.timeline.Add(r.faultsEnd, func() {
		network.endLosses()
		r.bed.crashPoints = nil
		if !r.plan.neverHeals {
			everyFault := func(harness.Target) bool { return true }
			r.timeline.End(everyFault)
			r.startAllHosts()
		}
	})
	goesOn := r.advance(r.faultsEnd, func() bool {
		goesOn := r.checkInvariants()
		if goesOn && r.checksEarly {
			r.recordEarlyResults()
		}
		return goesOn
	})
	if r.skipsSettle {
		return
	}
	if goesOn && !r.plan.neverHeals {
		r.checkLiveness()
	}
	// An operation may leave an invariant broken until its command arrives, so the next event checks it, if there is one.
	if !r.outcome.stopped && r.bed.unchecked {
		r.checkInvariants()
	}
	if !r.outcome.stopped && r.omission == nil {
		r.checkHistories()
	}
	r.outcome.converged = (r.outcome.looped || r.bed.Pending() == 0) && len(r.outcome.violations) == 0

	r.outcome.datagrams, r.outcome.lost, r.outcome.missed = network.sent, network.lost, network.missed()
	for _, s := range r.outcome.series {
		r.outcome.checks = append(r.outcome.checks, s.name)
	}
	for _, c := range r.bed.always {
		r.outcome.checks, r.outcome.invariants = append(r.outcome.checks, c.name), append(r.outcome.invariants, c.name)
	}
}

// startAllHosts starts each host that is down.
func (r *runner[M]) startAllHosts() {
	for _, h := range r.bed.hosts {
		r.bed.Start(h.id)
	}
}

// scheduleActions creates the timeline, with the actions that the test has scheduled itself and those of the plan.
func (r *runner[M]) scheduleActions() {
	r.timeline = harness.New(r.bed, r.bed.directives(), r.bed.hostNames())
	for _, call := range r.bed.scheduled {
		r.timeline.Add(call.at, func() {
			r.bed.unchecked = true
			r.bed.operations++
			call.do()
		})
	}
	for i := range r.plan.Steps {
		switch d := &r.plan.Steps[i]; {
		case isLoss(d): // lossyNetwork decides on it when the datagram is sent.
		case isCrashPoint(d):
			r.armCrashPoints(d)
		default:
			r.timeline.Direct(d)
		}
	}
}

// maxViolations bounds the violations that one run records, in case a check keeps failing with new words.
const maxViolations = 32

// violate records that a check failed with err, and reports whether the run continues. like has the name of the check,
// the evidence and the class, and remark follows the error in the message. A run that continues records each symptom
// only once.
func (r *runner[M]) violate(like violation, err error, remark string) (proceed bool) {
	for _, text := range failuresIn(err) {
		v := like
		v.text, v.message = text+remark, messageOf(text, r.bed.hostNames())
		v.masked = maskedMessage(text, r.bed.hostNames())
		rename(&v, r.renamings)
		if !r.record(&v) {
			return false
		}
	}
	return true
}

// record adds v to the outcome unless that has its symptom already, and reports whether the run continues.
func (r *runner[M]) record(v *violation) (proceed bool) {
	switch {
	case r.stopAt(v):
		r.outcome.stopWith(v)
		return false
	case slices.ContainsFunc(r.outcome.violations, v.sameSymptom):
	case len(r.outcome.violations) == maxViolations:
		r.outcome.overflowed = true
	default:
		r.outcome.violations = append(r.outcome.violations, v)
	}
	return true
}

// failuresIn returns the text of err, and those of the further errors that errors.Join has put on its later lines. Only
// the first line of a text counts for its symptom, so each of them needs a violation of its own.
func failuresIn(err error) []string {
	texts := []string{err.Error()}
	var joined interface{ Unwrap() []error }
	if !errors.As(err, &joined) {
		return texts
	}
	for _, part := range joined.Unwrap() {
		if part == nil {
			continue
		}
		for _, text := range failuresIn(part) {
			if strings.Contains(texts[0], "\n"+text) {
				texts = append(texts, text)
			}
		}
	}
	return texts
}

// advance runs the world up to a time, calling afterEvent after each event, and reports whether the run continues.
// Exceeding a limit of the simulator is a violation, unless the run has only been repeating itself.
func (r *runner[M]) advance(to sim.Time, afterEvent func() bool) bool {
	on, err := r.timeline.Advance(to, func() bool {
		if !r.bed.restartInterrupted() && !afterEvent() {
			return false
		}
		if r.bed.Events() == r.config.Events-r.config.Events/10 {
			r.nearLimit = r.bed.Now()
		}
		r.outcome.stopped = r.outcome.stopped || r.until != nil && r.until(r.bed)
		return !r.outcome.stopped
	})
	r.outcome.shortened = err != nil && r.mayEndAtLimit()
	if err != nil && !r.outcome.looped && !r.outcome.shortened {
		r.outcome.stopWith(builtinViolation(Limit, err.Error()+": raise Config.Events, or look for a runaway loop"))
	}
	return on
}

// mayEndAtLimit reports whether a run that has reached a limit owes nothing more: its faults are over, no check has a
// deadline, and its last events have come at most ten times as fast as the average, unlike those of a runaway loop.
func (r *runner[M]) mayEndAtLimit() bool {
	now := r.bed.Now()
	return r.bed.Events() >= r.config.Events && now > r.faultsEnd && len(r.outcome.series) == 0 &&
		now.Sub(r.nearLimit) > now.Sub(0)/100
}

// checkInvariants evaluates the checks that apply during faults too, and reports whether the run continues.
func (r *runner[M]) checkInvariants() bool {
	defer r.events.Add(1) // This runs after every event, and the count tells the watchdog that the run is not stuck.
	r.bed.unchecked = false
	for i, a := range r.bed.always {
		err := a.holds()
		if err == nil {
			continue
		}
		if alreadyRecorded := err.Error() != "" && err.Error() == r.invariantErrors[i]; alreadyRecorded {
			continue
		}
		r.invariantErrors[i] = err.Error()
		if !r.violate(violation{property: a.name, rung: evidence.Witness.String()}, err, "") {
			return false
		}
	}
	if err := r.bed.aliases.takeError(); err != nil {
		if !r.violate(violation{property: Aliasing, rung: evidence.Witness.String()}, err, "") {
			return false
		}
	}
	return r.skipsRead() || r.evalStable()
}

// checkLiveness runs the world after the faults have ended. Every Eventually check must become true within
// Config.Settle, and then stay true for as long again. The run ends early at a livelock.
func (r *runner[M]) checkLiveness() {
	end := r.faultsEnd.Add(2 * r.config.Settle)
	r.deadline = r.faultsEnd.Add(r.config.Settle)
	r.liveness, r.failures = make([]livenessState, len(r.bed.eventually)), make([]int, len(r.bed.eventually))
	r.outcome.liveness = r.liveness

	if goesOn := r.runChecked(r.deadline); !goesOn || r.omission != nil && r.check < len(r.bed.eventually) {
		return
	}
	if goesOn := r.reportMissedDeadlines(); !goesOn {
		return
	}
	r.pastDeadline = true // From here on, a check that fails is a violation at once.
	r.runChecked(end)
}

// reportMissedDeadlines records a violation for each Eventually check that still fails when its time is up. It reports
// whether the run continues.
func (r *runner[M]) reportMissedDeadlines() bool {
	for i := range r.liveness {
		if r.liveness[i].current != nil && !r.violateLiveness(i, evidence.Deadline) {
			return false
		}
	}
	return true
}

// violateLiveness records that the i-th Eventually check fails now, at or after the deadline. It reports whether the
// run continues.
func (r *runner[M]) violateLiveness(i int, rung evidence.Rung) bool {
	l := &r.liveness[i]
	v := violation{property: r.bed.eventually[i].name, rung: rung.String(), check: i}
	// What holds just after the faults may only not have felt them yet. A check that flaps, however, is one bug whether
	// or not the deadline finds it failing.
	if rung == evidence.Closure || l.heldAt > r.deadline.Add(-r.config.Settle/2) {
		v.class = relapse
	}
	remark := ": the check had passed, then failed again without a fault"
	if rung == evidence.Deadline {
		remark = fmt.Sprintf(", %s after the last fault had ended", r.config.Settle)
	}
	l.violated, l.reported = true, l.current.Error()
	return r.violate(v, l.current, remark)
}

// runChecked runs the world up to a time, evaluating all checks and looking for a cycle after each event. It
// reports whether the run continues.
func (r *runner[M]) runChecked(to sim.Time) bool {
	if !r.evalEventually() {
		return false
	}
	return r.advance(to, func() bool { return r.checkInvariants() && r.evalEventually() && r.checkForCycle() })
}

// evalEventually evaluates each Eventually check and records the result. Before the deadline, a failed check is only
// counted. After the deadline it is a violation, and so is each further error. evalEventually reports whether the run
// continues.
func (r *runner[M]) evalEventually() bool {
	for i, s := range r.bed.eventually {
		l := &r.liveness[i]
		held := l.current == nil
		l.current = s.holds()
		if held || l.current == nil {
			l.heldAt = r.bed.Now()
		}
		r.recordResult(i, l.current)
		if l.current == nil {
			continue
		}
		l.failedAt, r.lastFailure = r.bed.Now(), r.bed.Events()
		r.failures[i]++
		text := l.noteFailure(r.failures[i])
		if !r.pastDeadline || !held && text == l.reported {
			continue
		}
		rung := evidence.Deadline
		if held || l.heldAt > r.deadline {
			rung = evidence.Closure
		}
		if !r.violateLiveness(i, rung) {
			return false
		}
	}
	return true
}

// noteFailure records the current error, which is the n-th, and returns its text.
func (l *livenessState) noteFailure(n int) string {
	now := streak{l.current, l.current.Error(), n}
	if last := len(l.errors) - 1; last >= 0 && l.errors[last].text == now.text {
		l.errors[last] = now
	} else {
		l.errors = append(l.errors, now)
	}
	return now.text
}
