package oscillation

import (
	"cmp"
	"slices"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// A terminator whose router is disconnected still exists, but clients cannot use it: a controller offers only the
// terminators of routers that are connected to that controller.

// A connection is the state of a router's connection to one controller.
type connection struct {
	Up    bool
	Since time.Time
}

// updateConnection records the event e, in which a router connected to a controller or disconnected from it, in events,
// the history of that router. A connect makes the router's services reachable again, so clients' earlier failures to
// reach them are forgotten.
func (d *Detector) updateConnection(router string, events *entityEvents, e *eventlog.Event) {
	up := e.Kind != eventlog.RouterOffline && e.Kind != eventlog.TerminatorOffline
	// Keep the time of the last change, which an event that repeats the known state must not move.
	if link, known := events.Links[e.Controller]; !known || link.Up != up {
		if events.Links == nil {
			events.Links = map[string]connection{}
		}
		events.Links[e.Controller] = connection{up, e.Time}
	}
	if !up || len(d.Hosts.Refused) == 0 {
		return
	}
	for _, p := range d.Places {
		// p holds the terminators of one service on one router.
		if p.Router == router && !p.empty() {
			d.Hosts.clearRefusals(p.Service, e.Controller)
		}
	}
}

// disconnectedFrom reports whether the router with these events is disconnected from controller (down). If so, since is
// the time of the disconnect, and elsewhere reports whether the router is still connected to another controller. If the
// log says nothing about this controller, the router counts as down only if it has lost all its connections.
func (a *entityEvents) disconnectedFrom(controller string) (since time.Time, down, elsewhere bool) {
	connectedToAny, lastDisconnect := false, time.Time{}
	for _, l := range a.Links {
		if l.Up {
			connectedToAny = true
		} else if l.Since.After(lastDisconnect) {
			lastDisconnect = l.Since
		}
	}
	if l, known := a.Links[controller]; known {
		return l.Since, !l.Up, connectedToAny
	}
	lostAll := !connectedToAny && !lastDisconnect.IsZero()
	return lastDisconnect, lostAll, false
}

// addOfflineRouters lists in f.Away the routers that have terminators of the finding's service, but no connection to
// the controller that clients asked. If there are any, it moves the start of the finding to the latest disconnect.
func (d *Detector) addOfflineRouters(f *Finding, asked string) {
	var lastDisconnect time.Time
	for _, p := range d.Places {
		name := cmp.Or(d.Names[p.Router], p.Router)
		events := d.Outside.About[p.Router]
		hasTerminator := p.Service == f.Service && !p.empty()
		if !hasTerminator || events == nil || slices.Contains(f.Away, name) {
			continue
		}
		since, disconnected, elsewhere := events.disconnectedFrom(asked)
		if !disconnected {
			continue
		}
		f.Away = append(f.Away, name)
		if since.After(lastDisconnect) {
			lastDisconnect = since
		}
		// The router is connected to another controller, so the report must name the one that clients asked.
		if elsewhere {
			f.Asked = cmp.Or(d.Names[asked], asked)
		}
	}
	slices.Sort(f.Away)
	if f.Away != nil {
		f.From = lastDisconnect
	}
}
