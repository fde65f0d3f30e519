package drill

import (
	"slices"

	"gyre/internal/ziti/traits"
	"gyre/model"
	"gyre/sim"
)

// A watch observes in a run what the checker's report does not tell.
type watch struct {
	work    []work
	calls   []call
	reached [stages]sim.Time // when the work of each stage of a recovery was last done

	firstEntry map[model.TermID]loggedEntry
	createSent map[model.TermID]sim.Time // the last request
	overtaken  bool                      // the log has the delete of a terminator before a create that was under way

	unanswered []sentRemove
	lostRemove sim.Time // when the last remove was sent whose connection closed before the answer
	// refusedRemove is when a router has last heard that a remove has failed.
	refusedRemove sim.Time

	refusedAtStart int // creates, before the cluster has stored any
	hadLag         bool

	// The operator repeats an edit whose answer is late, and each copy in the log replaces terminators again.
	edits    map[edit]int
	lastEdit uint64 // the index of the newest
	created  map[terminator]bool

	unbound  map[binding]bool // the log's last word on it is an unbind
	lastBind uint64           // the index of the newest bind or unbind

	scans scans

	connected map[channel]bool
	forgotten map[channel]bool // by order of the operator
}

// A work is a message that a cluster at rest does not send.
type work struct {
	at        sim.Time
	kind      model.Kind
	node      sim.NodeID
	terms     []model.TermID  // of a create or remove request
	scannedAt sim.Time        // when the node's periodic scan last ran, or 0
	request   uint64          // its ID
	service   model.ServiceID // of a create request
	mayRepeat bool            // see noteBusy and noteRefusal
}

type sentRemove struct {
	at      sim.Time
	router  sim.NodeID
	conn    sim.ConnID
	request uint64
}

type loggedEntry struct {
	verb model.Verb
	at   sim.Time
}

// An edit names the service or the identity that is edited.
type edit struct {
	service model.ServiceID
	router  sim.NodeID
}

// A terminator is what stays the same when an edit replaces a row.
type terminator struct {
	service model.ServiceID
	router  sim.NodeID
	n       uint16
}

// A binding is a service that a router hosts itself.
type binding struct {
	service model.ServiceID
	router  sim.NodeID
}

type channel struct{ router, ctrl sim.NodeID }

type call struct {
	op     sim.OpID
	at     sim.Time
	result model.Code
}

// Restart implements play.Restarter.
func (w *watch) Restart() {
	*w = watch{
		firstEntry: map[model.TermID]loggedEntry{}, scans: newScans(),
		connected: map[channel]bool{}, forgotten: map[channel]bool{}, edits: map[edit]int{},
		created: map[terminator]bool{}, createSent: map[model.TermID]sim.Time{}, unbound: map[binding]bool{},
	}
}

func (w *watch) Event(sim.Time, sim.Outside) {}

func (w *watch) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	w.scans.input(s, in)
	w.followRemoves(s.At, s.Node, in)
	isReply := in.Msg.Kind == model.CreateReply || in.Msg.Kind == model.RemoveReply
	if in.Kind == sim.Deliver && isReply && in.Msg.Code == model.Busy && w.hadLag {
		w.noteBusy(s.Node, in.Msg.Req)
	}
	if in.Kind != sim.Command {
		return
	}
	switch in.Msg.Kind {
	case model.OpLag:
		w.hadLag = w.hadLag || in.Msg.Aux > 0
	case model.OpCall:
		w.calls = append(w.calls, call{op: in.Op, at: s.At})
	case model.OpDisconnect, model.OpConnect:
		w.forgotten[channel{s.Node, in.Msg.Peer}] = in.Msg.Kind == model.OpDisconnect
	}
}

// followRemoves forgets the removes of a router that are answered, and notes those that are refused or lost.
func (w *watch) followRemoves(at sim.Time, router sim.NodeID, in *sim.Input[model.Msg]) {
	isAnswer := in.Kind == sim.Deliver && in.Msg.Kind == model.RemoveReply
	if !isAnswer && in.Kind != sim.Down {
		return
	}
	if isAnswer && in.Msg.Code != model.OK && in.Msg.Code != model.Busy {
		w.refusedRemove = at
	}
	w.unanswered = slices.DeleteFunc(w.unanswered, func(r sentRemove) bool {
		if r.router != router || r.conn != in.Conn {
			return false
		}
		if isAnswer {
			return r.request == in.Msg.Req
		}
		w.lostRemove = max(w.lostRemove, r.at)
		return true
	})
}

// lastWaitingRemove returns when a router has last begun to wait before it repeats a remove, or 0. With the fix for
// S11, it waits as long after a refusal as for an answer that is lost.
func (w *watch) lastWaitingRemove(a model.Algorithm) sim.Time {
	if traits.PausesAfterRefusedRemove(a) {
		return max(w.lostRemove, w.refusedRemove)
	}
	return w.lostRemove
}

// noteBusy allows one repetition of a request that a controller has answered with busy after a lag. The timeouts of a
// lag narrow its rate limiter, which widens again only with further writes.
func (w *watch) noteBusy(router sim.NodeID, request uint64) {
	if x := w.findRequest(router, request); x != nil {
		x.mayRepeat = true
	}
}

// noteRefusal allows one repetition of a create that is refused because the operator has retired its service. With the
// fix for S31, a router keeps the terminator for a moment, and its id if the service comes back. With that for S54, the
// refusal may say that the controller is busy.
func (w *watch) noteRefusal(reply *model.Msg) {
	router := reply.Term.Router()
	if x := w.findRequest(router, reply.Req); x != nil && w.unbound[binding{x.service, router}] {
		x.mayRepeat = true
	}
}

