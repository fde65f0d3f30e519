package campaign

import (
	"sync"
	"time"
)

// A clock measures the time of a search. It is safe for concurrent use. Until start is called, there is no limit.
type clock struct {
	mu       sync.Mutex
	deadline time.Time
	expire   func()
	timer    *time.Timer
	expired  bool
	holds    int
	refunded time.Time     // no time before this is refunded again
	extended time.Duration // the sum of what extend has added
}

// start has expire called once limit has passed, at once if it is that short.
func (c *clock) start(limit time.Duration, expire func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deadline, c.expire = time.Now().Add(limit), expire
	c.check()
}

// check calls expire if the deadline has passed, and otherwise sets the timer. The caller holds c.mu.
func (c *clock) check() {
	if c.expire == nil || c.holds > 0 {
		return
	}
	left := time.Until(c.deadline)
	switch {
	case left <= 0:
		c.expired = true
		c.expire()
	case c.timer != nil:
		c.timer.Reset(left)
	default:
		c.timer = time.AfterFunc(left, func() {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.check()
		})
	}
}

// stop releases the timer.
func (c *clock) stop() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.timer != nil {
		c.timer.Stop()
	}
}

// end returns the deadline, which is zero before start.
func (c *clock) end() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.deadline
}

// hasAtMost reports whether there is a deadline, and no more than d is left until then.
func (c *clock) hasAtMost(d time.Duration) bool {
	end := c.end()
	return !end.IsZero() && time.Until(end) <= d
}

// hasExpired reports whether expire has been called. A later refund does not undo that.
func (c *clock) hasExpired() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.expired
}

// hold keeps the clock from expiring until release is called. It is for work whose time may be refunded.
func (c *clock) hold() (release func()) {
	add := func(n int) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.holds += n
		c.check()
	}
	add(1)
	return func() { add(-1) }
}

// refund postpones the deadline by the time that has passed since a moment. Periods that overlap count once.
func (c *clock) refund(since time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deadline = c.deadline.Add(c.claim(since, time.Now()))
}

// extend is like refund for any period, but all its calls together add no more than limit.
func (c *clock) extend(from, to time.Time, limit time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	d := min(c.claim(from, to), max(limit-c.extended, 0))
	c.deadline, c.extended = c.deadline.Add(d), c.extended+d
}

// extension returns the time that extend has added.
func (c *clock) extension() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.extended
}

// claim returns the part of a period that has not been refunded yet, and notes that it now is. The caller holds c.mu.
func (c *clock) claim(from, to time.Time) time.Duration {
	if c.deadline.IsZero() || to.Before(c.refunded) {
		return 0
	}
	if from.Before(c.refunded) {
		from = c.refunded
	}
	c.refunded = to
	return to.Sub(from)
}
