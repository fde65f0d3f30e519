package simtest

import (
	"slices"

	"gyre/sim"
)

// The default lengths of faults and runs suit a loop that acts every few seconds. This file finds the longest timer of
// a run, so that the search can give a slower loop its turn. No verdict depends on it.

const (
	// usualPeriod is the longest period of a loop for which the defaults suffice.
	usualPeriod = 3 * sim.Second
	// maxPeriod keeps a timer that stands for "never" from overflowing a time.
	maxPeriod = 24 * sim.Hour
)

// timerDelays holds the delays of the timers of a run.
type timerDelays struct {
	fired sim.Duration     // the longest of a timer that has fired
	armed [][]sim.Duration // by host and timer; 0 if it is not armed
}

// recordDelays adds the timers of one step of a host to t.
func recordDelays[M sim.Canonical](t *timerDelays, host sim.NodeID, in *sim.Input[M], effects []sim.Effect[M]) {
	t.armed = withIndex(t.armed, int(host))
	delays := &t.armed[host]
	if in.Kind == sim.Expire && int(in.Timer) < len(*delays) {
		t.fired = max(t.fired, (*delays)[in.Timer])
		(*delays)[in.Timer] = 0
	}
	for i := range effects {
		if e := &effects[i]; (e.Kind == sim.Arm || e.Kind == sim.Disarm) && e.Timer < sim.TimersMax {
			*delays = withIndex(*delays, int(e.Timer))
			(*delays)[e.Timer] = min(e.After, maxPeriod)
		}
	}
}

// withIndex extends list so that it has the index i.
func withIndex[T any](list []T, i int) []T {
	return append(list, make([]T, max(0, i+1-len(list)))...)
}

// longest returns the longest delay of a timer that has fired or is still armed.
func (t *timerDelays) longest() sim.Duration {
	return slices.Max(append(slices.Concat(t.armed...), t.fired))
}

// slowdown returns the factor by which a loop with the given period needs more time than the defaults give it.
func slowdown(period sim.Duration) sim.Duration { return max(1, (period+usualPeriod-1)/usualPeriod) }
