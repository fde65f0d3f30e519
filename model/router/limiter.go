package router

import (
	"math/bits"
	"slices"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// adjustEvery is the number of successes, or of backoffs, between adjustments of the window
// (controller/command/rate_limiter.go, HEAD).
const adjustEvery = 10

// limiter is the adaptive control limiter: a window on the operations under way. Every tenth success grows it by
// 2 % (at least 1) if more than 9 of 10 recent outcomes were successes; every tenth backoff shrinks it by 10 %
// (at least 1) if fewer were. It implements hosting.Limiter.
//
// Before ziti#3636 (46cd641c7, v2.0.0-pre3) every tenth success grew it by 1, whatever else happened, and every backoff
// set it to ten less than the position its slot had in the window when it was taken, if that was less (B49).
type limiter struct {
	r             *Router
	min, max      int64
	window        int64
	held          []heldSlot // ascending by slot, hence by age
	lastSlot      hosting.Slot
	successes     uint64
	backoffs      uint64
	recent        reservoir
	sweepArmed    bool // the sweep timer is armed
	waiters       []roomWaiter
	createReply   *model.Msg // to a create, while the registry takes it
	saturation    saturation
	retryInterval sim.Duration // in a large cluster, the time until a refused create is retried; 0 is unknown
}

// roomWaiter is a ticker that has nothing to do until the limiter has room.
type roomWaiter struct {
	timer sim.TimerID
	boot  sim.Time
	every sim.Duration
}

type heldSlot struct {
	slot     hosting.Slot
	at       sim.Time
	position int64 // how many were held when it was taken, itself included
}

func newLimiter(r *Router) limiter {
	high := r.params.WindowMax
	low := min(max(r.params.WindowMin, r.profile.windowMin), high)
	return limiter{r: r, min: low, max: high, window: high, recent: reservoir{rng: r.stream("limiter")}}
}

// Full implements hosting.Limiter.
func (l *limiter) Full() bool { return int64(len(l.held)) >= l.window }

// Acquire reserves a slot for one request to a controller and returns its id, or 0 if the window is full. It
// starts the sweep that frees slots which are held for too long.
func (l *limiter) Acquire() hosting.Slot {
	if l.Full() {
		return 0
	}
	l.lastSlot++
	l.held = append(l.held, heldSlot{l.lastSlot, l.r.now, int64(len(l.held)) + 1})
	if !l.sweepArmed {
		l.armSweep()
	}
	return l.lastSlot
}

// wakeWaiters arms the timers of those who wait for room, if there is some at the end of a step.
func (l *limiter) wakeWaiters() {
	if l.Full() {
		return
	}
	for _, w := range l.waiters {
		l.r.armAt(w.timer, core.NextTick(w.boot, l.r.now-1, w.every)) // the tick of this instant is still to come
	}
	l.waiters = l.waiters[:0]
}

// Load reports the router's load gauges by name, for the charts of a run.
func (r *Router) Load(report func(what string, n int64)) {
	report("requests at once", r.limiter.window)
	report("requests under way", int64(len(r.limiter.held)))
	report("jobs in the queue", r.pool.waiting())
	report("policies as of log index", int64(r.model.index))
}

// Success frees the slot of a request that has succeeded, records the success, and may grow the window, the number of
// requests allowed in flight.
func (l *limiter) Success(slot hosting.Slot) {
	held, ok := l.release(slot)
	if !ok {
		return
	}
	// In a large cluster, one slow reply stands for a series of refusals and retries that are not simulated. Count those
	// first.
	const endedInRefusal, succeeded = false, true
	l.replaySkippedRefusals(held, endedInRefusal)
	l.recordOutcome(succeeded)
	if l.window >= l.max {
		return
	}
	// An optional fix opens the window fully if it has held back successful requests for a while.
	if reopened := l.reopenIfSaturated(held); reopened {
		return
	}
	l.successes++
	if l.successes%adjustEvery == 0 {
		l.growWindow()
	}
}

// growWindow allows more requests in flight. The limiter of older releases allows one more. The current one allows 2%
// more, and at least one, if more than 90% of recent requests succeeded.
func (l *limiter) growWindow() {
	if isOldLimiter := l.r.profile.backsOffByPosition; isOldLimiter {
		l.resize(l.window + 1)
		return
	}
	if mostlySucceeded := l.recent.compareToThreshold() > 0; mostlySucceeded {
		grown := max(l.window*102/100, l.window+1)
		l.resize(min(grown, l.max))
	}
}

// Backoff frees the slot of a request that was refused as busy or has timed out, and may shrink the window.
func (l *limiter) Backoff(s hosting.Slot) {
	h, ok := l.release(s)
	if !ok {
		return
	}
	l.replaySkippedRefusals(h, true)
	l.recordBackoff(h.position)
}

// recordBackoff records a refused or timed-out request, and may shrink the window, the number of requests allowed
// in flight. position is how many were in flight when this one started. The old limiter (backsOffByPosition)
// shrinks the window to ten below position. The current one shrinks it by 10% at every tenth backoff, if the
// recent success rate is below 90%.
func (l *limiter) recordBackoff(position int64) {
	l.recordOutcome(false)
	l.saturation = saturation{} // This ends any series of successes.
	if l.window <= l.min {
		return
	}
	if l.r.profile.backsOffByPosition {
		const margin = 10
		if smaller := max(position-margin, l.min); smaller < l.window {
			l.resize(smaller)
		}
		return
	}
	l.backoffs++
	if l.backoffs%adjustEvery == 0 && l.recent.compareToThreshold() < 0 {
		l.resize(max(min(l.window*9/10, l.window-1), l.min))
	}
}

// recordOutcome remembers an outcome. Only today's limiter looks at more than the last.
func (l *limiter) recordOutcome(good bool) {
	if !l.r.profile.backsOffByPosition {
		l.recent.add(l.r.now, good)
	}
}

// Failed implements hosting.Limiter: the slot is free again and nothing is learned.
func (l *limiter) Failed(s hosting.Slot) { l.release(s) }

// release frees a slot. It returns false if the slot was free.
func (l *limiter) release(s hosting.Slot) (was heldSlot, ok bool) {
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
	l.sweepArmed = len(l.held) > 0
	if l.sweepArmed {
		r := l.r
		r.armAt(timerSweep, tickAfter(r.bootTime, r.params.SlotSweep, l.held[0].at.Add(r.params.SlotAge)))
	}
}

// sweep frees every slot older than SlotAge, as by backoff.
func (l *limiter) sweep() {
	for len(l.held) > 0 && l.r.now.Sub(l.held[0].at) > l.r.params.SlotAge {
		l.Backoff(l.held[0].slot)
	}
	l.armSweep()
}

// Canon writes the rate limiter to the state fingerprint, by which the simulator detects that a state recurs. The
// window is adjusted once per adjustEvery successes or backoffs, so only the remainders of these counters matter.
func (l *limiter) Canon(c *sim.Canon) {
	c.Int("window", l.window)
	c.Int("successes", int64(l.successes%adjustEvery))
	c.Int("backoffs", int64(l.backoffs%adjustEvery))
	l.recent.Canon(c)
	c.Flag("sweeping", l.sweepArmed)
	if len(l.waiters) > 0 {
		c.Int("waiting", int64(len(l.waiters)))
	}
	c.Int("held", int64(len(l.held)))
	for _, h := range l.held {
		c.Count("", uint64(h.slot), uint64(l.lastSlot))
		c.When("", h.at)
		if l.r.profile.backsOffByPosition {
			c.Int("", h.position)
		}
	}
}

// sampleMax is how many outcomes the limiter remembers, and sampleLife how long it does on average
// (controller/command/rate_limiter.go, HEAD).
const (
	sampleMax  = 128
	sampleLife = 2 * sim.Second
)

// reservoir has some of the latest outcomes, as an exponentially decaying reservoir of go-metrics with alpha 0.5 does:
// each has a life of random length, and a new one takes the place of the one whose life ends first.
type reservoir struct {
	rng            sim.Stream
	outcomes       model.Heap[outcome]
	successes      int64  // successes among them
	randomCompares uint64 // how often compareToThreshold depended on the random lifetimes
}

type outcome struct {
	expiresAt sim.Time
	place     uint8 // in the reservoir
	success   bool
}

// Before orders outcomes by the end of their lives.
func (o outcome) Before(p outcome) bool {
	return o.expiresAt < p.expiresAt || o.expiresAt == p.expiresAt && o.place < p.place
}

// add adds the outcome of a request (good or not) to the sample of recent outcomes. Each gets a random lifetime,
// and a full sample evicts the one whose lifetime ends first, so that old outcomes decay exponentially.
func (s *reservoir) add(now sim.Time, good bool) {
	added := outcome{expiresAt: now.Add(exponential(&s.rng, sampleLife)), place: uint8(len(s.outcomes)), success: good}
	if good {
		s.successes++
	}
	if len(s.outcomes) == sampleMax {
		evicted := s.outcomes.Pop()
		// place is the outcome's position in the sample, and only breaks ties between equal lifetimes.
		added.place = evicted.place
		if evicted.success {
			s.successes--
		}
	}
	s.outcomes.Push(added)
}

// compareToThreshold returns a number with the sign of (mean - 9/10), where 9/10 is the threshold of success.
func (s *reservoir) compareToThreshold() int64 {
	size := int64(len(s.outcomes))
	if size == sampleMax && s.successes > 0 && s.successes < size {
		s.randomCompares++
	}
	return s.successes*10 - size*9
}

// exponential returns a random duration from the exponential distribution with the given mean. It computes -ln(u)
// in fixed point, to within 1%, so that the result is the same on every platform.
func exponential(rng *sim.Stream, mean sim.Duration) sim.Duration {
	const (
		fractionBits = 20
		one          = 1 << fractionBits
		ln2          = one * 693147 / 1_000_000
	)
	// u is random/2^64. Written as (1+fraction) * 2^-(zeros+1), its logarithm has an integer and a fractional part.
	random := rng.Next() | 1
	zeros := bits.LeadingZeros64(random)
	fraction := int64(random << (zeros + 1) >> (64 - fractionBits))
	log2Mantissa := fraction + fraction*(one-fraction)/one*34/100 // a quadratic approximation of log2(1+fraction)
	minusLog2U := int64(zeros+1)*one - log2Mantissa
	minusLnU := minusLog2U * ln2 / one
	return mean * sim.Duration(minusLnU) / one
}

// Canon writes what the next comparison depends on to the state fingerprint. The lifetimes are random, so it
// includes how often they mattered: a cycle that involved randomness does not prove a livelock.
func (s *reservoir) Canon(c *sim.Canon) {
	c.Int("sample", int64(len(s.outcomes)))
	c.Int("", s.successes)
	c.Int("", int64(s.randomCompares))
}
