// Package reproduce makes a scenario from what gyre check finds in the event log of a real cluster.
//
// The scenario has the controllers, routers and services of the log, and what happened to them around the beginning of
// the finding: connections that broke, controllers that were down, edits, new leaders. The package plays it in the
// release that the cluster ran. If the model does not do the same, it adds a fault that the log does not show.
package reproduce

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// Log collects from an event log what a scenario needs.
type Log struct {
	finding  *oscillation.Finding
	from, to time.Time // only this part of the log makes it into the timeline

	first       time.Time // event of the log
	version     string
	controllers []string
	files       []string // of controllers whose lines do not name them
	routers     []string
	services    []string
	hosts       []place
	leader      string // at the beginning of the timeline
	happened    []happening
	open        map[happening]int // positions in happened of what has not ended; their times are zero
}

// place is where a terminator lives. host is the router, or a process with an SDK.
type place struct{ service, router, host string }

// happening is something in the log that a directive can repeat.
type happening struct {
	verb string // lost: the connection of what and at; gone: the controller what; touch, touch-identity, delete, elect
	what string
	at   string
	when time.Time
	till time.Time // lost and gone
}

// Which part of the log is taken, and how much.
const (
	before       = 5 * time.Minute
	after        = 2 * time.Minute
	happeningMax = 500
	placesMax    = 200
)

// NewLog returns a collector for a finding. Add must get all events of the log.
func NewLog(f *oscillation.Finding) *Log {
	return &Log{finding: f, from: f.From.Add(-before), to: f.From.Add(after), open: map[happening]int{}}
}

// Add takes the next event.
func (l *Log) Add(e *eventlog.Event) {
	writer := cmp.Or(e.Controller, e.File)
	if e.Controller != "" {
		know(&l.controllers, writer)
	} else {
		know(&l.files, writer)
	}
	if l.first.IsZero() {
		l.first = e.Time
	}
	l.version = cmp.Or(l.version, e.Version)
	if e.Entity == "controllers" && e.ID != "" {
		know(&l.controllers, e.ID)
	}
	if e.Time.After(l.to) {
		return
	}
	switch e.Kind {
	case eventlog.Created, eventlog.TerminatorCreated, eventlog.TerminatorOnline:
		if e.Entity == eventlog.Terminators {
			l.host(place{e.Terminator.Service, e.Terminator.Router, cmp.Or(e.Terminator.Host, e.Terminator.Router)})
		}
	case eventlog.RouterOffline:
		l.begin(happening{verb: "lost", what: e.ID, at: writer}, e.Time)
	case eventlog.RouterOnline:
		l.end(happening{verb: "lost", what: e.ID, at: writer}, e.Time)
	case eventlog.PeerDisconnected:
		l.begin(happening{verb: "gone", what: e.ID}, e.Time)
	case eventlog.PeerConnected:
		l.end(happening{verb: "gone", what: e.ID}, e.Time)
	case eventlog.LeadershipGained:
		if e.Time.Before(l.from) {
			l.leader = writer
		}
		l.note(happening{verb: "elect", what: writer, when: e.Time})
	case eventlog.Updated:
		switch e.Entity {
		case "services":
			l.note(happening{verb: "touch", what: e.ID, when: e.Time})
		case "identities":
			l.note(happening{verb: "touch-identity", what: e.ID, when: e.Time})
		}
	case eventlog.Deleted:
		if e.Entity == eventlog.Terminators && e.Source == "rest" {
			l.note(happening{verb: "delete", what: e.Terminator.Service, at: e.Terminator.Router, when: e.Time})
		}
	}
}

// firstLeader takes the first leader of the timeline for the one at its beginning.
func (l *Log) firstLeader() {
	l.leader = l.controllers[0]
	if i := slices.IndexFunc(l.happened, func(h happening) bool { return h.verb == "elect" }); i >= 0 {
		l.leader = l.happened[i].what
		l.happened = slices.Delete(l.happened, i, i+1)
	}
}

// nearest returns the controller that led when the oscillation began. Routers ask the nearest controller, and a fast
// oscillation needs one that writes by itself.
func (l *Log) nearest() string {
	leader := l.leader
	for _, h := range l.happened {
		if h.verb == "elect" && h.when.Before(l.finding.From) {
			leader = h.what
		}
	}
	return leader
}

func know(list *[]string, name string) {
	if !slices.Contains(*list, name) {
		*list = append(*list, name)
	}
}

// host notes a terminator. Every scenario has the places of the finding's router, and others as long as there is room.
// Services of SDKs are in it only if the finding is about one, because not every release of the model can play them.
func (l *Log) host(p place) {
	sdk, wanted := p.host != p.router, l.finding.Host != l.finding.Router
	if sdk && !wanted || p.router != l.finding.Router && len(l.hosts) >= placesMax || slices.Contains(l.hosts, p) {
		return
	}
	l.hosts = append(l.hosts, p)
	know(&l.services, p.service)
	know(&l.routers, p.router)
}

func (l *Log) note(h happening) bool {
	if h.when.Before(l.from) || len(l.happened) >= happeningMax {
		return false
	}
	l.happened = append(l.happened, h)
	return true
}

func (l *Log) begin(h happening, at time.Time) {
	if _, known := l.open[h]; known {
		return
	}
	key := h
	h.when = at
	if l.note(h) {
		l.open[key] = len(l.happened) - 1
	}
}

func (l *Log) end(h happening, at time.Time) {
	if i, known := l.open[h]; known {
		l.happened[i].till = at
		delete(l.open, h)
	}
}

// names replaces the names of files by those of controllers. Lines before ziti 1.4 do not say who wrote them, but the
// name of the file may.
func (l *Log) names() {
	known := slices.Clone(l.controllers)
	for _, file := range l.files {
		name := file
		for _, c := range known {
			if strings.Contains(file, c) {
				name = c
			}
		}
		know(&l.controllers, name)
		if l.leader == file {
			l.leader = name
		}
		for i := range l.happened {
			h := &l.happened[i]
			if h.at == file {
				h.at = name
			}
			if h.verb == "elect" && h.what == file {
				h.what = name
			}
		}
	}
	l.files = nil
	slices.Sort(l.controllers)
	slices.Sort(l.routers)
	if l.leader == "" {
		l.firstLeader()
	}
}
