package cause

import (
	"gyre/model"
	"gyre/sim"
)

// edits remembers in which step each router has last learned of an edit of a service that it hosts. An edit that is
// still on its way, or of which the router gets a further copy, cannot make it do anything.
type edits struct {
	news  map[editKey]news
	polls map[sim.NodeID]bool // routers that ask for lists of their services, and ignore the data model
	// identityEdited has the log index of the last edit of each router's identity.
	identityEdited map[sim.NodeID]uint64

	// A program's edit is to open or close a listener. The router learns of that by a bind or an unbind.
	listenerStep uint64 // in which a program has last done so
	inTransit    map[bindMessage]bool
	arrivalStep  uint64 // in which a router has last got one of those messages
}

type bindMessage struct {
	bindKey
	kind model.Kind
}

// An editKey names a service of a router. With the service 0 it names the router's identity, which concerns them all.
type editKey struct {
	router  sim.NodeID
	service model.ServiceID
}

type news struct {
	version uint64 // the newest that the router has been sent
	step    uint64
}

func newEdits() edits {
	return edits{
		news: map[editKey]news{}, polls: map[sim.NodeID]bool{}, identityEdited: map[sim.NodeID]uint64{},
		inTransit: map[bindMessage]bool{},
	}
}

// ListenerChanged handles a program's note that it has opened or closed a listener.
func (c *Tracker) ListenerChanged(s sim.Stamp) { c.edits.listenerStep = s.Step }

func (x *edits) bindSent(s sim.Stamp, m bindMessage) {
	if s.Step == x.listenerStep {
		x.inTransit[m] = true
	}
}

func (x *edits) bindDelivered(s sim.Stamp, m bindMessage) {
	if x.inTransit[m] {
		delete(x.inTransit, m)
		x.arrivalStep = s.Step
	}
}

// arrivesIn reports whether a router learns of an edit of a service in the given step.
func (x *edits) arrivesIn(s sim.Stamp, service model.ServiceID) bool {
	return x.arrivalStep == s.Step || x.lastStep(s.Node, service) == s.Step
}

// Applied handles the newest entry of the log.
func (c *Tracker) Applied(e *model.Entry) {
	if e.Origin == model.ByOperator && e.Router != 0 && e.Service == 0 {
		c.edits.identityEdited[e.Router] = c.view.Log.Index()
	}
}

// delivered handles a ServiceList, a DataState or a ChangeSet.
func (x *edits) delivered(s sim.Stamp, m *model.Msg) {
	if x.polls[s.Node] && m.Kind != model.ServiceList {
		return
	}
	if m.Kind == model.DataState {
		x.learn(s, 0, min(m.Aux, x.identityEdited[s.Node])) // A faulty controller raises Aux without an edit.
	} else if m.Kind == model.ChangeSet && m.Flags&model.Identity != 0 {
		x.learn(s, 0, m.Index)
	}
	if list, ok := m.Body.(*model.DesiredList); ok {
		for _, w := range list.Wanted {
			x.learn(s, w.Service, w.Version)
		}
	}
}

func (x *edits) learn(s sim.Stamp, service model.ServiceID, version uint64) {
	if key := (editKey{s.Node, service}); version > x.news[key].version {
		x.news[key] = news{version, s.Step}
	}
}

// lastStep returns the step in which a router has last learned of an edit of a service, or 0.
func (x *edits) lastStep(router sim.NodeID, service model.ServiceID) uint64 {
	return max(x.news[editKey{router, service}].step, x.news[editKey{router, 0}].step)
}

// DesiredChanged handles a router's note that it has to host another number of terminators for a service.
func (c *Tracker) DesiredChanged(s sim.Stamp, service model.ServiceID) {
	key := editKey{s.Node, service}
	c.edits.news[key] = news{c.edits.news[key].version, s.Step}
}
