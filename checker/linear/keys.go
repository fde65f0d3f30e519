package linear

import (
	"gyre/model"
	"gyre/sim"
)

// key is one terminator id.
type key struct {
	witness
	id      model.TermID
	service model.ServiceID
	n       uint16
	router  sim.NodeID
	first   int32 // first operation under way, plus 1; the oldest
	last    int32
	index   uint64 // log index of the newest position
	before  uint64 // and of the one before
	changed sim.Time
	asked   uint64 // newest generation that its router has asked for
	retired bool
	seen    lastTold // what its router was last told of it
}

// inUse reports whether the id must be remembered: its row exists, an operation on it is open, or no completed
// operation has seen its latest change.
func (x *key) inUse() bool {
	rowExists := x.now&1 == 1 // Creates and deletes alternate.
	return rowExists || x.first != 0 || x.floor != x.now
}

// operation is a router's request for one id.
type operation struct {
	verb    verb
	key     int32
	next    int32 // next operation on the same key, plus 1
	peer    sim.NodeID
	conn    sim.ConnID
	req     uint64
	gen     uint64
	floor   uint32
	written uint32   // the position that the operation wrote, or 0
	seen    lastTold // what the router had last been told of the id when it asked
	call    sim.Time
	seq     int64
	effect  int64

	confirmedAt uint64 // the log index at which a create found that its row exists, or 0; see rowConfirmed
}

// keys has the ids that matter: ids with a row, ids with an operation under way, and ids about which a controller may
// still give an old answer.
type keys struct {
	list    []key
	free    []int32
	at      map[model.TermID]int32
	ops     []operation
	spare   []int32
	retired []retired // in the order of their log indexes
	head    int
}

type retired struct {
	id    model.TermID
	index uint64
}

// retiredMax bounds the ids that are kept only because a controller is behind.
const retiredMax = 1 << 16

func (k *keys) init() { k.at = map[model.TermID]int32{} }

// markAllSeen marks the present position of every id as known to all.
func (k *keys) markAllSeen() {
	for i := range k.list {
		k.list[i].floor = k.list[i].now
	}
}

func (k *keys) find(id model.TermID) *key {
	if i, ok := k.at[id]; ok {
		return &k.list[i]
	}
	return nil
}

// findOrAdd returns the index of a terminator id, adding it in a free slot if it is new.
func (k *keys) findOrAdd(id model.TermID) int32 {
	if i, ok := k.at[id]; ok {
		return i
	}
	var i int32
	if n := len(k.free); n > 0 {
		i, k.free = k.free[n-1], k.free[:n-1]
	} else {
		i = int32(len(k.list))
		k.list = append(k.list, key{})
	}
	k.list[i] = key{id: id, router: id.Router()}
	k.at[id] = i
	return i
}

// allocateOperation returns the index of an unused element of k.ops, which is a recycled one if possible.
func (k *keys) allocateOperation() (slot int32) {
	if n := len(k.spare); n > 0 {
		slot, k.spare = k.spare[n-1], k.spare[:n-1]
		return slot
	}
	k.ops = append(k.ops, operation{})
	return int32(len(k.ops) - 1)
}

// linkOperation appends k.ops[slot] to the linked list of the open operations on term.
func (k *keys) linkOperation(term *key, slot int32) {
	link := slot + 1 // Links are offset by one, so that 0 means none.
	if term.last == 0 {
		term.first = link
	} else {
		k.ops[term.last-1].next = link
	}
	term.last = link
}

// unlinkOperation removes k.ops[slot] from the linked list of the open operations on term.
func (k *keys) unlinkOperation(term *key, slot int32) {
	link := slot + 1 // Links are offset by one, so that 0 means none.
	previous, current := int32(0), term.first
	for current != 0 && current != link {
		previous, current = current, k.ops[current-1].next
	}
	if current == 0 {
		return
	}
	if previous == 0 {
		term.first = k.ops[slot].next
	} else {
		k.ops[previous-1].next = k.ops[slot].next
	}
	if term.last == link {
		term.last = previous
	}
}

// retire marks an id for removal if it has neither a row nor an operation under way. It is removed once every
// controller has applied its newest change, because then no old answer can come. Removing it changes no verdict: both
// position and floor start from 0 again.
func (k *keys) retire(i int32) {
	x := &k.list[i]
	if x.inUse() || x.retired {
		return
	}
	x.retired = true
	k.retired = append(k.retired, retired{x.id, x.index})
}

// forgetRetired frees the memory of retired terminator ids, those without a database row or an open operation. An id
// waits in the queue k.retired until every controller has applied its last change, because until then a stale answer
// about it can arrive. minApplied is the lowest log index that the controllers have applied.
func (k *keys) forgetRetired(minApplied uint64) {
	for k.head < len(k.retired) {
		oldest := k.retired[k.head]
		mustWait, queueHasRoom := oldest.index > minApplied, len(k.retired)-k.head < retiredMax
		if mustWait && queueHasRoom {
			break
		}
		k.head++
		k.forgetIfUnused(oldest)
	}
	// Compact the queue once half of it is consumed.
	if k.head > 0 && 2*k.head >= len(k.retired) {
		n := copy(k.retired, k.retired[k.head:])
		k.retired, k.head = k.retired[:n], 0
	}
}

// forgetIfUnused frees the memory of an id that has just left the queue of retired ids, unless it was used again while
// it waited.
func (k *keys) forgetIfUnused(queued retired) {
	i, ok := k.at[queued.id]
	if !ok {
		return
	}
	term := &k.list[i]
	term.retired = false
	if term.inUse() {
		return
	}
	if changedSince := term.index > queued.index; changedSince {
		k.retire(i) // Queue it again, to wait for the newer change.
		return
	}
	delete(k.at, term.id)
	k.free = append(k.free, i)
}
