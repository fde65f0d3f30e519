// Package clusterrecording records an OpenZiti cluster, simulated or read from logs, for reports and the debugger.
package clusterrecording

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gyre/checker/ledger"
	"gyre/checker/view"
	"gyre/internal/report/recording"
	"gyre/internal/ziti/report/clustertrace"
	"gyre/model"
	"gyre/sim"
)

// Cluster makes the playback of an OpenZiti cluster. It is a sim.Observer of a run from its start.
type Cluster struct {
	*recording.Events[model.Msg]
	names   *model.Names
	logs    map[sim.NodeID]*ledger.Ledger // what each controller has applied
	shown   map[belief]bool               // by the stores of ziti-gossip
	places  map[belief]*holding
	beliefs map[topic]*recording.Track
	words   map[string]string // one copy of each value
	leader  recording.Track
	asked   map[request]int // the event that asked last for a change of a terminator
	applied map[belief]int  // the event with which a controller applied the last one
	wrong   *wrong
	rate    rate
	lookup  uint64 // the newest step in which a client asked what a controller knows

	processes map[sim.NodeID]loaded
	last      sim.Stamp // of the newest step
}

// belief is what a host believes about the terminators of one place, or about a single one.
type belief struct {
	host  sim.NodeID
	place ledger.Place
	term  model.TermID
}

// topic is anything else that a host believes something about.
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
		logs: map[sim.NodeID]*ledger.Ledger{}, places: map[belief]*holding{}, beliefs: map[topic]*recording.Track{},
		words: map[string]string{}, leader: recording.Track{Kind: recording.Leader}, asked: map[request]int{}, applied: map[belief]int{},
		wrong: newWrong(cfg), processes: map[sim.NodeID]loaded{}}
}

// see changes the view of the whole cluster, and notes what is new in it.
func (r *Cluster) see(change func(v *view.View)) {
	v := r.wrong.view
	led := v.Leader
	change(v)
	r.wrong.note()
	switch {
	case v.Leader.Node == 0:
		r.leader.Set(v.Now, "")
	case v.Leader != led:
		r.leader.Set(v.Now, fmt.Sprintf("%s, term %d", r.names.Nodes[v.Leader.Node], v.Leader.Term))
	}
}

// Input implements sim.Observer. It leaves out the lookups of clients: there may be thousands, and they change nothing.
func (r *Cluster) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	r.loads()
	r.last = s
	if in.Kind == sim.Command && in.Msg.Kind == model.OpLookup {
		r.lookup = s.Step
		return
	}
	r.Events.Input(s, in)
	r.see(func(v *view.View) { v.Input(s, in) })
	if m := &in.Msg; in.Kind == sim.Deliver && (m.Kind == model.CreateRequest || m.Kind == model.RemoveRequest) {
		r.rate.count(s.At)
		for _, id := range terms(m) {
			r.asked[request{m.Kind == model.CreateRequest, id}] = r.CauseOfStep[s.Step]
		}
	}
}

// terms returns the terminators that a message or an entry names.
func terms(m *model.Msg) []model.TermID {
	switch b := m.Body.(type) {
	case *model.TermList:
		return b.Terms
	case *model.Entry:
		if b.Term == 0 {
			return b.Terms
		}
		return []model.TermID{b.Term}
	}
	return []model.TermID{m.Term}
}

// Effect implements sim.Observer.
func (r *Cluster) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if s.Step == r.lookup {
		return
	}
	m := &e.Msg
	usual := r.CauseOfStep[s.Step]
	if e.Kind == sim.Note || e.Kind == sim.Send {
		r.CauseOfStep[s.Step] = r.cause(s, m)
	}
	r.Events.Effect(s, e)
	r.CauseOfStep[s.Step] = usual
	r.see(func(v *view.View) { v.Effect(s, e) })
	switch {
	case e.Kind == sim.Exit:
		r.died(s.At, s.Node)
	case e.Kind == sim.Note:
		r.note(s, m)
	}
}

