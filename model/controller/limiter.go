package controller

import "gyre/model"

// limiter limits how many proposals of the leader are under way (controller/command/rate_limiter.go, HEAD). Its
// window grows by 2 % at every tenth success and shrinks by 10 % at every tenth backoff, depending on the rate of
// success. Upstream computes the rate from a sample that decays exponentially; here it is the rate among the last
// 128.
type limiter struct {
	low, high       int64
	window          int64
	inFlight        int64
	successes       int64
	backoffs        int64
	recent          [128]bool
	recentLen       int
	next            int
	recentSuccesses int64
	sweepArmed      bool // the sweep is scheduled
	pool            waitPool
}

// slotResult is the result of the operation that had a slot.
type slotResult uint8

const (
	slotSuccess slotResult = iota
	slotBackoff
	slotFailed // has no effect on the window
)

func (l *limiter) init(p *model.Params, c waitPool) {
	l.pool = c
	l.low, l.high = p.RaftWindowMin, p.RaftWindowMax
	l.window = l.high
}

// standaloneWindow is how many writes a standalone controller accepts: the one that it applies, and a queue of 100
// (DefaultRateLimiter). That limit does not adapt, and its slots do not expire.
const standaloneWindow = 1 + 100

func (l *limiter) fixWindow(size int64) { l.low, l.high, l.window = size, size, size }

// record adds a result to the ring buffer of recent results, and keeps the count of good ones up to date.
func (l *limiter) record(good bool) {
	if l.recentLen == len(l.recent) {
		// The buffer is full, so the oldest result is about to be overwritten.
		if l.recent[l.next] {
			l.recentSuccesses--
		}
	} else {
		l.recentLen++
	}
	l.recent[l.next] = good
	if good {
		l.recentSuccesses++
	}
	l.next = (l.next + 1) % len(l.recent)
}

// release frees a slot of the adaptive rate limiter, and reports whether the window (the number of writes allowed at
// once) has changed. Every tenth success grows the window if the recent success rate is above the target. Every tenth
// backoff (a write that was too slow) shrinks it if the rate is below.
func (l *limiter) release(result slotResult) bool {
	l.inFlight--
	oldWindow := l.window
	switch result {
	case slotSuccess:
		l.record(true)
		l.successes++
		if l.successes%adjustEvery == 0 && l.successRateAboveTarget() {
			l.growWindow()
		}
	case slotBackoff:
		l.record(false)
		l.backoffs++
		if l.backoffs%adjustEvery == 0 && l.successRateBelowTarget() {
			l.shrinkWindow()
		}
	}
	return l.window != oldWindow
}

// successRateAboveTarget reports whether more than targetSuccessPercent of the recent writes were successes.
func (l *limiter) successRateAboveTarget() bool {
	return l.recentSuccesses*100 > int64(l.recentLen)*targetSuccessPercent
}

// successRateBelowTarget reports whether fewer than targetSuccessPercent of the recent writes were successes.
func (l *limiter) successRateBelowTarget() bool {
	return l.recentSuccesses*100 < int64(l.recentLen)*targetSuccessPercent
}

// growWindow grows the window by 2%, or by at least one, up to its upper limit.
func (l *limiter) growWindow() { l.window = min(l.high, max(l.window+1, l.window*102/100)) }

// shrinkWindow shrinks the window by 10%, or by at least one, down to its lower limit.
func (l *limiter) shrinkWindow() { l.window = max(l.low, min(l.window-1, l.window*9/10)) }

const (
	adjustEvery          = 10 // successes, or backoffs, between adjustments of the window
	targetSuccessPercent = 90
)

// Load reports the controller's load gauges by name, for the charts of a run.
func (c *controller) Load(report func(what string, n int64)) {
	report("writes at once", c.limiter.window)
	report("writes under way", c.limiter.inFlight)
	waiting, _ := c.forwardLoad()
	report("requests in the queue", waiting)
	report("requests that wait for the log", int64(len(c.waiters)))
	readOnly := int64(0)
	if c.readOnly() {
		readOnly = 1
	}
	report("read-only", readOnly)
}

// acquireSlot reserves room for one raft write in the rate limiter. It returns false if the limit (window) is
// reached. It also arms the timer that frees slots which are held too long.
func (c *controller) acquireSlot() bool {
	l := &c.limiter
	if l.inFlight >= l.window {
		return false
	}
	l.inFlight++
	if !l.sweepArmed && !c.cfg.Standalone {
		l.sweepArmed = true
		c.out.Arm(timerSweep, c.params.RaftSlotAge)
	}
	return true
}

// releaseSlot frees the slot of an operation, unless the sweep has freed it already.
func (c *controller) releaseSlot(o *writeOp, how slotResult) {
	if !o.holdsSlot {
		return
	}
	o.holdsSlot = false
	if c.limiter.release(how) {
		c.out.Note(model.Msg{Kind: model.NoteWindow, N: uint16(c.limiter.window), Aux: uint64(c.limiter.inFlight)})
	}
}

// sweepExpiredSlots frees the slots of the rate limiter that writes have held for longer than Params.RaftSlotAge, and
// counts each as a sign of overload (backoff). It arms its timer again as long as any slot is taken.
func (c *controller) sweepExpiredSlots() {
	for i := range c.ops {
		if o := &c.ops[i]; o.holdsSlot && c.now.Sub(o.submittedAt) > c.params.RaftSlotAge {
			c.releaseSlot(o, slotBackoff)
		}
	}
	c.limiter.sweepArmed = c.limiter.inFlight > 0
	if c.limiter.sweepArmed {
		c.out.Arm(timerSweep, c.params.RaftSlotAge)
	}
}