// findRequest returns a create or remove request of a router, or nil.
func (w *watch) findRequest(router sim.NodeID, request uint64) *work {
	for i, x := range slices.Backward(w.work) {
		if x.node == router && x.request == request && x.terms != nil {
			return &w.work[i]
		}
	}
	return nil
}

func (w *watch) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	m := &e.Msg
	w.scans.effect(s, e)
	if e.Kind == sim.Reply {
		if i := slices.IndexFunc(w.calls, func(c call) bool { return c.op == e.Op }); i >= 0 {
			w.calls[i].result = m.Code
		}
	}
	if e.Kind != sim.Send && e.Kind != sim.Note {
		return
	}
	done := work{at: s.At, kind: m.Kind, node: s.Node, request: m.Req}
	switch m.Kind {
	case model.NoteChannel:
		w.connected[channel{s.Node, m.Peer}] = m.Flags&model.On != 0
		w.reached[connected] = s.At
	case model.CreateRequest, model.RemoveRequest:
		done.terms = []model.TermID{m.Term}
		if batch, ok := m.Body.(*model.TermList); ok {
			done.terms = slices.Clone(batch.Terms)
		}
		if m.Kind == model.CreateRequest {
			w.createSent[m.Term], done.service = s.At, m.Service
		} else {
			w.unanswered = append(w.unanswered, sentRemove{s.At, s.Node, e.Conn, m.Req})
		}
		done.scannedAt = w.scans.last[s.Node]
	case model.CreateReply:
		if m.Code != model.OK && len(w.firstEntry) == 0 {
			w.refusedAtStart++
		}
		if m.Code != model.OK {
			w.noteRefusal(m)
		}
		return
	case model.SDKBind:
		w.reached[bound] = s.At
	case model.NoteLeader:
		w.reached[elected] = s.At
	case model.ValidateRequest, model.SDKInspect:
	case model.NoteApplied:
		if entry, ok := m.Body.(*model.Entry); ok {
			w.noteEntry(s.At, entry)
			isEdit := entry.Verb == model.Touch || entry.Verb == model.TouchIdentity || entry.Verb == model.MakeIdentity
			if isEdit && m.Index > w.lastEdit {
				w.lastEdit = m.Index
				w.edits[edit{entry.Service, entry.Router}]++
			}
			if (entry.Verb == model.Bind || entry.Verb == model.Unbind) && m.Index > w.lastBind {
				w.lastBind, w.unbound[binding{entry.Service, entry.Router}] = m.Index, entry.Verb == model.Unbind
			}
		}
		return
	default:
		return
	}
	w.work = append(w.work, done)
}

// noteEntry looks for a delete that has overtaken its create. A controller handles the requests of a router
// concurrently, so that happens by chance if the two arrive together. It also happens if a fault holds up the create,
// so the time of sending counts. Only a validation then removes the terminator.
func (w *watch) noteEntry(at sim.Time, e *model.Entry) {
	ids := e.Terms
	if e.Verb == model.CreateTerm {
		first := w.firstEntry[e.Term]
		w.overtaken = w.overtaken || first.verb == model.DeleteTerms && w.createSent[e.Term].Sub(first.at) < sim.Second
		ids = []model.TermID{e.Term}
		w.created[terminator{e.Service, e.Router, e.N}] = true
	}
	for _, id := range ids {
		if _, ok := w.firstEntry[id]; !ok {
			w.firstEntry[id] = loggedEntry{e.Verb, at}
		}
	}
}

// dropConfirmations forgets the requests that were sent at the given times, which are sorted.
func (w *watch) dropConfirmations(times []sim.Time) {
	w.work = slices.DeleteFunc(w.work, func(x work) bool {
		_, found := slices.BinarySearch(times, x.at)
		return found && x.terms != nil
	})
}

// lastWork returns the zero value if there was none.
func (w *watch) lastWork() (last work) {
	if len(w.work) > 0 {
		last = w.work[len(w.work)-1]
	}
	return last
}

// describe says what was done, and by whom.
func (x work) describe(names *model.Names) string {
	what := " sent a " + x.kind.String()
	switch x.kind {
	case model.NoteChannel:
		what = " opened or closed a control channel"
	case model.NoteLeader:
		what = " gained or lost the leadership"
	default:
	}
	return names.Nodes[x.node] + what
}

// lastRepeat returns when a router last repeated a request that it had sent at or after from, or 0 if none has.
func (w *watch) lastRepeat(from sim.Time) (at sim.Time) {
	asked := map[model.TermID]model.Kind{}
	repeatedAfter := map[model.TermID]sim.Time{} // the scan that has explained the last repetition
	for _, x := range w.work {
		if x.at < from {
			continue
		}
		for _, id := range x.terms {
			switch {
			case asked[id] != x.kind:
			case x.kind == model.CreateRequest:
				at = x.at
			case id.SDK():
				// The end of a channel removes a program's terminator once more, if its unbind has not been answered yet.
			case w.scans.closedAt[id] <= x.scannedAt && repeatedAfter[id] < x.scannedAt:
				repeatedAfter[id] = x.scannedAt
			default:
				at = x.at
			}
			asked[id] = x.kind
			if x.mayRepeat {
				delete(asked, id)
			}
		}
	}
	return at
}

// createdSince counts the terminators that routers have asked to create at or after a time.
func (w *watch) createdSince(from sim.Time) int {
	ids := map[model.TermID]bool{}
	for _, x := range w.work {
		if x.at >= from && x.kind == model.CreateRequest {
			ids[x.terms[0]] = true
		}
	}
	return len(ids)
}
