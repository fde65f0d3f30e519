package explanation

import (
	"cmp"
	"maps"
	"slices"

	"gyre/internal/explain"
	"gyre/internal/zitibase/cluster"
	"gyre/model"
	"gyre/sim"
)

// A commandLog is the part of an eventLog that explains why a client's call or a write of the operator has failed.
type commandLog struct {
	pending       map[sim.OpID]command
	failedService model.ServiceID // that of the last failed call
	failedAt      sim.Time
}

// A command is a call or a write that a controller has received.
type command struct {
	sim.Stamp
	service model.ServiceID // of a call
}

// management is the place of the operator's writes.
var management = place{isManagement: true}

func (l *eventLog) commandInput(s sim.Stamp, in *sim.Input[model.Msg]) {
	isCall, isWrite := in.Msg.Kind == model.OpCall, in.Msg.Kind == model.OpEntry || in.Msg.Kind == model.OpMember
	if in.Kind == sim.Command && (isCall && l.sign == failedCall || isWrite && l.sign == failedWrite) {
		l.pending[in.Op] = command{s, in.Msg.Service}
	}
}

func (l *eventLog) commandReply(s sim.Stamp, e *sim.Effect[model.Msg]) {
	c, ok := l.pending[e.Op]
	if !ok || l.sign == failedWrite && s.At.Sub(c.At) >= cluster.ReplyPatience {
		return
	}
	delete(l.pending, e.Op)
	switch code := e.Msg.Code; {
	case code == model.OK:
	case l.sign == failedWrite:
		l.add(s.At, s.Node, management, explain.Event, "answers that a write has failed"+describeRefusal(code))
	default:
		l.failedService, l.failedAt = c.service, s.At
		l.add(s.At, s.Node, place{service: c.service}, explain.Event,
			"fails a call of "+l.service(c.service)+" ("+code.String()+")")
	}
}

// failedWrites returns the writes that were refused or not answered in time. It is called once, after the run.
func (l *eventLog) failedWrites() (summary string, events []event) {
	for _, op := range slices.Sorted(maps.Keys(l.pending)) {
		c := l.pending[op]
		l.add(c.At, c.Node, management, explain.Event, "gets a write, and does not answer in time")
	}
	return "What happened to the operator's writes", l.byPlace[management]
}

// beforeFailedCall returns the events of a service on all routers, up to the last call that has failed.
func (l *eventLog) beforeFailedCall() (summary string, events []event) {
	if l.failedService == 0 {
		return "", nil
	}
	// The calls have no router. They come last, so that they stay behind other events of the same millisecond.
	lastRouterFirst := func(a, b place) int { return cmp.Compare(b.router, a.router) }
	for _, p := range slices.SortedFunc(maps.Keys(l.byPlace), lastRouterFirst) {
		if p.service == l.failedService {
			events = append(events, l.byPlace[p]...)
		}
	}
	isLater := func(e event) bool { return e.At > explain.At(l.failedAt) }
	return "What happened to " + l.service(l.failedService) + " before the call", slices.DeleteFunc(events, isLater)
}
