package raftkv

import (
	"gyre/sim"
	"gyre/simtest"
)

// Put sets a key on behalf of a user. Call it from an operation, or while the test is built, for the first contents of
// the store. A host must use a Client instead.
//
// The write passes through raft, so it takes effect later, once there is a leader with a majority. No fault loses it:
// such edits are applied exactly once, and in their order.
func (s *Store) Put(key, value string) { s.edit(&request{verb: verbPut, key: key, value: value}) }

// Delete removes a key in the way of Put.
func (s *Store) Delete(key string) { s.edit(&request{verb: verbDelete, key: key}) }

// An edit is a write of a user. Each new leader proposes all edits that it has not applied, so raft's log may have
// one several times.
type edit struct {
	*request
	call *simtest.Call // nil unless it is recorded and has not returned
}

// editBit marks the ID of an entry as the number of an edit.
const editBit = 1 << 63

func (s *Store) edit(q *request) {
	s.edits = append(s.edits, edit{request: q})
	s.recordEdits()
	for _, r := range s.replicas {
		if r != nil {
			s.bed.Command(r.id, Message{q})
		}
	}
}

// proposeEdits makes a leader propose the edits that it has neither applied nor proposed in its term.
func (r *replica) proposeEdits() {
	for n := max(r.editsApplied, r.editsProposed); r.isLeader && n < len(r.store.edits); n++ {
		must(r.node.Propose(r.store.edits[n].encode(editBit | uint64(n))))
		r.editsProposed = n + 1
	}
}

// applyEdit applies the n-th edit, unless its entry is a duplicate.
func (r *replica) applyEdit(n int, q *request) {
	sim.Assert(n <= r.editsApplied, "raftkv: the log lacks edit %d", r.editsApplied)
	if n < r.editsApplied {
		return
	}
	r.editsApplied++
	must(r.state.write(q))
	if e := &r.store.edits[n]; e.call != nil {
		e.call.Return(true)
		e.call = nil
	}
}
