// Package clusterrecording records an OpenZiti cluster, simulated or read from logs, for reports and the debugger.
package clusterrecording

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"gyre/checker/view"
	"gyre/internal/report/recording"
	"gyre/internal/ziti/report/clustertrace"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// Cluster records a simulated OpenZiti cluster for playback: its events, and tracks of each host's state over
// time. It is a sim.Observer and must observe the run from its start.
type Cluster struct {
	*recording.Events[model.Msg]
	names         *model.Names
	logs          map[sim.NodeID]*ledger.Ledger // what each controller has applied
	inGossipStore map[termKey]bool              // by the stores of ziti-gossip
	places        map[termKey]*holding
	beliefs       map[topic]*recording.Track
	interned      map[string]string // one copy of each value
	leader        recording.Track
	requestEvents map[request]int // the event that asked last for a change of a terminator
	applyEvents   map[termKey]int // the event with which a controller applied the last one
	wrong         *wrongCounter
	rate          rate
	lookupStep    uint64 // the newest step in which a client asked what a controller knows

	processes map[sim.NodeID]loadReporter
	lastStep  sim.Stamp // of the newest step
}

// termKey identifies a place or a single terminator in the state of one host.
type termKey struct {
	host  sim.NodeID
	place ledger.Place
	term  model.TermID
}

// topic identifies any other part of a host's state, such as its log index.
type topic struct {
	host  sim.NodeID
	about string
}

// request asks for a change of a terminator.
type request struct {
	create bool
	term   model.TermID
}

// holding has the terminators that a host knows of a place, usually one at most.
type holding struct {
	track recording.Track
	terms []entry
}

type entry struct {
	term  model.TermID
	state string
}

// RecordCluster returns a recorder of one run of a cluster.
func RecordCluster(cfg *model.Config, detail recording.Detail) *Cluster {
	names := cfg.Names
	return &Cluster{Events: recording.Record(names.Nodes, names, clustertrace.OpenZiti, detail), names: names,
		logs: map[sim.NodeID]*ledger.Ledger{}, places: map[termKey]*holding{}, beliefs: map[topic]*recording.Track{},
		interned: map[string]string{}, leader: recording.Track{Kind: recording.Leader}, requestEvents: map[request]int{},
		applyEvents: map[termKey]int{},
		wrong:       newWrongCounter(cfg), processes: map[sim.NodeID]loadReporter{}}
}

// updateView applies change to the view of the whole cluster. It then updates two tracks (values recorded over
// time): the leader, and the number of missing or surplus terminators.
func (r *Cluster) updateView(change func(v *view.View)) {
	v := r.wrong.view
	oldLeader := v.Leader
	change(v)
	r.wrong.sample()
	switch {
	case v.Leader.Node == 0:
		r.leader.Set(v.Now, "")
	case v.Leader != oldLeader:
		r.leader.Set(v.Now, fmt.Sprintf("%s, term %d", r.names.Nodes[v.Leader.Node], v.Leader.Term))
	}
}

// Input implements sim.Observer. It records the input with which a node's step begins. It counts the create and remove
// requests that arrive, and remembers them as the causes of later events. It skips clients' lookups: there may be
// thousands, and they change nothing.
func (r *Cluster) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	r.sampleLoad() // The previous step is complete, so record the queue lengths of its node.
	r.lastStep = s
	if in.Kind == sim.Command && in.Msg.Kind == model.OpLookup {
		r.lookupStep = s.Step // Effect skips this step, too.
		return
	}
	r.Events.Input(s, in)
	r.updateView(func(v *view.View) { v.Input(s, in) })
	if m := &in.Msg; in.Kind == sim.Deliver && (m.Kind == model.CreateRequest || m.Kind == model.RemoveRequest) {
		r.rate.count(s.At)
		for _, id := range termIDs(m) {
			r.requestEvents[request{m.Kind == model.CreateRequest, id}] = r.CauseOfStep[s.Step]
		}
	}
}

