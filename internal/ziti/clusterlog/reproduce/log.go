// Package reproduce builds a scenario from a finding of gyre check in the event log of a real cluster.
//
// The scenario has the log's controllers, routers and services, and what happened to them around the start of the
// finding: broken connections, controller outages, edits and elections. The package runs it in the release that
// the cluster ran. If the model does not fail in the same way, it adds a fault that the log does not show.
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

	first       time.Time // time of the log's first event
	version     string
	controllers []string
	files       []string // of controllers whose lines do not name them
	routers     []string
	services    []string
	hosts       []hostedService
	leader      string // at the beginning of the timeline
	incidents   []incident
	// indexes of the incidents that have not ended, keyed by the incident without its times
	open map[incident]int
}

// hostedService is where a terminator lives. host is the router, or a process with an SDK.
type hostedService struct{ service, router, host string }

// An incident is something in the log that a directive can reproduce.
type incident struct {
	// verb is lost (the connection of the router subject to the controller at), gone (the controller subject), touch,
	// touch-identity, delete (the terminators of the service subject on the router at) or elect.
	verb    string
	subject string
	at      string
	when    time.Time
	end     time.Time // lost and gone
}

// Which part of the log is taken, and how much.
const (
	windowBefore = 5 * time.Minute
	windowAfter  = 2 * time.Minute
	incidentsMax = 500
	placesMax    = 200
)

// NewLog returns a collector for a finding. Add must get all events of the log.
func NewLog(f *oscillation.Finding) *Log {
	return &Log{finding: f, from: f.From.Add(-windowBefore), to: f.From.Add(windowAfter), open: map[incident]int{}}
}

// Add processes the next event of a real cluster's log, to collect what a scenario needs in order to reproduce a
// failure in it. It learns the cluster's controllers, routers and hosted services. Within the time window l.from to
// l.to around the failure, it also records the outages, elections and edits, as incidents that the scenario will
// repeat.
func (l *Log) Add(e *eventlog.Event) {
	// Old releases do not name the controller that writes an event. Its file stands in for it until resolveNames.
	controller := cmp.Or(e.Controller, e.File)
	if e.Controller != "" {
		addUnique(&l.controllers, controller)
	} else {
		addUnique(&l.files, controller)
	}
	if l.first.IsZero() {
		l.first = e.Time
	}
	l.version = cmp.Or(l.version, e.Version)
	if e.Entity == "controllers" && e.ID != "" {
		addUnique(&l.controllers, e.ID)
	}
	if !e.Time.After(l.to) {
		l.addChange(e, controller)
	}
}

// addChange records the change in the cluster that e, an event written by controller, reports: a newly hosted service,
// the start or end of an outage, an election or an edit.
func (l *Log) addChange(e *eventlog.Event, controller string) {
	switch e.Kind {
	case eventlog.Created, eventlog.TerminatorCreated, eventlog.TerminatorOnline:
		if e.Entity == eventlog.Terminators {
			l.addHost(hostedService{e.Terminator.Service, e.Terminator.Router, cmp.Or(e.Terminator.Host, e.Terminator.Router)})
		}
	// A router is "lost" while this controller has no connection to it, and a peer controller is "gone".
	case eventlog.RouterOffline:
		l.beginOutage(incident{verb: "lost", subject: e.ID, at: controller}, e.Time)
	case eventlog.RouterOnline:
		l.endOutage(incident{verb: "lost", subject: e.ID, at: controller}, e.Time)
	case eventlog.PeerDisconnected:
		l.beginOutage(incident{verb: "gone", subject: e.ID}, e.Time)
	case eventlog.PeerConnected:
		l.endOutage(incident{verb: "gone", subject: e.ID}, e.Time)
	case eventlog.LeadershipGained:
		if e.Time.Before(l.from) { // the last leader before the window is the one to start with
			l.leader = controller
		}
		l.record(incident{verb: "elect", subject: controller, when: e.Time})
	case eventlog.Updated:
		switch e.Entity {
		case "services":
			l.record(incident{verb: "touch", subject: e.ID, when: e.Time})
		case "identities":
			l.record(incident{verb: "touch-identity", subject: e.ID, when: e.Time})
		}
	case eventlog.Deleted:
		if e.Entity == eventlog.Terminators && e.Source == "rest" { // deleted through the REST API, as by an operator
			l.record(incident{verb: "delete", subject: e.Terminator.Service, at: e.Terminator.Router, when: e.Time})
		}
	}
}

