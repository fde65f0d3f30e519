package clusterrecording

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gyre/internal/report/recording"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/sim"
)

// Log makes the playback of a real cluster from its event log: the terminators of some places, and what happened to the
// cluster meanwhile. The log says what the controllers know, so what the routers believe is missing.
type Log struct {
	run      *recording.Run
	start    time.Time
	names    map[string]string
	places   map[oscillation.Place]oscillation.Place
	tracks   map[oscillation.Place]*recording.Track
	existing map[string]oscillation.Place // terminators that exist, by id
	everSeen map[string]bool              // ids that the log has spoken of
	hosts    map[string]sim.NodeID
	leader   recording.Track
	state    map[string]*recording.Track // of each controller: read-only or leaderless
}

// logEventsMax is how many events of a log are kept.
const logEventsMax = 100_000

// RecordLog returns a recorder of the event log that a detector has read. places are those to show, with their names.
func RecordLog(detector *oscillation.Detector, places map[oscillation.Place]oscillation.Place) *Log {
	return &Log{
		run: &recording.Run{Hosts: []string{""}, End: sim.Time(detector.To.Sub(detector.From).Microseconds() + 1),
			Activity: [][]uint32{nil}},
		start: detector.From, names: detector.Names, places: places, tracks: map[oscillation.Place]*recording.Track{},
		existing: map[string]oscillation.Place{}, everSeen: map[string]bool{}, hosts: map[string]sim.NodeID{},
		leader: recording.Track{Kind: recording.Leader}, state: map[string]*recording.Track{},
	}
}

// Add records the next event of a real cluster's log: changes of terminators and other entities, router
// connections, and leadership and read-only state. Other events are ignored.
func (l *Log) Add(e *eventlog.Event) {
	at := max(0, sim.Time(e.Time.Sub(l.start).Microseconds()))
	// Old releases do not name the controller that writes an event, so the name of the file stands in for it.
	writer := cmp.Or(e.Controller, strings.TrimSuffix(filepath.Base(e.File), ".log"))
	switch e.Kind {
	case eventlog.Created, eventlog.Updated, eventlog.Deleted:
		if e.Entity != eventlog.Terminators {
			verb := e.Kind.String()[len("entityChange "):]
			what := strings.TrimSpace(verb + " " + e.Entity + " " + cmp.Or(e.Name, e.ID))
			l.addEvent(at, cmp.Or(e.Author.Name, "operator"), "", what)
			return
		}
		l.recordTerminator(at, e)
	case eventlog.TerminatorCreated, eventlog.TerminatorDeleted, eventlog.TerminatorOnline:
		l.recordTerminator(at, e)
	case eventlog.RouterOnline:
		l.addEvent(at, cmp.Or(l.names[e.ID], e.Name, e.ID), writer, "connected")
	case eventlog.RouterOffline:
		l.addEvent(at, cmp.Or(l.names[e.ID], e.Name, e.ID), writer, "disconnected")
	case eventlog.LeadershipGained:
		l.leader.Set(at, writer)
		l.addEvent(at, writer, "", "leads")
	case eventlog.ReadOnly:
		l.controller(writer).Set(at, readOnly)
	case eventlog.Leaderless:
		l.controller(writer).Set(at, "leaderless")
	case eventlog.ReadWrite, eventlog.HasLeader:
		l.controller(writer).Set(at, "")
	}
}

// controller returns the track with the state of a controller.
func (l *Log) controller(name string) *recording.Track {
	if l.state[name] == nil {
		l.host(name) // Run shows the tracks of known hosts, and this one may have no event
		l.state[name] = &recording.Track{Kind: recording.Process, Host: name}
	}
	return l.state[name]
}

