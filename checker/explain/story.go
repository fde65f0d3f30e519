package explain

import (
	"cmp"
	"slices"
	"strings"

	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// storyMax is how many acts a story has at most.
const storyMax = 6

// story is the list of acts that explain the final state of a terminator, or of one of its rows: the newest acts about
// it, oldest first.
type story []*act

// Groups of acts that a story looks for.

func creates(d actKind) bool { return d == actCreated }

func changesEntry(d actKind) bool {
	return d == actHosted || d == actEstablished || d == actDoomed || d == actLeft || d == actDied
}

func asksOrAnswers(d actKind) bool {
	return d == actAskedCreate || d == actAsked || d == actAnswered || d == actGone || d == actRefused ||
		d == actQueued || d == actGaveUp
}

// ofRow collects the acts that concern a row, or an entry without a row.
func (r *Recording) ofRow(id model.TermID, want ledger.Want) story {
	var s story
	row, exists := r.view.Log.Row(id)
	if exists {
		s.add(r.newestOf(id, creates))
		if want == ledger.Unwanted {
			s.add(r.decided(row.Place))
		}
		if said := r.said(row.Place); said != nil && said.term == id {
			s.add(said)
		}
	}
	s.add(r.newestOf(id, changesEntry), r.newestOf(id, asksOrAnswers))
	if p := r.placeOf(id); !exists && p != (ledger.Place{}) {
		s.add(r.decided(p))
	}
	return s.sorted()
}

// ofPlace collects the acts that concern a terminator: those about its rows and, if a row is missing or unwanted, the
// newest decision and the newest message about it.
func (r *Recording) ofPlace(p ledger.Place, want ledger.Want) story {
	var s story
	rows := r.view.Log.Rows(p)
	hosted := false
	for _, id := range rows {
		s.add(r.newestOf(id, creates))
		if i := r.view.Term(id); i >= 0 && r.view.Hosts(&r.view.Terms[i]) {
			hosted = true
			continue
		}
		s.add(r.newestOf(id, changesEntry), r.newestOf(id, asksOrAnswers))
	}
	if len(rows) == 0 || want == ledger.Unwanted || want == ledger.Wanted && !hosted {
		s.add(r.decided(p), r.said(p))
	}
	return s.sorted()
}

// newestOf returns the newest act of a group in the present life of a terminator id, or nil.
func (r *Recording) newestOf(id model.TermID, kind func(actKind) bool) *act {
	since, ok := r.since[id]
	if !ok {
		return nil
	}
	for n, a := range r.backwards(id, r.acts.count) {
		if n < since {
			break
		}
		if kind(a.what) && (a.kind != model.NoteApplied || a.changed) {
			return a
		}
	}
	return nil
}

// said returns the newest request or answer about a place, or the newest change of its entry, or nil.
func (r *Recording) said(p ledger.Place) *act {
	for i := r.acts.count; i > 0; i-- {
		a := r.act(i - 1)
		if a == nil {
			break
		}
		if a.place == p && (changesEntry(a.what) || asksOrAnswers(a.what)) {
			return a
		}
	}
	return nil
}

// decided returns the newest act that deleted a row of a place or changed what is wanted of it, or nil.
func (r *Recording) decided(p ledger.Place) *act {
	of := ledger.Place{Router: p.Router, Service: p.Service} // the router or SDK host that the policy names
	index := p.Index
	if host, ok := r.view.SDKs.Host(index); ok {
		of.Router, index = host, 0
	}
	for i := r.acts.count; i > 0; i-- {
		a := r.act(i - 1)
		if a == nil {
			break
		}
		if !a.changed {
			continue
		}
		switch {
		case a.place == p && (a.what == actDeleted || a.what == actOperated || a.what == actJudged):
			return a
		case a.what == actRuled && a.place == of:
			was, now := r.policies[a.index][0].Want(index), r.policies[a.index][1].Want(index)
			if was == now {
				continue
			}
			ruled := *a
			ruled.what = actUnwanted
			if now == ledger.Wanted {
				ruled.what = actWanted
			}
			return &ruled
		}
	}
	return nil
}

// add adds acts, each once. It ignores nil.
func (s *story) add(acts ...*act) {
	for _, a := range acts {
		if a != nil && !slices.ContainsFunc(*s, func(o *act) bool {
			return o.step == a.step && o.at == a.at && o.what == a.what && o.term == a.term
		}) {
			*s = append(*s, a)
		}
	}
}

// sorted puts the acts in order of time, an outside event after the steps of the same instant. If there are too many,
// the newest remain.
func (s story) sorted() story {
	slices.SortStableFunc(s, func(a, b *act) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.step-1, b.step-1), cmp.Compare(a.what, b.what))
	})
	return s[max(0, len(s)-storyMax):]
}

// class lists the acts, a word each.
func (s story) class() string {
	var list []string
	for _, a := range s {
		if word := actClasses[a.what]; !slices.Contains(list, word) {
			list = append(list, word)
		}
	}
	return strings.Join(list, ">")
}

// chain returns the acts and everything that led to them, newest first, each step once.
func (r *Recording) chain(s story) []verdict.Link {
	var all []verdict.Link
	for _, a := range s {
		for _, l := range r.links(r.pathTo(a)) {
			at := slices.IndexFunc(all, func(o verdict.Link) bool {
				return o.Step == l.Step && o.At == l.At && o.Node == l.Node
			})
			switch {
			case at < 0:
				all = append(all, l)
			case all[at].Action == "" || l.Action != "" && !strings.Contains(all[at].What, ": "):
				all[at].What, all[at].Action = l.What, l.Action
			case all[at].Cause == 0:
				all[at].Cause = l.Cause
			}
		}
	}
	slices.SortStableFunc(all, func(a, b verdict.Link) int {
		return cmp.Or(cmp.Compare(b.At, a.At), cmp.Compare(b.Step, a.Step))
	})
	return all
}

// tell adds the acts to a verdict, with the root cause of the newest one.
func (r *Recording) tell(v *verdict.Verdict, s story) {
	if len(s) == 0 {
		return
	}
	parts := make([]string, len(s))
	for i, a := range s {
		parts[i] = r.actText(a) + " at " + a.at.Clock()
	}
	v.Remark("how: %s", strings.Join(parts, ", "))
	way := r.pathTo(s[len(s)-1])
	if len(way) < 2 {
		return
	}
	first := &way[len(way)-1]
	var root string
	if first.what == actOutside {
		root = r.eventText(r.event(first.root))
	} else {
		root = r.name(sim.Nodes, uint64(first.node)) + ": " + r.linkText(first)
	}
	v.Remark("the last of it goes back to %s, at %s", root, first.at.Clock())
}
