// Package outage diagnoses why clients cannot reach a service: who should host it, what prevents that, since when,
// and what would fix it. It observes a replay, because most runs have no such service. It quotes OpenZiti's error
// messages, so that a search for one leads here.
package outage

import (
	"gyre/checker/view"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// Watch collects what it takes to explain the outages of one run. It implements sim.Observer.
type Watch struct {
	cfg    *model.Config
	view   *view.View
	places []place // as in the view
	// connectedChanged says for each router when it last connected or disconnected.
	connectedChanged []sim.Time
	closedBySDK      map[sim.NodeID]refusal    // listeners that an SDK has given up
	routerLists      map[sim.NodeID]listing    // what controllers have told programs
	staleFrom        map[sim.NodeID]sim.NodeID // by router: the controller whose stale data model it has (B57)
	gotEmptyList     map[sim.NodeID]bool       // routers whose last list of controllers was empty (ziti#2692)
}

// place is what the view does not know of a place.
type place struct {
	want      ledger.Want
	since     sim.Time // since when it is wanted as it is now
	droppedAt sim.Time // when its router last dropped it
	refusals  refusal
	gaveUpAt  sim.Time // Never: its router has not
}

// refusal is the newest of several in a row.
type refusal struct {
	code  model.Code
	by    sim.NodeID
	since sim.Time
	at    sim.Time
	times int
}

// listing says how many routers a controller has last named to a program.
type listing struct {
	by       sim.NodeID
	since    sim.Time
	nonEmpty bool
}

// New returns a Watch for one run of cfg. Whenever the policies change what is wanted of a place (a router's slot for
// one terminator), the Watch forgets the earlier refusals of that place.
func New(cfg *model.Config) *Watch {
	w := &Watch{cfg: cfg, view: view.New(cfg), connectedChanged: make([]sim.Time, len(cfg.Routers)),
		closedBySDK: map[sim.NodeID]refusal{}, routerLists: map[sim.NodeID]listing{},
		staleFrom: map[sim.NodeID]sim.NodeID{}, gotEmptyList: map[sim.NodeID]bool{}}
	w.view.Changed = func(i int32) {
		if p, now := w.place(i), w.view.Places[i].Want; now != p.want {
			p.want, p.since, p.refusals = now, w.view.Now, refusal{}
		}
	}
	for i := range cfg.Genesis {
		w.view.Begin(&cfg.Genesis[i])
	}
	return w
}

func (w *Watch) place(i int32) *place {
	for int(i) >= len(w.places) {
		w.places = append(w.places, place{gaveUpAt: sim.Never})
	}
	return &w.places[i]
}

// trackConnection calls change, which updates the view. If node is a router that thereby connects or disconnects,
// it records the time.
func (w *Watch) trackConnection(node sim.NodeID, change func()) {
	r := w.view.Router(node)
	if r < 0 {
		change()
		return
	}
	before := w.view.Routers[r].Connected()
	change()
	if w.view.Routers[r].Connected() != before {
		w.connectedChanged[r] = w.view.Now
	}
}

// Input implements sim.Observer.
func (w *Watch) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	w.trackConnection(s.Node, func() { w.view.Input(s, in) })
	switch m := &in.Msg; {
	case in.Kind == sim.Boot:
		w.forgetProcess(s.Node)
	case in.Kind == sim.Deliver && m.Kind == model.SDKAnswer:
		w.recordRouterList(s, in.From, m)
	case in.Kind == sim.Deliver && m.Kind == model.DataState && m.Code == model.Stale:
		w.staleFrom[s.Node] = in.From
	case in.Kind == sim.Deliver && m.Kind == model.DataState:
		delete(w.staleFrom, s.Node)
	case in.Kind == sim.Deliver && m.Kind == model.CtrlAddresses:
		list, ok := m.Body.(*model.NodeList)
		w.gotEmptyList[s.Node] = ok && list != nil && len(list.Nodes) == 0 && m.Flags&model.Full != 0
	}
}

// recordRouterList remembers which controller last sent a program its list of routers, and since when that list
// has been empty or not empty.
func (w *Watch) recordRouterList(s sim.Stamp, from sim.NodeID, m *model.Msg) {
	list, ok := m.Body.(*model.NodeList)
	if !ok {
		return
	}
	previous, nonEmpty := w.routerLists[s.Node], len(list.Nodes) > 0
	if previous.by != from || previous.nonEmpty != nonEmpty {
		w.routerLists[s.Node] = listing{from, s.At, nonEmpty}
	}
}

