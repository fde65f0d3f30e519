package oscillation

import (
	"cmp"
	"slices"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// A terminator whose router has no connection exists, and clients do not get it. Each controller gives only those of
// the routers that are connected to itself.

// link is the connection of a router to a controller.
type link struct {
	Up    bool
	Since time.Time
}

// linked notes that a router has connected to a controller, or lost the connection.
func (j *Judge) linked(router string, a *about, e *eventlog.Event) {
	up := e.Kind != eventlog.RouterOffline && e.Kind != eventlog.TerminatorOffline
	if l, known := a.Links[e.Controller]; !known || l.Up != up {
		if a.Links == nil {
			a.Links = map[string]link{}
		}
		a.Links[e.Controller] = link{up, e.Time}
	}
	if !up || len(j.Hosts.Refused) == 0 {
		return
	}
	for _, p := range j.Places {
		if p.Router == router && p.Rows > 0 {
			j.Hosts.online(p.Service, e.Controller)
		}
	}
}

// away reports whether the router has no connection to a controller, since when, and whether it has one to another. If
// the log does not say which controller is meant, it must have none at all.
func (a *about) away(controller string) (since time.Time, away, elsewhere bool) {
	for _, l := range a.Links {
		elsewhere = elsewhere || l.Up
		if !l.Up && l.Since.After(since) {
			since = l.Since
		}
	}
	if l, known := a.Links[controller]; known {
		return l.Since, !l.Up, elsewhere
	}
	return since, !elsewhere && !since.IsZero(), false
}

// offline adds to a finding which routers have the terminators of its service and no connection to the controller that
// clients asked.
func (j *Judge) offline(f *Finding, asked string) {
	var last time.Time
	for _, p := range j.Places {
		name := cmp.Or(j.Names[p.Router], p.Router)
		a := j.Outside.About[p.Router]
		if p.Service != f.Service || p.Rows == 0 || a == nil || slices.Contains(f.Away, name) {
			continue
		}
		since, away, elsewhere := a.away(asked)
		if !away {
			continue
		}
		f.Away = append(f.Away, name)
		if since.After(last) {
			last = since
		}
		if elsewhere {
			f.Asked = cmp.Or(j.Names[asked], asked)
		}
	}
	slices.Sort(f.Away)
	if f.Away != nil {
		f.From = last
	}
}
