package router

import (
	"math/bits"
	"slices"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// Every so many successes and backoffs the window is looked at (controller/command/rate_limiter.go, HEAD).
const windowCheck = 10

// limiter is the adaptive control limiter: a window on the operations under way. Every tenth success grows it by
// 2 % (at least 1) if more than 9 of 10 recent outcomes were successes; every tenth backoff shrinks it by 10 %
// (at least 1) if fewer were. It implements hosting.Limiter.
//
// Before ziti#3636 (46cd641c7, v2.0.0-pre3) every tenth success grew it by 1, whatever else happened, and every backoff
// set it to ten less than the position its slot had in the window when it was taken, if that was less (B49).
type limiter struct {
	r         *Router
	min, max  int64
	window    int64
	held      []heldSlot // ascending by slot, hence by age
	last      hosting.Slot
	successes uint64
	backoffs  uint64
	recent    sample
	sweeping  bool // the sweep timer is armed
	waiting   []waiting
	answer    *model.Msg   // to a create, while the registry takes it
	turn      sim.Duration // in a crowd: after how long a refused create is repeated; 0 is unknown
}

// waiting is a ticker that has nothing to do until the limiter has room.
type waiting struct {
	timer sim.TimerID
	boot  sim.Time
	every sim.Duration
}

type heldSlot struct {
	slot hosting.Slot
	at   sim.Time
	nth  int64 // how many were held when it was taken, itself included
}

func newLimiter(r *Router) limiter {
	high := r.p.WindowMax
	low := min(max(r.p.WindowMin, r.prof.windowMin), high)
	return limiter{r: r, min: low, max: high, window: high, recent: sample{chance: r.stream("limiter")}}
}

// Full implements hosting.Limiter.
func (l *limiter) Full() bool { return int64(len(l.held)) >= l.window }

// Acquire implements hosting.Limiter.
func (l *limiter) Acquire() hosting.Slot {
	if l.Full() {
		return 0
	}
	l.last++
	l.held = append(l.held, heldSlot{l.last, l.r.now, int64(len(l.held)) + 1})
	if !l.sweeping {
		l.armSweep()
	}
	return l.last
}

// letIn arms the timers of those who wait for room, if there is some at the end of a step.
func (l *limiter) letIn() {
	if l.Full() {
		return
	}
	for _, w := range l.waiting {
		l.r.armAt(w.timer, core.NextTick(w.boot, l.r.now-1, w.every)) // the tick of this instant is still to come
	}
	l.waiting = l.waiting[:0]
}

// Load tells how much the router has to do, for pictures of a run.
func (r *Router) Load(tell func(what string, n int64)) {
	tell("requests at once", r.lim.window)
	tell("requests under way", int64(len(r.lim.held)))
	tell("jobs in the queue", r.pool.waiting())
	tell("policies as of log index", int64(r.model.index))
}

// Success implements hosting.Limiter.
func (l *limiter) Success(s hosting.Slot) {
	h, ok := l.end(s)
	if !ok {
		return
	}
	l.repeat(h, false)
	l.learn(true)
	if l.window >= l.max {
		return
	}
	l.successes++
	if l.r.prof.backsOffByPosition {
		if l.successes%windowCheck == 0 {
			l.resize(l.window + 1)
		}
		return
	}
	if l.successes%windowCheck == 0 && l.recent.compare() > 0 {
		l.resize(min(max(l.window*102/100, l.window+1), l.max))
	}
}

// Backoff implements hosting.Limiter.
func (l *limiter) Backoff(s hosting.Slot) {
	h, ok := l.end(s)
	if !ok {
		return
	}
	l.repeat(h, true)
	l.backOff(h.nth)
}

func (l *limiter) backOff(nth int64) {
	l.learn(false)
	if l.window <= l.min {
		return
	}
	if l.r.prof.backsOffByPosition {
		if to := max(nth-windowCheck, l.min); to < l.window {
			l.resize(to)
		}
		return
	}
	l.backoffs++
	if l.backoffs%windowCheck == 0 && l.recent.compare() < 0 {
		l.resize(max(min(l.window*9/10, l.window-1), l.min))
	}
}

// learn remembers an outcome. Only today's limiter looks at more than the last.
func (l *limiter) learn(good bool) {
	if !l.r.prof.backsOffByPosition {
		l.recent.add(l.r.now, good)
	}
}

// Failed implements hosting.Limiter: the slot is free again and nothing is learned.
func (l *limiter) Failed(s hosting.Slot) { l.end(s) }

// end frees a slot. It returns false if the slot was free.
func (l *limiter) end(s hosting.Slot) (was heldSlot, ok bool) {
	i, ok := slices.BinarySearchFunc(l.held, s, func(h heldSlot, s hosting.Slot) int {
		return int(int64(h.slot) - int64(s))
	})
	if ok {
		was = l.held[i]
		l.held = slices.Delete(l.held, i, i+1)
	}
	return was, ok
}

func (l *limiter) resize(window int64) {
	l.window = window
	l.r.out.Note(model.Msg{Kind: model.NoteWindow, N: uint16(window), Aux: uint64(len(l.held))})
}

// armSweep arms the timer of the sweep for the first tick at which the oldest slot is too old. Upstream ticks every
// SlotSweep; ticks at which nothing can happen are left out.
func (l *limiter) armSweep() {
	l.sweeping = len(l.held) > 0
	if l.sweeping {
		r := l.r
		r.armAt(timerSweep, tickAfter(r.start, r.p.SlotSweep, l.held[0].at.Add(r.p.SlotAge)))
	}
}

// sweep frees every slot older than SlotAge, as by backoff.
func (l *limiter) sweep() {
	for len(l.held) > 0 && l.r.now.Sub(l.held[0].at) > l.r.p.SlotAge {
		l.Backoff(l.held[0].slot)
	}
	l.armSweep()
}

// Canon visits the limiter. The counters matter only by how far they are from the next check.
func (l *limiter) Canon(c *sim.Canon) {
	c.Int("window", l.window)
	c.Int("successes", int64(l.successes%windowCheck))
	c.Int("backoffs", int64(l.backoffs%windowCheck))
	l.recent.Canon(c)
	c.Flag("sweeping", l.sweeping)
	if len(l.waiting) > 0 {
		c.Int("waiting", int64(len(l.waiting)))
	}
	c.Int("held", int64(len(l.held)))
	for _, h := range l.held {
		c.Count("", uint64(h.slot), uint64(l.last))
		c.When("", h.at)
		if l.r.prof.backsOffByPosition {
			c.Int("", h.nth)
		}
	}
}

// sampleMax is how many outcomes the limiter remembers, and sampleLife how long it does on average
// (controller/command/rate_limiter.go, HEAD).
const (
	sampleMax  = 128
	sampleLife = 2 * sim.Second
)

// sample has some of the latest outcomes, as an exponentially decaying reservoir of go-metrics with alpha 0.5 does:
// each has a life of random length, and a new one takes the place of the one whose life ends first.
type sample struct {
	chance   sim.Stream
	outcomes model.Heap[outcome]
	good     int64  // successes among them
	chances  uint64 // how often the result of compare was chance
}

type outcome struct {
	until sim.Time
	place uint8 // in the reservoir
	good  bool
}

// Before orders outcomes by the end of their lives.
func (o outcome) Before(p outcome) bool {
	return o.until < p.until || o.until == p.until && o.place < p.place
}

// add takes an outcome.
func (s *sample) add(now sim.Time, good bool) {
	o := outcome{now.Add(exponential(&s.chance, sampleLife)), uint8(len(s.outcomes)), good}
	if good {
		s.good++
	}
	if len(s.outcomes) == sampleMax {
		first := s.outcomes.Pop()
		o.place = first.place
		if first.good {
			s.good--
		}
	}
	s.outcomes.Push(o)
}

// compare returns a number with the sign of (mean - 9/10), where 9/10 is the threshold of success.
func (s *sample) compare() int64 {
	size := int64(len(s.outcomes))
	if size == sampleMax && s.good > 0 && s.good < size {
		s.chances++
	}
	return s.good*10 - size*9
}

// exponential draws a span from the exponential distribution. Its logarithm to base 2 is right to 1 %.
func exponential(chance *sim.Stream, mean sim.Duration) sim.Duration {
	const (
		one = 1 << 20
		ln2 = one * 693147 / 1_000_000
	)
	n := chance.Next() | 1
	zeros := bits.LeadingZeros64(n)
	f := int64(n << zeros << 1 >> 44)    // of the number between 1 and 2 that is left, what follows the point
	log := f + f*(one-f)/one*34/100      // of that number
	halvings := int64(zeros+1)*one - log // that make the number out of 2^64
	return mean * sim.Duration(halvings*ln2/one) / one
}

// Canon visits what the next look at the sample depends on. The lives of the outcomes are chance, so that a loop in
// which they mattered is no proof.
func (s *sample) Canon(c *sim.Canon) {
	c.Int("sample", int64(len(s.outcomes)))
	c.Int("", s.good)
	c.Int("", int64(s.chances))
}
