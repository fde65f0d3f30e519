package modellog

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// Start is the time of day at which every run begins.
var Start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// kindsSince140 are the events that controllers before ziti-1.4.0-pre do not write.
var kindsSince140 = []eventlog.Kind{
	eventlog.Connected, eventlog.HasLeader, eventlog.Leaderless, eventlog.ReadOnly, eventlog.ReadWrite,
}

// logEvent writes an event to the log of a controller in the format of its release. It omits kinds of events that
// the release does not have.
func (x *eventLogger) logEvent(at sim.Time, c *controller, e eventlog.Event) {
	oldFormat := c.release < model.Ziti140Pre
	if oldFormat && slices.Contains(kindsSince140, e.Kind) {
		return
	}
	e.Time = Start.Add(time.Duration(at) * time.Microsecond)
	if !oldFormat {
		e.Controller = x.name(c.node)
	}
	x.buffer = e.Append(x.buffer[:0], oldFormat)
	x.write(c.node, x.buffer)
}

func (x *eventLogger) name(node sim.NodeID) string { return x.names.Name(sim.Nodes, uint64(node)) }

// logConnect writes that a process has connected, and from where. Each process has a machine of its own.
func (x *eventLogger) logConnect(at sim.Time, c *controller, what string, who, process sim.NodeID) {
	x.logEvent(at, c, eventlog.Event{Kind: eventlog.Connected, Entity: what, ID: x.name(who),
		Address: fmt.Sprintf("10.0.%d.%d:6262", process>>8, process&0xff)})
}

// logRouterState logs that a router has connected to or disconnected from a controller, followed by an online or
// offline event for each of its terminators.
func (x *eventLogger) logRouterState(at sim.Time, c *controller, router sim.NodeID, online bool) {
	kind, terminatorKind := eventlog.RouterOffline, eventlog.TerminatorOffline
	if online {
		kind, terminatorKind = eventlog.RouterOnline, eventlog.TerminatorOnline
	}
	x.logEvent(at, c, eventlog.Event{Kind: kind, ID: x.name(router)})
	for _, r := range x.rowsOf(router) {
		x.logEvent(at, c, x.terminatorEvent(terminatorKind, r))
	}
}

// logPeerState writes that another controller has connected or is gone. The leader keeps that in the model, too.
func (x *eventLogger) logPeerState(at sim.Time, c *controller, peer sim.NodeID, on bool) {
	kind, why := eventlog.PeerDisconnected, "raft.peers.disconnected"
	if on {
		kind, why = eventlog.PeerConnected, "raft.peers.connected"
	}
	x.logEvent(at, c, eventlog.Event{Kind: kind, Entity: "controllers", ID: x.name(peer)})
	if c.leads {
		x.updateController(at, c, peer, why)
	}
}

// updateController writes that the leader updates the state of a controller in the model.
func (x *eventLogger) updateController(at sim.Time, leader *controller, id sim.NodeID, why string) {
	x.logTransaction(at, leader, 0, []eventlog.Event{{Kind: eventlog.Updated, Entity: "controllers", ID: x.name(id),
		Name: x.name(id), Author: eventlog.Author{Type: "controller"}, Source: why}})
}

// terminatorEvent returns a log event of the given kind about the terminator r. Its host is the router, or the SDK
// program if one hosts it.
func (x *eventLogger) terminatorEvent(kind eventlog.Kind, r ledger.Row) eventlog.Event {
	t := eventlog.Terminator{
		Service: x.names.Services[r.Service], Router: x.name(r.Router), Host: x.name(r.Router), Binding: "tunnel",
		Precedence: "default",
	}
	if hostedBySDK := r.Index >= model.SDKIndex; hostedBySDK {
		t.Binding, t.Host = "edge", fmt.Sprintf("sdk%d", r.Index-model.SDKIndex+1)
	}
	return eventlog.Event{
		Kind: kind, Entity: eventlog.Terminators, ID: x.names.Name(model.ClassTerm, uint64(r.Term)), Terminator: t,
	}
}

// logEntry writes the effects of raft log entry e to the event log of leader c, as one transaction. The effects
// are the terminators that applied lists as created and deleted, and the operator's edit, if e is one.
func (x *eventLogger) logEntry(at sim.Time, c *controller, e *model.Entry, applied *change) {
	var list []eventlog.Event
	for _, r := range applied.created {
		list = append(list, x.terminatorEvent(eventlog.Created, r))
	}
	for _, r := range applied.deleted {
		list = append(list, x.terminatorEvent(eventlog.Deleted, r))
	}
	if edit, ok := x.editEvent(e); ok {
		list = append(list, edit)
	}
	for i := range list {
		x.setAuthor(c, e, &list[i])
	}
	x.logTransaction(at, c, applied.index, list)
}

