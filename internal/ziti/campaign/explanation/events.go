package explanation

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/display"
	"gyre/internal/explain"
	"gyre/internal/trace"
	"gyre/model"
	"gyre/sim"
)

// An event is a step of a run, in the words of somebody who runs a cluster.
type event struct {
	explain.Step
	about     place         // zero for an event that concerns the whole cluster
	term      model.TermID  // zero unless it concerns one terminator
	exact     time.Duration // Step.At has only milliseconds
	repeats   int
	last      time.Duration // the time of the last repetition
	isRefusal bool          // a send that has failed
}

// A place is what an event is about: a service on a router or in a program, the channel from a router to a controller,
// or the management API.
type place struct {
	router, ctrl sim.NodeID
	service      model.ServiceID
	isManagement bool
}

// These are the signs of the failures that are not about one terminator.
const (
	unreachable    = "reachable"
	tooManyDeletes = "keeps-terminators"
	lostChannel    = "reconnects"
	failedCall     = "answers-calls"
	failedWrite    = "obeys-operator"
)

// An eventLog is an observer that collects what happens to terminators, and the faults of the run.
type eventLog struct {
	names   *model.Names
	until   sim.Time         // later events are ignored
	sign    string           // of the failure
	overdue *verdict.Verdict // nil unless a terminator or its place has missed a deadline
	named   model.TermID     // the terminator that the violation names, or 0

	// The log for a user's check has every event in all, and none in cluster or byPlace.
	isOfCheck bool
	all       []event

	cluster  []event
	byPlace  map[place][]event
	places   map[model.TermID]place
	indexes  map[model.TermID]uint16 // among the terminators of a place
	applied  uint64                  // the highest index that a controller has applied
	latest   place                   // that of the last change of a terminator
	refusals map[refusal]model.Code  // why controllers have sent the replies that are on their way
	peers    map[connEnd]sim.NodeID
	programLog
	deleteLog
	channelLog
	commandLog
	sendLog
	mentions int // of terminators in the messages so far
}

// A connEnd is a connection as one node has it.
type connEnd struct {
	node sim.NodeID
	conn sim.ConnID
}

// A refusal identifies the reply that a controller has sent about a terminator in one step.
type refusal struct {
	step uint64
	term model.TermID
}

// maxMentions ends the log of a run whose messages grow without bound, which would take minutes to put into words.
const maxMentions = 500_000

// Restart implements play.Restarter.
func (l *eventLog) Restart() {
	*l = eventLog{
		names: l.names, until: l.until, sign: l.sign, overdue: l.overdue, named: l.named, isOfCheck: l.isOfCheck,
		byPlace: map[place][]event{}, places: map[model.TermID]place{},
		indexes: map[model.TermID]uint16{}, peers: map[connEnd]sim.NodeID{},
		refusals: map[refusal]model.Code{}, programLog: newProgramLog(), deleteLog: newDeleteLog(),
		channelLog: newChannelLog(), commandLog: commandLog{pending: map[sim.OpID]command{}},
	}
}

func (l *eventLog) add(at sim.Time, node sim.NodeID, about place, kind explain.Kind, text string) {
	l.record(at, node, event{Step: explain.Step{Kind: kind, Text: text}, about: about})
}

// addOfTerm adds an event that concerns one terminator.
func (l *eventLog) addOfTerm(s sim.Stamp, id model.TermID, text string) {
	l.record(s.At, s.Node, event{Step: explain.Step{Kind: explain.Event, Text: text}, about: l.places[id], term: id})
}

// record gives an event its time and actor, and adds it.
func (l *eventLog) record(at sim.Time, node sim.NodeID, e event) {
	if at > l.until {
		return
	}
	e.exact, e.At = explain.At(at), explain.At(at).Truncate(time.Millisecond)
	if node != 0 {
		e.Actor = l.node(node)
	}
	switch {
	case l.isOfCheck:
		l.all = append(l.all, e)
	case e.about == place{}:
		l.cluster = append(l.cluster, e)
	default:
		l.byPlace[e.about] = append(l.byPlace[e.about], e)
	}
}

func (l *eventLog) node(id sim.NodeID) string { return l.names.Name(sim.Nodes, uint64(id)) }

func (l *eventLog) term(id model.TermID) string { return l.names.Name(model.ClassTerm, uint64(id)) }

func (l *eventLog) service(id model.ServiceID) string {
	return l.names.Name(model.ClassService, uint64(id))
}

