// Package oscillation follows the terminators of a real cluster through its event log. It finds those that are created
// and deleted over and over although nobody changes anything.
//
// It judges as the property no-spin judges simulated runs. One delete and re-create is a cycle.
// The judge looks for something from outside that explains the turn, for example an edit, a restart or a new leader
// (cause.go). Several turns in a row without an explanation are an oscillation (run.go).
package oscillation

import (
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// Place is where terminators live: a service at a router, and the identity that hosts the service there. A router that
// hosts it itself is also the host.
type Place struct{ Service, Router, Host string }

// Judge reads the events of a log in order. Its memory grows with the terminators that exist and with the findings, not
// with the length of the log.
type Judge struct {
	memory
	sweep    int // number of places at which the judge forgets those without terminators
	findings []Finding
	ended    bool // no event will come
}

// memory is what the judge must know to go on. Save writes it.
type memory struct {
	Seen     Seen
	From, To time.Time         // first and newest event
	Names    map[string]string // of services, routers and identities that exist, by id
	Rows     map[string]*row   // terminators that exist, by id
	Places   map[Place]*place
	Outside  outside
	Leaders  leaders
	Hosts    hosts
}

// Seen says what the log has. The judge cannot tell whether something is missing that the log leaves out.
type Seen struct {
	Terminators      bool // changes of terminators, in the namespace entityChange
	Edits            bool // changes of anything else
	Routers          bool // connections of routers
	Changes          bool // changes that only the leader writes
	Events           bool // terminators in event logs
	Spoken           bool // lines of ordinary logs
	Creates, Deletes uint64
}

// row is a terminator that exists.
type row struct {
	Place    Place
	Created  time.Time // zero if before the log
	Since    time.Time // when its predecessor was deleted or, without one, when it was created
	Instance string
	Orphaned time.Time // when its router connected and created another one, or a program did
	Doubtful bool      // nothing says that the old one should have gone

	// Unasked counts the turns that led to this terminator and that nothing explains, minus those that something explains.
	// A service may have several terminators at a router, and each of them has turns of its own.
	Unasked int
}

// New returns a judge that has seen nothing.
func New() *Judge {
	return &Judge{sweep: 1024, memory: memory{
		Names: map[string]string{}, Rows: map[string]*row{}, Places: map[Place]*place{}, Outside: newOutside(),
		Leaders: leaders{Heard: map[string]time.Time{}, Blind: map[string]Blind{}}, Hosts: newHosts(),
	}}
}

// Add takes the next event.
func (j *Judge) Add(e *eventlog.Event) {
	if e.Entity == eventlog.Terminators && !e.Spoken && !j.Seen.Events {
		j.Seen.Events = true
		j.unlearn()
	}
	if j.From.IsZero() || eventlog.Undated(j.From) && !eventlog.Undated(e.Time) {
		j.From = e.Time
	}
	if e.Time.After(j.To) {
		j.To = e.Time
	}
	j.Leaders.note(e)
	j.Hosts.note(e)
	j.Seen.Changes = j.Seen.Changes || e.Replicated()
	j.Seen.Spoken = j.Seen.Spoken || e.Spoken
	switch e.Kind {
	case eventlog.Created, eventlog.Updated, eventlog.Deleted:
		j.learn(e)
		if e.Entity != eventlog.Terminators {
			j.Seen.Edits = true
			j.Outside.edit(e)
			return
		}
		j.Seen.Terminators = true
		j.change(e, e.Kind)
	case eventlog.TerminatorCreated:
		j.repeated(e, eventlog.Created)
	case eventlog.TerminatorDeleted:
		j.repeated(e, eventlog.Deleted)
	case eventlog.TerminatorOnline, eventlog.TerminatorOffline:
		p := j.place(e)
		j.exists(p, e)
		j.connected(p.Router, e)
	case eventlog.RouterOnline, eventlog.RouterOffline:
		j.connected(e.ID, e)
	case eventlog.Connected:
		if e.Entity == "router" {
			j.connected(e.ID, e)
			return
		}
		j.Outside.note(e)
	default:
		j.Outside.note(e)
	}
}

// unlearn forgets what ordinary logs have said, because here an event log begins. Their times may be of other zones.
func (j *Judge) unlearn() {
	if !j.Seen.Spoken {
		return
	}
	for _, p := range j.Places {
		j.end(p)
	}
	clear(j.Rows)
	clear(j.Places)
	clear(j.Hosts.Refused)
}

// repeated handles an event that repeats a change. It counts only if the log leaves the changes out.
func (j *Judge) repeated(e *eventlog.Event, kind eventlog.Kind) {
	if j.Seen.Terminators || e.Spoken && j.Seen.Events {
		return
	}
	if r := j.Rows[e.ID]; r != nil && e.Spoken { // other programs call the service by its name, or do not name it
		t := &e.Terminator
		t.Service, t.Router, t.Host = r.Place.Service, r.Place.Router, r.Place.Host
	}
	if t := &e.Terminator; t.Service != "" && t.Router != "" {
		if t.Called != "" {
			j.Names[t.Service] = t.Called
		}
		j.change(e, kind)
	}
}

// connected notes that a router has connected to a controller, or lost the connection.
func (j *Judge) connected(router string, e *eventlog.Event) {
	j.Seen.Routers = true
	a := j.Outside.About[router]
	if a == nil { // it has no terminators yet
		a = &about{}
		j.Outside.About[router] = a
	}
	if e.Kind == eventlog.RouterOffline {
		a.lose(e.Time)
	}
	j.linked(router, a, e)
	a.Connect = Cause{Kind: RouterConnect, At: e.Time}
	a.from(e.Address)
}

// change handles a create, an update or a delete of a terminator.
func (j *Judge) change(e *eventlog.Event, kind eventlog.Kind) {
	p := j.place(e)
	late := p.late(e)
	switch {
	case late && kind == eventlog.Created:
		j.Seen.Creates++
	case late && kind == eventlog.Deleted:
		j.Seen.Deletes++
	case kind == eventlog.Created:
		r := j.Rows[e.ID]
		if r != nil && !r.Created.IsZero() {
			return // another controller said so already
		}
		if r != nil { // a controller with another clock spoke of it first
			p.Rows--
		}
		j.created(p, e)
	case kind == eventlog.Updated:
		j.exists(p, e)
	case kind == eventlog.Deleted:
		j.deleted(p, e)
	}
}

// place returns the place of a terminator.
func (j *Judge) place(e *eventlog.Event) *place {
	t := &e.Terminator
	at := Place{t.Service, t.Router, t.Host}
	if at.Host == "" {
		at.Host = at.Router
	}
	p := j.Places[at]
	if p == nil {
		if len(j.Places) >= j.sweep {
			j.forget()
		}
		p = &place{Place: at}
		j.Places[at] = p
		j.Outside.watch(at)
		j.rename(p)
	}
	p.LastSeen = e.Time
	return p
}

// forget drops the places that have had no terminator for a long time.
func (j *Judge) forget() {
	before := j.Outside.About
	j.Outside.About = map[string]*about{}
	for at, p := range j.Places {
		if p.Rows == 0 && j.To.Sub(p.LastSeen) > forgetAfter {
			j.end(p)
			delete(j.Places, at)
			continue
		}
		for _, id := range []string{at.Service, at.Router, at.Host} {
			j.Outside.About[id] = before[id]
		}
	}
	j.sweep = max(1024, 2*len(j.Places))
}

// exists notes a terminator that was there before the log began. An id that is known was deleted in the meantime: a
// controller that is a little behind still speaks of it.
func (j *Judge) exists(p *place, e *eventlog.Event) {
	if j.Rows[e.ID] == nil && p.find(e.ID) < 0 {
		j.Rows[e.ID] = &row{Place: p.Place, Instance: e.Terminator.Instance}
		p.Rows++
		p.use(e, 0)
	}
}

func (j *Judge) created(p *place, e *eventlog.Event) {
	j.Seen.Creates++
	p.Creates++
	j.rename(p)
	j.succeeded(p, e)
	j.Hosts.answered(p.Place, true)
	r := &row{Place: p.Place, Created: e.Time, Since: e.Time, Instance: e.Terminator.Instance}
	if g, ok := p.fill(e.ID); ok {
		j.keepIf(j.missing(p, &g, e.Time, false))
		r.Since = g.At
		t := turn{Gap: g, Back: e.Time, ID: e.ID, Nth: p.Creates}
		if i := p.find(e.ID); i >= 0 && p.Used[i].By == ByController && g.At.Sub(g.Row.Created) < twinMax {
			t.Denied, p.Denied = true, true
		} else {
			t.Why = j.Outside.cause(p, &g)
		}
		if p.Spin == nil || !p.Spin.Proven {
			t.Before = j.Outside.newest(p, g.At.Add(-beforeMax)).Kind
		}
		r.Unasked = g.Row.Unasked + 1
		if t.Why.Kind != Nothing {
			r.Unasked = max(0, g.Row.Unasked-1)
		}
		t.Unasked = r.Unasked
		if p.Rows == 0 {
			t.Dark = e.Time.Sub(p.Emptied)
		}
		j.turned(p, t)
	}
	j.Rows[e.ID] = r
	p.Rows++
	p.use(e, 0)
}

func (j *Judge) deleted(p *place, e *eventlog.Event) {
	r := j.Rows[e.ID]
	if r == nil {
		if i := p.find(e.ID); i >= 0 { // another controller said so already
			return
		}
		r = &row{Place: p.Place}
		p.Rows++
	}
	j.keepIf(j.orphaned(p, r, e.Time, false))
	j.keepIf(j.foreign(p, e))
	j.Seen.Deletes++
	j.Hosts.answered(p.Place, false)
	delete(j.Rows, e.ID)
	by := deleter(e)
	p.Rows--
	p.Emptied = e.Time
	p.use(e, by)
	p.Gaps = append(p.Gaps, gap{
		Row: *r, ID: e.ID, At: e.Time, By: by, Who: e.Author.Name, Tunnel: e.Terminator.Binding == tunnel, Spoken: e.Spoken,
	})
	if len(p.Gaps) > gapsMax {
		p.Gaps = p.Gaps[1:]
	}
}

// Existing returns how many terminators exist, as far as the log has shown them.
func (j *Judge) Existing() int { return len(j.Rows) }
