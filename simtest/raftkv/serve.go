package raftkv

import (
	"encoding/binary"
	"slices"

	"go.etcd.io/raft/v3"

	"gyre/sim"
)

// watchPeriod is how long a replica holds a watch without a change before it answers, to show that it is still there.
const watchPeriod = 10 * sim.Second

// A call is a request that a replica has yet to answer.
type call struct {
	*request
	reply      func(Message)
	stopExpiry func() // of a watch
}

func (r *replica) serve(_ sim.NodeID, m Message, reply func(Message)) {
	q, ok := m.Body.(*request)
	sim.Assert(ok, "raftkv: a replica takes only the requests of a Client")
	c := &call{request: q, reply: reply}
	switch {
	case q.isStale:
		r.answer(c, nil)
	case q.verb == verbWatch:
		r.watch(c)
	default:
		r.wake()
		r.submit(c)
		r.handleReady()
	}
}

// submit passes a write or a linearizable read to raft. Nothing is repeated, so a write is applied at most once.
func (r *replica) submit(c *call) {
	r.store.requests++
	id := r.store.requests
	r.waiting[id] = c
	switch {
	case r.leader == raft.None:
		r.finish(id, ErrNoLeader)
	case !c.isWrite():
		r.node.ReadIndex(binary.BigEndian.AppendUint64(nil, id))
	case r.node.Propose(c.encode(id)) != nil:
		r.finish(id, ErrNoLeader)
	}
}

// finish answers the request with the given ID, if this replica has received it since its start.
func (r *replica) finish(id uint64, err error) {
	if c := r.waiting[id]; c != nil {
		delete(r.waiting, id)
		r.answer(c, err)
	}
}

func (r *replica) answer(c *call, err error) {
	a := &answer{Response: r.state.read(c.request), err: err, request: c.request}
	if c.isStale || c.verb == verbWatch {
		a.latest = r.store.committed.revision()
	}
	c.reply(Message{a})
}

// tryRead answers a linearizable read if the replica has applied all that was committed when the read began.
func (r *replica) tryRead(read raft.ReadState) bool {
	if read.Index > r.applied {
		return false
	}
	r.finish(binary.BigEndian.Uint64(read.RequestCtx), nil)
	return true
}

func (r *replica) watch(c *call) {
	c.stopExpiry = r.p.After(watchPeriod, func() {
		r.watches = slices.DeleteFunc(r.watches, func(other *call) bool { return other == c })
		r.answer(c, nil)
	})
	if !r.tryWatch(c) {
		r.watches = append(r.watches, c)
	}
}

// tryWatch answers a watch if there is a change for it.
func (r *replica) tryWatch(c *call) bool {
	if len(r.state.read(c.request).Entries) == 0 {
		return false
	}
	c.stopExpiry()
	r.answer(c, nil)
	return true
}
