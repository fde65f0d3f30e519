package router

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// fixReportUnusable is OpenZiti's fix of the answer to a call that meets a closing terminator.
const fixReportUnusable model.Suspect = 63

// pendingDial is a client's dial that waits for the answer of the hosting program.
type pendingDial struct {
	number uint64
	ctrl   sim.NodeID
	answer model.Msg
	until  sim.Time
}

// binder is a registry that knows by which bind a program hosts a terminator.
type binder interface {
	BindOf(id model.TermID) hosting.Bind
}

// handleRoute answers a controller's request to route a client's dial to a terminator. It answers at once if the
// terminator is unknown or hosted by the router itself. If an SDK hosts it, it dials the SDK, and passes on its
// answer or a timeout.
func (r *Router) handleRoute(ch *channel, m *model.Msg) {
	answer := model.Msg{Kind: model.RouteReply, Req: m.Req, Term: m.Term, Code: model.NotFound}
	r.offerID(m.Term, hosting.Key{Service: m.Service, Index: m.N})
	state := r.stateOf(m.Term)
	// OpenZiti knows a terminator until its removal is confirmed (Dial in dialer.go of router/xgress_edge and
	// router/xgress_edge_tunnel).
	deniesClosing := r.cfg.Release >= model.Reference
	if state == model.Absent || state == model.Deleting && deniesClosing {
		if !m.Term.SDK() && r.awaitsModel() || r.lacksPolicy(m.Service, m.N, m.Index) {
			answer.Code = model.Failed // The controller keeps the row.
		} else {
			r.trackDenial(m.Term)
		}
		r.transmit(ch, answer)
		return
	}
	// Only the registry of SDK terminators knows the connection to the hosting application.
	binds, isBound := r.edge.registry.(binder)
	isBound = isBound && m.Term.SDK()
	isProgramGone := isBound && !deniesClosing && !r.edge.isOpen(binds.BindOf(m.Term).Conn)
	switch {
	case (state == model.Deleting || isProgramGone) && r.applies(fixReportUnusable): // lookupHost, bdf8a698d
		answer.Code = model.Unusable
	case isProgramGone:
		answer.Code = model.Failed
	case isBound:
		answer.Code = model.OK
		r.edge.dialSDK(binds.BindOf(m.Term), ch.ctrl, answer)
		return
	default: // The router dials the server of its own terminator, even if that is closing.
		answer.Code = model.OK
	}
	r.transmit(ch, answer)
}

// stateOf returns the state of a terminator that the router, or an SDK through it, hosts. One that is being deleted
// counts only if no other has its id.
func (r *Router) stateOf(term model.TermID) (found model.State) {
	visit := func(id model.TermID, _ hosting.Key, state model.State) {
		if id == term && (found == model.Absent || found == model.Deleting) {
			found = state
		}
	}
	r.registry.Entries(visit)
	if r.edge.registry != nil {
		r.edge.registry.Entries(visit)
	}
	return found
}

// dialSDK forwards a client's dial to the application behind a bind. finishDials later sends answer to ctrl.
func (e *edge) dialSDK(b hosting.Bind, ctrl sim.NodeID, answer model.Msg) {
	e.dialSerial++
	e.dials = append(e.dials, pendingDial{e.dialSerial, ctrl, answer, e.r.now.Add(model.DialWait)})
	e.r.schedule(model.DialWait, actionDialTimeout, noController)
	if e.isOpen(b.Conn) {
		// Aux numbers the dial, and comes back in the SDK's answer.
		e.r.out.Send(b.Conn, model.Msg{Kind: model.SDKDial, Req: b.Serial, Aux: e.dialSerial})
	}
}

// finishDials removes the pending dials that match, and reports code to their controllers.
func (e *edge) finishDials(code model.Code, match func(pendingDial) bool) {
	for _, k := range e.dials {
		if match(k) {
			k.answer.Code = code
			e.r.send(k.ctrl, k.answer)
		}
	}
	e.dials = slices.DeleteFunc(e.dials, match)
}
