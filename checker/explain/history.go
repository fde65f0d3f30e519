package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// historyMax is how many acts a history has at most.
const historyMax = 6

// history is the list of acts that explain the final state of a terminator, or of one of its rows: the newest acts
// about it, oldest first.
type history []*act

// Groups of acts that a history looks for.

func isCreate(d actKind) bool { return d == actCreated }

func isEntryChange(d actKind) bool {
	return d == actEstablishing || d == actEstablished || d == actDeleting || d == actDropped || d == actDied
}

func isRequestOrReply(d actKind) bool {
	return d == actAskedCreate || d == actAskedRemove || d == actCreateConfirmed || d == actRemoveConfirmed ||
		d == actRefused ||
		d == actQueued || d == actGaveUp
}

// rowHistory collects the recorded actions that explain the final state of one terminator id, oldest first. want is
// what the policies ask for at the end.
//
// The router's last change of the terminator and the last message about it are always included. If its database row
// exists, so is its create. If the row is gone or should be, so is the delete or change of policy that decided that.
func (r *Recording) rowHistory(id model.TermID, want ledger.Want) history {
	var acts history
	row, exists := r.view.Log.Row(id)
	if exists {
		acts.add(r.latestAct(id, isCreate))
		if want == ledger.Unwanted {
			acts.add(r.latestDecision(row.Place))
		}
		// Other ids may have used the same slot on the router (the place), so take its latest activity only if it is this
		// id's.
		if activity := r.latestActivity(row.Place); activity != nil && activity.term == id {
			acts.add(activity)
		}
	}
	acts.add(r.latestAct(id, isEntryChange), r.latestAct(id, isRequestOrReply))
	// The row is gone. If its place is known, add the delete or policy change that last affected that place.
	if p := r.placeOf(id); !exists && p != (ledger.Place{}) {
		acts.add(r.latestDecision(p))
	}
	return acts.sorted()
}

