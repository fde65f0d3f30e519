package router

import (
	"cmp"
	"maps"
	"slices"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// An entryWatch tells the checker what a custom registry hosts. The checker learns that from notes of the kind
// NoteState, which the registries of the releases send themselves. For any other registry, the watch compares Entries
// before and after each step, and sends the notes that the registry has left out.
type entryWatch struct {
	steps  uint64                       // in which the watch has called Entries
	listed map[model.TermID]*entry      // what Entries has shown last
	noted  map[model.TermID]model.State // the latest note about each terminator, unless that is Absent
}

// An entry is a terminator as Registry.Entries shows it.
type entry struct {
	id    model.TermID
	key   hosting.Key
	state model.State
	seen  uint64 // the last of entryWatch.steps that has shown it
}

func newEntryWatch() *entryWatch {
	return &entryWatch{listed: map[model.TermID]*entry{}, noted: map[model.TermID]model.State{}}
}

// record remembers a note of the kind NoteState.
func (w *entryWatch) record(m *model.Msg) {
	if m.State == model.Absent {
		delete(w.noted, m.Term)
	} else {
		w.noted[m.Term] = m.State
	}
}

// changes calls Entries, and returns those that differ from the last call, by ascending id. One that is gone is Absent.
func (w *entryWatch) changes(registry hosting.Registry) (changed []*entry) {
	w.steps++
	shown := 0
	registry.Entries(func(id model.TermID, key hosting.Key, state model.State) {
		e := w.listed[id]
		if e == nil {
			e = &entry{id: id}
			w.listed[id] = e
		}
		if e.seen != w.steps { // An id may be visited twice, and then its last state counts.
			shown++
		}
		if e.state != state {
			changed = append(changed, e)
		}
		e.key, e.state, e.seen = key, state, w.steps
	})
	if shown < len(w.listed) {
		for _, id := range slices.Sorted(maps.Keys(w.listed)) {
			if e := w.listed[id]; e.seen != w.steps {
				e.state, changed = model.Absent, append(changed, e)
				delete(w.listed, id)
			}
		}
	}
	slices.SortFunc(changed, func(a, b *entry) int { return cmp.Compare(a.id, b.id) })
	return changed
}

// noteChangedEntries sends a note for each entry that has changed in the step with the given input, unless the registry
// has done so.
func (r *Router) noteChangedEntries(in *sim.Input[model.Msg]) {
	if in.Kind == sim.Deliver && (in.Msg.Kind == model.Heartbeat || in.Msg.Kind == model.HeartbeatReply) {
		return // Most steps are these, and they never reach the registry.
	}
	for _, e := range r.entries.changes(r.registry) {
		r.noteEntry(e, in)
	}
}

// noteEntry sends the note that e has entered its state, unless that is known. It gives a reason only if the input of
// the step is a controller's confirmation.
func (r *Router) noteEntry(e *entry, in *sim.Input[model.Msg]) {
	m := model.Msg{
		Kind: model.NoteState, Term: e.id, Service: e.key.Service, N: e.key.Index,
		From: r.entries.noted[e.id], State: e.state,
	}
	if m.From == m.State {
		return
	}
	switch isConfirmed := in.Kind == sim.Deliver && in.Msg.Code == model.OK; {
	case isConfirmed && in.Msg.Kind == model.CreateReply && e.state == model.Established:
		m.Code = model.WhyCreated
	case isConfirmed && in.Msg.Kind == model.RemoveReply && e.state == model.Absent:
		m.Code = model.WhyRemoved
	}
	env{r}.Note(m)
}

// hostAgain closes a terminator of a custom registry and hosts it again. It stands in for Recreate if the registry has
// no such method, so that the fix for S03, which tells routers of an operator's delete, works with every registry.
func (r *Router) hostAgain(id model.TermID) {
	if e := r.entries.listed[id]; e != nil && e.state != model.Deleting {
		r.registry.Close(e.key)
		r.registry.Host(e.key)
	}
}