// cause returns the event that led to a note or a message. Usually that is the input of the step. But raft ships
// entries in batches, so the packet that made a controller apply an entry may be there because of another one. Then the
// cause is the request for the entry. The cause of the answer to a request is that the entry was applied.
func (r *Cluster) cause(s sim.Stamp, m *model.Msg) int {
	cause := r.CauseOfStep[s.Step]
	ids := terms(m)
	if len(ids) == 0 {
		return cause
	}
	switch m.Kind {
	case model.NoteApplied:
		e, ok := m.Body.(*model.Entry)
		if !ok || e.Verb > model.DeleteTerm {
			return cause
		}
		if asked, ok := r.asked[request{e.Verb == model.CreateTerm, ids[0]}]; ok {
			cause = asked
		}
		r.applied[belief{host: s.Node, term: ids[0]}] = len(r.Recorded.Events)
	case model.CreateReply, model.RemoveReply:
		if asked, ok := r.asked[request{m.Kind == model.CreateReply, ids[0]}]; ok {
			cause = max(asked, r.applied[belief{host: s.Node, term: ids[0]}])
		}
	}
	return cause
}

// note follows what the hosts believe.
func (r *Cluster) note(s sim.Stamp, m *model.Msg) {
	peer := r.names.Nodes[m.Peer]
	switch m.Kind {
	case model.NoteState:
		host := cmp.Or(m.Router, s.Node)
		r.hold(s.At, host, ledger.Place{Router: host, Service: m.Service, Index: m.N}, m.Term, m.State.String())
	case model.NoteApplied:
		r.apply(s, m)
	case model.NoteShown, model.NoteHidden, model.NoteStore:
		r.show(s, m)
	case model.NoteRestore:
		r.restore(s, m)
	case model.NoteFollows:
		r.believe(s.At, s.Node, "leader", peer)
	case model.NoteChannel:
		r.believe(s.At, s.Node, "channel to "+peer, map[bool]string{true: "up"}[m.Flags&model.On != 0])
	case model.NoteDesired:
		r.believe(s.At, s.Node, "wants "+r.names.Services[m.Service], map[bool]string{true: strconv.Itoa(int(m.N))}[m.N > 0])
	}
}

// believe notes what a host now believes about something.
func (r *Cluster) believe(at sim.Time, host sim.NodeID, about, value string) {
	t := r.beliefs[topic{host, about}]
	if t == nil {
		t = &recording.Track{Kind: recording.Belief, Host: r.names.Nodes[host], About: about}
		if about == readOnly {
			t.Kind, t.About = recording.Process, ""
		}
		r.beliefs[topic{host, about}] = t
	}
	r.Follow(t, at, r.word(value))
}

// Event implements sim.Observer.
func (r *Cluster) Event(at sim.Time, e sim.Outside) {
	r.loads()
	r.Events.Event(at, e)
	r.see(func(v *view.View) { v.Event(at, e) })
	if e.Kind() == sim.Crashed {
		r.died(at, e.Node)
	}
}

// apply notes what an entry of the log changed in the database of one controller.
func (r *Cluster) apply(s sim.Stamp, m *model.Msg) {
	log := r.logs[s.Node]
	if log == nil {
		log = ledger.New()
		r.logs[s.Node] = log
	}
	if log.Apply(m) == nil {
		return
	}
	r.believe(s.At, s.Node, "log index", strconv.FormatUint(m.Index, 10))
	for _, f := range log.Facts() {
		switch f.Kind {
		case ledger.Created:
			r.hold(s.At, s.Node, f.Row.Place, f.Row.Term, row)
		case ledger.Deleted:
			if !r.shown[belief{host: s.Node, place: f.Row.Place, term: f.Row.Term}] {
				r.hold(s.At, s.Node, f.Row.Place, f.Row.Term, "")
			}
		}
	}
}

// row is the state of a terminator that a controller has in its database.
const row = "row"

