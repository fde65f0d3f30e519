package diagnose

import (
	"maps"
	"slices"

	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// A LockRequest is a lock that a goroutine holds or waits for.
type LockRequest struct {
	lock      uint64
	At        string // the position of the Lock call
	reads     bool   // it is a read lock
	Goroutine string // the goroutine's ID in tracebacks
}

// A lockTable maps each goroutine to its lock requests, oldest first.
type lockTable map[string][]LockRequest

// apply updates the table of each goroutine's locks with one step of a trace, in which s.Number is the goroutine and
// s.Object the lock. If the step requests a lock, apply returns that request, and ok says whether it is new to the
// table. It is not if the goroutine holds the lock already.
func (h lockTable) apply(s overlay.Step) (request LockRequest, ok bool) {
	switch s.Event {
	case overlay.EventLock, overlay.EventRLock:
		request = LockRequest{lock: s.Object, At: Innermost(s.At), reads: s.Event == overlay.EventRLock, Goroutine: s.ID}
		if h.find(s.Number, s.Object) >= 0 {
			return request, false
		}
		h[s.Number] = append(h[s.Number], request)
		return request, true
	case overlay.EventUnlock:
		who := s.Number
		if h.find(who, s.Object) < 0 { // a goroutine may unlock what another one locked
			for _, g := range slices.Sorted(maps.Keys(h)) { // of several readers, always choose the same
				if h.find(g, s.Object) >= 0 {
					who = g
				}
			}
		}
		if i := h.find(who, s.Object); i >= 0 {
			h[who] = slices.Delete(h[who], i, i+1)
		}
	}
	return LockRequest{}, false
}

// find returns the index of a lock among the requests of a goroutine, or -1.
func (h lockTable) find(goroutine string, lock uint64) int {
	return slices.IndexFunc(h[goroutine], func(o LockRequest) bool { return o.lock == lock })
}

// Innermost returns the first position of a stack, or "" if it is empty.
func Innermost(places []string) string {
	if len(places) == 0 {
		return ""
	}
	return places[0]
}

// A lockEdge is an edge of the lock order graph: a goroutine requested one lock while it held another.
type lockEdge struct{ held, requested uint64 }

// A nestedLock is an occurrence of a lockEdge in a trace.
type nestedLock struct {
	held, requested LockRequest
	others          []uint64 // the other locks that the goroutine held
}

// A LockInversion is a pair of locks, A and B, that a test acquires in both orders. It holds the four Lock calls: A and
// then B, and elsewhere B and then A.
type LockInversion [4]source.Location

// Rows returns the inversion as rows of a table.
func (l LockInversion) Rows() []source.Row {
	return []source.Row{
		{Location: l[0], Note: "locks A"}, {Location: l[1], Note: "then B"},
		{Location: l[2], Note: "locks B"}, {Location: l[3], Note: "then A"},
	}
}

// LockInversions returns the pairs of locks that a trace acquires in both orders. Two goroutines that do so
// concurrently can deadlock, unless a third lock excludes that or both only read. Only locks that are acquired in
// the module under test are reported.
func LockInversions(p *source.Tree, steps []overlay.Step) (inversions []LockInversion) {
	locks, edges, handedOff := lockTable{}, map[lockEdge]nestedLock{}, handedOffLocks(steps)
	for _, s := range steps {
		requested, isNewRequest := locks.apply(s)
		if !isNewRequest {
			continue
		}
		// These are the locks that the goroutine held before this request, which is the last entry.
		heldLocks := locks[s.Number][:len(locks[s.Number])-1]
		for i, held := range heldLocks {
			// Check each ordered pair once. A lock that another goroutine releases (handed off) causes no such deadlock.
			e := lockEdge{held.lock, requested.lock}
			if _, known := edges[e]; known || handedOff[held.lock] {
				continue
			}
			nested := nestedLock{held: held, requested: requested, others: locksExcept(heldLocks, i)}
			edges[e] = nested
			reverse, inverted := edges[lockEdge{requested.lock, held.lock}]
			if inverted && reverse.canDeadlock(nested) && reverse.inModule(p) && nested.inModule(p) {
				inversions = append(inversions, LockInversion{
					p.Locate(reverse.held.At), p.Locate(reverse.requested.At), p.Locate(held.At), p.Locate(requested.At),
				})
			}
		}
	}
	return inversions
}

// locksExcept returns the locks of all requests but the i-th.
func locksExcept(requests []LockRequest, i int) (locks []uint64) {
	for k, request := range requests {
		if k != i {
			locks = append(locks, request.lock)
		}
	}
	return locks
}

// handedOffLocks returns the locks that one goroutine acquires and another releases. The goroutine that acquired
// such a lock can block without preventing its release, so it causes no lock order deadlock.
func handedOffLocks(steps []overlay.Step) map[uint64]bool {
	locks, handedOff := lockTable{}, map[uint64]bool{}
	for _, s := range steps {
		// Goroutine s.Number unlocks s.Object without holding it. That is a handoff if another goroutine holds it.
		if s.Event == overlay.EventUnlock && locks.find(s.Number, s.Object) < 0 {
			for g := range locks {
				handedOff[s.Object] = handedOff[s.Object] || locks.find(g, s.Object) >= 0
			}
		}
		locks.apply(s)
	}
	return handedOff
}

// canDeadlock reports whether two goroutines that acquire the same two locks as t and o, in opposite orders, can
// deadlock.
func (t nestedLock) canDeadlock(o nestedLock) bool {
	return !(t.held.reads && o.requested.reads || t.requested.reads && o.held.reads) &&
		!slices.ContainsFunc(t.others, func(lock uint64) bool { return slices.Contains(o.others, lock) })
}

// inModule reports whether both locks are acquired in the module under test.
func (t nestedLock) inModule(p *source.Tree) bool {
	return p.InModule(t.held.At) && p.InModule(t.requested.At)
}
