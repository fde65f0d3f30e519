package history

import (
	"iter"
	"slices"

	"gyre/internal/zitibase/gossip"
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

// A Request is a router's request to create or remove one terminator, or an entry that it gossips. Its span ends Never
// if no answer has arrived.
type Request struct {
	Span
	Router, Controller sim.NodeID // Controller is the one that it was sent to.
	Term               model.TermID
	Service            model.ServiceID // 0 if the run has never said
	IsRemove           bool
	Code               model.Code
}

type requestKey struct {
	conn     sim.ConnID
	id       uint64 // of the request, or the version of an entry
	term     model.TermID
	isRemove bool
	isGossip bool
}

// keyOf returns the key that a request about a terminator shares with its reply.
func keyOf(conn sim.ConnID, m *model.Msg, term model.TermID) requestKey {
	isRemove := m.Kind == model.RemoveRequest || m.Kind == model.RemoveReply
	return requestKey{conn: conn, id: m.Req, term: term, isRemove: isRemove}
}

// gossipKey returns the key that an entry shares with its confirmation.
func gossipKey(conn sim.ConnID, e gossip.Entry) requestKey {
	return requestKey{conn: conn, id: e.Version, term: e.Term, isRemove: e.Dead, isGossip: true}
}

func entriesOf(m *model.Msg) []gossip.Entry {
	if entries, ok := m.Body.(*gossip.Entries); ok {
		return entries.List
	}
	return nil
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
	case e.Kind == sim.Note && r.Log != nil:
		r.logNote(node, m)
	case e.Kind != sim.Send:
	case m.Kind == model.GossipChange && r.Log != nil && !r.isController(node):
		for _, entry := range entriesOf(m) {
			r.logRequest(node, gossipKey(e.Conn, entry), entry.Service)
		}
	case m.Kind == model.CreateRequest || m.Kind == model.RemoveRequest:
		r.countRate(node, 1)
		for id := range Terms(m) {
			r.addRequest(node, keyOf(e.Conn, m, id), m.Service)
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
	r.logRequest(router, key, service)
}

func (r *Record) logRequest(router sim.NodeID, key requestKey, service model.ServiceID) {
	l := r.Log
	if !l.hasRoom() {
		return
	}
	if service != 0 {
		l.serviceOf[key.term] = service
	}
	l.unanswered[key] = append(l.unanswered[key], len(l.Requests))
	l.Requests = append(l.Requests, Request{
		Span: Span{r.now(), sim.Never}, Router: router, Controller: l.peers[key.conn], Term: key.term,
		Service: l.serviceOf[key.term], IsRemove: key.isRemove,
	})
}

func (r *Record) logNote(node sim.NodeID, m *model.Msg) {
	switch {
	case m.Kind == model.NoteState && m.Service != 0:
		r.Log.serviceOf[m.Term] = m.Service
	case m.Kind == model.NoteListener:
		r.setListener(node, m)
	}
}

// Input tells the log where connections lead, and which entries of gossip a controller has confirmed.
func (r *Record) Input(in *sim.Input[model.Msg]) {
	switch {
	case !r.Log.hasRoom():
	case in.Kind == sim.Up && r.isController(in.From):
		r.Log.peers[in.Conn] = in.From
	case in.Kind == sim.Deliver && in.Msg.Kind == model.GossipStored:
		for _, entry := range entriesOf(&in.Msg) {
			r.logAnswer(gossipKey(in.Conn, entry), model.OK)
		}
	}
}

func (r *Record) isController(node sim.NodeID) bool {
	return slices.Contains(r.cluster.Controllers, node)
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
		r.logAnswer(keyOf(in.Conn, m, id), m.Code)
	}
}

func (r *Record) logAnswer(key requestKey, code model.Code) {
	waiting := r.Log.unanswered[key]
	if len(waiting) == 0 {
		return
	}
	request := &r.Log.Requests[waiting[0]]
	request.To, request.Code = r.now(), code
	r.Log.unanswered[key] = waiting[1:]
	if len(waiting) == 1 {
		delete(r.Log.unanswered, key)
	}
}