// Event implements sim.Observer.
func (l *eventLog) Event(at sim.Time, e sim.Outside) {
	l.endStep()
	text := display.Directive(trace.Plain(trace.FaultText(e)))
	switch e.Kind() {
	case sim.Commanded, sim.Invoked:
		return
	case sim.Started, sim.Restarted:
		if at == 0 {
			return
		}
		text, l.crashed[e.Node] = "starts", false
	case sim.Crashed:
		text, l.crashed[e.Node] = "crashes", true
	}
	if e.Peer != 0 {
		text = "link to " + l.node(e.Peer) + ": " + text
	}
	l.add(at, e.Node, place{}, explain.Fault, text)
}

// Input implements sim.Observer.
func (l *eventLog) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	l.endStep()
	l.step = s
	l.programInput(s, in)
	l.channelInput(s, in)
	l.commandInput(s, in)
	if in.Kind == sim.Up {
		l.peers[connEnd{s.Node, in.Conn}] = in.From
	}
	if in.Kind != sim.Deliver {
		return
	}
	m, from := &in.Msg, l.node(in.From)
	say := func(format string) {
		l.eachTerm(m, func(id model.TermID) {
			l.addOfTerm(s, id, fmt.Sprintf(format, from, l.term(id)))
		})
	}
	request := map[model.Kind]string{model.CreateReply: "create", model.RemoveReply: "delete"}[m.Kind]
	why := l.refusals[refusal{s.Cause, m.Term}]
	delete(l.refusals, refusal{s.Cause, m.Term})
	switch {
	case request == "":
	case m.Code == model.OK:
		say("hears from %s that the " + request + " of %s has succeeded")
	case m.Code == model.Busy:
		say("hears that %s is too busy for the " + request + " of %s")
	case m.Code == model.Failed:
		say("hears from %s that the " + request + " of %s has failed" + describeRefusal(why))
	default:
		say("hears from %s that the " + request + " of %s has failed (" + m.Code.String() + ")")
	}
}

// describeRefusal returns the end of a sentence that says why a controller has refused a request, which its reply does
// not. It is empty if the reason is not known.
func describeRefusal(why model.Code) string {
	switch why {
	case model.None:
		return ""
	case model.ReadOnly:
		return ", because the cluster is read-only"
	case model.Leaderless:
		return ", because that controller knows no leader"
	case model.InvalidService:
		return ", because that controller knows no such service for this router"
	case model.AccessDenied:
		return ", because no policy allows it"
	}
	return " (" + why.String() + ")"
}

// eachTerm visits the terminators of a message whose places are known.
func (l *eventLog) eachTerm(m *model.Msg, visit func(model.TermID)) {
	ids := []model.TermID{m.Term}
	switch body := m.Body.(type) {
	case *model.TermList:
		ids = body.Terms
	case *model.Entry:
		ids = append([]model.TermID{body.Term}, body.Terms...)
	}
	l.mentions += len(ids)
	if l.mentions > maxMentions {
		return
	}
	for _, id := range ids {
		if _, ok := l.places[id]; ok {
			visit(id)
		}
	}
}

// Effect implements sim.Observer.
func (l *eventLog) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if l.sign == lostChannel {
		l.channelEffect(s, e)
	}
	if e.Kind == sim.Reply {
		l.commandReply(s, e)
	}
	if e.Kind == sim.Refused && len(l.refused) == 0 { // Otherwise the Env has reported it.
		l.noteRefused(s, refusedSend{msg: e.Msg, why: model.TooBusy})
	}
	if e.Kind != sim.Send && e.Kind != sim.Note {
		return
	}
	m := &e.Msg
	l.programEffect(s, m)
	l.locate(m)
	say := func(format string) {
		l.eachTerm(m, func(id model.TermID) {
			l.addOfTerm(s, id, fmt.Sprintf(format, l.term(id)))
		})
	}
	ask := func(request string) {
		l.eachTerm(m, func(id model.TermID) {
			step := explain.Step{Kind: explain.Event, Text: "asks to " + request + " " + l.term(id)}
			if peer := l.peers[connEnd{s.Node, e.Conn}]; peer != 0 {
				step.Peer = l.node(peer)
			}
			l.record(s.At, s.Node, event{Step: step, about: l.places[id], term: id})
		})
	}
	switch m.Kind {
	case model.CreateRequest:
		ask("create")
	case model.RemoveRequest:
		ask("delete")
	case model.NoteWhy:
		l.refusals[refusal{s.Step, m.Term}] = m.Code
	case model.NoteGaveUp:
		say("gives up %s")
	case model.NoteValidation:
		const text = "finds that the router does not host %s"
		say(text)
		l.noteDecision(s, m, text)
	case model.NoteState:
		if text := stateChange(m, l.service(m.Service)); text != "" {
			say(text)
			if m.State == model.Deleting || m.State == model.Absent {
				l.noteDecision(s, m, text)
			}
		}
	case model.NoteLeader:
		if m.Flags&model.On != 0 {
			l.add(s.At, s.Node, place{}, explain.Event, "becomes the leader")
		}
	case model.NoteApplied:
		if entry, ok := m.Body.(*model.Entry); ok && m.Index > l.applied && m.Code == model.OK {
			l.applied = m.Index
			l.noteCommit(s, m, entry)
		}
	}
}

