package simtest

import (
	"cmp"
	"slices"

	"gyre/sim"
)

// A snapshot makes it cheap to see that a large value has not changed, but to find the keys of each of many changes
// would take minutes. So just after such a change, a long run reads the value only around a sample of the steps, which
// has every step of a rare kind. That cannot hide an endless loop: a value converges only while every step is read.

const (
	// smallValues is the size up to which values are read after every event, until a Stable check has failed.
	smallValues = 32
	// So many changes are read exactly, before the wait and in it. If a key keeps changing, there are enough of them to
	// show an oscillation.
	exactChanges, exactRepeats = 16, 200
	// After a change, the sample lasts for one event for each so many parts of the values.
	valuesPerSampledEvent = 16
)

type sampler struct {
	skipped uint64 // the latest event after which the values were not read
	due     uint64 // the latest event that is in the sample
	readAt  sim.Time
	next    map[stepSource]uint64

	skippedAt  sim.Time
	changes    int    // the reads that have found a change or an edit
	changedIn  uint64 // the event of the latest
	hasRepeats bool   // a key has changed several times without an edit
}

// A stepSource is a kind of step.
type stepSource struct {
	host, from sim.NodeID
	origin     *watchedTimer
}

func (r *runner[M]) isSampling() bool {
	h, now := r.bed.hold, r.bed.Now()
	isSmall := r.valuesPerRead <= smallValues && !r.hasUnrest
	isTracing := h != nil && (len(h.origins) < h.exactUntil || h.tracesChange || h.probe != nil)
	if isSmall || isTracing || !r.hasFailed() && !r.isBusy() || isNear(r.shown, r.bed.Events(), 0) {
		return false
	}
	awaitsLateFault := len(r.plan.Steps) > 0 && now < r.plan.Steps[0].At && now > sim.Time(r.config.Span)
	return r.isWaiting || awaitsLateFault || r.skims && now.Sub(r.sampler.readAt) < r.config.Settle/16
}

// hasFailed reports whether the run or its search has a failure already, so that it cannot pass by missing a change.
func (r *runner[M]) hasFailed() bool { return r.hasUnrest || r.skims && r.isFailing }

// isBusy reports whether the values have changed often, and have just done so again.
func (r *runner[M]) isBusy() bool {
	s := &r.sampler
	return (s.changes > exactRepeats || s.changes > exactChanges && !s.hasRepeats) &&
		r.bed.Events()-s.changedIn <= uint64(r.valuesPerRead/valuesPerSampledEvent)
}

// hasReadEveryStep reports whether no read has been skipped for long enough to believe that nothing changes.
func (r *runner[M]) hasReadEveryStep() bool {
	return r.sampler.skipped == 0 || r.hasFailed() || r.bed.Now().Sub(r.sampler.skippedAt) >= r.config.Settle
}

// readBeforeStep decides whether a step is in the sample. If so, it first catches up with the steps before it, so that
// their changes are not attributed to this one.
func (r *runner[M]) readBeforeStep(host, from sim.NodeID) {
	isSampling := r.isSampling()
	if !isSampling && r.sampler.skipped <= r.lastRead {
		return
	}
	s, h, event := &r.sampler, cmp.Or(r.bed.hold, &hold{}), r.bed.Events()
	current, source := h.current, stepSource{host, from, h.current.timer}
	followsEdit := h.recurs && current.timer != nil && current.timer.editedIn == current.firing // See hold.isDropped.
	if isSampling && event < s.next[source] && !followsEdit {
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
	r.sampler.skipped, r.sampler.skippedAt, r.outcome.isSkimmed = r.bed.Events(), r.bed.Now(), r.skims
	r.bed.hold.endStep()
	return true
}

// isNear reports whether an event may have made one of the changes, or comes up to lead events before one that may.
func isNear(changes []moment, event, lead uint64) bool {
	return slices.ContainsFunc(changes, func(m moment) bool { return event+lead >= m.after && event <= m.through })
}
