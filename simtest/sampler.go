package simtest

import (
	"cmp"
	"slices"

	"gyre/sim"
)

// To read a large value after each of a million events would take minutes. So a long wait reads it around a sample of
// the steps, which has every step of a rare kind. A change is still seen, unless it is undone before the next read.

const (
	// exactEvents is the number of events at the start of a wait after each of which the values are read.
	exactEvents = 2000
	// smallValues is the size up to which values are read after every event.
	smallValues = 32
)

type sampler struct {
	skipped uint64 // the latest event after which the values were not read
	due     uint64 // the latest event that is in the sample
	readAt  sim.Time
	next    map[stepSource]uint64
}

// A stepSource is a kind of step.
type stepSource struct {
	host, from sim.NodeID
	origin     *watchedTimer
}

func (r *runner[M]) isSampling() bool {
	event, h := r.bed.Events(), r.bed.hold
	switch {
	case r.valuesPerRead <= smallValues, h != nil && len(h.origins) < h.exactUntil, isNear(r.shown, event, 0):
		return false
	case r.isWaiting:
		return r.skims || event >= r.outcome.events+exactEvents
	}
	isLate := len(r.plan.Steps) > 0 && r.bed.Now() < r.plan.Steps[0].At && r.bed.Now() > sim.Time(r.config.Span)
	return r.skims && r.bed.Now().Sub(r.sampler.readAt) < r.config.Settle/16 || isLate && event >= exactEvents
}

// readBeforeStep decides whether a step is in the sample. If so, it first catches up with the steps before it, so that
// their changes are not attributed to this one.
func (r *runner[M]) readBeforeStep(host, from sim.NodeID) {
	if !r.isSampling() {
		return
	}
	s, h, event := &r.sampler, cmp.Or(r.bed.hold, &hold{}), r.bed.Events()
	current, source := h.current, stepSource{host, from, h.current.timer}
	followsEdit := h.recurs && current.timer != nil && current.timer.editedIn == current.firing // See hold.isDropped.
	if event < s.next[source] && !followsEdit {
		return
	}
	// A fixed stride could be a multiple of the length of a cycle.
	stride := uint64(r.valuesPerRead)
	s.due, s.next[source] = event, event+stride/2+combine(event, 0)%stride
	if s.skipped > r.lastRead {
		h.endStep()
		r.evalStable()
		h.current = current
	}
}

// skipsRead reports whether the values are not read after the latest event.
func (r *runner[M]) skipsRead() bool {
	if !r.isSampling() || r.sampler.due == r.bed.Events() {
		return false
	}
	r.sampler.skipped, r.outcome.isSkimmed = r.bed.Events(), r.skims
	r.bed.hold.endStep()
	return true
}

// isNear reports whether an event may have made one of the changes, or comes up to lead events before one that may.
func isNear(changes []moment, event, lead uint64) bool {
	return slices.ContainsFunc(changes, func(m moment) bool { return event+lead >= m.after && event <= m.through })
}