// locate remembers the place of a terminator, if a message tells it.
func (l *eventLog) locate(m *model.Msg) {
	if m.Term != 0 && m.Service != 0 {
		l.places[m.Term] = place{router: m.Term.Router(), service: m.Service}
	}
	if m.Kind == model.CreateRequest || m.Kind == model.NoteState {
		l.indexes[m.Term] = m.N
	}
}

// stateChange returns the format for a change in a router's registry, or "" if another event says the same.
func stateChange(m *model.Msg, service string) string {
	reason := ""
	if m.Code != model.None {
		reason = " (" + m.Code.String() + ")"
	}
	switch {
	case m.State == model.Establishing && m.From == model.Absent:
		return "begins to host " + service + " as %s"
	case m.State == model.Establishing:
		return "decides to create %s again" + reason
	case m.State == model.Established && m.Code != model.WhyCreated:
		return "concludes that %s exists" + reason
	case m.State == model.Deleting && m.Code == model.WhyNoAnswer:
		return "stops hosting %s, because its program has not answered for ten minutes"
	case m.State == model.Deleting:
		return "stops hosting %s" + reason
	case m.State == model.Absent && m.Code != model.WhyRemoved:
		return "forgets %s" + reason
	}
	return ""
}

// noteCommit adds the first application of a log entry.
func (l *eventLog) noteCommit(s sim.Stamp, m *model.Msg, entry *model.Entry) {
	policy := map[model.Verb]string{
		model.Bind: "lets %s host %s", model.Unbind: "no longer lets %s host %s",
		model.Allow: "allows %s to serve %s", model.Deny: "forbids %s to serve %s",
	}[entry.Verb]
	if policy != "" {
		text := "commits a policy that " + fmt.Sprintf(policy, l.node(entry.Router), l.service(entry.Service))
		l.add(s.At, s.Node, place{router: entry.Router, service: entry.Service}, explain.Event, text)
		return
	}
	change := map[model.Verb]string{
		model.CreateTerm: "create", model.DeleteTerm: "delete", model.DeleteTerms: "delete",
		model.UpdateTerm: "update", model.Drain: "update",
	}[entry.Verb]
	what := "the " + change
	if entry.Origin == model.ByOperator {
		what = "the operator's " + change
	}
	if change == "delete" {
		l.noteDecision(s, m, "commits "+what+" of %s")
	}
	l.eachTerm(m, func(id model.TermID) {
		switch change {
		case "create":
			l.stored[id] = true
		case "delete":
			l.countDelete(id)
		}
		l.latest = l.places[id]
		l.addOfTerm(s, id, "commits "+what+" of "+l.term(id))
	})
}

// maxEvents is the number of events that a failure shows.
const maxEvents = 10

// about returns the last events of a place, with the faults between and shortly before them. A log that counts deletes
// returns the reasons for those instead.
func (l *eventLog) about(subject verdict.Subject, isAboutRequests bool) timeline {
	if len(l.reasons) > 0 {
		return func(most int) *explain.Explanation {
			e := l.whyDeleted()
			e.Steps, e.Omitted = e.Steps[:min(len(e.Steps), most)], max(0, len(e.Steps)-most)
			return e
		}
	}
	summary, events := l.eventsOf(subject, isAboutRequests)
	if len(events) == 0 {
		return noEvents
	}
	byTime := func(a, b event) int { return cmp.Compare(a.At, b.At) }
	end := slices.MaxFunc(events, byTime).At
	isLaterNews := func(e event) bool { return e.Kind != explain.Fault && e.At > end }
	events = slices.Concat(slices.DeleteFunc(slices.Clone(l.cluster), isLaterNews), events)
	slices.SortStableFunc(events, byTime)
	events, _ = fold(events, []int{lastIndex(events, func(e event) bool { return e.about != place{} })})
	events = withFewFaults(events)
	return func(most int) *explain.Explanation {
		switch {
		case len(events) <= most:
			return l.explain(summary, events)
		case l.mentions > maxMentions:
			return l.explain(summary, lastEvents(events, most))
		}
		return l.explain(summary+", at the end", lastEvents(events, most))
	}
}

// lastIndex returns the index of the last event that matches, or -1.
func lastIndex(events []event, matches func(event) bool) int {
	for i, e := range slices.Backward(events) {
		if matches(e) {
			return i
		}
	}
	return -1
}

