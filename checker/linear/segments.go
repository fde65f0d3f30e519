package linear

import (
	"math"
	"slices"

	"gyre/checker/ledger"
)

// segmentLength is how many operations of a life cycle porcupine checks at a time.
//
// The operations of a life cycle do not overlap, so it is legal exactly if each segment is, from the state in which the
// one before has ended. Thus the time is linear in the operations, and the memory in the terminators.
const segmentLength = 128

// addToLifeCycle adds o to the life cycle of a terminator. If o is its first operation, the history begins in the state
// before. A history holds only the first illegal segment, or else the last one.
func (r *Recorder) addToLifeCycle(p ledger.Place, before state, o *Op) {
	i, ok := r.places[p]
	if !ok {
		i, r.places[p] = len(r.lifeCycles), len(r.lifeCycles)
		r.lifeCycles = append(r.lifeCycles,
			History{Register: LifeCycle, Service: p.Service, Router: p.Router, initial: before})
	}
	h := &r.lifeCycles[i]
	if h.isRejected {
		return
	}
	h.Ops = append(h.Ops, *o)
	if len(h.Ops) == segmentLength {
		h.endSegment()
	}
}

// endSegment lets porcupine check a full segment. If it is legal, the next one begins with its last operations, so
// that an illegal delete can be shown with what has led to it.
func (h *History) endSegment() {
	if h.Check(Ordered, math.MaxInt) == Illegal {
		h.isRejected = true
		return
	}
	const dropped = segmentLength - 16
	for i := range dropped {
		_, h.initial = lifeCycleStep(h.initial, &h.Ops[i], Ordered)
	}
	h.Ops = slices.Delete(h.Ops, 0, dropped)
}

// VerifyLifeCycles lets porcupine check the life cycle of every terminator. It returns the first illegal one, or nil.
// It always decides, because that takes one step for each operation.
func (r *Recorder) VerifyLifeCycles() *History {
	for i := range r.lifeCycles {
		if h := &r.lifeCycles[i]; h.Check(Ordered, math.MaxInt) == Illegal {
			return h
		}
	}
	return nil
}
