package desk

import (
	"sync/atomic"
	"time"
)

// An Oven sounds its alarm if baking takes time. It may do so twice.
type Oven struct {
	alarm   chan bool
	sounded atomic.Bool
}

func NewOven() *Oven { return &Oven{alarm: make(chan bool)} }

func (o *Oven) Bake(bake func()) {
	began := time.Now()
	bake()
	if time.Since(began) >= time.Millisecond && !o.sounded.Load() {
		o.sounded.Store(true)
		close(o.alarm)
	}
}

// A Meter has one data race, to which several methods lead.
type Meter struct{ reading int }

func (m *Meter) Reset() {
	m.reading /= 2
}

func (m *Meter) read() int    { return m.reading }
func (m *Meter) Volts() int   { return m.read() }
func (m *Meter) Amperes() int { return m.read() }

// A GoodCalendar turns its page every five milliseconds.
type GoodCalendar struct{ page time.Time }

func NewGoodCalendar() *GoodCalendar { return &GoodCalendar{time.Now().Truncate(5 * time.Millisecond)} }

func (c *GoodCalendar) IsOnFirstPage(int) bool { return NewGoodCalendar().page.Equal(c.page) }

// A Safe may be opened twice at once, by those who know its code.
type Safe struct{ Oven }

func (s *Safe) Open(code string) {
	if code == "4711" && !s.sounded.Load() {
		s.sounded.Store(true)
		close(s.alarm)
	}
}
