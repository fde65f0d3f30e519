package sdk

import (
	"gyre/internal/zitibase/attr"
	"gyre/model"
)

// update sets the cost or precedence of the open listeners (multiListener in ziti/edge/network/listener.go of
// sdk-golang). Before 94e28c6d it goes to the binds that routers have accepted, and is then forgotten. Since then it
// goes to those that they have confirmed, and the others get it with their confirmation.
func (h *Host) update(u attr.Update) {
	for i := range h.listeners {
		l := &h.listeners[i]
		if !l.open {
			continue
		}
		l.isUpdated = true
		h.setValues(l, l.values.With(u))
		for _, b := range h.binds {
			if b.listener == l.id && !b.isReplaced && (b.established || b.connected && h.has(model.ForgetsUpdates)) {
				h.sendUpdate(b, u)
			}
		}
	}
}

// repeatUpdate sends the values of a listener after each confirmation of its bind b, if the application has ever set
// any (reconcile). The router may have taken over an older terminator, or created it again from the bind.
func (h *Host) repeatUpdate(b bind) {
	for i := range h.listeners {
		if l := &h.listeners[i]; l.id == b.listener && l.isUpdated && !h.has(model.ForgetsUpdates) {
			h.sendUpdate(b, l.values.Only(attr.CostAndPrecedence))
		}
	}
}

func (h *Host) sendUpdate(b bind, u attr.Update) {
	if r := h.routerOf(b.router); r.connected() {
		h.out.Send(r.conn, model.Msg{Kind: model.SDKUpdate, Req: b.serial, Body: &u})
	}
}

// bindValues returns the values that a new bind of l has.
func (h *Host) bindValues(l *listener) attr.Values {
	if h.has(model.ForgetsUpdates) {
		return attr.Values{Key: l.values.Key}
	}
	return l.values
}

// rekey gives the open listeners a new key, and replaces their binds without ending them, so that the new ones take the
// terminators over. sdk-golang keeps one key for each listener id (newListenerManager in ziti/ziti.go), but routers do
// not rely on that.
func (h *Host) rekey() {
	for i := range h.listeners {
		if l := &h.listeners[i]; l.open {
			values := l.values
			values.Key++
			h.setValues(l, values)
		}
	}
	for i := range h.binds {
		h.binds[i].isReplaced = true
	}
	h.makeMoreListeners()
}

// setValues changes the values of a listener, and tells the checker.
func (h *Host) setValues(l *listener, to attr.Values) {
	if l.values != to {
		l.values = to
		h.out.Note(model.Msg{Kind: model.NoteValues, Service: l.service, N: l.index, Body: to.Body()})
	}
}
