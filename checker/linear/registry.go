package linear

import (
	"fmt"

	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// verb is what an operation on a terminator id does.
type verb uint8

const (
	create verb = iota + 1
	remove
	update // It changes no position, and succeeds only if the row exists.
)

// want returns the parity of the positions at which the operation may report success.
func (v verb) want() uint32 {
	if v == remove {
		return 0
	}
	return 1
}

// witness tracks the positions of one id. Position 0 is before the first create; at odd positions the row exists, at
// even ones it does not. Every answer gets the lowest position that it can have.
type witness struct {
	now   uint32 // newest position
	floor uint32 // highest position of an operation that has returned
}

// found returns the position of an answer that wrote nothing: the first one with the state it saw, from floor on.
func found(v verb, floor uint32) uint32 {
	if floor&1 == v.want() {
		return floor
	}
	return floor + 1
}

// admit reports whether a successful answer about a terminator id is linearizable. The creates and deletes of the
// id in the log are numbered, and p.now is the latest number. written is the number of the operation's own write,
// or 0. seenAtCall is the highest number that a completed operation had seen when this one was called. The answer
// is legal if the state that it reports is in the log by now. Later operations must then see at least that state
// (p.floor).
func (p *witness) admit(v verb, written, seenAtCall uint32) bool {
	at := written
	if written == 0 {
		at = found(v, seenAtCall)
	}
	if at > p.now {
		return false
	}
	p.floor = max(p.floor, at)
	return true
}

// client is a router and its requests.
type client struct {
	node sim.NodeID
	open []int32 // operations under way, by request number
}

// openMax bounds the open operations of a router, and openAge how long one stays open, because some releases never
// answer a request that failed. Operations beyond that count as lost.
const (
	openMax = 4096
	openAge = 30 * sim.Second
)

// handleRequest opens an operation for each terminator id in a router's create or remove request.
func (j *Judge) handleRequest(r *client, e *sim.Effect[model.Msg]) {
	m := &e.Msg
	// A generation numbers the router's decisions about an id. A create carries it in Index, a batch of removes in
	// Gens.
	if m.Kind == model.CreateRequest {
		j.openOperation(r, e, create, m.Term, m.Index)
		return
	}
	if m.Kind == model.UpdateRequest {
		j.openOperation(r, e, update, m.Term, 0)
		return
	}
	if list, ok := m.Body.(*model.TermList); ok {
		for i, id := range list.Terms {
			gen := uint64(0)
			if i < len(list.Gens) {
				gen = list.Gens[i]
			}
			j.openOperation(r, e, remove, id, gen)
		}
		return
	}
	j.openOperation(r, e, remove, m.Term, 0)
}

// openOperation records that router r has sent, in effect e, a request (v) about the terminator id. gen
// is the version of the router's decision about that id. The operation keeps what was known of the id at this moment,
// against which its answer is checked later.
func (j *Judge) openOperation(r *client, e *sim.Effect[model.Msg], v verb, id model.TermID, gen uint64) {
	j.expireOperations(r)

	k := &j.keys
	keyIndex := k.findOrAdd(id)
	term := &k.list[keyIndex]
	term.asked = max(term.asked, gen) // the newest version that the router has asked for
	if v == create {
		term.service, term.n = e.Msg.Service, e.Msg.N
		j.attempts.requested[attempt{id, gen}] = j.seq + 1 // the call below
	} else if v == remove {
		j.lifeCycles.askedToRemove(id)
	}

	slot := k.allocateOperation()
	k.ops[slot] = operation{
		verb: v, key: keyIndex, gen: gen,
		peer: j.connections.peer(e.Conn, r.node), conn: e.Conn, req: e.Msg.Req, // to match the answer
		floor: term.floor, seen: term.seen, // what any client, and what this router, has seen of the id
		call: j.at, seq: j.tick(), // the time of the call, on the virtual and on the logical clock
	}
	k.linkOperation(term, slot)
	r.open = append(r.open, slot)
}

// expireOperations bounds the memory for the open operations of router r. It gives up the oldest ones as lost, for as
// long as they are too many or too old.
func (j *Judge) expireOperations(r *client) {
	const oldest = 0
	for len(r.open) > 0 && (len(r.open) >= openMax || j.at.Sub(j.keys.ops[r.open[oldest]].call) > openAge) {
		j.closeAsUnknown(r, oldest)
	}
}

// closeOperation forgets the n-th open operation of router r.
func (j *Judge) closeOperation(r *client, n int) {
	k := &j.keys
	slot := r.open[n]
	keyIndex := k.ops[slot].key // of the operation's terminator id
	r.open = append(r.open[:n], r.open[n+1:]...)
	k.unlinkOperation(&k.list[keyIndex], slot)
	k.spare = append(k.spare, slot)
	k.retire(keyIndex) // The id can be forgotten too, if nothing else needs it.
}

// connectionLost gives up the operations that a router sent over a connection that is gone. Their outcome is
// unknown.
func (j *Judge) connectionLost(node sim.NodeID, conn sim.ConnID) {
	if !j.hasRole(node, router) {
		return
	}
	r := &j.routers[j.routerIndex[node]]
	for n := 0; n < len(r.open); n++ {
		// closeAsUnknown removes the n-th element, so the same index is visited again.
		if j.keys.ops[r.open[n]].conn == conn {
			j.closeAsUnknown(r, n)
			n--
		}
	}
}

// closeAsUnknown ends an operation without a known outcome. It may still take effect later, which the log will show.
func (j *Judge) closeAsUnknown(r *client, n int) {
	j.countUnknown(r.node, &j.keys.ops[r.open[n]])
	j.closeOperation(r, n)
}

// countUnknown counts an operation without a known outcome.
func (j *Judge) countUnknown(node sim.NodeID, o *operation) {
	if o.verb == update { // It says nothing about whether the row exists.
		return
	}
	j.outcomes.lost++
	if o.written != 0 {
		j.outcomes.tookEffect++
	}
	if j.record != nil {
		j.record.addRouterOp(j, node, o, false, model.None)
	}
}

// handleReply ends the open operations of router r that reply answers, of which a batch of removes has several. A
// definite answer, which is OK or, for a remove, NotFound, is checked. Any other answer leaves the outcome unknown.
func (j *Judge) handleReply(r *client, reply *answer) {
	v := create
	if reply.m.Kind == model.RemoveReply {
		v = remove
	} else if reply.m.Kind == model.UpdateReply {
		v = update
	}
	definite := reply.m.Code == model.OK || v == remove && reply.m.Code == model.NotFound
	// Closing an operation removes it from r.open, so n advances only past those that stay.
	for n := 0; n < len(r.open); {
		op := &j.keys.ops[r.open[n]]
		sameRequest := op.req == reply.m.Req && op.verb == v
		samePeer := op.peer == reply.by || op.peer == 0 // The peer is 0 if it is not known.
		switch {
		case !sameRequest || !samePeer:
			n++
		case definite:
			j.checkDefiniteAnswer(r, op, reply)
			j.closeOperation(r, n)
		default:
			j.closeAsUnknown(r, n)
		}
	}
}

// checkDefiniteAnswer checks that the reply to the operation op of router r is linearizable, and that it is not older
// than what the router already knew. It also adds op to the history for an external checker, if one is recorded.
func (j *Judge) checkDefiniteAnswer(r *client, op *operation, reply *answer) {
	term := &j.keys.list[op.key]
	j.tick() // The return gets a time of its own on the logical clock.
	j.outcomes.judged++
	linearizable := term.admit(op.verb, op.written, op.floor)
	if !linearizable {
		about := About{term.router, term.service, term.n, term.id}
		const unknownLogStep = 0
		j.registryViolation.add(j.step, unknownLogStep, reply.at, about,
			func() string { return j.describeNonlinearizable(r, op, term, reply) })
	}
	if j.record != nil {
		const outcomeKnown = true
		j.record.addRouterOp(j, r.node, op, outcomeKnown, reply.m.Code)
	}
	if op.verb != update {
		j.checkRowRead(r, op, term, reply)
	}
}

// describeNonlinearizable says why an answer is not linearizable: what the controller claimed, what the log says,
// and when the router asked.
func (j *Judge) describeNonlinearizable(r *client, op *operation, term *key, reply *answer) string {
	claim, truth, change := "exists", "did not have", "deleted"
	if op.verb == remove {
		claim, truth, change = "is gone", "had", "created"
		if reply.m.Code == model.NotFound {
			claim = "is not there"
		}
	}
	text := fmt.Sprintf("%s told %s at %s that %s %s, but the cluster %s that terminator when %s asked at %s",
		j.nodeName(reply.by), j.nodeName(r.node), formatTime(reply.at), j.termName(term.id), claim, truth,
		j.nodeName(r.node), formatTime(op.call))
	if term.index > 0 {
		text += fmt.Sprintf("; it was %s at %s (log index %d)", change, formatTime(term.changed), term.index)
	}
	if reply.index != noIndex {
		text += fmt.Sprintf("; %s had applied the log up to index %d", j.nodeName(reply.by), reply.index)
	}
	return text
}

// rowCreated handles a row that was created.
func (j *Judge) rowCreated(e *model.Entry, f *ledger.Fact) {
	i := j.keys.findOrAdd(f.Row.Term)
	x := &j.keys.list[i]
	x.service, x.n, x.router = f.Row.Service, f.Row.Index, f.Row.Router
	j.advancePosition(i, e, create)
	j.hosting.countRow(j, e, x, 1)
}

// rowConfirmed handles a log entry that creates a terminator which exists already. The controller that submitted the
// entry gets the result from the leader, however far its own database is behind. So its answer to the router is as
// fresh as the entry, and must not be taken for a stale read.
func (j *Judge) rowConfirmed(e *model.Entry) {
	k := &j.keys
	i, ok := k.at[e.Term]
	if !ok {
		return
	}
	// Mark the open creates that wait at that controller. Links are slot numbers plus one, so 0 means none.
	for n := k.list[i].first; n != 0; n = k.ops[n-1].next {
		if o := &k.ops[n-1]; o.verb == create && o.peer == e.Source {
			o.confirmedAt = j.index
		}
	}
}

// rowDeleted handles a row that was deleted.
func (j *Judge) rowDeleted(e *model.Entry, f *ledger.Fact) {
	i := j.keys.findOrAdd(f.Row.Term)
	j.advancePosition(i, e, remove)
	j.hosting.countRow(j, e, &j.keys.list[i], -1)
}

// advancePosition records that the log entry e has created or deleted (v) the terminator id j.keys.list[i]. The changes
// of an id are numbered, and such a number is called a position. If a router's open operation wrote the entry, it is
// given the new position.
func (j *Judge) advancePosition(i int32, e *model.Entry, v verb) {
	term := &j.keys.list[i]
	term.now++
	term.before, term.index = term.index, j.index // the log indexes of its last two changes
	term.changed = j.at

	byRouter := e.Origin == model.ByRouter
	if byRouter {
		if op := j.keys.soleWriter(term, v, e.Source); op != nil {
			op.written, op.effect = term.now, j.seq
			return
		}
	}
	// No operation accounts for the write. The optional history for an external checker needs one, so add it there.
	if j.record != nil {
		j.record.addInternalWrite(j, term, e, v)
	}
	if byRouter {
		j.outcomes.tookEffect++ // It counts as a lost request that took effect.
	}
}

// soleWriter finds the request behind a log entry that creates or removes (v) term, and that the given controller has
// submitted. The candidates are the open operations of that kind which were sent to this controller and have no write
// yet.
//
// It returns nil unless there is exactly one. It does not guess among several: their answers are then checked as if
// they had only read the terminator, which cannot cause a false alarm.
func (k *keys) soleWriter(term *key, v verb, controller sim.NodeID) *operation {
	var writer *operation
	for n := term.first; n != 0; n = k.ops[n-1].next { // Links are slot numbers plus one, so 0 ends the list.
		if op := &k.ops[n-1]; op.verb == v && op.written == 0 && op.peer == controller {
			if writer != nil {
				return nil
			}
			writer = op
		}
	}
	return writer
}

// finishInternalDelete ends a delete of terminators that a controller or the operator, and not a router, has asked for.
// Linearizability needs the time at which each operation returned, but no reply is sent for such a delete. So it counts
// as returned now, when the controller that submitted the log entry e applies it at the given index.
func (j *Judge) finishInternalDelete(index uint64, e *model.Entry) {
	switch e.Verb {
	case model.DeleteTerm:
		j.markDeleteReturned(e.Term, index)
	case model.DeleteTerms:
		for _, id := range e.Terms {
			j.markDeleteReturned(id, index)
		}
	}
}

// markDeleteReturned records that the delete of terminator id at a log index has returned, so that all operations which
// start from now on must see it. It does nothing unless that delete is the latest change of the id.
func (j *Judge) markDeleteReturned(id model.TermID, index uint64) {
	i, ok := j.keys.at[id]
	if !ok || j.keys.list[i].index != index {
		return
	}
	term := &j.keys.list[i]
	j.tick() // The return gets a time of its own on the logical clock.
	// floor is the oldest version that a new operation may see, and now is the latest version.
	term.floor = max(term.floor, term.now)
	if j.record != nil {
		j.record.returned(j, term)
	}
	j.keys.retire(i) // The id may be forgotten if no operation needs it.
}
