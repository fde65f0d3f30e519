package simtest

import (
	"fmt"
	"runtime/debug"
	"sync/atomic"

	"gyre/harness"
	"gyre/harness/evidence"
	"gyre/sim"
)

// violation says why a run failed.
type violation struct {
	property string
	// kind of evidence: witness, lasso, closure, deadline; empty if the property is not a check
	rung  string
	text  string
	stack string // only of a panic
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
	violation *violation
	digest    uint64
	// hash of the final state, if the run passed; it reveals nondeterminism that no message shows
	state     uint64
	events    uint64
	at        sim.Time
	converged bool // nothing can change any more
	looped    bool // the state recurred, so the run ended early
}

// same reports whether two runs of a plan were the same.
func (o *outcome) same(as *outcome) bool { return o.digest == as.digest && o.state == as.state }

// runInline builds a world and runs a plan (a schedule of faults and operations) in the calling goroutine, turning a
// panic into a violation. It counts finished events in the given counter, so that a watchdog can detect a hang. If
// watch is not nil, it is called before the run, and the function that it returns is called afterwards.
func runInline[M sim.Canonical](c *Config, p *Plan, build func(*Bed[M]), watch func(*Bed[M]) func(),
	events *atomic.Uint64) (o *outcome) {
	b := newBed[M](c, p)
	r := &runner[M]{c: c, bed: b, plan: p, o: &outcome{}, events: events}
	defer func() {
		if v := recover(); v != nil {
			r.o.violation = panicViolation(v)
		}
		o = r.o
		o.digest, o.events, o.at = b.Digest(), b.Events(), b.Now()
	}()
	b.populate(c, build)
	if watch != nil {
		defer watch(b)()
	}
	r.run()
	if r.o.violation == nil {
		r.o.state = b.State()
	}
	return r.o
}

// panicViolation turns a recovered value into a violation.
func panicViolation(v any) *violation {
	text := fmt.Sprint(v)
	if f, ok := v.(sim.Fault); ok {
		text = f.Text
	}
	return &violation{Panic, "", text, string(debug.Stack())}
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
	c        *Config
	bed      *Bed[M]
	plan     *Plan
	o        *outcome
	loop     harness.Loop
	timeline *harness.Timeline[*Bed[M]]

	events *atomic.Uint64

	pastDeadline bool    // Settle is over: every Eventually must hold from now on
	current      []error // per Eventually: its error after the latest event; nil if it holds
	failures     []int   // per Eventually: the number of events after which it failed
	lastError    []error // per Eventually: its most recent error
}

// run starts all hosts and executes the plan, checking the invariants after every event. It then ends all faults,
// restarts the hosts that are down, and checks liveness.
func (r *runner[M]) run() {
	for _, h := range r.bed.hosts {
		r.bed.Start(h.id)
	}
	r.timeline = harness.New(r.bed, r.bed.directives(), r.bed.hostNames())
	end := sim.Time(0)
	// Add the actions that the test scheduled itself, then the plan's. The variable end tracks the last of them.
	for _, a := range r.bed.scheduled {
		r.timeline.Add(a.at, a.do)
		end = max(end, a.at)
	}
	for i := range r.plan.Steps {
		end = max(end, r.timeline.Direct(&r.plan.Steps[i]))
	}
	r.timeline.Add(end, func() {
		r.timeline.End(func(harness.Target) bool { return true })
		for _, h := range r.bed.hosts {
			r.bed.Start(h.id)
		}
	})
	if r.advance(end, r.checkInvariants) && len(r.bed.eventually) > 0 {
		r.checkLiveness()
	}
}

// advance runs the world up to a time, calling afterEvent after each event, and reports whether the run continues.
// Exceeding a limit of the simulator is a violation.
func (r *runner[M]) advance(to sim.Time, afterEvent func() bool) bool {
	on, err := r.timeline.Advance(to, afterEvent)
	if err != nil {
		r.o.violation = &violation{Limit, "", err.Error() + ": raise Config.Events, or look for a runaway loop", ""}
	}
	return on
}

