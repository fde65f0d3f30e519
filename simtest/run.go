package simtest

import (
	"fmt"
	"runtime/debug"
	"slices"
	"sync/atomic"

	"gyre/harness"
	"gyre/harness/evidence"
	"gyre/internal/cli"
	"gyre/sim"
)

// violation says why a run failed.
type violation struct {
	property string
	// kind of evidence: witness, lasso, closure, deadline; empty if the property is not a check
	rung  string
	text  string
	stack string // only of a panic
	// symptom is what two violations have in common if they may be the same bug: the property and, for a check or a
	// panic, the message without its data.
	symptom string
}

// builtinViolation returns a violation of a property whose message does not help to tell bugs apart.
func builtinViolation(property, text string) *violation {
	return &violation{property: property, text: text, symptom: property}
}

// Properties that Test checks by itself.
const (
	Panic       = "panic"       // a node, an operation or a check panicked, or the simulator refused a call
	Determinism = "determinism" // two runs of one plan differ
	Stuck       = "stuck"       // a step did not end within Config.Patience
	Incomplete  = "canon"       // Canon omits what a node depends on, so a state that comes back proves nothing
	Limit       = "limit"       // the run had more events than Config.Events, or exceeded a limit of the simulator
)

// outcome is the result of one run of a plan.
type outcome struct {
	violations []*violation // in the order in which they occurred, one for each symptom
	stopped    bool         // the last violation ended the run before all checks had their verdicts
	digest     uint64
	// hash of the final state, unless the run was stopped; it reveals nondeterminism that no message shows
	state     uint64
	events    uint64
	at        sim.Time
	converged bool // nothing can change any more
	looped    bool // the state recurred, so the run ended early

	checks    []string       // the names of the world's checks
	missed    []string       // the lose directives whose datagram was never sent
	lost      []datagramKind // what the other lose directives lost
	datagrams []datagram     // only with runOptions.recordDatagrams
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
}

// runInline builds a world and runs a plan (a schedule of faults and operations) in the calling goroutine, turning a
// panic into a violation. It counts finished events in the given counter, so that a watchdog can detect a hang.
func runInline[M sim.Canonical](s *subject[M], p *Plan, options runOptions[M], events *atomic.Uint64) (o *outcome) {
	b := newBed[M](s.config, p)
	o = &outcome{}
	r := &runner[M]{runOptions: options, config: s.config, bed: b, plan: p, outcome: o, events: events}
	defer func() {
		if v := recover(); v != nil {
			o.stopWith(panicViolation(v, b.hostNames()))
		}
		o.digest, o.events, o.at = b.Digest(), b.Events(), b.Now()
	}()
	b.populate(s.config, s.build)
	if options.watch != nil {
		stopWatching := options.watch(b)
		defer stopWatching()
	}
	r.run()
	if !o.stopped {
		o.state = b.State()
	}
	return o
}

// panicViolation turns a recovered value into a violation. It must be called by the deferred function that recovered
// the value, while the stack still shows where the panic happened.
func panicViolation(v any, hosts []string) *violation {
	text := fmt.Sprint(v)
	if f, ok := v.(sim.Fault); ok {
		text = f.Text
	}
	symptom := fmt.Sprintf("%s in %s: %s", Panic, panickingFunction(), withoutData(text, hosts))
	return &violation{property: Panic, text: text, stack: string(debug.Stack()), symptom: symptom}
}

// newBed makes an empty world for a plan.
func newBed[M sim.Canonical](c *Config, p *Plan) *Bed[M] {
	b := &Bed[M]{Seed: p.Seed}
	link := c.Link
	link.Jitter = max(link.Jitter, p.Jitter)
	b.World = sim.New[M](sim.Config{Seed: p.Seed, Names: b, Events: c.Events, Shuffle: p.Shuffle, Link: link})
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

	pastDeadline bool    // Settle is over: every Eventually must hold from now on
	current      []error // per Eventually: its error after the latest event; nil if it holds
	failures     []int   // per Eventually: the number of events after which it failed
	lastError    []error // per Eventually: its most recent error
	violated     []bool  // per Eventually: it has its verdict
}

