package history

import (
	"iter"

	"gyre/model"
	"gyre/sim"
)

// Traffic counts what routers and controllers have asked of each other.
type Traffic struct {
	CreateRequests uint64
	Removes        uint64 // terminators that routers have asked to remove
	Busy, Refused  uint64 // replies that said busy, and those with any other error
	Validations    uint64 // terminators that controllers have asked routers about
	Audits         uint64 // with which routers of the reference replace retries
	Peak           uint64 // the most requests of one router within one second

	rates []rate // by node
}

// A rate counts the requests of a router within one second.
type rate struct {
	second int64
	count  uint64
}

// A Request is a router's request to create or remove one terminator. Its span ends Never if no answer has arrived.
type Request struct {
	Span
	Router, Controller sim.NodeID // Controller is the one that has answered.
	Term               model.TermID
	Service            model.ServiceID // of a create
	IsRemove           bool
	Code               model.Code
}

type requestKey struct {
	conn     sim.ConnID
	id       uint64
	term     model.TermID
	isRemove bool
}

// Terms yields the terminators that a request or a reply is about.
func Terms(m *model.Msg) iter.Seq[model.TermID] {
	return func(yield func(model.TermID) bool) {
		list, isBatch := m.Body.(*model.TermList)
		if !isBatch {
			yield(m.Term)
			return
		}
		for _, id := range list.Terms {
			if !yield(id) {
				return
			}
		}
	}
}

// Effect records the requests among the effects of a node.
func (r *Record) Effect(node sim.NodeID, e *sim.Effect[model.Msg]) {
	switch m := &e.Msg; {
	case e.Kind == sim.Note && m.Kind == model.NoteRefused: // It stands for m.N creates that were answered with busy.
		r.CreateRequests += uint64(m.N)
		r.Busy += uint64(m.N)
		r.countRate(node, uint64(m.N))
	case e.Kind != sim.Send:
	case m.Kind == model.CreateRequest || m.Kind == model.RemoveRequest:
		r.countRate(node, 1)
		for id := range Terms(m) {
			r.addRequest(node, requestKey{e.Conn, m.Req, id, m.Kind == model.RemoveRequest}, m.Service)
		}
	case m.Kind == model.ValidateRequest:
		if list, ok := m.Body.(*model.CheckList); ok {
			r.Validations += uint64(len(list.Checks))
		}
	case m.Kind == model.Audit:
		r.Audits++
	}
}

func (r *Record) countRate(router sim.NodeID, n uint64) {
	x := at(&r.rates, int(router))
	if second := int64(r.now()) / int64(sim.Second); second != x.second {
		*x = rate{second: second}
	}
	x.count += n
	r.Peak = max(r.Peak, x.count)
}

func (r *Record) addRequest(router sim.NodeID, key requestKey, service model.ServiceID) {
	if key.isRemove {
		r.Removes++
	} else {
		r.CreateRequests++
	}
	if l := r.Log; l.hasRoom() {
		l.unanswered[key] = append(l.unanswered[key], len(l.Requests))
		l.Requests = append(l.Requests, Request{
			Span: Span{r.now(), sim.Never}, Router: router, Term: key.term, Service: service, IsRemove: key.isRemove,
		})
	}
}

// Answered records that the reply to a create or remove request has reached a router.
func (r *Record) Answered(in *sim.Input[model.Msg]) {
	m := &in.Msg
	switch m.Code {
	case model.OK:
	case model.Busy:
		r.Busy++
	default:
		r.Refused++
	}
	if !r.Log.hasRoom() {
		return
	}
	for id := range Terms(m) {
		key := requestKey{in.Conn, m.Req, id, m.Kind == model.RemoveReply}
		waiting := r.Log.unanswered[key]
		if len(waiting) == 0 {
			continue
		}
		request := &r.Log.Requests[waiting[0]]
		request.To, request.Controller, request.Code = r.now(), in.From, m.Code
		r.Log.unanswered[key] = waiting[1:]
		if len(waiting) == 1 {
			delete(r.Log.unanswered, key)
		}
	}
}
