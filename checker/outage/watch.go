// Package outage says why clients cannot reach a service: who should host it, what stands in the way, since when, and
// what would end it. It watches a run that was played before, because most runs have no such service, and uses the
// words of OpenZiti, so that a search for an error text leads here.
package outage

import (
	"gyre/checker/ledger"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// Watch collects what it takes to explain the outages of one run. It implements sim.Observer.
type Watch struct {
	cfg      *model.Config
	view     *view.View
	places   []place                // as in the view
	channels []sim.Time             // by router: since when it has had a channel, or none
	ended    map[sim.NodeID]refusal // listeners that an SDK has given up
	listed   map[sim.NodeID]listing // what controllers have told programs
}

// place is what the view does not know of a place.
type place struct {
	want    ledger.Want
	since   sim.Time // since when it is wanted as it is now
	lost    sim.Time // when its router last dropped it
	refused refusal
	gaveUp  sim.Time // Never: its router has not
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
	by    sim.NodeID
	since sim.Time
	some  bool
}

// New returns a watch for one run of cfg.
func New(cfg *model.Config) *Watch {
	w := &Watch{cfg: cfg, view: view.New(cfg), channels: make([]sim.Time, len(cfg.Routers)),
		ended: map[sim.NodeID]refusal{}, listed: map[sim.NodeID]listing{}}
	w.view.Changed = func(i int32) {
		if p, now := w.place(i), w.view.Places[i].Want; now != p.want {
			p.want, p.since, p.refused = now, w.view.Now, refusal{}
		}
	}
	for i := range cfg.Genesis {
		w.view.Begin(&cfg.Genesis[i])
	}
	return w
}

func (w *Watch) place(i int32) *place {
	for int(i) >= len(w.places) {
		w.places = append(w.places, place{gaveUp: sim.Never})
	}
	return &w.places[i]
}

// change changes the view, and notes when a router gets its first channel or loses the last one.
func (w *Watch) change(node sim.NodeID, change func()) {
	r := w.view.Router(node)
	if r < 0 {
		change()
		return
	}
	before := w.view.Routers[r].Connected()
	change()
	if w.view.Routers[r].Connected() != before {
		w.channels[r] = w.view.Now
	}
}

// Input implements sim.Observer.
func (w *Watch) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	w.change(s.Node, func() { w.view.Input(s, in) })
	switch m := &in.Msg; {
	case in.Kind == sim.Boot:
		w.died(s.Node)
	case in.Kind == sim.Deliver && m.Kind == model.SDKAnswer:
		w.answered(s, in.From, m)
	}
}

// answered takes the list of routers that a program has got.
func (w *Watch) answered(s sim.Stamp, from sim.NodeID, m *model.Msg) {
	list, ok := m.Body.(*model.NodeList)
	if !ok {
		return
	}
	was, some := w.listed[s.Node], len(list.Nodes) > 0
	if was.by != from || was.some != some {
		w.listed[s.Node] = listing{from, s.At, some}
	}
}

// Effect implements sim.Observer.
func (w *Watch) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	m := &e.Msg
	note := model.Kind(0)
	if e.Kind == sim.Note {
		note = m.Kind
	}
	if note == model.NoteListener && m.Code != 0 { // the application does not know that its SDK has closed it
		w.ended[s.Node] = refusal{code: m.Code, since: s.At}
		return
	}
	entry := w.entry(m.Term)
	w.change(s.Node, func() { w.view.Effect(s, e) })
	switch {
	case e.Kind == sim.Exit:
		w.died(s.Node)
	case e.Kind == sim.Send && m.Kind == model.SDKClosed && m.Code != model.WhyNewer:
		w.closed(s, e.Peer, m)
	case note == model.NoteListener:
		delete(w.ended, s.Node)
	case note == model.NoteState:
		if entry != nil {
			entry.lost = s.At
		}
		if p := w.entry(m.Term); p != nil && m.State == model.Established {
			p.refused, p.gaveUp = refusal{}, sim.Never
		}
	case note == model.NoteHidden && entry != nil:
		entry.lost = s.At
	case note == model.NoteGaveUp:
		w.place(w.view.Place(w.view.Router(s.Node), m.Service, m.N)).gaveUp = s.At
	case note == model.NoteWhy && entry != nil:
		entry.refused.add(m.Code, s.Node, s.At)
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
	w.change(e.Node, func() { w.view.Event(at, e) })
	if e.Kind() == sim.Crashed {
		w.died(e.Node)
	}
}

// add counts a refusal. One with another reason begins a new row.
func (r *refusal) add(code model.Code, by sim.NodeID, at sim.Time) {
	if r.code != code {
		*r = refusal{code: code, since: at}
	}
	r.by, r.at = by, at
	r.times++
}

// closed takes a bind that a router has refused or ended. What a controller has said about it counts more.
func (w *Watch) closed(s sim.Stamp, host sim.NodeID, m *model.Msg) {
	for i, p := range w.view.Places {
		if of, ok := w.view.SDKs.Host(p.Index); ok && of == host && p.Router == s.Node && m.Code != model.WhyRefused {
			w.place(int32(i)).refused.add(m.Code, s.Node, s.At)
		}
	}
}

// died forgets what a process had.
func (w *Watch) died(node sim.NodeID) {
	delete(w.ended, node)
	for i, p := range w.view.Places {
		if p.Router == node {
			x := w.place(int32(i))
			x.gaveUp, x.refused, x.lost = sim.Never, refusal{}, w.view.Now
		}
	}
}