// termIDs returns the ids of the terminators that a message, or the log entry in it, refers to.
func termIDs(m *model.Msg) []model.TermID {
	switch b := m.Body.(type) {
	case *model.TermList:
		return b.Terms
	case *model.Entry:
		if b.Term == 0 { // The entry is about a batch of terminators, or about none.
			return b.Terms
		}
		return []model.TermID{b.Term}
	}
	return []model.TermID{m.Term}
}

// Effect records one effect of a node for the debugger's timeline (it implements sim.Observer), and updates the
// recorded state of that node. A note or a message is linked to its logical cause, which may differ from the input
// that the node was handling.
func (r *Cluster) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if s.Step == r.lookupStep { // not recorded
		return
	}
	m := &e.Msg
	// Events.Effect reads the cause from CauseOfStep, so override that entry for this one call.
	stepCause := r.CauseOfStep[s.Step]
	if e.Kind == sim.Note || e.Kind == sim.Send {
		r.CauseOfStep[s.Step] = r.logicalCause(s, m)
	}
	r.Events.Effect(s, e)
	r.CauseOfStep[s.Step] = stepCause
	r.updateView(func(v *view.View) { v.Effect(s, e) })
	switch {
	case e.Kind == sim.Exit:
		r.recordExit(s.At, s.Node)
	case e.Kind == sim.Note:
		r.recordNote(s, m)
	}
}

// logicalCause returns the index of the recorded event that led to m, a note or a message of step s. That is usually
// the input of the step. But raft ships entries in batches, so the packet that made a controller apply an entry may
// have been sent for another one. The cause of an apply is therefore the request for the entry, and the cause of a
// reply is the apply. For that purpose logicalCause also remembers each apply in r.applyEvents.
func (r *Cluster) logicalCause(s sim.Stamp, m *model.Msg) int {
	cause := r.CauseOfStep[s.Step]
	ids := termIDs(m)
	if len(ids) == 0 {
		return cause
	}
	term := ids[0] // The first terminator stands for a whole batch.
	applyKey := termKey{host: s.Node, term: term}
	switch m.Kind {
	case model.NoteApplied:
		e, ok := m.Body.(*model.Entry)
		// The verbs up to DeleteTerm are CreateTerm, DeleteTerms and DeleteTerm.
		if createsOrDeletes := ok && e.Verb <= model.DeleteTerm; !createsOrDeletes {
			return cause
		}
		thisEvent := len(r.Recorded.Events) // It is about to be appended.
		r.applyEvents[applyKey] = thisEvent
		if requestEvent, ok := r.requestEvents[request{create: e.Verb == model.CreateTerm, term: term}]; ok {
			return requestEvent
		}
	case model.CreateReply, model.RemoveReply:
		if requestEvent, ok := r.requestEvents[request{create: m.Kind == model.CreateReply, term: term}]; ok {
			return max(requestEvent, r.applyEvents[applyKey]) // An apply from before the request is not its answer.
		}
	}
	return cause
}

// recordNote updates the recorded state of a host from a note that it emitted: its terminators, its leader, its
// control channels, or the services that it should host.
func (r *Cluster) recordNote(s sim.Stamp, m *model.Msg) {
	peer := r.names.Nodes[m.Peer]
	switch m.Kind {
	case model.NoteState:
		host := cmp.Or(m.Router, s.Node)
		r.setTerminator(s.At, host, ledger.Place{Router: host, Service: m.Service, Index: m.N}, m.Term, m.State.String())
	case model.NoteApplied:
		r.recordApply(s, m)
	case model.NoteShown, model.NoteHidden, model.NoteStore:
		r.recordGossipNote(s, m)
	case model.NoteRestore:
		r.recordRestore(s, m)
	case model.NoteFollows:
		r.setState(s.At, s.Node, "leader", peer)
	case model.NoteChannel:
		r.setState(s.At, s.Node, "channel to "+peer, textIf(m.Flags&model.On != 0, "up"))
	case model.NoteDesired:
		r.setState(s.At, s.Node, "wants "+r.names.Services[m.Service], textIf(m.N > 0, strconv.Itoa(int(m.N))))
	}
}