// run starts all hosts and executes the plan, checking the invariants after every event. After the plan's last action
// it ends all faults, and checks liveness.
func (r *runner[M]) run() {
	network := newLossyNetwork(r.bed, r.plan)
	if r.recordDatagrams {
		network.recordUntil(sim.Time(r.config.Span))
	}
	r.invariantErrors = make([]string, len(r.bed.always))
	r.startAllHosts()

	end := r.scheduleActions()
	r.timeline.Add(end, func() {
		network.endLosses()
		everyFault := func(harness.Target) bool { return true }
		r.timeline.End(everyFault)
		r.startAllHosts()
	})
	goesOn := r.advance(end, r.checkInvariants)
	if goesOn && len(r.bed.eventually) > 0 {
		r.checkLiveness()
	}

	r.outcome.datagrams, r.outcome.lost, r.outcome.missed = network.sent, network.lost, network.missed()
	for _, c := range slices.Concat(r.bed.always, r.bed.eventually) {
		r.outcome.checks = append(r.outcome.checks, c.name)
	}
}

// startAllHosts starts each host that is down.
func (r *runner[M]) startAllHosts() {
	for _, h := range r.bed.hosts {
		r.bed.Start(h.id)
	}
}

// scheduleActions creates the timeline, with the actions that the test has scheduled itself and those of the plan. It
// returns the time at which the last of them ends.
func (r *runner[M]) scheduleActions() (end sim.Time) {
	r.timeline = harness.New(r.bed, r.bed.directives(), r.bed.hostNames())
	for _, call := range r.bed.scheduled {
		r.timeline.Add(call.at, call.do)
		end = max(end, call.at)
	}
	for i := range r.plan.Steps {
		// The loss of a datagram is no timed action: lossyNetwork decides on it when the datagram is sent.
		if d := &r.plan.Steps[i]; !isLoss(d) {
			r.timeline.Direct(d)
		}
	}
	return max(end, r.plan.end())
}

// maxViolations bounds the violations that one run records, in case a check keeps failing with new words.
const maxViolations = 32

// violate records that the named check failed with err, and reports whether the run continues. kind is the evidence for
// the failure, such as a missed deadline, and remark follows the error in the message. A run that continues records
// each symptom only once.
func (r *runner[M]) violate(name string, kind evidence.Rung, err error, remark string) (proceed bool) {
	v := &violation{
		property: name, rung: kind.String(), text: err.Error() + remark,
		symptom: name + ": " + withoutData(err.Error(), r.bed.hostNames()),
	}
	if r.stopAt(v) {
		r.outcome.stopWith(v)
		return false
	}
	repeated := slices.ContainsFunc(r.outcome.violations, func(old *violation) bool { return old.symptom == v.symptom })
	if !repeated && len(r.outcome.violations) < maxViolations {
		r.outcome.violations = append(r.outcome.violations, v)
	}
	return true
}

// advance runs the world up to a time, calling afterEvent after each event, and reports whether the run continues.
// Exceeding a limit of the simulator is a violation.
func (r *runner[M]) advance(to sim.Time, afterEvent func() bool) bool {
	on, err := r.timeline.Advance(to, afterEvent)
	if err != nil {
		r.outcome.stopWith(builtinViolation(Limit, err.Error()+": raise Config.Events, or look for a runaway loop"))
	}
	return on
}

// checkInvariants evaluates each Always check, records its failure, and reports whether the run continues.
func (r *runner[M]) checkInvariants() bool {
	defer r.events.Add(1) // This runs after every event, and the count tells the watchdog that the run is not stuck.
	for i, a := range r.bed.always {
		err := a.holds()
		if err == nil {
			continue
		}
		if alreadyRecorded := err.Error() != "" && err.Error() == r.invariantErrors[i]; alreadyRecorded {
			continue
		}
		r.invariantErrors[i] = err.Error()
		if !r.violate(a.name, evidence.Witness, err, "") {
			return false
		}
	}
	return true
}

