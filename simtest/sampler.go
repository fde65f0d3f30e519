package simtest

import (
	"cmp"
	"slices"

	"gyre/sim"
)

// To read a large value after each of a million events would take minutes. So a long wait reads it around a sample of
// the steps, which has every step of a rare kind. A change is still seen, unless it is undone before the next read.

// smallValues is the size up to which values are read after every event, until a Stable check has failed.
const smallValues = 32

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
	h, now := r.bed.hold, r.bed.Now()
	isSmall := r.valuesPerRead <= smallValues && !r.hasUnrest
	isTracing := h != nil && (len(h.origins) < h.exactUntil || h.tracesChange)
	if isSmall || isTracing || isNear(r.shown, r.bed.Events(), 0) {
		return false
	}
	awaitsLateFault := len(r.plan.Steps) > 0 && now < r.plan.Steps[0].At && now > sim.Time(r.config.Span)
	return r.isWaiting || awaitsLateFault || r.skims && now.Sub(r.sampler.readAt) < r.config.Settle/16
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
	stride := uint64(max(r.valuesPerRead, smallValues))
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
