package linear

import "gyre/sim"

// noIndex stands for an unknown log index.
const noIndex = ^uint64(0)

// connections finds out from which log index each answer was sent. A connection delivers in order and loses nothing
// while it is up, so the n-th answer to arrive is the n-th that was sent.
type connections struct {
	list []connection // by the low half of the connection's id, which is its slot in the world
}

// connection is one life of one connection.
type connection struct {
	id      sim.ConnID
	a, b    sim.NodeID
	indexes []uint64 // newest log index that the sender had applied, for each answer under way
	head    int
}

func (w *connections) up(id sim.ConnID, node, peer sim.NodeID) {
	at := int(id & 0xffffffff)
	w.list = grow(w.list, at)
	x := &w.list[at]
	if x.id != id {
		*x = connection{id: id, a: node, b: peer, indexes: x.indexes[:0]}
	}
}

// find returns a connection that is up, or nil.
func (w *connections) find(id sim.ConnID) *connection {
	at := int(id & 0xffffffff)
	if id == 0 || at >= len(w.list) || w.list[at].id != id {
		return nil
	}
	return &w.list[at]
}

// peer returns the node at the other end of a connection from node, or 0 if the connection is not known.
func (w *connections) peer(id sim.ConnID, node sim.NodeID) sim.NodeID {
	conn := w.find(id)
	switch {
	case conn == nil:
		return 0
	case conn.a == node:
		return conn.b
	default:
		return conn.a
	}
}

// pushIndex is called when a controller sends an answer over a connection. It queues the log index that the controller
// has applied, for popIndex to return when the answer arrives.
func (w *connections) pushIndex(id sim.ConnID, index uint64) {
	conn := w.find(id)
	if conn == nil {
		return
	}
	// Reuse the consumed front of the queue instead of growing it.
	if conn.head > 0 && len(conn.indexes) == cap(conn.indexes) {
		n := copy(conn.indexes, conn.indexes[conn.head:])
		conn.indexes, conn.head = conn.indexes[:n], 0
	}
	conn.indexes = append(conn.indexes, index)
}

// popIndex returns the index that pushIndex queued for the next answer on a connection, or false if there is none.
func (w *connections) popIndex(id sim.ConnID) (uint64, bool) {
	conn := w.find(id)
	if conn == nil || conn.head == len(conn.indexes) {
		return 0, false
	}
	index := conn.indexes[conn.head]
	conn.head++
	if conn.head == len(conn.indexes) {
		conn.indexes, conn.head = conn.indexes[:0], 0
	}
	return index, true
}