// logTransaction writes the entity changes of one database transaction to the event log of controller c, and then a
// commit event for each. index is that of the raft entry. Releases before 2.1.0 also log a separate terminator event.
func (x *eventLogger) logTransaction(at sim.Time, c *controller, index uint64, changes []eventlog.Event) {
	for i := range changes {
		e := &changes[i]
		x.serial++
		// The id of a change looks like a UUID, but is deterministic.
		e.Change, e.Version = fmt.Sprintf("%08x-0000-4000-8000-%012x", c.node, x.serial), versionOf(c.release)
		if c.release >= model.Ziti140Pre {
			e.Index = index
		}
		x.logEvent(at, c, *e)
	}
	for _, e := range changes {
		x.logEvent(at, c, eventlog.Event{Kind: eventlog.Committed, Change: e.Change})
		if e.Entity == eventlog.Terminators && c.release < model.Ziti210 { // ziti 2 no longer says it twice
			// Map Created to TerminatorCreated and so on; both groups of constants have the same order.
			e.Kind += eventlog.TerminatorCreated - eventlog.Created
			x.logEvent(at, c, e)
		}
	}
}

// editEvent returns the entity change for an operator's edit of a policy, service or identity. It returns false
// for entries about terminators.
func (x *eventLogger) editEvent(e *model.Entry) (eventlog.Event, bool) {
	service, router := x.names.Services[e.Service], x.name(e.Router)
	identityEvent := func(kind eventlog.Kind) eventlog.Event {
		return eventlog.Event{Kind: kind, Entity: "identities", ID: router, Name: router}
	}
	policyEvent := func(kind eventlog.Kind, entity, policyType string) eventlog.Event {
		name := service + " on " + router
		return eventlog.Event{Kind: kind, Entity: entity, Type: policyType, ID: name, Name: name}
	}
	switch e.Verb {
	case model.Bind:
		return policyEvent(eventlog.Created, "servicePolicies", "Bind"), true
	case model.Unbind:
		return policyEvent(eventlog.Deleted, "servicePolicies", "Bind"), true
	case model.Allow:
		return policyEvent(eventlog.Created, "edgeRouterPolicies", ""), true
	case model.Deny:
		return policyEvent(eventlog.Deleted, "edgeRouterPolicies", ""), true
	case model.Touch:
		return eventlog.Event{Kind: eventlog.Updated, Entity: "services", ID: service, Name: service}, true
	case model.TouchIdentity:
		return identityEvent(eventlog.Updated), true
	case model.DropIdentity:
		return identityEvent(eventlog.Deleted), true
	case model.MakeIdentity:
		return identityEvent(eventlog.Created), true
	default:
		return eventlog.Event{}, false
	}
}

// setAuthor fills in the author, source and method of an event as OpenZiti would, depending on whether the
// operator, an SDK program, a router or a controller submitted the entry.
func (x *eventLogger) setAuthor(c *controller, e *model.Entry, event *eventlog.Event) {
	event.Source = "ctrl.channel"
	switch {
	case e.Origin == model.ByOperator:
		event.Author = eventlog.Author{Type: "identity", ID: "admin", Name: "Default Admin"}
		httpMethods := map[eventlog.Kind]string{
			eventlog.Created: "POST", eventlog.Updated: "PATCH", eventlog.Deleted: "DELETE",
		}
		event.Source, event.Method = "rest", httpMethods[event.Kind]
	// A router creates an "edge" terminator on behalf of the SDK program that hosts it.
	case e.Origin == model.ByRouter && event.Terminator.Binding == "edge" && event.Kind == eventlog.Created:
		event.Author = eventlog.Author{Type: "identity", ID: event.Terminator.Host, Name: event.Terminator.Host}
		event.Method = "create.terminator"
	case e.Origin == model.ByRouter:
		event.Author = eventlog.Author{Type: "router", ID: x.name(e.Router), Name: x.name(e.Router)}
		event.Method = methodOf(e.Verb, c.release)
	case c.release < model.Ziti140:
		event.Author.Type, event.Source = "unattributed", "unattributed"
	default:
		event.Author = eventlog.Author{Type: "controller", Name: x.name(e.Source)}
	}
}

// methodOf returns the method name that a release logs for a router's create or delete of terminators.
func methodOf(verb model.Verb, release model.Release) string {
	switch {
	case verb == model.CreateTerm && release < model.Ziti118:
		return "tunnel.create.terminator"
	case verb == model.CreateTerm:
		return "tunnel.create.terminator.v2"
	case verb == model.DeleteTerm:
		return "tunnel.remove.terminator"
	}
	return "fabric.remove.terminators.batch"
}

// versionOf returns the version that a release of the model calls itself.
func versionOf(release model.Release) string {
	for _, a := range model.Algorithms() {
		if a.Release == release {
			return "v" + strings.TrimPrefix(a.Name, "ziti-")
		}
	}
	return ""
}
