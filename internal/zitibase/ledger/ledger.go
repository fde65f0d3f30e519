// Package ledger applies the replicated log of a run and reports what each entry changed.
//
// Every controller applies the same entries in the same order, so an entry counts once: when the first controller
// applies it. A Ledger takes the controllers' notes, keeps the rows and the rules as of that entry, and returns what it
// changed. No other package interprets the log. Package view adds what the routers know.
package ledger

import (
	"slices"

	"gyre/internal/zitibase/attr"
	"gyre/model"
	"gyre/sim"
)

// Place is a terminator that somebody may want: the n-th one of a service on a router.
type Place struct {
	Router  sim.NodeID
	Service model.ServiceID
	Index   uint16
}

// Row is a terminator in the registry.
type Row struct {
	Place
	Term    model.TermID
	Created uint64 // log index of the entry that created it
	Gen     uint64 // generation of the newest create; only the reference has generations
	Values  attr.Values
}

// Rule is what the policies say of a service on a router.
type Rule struct {
	Count   uint16 // terminators that are bound
	Allowed bool   // whether their rows may be created
}

// Want says how many rows a place should have.
type Want uint8

// What is wanted of a place.
const (
	Unwanted  Want = iota // not bound: there must be no row
	Tolerated             // bound, not allowed: nobody can create the row and nobody deletes it
	Wanted                // bound and allowed: there must be one row
)

// Want returns what the rule wants of the terminator with the given index.
func (r Rule) Want(index uint16) Want {
	switch {
	case index >= r.Count:
		return Unwanted
	case r.Allowed:
		return Wanted
	}
	return Tolerated
}

// Kind says what a fact is about.
type Kind uint8

// Kinds of facts.
const (
	Nothing Kind = iota // a create, update or delete that failed or found no row
	Created             // a row appeared
	Renewed             // a row was created again: it stays, with a new generation and the values of that create
	Deleted             // a row disappeared
	Spared              // a delete left the row alone: it was meant for an older generation
	Ruled               // a policy was set, perhaps to what it was
	Updated             // the values of a row were set, perhaps to what they were
)

// Fact is one thing that an entry did.
type Fact struct {
	Kind     Kind
	Row      Row         // Nothing: only Term is known
	Was, Now Rule        // Ruled: of Row.Router and Row.Service
	Before   attr.Values // Renewed and Updated: the values that the row had
}

// Changes reports whether a row has appeared, disappeared or got other values.
func (f Fact) Changes() bool {
	return f.Kind == Created || f.Kind == Deleted || (f.Kind == Renewed || f.Kind == Updated) && f.Row.Values != f.Before
}

// Ledger is the cluster's registry according to the log.
type Ledger struct {
	index uint64
	rows  map[model.TermID]Row
	rules map[uint64]Rule
	facts []Fact // of the newest entry
}

// New returns the ledger of an empty log.
func New() *Ledger {
	return &Ledger{rows: map[model.TermID]Row{}, rules: map[uint64]Rule{}}
}

// Index returns the log index of the newest entry.
func (l *Ledger) Index() uint64 { return l.index }

// Row returns the row of a terminator; false if there is none.
func (l *Ledger) Row(id model.TermID) (Row, bool) {
	r, ok := l.rows[id]
	return r, ok
}

// Rule returns what the policies say of a service on a router.
func (l *Ledger) Rule(router sim.NodeID, service model.ServiceID) Rule {
	return l.rules[ruleKey(router, service)]
}

func ruleKey(router sim.NodeID, service model.ServiceID) uint64 {
	return uint64(router)<<16 | uint64(service)
}

// Apply handles a controller's note that it applied an entry (model.NoteApplied). If that controller is the first
// to do so, Apply returns the entry, and Facts has what it changed. Otherwise it returns nil.
func (l *Ledger) Apply(m *model.Msg) *model.Entry {
	e, ok := m.Body.(*model.Entry)
	if !ok || m.Index <= l.index {
		return nil
	}
	l.index = m.Index
	l.applyEntry(e, m.Code)
	return e
}

// Begin applies an entry that was in the log before the run.
func (l *Ledger) Begin(e *model.Entry) {
	l.index++
	l.applyEntry(e, model.OK)
}

// Facts returns what the newest entry did. The slice is valid until the next entry.
func (l *Ledger) Facts() []Fact { return l.facts }

