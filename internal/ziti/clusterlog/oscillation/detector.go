// Package oscillation tracks the terminators of a real cluster through its event log. It finds those that are
// created and deleted over and over although nobody changes anything, and those that are missing or orphaned.
//
// It mirrors the property no-spin of simulated runs. A delete followed by a re-create is a cycle. The detector
// looks for an external event that explains each cycle, such as an edit, a restart or a new leader (cause.go). A
// series of unexplained cycles is an oscillation (series.go).
package oscillation

import (
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// Place is where terminators live: a service at a router, and the identity that hosts the service there. A router that
// hosts it itself is also the host.
type Place struct{ Service, Router, Host string }

// hostedBySDK reports whether an application hosts the service, rather than the router itself.
func (p Place) hostedBySDK() bool { return p.Host != p.Router }

// minEvictAt is the number of places below which none is evicted.
const minEvictAt = 1024

// A Detector analyses the events of a log in order. Its memory grows with the existing terminators and the
// findings, not with the length of the log.
type Detector struct {
	memory
	evictAt  int // the number of places at which idle ones are evicted
	findings []Finding
	ended    bool   // no event will come
	assumed  string // the version of controllers and routers whose version the log does not show
}

// memory is the state that Save writes. It is encoded with gob, so the names of the exported fields in it and in
// the types that it contains are a stored format.
type memory struct {
	Seen     Seen
	From, To time.Time              // first and newest event
	Names    map[string]string      // of services, routers and identities that exist, by id
	Rows     map[string]*terminator // terminators that exist, by id
	Places   map[Place]*placeState
	Outside  externalEvents
	Leaders  leaderTracker
	Hosts    hostState
}

// Seen records which kinds of information the log contains. No verdict may rest on the absence of a kind that it
// omits.
type Seen struct {
	Terminators      bool // changes of terminators, in the namespace entityChange
	Edits            bool // changes of anything else
	Routers          bool // connections of routers
	Changes          bool // changes that only the leader writes
	Events           bool // terminators in event logs
	Spoken           bool // lines of text logs
	Creates, Deletes uint64
}

// A terminator is the state of one existing terminator.
type terminator struct {
	Place    Place
	Created  time.Time // zero if before the log
	Since    time.Time // when its predecessor was deleted or, without one, when it was created
	Instance string
	Orphaned time.Time // when its router connected and created another one, or a program did
	Doubtful bool      // nothing says that the old one should have gone

	// Unasked counts the unexplained cycles that led to this terminator, minus the explained ones. It is kept per
	// terminator because a service may have several at one router.
	Unasked int
}

// New returns a detector with no state.
func New() *Detector {
	return &Detector{evictAt: minEvictAt, memory: memory{
		Names: map[string]string{}, Rows: map[string]*terminator{}, Places: map[Place]*placeState{},
		Outside: newExternalEvents(),
		Leaders: leaderTracker{Heard: map[string]time.Time{}, Blind: map[string]Blind{}}, Hosts: newHostState(),
	}}
}

// Add feeds the detector the next event of the log, which must not be much older than the previous one. Creates
// and deletes update the state of the terminator's service and router. Other events, such as edits and reconnects,
// are kept because they may explain a later replacement of a terminator.
func (d *Detector) Add(e *eventlog.Event) {
	d.preferEventLog(e)
	d.extendPeriod(e)
	d.Leaders.observe(e)
	d.Hosts.observe(e)
	// d.Seen records which kinds of events the log has, which limits what can be concluded from it.
	d.Seen.Changes = d.Seen.Changes || e.Replicated()
	d.Seen.Spoken = d.Seen.Spoken || e.Spoken // e comes from a text log

	switch e.Kind {
	case eventlog.Created, eventlog.Updated, eventlog.Deleted:
		d.updateNames(e)
		if e.Entity != eventlog.Terminators {
			d.Seen.Edits = true
			d.Outside.recordEdit(e)
			return
		}
		d.Seen.Terminators = true
		d.applyChange(e, e.Kind)
	case eventlog.TerminatorCreated:
		d.applySecondary(e, eventlog.Created)
	case eventlog.TerminatorDeleted:
		d.applySecondary(e, eventlog.Deleted)
	case eventlog.TerminatorOnline, eventlog.TerminatorOffline:
		p := d.placeOf(e)
		d.addPreexisting(p, e) // The terminator may be older than the log.
		d.routerEvent(p.Router, e)
	case eventlog.RouterOnline, eventlog.RouterOffline:
		d.routerEvent(e.ID, e)
	case eventlog.Connected:
		if e.Entity == "router" {
			d.routerEvent(e.ID, e)
			return
		}
		d.Outside.recordEvent(e)
	default:
		d.Outside.recordEvent(e)
	}
}

// preferEventLog drops what text logs have said if e is the first event about a terminator from an event log, which is
// the better source.
func (d *Detector) preferEventLog(e *eventlog.Event) {
	fromTextLog := e.Spoken
	if e.Entity == eventlog.Terminators && !fromTextLog && !d.Seen.Events {
		d.Seen.Events = true
		d.dropTextLogState()
	}
}

// extendPeriod updates d.From and d.To, the period that the log covers, with the time of e. A start without a date
// gives way to the first time that has one.
func (d *Detector) extendPeriod(e *eventlog.Event) {
	firstWithDate := eventlog.Undated(d.From) && !eventlog.Undated(e.Time)
	if d.From.IsZero() || firstWithDate {
		d.From = e.Time
	}
	if e.Time.After(d.To) {
		d.To = e.Time
	}
}

// dropTextLogState closes all series and forgets the terminators learned from text logs. It is called when an
// event log takes over, because the two may use different time zones.
func (d *Detector) dropTextLogState() {
	if !d.Seen.Spoken {
		return
	}
	for _, p := range d.Places {
		d.closeSeries(p)
	}
	clear(d.Rows)
	clear(d.Places)
	clear(d.Hosts.Refused)
}

// applySecondary applies a create or delete of a terminator that comes from a second-best source: the event log's
// terminator namespace, or a text log (e.Spoken). These repeat the entityChange events, so they count only if the
// log has no better source.
func (d *Detector) applySecondary(e *eventlog.Event, kind eventlog.Kind) {
	fromTextLog := e.Spoken
	hasEntityChanges, hasEventLog := d.Seen.Terminators, d.Seen.Events
	if hasEntityChanges || fromTextLog && hasEventLog {
		return
	}
	t := &e.Terminator
	// Some text logs give the service's name instead of its id, or omit it. Prefer what is known of the terminator.
	if existing := d.Rows[e.ID]; existing != nil && fromTextLog {
		t.Service, t.Router, t.Host = existing.Place.Service, existing.Place.Router, existing.Place.Host
	}
	if t.Service != "" && t.Router != "" {
		if serviceName := t.Called; serviceName != "" {
			d.Names[t.Service] = serviceName
		}
		d.applyChange(e, kind)
	}
}

// routerEvent records that a router connected to a controller or disconnected. Either can explain why one of its
// terminators is later deleted and created again.
func (d *Detector) routerEvent(router string, e *eventlog.Event) {
	d.Seen.Routers = true
	// About holds, for each entity, the latest events that may explain a change of its terminators.
	events := d.Outside.About[router]
	if events == nil { // it has no terminators yet
		events = &entityEvents{}
		d.Outside.About[router] = events
	}
	if e.Kind == eventlog.RouterOffline {
		events.recordDisconnect(e.Time)
	}
	d.updateConnection(router, events, e)
	// Despite its name, Connect is the latest event of either kind.
	events.Connect = Cause{Kind: RouterConnect, At: e.Time}
	// Different addresses can reveal that two machines share the router's identity.
	events.addMachine(e.Address)
}

// applyChange applies a create, update or delete of a terminator to the detector's table of existing terminators
// (Rows). A create or delete that arrives after a newer change is only counted.
func (d *Detector) applyChange(e *eventlog.Event, kind eventlog.Kind) {
	place := d.placeOf(e)
	overtaken := place.isStale(e)
	switch {
	case kind == eventlog.Created && overtaken:
		d.Seen.Creates++
	case kind == eventlog.Created:
		d.createOnce(place, e)
	case kind == eventlog.Deleted && overtaken:
		d.Seen.Deletes++
	case kind == eventlog.Deleted:
		d.onDelete(place, e)
	case kind == eventlog.Updated: // It only shows that the terminator exists, perhaps since before the log.
		d.addPreexisting(place, e)
	}
}

// createOnce records the create e of a terminator at p, unless another controller has reported it already.
func (d *Detector) createOnce(p *placeState, e *eventlog.Event) {
	if existing := d.Rows[e.ID]; existing != nil {
		if createSeen := !existing.Created.IsZero(); createSeen {
			return
		}
		// A controller with a skewed clock mentioned the terminator before its create, so it has been counted already.
		// onCreate counts it again.
		p.Rows--
	}
	d.onCreate(p, e)
}

// placeOf returns the state kept for the place of e's terminator, that is, its combination of service, router and host.
// It creates the state if necessary, and marks it as recently seen. A terminator without a host is hosted by its
// router.
func (d *Detector) placeOf(e *eventlog.Event) *placeState {
	t := &e.Terminator
	key := Place{t.Service, t.Router, t.Host}
	if key.Host == "" {
		key.Host = key.Router
	}
	p := d.Places[key]
	if p == nil {
		if len(d.Places) >= d.evictAt {
			d.evictIdlePlaces()
		}
		p = &placeState{Place: key}
		d.Places[key] = p
		d.Outside.watch(key)
		d.refreshNames(p)
	}
	p.LastSeen = e.Time
	return p
}

// evictIdlePlaces bounds memory by dropping the places (combinations of service, router and host) that have no
// terminator and were not mentioned for forgetAfter, along with the events that only they needed. The next
// eviction happens when the number of places has doubled.
func (d *Detector) evictIdlePlaces() {
	// Rebuild the map of events by entity, with only the entities of the remaining places.
	oldEvents := d.Outside.About
	d.Outside.About = map[string]*entityEvents{}
	for at, p := range d.Places {
		if idle := d.To.Sub(p.LastSeen) > forgetAfter; idle && p.empty() {
			d.closeSeries(p)
			delete(d.Places, at)
			continue
		}
		for _, id := range []string{at.Service, at.Router, at.Host} {
			d.Outside.About[id] = oldEvents[id]
		}
	}
	d.evictAt = max(minEvictAt, 2*len(d.Places))
}

// addPreexisting records a terminator that was created before the log began. It ignores an id that this place has
// seen: that terminator was deleted, and a lagging controller still mentions it.
func (d *Detector) addPreexisting(p *placeState, e *eventlog.Event) {
	if d.Rows[e.ID] == nil && !p.knowsID(e.ID) {
		d.Rows[e.ID] = &terminator{Place: p.Place, Instance: e.Terminator.Instance}
		p.Rows++
		p.recordUse(e, notDeleted)
	}
}

// onCreate records that e has created a terminator at p, a combination of service, router and host. Older terminators
// that it should have replaced become orphans. If it replaces a deleted one, that completes a delete-and-create cycle.
func (d *Detector) onCreate(p *placeState, e *eventlog.Event) {
	d.Seen.Creates++
	p.Creates++
	d.refreshNames(p)
	d.markSuperseded(p, e)

	// Those who have asked for a terminator in vain, its host and the service's clients, are served now.
	d.Hosts.clearBindRequests(p.Place)
	delete(d.Hosts.Refused, p.Service)

	created := &terminator{Place: p.Place, Created: e.Time, Since: e.Time, Instance: e.Terminator.Instance}
	if deleted, isReplacement := p.takeGap(e.ID); isReplacement {
		d.onReplace(p, &deleted, created, e)
	}

	// Add it to the existing terminators, and remember its id, to recognize it when it comes back.
	d.Rows[e.ID] = created
	p.Rows++
	p.recordUse(e, notDeleted)
}

// onReplace records that the terminator created, whose create event is e, takes the place of the terminator deleted.
// That is one more delete-and-create cycle at p. It is also a finding if an operator deleted the old terminator and the
// new one has come too late.
func (d *Detector) onReplace(p *placeState, deleted *gap, created *terminator, e *eventlog.Event) {
	d.addFindingIf(d.checkOperatorDelete(p, deleted, e.Time, resolved))

	cyc := d.explainCycle(p, deleted, e)
	p.Denied = p.Denied || cyc.Denied // the sign that two processes share the router's identity
	created.Since = deleted.At
	created.Unasked = cyc.Unasked // The new terminator inherits the score of unexplained cycles.
	d.addCycle(p, cyc)
}

// explainCycle describes one delete-and-create cycle at p, a combination of service, router and host. The create e
// replaces the terminator deleted. If an external event, such as an edit or a reconnect, explains the cycle, the
// result's Why names it.
func (d *Detector) explainCycle(p *placeState, deleted *gap, e *eventlog.Event) cycle {
	cyc := cycle{Gap: *deleted, Back: e.Time, ID: e.ID, Nth: p.Creates}
	if p.wasDenied(deleted, e.ID) {
		cyc.Denied = true // No external event explains that.
	} else {
		cyc.Why = d.Outside.causeOf(p, deleted)
	}
	cyc.Unasked = nextUnexplainedScore(deleted.Row.Unasked, cyc.explained())

	if !p.oscillating() { // The latest external event may turn out to have set off an oscillation.
		cyc.Before = d.Outside.latestAfter(p, deleted.At.Add(-triggerWindow)).Kind
	}
	if p.empty() { // Dark is how long p had no terminator at all.
		cyc.Dark = e.Time.Sub(p.Emptied)
	}
	return cyc
}

// wasDenied reports whether the router has denied knowing the terminator that it now creates again under id, while the
// deleted one was still young. Two processes then probably share the router's identity. A denial shows as a delete by
// a controller.
func (p *placeState) wasDenied(deleted *gap, id string) bool {
	i := p.indexOfID(id)
	deletedByController := i >= 0 && p.Used[i].By == ByController
	lifetime := deleted.At.Sub(deleted.Row.Created)
	return deletedByController && lifetime < twinLifetimeMax
}

// nextUnexplainedScore updates the score that a terminator passes on to its replacement. A cycle without a known cause
// adds one, and an explained cycle takes one away. A high score proves an oscillation.
func nextUnexplainedScore(score int, explained bool) int {
	if explained {
		return max(0, score-1)
	}
	return score + 1
}

// onDelete records the deletion of a terminator at p, a combination of service, router and host. It removes the
// terminator from the table of existing ones (Rows), and remembers it as a gap that a later create may fill. It
// also reports a finding if the terminator had been orphaned or another router deleted it.
func (d *Detector) onDelete(p *placeState, e *eventlog.Event) {
	deleted := d.Rows[e.ID]
	if deleted == nil {
		if p.knowsID(e.ID) { // another controller said so already
			return
		}
		// The terminator was created before the log began. Count it now, to balance the decrement below.
		deleted = &terminator{Place: p.Place}
		p.Rows++
	}
	d.addFindingIf(d.checkOrphan(p, deleted, e.Time, resolved))
	d.addFindingIf(d.checkForeignDelete(p, e))
	d.Seen.Deletes++
	d.Hosts.clearBindRequests(p.Place)
	delete(d.Rows, e.ID)
	by := deleterOf(e)
	p.Rows--
	p.Emptied = e.Time
	p.recordUse(e, by)
	p.Gaps = append(p.Gaps, gap{
		Row: *deleted, ID: e.ID, At: e.Time, By: by, Who: e.Author.Name, Tunnel: e.Terminator.Binding == tunnel,
		Spoken: e.Spoken,
	})
	if len(p.Gaps) > gapsMax {
		p.Gaps = p.Gaps[1:]
	}
}

// Existing returns how many terminators exist, as far as the log has shown them.
func (d *Detector) Existing() int { return len(d.Rows) }