// checkLiveness runs the world after the faults have ended. Every Eventually check must become true within
// Config.Settle, and then stay true for as long again. The run ends early if its state recurs.
func (r *runner[M]) checkLiveness() {
	faultsEnd := r.bed.Now()
	deadline, end := faultsEnd.Add(r.config.Settle), faultsEnd.Add(2*r.config.Settle)
	n := len(r.bed.eventually)
	r.current, r.lastError = make([]error, n), make([]error, n)
	r.failures, r.violated = make([]int, n), make([]bool, n)

	if goesOn := r.runChecked(deadline); !goesOn {
		return
	}
	if goesOn := r.reportMissedDeadlines(); !goesOn {
		return
	}
	r.pastDeadline = true // From here on, a check that fails is a violation at once.
	if reachedEnd := r.runChecked(end); reachedEnd {
		r.outcome.converged = r.bed.Pending() == 0 && len(r.outcome.violations) == 0
	}
}

// reportMissedDeadlines records a violation for each Eventually check that still fails when its time is up. It reports
// whether the run continues.
func (r *runner[M]) reportMissedDeadlines() bool {
	remark := fmt.Sprintf(", %s after the last fault had ended", r.config.Settle)
	for i, err := range r.current {
		r.violated[i] = err != nil
		if err == nil {
			continue
		}
		if goesOn := r.violate(r.bed.eventually[i].name, evidence.Deadline, err, remark); !goesOn {
			return false
		}
	}
	return true
}

// runChecked runs the world up to a time, evaluating all checks and looking for a cycle after each event. It
// reports whether the run continues.
func (r *runner[M]) runChecked(to sim.Time) bool {
	r.evalEventually()
	return r.advance(to, func() bool { return r.checkInvariants() && r.evalEventually() && r.checkForCycle() })
}

// evalEventually evaluates each Eventually check and records the result. Before the deadline, a failed check is only
// counted. After the deadline it is a violation. evalEventually reports whether the run continues.
func (r *runner[M]) evalEventually() bool {
	for i, s := range r.bed.eventually {
		r.current[i] = s.holds()
		if r.current[i] == nil {
			continue
		}
		r.failures[i]++
		r.lastError[i] = r.current[i]
		if !r.pastDeadline || r.violated[i] {
			continue
		}
		r.violated[i] = true
		if !r.violate(s.name, evidence.Closure, r.current[i], ": the check had passed, then failed again without a fault") {
			return false
		}
	}
	return true
}

// checkForCycle ends the run early if it has entered an endless cycle, and reports whether the run continues. A world
// that returns to an earlier state with no random choice in between will repeat forever (a lasso), so the result is
// known: a livelock if an Eventually check fails anywhere in the cycle, and convergence otherwise. The checks are
// judged in the second round of the cycle, because one that keeps state of its own may behave differently in the first.
func (r *runner[M]) checkForCycle() bool {
	here := harness.Mark{At: r.bed.Now(), Events: r.bed.Events(), Draws: r.bed.Draws(), Counts: r.failures}
	if provenToRepeat := r.loop.Closed(r.bed.State(), here); !provenToRepeat {
		return true
	}
	r.outcome.looped = true
	if r.bed.canonCheck != nil {
		return true // This run exists to check that the state fingerprints are complete, and must go on for that.
	}
	r.judgeCycle(here)
	return false
}

// judgeCycle records the result of a run that repeats forever, and has just completed a cycle at here. Each Eventually
// check that failed during that cycle is a livelock. A run without any violation has converged.
func (r *runner[M]) judgeCycle(here harness.Mark) {
	cycleStart := r.loop.Again
	events := int(here.Events - cycleStart.Events)
	for i, liveness := range r.bed.eventually {
		failed := r.failures[i] - cycleStart.Counts[i] // after how many of those events the check failed
		if failed == 0 || r.violated[i] {
			continue
		}
		how := "repeatedly"
		if failed == events {
			how = "forever"
		}
		remark := fmt.Sprintf(
			", %s: livelock: from %s on the same state recurs every %s (%s), with no randomness or external input",
			how, r.loop.From.At, r.loop.Period, cli.Plural(events, "event"))
		if goesOn := r.violate(liveness.name, evidence.Lasso, r.lastError[i], remark); !goesOn {
			return
		}
	}
	r.outcome.converged = len(r.outcome.violations) == 0
}
