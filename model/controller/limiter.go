package controller

import "gyre/model"

// limiter limits how many proposals of the leader are under way (controller/command/rate_limiter.go, HEAD). Its
// window grows by 2 % at every tenth success and shrinks by 10 % at every tenth backoff, depending on the rate of
// success. Upstream computes the rate from a sample that decays exponentially; here it is the rate among the last
// 128.
type limiter struct {
	low, high int64
	window    int64
	taken     int64
	successes int64
	backoffs  int64
	sample    [128]bool
	sampled   int
	next      int
	good      int64
	swept     bool // the sweep is scheduled
	crowd     crowd
}

// ending is the result of the operation that had a slot.
type ending uint8

const (
	slotSuccess ending = iota
	slotBackoff
	slotFailed // has no effect on the window
)

func (l *limiter) init(p *model.Params, c crowd) {
	l.crowd = c
	l.low, l.high = p.RaftWindowMin, p.RaftWindowMax
	l.window = l.high
}

func (l *limiter) record(good bool) {
	if l.sampled == len(l.sample) {
		if l.sample[l.next] {
			l.good--
		}
	} else {
		l.sampled++
	}
	l.sample[l.next] = good
	if good {
		l.good++
	}
	l.next = (l.next + 1) % len(l.sample)
}

// end frees a slot and reports whether the window has changed.
func (l *limiter) end(how ending) bool {
	l.taken--
	was := l.window
	switch how {
	case slotSuccess:
		l.record(true)
		l.successes++
		if l.successes%10 == 0 && l.good*10 > int64(l.sampled)*9 {
			l.window = min(l.high, max(l.window+1, l.window*102/100))
		}
	case slotBackoff:
		l.record(false)
		l.backoffs++
		if l.backoffs%10 == 0 && l.good*10 < int64(l.sampled)*9 {
			l.window = max(l.low, min(l.window-1, l.window*9/10))
		}
	}
	return l.window != was
}

// Load tells how much the controller has to do, for pictures of a run.
func (c *controller) Load(tell func(what string, n int64)) {
	tell("writes at once", c.window.window)
	tell("writes under way", c.window.taken)
	tell("requests in the queue", int64(len(c.inbound.queue)-c.inbound.head))
	tell("requests that wait for the log", int64(len(c.waiters)))
	readOnly := int64(0)
	if c.readOnly() {
		readOnly = 1
	}
	tell("read-only", readOnly)
}

// takeSlot takes a slot. It returns false if the window is full.
func (c *controller) takeSlot() bool {
	l := &c.window
	if l.taken >= l.window {
		return false
	}
	l.taken++
	if !l.swept {
		l.swept = true
		c.out.Arm(timerSweep, c.p.RaftSlotAge)
	}
	return true
}

// endSlot frees the slot of an operation, unless the sweep has freed it already.
func (c *controller) endSlot(o *op, how ending) {
	if !o.slot {
		return
	}
	o.slot = false
	if c.window.end(how) {
		c.out.Note(model.Msg{Kind: model.NoteWindow, N: uint16(c.window.window), Aux: uint64(c.window.taken)})
	}
}

// sweep frees slots that are too old, as after a backoff. It repeats itself until no slot is taken.
func (c *controller) sweep() {
	for i := range c.ops {
		if o := &c.ops[i]; o.slot && c.now.Sub(o.since) > c.p.RaftSlotAge {
			c.endSlot(o, slotBackoff)
		}
	}
	c.window.swept = c.window.taken > 0
	if c.window.swept {
		c.out.Arm(timerSweep, c.p.RaftSlotAge)
	}
}