// Effect implements sim.Observer. It updates the view of the cluster, and records what is needed to explain an outage
// later: why the creates of a terminator were refused, when it was dropped, and when a router or an SDK gave up.
func (w *Watch) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	m := &e.Msg
	// If an SDK closes a listener because of an error, its application does not notice and still wants to host the
	// service. So the view, which tracks what is wanted, is not told.
	sdkGaveUp := e.Kind == sim.Note && m.Kind == model.NoteListener && m.Code != model.None
	if sdkGaveUp {
		w.closedBySDK[s.Node] = refusal{code: m.Code, since: s.At}
		return
	}
	before := w.entry(m.Term) // Find the terminator's slot now, because updating the view may drop the terminator.
	w.trackConnection(s.Node, func() { w.view.Effect(s, e) })
	switch e.Kind {
	case sim.Exit:
		w.forgetProcess(s.Node)
	case sim.Send:
		// A router tells a program that it has closed its bind. That is no obstacle if a newer bind has replaced it.
		if m.Kind == model.SDKClosed && m.Code != model.WhyNewer {
			w.recordClosedBind(s, e.Peer, m)
		}
	case sim.Note:
		w.recordNote(s, m, before)
	}
}

// recordNote records what the note m, a node's report of a change in its state, says about obstacles to a terminator.
// Obstacles are kept for each place, which is a router's slot for one terminator. The view has seen m already, and may
// have removed the terminator. So the caller passes before, the place that it had until then, or nil.
func (w *Watch) recordNote(s sim.Stamp, m *model.Msg, before *place) {
	switch m.Kind {
	case model.NoteListener: // Any later news of the listener means that its SDK has not closed it for good.
		delete(w.closedBySDK, s.Node)
	case model.NoteState:
		// Any change of state may be the last before the terminator disappears, so each overwrites the time of the drop.
		if before != nil {
			before.droppedAt = s.At
		}
		// Once the terminator is established, earlier failures are no obstacle any more.
		if p := w.entry(m.Term); p != nil && m.State == model.Established {
			p.refusals, p.gaveUpAt = refusal{}, sim.Never
		}
	case model.NoteHidden: // A controller's gossip store has stopped listing the terminator.
		if before != nil {
			before.droppedAt = s.At
		}
	case model.NoteGaveUp:
		router, indexInService := w.view.Router(s.Node), m.N
		i := w.view.Place(router, m.Service, indexInService)
		w.place(i).gaveUpAt = s.At
	case model.NoteWhy: // m.Code is the reason for a refusal.
		if before != nil {
			before.refusals.add(m.Code, s.Node, s.At)
		}
	}
}

// entry returns the place of a terminator that its router hosts, or nil.
func (w *Watch) entry(id model.TermID) *place {
	if i := w.view.Term(id); i >= 0 && w.view.Terms[i].Live && w.view.Terms[i].EntryPlace >= 0 {
		return w.place(w.view.Terms[i].EntryPlace)
	}
	return nil
}

// Event implements sim.Observer.
func (w *Watch) Event(at sim.Time, e sim.Outside) {
	w.trackConnection(e.Node, func() { w.view.Event(at, e) })
	if e.Kind() == sim.Crashed {
		w.forgetProcess(e.Node)
	}
}

// add counts a refusal. One with another reason begins a new series.
func (r *refusal) add(code model.Code, by sim.NodeID, at sim.Time) {
	if r.code != code {
		*r = refusal{code: code, since: at}
	}
	r.by, r.at = by, at
	r.times++
}

// recordClosedBind counts a bind that a router refused or ended as a refusal of the program's places on that
// router. If the router only passes on a controller's refusal, the controller's reason is kept.
func (w *Watch) recordClosedBind(s sim.Stamp, host sim.NodeID, m *model.Msg) {
	for i, p := range w.view.Places {
		if of, ok := w.view.SDKs.Host(p.Index); ok && of == host && p.Router == s.Node && m.Code != model.WhyRefused {
			w.place(int32(i)).refusals.add(m.Code, s.Node, s.At)
		}
	}
}

// forgetProcess forgets what a process had.
func (w *Watch) forgetProcess(node sim.NodeID) {
	delete(w.closedBySDK, node)
	for i, p := range w.view.Places {
		if p.Router == node {
			x := w.place(int32(i))
			x.gaveUpAt, x.refusals, x.droppedAt = sim.Never, refusal{}, w.view.Now
		}
	}
}