// textIf returns text if on is true, and otherwise the empty string, which clears a track.
func textIf(on bool, text string) string {
	if on {
		return text
	}
	return ""
}

// setState records that one part of a host's state has the given value from time at on. about names the part, such as
// "leader" or "log index". Each part has a track, the history of its values, which is created on first use. An empty
// value clears the part.
func (r *Cluster) setState(at sim.Time, host sim.NodeID, about, value string) {
	t := r.beliefs[topic{host, about}]
	if t == nil {
		t = &recording.Track{Kind: recording.Belief, Host: r.names.Nodes[host], About: about}
		// Read-only mode is shown like a fault of the process.
		if about == readOnly {
			t.Kind, t.About = recording.Process, ""
		}
		r.beliefs[topic{host, about}] = t
	}
	r.SetSampled(t, at, r.intern(value))
}

// Event implements sim.Observer.
func (r *Cluster) Event(at sim.Time, e sim.Outside) {
	r.sampleLoad()
	r.Events.Event(at, e)
	r.updateView(func(v *view.View) { v.Event(at, e) })
	if e.Kind() == sim.Crashed {
		r.recordExit(at, e.Node)
	}
}

// recordApply applies a raft log entry to one controller's copy of the terminator table, and records the new log
// index and the terminators created or deleted. A deleted terminator remains visible while the controller's gossip
// store still lists it.
func (r *Cluster) recordApply(s sim.Stamp, m *model.Msg) {
	log := r.logs[s.Node]
	if log == nil {
		log = ledger.New()
		r.logs[s.Node] = log
	}
	// Apply returns nil if the note brings no new entry.
	if log.Apply(m) == nil {
		return
	}
	r.setState(s.At, s.Node, "log index", strconv.FormatUint(m.Index, 10))
	for _, f := range log.Facts() {
		switch f.Kind {
		case ledger.Created:
			r.setTerminator(s.At, s.Node, f.Row.Place, f.Row.Term, stateInDatabase)
		case ledger.Deleted:
			if !r.inGossipStore[termKey{host: s.Node, place: f.Row.Place, term: f.Row.Term}] {
				r.setTerminator(s.At, s.Node, f.Row.Place, f.Row.Term, "")
			}
		}
	}
}

// stateInDatabase is the state of a terminator that a controller has in its database.
const stateInDatabase = "row"

// recordRestore records that a controller replaced its database with a snapshot. The controller gains the
// snapshot's terminators and loses all others, except those that its gossip store still lists.
func (r *Cluster) recordRestore(s sim.Stamp, m *model.Msg) {
	rows, ok := m.Body.(*model.Rows)
	if !ok {
		return
	}
	r.logs[s.Node] = ledger.Restore(m.Index, rows)
	r.setState(s.At, s.Node, "log index", strconv.FormatUint(m.Index, 10))
	inSnapshot := map[model.TermID]bool{}
	for _, row := range rows.Rows {
		inSnapshot[row.Term] = true
		place := ledger.Place{Router: row.Router, Service: row.Service, Index: row.N}
		r.setTerminator(s.At, s.Node, place, row.Term, stateInDatabase)
	}
	const absent = ""
	for key, held := range r.places {
		if key.host != s.Node {
			continue
		}
		for _, e := range slices.Clone(held.terms) { // setTerminator changes held.terms
			inGossipStore := r.inGossipStore[termKey{host: key.host, place: key.place, term: e.term}]
			if !inSnapshot[e.term] && !inGossipStore {
				r.setTerminator(s.At, s.Node, key.place, e.term, absent)
			}
		}
	}
}

