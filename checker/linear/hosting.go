package linear

import (
	"fmt"
	"slices"

	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// hosting has the hosting registers, one for each service.
type hosting struct {
	services    []register
	calls       [callsMax]call
	invoked     sim.OpID // operations of clients so far
	reads       uint64
	tooOld      uint64 // reads from an index older than what is remembered
	stale       uint64 // reads that are wrong if judged strictly: older than what a client had read before
	unlikeWrite uint64 // reads that differ from what had been written, which is also wrong only if judged strictly
	strict      violation
	violations  violation // answers that are wrong even if stale reads are allowed
}

// callsMax is how many operations of clients can be under way at once. Older ones are not judged strictly.
const callsMax = 1024

// windowMax is how many changes of a service are remembered. A read from a controller that is further behind is not
// judged.
const windowMax = 64

// call is an operation of a client that has begun.
type call struct {
	op      sim.OpID
	at      sim.Time
	seq     int64
	kind    model.Kind
	service model.ServiceID
	prompt  bool   // the controller handled it at the time of the call, so floor is as of the call
	floor   uint64 // newest position that clients had seen
}

// register is the history of one service according to the log. Its positions are the changes: created rows, deleted
// rows, and writes.
type register struct {
	count     int64 // rows
	wanted    int64
	tolerated int64
	routers   []sim.NodeID // that a policy has ever named as its hosts, ascending
	bound     []uint16     // by node: how many terminators its policy names
	credit    credit
	writes    int64 // of the operator that are under way
	floor     uint64
	first     uint64 // position of window[0]
	window    []change
	sweep     sweep
}

// credit is how many ups and downs the writes so far allow.
type credit struct {
	ups, downs int64
}

// change is a position: the state after one log entry.
type change struct {
	index       uint64
	at          sim.Time
	seq         int64
	count       int64
	credit      credit
	term        model.TermID // the last row that was created or deleted
	termCreated bool         // term was created, not deleted
	reads       uint64
	by          sim.NodeID // who answered the first read, and from which index
	from        uint64
	when        sim.Time
	last        sim.Time // call of the newest read
	step        uint64   // of the first read
	logStep     uint64   // step in which the position began
}

func (h *hosting) service(s model.ServiceID) *register {
	for int(s) >= len(h.services) {
		h.services = append(h.services, register{})
	}
	r := &h.services[s]
	if len(r.window) == 0 {
		r.window = append(r.window, change{})
	}
	return r
}

// recordState records the state of service id after the log entry at index, which is being applied, and returns that
// record. Clients' lookups are checked against these records. Several calls for one entry update the same record.
func (h *hosting) recordState(j *Judge, id model.ServiceID, index uint64) *change {
	service := h.service(id)
	if isNewEntry := service.window[len(service.window)-1].index != index; isNewEntry {
		h.trimWindow(j, id, service)
		service.window = append(service.window, change{})
	}
	// Store when the state began, the number of terminators, and how often that number was allowed to change so far.
	state := &service.window[len(service.window)-1]
	state.index, state.logStep = index, j.step
	state.at, state.seq = j.at, j.seq
	state.count, state.credit = service.count, service.credit
	return state
}

// trimWindow bounds the memory for the recent states of a service (its window). If the window is full, it checks the
// lookups that read the older half, and then drops that half.
func (h *hosting) trimWindow(j *Judge, id model.ServiceID, service *register) {
	if len(service.window) < 2*windowMax {
		return
	}
	for i := range windowMax {
		h.checkPosition(j, id, service, &service.window[i])
	}
	kept := copy(service.window, service.window[windowMax:])
	service.window = service.window[:kept]
	service.first += windowMax // the number of the oldest state that remains
}

// countRow updates a service's number of terminators after term was created (delta is 1) or deleted (delta
// is -1). Lookups may see that number change only as often as the operator's actions justify, which service.credit
// counts. An operator's delete justifies one decrement and, because the router may create the terminator again,
// one increment. A program's terminator may come and go at any time, so each of its changes justifies itself.
func (h *hosting) countRow(j *Judge, e *model.Entry, term *key, delta int64) {
	service := h.service(term.service)
	service.count += delta

	var gained credit
	switch {
	case term.id.SDK():
		service.tolerated += delta
		gained = credit{ups: max(delta, 0), downs: max(-delta, 0)}
	case delta < 0 && e.Origin == model.ByOperator:
		gained = credit{ups: 1, downs: 1}
	}
	service.credit.ups += gained.ups
	service.credit.downs += gained.downs
	if gained != (credit{}) && j.record != nil {
		j.record.write(j, term.service, j.index, gained)
	}

	state := h.recordState(j, term.service, j.index)
	// Remember which terminator changed the number, for the text of a violation.
	state.term, state.termCreated = term.id, delta > 0
}

// applyPolicy handles a change in how many terminators of a service a node is to host. Lookups may see the number of
// terminators rise (ups) and fall (downs) only as often as such changes justify, so applyPolicy adds to that allowance,
// the service's credit. If the credit grows, a new state of the service begins.
func (h *hosting) applyPolicy(j *Judge, change *ledger.Fact) {
	// A policy only permits a program to host. The program decides whether it does, and at how many routers.
	if !j.hasRole(change.Row.Router, router) {
		return
	}
	id := change.Row.Service
	service := h.service(id)
	if i, found := slices.BinarySearch(service.routers, change.Row.Router); !found {
		service.routers = slices.Insert(service.routers, i, change.Row.Router)
	}
	service.bound = grow(service.bound, int(change.Row.Router))
	service.bound[change.Row.Router] = change.Now.Count
	before := service.credit
	// Go through the terminators that the old policy (Was) or the new one (Now) covers.
	for n := range max(change.Was.Count, change.Now.Count) {
		service.changeWant(change.Was.Want(n), change.Now.Want(n)) // adds to service.credit
	}
	h.recordCredit(j, id, before)
}

// dropIdentity handles the delete of a router's identity. OpenZiti deletes its policies with it, and the model does so
// in later entries. Until then the router gives up its terminators, and may be sent their services again.
func (h *hosting) dropIdentity(j *Judge, router sim.NodeID) {
	for id := range h.services {
		if service := &h.services[id]; int(router) < len(service.bound) {
			before, n := service.credit, int64(service.bound[router])
			service.credit = credit{ups: before.ups + n, downs: before.downs + n}
			h.recordCredit(j, model.ServiceID(id), before)
		}
	}
}

// recordCredit begins a new state of a service if the entry that is being applied has added to its credit.
func (h *hosting) recordCredit(j *Judge, id model.ServiceID, before credit) {
	service := h.service(id)
	if service.credit == before {
		return
	}
	h.recordState(j, id, j.index)
	if j.record != nil { // A history is kept for the external checker porcupine.
		gained := credit{ups: service.credit.ups - before.ups, downs: service.credit.downs - before.downs}
		j.record.write(j, id, j.index, gained)
	}
}

// changeWant updates a service after the policies have changed their mind about one of its terminators. A terminator is
// wanted (it must exist), tolerated (nobody may create it, but it may stay) or unwanted. Besides counting these,
// changeWant adds to r.credit, the number of times that the service's count of terminators may legally rise (ups) and
// fall (downs).
func (r *register) changeWant(from, to ledger.Want) {
	if from == to {
		return
	}
	switch from {
	case ledger.Wanted:
		r.wanted--
	case ledger.Tolerated:
		r.tolerated--
	}
	switch to {
	case ledger.Wanted:
		r.wanted++
	case ledger.Tolerated:
		r.tolerated++
	}
	// A terminator may be created once it is wanted. It may be deleted once it is unwanted or merely tolerated.
	if to == ledger.Wanted {
		r.credit.ups++
	}
	if to == ledger.Unwanted || from == ledger.Wanted {
		r.credit.downs++
	}
}

// call numbers the operations of clients.
func (h *hosting) call(at sim.Time, seq int64) {
	h.invoked++
	h.calls[h.invoked%callsMax] = call{op: h.invoked, at: at, seq: seq}
}

// startClientOp records that a controller begins to handle a client's lookup or write. It also notes the newest state
// of the service that any client has seen by then (floor), since a strictly linearizable lookup must not see an older
// one.
func (j *Judge) startClientOp(at sim.Time, in *sim.Input[model.Msg]) {
	h := &j.hosting
	op := &h.calls[in.Op%callsMax]
	// calls is a ring buffer, and a newer operation has taken the slot.
	if op.op != in.Op {
		return
	}
	op.kind, op.service = in.Msg.Kind, in.Msg.Service
	if e, ok := in.Msg.Body.(*model.Entry); ok {
		op.service = e.Service
	}
	service := h.service(op.service)
	// If the call was delayed on its way, clients may have seen newer states since it was made. So floor is a valid bound
	// only if the call is handled at once (prompt).
	op.prompt, op.floor = op.at == at, service.floor
	if isWrite := op.kind == model.OpEntry; isWrite {
		service.writes++
	}
}

// finishClientOp ends a client's operation when the controller replies, and checks the answer if it was a lookup.
func (j *Judge) finishClientOp(s sim.Stamp, e *sim.Effect[model.Msg]) {
	h := &j.hosting
	op := &h.calls[e.Op%callsMax]
	// calls is a ring buffer, and a newer operation has taken the slot.
	if op.op != e.Op {
		return
	}
	switch op.kind {
	case model.OpEntry:
		h.service(op.service).writes-- // One write fewer is under way.
	case model.OpLookup:
		h.checkLookup(j, op, s.Node, &e.Msg)
	}
	*op = call{}
}

// checkLookup checks a controller's answer to a client that asked how many terminators a service has. The answer may be
// stale, but it must be the number that the log had at the index which the controller had applied.
//
// A correct answer goes on to three further checks: whether the operator's changes justify the number (later, in
// checkPosition), whether it is also fresh (checkStrict), and porcupine's, if a history is kept.
func (h *hosting) checkLookup(j *Judge, lookup *call, controllerID sim.NodeID, reply *model.Msg) {
	answered, appliedIndex := reply.N, reply.Index
	service := h.service(lookup.service)
	slot := service.slotAt(appliedIndex) // in service.window, the recent states
	if forgotten := slot < 0; forgotten {
		h.tooOld++
		return
	}
	j.tick() // the reply gets a time of its own on the logical clock
	h.reads++
	state := &service.window[slot]
	if answered != uint16(state.count) {
		h.violations.add(j.step, state.logStep, j.at, About{Service: lookup.service}, func() string {
			return fmt.Sprintf("%s: %s answered %d at %s, from index %d, where the log has %d", j.serviceName(lookup.service),
				j.nodeName(controllerID), answered, formatTime(j.at), appliedIndex, state.count)
		})
		return
	}

	state.addRead(j, lookup, controllerID, appliedIndex) // for checkPosition
	stateNumber := service.first + uint64(slot)
	h.checkStrict(j, lookup, service, state, controllerID, stateNumber)
	if j.record != nil {
		j.record.lookup(j, lookup.service, controllerID, reply, service.backdatedCall(lookup, slot), stateNumber)
	}
}

// backdatedCall returns the logical time at which porcupine is told that a lookup was called. Porcupine would reject a
// stale read, so the call is moved back to when the state that it saw, r.window[slot], was replaced.
func (r *register) backdatedCall(lookup *call, slot int) int64 {
	if wasReplaced := slot+1 < len(r.window); wasReplaced {
		return min(lookup.seq, r.window[slot+1].seq)
	}
	return lookup.seq
}

// slotAt returns where r.window has the state of the service at a log index, or -1 if that state is forgotten.
func (r *register) slotAt(index uint64) int {
	slot := len(r.window) - 1
	for slot >= 0 && r.window[slot].index > index {
		slot--
	}
	return slot
}

// addRead records that a controller, which had applied the log up to index, has answered a lookup from the state c.
func (c *change) addRead(j *Judge, lookup *call, controllerID sim.NodeID, index uint64) {
	if c.reads == 0 { // Keep the first read as the example for a violation.
		c.by, c.from = controllerID, index
		c.when, c.step = j.at, j.step
	}
	c.reads++
	c.last = max(c.last, lookup.at)
}

// checkStrict checks a lookup against strict linearizability: it must reflect everything that was written or read
// before it began. Failures are counted for the report but are no violation, because controllers may serve stale
// reads. state is the state of the service that the lookup saw, and stateNumber its position in the service's
// history.
func (h *hosting) checkStrict(j *Judge, lookup *call, service *register, state *change, controllerID sim.NodeID,
	stateNumber uint64) {
	// What other clients had seen at the time of the call is known only if the call reached the controller at once.
	newestSeenAtCall, isKnown := lookup.floor, lookup.prompt
	stale := isKnown && stateNumber < newestSeenAtCall
	// While a write is under way, or policies leave it open whether a terminator exists, several counts are right.
	countIsFixed := service.writes == 0 && service.tolerated == 0
	ignoresWrite := countIsFixed && state.count != service.wanted
	about := About{Service: lookup.service}
	switch {
	case stale:
		h.stale++
		h.strict.add(j.step, state.logStep, j.at, about, func() string {
			return fmt.Sprintf("%s answered %d at %s from index %d, older than what a client had read before",
				j.nodeName(controllerID), state.count, formatTime(j.at), state.index)
		})
	case ignoresWrite:
		h.unlikeWrite++
		h.strict.add(j.step, state.logStep, j.at, about, func() string {
			return fmt.Sprintf("%s answered %d at %s, where %d was written",
				j.nodeName(controllerID), state.count, formatTime(j.at), service.wanted)
		})
	}
	// Later lookups must not see an older state than this one did.
	service.floor = max(service.floor, stateNumber)
}
