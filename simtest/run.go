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
	rung     string // strength of the proof: witness, lasso, closure, deadline; empty if the property is not a check
	text     string
	stack    string // only of a panic
}

// Properties that Test checks by itself.
const (
	Panic       = "panic"       // a node, an operation or a check panicked, or the simulator refused a call
	Determinism = "determinism" // two runs of one plan differ
	Stuck       = "stuck"       // a step did not end within Config.Patience
	Incomplete  = "canon"       // Canon leaves out what a node depends on, so a state that comes back proves nothing
	Limit       = "limit"       // the run had more events than Config.Events, or exceeded a limit of the simulator
)

// outcome is the result of playing a plan.
type outcome struct {
	violation *violation
	digest    uint64
	state     uint64 // in the end, unless there is a violation: it shows chance that no message has shown yet
	events    uint64
	at        sim.Time
	resting   bool // nothing can change any more
	looped    bool // the state came back, so that the rest is known
}

// same reports whether two runs of a plan were the same.
func (o *outcome) same(as *outcome) bool { return o.digest == as.digest && o.state == as.state }

// playHere plays a plan in this goroutine, and counts the finished events.
func playHere[M sim.Canonical](c *Config, p *Plan, build func(*Bed[M]), watch func(*Bed[M]) func(),
	events *atomic.Uint64) (o *outcome) {
	b := newBed[M](c, p)
	r := &player[M]{c: c, bed: b, plan: p, o: &outcome{}, events: events}
	defer func() {
		if v := recover(); v != nil {
			r.o.violation = panicked(v)
		}
		o = r.o
		o.digest, o.events, o.at = b.Digest(), b.Events(), b.Now()
	}()
	b.raise(c, build)
	if watch != nil {
		defer watch(b)()
	}
	r.run()
	if r.o.violation == nil {
		r.o.state = b.State()
	}
	return r.o
}

// panicked turns a recovered value into a violation.
func panicked(v any) *violation {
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

// player plays one plan once.
type player[M sim.Canonical] struct {
	c    *Config
	bed  *Bed[M]
	plan *Plan
	o    *outcome
	loop harness.Loop
	line *harness.Timeline[*Bed[M]]

	events *atomic.Uint64

	due    bool    // Settle is over: every Eventually must hold from now on
	wrong  []error // by Eventually: its error after the latest event; nil if it holds
	times  []int   // by Eventually: number of events after which it did not hold
	latest []error // by Eventually: its last error
}

// run plays the plan, ends every fault, and lets the world settle.
func (r *player[M]) run() {
	for _, h := range r.bed.hosts {
		r.bed.Start(h.id)
	}
	r.line = harness.New(r.bed, r.bed.rows(), r.bed.cast())
	end := sim.Time(0)
	for _, a := range r.bed.fixed {
		r.line.Add(a.at, a.do)
		end = max(end, a.at)
	}
	for i := range r.plan.Steps {
		end = max(end, r.line.Direct(&r.plan.Steps[i]))
	}
	r.line.Add(end, func() {
		r.line.End(func(harness.Target) bool { return true })
		for _, h := range r.bed.hosts {
			r.bed.Start(h.id)
		}
	})
	if r.advance(end, r.safe) && len(r.bed.soon) > 0 {
		r.settle()
	}
}

// advance runs the world up to a time and calls look after each event. It reports whether the run goes on.
func (r *player[M]) advance(to sim.Time, look func() bool) bool {
	on, err := r.line.Advance(to, look)
	if err != nil {
		r.o.violation = &violation{Limit, "", err.Error() + ": allow more with Config.Events, or find what runs away", ""}
	}
	return on
}

// safe evaluates each Always.
func (r *player[M]) safe() bool {
	defer r.events.Add(1)
	for _, a := range r.bed.always {
		if err := a.holds(); err != nil {
			r.o.violation = &violation{a.name, evidence.Witness.String(), err.Error(), ""}
			return false
		}
	}
	return true
}

// settle lets the world settle and judges it. Within Settle every Eventually must become true, and it must stay true
// for as long again. The run ends early if nothing can change any more.
func (r *player[M]) settle() {
	quiet := r.bed.Now()
	n := len(r.bed.soon)
	r.wrong, r.latest, r.times = make([]error, n), make([]error, n), make([]int, n)
	due, end := quiet.Add(r.c.Settle), quiet.Add(2*r.c.Settle)
	if !r.judge(due) {
		return
	}
	for i, err := range r.wrong {
		if err != nil {
			r.o.violation = &violation{r.bed.soon[i].name, evidence.Deadline.String(), fmt.Sprintf(
				"%v, %s after the last fault had ended", err, r.c.Settle), ""}
			return
		}
	}
	r.due = true
	if r.judge(end) {
		r.o.resting = r.bed.Pending() == 0
	}
}

// judge runs the world up to a time and evaluates all checks after each event. It reports whether the run goes on.
func (r *player[M]) judge(to sim.Time) bool {
	r.look()
	return r.advance(to, func() bool { return r.safe() && r.look() && r.around() })
}

// look evaluates each Eventually.
func (r *player[M]) look() bool {
	for i, s := range r.bed.soon {
		r.wrong[i] = s.holds()
		if r.wrong[i] == nil {
			continue
		}
		r.times[i]++
		r.latest[i] = r.wrong[i]
		if r.due {
			text := fmt.Sprintf("%v: it was right, and went wrong by itself", r.wrong[i])
			r.o.violation = &violation{s.name, evidence.Closure.String(), text, ""}
			return false
		}
	}
	return true
}

// around reports false if the world repeats itself: it was in the same state before, and nothing since then was random.
// Then it does so for ever, and the result is known. To allow for checks that have a memory, only the second repetition
// counts.
func (r *player[M]) around() bool {
	here := harness.Mark{At: r.bed.Now(), Events: r.bed.Events(), Draws: r.bed.Draws(), Counts: r.times}
	if !r.loop.Closed(r.bed.State(), here) {
		return true
	}
	r.o.looped = true
	if r.bed.steps != nil {
		return true // it shall be seen whether that is true
	}
	events := int(here.Events - r.loop.Again.Events)
	for i, s := range r.bed.soon {
		wrong := r.times[i] - r.loop.Again.Counts[i]
		if wrong == 0 {
			continue
		}
		how := "again and again"
		if wrong == events {
			how = "for ever"
		}
		r.o.violation = &violation{s.name, evidence.Lasso.String(), fmt.Sprintf(
			"%v, %s: the state of %s comes back every %s (%s), with no draw and nothing from outside in between",
			r.latest[i], how, r.loop.From.At, r.loop.Period, count(events, "event")), ""}
		return false
	}
	r.o.resting = true
	return false
}
