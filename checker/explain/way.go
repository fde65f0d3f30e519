package explain

import (
	"slices"

	"gyre/model"
	"gyre/model/raftlog"
	"gyre/sim"
)

// link is one step of a causal chain.
type link struct {
	*step
	n     uint64 // number of the step; 0: an outside event, or a crash
	what  actKind
	term  model.TermID // that the act was about
	code  model.Code   // of a refusal
	ticks bool         // the step was a timer armed by its own previous expiry
}

// chain has the newest link first.
type chain []link

// add appends a step, unless the chain already has one of the same kind: repeated attempts are reported once.
func (c *chain) add(r *Recording, n uint64, what actKind, term model.TermID) {
	s := r.step(n)
	if s == nil || slices.ContainsFunc(*c, func(l link) bool {
		return l.what == what && l.node == s.node && l.input == s.input && l.kind == s.kind && l.timer == s.timer
	}) {
		return
	}
	*c = append(*c, link{step: s, n: n, what: what, term: term})
}

// pathTo returns the steps that led to an act, newest first. The last one is the outside event that began them.
//
// Steps that only pass something on are left out. Raft ships entries in batches, so the packets that delivered an
// entry may have been sent because of another one: from the apply of an entry, the path continues at the request for
// it. A worker handles one row after another: if it sent a request after finishing another row, the path continues at
// the step that gave it this row. A timer armed by its own previous expiry is the system's own doing, so the path ends
// there.
func (r *Recording) pathTo(a *act) chain {
	first := uint64(a.step)
	last := r.step(first)
	if last == nil {
		return chain{{step: &step{at: a.at, node: a.node, root: a.root}, what: a.what, term: a.term, code: a.code}}
	}
	c := chain{{step: last, n: first, what: a.what, term: a.term, code: a.code}}
	about, next := a.term, r.request(a)
	if a.what == actNone {
		c[0].what, next = r.doing(first, a.term, about)
	}
	if next == 0 {
		next = r.before(first, c[0].what, a.term)
	}
	for r.step(next) != nil {
		n := next
		last = r.step(n)
		if last.input == sim.Deliver && last.term != 0 {
			about = last.term
		}
		what, by := r.doing(n, a.term, about)
		if what != actNone || !r.relays(last, a.term) {
			c.add(r, n, what, a.term)
		}
		if r.ticks(last) {
			if at := &c[len(c)-1]; at.n == n {
				at.ticks = true
			}
			return c
		}
		next = by
		if by == 0 {
			next = r.before(n, what, a.term)
		}
	}
	if last.cause != 0 || last.input == sim.Boot || last.input == sim.Command {
		return c // the recording does not go back further, or the step itself came from outside
	}
	if e := r.event(last.root); e != nil {
		c = append(c, link{step: &step{at: e.at, node: e.node, root: last.root}, what: actOutside})
	}
	return c
}

// request returns the step that asked for an applied entry: the delivery of a router's request, the validation that
// queued the delete, or the operator's command. It is 0 if nobody asked.
func (r *Recording) request(a *act) uint64 {
	if !a.changed {
		return 0
	}
	switch a.what {
	case actOperated, actRuled, actWanted, actUnwanted:
		e := a.entry
		return r.newest(e.Term, uint64(a.step), func(o *act) bool {
			return o.what == actCommanded && o.entry.Verb == e.Verb && o.entry.Router == e.Router &&
				o.entry.Service == e.Service && o.entry.N == e.N
		})
	case actJudged:
		return r.newest(a.term, uint64(a.step), func(o *act) bool { return o.what == actQueued })
	case actCreated, actDeleted:
		if n := r.arrival(a.term, a.entry.Verb, uint64(a.step), a.entry.Source); n != 0 {
			return n
		}
		return r.arrival(a.term, a.entry.Verb, uint64(a.step), 0)
	}
	return 0
}

// arrival returns the step in which a controller (0: any) got the newest request to create or delete a row, before the
// given step; 0 if there is none.
func (r *Recording) arrival(id model.TermID, verb model.Verb, before uint64, at sim.NodeID) uint64 {
	kind := model.RemoveRequest
	if verb == model.CreateTerm {
		kind = model.CreateRequest
	}
	return r.newest(id, before, func(a *act) bool {
		return a.what == actArrived && a.kind == kind && (at == 0 || a.node == at)
	})
}

// newest returns the step of the newest act of a kind about a terminator before a step; 0 if there is none.
func (r *Recording) newest(id model.TermID, before uint64, kind func(*act) bool) uint64 {
	from := r.step(before)
	if from == nil {
		return 0
	}
	for _, a := range r.backwards(id, uint64(from.acts)) {
		if a.step != 0 && kind(a) {
			return uint64(a.step)
		}
	}
	return 0
}

// before returns the step before a given one on the path.
func (r *Recording) before(n uint64, what actKind, id model.TermID) uint64 {
	s := r.step(n)
	if s.answers(id) {
		began := model.Absent
		switch what {
		case actAskedCreate:
			began = model.Establishing
		case actAsked:
			began = model.Deleting
		}
		if began != model.Absent {
			turn := r.newest(id, n, func(a *act) bool { return a.kind == model.NoteState && a.state == began })
			if turn != 0 {
				return turn
			}
		}
	}
	return uint64(s.cause)
}

// answers reports whether the step received an answer about another row.
func (s *step) answers(id model.TermID) bool {
	return s.input == sim.Deliver && s.term != 0 && s.term != id &&
		(s.kind == model.CreateReply || s.kind == model.RemoveReply)
}

// ticks reports whether a timer was armed by its own previous expiry.
func (r *Recording) ticks(s *step) bool {
	if s.input != sim.Expire {
		return false
	}
	armed := r.step(uint64(s.cause))
	return armed != nil && armed.input == sim.Expire && armed.timer == s.timer && armed.node == s.node
}

// relays reports whether the step only passed something on, or concerned another row.
func (r *Recording) relays(s *step, id model.TermID) bool {
	switch s.input {
	case sim.Work:
		return true
	case sim.Deliver:
		switch s.kind {
		case model.RaftPacket, model.Forward, model.ForwardReply:
			return true
		case model.CreateRequest, model.RemoveRequest, model.CreateReply, model.RemoveReply:
			return s.term != 0 && s.term != id
		}
	case sim.Expire:
		return !r.isRouter(s.node) && s.timer < raftlog.TimerEnd
	}
	return false
}

// doing returns what a step on the path did to a row. If the step applied an entry about the row that the path has
// come to (about), by is the step with the request for that entry.
func (r *Recording) doing(n uint64, id, about model.TermID) (what actKind, by uint64) {
	for a := range r.did(n) {
		if a.term == 0 {
			continue
		}
		if a.kind == model.NoteApplied && a.term == about {
			by = r.arrival(about, a.entry.Verb, n, 0)
		}
		if a.term != id {
			continue
		}
		switch {
		case a.kind == model.NoteState:
			if what == actNone || a.what == actLeft {
				what = a.what
			}
		case a.kind == model.NoteApplied:
			what = actDeleted
			if a.entry.Verb == model.CreateTerm {
				what = actCreated
			}
		case a.what == actAskedCreate || a.what == actAsked || a.what == actQueued || a.what == actAnswered:
			what = a.what
		}
	}
	return what, by
}