// applyEntry applies one log entry with the result code that the controller reported, and replaces the facts with
// what it changed.
func (l *Ledger) applyEntry(e *model.Entry, code model.Code) {
	l.facts = l.facts[:0]
	switch e.Verb {
	case model.CreateTerm:
		l.create(e, code)
	case model.UpdateTerm:
		l.update(e, code)
	case model.DeleteTerm:
		const notInBatch = -1
		l.delete(e, notInBatch, e.Term, code)
	case model.DeleteTerms:
		for i, id := range e.Terms {
			l.delete(e, i, id, code)
		}
	case model.Bind, model.Unbind, model.Allow, model.Deny:
		if code != model.AccessDenied {
			l.applyPolicy(e)
		}
	}
}

func (l *Ledger) addFact(f Fact) { l.facts = append(l.facts, f) }

// create applies the create of a database row. A failed create changes nothing, and a create of an existing id only
// updates its generation and, if its router has sent it, its values.
func (l *Ledger) create(e *model.Entry, code model.Code) {
	old, exists := l.rows[e.Term]
	switch {
	case code != model.OK:
		l.addFact(Fact{Kind: Nothing, Row: Row{Term: e.Term}})
	case exists:
		before := old.Values
		old.Gen = e.Gen
		if e.Origin != model.ByAudit {
			old.Values = e.Update.To
		}
		l.rows[e.Term] = old
		l.addFact(Fact{Kind: Renewed, Row: old, Before: before})
	default:
		r := Row{Place{e.Router, e.Service, e.N}, e.Term, l.index, e.Gen, e.Update.To}
		l.rows[e.Term] = r
		l.addFact(Fact{Kind: Created, Row: r})
	}
}

// update applies the update of a database row, which changes nothing if the row is gone.
func (l *Ledger) update(e *model.Entry, code model.Code) {
	r, exists := l.rows[e.Term]
	if !exists || code != model.OK {
		l.addFact(Fact{Kind: Nothing, Row: Row{Term: e.Term}})
		return
	}
	before := r.Values
	r.Values = before.With(e.Update)
	l.rows[e.Term] = r
	l.addFact(Fact{Kind: Updated, Row: r, Before: before})
}

// delete applies the part of log entry e that deletes the database row of terminator id, and records the outcome as a
// fact. n is the position of id in a batch of deletes, or negative if e is no batch. code is the result of e.
func (l *Ledger) delete(e *model.Entry, n int, id model.TermID, code model.Code) {
	r, exists := l.rows[id]
	switch {
	case !exists || code == model.AccessDenied: // the controllers refused it when they applied it
		l.addFact(Fact{Kind: Nothing, Row: Row{Term: id}})
	// With the reference algorithm, a router numbers its decisions about a terminator (Gen), and a delete in a batch
	// spares a row that stems from a later decision.
	case n >= 0 && e.Keeps(n, r.Gen):
		l.addFact(Fact{Kind: Spared, Row: r})
	default:
		delete(l.rows, id)
		l.addFact(Fact{Kind: Deleted, Row: r})
	}
}

// applyPolicy applies a bind, unbind, allow or deny to the rule for a service on a router, and records the rule
// before and after.
func (l *Ledger) applyPolicy(e *model.Entry) {
	key := ruleKey(e.Router, e.Service)
	was := l.rules[key]
	now := was
	switch e.Verb {
	case model.Bind:
		now.Count = max(e.N, 1) // e.N is the number of terminators to host; 0 means one.
	case model.Unbind:
		now.Count = 0
	case model.Allow:
		now.Allowed = true
	case model.Deny:
		now.Allowed = false
	}
	l.rules[key] = now
	l.addFact(Fact{Kind: Ruled, Row: Row{Place: Place{Router: e.Router, Service: e.Service}}, Was: was, Now: now})
}

// Rows returns the ids of the rows of a place, in order. It looks at all rows.
func (l *Ledger) Rows(p Place) []model.TermID {
	var list []model.TermID
	for id, r := range l.rows { //tidy:ok sorted below
		if r.Place == p {
			list = append(list, id)
		}
	}
	slices.Sort(list)
	return list
}

// Restore returns the ledger of a controller that has loaded a snapshot with these rows.
func Restore(index uint64, db *model.Rows) *Ledger {
	l := New()
	l.index = index
	for _, r := range db.Rows {
		l.rows[r.Term] = Row{Place{r.Router, r.Service, r.N}, r.Term, index, r.Gen, r.Values}
	}
	for _, r := range db.Rules {
		l.rules[ruleKey(r.Router, r.Service)] = Rule{r.N, r.Allowed}
	}
	return l
}
