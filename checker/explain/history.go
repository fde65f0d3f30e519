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

// historyMax is how many acts a story has at most.
const historyMax = 6

// history is the list of acts that explain the final state of a terminator, or of one of its rows: the newest acts
// about it, oldest first.
type history []*act

// Groups of acts that a story looks for.

func isCreate(d actKind) bool { return d == actCreated }

func isEntryChange(d actKind) bool {
	return d == actEstablishing || d == actEstablished || d == actDeleting || d == actDropped || d == actDied
}

func isRequestOrReply(d actKind) bool {
	return d == actAskedCreate || d == actAskedRemove || d == actCreateConfirmed || d == actRemoveConfirmed ||
		d == actRefused ||
		d == actQueued || d == actGaveUp
}

// rowHistory collects the recorded actions that explain the final state of one terminator id: its create, its last
// change in the router's registry, the last request or reply about it, and the policy change or delete that ended
// it. want is what the policies ask for at the end.
func (r *Recording) rowHistory(id model.TermID, want ledger.Want) history {
	var s history
	row, exists := r.view.Log.Row(id)
	if exists {
		s.add(r.latestAct(id, isCreate))
		if want == ledger.Unwanted {
			s.add(r.latestDecision(row.Place))
		}
		if activity := r.latestActivity(row.Place); activity != nil && activity.term == id {
			s.add(activity)
		}
	}
	s.add(r.latestAct(id, isEntryChange), r.latestAct(id, isRequestOrReply))
	if p := r.placeOf(id); !exists && p != (ledger.Place{}) {
		s.add(r.latestDecision(p))
	}
	return s.sorted()
}

// placeHistory collects the acts that explain the final state of a place (a router's slot for one terminator): those
// about each of its database rows and, if a row is missing or unwanted or the router hosts none of them, the latest
// decision and the latest message about the place.
func (r *Recording) placeHistory(p ledger.Place, want ledger.Want) history {
	var s history
	rows := r.view.Log.Rows(p)
	hosted := false
	for _, id := range rows {
		s.add(r.latestAct(id, isCreate))
		if i := r.view.Term(id); i >= 0 && r.view.Hosts(&r.view.Terms[i]) {
			hosted = true
			continue
		}
		s.add(r.latestAct(id, isEntryChange), r.latestAct(id, isRequestOrReply))
	}
	wantedButNotHosted := want == ledger.Wanted && !hosted
	if len(rows) == 0 || want == ledger.Unwanted || wantedButNotHosted {
		s.add(r.latestDecision(p), r.latestActivity(p))
	}
	return s.sorted()
}

// latestAct returns the latest recorded action of a matching kind on a terminator id, or nil. Ids can be reused, so it
// looks back only to when the id last came into use. Of the applies of a log entry only the first counts, since the
// others change nothing.
func (r *Recording) latestAct(id model.TermID, matches func(actKind) bool) *act {
	since, ok := r.lifetimeStart[id]
	if !ok {
		return nil
	}
	for n, a := range r.actsBefore(id, r.acts.count) {
		if n < since {
			break
		}
		repeatedApply := a.kind == model.NoteApplied && !a.firstApply
		if matches(a.action) && !repeatedApply {
			return a
		}
	}
	return nil
}

// latestActivity returns the latest request, reply or registry change about a place (a router's slot for one
// terminator), or nil if the recording has none.
func (r *Recording) latestActivity(p ledger.Place) *act {
	for i := r.acts.count; i > 0; i-- {
		a := r.act(i - 1)
		if a == nil {
			break
		}
		if a.place == p && (isEntryChange(a.action) || isRequestOrReply(a.action)) {
			return a
		}
	}
	return nil
}

