// Package lifeline draws when each terminator of a run existed: a bar from its creation to its deletion. A stable
// terminator is one long bar. One that is created and deleted over and over looks like a comb.
//
// A Recorder observes a run and records the lifetimes. Draw turns the recorders of several runs into one SVG.
package lifeline

import (
	"cmp"
	"slices"

	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// Life is a stretch of time in which a terminator existed. Until is sim.Never if it still exists.
type Life struct{ From, Until sim.Time }

// Event is a fault, or the end of one.
type Event struct {
	At   sim.Time
	What sim.Outside
}

// Recorder keeps the lives of one run. It is a sim.Observer.
type Recorder struct {
	log      *ledger.Ledger
	existing map[model.TermID]*held
	lives    map[ledger.Place][]*Life
	events   []Event
}

// NewRecorder returns a recorder for one run.
func NewRecorder() *Recorder {
	return &Recorder{log: ledger.New(), existing: map[model.TermID]*held{}, lives: map[ledger.Place][]*Life{}}
}

// Input implements sim.Observer.
func (r *Recorder) Input(sim.Stamp, *sim.Input[model.Msg]) {}

// Effect tracks the lifetimes of terminators (it implements sim.Observer). A terminator can be held by the raft
// log and by each controller's gossip store. Its lifetime begins with the first holder and ends when the last one
// releases it.
func (r *Recorder) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	switch m := &e.Msg; {
	case e.Kind == sim.Exit:
		r.releaseAll(s.At, s.Node)
	case e.Kind != sim.Note: // Only notes tell of terminators.
	case m.Kind == model.NoteShown: // A gossip store has begun to list the terminator.
		r.hold(s.At, s.Node, m.Term, ledger.Place{Router: m.Router, Service: m.Service, Index: m.N})
	case m.Kind == model.NoteHidden:
		r.release(s.At, s.Node, m.Term)
	// Apply returns nil for an entry that it has seen before, so each entry counts once.
	case m.Kind == model.NoteApplied && r.log.Apply(m) != nil:
		for _, f := range r.log.Facts() {
			switch f.Kind {
			case ledger.Created:
				r.hold(s.At, theLog, f.Row.Term, f.Row.Place)
			case ledger.Deleted:
				r.release(s.At, theLog, f.Row.Term)
			}
		}
	}
}

// held is a terminator that exists: the log has it, or the stores of some controllers of ziti-gossip.
type held struct {
	Life
	holders []sim.NodeID
}

const theLog sim.NodeID = 0

func (r *Recorder) hold(at sim.Time, by sim.NodeID, id model.TermID, place ledger.Place) {
	if r.existing[id] == nil {
		r.existing[id] = &held{Life: Life{at, sim.Never}}
		r.lives[place] = append(r.lives[place], &r.existing[id].Life)
	}
	r.existing[id].holders = append(r.existing[id].holders, by)
}

func (r *Recorder) release(at sim.Time, by sim.NodeID, id model.TermID) {
	h := r.existing[id]
	h.holders = slices.DeleteFunc(h.holders, func(n sim.NodeID) bool { return n == by })
	if len(h.holders) == 0 {
		h.Until = at
		delete(r.existing, id)
	}
}

// releaseAll ends what only the store of a controller had.
func (r *Recorder) releaseAll(at sim.Time, node sim.NodeID) {
	for id := range r.existing {
		r.release(at, node, id)
	}
}

// Event implements sim.Observer. It ignores the requests of clients and operators: there may be hundreds of lookups.
func (r *Recorder) Event(at sim.Time, e sim.Outside) {
	if e.Kind() == sim.Crashed {
		r.releaseAll(at, e.Node)
	}
	isRequest := e.Kind() == sim.Invoked || e.Kind() == sim.Commanded
	if !isRequest && e.Kind() != sim.Started {
		r.events = append(r.events, Event{at, e})
	}
}

// busiest returns the places with the most lives, at most n of them.
func (r *Recorder) busiest(n int) []ledger.Place {
	var all []ledger.Place
	for p := range r.lives {
		all = append(all, p)
	}
	slices.SortFunc(all, func(a, b ledger.Place) int {
		return cmp.Or(cmp.Compare(len(r.lives[b]), len(r.lives[a])), cmp.Compare(a.Router, b.Router),
			cmp.Compare(a.Service, b.Service), cmp.Compare(a.Index, b.Index))
	})
	return all[:min(n, len(all))]
}
