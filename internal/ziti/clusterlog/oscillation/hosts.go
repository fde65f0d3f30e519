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
	Function   string `json:",omitempty"` // of a panic: the first function of OpenZiti in the stack of the one in Quote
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
		if _, wasOffline := h.Offline[e.ID]; wasOffline {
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
		if e.Function == "" {
			countAttempt(h.Clues, e.Cause, e)
		} else if crash := h.Clues[e.Cause]; crash != nil && crash.Function == "" {
			crash.Function = e.Function
		}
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

// countAttempt counts the event e, such as a failed dial or a diagnostic message, in the series m[key], which it
// creates if necessary. The series keeps the details of its latest event. A line of a text log (e.Spoken) that follows
// the previous one within echoMax is not counted, because several programs log the same failure.
func countAttempt[K comparable](m map[K]*attempts, key K, e *eventlog.Event) {
	tally := m[key]
	if tally == nil {
		tally = &attempts{From: e.Time, Writer: e.Writer}
		setBounded(m, key, tally)
	}
	if tally.Writer != e.Writer { // The writing program is kept only if it is the same for all events.
		tally.Writer = eventlog.Writer{}
	}
	if isEcho := e.Spoken && tally.Times > 0 && e.Time.Sub(tally.To) < echoMax; isEcho {
		return
	}
	tally.To, tally.Controller = e.Time, e.Controller
	tally.Cause, tally.Quote, tally.Function, tally.Spoken = e.Cause, e.Quote, "", e.Spoken
	tally.Times++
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

// viewAt takes the counts over the whole cluster that are needed to decide whether a terminator is missing: the
// existing terminators by service and host, and the places that lost their last terminator, by router and time slot.
func (d *Detector) viewAt(now time.Time) *clusterView {
	view := &clusterView{now, map[Place]int{}, map[deleteSlot]int{}}
	for _, existing := range d.Rows {
		view.hosted[Place{Service: existing.Place.Service, Host: existing.Place.Host}]++
	}
	for _, p := range d.Places {
		// p.Gaps lists the deleted terminators that have not been replaced, oldest first.
		if n := len(p.Gaps); n > 0 && p.empty() {
			view.deletes[slotOf(p, &p.Gaps[n-1])]++
		}
	}
	return view
}

// checkVanished returns a finding if the terminator deleted at p (a service, router and host) has not been replaced,
// and no edit, stopped host or move to another router explains that. If the log cannot settle the matter, the verdict
// is unknown and the finding's Hidden says what the log does not show.
func (d *Detector) checkVanished(p *placeState, deleted *gap, view *clusterView) (f Finding, found bool) {
	if !p.empty() || d.tooEarlyToJudge(p, deleted, view.now) || d.absenceExplained(p, deleted, view) {
		return f, false
	}
	f = d.vanishedFinding(p, deleted, view.now)

	// A text log does not show whether the service itself was deleted, so it needs further evidence: clients have failed
	// to dial, or the terminator went at the age at which some routers wrongly delete one.
	corroborated := f.Refused > 0 || f.FitsFailedInspection()
	if fromTextLog := deleted.Spoken; fromTextLog && !corroborated {
		return f, false
	}

	if question := d.openQuestion(&f, p, deleted, view); question != "" {
		f.Hidden = []string{question}
		f.markUnknown()
	}
	return f, true
}

// tooEarlyToJudge reports whether the terminator deleted at p went so recently that it may still come back. One that a
// program hosts through an SDK is judged all the same once the log has ended.
func (d *Detector) tooEarlyToJudge(p *placeState, deleted *gap, now time.Time) bool {
	if d.ended && p.hostedBySDK() {
		return false
	}
	return now.Sub(deleted.At) <= hostRecoveryMax
}

// vanishedFinding returns the finding that the terminator deleted at p is still missing now. It says who deleted the
// terminator, what may have triggered that, how old it was, and how many clients have failed to reach the service.
func (d *Detector) vanishedFinding(p *placeState, deleted *gap, now time.Time) Finding {
	f := d.newViolation(p, NoMissing, deleted.At, now, ongoing, deleted.Who)
	f.Deletes = map[Deleter]uint64{deleted.By: 1}
	trigger := d.Outside.latestAfter(p, deleted.At.Add(-triggerWindow))
	f.Before = trigger.Kind
	if createdAt := deleted.Row.Created; !createdAt.IsZero() {
		f.Age = deleted.At.Sub(createdAt)
	}
	if refusals := d.Hosts.Refused[p.Service]; refusals != nil && refusals.To.After(deleted.At) {
		f.Refused, f.Failure = refusals.Times, refusals.Cause
	}
	return f
}

// openQuestion returns what the log would have to show to prove f, the finding that a deleted terminator is missing. It
// tries the harmless explanations in turn, and returns the question about the first that the log cannot rule out, or ""
// if f is proven.
func (d *Detector) openQuestion(f *Finding, p *placeState, deleted *gap, view *clusterView) string {
	clientsFailedSince := f.Refused > 0
	// Some routers wrongly delete a working terminator at a typical age.
	fitsRouterBug := f.FitsFailedInspection()
	mayComeBack := view.now.Sub(deleted.At) <= hostRecoveryMax && !fitsRouterBug
	logShowsEdits := d.Seen.Edits
	switch {
	case clientsFailedSince: // That is proof enough.
		return ""
	case mayComeBack:
		return "what happened afterwards"
	case !logShowsEdits: // An edit may have removed it.
		return "who edits services and policies"
	case !p.hostedBySDK():
		return d.questionAboutRouter(p)
	case fitsRouterBug || view.inBurst(p, deleted): // The router is to blame, and not the program that hosted it.
		return ""
	default:
		return d.questionAboutProgram()
	}
}

// questionAboutRouter is openQuestion for a service that the router of p hosts itself. A router may act on an edit
// late, so any edit in the log that concerns p leaves a doubt, even one from before the terminator was created.
func (d *Detector) questionAboutRouter(p *placeState) string {
	if logStart := d.From; d.Outside.editedSince(p, logStart) {
		return "whether the router shall host the service"
	}
	return ""
}

// questionAboutProgram is openQuestion for a terminator that its program may have given up on purpose.
func (d *Detector) questionAboutProgram() string {
	if logShowsOfflinePrograms := d.Hosts.Seen; logShowsOfflinePrograms {
		return "whether the program has stopped to listen"
	}
	return "whether the program still runs"
}

// absenceExplained reports whether there is a good reason why a terminator that was deleted at p has not come back: an
// operator deleted it, its host moved to another router or stopped, or something that concerns p was edited.
func (d *Detector) absenceExplained(p *placeState, deleted *gap, view *clusterView) bool {
	since := deleted.At.Add(-missingMax)
	if !p.hostedBySDK() { // a router may learn late of an edit
		since = latest(deleted.Row.Created, d.From)
	}
	_, hostOffline := d.Hosts.Offline[p.Host]
	byOperator := deleted.By == ByOperator && deleted.Tunnel // checkOperatorDelete covers this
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
func (d *Detector) yieldUnserved(view *clusterView, reported map[string]bool, yield func(Finding) bool) bool {
	// Services that clients failed to dial.
	served := map[string]bool{}
	for p := range view.hosted {
		served[p.Service] = true
	}
	for service, tries := range d.Hosts.Refused {
		// If the service has a terminator, there are two harmless explanations. The client may have asked for another
		// instance of it. Or the failure is from a text log, whose time zone may differ from that of the event log.
		otherInstance, otherTimeZone := tries.Cause == noTerminators, tries.Spoken && d.Seen.Events
		explained := served[service] && (otherInstance || otherTimeZone)
		if reported[service] || explained {
			continue
		}
		if !yield(d.unservedFinding(Place{Service: service}, tries, tries.Cause, view)) {
			return false
		}
	}

	// Requests to host a service that have led to no terminator.
	for p, tries := range d.Hosts.Asked {
		_, hostOffline := d.Hosts.Offline[p.Host]
		waitsInVain := view.hosted[p] == 0 && !hostOffline && view.now.Sub(tries.From) > hostRecoveryMax
		if waitsInVain && !yield(d.unservedFinding(p, tries, BindRefused, view)) {
			return false
		}
	}
	return true
}

// unservedFinding returns the finding that p lacks a usable terminator, because attempts to dial or host its service
// have failed with the given cause. If the terminators exist but are offline, the finding names their routers.
func (d *Detector) unservedFinding(p Place, tries *attempts, cause string, view *clusterView) Finding {
	place := &placeState{Place: p}
	d.refreshNames(place)
	const noDeleter = ""
	f := d.newViolation(place, NoMissing, tries.From, view.now, ongoing, noDeleter)
	f.Refused, f.Failure = tries.Times, cause
	if cause == noneOnline {
		d.addOfflineRouters(&f, tries.Controller)
	}
	// The attempts come from a text log and are old, so the service may have recovered unseen.
	if fromTextLog := tries.Spoken; fromTextLog && view.now.Sub(tries.To) > hostRecoveryMax {
		f.Hidden = []string{"whether it has got one since then"}
		f.markUnknown()
	}
	return f
}

// BindRefused is the failure of a program that asked to host a service and got no terminator.
const BindRefused = "Bind"

// markUnknown downgrades the finding's verdict to unknown.
func (f *Finding) markUnknown() { f.Verdict.Status, f.Verdict.Rung = unknownVerdict() }