// restore notes that a controller replaced its database by a snapshot.
func (r *Cluster) restore(s sim.Stamp, m *model.Msg) {
	rows, ok := m.Body.(*model.Rows)
	if !ok {
		return
	}
	r.logs[s.Node] = ledger.Restore(m.Index, rows)
	r.believe(s.At, s.Node, "log index", strconv.FormatUint(m.Index, 10))
	has := map[model.TermID]bool{}
	for _, x := range rows.Rows {
		has[x.Term] = true
		r.hold(s.At, s.Node, ledger.Place{Router: x.Router, Service: x.Service, Index: x.N}, x.Term, row)
	}
	for at, h := range r.places {
		for _, e := range slices.Clone(h.terms) {
			if at.host == s.Node && !has[e.term] && !r.shown[belief{host: at.host, place: at.place, term: e.term}] {
				r.hold(s.At, s.Node, at.place, e.term, "")
			}
		}
	}
}

// died notes that a process has ended. What it had on its disk comes back: the database of a controller.
func (r *Cluster) died(at sim.Time, node sim.NodeID) {
	delete(r.processes, node)
	if r.last.Node == node {
		r.last = sim.Stamp{}
	}
	for b, h := range r.places {
		if b.host == node && b.place.Router == node {
			h.terms = h.terms[:0]
			h.track.Set(at, "")
		}
	}
	r.loseStore(at, node)
	for b, t := range r.beliefs {
		if b.host == node && b.about != "log index" {
			t.Set(at, "")
		}
	}
}

// hold notes what a host now believes about a terminator. An empty state or "absent" means that it knows of none.
func (r *Cluster) hold(at sim.Time, host sim.NodeID, place ledger.Place, term model.TermID, state string) {
	b := belief{host: host, place: place}
	h := r.places[b]
	if h == nil {
		h = &holding{track: recording.Track{Kind: recording.Terminator, Host: r.names.Nodes[host], About: Place(r.names, place)}}
		r.places[b] = h
	}
	h.terms = slices.DeleteFunc(h.terms, func(e entry) bool { return e.term == term })
	if state != "" && state != model.Absent.String() {
		h.terms = append(h.terms, entry{term, state})
	}
	var parts []string
	for _, e := range h.terms {
		parts = append(parts, e.state+" "+r.names.Name(model.ClassTerm, uint64(e.term)))
	}
	h.track.Set(at, r.word(strings.Join(parts, ", ")))
}

// word returns the one copy of a text.
func (r *Cluster) word(text string) string {
	if known, ok := r.words[text]; ok {
		return known
	}
	r.words[text] = text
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

// Run returns what was recorded. The terminators are in order of place, each as its router believes it, then as the
// controllers do.
func (r *Cluster) Run(end sim.Time) *recording.Run {
	run := r.Events.Run(end)
	r.rate.end()
	r.rate.track.Kind, r.rate.track.About = recording.Curve, "requests a second"
	run.Tracks = append(run.Tracks, &r.leader, &r.wrong.track, &r.rate.track)
	var places []belief
	for b := range r.places {
		places = append(places, b)
	}
	slices.SortFunc(places, func(a, b belief) int {
		own := func(x belief) int { return min(1, int(x.host^x.place.Router)) }
		return cmp.Or(cmp.Compare(a.place.Router, b.place.Router), cmp.Compare(a.place.Service, b.place.Service),
			cmp.Compare(a.place.Index, b.place.Index), cmp.Compare(own(a), own(b)), cmp.Compare(a.host, b.host))
	})
	for _, b := range places {
		run.Tracks = append(run.Tracks, &r.places[b].track)
	}
	var topics []topic
	for t := range r.beliefs {
		topics = append(topics, t)
	}
	slices.SortFunc(topics, func(a, b topic) int {
		return cmp.Or(cmp.Compare(a.host, b.host), cmp.Compare(a.about, b.about))
	})
	for _, t := range topics {
		run.Tracks = append(run.Tracks, r.beliefs[t])
	}
	return run
}