// inferInitialLeader handles a log that shows no leader before the window. It takes the winner of the first
// election and drops that election, or else takes the first controller.
func (l *Log) inferInitialLeader() {
	l.leader = l.controllers[0]
	if i := slices.IndexFunc(l.incidents, func(h incident) bool { return h.verb == "elect" }); i >= 0 {
		l.leader = l.incidents[i].subject
		l.incidents = slices.Delete(l.incidents, i, i+1)
	}
}

// leaderAtOnset returns the controller that led when the oscillation began. Routers ask the nearest controller,
// and a fast oscillation needs that one to be the leader.
func (l *Log) leaderAtOnset() string {
	leader := l.leader
	for _, h := range l.incidents {
		if h.verb == "elect" && h.when.Before(l.finding.From) {
			leader = h.subject
		}
	}
	return leader
}

func addUnique(list *[]string, name string) {
	if !slices.Contains(*list, name) {
		*list = append(*list, name)
	}
}

// addHost records where a terminator lives. All of those on the finding's router are kept, and others up to
// placesMax. Services hosted by an SDK are kept only if the finding concerns one, because not every release of the
// model supports them.
func (l *Log) addHost(p hostedService) {
	needlessSDK := p.host != p.router && l.finding.Host == l.finding.Router
	overLimit := p.router != l.finding.Router && len(l.hosts) >= placesMax
	if needlessSDK || overLimit || slices.Contains(l.hosts, p) {
		return
	}
	l.hosts = append(l.hosts, p)
	addUnique(&l.services, p.service)
	addUnique(&l.routers, p.router)
}

// record appends an incident and reports whether it did. It drops those before the window or beyond incidentsMax.
func (l *Log) record(h incident) bool {
	if h.when.Before(l.from) || len(l.incidents) >= incidentsMax {
		return false
	}
	l.incidents = append(l.incidents, h)
	return true
}

// beginOutage records the start of an outage, unless the same one is in progress.
func (l *Log) beginOutage(outage incident, at time.Time) {
	if _, known := l.open[outage]; known {
		return
	}
	key := outage
	outage.when = at
	if l.record(outage) {
		l.open[key] = len(l.incidents) - 1
	}
}

func (l *Log) endOutage(h incident, at time.Time) {
	if i, known := l.open[h]; known {
		l.incidents[i].end = at
		delete(l.open, h)
	}
}

// resolveNames prepares the collected log for building a scenario. Lines from before ziti 1.4 do not name their
// controller, so Add has used the name of their file instead. resolveNames replaces that with a controller's name if
// the file name contains one. It also sorts the nodes and determines the initial leader.
func (l *Log) resolveNames() {
	namedInLog := slices.Clone(l.controllers)
	for _, file := range l.files {
		controller := file
		for _, c := range namedInLog {
			if strings.Contains(file, c) {
				controller = c
			}
		}
		addUnique(&l.controllers, controller)
		l.renameController(file, controller)
	}
	l.files = nil
	slices.Sort(l.controllers)
	slices.Sort(l.routers)
	if l.leader == "" {
		l.inferInitialLeader()
	}
}

// renameController replaces the name old by name wherever the initial leader or an incident refers to the controller
// that wrote an event.
func (l *Log) renameController(old, name string) {
	if l.leader == old {
		l.leader = name
	}
	for i := range l.incidents {
		inc := &l.incidents[i]
		if inc.at == old {
			inc.at = name
		}
		if inc.verb == "elect" && inc.subject == old {
			inc.subject = name
		}
	}
}