// latestDecision returns the latest act that deleted a database row of a place (a router's slot for one terminator) or
// changed whether the policies want it, or nil. A policy change is returned as a copy whose kind is actWanted or
// actUnwanted.
func (r *Recording) latestDecision(p ledger.Place) *act {
	policyPlace := ledger.Place{Router: p.Router, Service: p.Service} // the router or SDK host that the policy names
	index := p.Index
	if host, ok := r.view.SDKs.Host(index); ok {
		policyPlace.Router, index = host, 0
	}
	for i := r.acts.count; i > 0; i-- {
		a := r.act(i - 1)
		if a == nil {
			break
		}
		if !a.firstApply {
			continue
		}
		switch {
		case a.place == p && isDelete(a.action):
			return a
		case a.action == actPolicy && a.place == policyPlace:
			// For a change of policy, a.index refers to r.policies, which has the rule before and after.
			was, now := r.policies[a.index][0].Want(index), r.policies[a.index][1].Want(index)
			if was == now {
				continue
			}
			ruled := *a
			ruled.action = actUnwanted
			if now == ledger.Wanted {
				ruled.action = actWanted
			}
			return &ruled
		}
	}
	return nil
}

func isDelete(d actKind) bool {
	return d == actDeleted || d == actOperatorDeleted || d == actValidationDeleted
}

// add adds acts, each once. It ignores nil.
func (s *history) add(acts ...*act) {
	for _, a := range acts {
		same := func(o *act) bool { return o.step == a.step && o.at == a.at && o.action == a.action && o.term == a.term }
		if a != nil && !slices.ContainsFunc(*s, same) {
			*s = append(*s, a)
		}
	}
}

// sorted puts the acts in order of time, an outside event after the steps of the same instant. If there are too many,
// the newest remain.
func (s history) sorted() history {
	slices.SortStableFunc(s, func(a, b *act) int {
		// An outside event has step 0, which the subtraction wraps around to the highest number.
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.step-1, b.step-1), cmp.Compare(a.action, b.action))
	})
	return s[max(0, len(s)-historyMax):]
}

// class lists the acts, a word each.
func (s history) class() string {
	var list []string
	for _, a := range s {
		if word := actClasses[a.action]; !slices.Contains(list, word) {
			list = append(list, word)
		}
	}
	return strings.Join(list, ">")
}

// mergeChains merges the causal paths to all actions in s into one chain, newest first. A step on several paths appears
// once, with its most informative description.
func (r *Recording) mergeChains(s history) []verdict.Link {
	var all []verdict.Link
	for _, a := range s {
		for _, l := range r.links(r.pathTo(a)) {
			at := slices.IndexFunc(all, func(o verdict.Link) bool {
				return o.Step == l.Step && o.At == l.At && o.Node == l.Node
			})
			switch {
			case at < 0:
				all = append(all, l)
			case isMoreInformative(l, all[at]):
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

// isMoreInformative reports whether link a describes a step at least as well as b, which describes the same step.
func isMoreInformative(a, b verdict.Link) bool {
	describesAction := strings.Contains(b.What, ": ") // A description has the form "trigger: action".
	return b.Action == "" || a.Action != "" && !describesAction
}

// addHistory appends two remarks to a verdict: the actions in s, which led to a terminator's final state, and the root
// cause of the last of them.
func (r *Recording) addHistory(v *verdict.Verdict, s history) {
	if len(s) == 0 {
		return
	}
	parts := make([]string, len(s))
	for i, a := range s {
		parts[i] = r.actText(a) + " at " + a.at.Clock()
	}
	v.Remark("how: %s", strings.Join(parts, ", "))
	path := r.pathTo(s[len(s)-1])
	if len(path) < 2 {
		return
	}
	// The path is newest first, so its last link is the root cause.
	first := &path[len(path)-1]
	var root string
	if first.action == actOutside {
		root = r.eventText(r.event(first.root))
	} else {
		root = r.name(sim.Nodes, uint64(first.node)) + ": " + r.linkText(first)
	}
	v.Remark("the last of it goes back to %s, at %s", root, first.at.Clock())
}
