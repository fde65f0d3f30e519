package view

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// This file bounds how long a repair may wait for the writes that are ahead of it. The bound follows from how many
// writes the scenario has asked for, and from what the configuration and the faults in force make each of them cost.

// A load is the most work that has been waiting at once since all terminators were last right.
type load struct {
	terminators int64        // that were wrong
	edits       sim.Duration // that the log has needed for the operator's edits
	lastEntry   sim.Time     // when the log has last grown, or the leader has applied an entry
	editsDone   sim.Time     // when a log without other entries would have applied those so far
}

// addWrong changes the number of wrong places.
func (v *View) addWrong(n int64) {
	if v.Wrong == 0 {
		v.load.terminators, v.load.edits = 0, max(0, v.load.editsDone.Sub(v.Now))
	}
	v.Wrong += n
	v.load.terminators = max(v.load.terminators, v.Wrong)
}

// Wrote must be called for each entry that Log.Apply returns.
func (v *View) Wrote(e *model.Entry) {
	v.load.lastEntry = v.Now
	if e.Origin == model.ByOperator {
		v.load.editsDone = max(v.load.editsDone, v.Now).Add(v.params.ApplyCost + v.core.lag)
		v.load.edits = max(v.load.edits, v.load.editsDone.Sub(v.Now))
	}
}

// queueTime returns how long a delete and a create that are owed since a time may wait for the edits, and for a delete
// and a create of each other wrong terminator. delay is what faults add to a hop. Nothing waits for an idle log,
// and fractions of a second are left to the limits themselves.
func (v *View) queueTime(from sim.Time, delay sim.Duration) sim.Duration {
	const writesPerRepair = 2
	p := v.params
	roundTrip, window := hopsPerWrite*(v.slowestLink+delay), p.WindowMax
	if roundTrip >= p.RequestTimeout { // Each timeout shrinks the window of a router.
		window = min(window, p.WindowMin)
	}
	// A request that waits for the log is repeated after each timeout, and each copy is another entry.
	entry, inFlight := p.ApplyCost+v.core.lag, min(v.load.terminators, p.WindowMax*int64(len(v.Routers)))
	copies := 1 + sim.Duration(inFlight)*entry/max(1, p.RequestTimeout)
	write := copies*entry + roundTrip/sim.Duration(max(1, window))
	queue := sim.Duration(max(0, v.load.terminators-1))*write + v.load.edits
	busy := max(from, v.load.lastEntry).Sub(from)
	return min(writesPerRepair*queue, busy) / sim.Second * sim.Second
}

// TimeToCatchUp returns what the entries have cost that a controller has applied since it was last up to date.
func (v *View) TimeToCatchUp(ctl sim.NodeID) sim.Duration {
	k := slices.Index(v.net.ctls, ctl)
	return v.timeToApply(k, v.applied[k])
}

// timeToApply returns how long the k-th controller needs to reach a log index, from when it was last up to date.
func (v *View) timeToApply(k int, index uint64) sim.Duration {
	return sim.Duration(index-v.lastCurrent[k]) * (v.params.ApplyCost + v.delayAt(v.net.ctls[k]))
}