// checkInvariants evaluates each Always check, records the first failure, and reports whether all hold.
func (r *runner[M]) checkInvariants() bool {
	defer r.events.Add(1)
	for _, a := range r.bed.always {
		if err := a.holds(); err != nil {
			r.o.violation = &violation{a.name, evidence.Witness.String(), err.Error(), ""}
			return false
		}
	}
	return true
}

// checkLiveness runs the world after the faults have ended. Every Eventually check must become true within
// Config.Settle, and then stay true for as long again. The run ends early if its state recurs.
func (r *runner[M]) checkLiveness() {
	quiet := r.bed.Now()
	n := len(r.bed.eventually)
	r.current, r.lastError, r.failures = make([]error, n), make([]error, n), make([]int, n)
	due, end := quiet.Add(r.c.Settle), quiet.Add(2*r.c.Settle)
	// The result is false if the verdict is known already.
	if !r.runChecked(due) {
		return
	}
	for i, err := range r.current {
		if err != nil {
			r.o.violation = &violation{r.bed.eventually[i].name, evidence.Deadline.String(), fmt.Sprintf(
				"%v, %s after the last fault had ended", err, r.c.Settle), ""}
			return
		}
	}
	r.pastDeadline = true
	if r.runChecked(end) {
		// The world has converged if no events are pending.
		r.o.converged = r.bed.Pending() == 0
	}
}

// runChecked runs the world up to a time, evaluating all checks and looking for a cycle after each event. It
// reports whether the run continues.
func (r *runner[M]) runChecked(to sim.Time) bool {
	r.evalEventually()
	return r.advance(to, func() bool { return r.checkInvariants() && r.evalEventually() && r.checkForCycle() })
}

// evalEventually evaluates each Eventually check and records the result. Before the deadline, a failed check is only
// counted. After the deadline it is recorded as a violation, and evalEventually returns false.
func (r *runner[M]) evalEventually() bool {
	for i, s := range r.bed.eventually {
		r.current[i] = s.holds()
		if r.current[i] == nil {
			continue
		}
		r.failures[i]++
		r.lastError[i] = r.current[i]
		if r.pastDeadline {
			text := fmt.Sprintf("%v: the check had passed, then failed again without a fault", r.current[i])
			r.o.violation = &violation{s.name, evidence.Closure.String(), text, ""}
			return false
		}
	}
	return true
}

// checkForCycle reports whether the run should continue. If the world returns to an earlier state with no random
// choice in between, it will repeat forever (a lasso), so the result is known: a livelock if an Eventually check
// fails anywhere in the cycle, and convergence otherwise. Only the second repetition counts, to allow for checks
// that keep state.
func (r *runner[M]) checkForCycle() bool {
	here := harness.Mark{At: r.bed.Now(), Events: r.bed.Events(), Draws: r.bed.Draws(), Counts: r.failures}
	// The state has not been proven to repeat.
	if !r.loop.Closed(r.bed.State(), here) {
		return true
	}
	r.o.looped = true
	if r.bed.canonCheck != nil {
		return true // keep running, to check that the state fingerprints are complete
	}
	// Again marks the start of the last cycle. Count the events and failed checks since then.
	events := int(here.Events - r.loop.Again.Events)
	for i, s := range r.bed.eventually {
		failed := r.failures[i] - r.loop.Again.Counts[i]
		if failed == 0 {
			continue
		}
		how := "repeatedly"
		if failed == events {
			how = "forever"
		}
		r.o.violation = &violation{s.name, evidence.Lasso.String(), fmt.Sprintf(
			"%v, %s: livelock: from %s on the same state recurs every %s (%s), with no randomness or external input",
			r.lastError[i], how, r.loop.From.At, r.loop.Period, plural(events, "event")), ""}
		return false
	}
	r.o.converged = true
	return false
}
