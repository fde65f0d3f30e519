package gyretest_test

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// own is a very simple hosting registry. It requests each change at once, and repeats the request every five seconds
// until a controller confirms it.
type own struct {
	hosting.Base
	env     hosting.Env
	patient bool // repeats requests
	serial  uint32
	next    int     // the last entry that was repeated
	entries []entry // ascending by id
}

type entry struct {
	id    model.TermID
	key   hosting.Key
	state model.State
	askAt sim.Time // no request is sent before
}

const (
	askTimer = 1
	askEvery = 5 * sim.Second
)

func (o *own) Boot(map[hosting.Key]model.TermID) { o.env.Arm(askTimer, askEvery) }

func (o *own) Host(key hosting.Key) {
	if slices.ContainsFunc(o.entries, func(e entry) bool { return e.key == key && e.state != model.Deleting }) {
		return
	}
	o.serial++
	id := model.NewTermID(o.env.Self(), o.env.Life(), o.serial)
	o.entries = append(o.entries, entry{id: id, key: key})
	o.change(id, model.Establishing)
	o.ask(&o.entries[len(o.entries)-1])
}

func (o *own) Close(key hosting.Key) {
	for i := range o.entries {
		if e := &o.entries[i]; e.key == key && e.state != model.Deleting {
			if e.state == model.Establishing { // The delete must not overtake the create.
				e.askAt = o.env.Now().Add(askEvery)
			}
			o.change(e.id, model.Deleting)
			o.ask(e)
		}
	}
}

func (o *own) CreateReply(_ sim.NodeID, m *model.Msg) {
	if i, ok := o.find(m.Term); ok && o.entries[i].state == model.Establishing && m.Code == model.OK {
		o.change(m.Term, model.Established)
	}
}

func (o *own) RemoveReply(_ sim.NodeID, m *model.Msg) {
	if i, ok := o.find(m.Term); ok && o.entries[i].state == model.Deleting && m.Code == model.OK {
		o.change(m.Term, model.Absent)
		o.entries = slices.Delete(o.entries, i, i+1)
	}
}

func (o *own) Valid(id model.TermID) bool {
	i, ok := o.find(id)
	return ok && o.entries[i].state != model.Deleting
}

// Expire repeats requests until the queue of the channel is full: first what clients wait for, then the rest. Next time
// it continues with the following entry. If it always began with the first, the last ones might never be sent.
func (o *own) Expire(uint32) {
	o.env.Arm(askTimer, askEvery)
	for _, urgent := range []bool{true, false} {
		for range o.entries {
			o.next = (o.next + 1) % len(o.entries)
			e := &o.entries[o.next]
			if !o.patient || (e.state == model.Establishing) == urgent && !o.ask(e) {
				return
			}
		}
	}
}

// ask requests what an entry needs. It returns false if there is no controller, or its queue is full.
func (o *own) ask(e *entry) bool {
	if o.env.Now() < e.askAt {
		return true
	}
	m := model.Msg{Req: o.env.NextReq(), Term: e.id, Service: e.key.Service, N: e.key.Index, Router: o.env.Self()}
	switch e.state {
	case model.Establishing, model.Established: // what is there already is confirmed
		m.Kind = model.CreateRequest
	case model.Deleting:
		m.Kind = model.RemoveRequest
	}
	ctrl := o.env.ModelController()
	return ctrl != 0 && o.env.Send(ctrl, m) == model.OK
}

func (o *own) change(id model.TermID, to model.State) {
	i, _ := o.find(id)
	e := &o.entries[i]
	o.env.Note(model.Msg{
		Kind: model.NoteState, Term: id, Service: e.key.Service, N: e.key.Index, From: e.state, State: to,
	})
	e.state = to
}

func (o *own) find(id model.TermID) (int, bool) {
	return slices.BinarySearchFunc(o.entries, id, func(e entry, id model.TermID) int { return cmp.Compare(e.id, id) })
}

func (o *own) Entries(visit func(model.TermID, hosting.Key, model.State)) {
	for _, e := range o.entries {
		visit(e.id, e.key, e.state)
	}
}

func (o *own) Canon(c *sim.Canon) {
	c.Count("serial", uint64(o.serial), uint64(o.serial))
	c.Int("next", int64(o.next))
	for _, e := range o.entries {
		c.Ref("", model.ClassTerm, uint64(e.id))
		c.Int("service", int64(e.key.Service))
		c.Int("index", int64(e.key.Index))
		c.Int("state", int64(e.state))
	}
}
