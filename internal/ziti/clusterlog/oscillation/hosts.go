package oscillation

import (
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// hostState is what the log says about SDK hosts and about the clients that dial their services.
type hostState struct {
	Seen    bool                 // the log says when identities are online
	Offline map[string]time.Time // since when each offline identity has been offline
	Back    map[string]time.Time // when each identity last came back online
	SDK     map[string]string    // of identities
	Version string               // of the controllers
	Refused map[string]*attempts // of clients that found no terminator, by service
	Asked   map[Place]*attempts  // of programs to host a service; the places have no router
	Clues   map[string]*attempts // messages that explain why something went wrong
}

// attempts counts a series of consecutive failures, or the occurrences of a message.
type attempts struct {
	From, To   time.Time
	Times      uint64
	Cause      string // the last one, in OpenZiti's words
	Controller string // that was asked last, if the log says so
	Quote      string // of a clue: the newest line, if it has a reason
	Spoken     bool   // it is from a text log

	// Writer is the program that wrote all occurrences of a clue. It is empty if that is not known, or if they differ.
	Writer eventlog.Writer `json:",omitzero"`
}

// hostEntriesMax limits each map of hosts.
const hostEntriesMax = 100_000

func newHostState() hostState {
	return hostState{
		Offline: map[string]time.Time{}, Back: map[string]time.Time{}, SDK: map[string]string{},
		Refused: map[string]*attempts{}, Asked: map[Place]*attempts{}, Clues: map[string]*attempts{},
	}
}

// observe updates the state from any event: the controller's version, hosts going online or offline, failed dials,
// bind requests, diagnostic messages and SDK versions.
func (h *hostState) observe(e *eventlog.Event) {
	if e.Version != "" && e.Version != h.Version {
		h.Version = e.Version
	}
	service := e.Terminator.Service
	switch e.Kind {
	case eventlog.HostOnline:
		h.Seen = true
		if _, was := h.Offline[e.ID]; was {
			setBounded(h.Back, e.ID, e.Time)
		}
		delete(h.Offline, e.ID)
	case eventlog.HostOffline:
		h.Seen = true
		setBounded(h.Offline, e.ID, e.Time)
	// A client reached the service, so earlier failed dials no longer count.
	case eventlog.CircuitCreated:
		delete(h.Refused, service)
	case eventlog.TerminatorOnline:
		h.clearRefusals(service, e.Controller)
	case eventlog.CircuitFailed:
		if e.Cause == noTerminators || e.Cause == noneOnline {
			countAttempt(h.Refused, service, e)
		}
	case eventlog.Clue:
		countAttempt(h.Clues, e.Cause, e)
	case eventlog.BindAsked:
		countAttempt(h.Asked, Place{Service: service, Host: e.ID}, e)
	case eventlog.Created, eventlog.Updated:
		if e.SDK != "" {
			setBounded(h.SDK, e.ID, e.SDK)
		}
	// If the deleted entity is a service, its failed dials no longer matter.
	case eventlog.Deleted:
		delete(h.Refused, e.ID)
	}
}

// clearBindRequests forgets the pending requests of p's host to host p's service. It is called when a terminator is
// created or deleted at p.
func (h *hostState) clearBindRequests(p Place) {
	delete(h.Asked, Place{Service: p.Service, Host: p.Host})
}

// setBounded sets m[key] unless m has reached hostEntriesMax entries.
func setBounded[K comparable, V any](m map[K]V, key K, value V) {
	if len(m) < hostEntriesMax {
		m[key] = value
	}
}

// Messages within echoMax of each other are one failure that several programs logged.
const echoMax = 100 * time.Millisecond

// countAttempt adds e to the series under key. It ignores a text log line that echoes the previous one.
func countAttempt[K comparable](m map[K]*attempts, key K, e *eventlog.Event) {
	a := m[key]
	if a == nil {
		a = &attempts{From: e.Time, Writer: e.Writer}
		setBounded(m, key, a)
	}
	if a.Writer != e.Writer {
		a.Writer = eventlog.Writer{}
	}
	if isEcho := e.Spoken && a.Times > 0 && e.Time.Sub(a.To) < echoMax; isEcho {
		return
	}
	a.To, a.Controller = e.Time, e.Controller
	a.Cause, a.Quote, a.Spoken = e.Cause, e.Quote, e.Spoken
	a.Times++
}

// Why a client gets no connection, in OpenZiti's words.
const (
	noTerminators = "NO_TERMINATORS"
	noneOnline    = "NO_ONLINE_TERMINATORS" // there are some, and their routers are away
)

// clearRefusals forgets a service's failed dials after a router with its terminator connected to controller. They
// stay if clients found no online terminator at a different controller.
func (h *hostState) clearRefusals(service, controller string) {
	a := h.Refused[service]
	failedElsewhere := a != nil && a.Cause == noneOnline && a.Controller != controller && a.Controller != ""
	if !failedElsewhere {
		delete(h.Refused, service)
	}
}

// An SDK host may need up to hostRecoveryMax to find another router. If burstMin terminators of a router are
// deleted within about burstWindow, their programs were not stopped one by one.
const (
	hostRecoveryMax = 5 * time.Minute
	burstMin        = 5
	burstWindow     = 30 * time.Second
)

// Some routers delete a working terminator after a failed inspection, twelve minutes after it was created.
const (
	inspectionMin = 11 * time.Minute
	inspectionMax = 14 * time.Minute
)

// FitsFailedInspection reports whether an SDK terminator was deleted at the age that is typical of a failed inspection.
func (f *Finding) FitsFailedInspection() bool {
	return f.hostedBySDK() && f.mainDeleter() != ByOperator && f.Age > inspectionMin && f.Age < inspectionMax
}

// A clusterView holds the counts over all places that are needed to decide whether a terminator is missing.
type clusterView struct {
	now     time.Time
	hosted  map[Place]int      // terminators by service and host
	deletes map[deleteSlot]int // places that lost their last terminator, by router and time slot
}

// A deleteSlot is a time slot of length burstWindow at one router.
type deleteSlot struct {
	router string
	slot   int64
}

func slotOf(p *placeState, g *gap) deleteSlot {
	return deleteSlot{p.Router, g.At.Unix() / int64(burstWindow/time.Second)}
}

// viewAt counts the existing terminators by service and host, and the unreplaced deletes by router and time slot.
func (d *Detector) viewAt(now time.Time) *clusterView {
	s := &clusterView{now, map[Place]int{}, map[deleteSlot]int{}}
	for _, r := range d.Rows {
		s.hosted[Place{Service: r.Place.Service, Host: r.Place.Host}]++
	}
	for _, p := range d.Places {
		if n := len(p.Gaps); n > 0 && p.empty() {
			s.deletes[slotOf(p, &p.Gaps[n-1])]++
		}
	}
	return s
}

// checkVanished returns a no-missing finding if the deleted terminator g was not re-created, and no edit, stopped
// host or move to another router explains that. p is the state of its service, router and host. If the log cannot
// settle the matter, the verdict is unknown and Hidden says what the log lacks.
func (d *Detector) checkVanished(p *placeState, g *gap, view *clusterView) (f Finding, found bool) {
	sdk, recent := p.hostedBySDK(), view.now.Sub(g.At) <= hostRecoveryMax
	// When the log has ended, a recent delete at an SDK is reported below as not known.
	mayComeBack := recent && !(d.ended && sdk)
	if !p.empty() || mayComeBack || d.absenceExplained(p, g, view) {
		return f, false
	}
	f = d.newViolation(p, NoMissing, g.At, view.now, ongoing, g.Who)
	f.Deletes, f.Before = map[Deleter]uint64{g.By: 1}, d.Outside.latestAfter(p, g.At.Add(-triggerWindow)).Kind
	if !g.Row.Created.IsZero() {
		f.Age = g.At.Sub(g.Row.Created)
	}
	if r := d.Hosts.Refused[p.Service]; r != nil && r.To.After(g.At) {
		f.Refused, f.Failure = r.Times, r.Cause
	}
	corroborated := f.Refused > 0 || f.FitsFailedInspection()
	if fromTextLog := g.Spoken; fromTextLog && !corroborated { // A text log does not show whether the service was deleted.
		return f, false
	}
	switch {
	case f.Refused > 0: // certain: clients have failed to dial since
		return f, true
	case recent && !f.FitsFailedInspection():
		f.Hidden = []string{"what happened afterwards"}
	case !d.Seen.Edits:
		f.Hidden = []string{"who edits services and policies"}
	case !sdk && d.Outside.editedSince(p, d.From): // it may have gone for an edit that is older than the terminator
		f.Hidden = []string{"whether the router shall host the service"}
	case !sdk || f.FitsFailedInspection() || view.inBurst(p, g):
		// Only a program that stops listening could still explain the delete, and these cases rule that out.
		return f, true
	case d.Hosts.Seen:
		f.Hidden = []string{"whether the program has stopped to listen"}
	default:
		f.Hidden = []string{"whether the program still runs"}
	}
	f.markUnknown()
	return f, true
}

// absenceExplained reports whether there is a reason why the deleted terminator g has not come back.
func (d *Detector) absenceExplained(p *placeState, g *gap, view *clusterView) bool {
	since := g.At.Add(-missingMax)
	if !p.hostedBySDK() { // a router may learn late of an edit
		since = latest(g.Row.Created, d.From)
	}
	_, hostOffline := d.Hosts.Offline[p.Host]
	byOperator := g.By == ByOperator && g.Tunnel // checkOperatorDelete covers this
	movedToOtherRouter := view.hosted[Place{Service: p.Service, Host: p.Host}] > 0
	programStopped := p.hostedBySDK() && hostOffline
	return byOperator || movedToOtherRouter || programStopped || d.Outside.editedSince(p, since)
}

// inBurst reports whether many places at p's router lost their last terminator in the time slot of g or next to it.
func (v *clusterView) inBurst(p *placeState, g *gap) bool {
	at := slotOf(p, g)
	prev, next := deleteSlot{at.router, at.slot - 1}, deleteSlot{at.router, at.slot + 1}
	return v.deletes[prev]+v.deletes[at]+v.deletes[next] >= burstMin
}

// yieldUnserved yields a no-missing finding wherever somebody asked for a terminator in vain: for each service
// that clients failed to dial, except those in reported, and for each host whose request to host a service has
// gone unanswered for hostRecoveryMax. It returns false if yield did.
func (d *Detector) yieldUnserved(s *clusterView, reported map[string]bool, yield func(Finding) bool) bool {
	newFinding := func(p Place, a *attempts, cause string) Finding {
		known := &placeState{Place: p}
		d.refreshNames(known)
		f := d.newViolation(known, NoMissing, a.From, s.now, ongoing, "")
		f.Refused, f.Failure = a.Times, cause
		if cause == noneOnline {
			d.addOfflineRouters(&f, a.Controller)
		}
		// The attempts come from a text log and are old, so the service may have recovered unseen.
		if a.Spoken && s.now.Sub(a.To) > hostRecoveryMax {
			f.Hidden = []string{"whether it has got one since then"}
			f.markUnknown()
		}
		return f
	}
	served := map[string]bool{}
	for p := range s.hosted {
		served[p.Service] = true
	}
	for service, a := range d.Hosts.Refused {
		// The client may have asked for another instance, or a text log may be in another time zone.
		otherInstance, otherTimeZone := a.Cause == noTerminators, a.Spoken && d.Seen.Events
		hasTerminator := served[service] && (otherInstance || otherTimeZone)
		if reported[service] || hasTerminator {
			continue
		}
		if !yield(newFinding(Place{Service: service}, a, a.Cause)) {
			return false
		}
	}
	for p, a := range d.Hosts.Asked {
		_, hostOffline := d.Hosts.Offline[p.Host]
		waitsInVain := s.hosted[p] == 0 && !hostOffline && s.now.Sub(a.From) > hostRecoveryMax
		if waitsInVain && !yield(newFinding(p, a, BindRefused)) {
			return false
		}
	}
	return true
}

// BindRefused is the failure of a program that asked to host a service and got no terminator.
const BindRefused = "Bind"

// markUnknown downgrades the finding's verdict to unknown.
func (f *Finding) markUnknown() { f.Verdict.Status, f.Verdict.Rung = unknownVerdict() }
