package linear

import (
	"fmt"

	"gyre/checker/ledger"
	"gyre/model"
	"gyre/sim"
)

// hosting has the hosting registers, one for each service.
type hosting struct {
	services []register
	calls    [callsMax]call
	invoked  sim.OpID // operations of clients so far
	reads    uint64
	tooOld   uint64 // reads from an index older than what is remembered
	stale    uint64 // reads that are wrong if judged strictly: older than what a client had read before
	early    uint64 // or different from what had been written
	strict   violation
	relaxed  violation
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
	index   uint64
	at      sim.Time
	seq     int64
	count   int64
	credit  credit
	term    model.TermID // the last row that was created or deleted
	came    bool
	reads   uint64
	by      sim.NodeID // who answered the first read, and from which index
	from    uint64
	when    sim.Time
	last    sim.Time // call of the newest read
	step    uint64   // of the first read
	logStep uint64   // step in which the position began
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

// currentPosition returns the record of service s's state after the log entry at index, creating the record if
// needed. Lookups are checked against these records. Each service keeps only a window of them; when the window is
// full, its older half is checked and dropped.
func (h *hosting) currentPosition(j *Judge, s model.ServiceID, index uint64) *change {
	r := h.service(s)
	c := &r.window[len(r.window)-1]
	if c.index != index {
		if len(r.window) >= 2*windowMax {
			for i := range windowMax {
				h.checkPosition(j, s, r, &r.window[i])
			}
			n := copy(r.window, r.window[windowMax:])
			r.window, r.first = r.window[:n], r.first+windowMax
		}
		r.window = append(r.window, change{})
		c = &r.window[len(r.window)-1]
	}
	c.index, c.logStep = index, j.step
	c.at, c.seq = j.at, j.seq
	c.count, c.credit = r.count, r.credit
	return c
}

// countRow updates a service's number of terminators after terminator x was created (delta is 1) or deleted (delta
// is -1). Lookups may see that number change only as often as the operator's actions justify, which r.credit
// counts. An operator's delete justifies one decrement and, because the router may create the terminator again,
// one increment.
func (h *hosting) countRow(j *Judge, e *model.Entry, x *key, delta int64) {
	r := h.service(x.service)
	r.count += delta
	if delta < 0 && e.Origin == model.ByOperator {
		r.credit.ups++
		r.credit.downs++
		if j.record != nil {
			j.record.write(j, x.service, j.index, credit{1, 1})
		}
	}
	c := h.currentPosition(j, x.service, j.index)
	// Remember which terminator changed the number, for the text of a violation.
	c.term, c.came = x.id, delta > 0
}

// applyPolicy credits a service with the increments (ups) and decrements (downs) of its number of terminators that a
// change of policy justifies. If there are any, it records a new state of the service.
func (h *hosting) applyPolicy(j *Judge, f *ledger.Fact) {
	service := f.Row.Service
	r := h.service(service)
	credited := r.credit
	for n := range max(f.Was.Count, f.Now.Count) {
		r.changeWant(f.Was.Want(n), f.Now.Want(n))
	}
	if r.credit == credited {
		return
	}
	h.currentPosition(j, service, j.index)
	if j.record != nil {
		j.record.write(j, service, j.index, credit{r.credit.ups - credited.ups, r.credit.downs - credited.downs})
	}
}

// changeWant handles a change of what the policies want of one terminator. It updates the service's counts of
// wanted terminators (which must exist) and tolerated ones (which nobody may create, but which may stay). It also
// adds to r.credit the increment or decrement of the number of terminators that lookups may see as a result.
func (r *register) changeWant(from, to ledger.Want) {
	if from == to {
		return
	}
	for _, x := range [...]struct {
		want ledger.Want
		by   int64
	}{{from, -1}, {to, 1}} {
		switch x.want {
		case ledger.Wanted:
			r.wanted += x.by
		case ledger.Tolerated:
			r.tolerated += x.by
		}
	}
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

// startClientOp records that a controller begins to handle a client's lookup or write, with the newest state of the
// service that any client had seen by then (floor).
func (j *Judge) startClientOp(at sim.Time, in *sim.Input[model.Msg]) {
	h := &j.hosting
	c := &h.calls[in.Op%callsMax]
	// calls is a ring buffer, and a newer operation has taken the slot.
	if c.op != in.Op {
		return
	}
	c.kind, c.service = in.Msg.Kind, in.Msg.Service
	if e, ok := in.Msg.Body.(*model.Entry); ok {
		c.service = e.Service
	}
	r := h.service(c.service)
	// floor is as of the call only if the controller handles the call without delay, which prompt records.
	c.prompt, c.floor = c.at == at, r.floor
	if c.kind == model.OpEntry {
		r.writes++
	}
}

// finishClientOp ends a client's operation when the controller replies, and checks the answer if it was a lookup.
func (j *Judge) finishClientOp(s sim.Stamp, e *sim.Effect[model.Msg]) {
	h := &j.hosting
	c := &h.calls[e.Op%callsMax]
	// calls is a ring buffer, and a newer operation has taken the slot.
	if c.op != e.Op {
		return
	}
	switch c.kind {
	case model.OpEntry:
		h.service(c.service).writes--
	case model.OpLookup:
		h.checkLookup(j, c, s.Node, &e.Msg)
	}
	*c = call{}
}

// checkLookup checks a controller's answer to a lookup: m.N, the number of terminators of the service, must be what the
// log says at m.Index, the index that the controller had applied. It records the read with that state of the service,
// for checkPosition. A read from a state that is no longer remembered is only counted.
func (h *hosting) checkLookup(j *Judge, c *call, controllerID sim.NodeID, m *model.Msg) {
	service := h.service(c.service)
	n := len(service.window) - 1
	for n >= 0 && service.window[n].index > m.Index {
		n--
	}
	if n < 0 {
		h.tooOld++
		return
	}
	j.tick()
	h.reads++
	state := &service.window[n]
	// h.relaxed collects the answers that are wrong even if stale reads are allowed.
	if m.N != uint16(state.count) {
		h.relaxed.add(j.step, state.logStep, j.at, About{Service: c.service}, func() string {
			return fmt.Sprintf("%s: %s answered %d at %s, from index %d, where the log has %d", j.service(c.service),
				j.node(controllerID), m.N, point(j.at), m.Index, state.count)
		})
		return
	}
	if state.reads == 0 {
		// Keep the first read as the example for a violation.
		state.by, state.from = controllerID, m.Index
		state.when, state.step = j.at, j.step
	}
	state.reads++
	state.last = max(state.last, c.at)
	h.checkStrict(j, c, service, state, controllerID, service.first+uint64(n))
	if j.record != nil {
		// A stale read is allowed, so date its call back to when the state that it saw ended.
		from := c.seq
		if n+1 < len(service.window) {
			from = min(from, service.window[n+1].seq)
		}
		j.record.lookup(j, c.service, controllerID, m, from, service.first+uint64(n))
	}
}

// checkStrict checks a lookup against strict linearizability: it must reflect everything that was written or read
// before it began. Failures are counted for the report but are no violation, because controllers may serve stale
// reads. state is the state of the service that the lookup saw, and stateNumber its position in the service's
// history.
func (h *hosting) checkStrict(j *Judge, c *call, service *register, state *change, controllerID sim.NodeID,
	stateNumber uint64) {
	// c.floor is the newest state that any client had seen. It is as of the call only if c.prompt is set.
	stale := c.prompt && stateNumber < c.floor
	// With no write under way and no optional terminator, the count must be exactly the wanted one.
	unlikeWrite := !stale && service.writes == 0 && service.tolerated == 0 && state.count != service.wanted
	if stale {
		h.stale++
	}
	if unlikeWrite {
		// The answer differs from what the operator's completed writes ask for.
		h.early++
	}
	if stale || unlikeWrite {
		h.strict.add(j.step, state.logStep, j.at, About{Service: c.service}, func() string {
			if stale {
				return fmt.Sprintf("%s answered %d at %s from index %d, older than what a client had read before",
					j.node(controllerID), state.count, point(j.at), state.index)
			}
			return fmt.Sprintf("%s answered %d at %s, where %d was written", j.node(controllerID), state.count, point(j.at),
				service.wanted)
		})
	}
	service.floor = max(service.floor, stateNumber)
}