// withFewFaults keeps only the last few events that concern the whole cluster. More would crowd out the terminator, and
// the scenario has them all.
func withFewFaults(events []event) (kept []event) {
	const maxFaults = 3
	faults := 0
	for _, e := range slices.Backward(events) {
		if e.about == (place{}) {
			faults++
		}
		if e.about != (place{}) || faults <= maxFaults {
			kept = append(kept, e)
		}
	}
	slices.Reverse(kept)
	return kept
}

// lastEvents returns the last n events. If that would drop every refused send, the last of those replaces the first,
// because nothing else shows why a request is late.
func lastEvents(events []event, n int) []event {
	cut := len(events) - n
	if i := lastIndex(events, func(e event) bool { return e.isRefusal }); i >= 0 && i < cut && n > 1 {
		return append([]event{events[i]}, events[cut+1:]...)
	}
	return events[cut:]
}

// explain returns the steps for some events, with the counts of their repetitions.
func (l *eventLog) explain(summary string, events []event) *explain.Explanation {
	e := &explain.Explanation{Summary: summary}
	for _, event := range events {
		switch {
		case event.repeats > 0 && l.mentions > maxMentions:
			event.Text += fmt.Sprintf(", at least %d times", event.repeats+1)
		case event.repeats > 0:
			event.Text += fmt.Sprintf(", %d times until %v", event.repeats+1, event.last)
		}
		e.Steps = append(e.Steps, event.Step)
	}
	return e
}

// eventsOf returns the events that concern the failure, and their heading.
func (l *eventLog) eventsOf(subject verdict.Subject, isAboutRequests bool) (summary string, events []event) {
	switch l.sign {
	case lostChannel:
		return l.missingChannel()
	case failedCall:
		return l.beforeFailedCall()
	case failedWrite:
		return l.failedWrites()
	}
	p := l.placeOf(subject, isAboutRequests)
	return fmt.Sprintf("What happened to %s on %s", l.service(p.service), l.node(p.router)),
		slices.Concat(l.ofWrongTerminators(l.byPlace[p]), l.eventsOfProgram(p, subject.Index, l.sign == unreachable))
}

// ofWrongTerminators leaves out the events of those terminators of a place that are not overdue. If the verdict names
// none, it takes the rows that remain besides the newest id, or else all ids for the verdict's index.
func (l *eventLog) ofWrongTerminators(events []event) []event {
	v := l.overdue
	if v == nil {
		return l.ofNamedTerminator(events)
	}
	hasIndex := func(id model.TermID) bool { return l.indexes[id] == v.Subject.Index }
	for _, isWrong := range []func(model.TermID) bool{
		func(id model.TermID) bool { return id == v.Evidence.Term },
		func(id model.TermID) bool { return hasIndex(id) && l.stored[id] && id != v.Subject.Term },
		hasIndex,
	} {
		if slices.ContainsFunc(events, func(e event) bool { return e.term != 0 && isWrong(e.term) }) {
			return slices.DeleteFunc(slices.Clone(events), func(e event) bool { return e.term != 0 && !isWrong(e.term) })
		}
	}
	return events
}

// ofNamedTerminator keeps the events of the terminator that the violation names, and those of the earlier ids that its
// host has had for it. Other programs, and other terminators of a router, may have the same place.
func (l *eventLog) ofNamedTerminator(events []event) (kept []event) {
	last := lastIndex(events, func(e event) bool { return e.term == l.named })
	if l.named == 0 || last < 0 {
		return events
	}
	for i, e := range events {
		if e.term == 0 || i <= last && l.indexes[e.term] == l.indexes[l.named] {
			kept = append(kept, e)
		}
	}
	return kept
}

// placeOf returns the place of a subject. If that is not known, it guesses: the busiest place for a failure that is
// about requests, and otherwise the last to change.
func (l *eventLog) placeOf(subject verdict.Subject, isAboutRequests bool) place {
	if p := (place{router: subject.Router, service: subject.Service}); len(l.byPlace[p]) > 0 || l.listeners[p] != nil {
		return p
	}
	if p, ok := l.places[l.named]; ok {
		return p
	}
	if !isAboutRequests && l.latest != (place{}) {
		return l.latest
	}
	var busiest place
	key := func(p place) []int { return []int{len(l.byPlace[p]), -int(p.router), -int(p.service)} }
	for p := range l.byPlace {
		if l.programs[p.router] != nil {
			continue
		}
		if busiest == (place{}) || slices.Compare(key(p), key(busiest)) > 0 {
			busiest = p
		}
	}
	return busiest
}
