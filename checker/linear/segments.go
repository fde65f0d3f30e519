package linear

import (
	"math"
	"slices"
)

// segmentLength is about how many operations of a life cycle porcupine checks at a time. Thus the time is linear in the
// operations, and the memory in the terminators.
//
// A segment has to be legal without the open causes that Gyre's own check has not used yet. The next one begins with
// those, and with the rows that this check has outdated.
const segmentLength = 128

// lifeCycleOf returns the history of a terminator, which holds only the first illegal segment, or else the last one. It
// returns nil if nothing is to be added to that, or if r is nil.
func (r *Recorder) lifeCycleOf(x *terminator) *History {
	if r == nil {
		return nil
	}
	i, ok := r.places[x.place]
	if !ok {
		i, r.places[x.place] = len(r.lifeCycles), len(r.lifeCycles)
		r.lifeCycles = append(r.lifeCycles, History{
			Register: lifeCycleRegister, Service: x.place.Service, Router: x.place.Router,
			initialRows: lifeCycleState{newest: x.lastWrite, outdated: x.outdated},
		})
		for _, c := range x.open { // The genesis entries have called these before the recording began.
			if !c.isUsed {
				r.lifeCycles[i].Ops = append(r.lifeCycles[i].Ops, c.operation())
			}
		}
	}
	if h := &r.lifeCycles[i]; !h.isRejected {
		return h
	}
	return nil
}

func (r *Recorder) addToLifeCycle(x *terminator, o Op) {
	if h := r.lifeCycleOf(x); h != nil {
		h.Ops = append(h.Ops, o)
	}
}

// causeReturned completes the operation of a cause, unless that belongs to an earlier segment.
func (r *Recorder) causeReturned(x *terminator, c cause, at int64) {
	h := r.lifeCycleOf(x)
	if h == nil {
		return
	}
	for i := len(h.Ops) - 1; i >= 0; i-- {
		if o := &h.Ops[i]; o.Act == actCause && o.cause == c {
			o.Return = at
			return
		}
	}
}

// endFullSegment lets porcupine check a segment that is full. It waits until the next one can begin with a cause, so
// that an illegal delete is shown with what has led to it.
func (r *Recorder) endFullSegment(x *terminator) {
	h := r.lifeCycleOf(x)
	if h == nil || len(h.Ops) < segmentLength || x.unused() == 0 {
		return
	}
	isUnused := func(o Op) bool { return o.Act == actCause && slices.Contains(x.open, openCause{cause: o.cause}) }
	next := slices.DeleteFunc(slices.Clone(h.Ops), func(o Op) bool { return !isUnused(o) })
	h.Ops = slices.DeleteFunc(h.Ops, isUnused)
	h.isRejected = h.Check(Ordered, math.MaxInt) == Illegal
	if !h.isRejected {
		h.Ops = append(h.Ops[:0], next...)
		h.initialRows = lifeCycleState{newest: max(x.lastWrite, x.expired), outdated: x.outdated}
	}
}

// endAtIllegalDelete ends a history at a delete that Gyre's own check has rejected, if porcupine rejects it too.
func (r *Recorder) endAtIllegalDelete(x *terminator) {
	if h := r.lifeCycleOf(x); h != nil {
		h.isRejected = h.Check(Ordered, math.MaxInt) == Illegal
	}
}

// VerifyLifeCycles lets porcupine check the life cycle of every terminator. It returns the first illegal one, or nil.
// It always decides, because a segment has only a few operations at a time that can come in either order.
func (r *Recorder) VerifyLifeCycles() *History {
	for i := range r.lifeCycles {
		if h := &r.lifeCycles[i]; h.Check(Ordered, math.MaxInt) == Illegal {
			return h
		}
	}
	return nil
}