// recordTerminator records a log event about a terminator, if its place (service, router and host) is among those
// selected for display. It updates the place's track, which shows the terminators that exist there over time, and adds
// a create or delete to the list of events. Several controllers may log the same one, so only the first counts.
func (l *Log) recordTerminator(at sim.Time, e *eventlog.Event) {
	place := oscillation.Place{Service: e.Terminator.Service, Router: e.Terminator.Router,
		Host: cmp.Or(e.Terminator.Host, e.Terminator.Router)}
	names, wanted := l.places[place]
	if !wanted {
		return
	}
	t := l.tracks[place]
	if t == nil {
		t = &recording.Track{Kind: recording.Terminator, Host: "the log", About: names.String()}
		l.tracks[place] = t
	}
	created := e.Kind == eventlog.Created || e.Kind == eventlog.TerminatorCreated
	deleted := e.Kind == eventlog.Deleted || e.Kind == eventlog.TerminatorDeleted

	// A terminator that first appears in another event than its create was there before the log began. Show it on the
	// track, even if this very event deletes it.
	if predatesLog := !created && !l.everSeen[e.ID]; predatesLog {
		l.existing[e.ID] = place
		t.Set(at, l.terminatorsAt(place))
	}
	l.everSeen[e.ID] = true

	_, exists := l.existing[e.ID]
	switch {
	case created && !exists:
		l.existing[e.ID] = place
		l.addEvent(at, cmp.Or(e.Author.Name, names.Router), "", "created "+names.Service+" "+e.ID)
	case deleted && exists:
		delete(l.existing, e.ID)
		l.addEvent(at, cmp.Or(e.Author.Name, names.Router), "", "deleted "+names.Service+" "+e.ID)
	}
	t.Set(at, l.terminatorsAt(place))
}

// terminatorsAt lists the terminators of a place that exist.
func (l *Log) terminatorsAt(place oscillation.Place) string {
	var ids []string
	for id, p := range l.existing {
		if p == place {
			ids = append(ids, stateInDatabase+" "+id)
		}
	}
	slices.Sort(ids)
	return strings.Join(ids, ", ")
}

// addEvent appends an event that happened on host. If receiver is not empty, the event is drawn as a message to
// that host. Once the recording has logEventsMax events, further ones are only counted.
func (l *Log) addEvent(at sim.Time, host, receiver, text string) {
	// The mark '~' is that of a note in a trace.
	e := recording.Event{At: at, Node: l.host(host), Cause: recording.NoEvent, Mark: '~', Text: text}
	if receiver != "" {
		e.To = l.host(receiver)
	}
	// Count the event in the host's histogram of activity over time.
	l.run.Activity[e.Node][recording.Slot(at, l.run.End)]++
	if len(l.run.Events) == logEventsMax {
		l.run.Dropped++
		return
	}
	l.run.Events = append(l.run.Events, e)
}

func (l *Log) host(name string) sim.NodeID {
	id, ok := l.hosts[name]
	if !ok {
		id = sim.NodeID(len(l.run.Hosts))
		l.hosts[name] = id
		l.run.Hosts = append(l.run.Hosts, name)
		l.run.Activity = append(l.run.Activity, make([]uint32, recording.Slots))
	}
	return id
}

// Run completes and returns the recording. Its events are sorted by time, and its tracks are the leader, the state
// of each controller, and the terminators by name.
func (l *Log) Run() *recording.Run {
	// Hosts are numbered from 1. The unused host 0 gets a row of activity too, in which all counts are zero.
	l.run.Activity[0] = make([]uint32, recording.Slots)
	l.run.Tracks = append(l.run.Tracks, &l.leader)
	for _, name := range l.run.Hosts {
		if t := l.state[name]; t != nil {
			l.run.Tracks = append(l.run.Tracks, t)
		}
	}
	var tracks []*recording.Track
	for _, t := range l.tracks {
		tracks = append(tracks, t)
	}
	slices.SortFunc(tracks, func(a, b *recording.Track) int { return cmp.Compare(a.About, b.About) })
	l.run.Tracks = append(l.run.Tracks, tracks...)
	slices.SortStableFunc(l.run.Events, func(a, b recording.Event) int { return cmp.Compare(a.At, b.At) })
	return l.run
}
