package program

import (
	"slices"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// runConfig returns the runtime configuration for a program that starts with the given random seed.
func runConfig(p *scenario.Plan, seed uint64) overlay.RunConfig {
	o := overlay.Seeded(seed)
	if p.Clock != scenario.ClockStands {
		o.Modes = overlay.CurrentClock
	}
	return o
}

// assignClockOffset gives a host whose program is starting a small pseudo-random clock offset that no other host has,
// so that hosts started together do not read identical times. The host keeps its old offset if the new one would move
// its clock backwards.
func (w *world) assignClockOffset(h *host, seed uint64) {
	count := w.clockOffsetCount()
	// Starting at an offset that the seed selects, take the first one that is free.
	first := seed >> 1 // halved, so that the sum below cannot overflow
	for i := range count {
		offset := time.Duration(1+(first+i)%count) * time.Microsecond
		taken := slices.ContainsFunc(w.hosts, func(other *host) bool { return other != h && other.clockOffset == offset })
		if taken {
			continue
		}
		lastReading := h.stopped.Add(maxClockLead * time.Microsecond) // by the host's previous program
		if w.clock().Add(offset).After(lastReading) {
			h.clockOffset = offset
		}
		return
	}
}

// maxClockLead is the number of microseconds by which reading the clock may advance a program's time.
const maxClockLead = 5

// clockOffsetCount returns how many clock offsets there are, one per microsecond. They stay below the lowest latency of
// a link, so that no message appears to arrive before it was sent, unless that would leave a host without an offset.
func (w *world) clockOffsetCount() uint64 {
	lowestLatency := defaultLink.Latency // a sim.Duration counts microseconds
	for _, l := range w.plan.Links {
		lowestLatency = min(lowestLatency, l.Latency)
	}
	hostCount := len(w.plan.Cast())
	return uint64(max(lowestLatency-maxClockLead, sim.Duration(hostCount)))
}

// clock returns the time on the host's clock, not counting skew faults.
func (h *host) clock(w *world) time.Time { return w.clock().Add(h.machine.clockOffset) }
