// Package schedule saves a failing schedule so that it survives edits of the code, and follows a saved one again.
package schedule

import (
	"fmt"
	"time"

	"gyre/internal/gosim/overlay"
)

// TimerJitter exceeds the time by which a timer may fire late.
const TimerJitter = 250 * time.Microsecond

// A Schedule determines one run of a test: a seed for everything random, and the switches at which the scheduler
// departs from its default choice.
type Schedule struct {
	Seed     uint64 // determines random numbers, select and the order of timers
	Modes    overlay.Modes
	Switches []overlay.Switch
	FromSeed bool   // the switches are too many to list, and are generated from the seed instead
	Sub      string // the subtests that were run, as in -run; empty for all

	// These two come from a schedule file. They keep what the seed once meant.
	Start   time.Time // the virtual time at which the process starts; if zero, the seed decides
	Reseeds []overlay.Reseed
}

// String returns a key that tells apart the schedules of one search.
func (s *Schedule) String() string { return fmt.Sprint(s.Seed, s.Modes, s.Switches, s.Reseeds) }

// WithSwitches returns a schedule that differs from s only in its switches.
func (s *Schedule) WithSwitches(switches []overlay.Switch) *Schedule {
	changed := *s
	changed.Switches = switches
	return &changed
}

// RunConfig returns the configuration that makes a test process follow the schedule.
func (s *Schedule) RunConfig() overlay.RunConfig {
	o := overlay.RunConfig{Seed: s.Seed, Modes: s.Modes, Replay: true, Switches: s.Switches, Reseeds: s.Reseeds}
	if s.FromSeed {
		o = overlay.Seeded(s.Seed)
		o.Modes = s.Modes
	}
	o.StandaloneStart = s.Start
	return o
}