// recordExit records that a process ended, by clearing the recorded state that it kept in memory. A controller's
// database and log index are on disk and stay.
func (r *Cluster) recordExit(at sim.Time, node sim.NodeID) {
	// The process is gone, so sampleLoad must not ask it for its queue lengths.
	delete(r.processes, node)
	if r.lastStep.Node == node {
		r.lastStep = sim.Stamp{}
	}
	for key, held := range r.places {
		// A router loses its own list of its terminators.
		if key.host == node && key.isOwnView() {
			held.terms = held.terms[:0]
			held.track.Set(at, "")
		}
	}
	// A controller's gossip store is in memory, too.
	r.loseStore(at, node)
	for key, t := range r.beliefs {
		if key.host == node && key.about != "log index" {
			t.Set(at, "")
		}
	}
}

// setTerminator records the state of terminator term as host sees it. Each host has one track (a value over time)
// per place (a router's slot for a service), which lists all terminators in that place. An empty state or "absent"
// removes the terminator from the list.
func (r *Cluster) setTerminator(at sim.Time, host sim.NodeID, place ledger.Place, term model.TermID, state string) {
	key := termKey{host: host, place: place}
	held := r.places[key]
	if held == nil {
		track := recording.Track{Kind: recording.Terminator, Host: r.names.Nodes[host], About: Place(r.names, place)}
		held = &holding{track: track}
		r.places[key] = held
	}
	held.terms = slices.DeleteFunc(held.terms, func(e entry) bool { return e.term == term })
	if state != "" && state != model.Absent.String() {
		held.terms = append(held.terms, entry{term, state})
	}
	var parts []string
	for _, e := range held.terms {
		parts = append(parts, e.state+" "+r.names.Name(model.ClassTerm, uint64(e.term)))
	}
	held.track.Set(at, r.intern(strings.Join(parts, ", ")))
}

// intern returns a shared copy of text, to save memory in long recordings.
func (r *Cluster) intern(text string) string {
	if known, ok := r.interned[text]; ok {
		return known
	}
	r.interned[text] = text
	return text
}

// Place names a place: web on rtr1, web.1 on rtr1 for the second terminator of the service, or web of sdk1 on rtr1.
func Place(names *model.Names, p ledger.Place) string {
	service := names.Name(model.ClassService, uint64(p.Service))
	if sdk, ok := model.SDKName(p.Index); ok {
		service += " of " + sdk
	} else if p.Index > 0 {
		service = fmt.Sprintf("%s.%d", service, p.Index)
	}
	return service + " on " + names.Nodes[p.Router]
}

// Run returns the recording up to end, with its tracks (values over time) in display order. The cluster-wide
// tracks come first. Then come the terminators by router and service, each as its router sees it and then as the
// controllers do. The other state of each host is last.
func (r *Cluster) Run(end sim.Time) *recording.Run {
	run := r.Events.Finish(end)
	r.rate.closeSecond()
	r.rate.track.Kind, r.rate.track.About = recording.Curve, "requests a second"
	run.Tracks = append(run.Tracks, &r.leader, &r.wrong.track, &r.rate.track)
	for _, key := range slices.SortedFunc(maps.Keys(r.places), compareForDisplay) {
		run.Tracks = append(run.Tracks, &r.places[key].track)
	}
	topics := slices.SortedFunc(maps.Keys(r.beliefs), func(a, b topic) int {
		return cmp.Or(cmp.Compare(a.host, b.host), cmp.Compare(a.about, b.about))
	})
	for _, t := range topics {
		run.Tracks = append(run.Tracks, r.beliefs[t])
	}
	return run
}

// isOwnView reports whether k is a router's view of one of its own terminators.
func (k termKey) isOwnView() bool { return k.host == k.place.Router }

// compareForDisplay orders by place, and then puts the router's own view before those of the controllers.
func compareForDisplay(a, b termKey) int {
	viewRank := func(k termKey) int {
		if k.isOwnView() {
			return 0
		}
		return 1
	}
	return cmp.Or(cmp.Compare(a.place.Router, b.place.Router), cmp.Compare(a.place.Service, b.place.Service),
		cmp.Compare(a.place.Index, b.place.Index), cmp.Compare(viewRank(a), viewRank(b)), cmp.Compare(a.host, b.host))
}