// placeHistory collects the recorded actions that explain the final state of p, a router's slot for one terminator.
// want says whether the policies ask for a terminator there.
//
// A terminator in the database is explained by its create. If the router does not host it, the router's last change of
// it and the last message about it show what went wrong. If the slot itself is empty or not as wanted, the cause may
// lie before any of its rows, so the latest delete or change of policy and the latest activity are added.
func (r *Recording) placeHistory(p ledger.Place, want ledger.Want) history {
	var acts history
	rows := r.view.Log.Rows(p)
	hosted := false
	for _, id := range rows {
		acts.add(r.latestAct(id, isCreate))
		if i := r.view.Term(id); i >= 0 && r.view.Hosts(&r.view.Terms[i]) {
			hosted = true
			continue
		}
		acts.add(r.latestAct(id, isEntryChange), r.latestAct(id, isRequestOrReply))
	}
	notAsWanted := want == ledger.Unwanted || want == ledger.Wanted && !hosted
	if len(rows) == 0 || notAsWanted {
		acts.add(r.latestDecision(p), r.latestActivity(p))
	}
	return acts.sorted()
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

// latestDecision returns the latest recorded action that decided the fate of place p (a router's slot for one
// terminator): the delete of one of its database rows, or a change of policy that made it wanted or unwanted. It
// returns nil if there is none. A change of policy is returned as a copy, labelled actWanted or actUnwanted.
func (r *Recording) latestDecision(p ledger.Place) *act {
	policyKey, numberInPolicy := r.governingPolicy(p) // One policy may ask for several terminators.
	for i := r.acts.count; i > 0; i-- {
		a := r.act(i - 1)
		if a == nil {
			break // The recording has dropped this action and all earlier ones.
		}
		if !a.firstApply {
			continue // It did not change the database.
		}
		switch {
		case a.place == p && isDelete(a.action):
			return a
		case a.action == actPolicy && a.place == policyKey:
			if labelled := r.asChangeOfWant(a, numberInPolicy); labelled != nil {
				return labelled
			}
		}
	}
	return nil
}

// governingPolicy returns the key of the policy that decides whether place p is wanted, and which of the terminators of
// that policy p is.
func (r *Recording) governingPolicy(p ledger.Place) (key ledger.Place, index uint16) {
	// The policy for a program with an SDK names that program instead of the router, and binds one terminator.
	if host, ok := r.view.SDKs.Host(p.Index); ok {
		return ledger.Place{Router: host, Service: p.Service}, 0
	}
	return ledger.Place{Router: p.Router, Service: p.Service}, p.Index
}

// asChangeOfWant returns a copy of a, a change of policy, labelled with what it means for the index-th terminator of
// that policy: actWanted or actUnwanted. It returns nil if nothing changes for that terminator.
func (r *Recording) asChangeOfWant(a *act, index uint16) *act {
	rules := &r.policies[a.index]
	before, after := rules[0].Want(index), rules[1].Want(index)
	if before == after {
		return nil
	}
	labelled := *a
	labelled.action = actUnwanted
	if after == ledger.Wanted {
		labelled.action = actWanted
	}
	return &labelled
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

// mergeChains returns the steps that led to any of the recorded actions in acts, as one chain of causes, newest first.
// A step that led to several of them appears once, with its most informative description.
func (r *Recording) mergeChains(acts history) []verdict.Link {
	var merged []verdict.Link
	for _, a := range acts {
		for _, next := range r.links(r.pathTo(a)) {
			i := slices.IndexFunc(merged, func(o verdict.Link) bool {
				return o.Step == next.Step && o.At == next.At && o.Node == next.Node
			})
			switch {
			case i < 0:
				merged = append(merged, next)
			case isMoreInformative(next, merged[i]):
				merged[i].What, merged[i].Action = next.What, next.Action
			case merged[i].Cause == 0: // it has no previous step so far, but this path may give it one
				merged[i].Cause = next.Cause
			}
		}
	}
	slices.SortStableFunc(merged, func(a, b verdict.Link) int {
		return cmp.Or(cmp.Compare(b.At, a.At), cmp.Compare(b.Step, a.Step))
	})
	return merged
}

// isMoreInformative reports whether link a describes a step at least as well as b, which describes the same step.
func isMoreInformative(a, b verdict.Link) bool {
	describesAction := strings.Contains(b.What, ": ") // A description has the form "trigger: action".
	return b.Action == "" || a.Action != "" && !describesAction
}

// addHistory appends two remarks to a verdict: the actions in acts, which led to a terminator's final state, and the
// root cause of the last of them.
func (r *Recording) addHistory(v *verdict.Verdict, acts history) {
	if len(acts) == 0 {
		return
	}
	parts := make([]string, len(acts))
	for i, a := range acts {
		parts[i] = r.actText(a) + " at " + a.at.Clock()
	}
	v.Remark("before that, %s", strings.Join(parts, ", "))
	path := r.pathTo(acts[len(acts)-1])
	if len(path) < 2 {
		return
	}
	// The path is newest first, so its last link is the root cause.
	root := &path[len(path)-1]
	v.Remark("the last of these steps was set off by %s at %s", r.rootText(root), root.at.Clock())
}

// rootText names the first link of a causal chain, as a noun phrase.
func (r *Recording) rootText(l *link) string {
	switch node := r.node(l.node); {
	case l.action == actOutside:
		return fmt.Sprintf("%q", r.eventText(r.event(l.root)))
	case l.input == sim.Command && l.verb != 0:
		return fmt.Sprintf("the operator's command %q to %s", l.verb.String(), node)
	case l.input == sim.Command:
		return fmt.Sprintf("the operator's command %q to %s", strings.TrimPrefix(l.kind.String(), "op-"), node)
	case l.input == sim.Expire:
		return "a " + r.timerText(l.node, l.timer) + " of " + node
	case l.input == sim.Boot:
		return "the start of " + node
	default:
		return "a step of " + node + " (" + r.inputText(l) + ")"
	}
}
