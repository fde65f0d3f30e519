package checker

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/checker/internal/scope"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// transient is a state that may occur but must not last longer than the bound, such as a half-created terminator.
type transient struct {
	since   sim.Time
	scope   scope.Scope  // an event that reaches this scope restarts the time
	text    string       // what is wrong: "has no row"
	name    string       // of the subject
	problem string       // in a word
	term    model.TermID // the terminator concerned, or 0
	place   int32        // its place, or -1
	step    uint64       // in which it began, if no terminator is concerned
}

// findEntryProblems calls check for every terminator in the registry of a connected router, in order of router and
// id, and returns the problems found. check returns a description, which is empty if the terminator is fine, and
// the time at which the problem began.
func (c *Checker) findEntryProblems(check func(t *view.Term) (text string, since sim.Time)) []transient {
	var terms []*view.Term
	for i := range c.view.Terms {
		if t := &c.view.Terms[i]; t.Entry && c.view.Routers[t.Host].Connected() {
			terms = append(terms, t)
		}
	}
	slices.SortFunc(terms, func(a, b *view.Term) int {
		return cmp.Or(cmp.Compare(c.view.Routers[a.Host].Node, c.view.Routers[b.Host].Node), cmp.Compare(a.ID, b.ID))
	})
	var list []transient
	for _, t := range terms {
		if text, since := check(t); text != "" {
			list = append(list, c.newTransient(t, since, text))
		}
	}
	return list
}

// newTransient returns the record of a problem of terminator t that is acceptable only for a limited time. It began at
// since, and text says what is wrong.
//
// The record also says where the terminator is. Its place (router, service and index) can be known from its router's
// registry, which is preferred, or from its database row.
func (c *Checker) newTransient(t *view.Term, since sim.Time, text string) transient {
	problem := transient{since: since, text: text, problem: text, term: t.ID, place: noPlace}
	switch {
	case t.EntryPlace != noPlace:
		problem.place = t.EntryPlace
	case t.Row: // it has a database row
		problem.place = t.Place
	}
	if problem.place != noPlace {
		problem.scope = c.scopeOf(problem.place)
	} else {
		problem.scope = scope.Scope{Router: c.view.Routers[t.Host].Node}
	}
	switch {
	// No router has the terminator in its registry.
	case t.Host < 0:
		problem.name = c.placeName(t.Place)
	// The router is known, but not the place on it.
	case t.EntryPlace == noPlace:
		problem.name = c.nodeName(c.view.Routers[t.Host].Node)
	default:
		problem.name = c.placeName(t.EntryPlace)
	}
	problem.name = c.withID(problem.name, t.ID)
	return problem
}

// transientVerdict returns the verdict for problems that may occur but must not last, such as a half-created
// terminator. The property is violated if one has lasted for e.Bound, the time allowed for recovery. It is unknown
// if some remain and less than that time has passed since the last outside event. holdsText is the verdict's text
// if there are no problems.
func (c *Checker) transientVerdict(e *endState, problems []transient, holdsText string) verdict.Verdict {
	// Nothing can be checked if, for example, the run has no terminators or its faults never stopped.
	if v, done := c.trivialVerdict(e); done {
		return v
	}
	if c.establishAttempts == 0 {
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no router ever tried to establish a terminator"}
	}
	bound := &e.Bound

	// Find the problems that have lasted for the whole bound, and when the earliest of them began.
	var firstOverdue *transient
	overdueTexts, since := []string{}, c.now
	for i := range problems {
		problem := &problems[i]
		from, overdue := c.overdue(e, problem.scope, problem.since)
		if !overdue {
			continue
		}
		if firstOverdue == nil {
			firstOverdue = problem
		}
		since = min(since, from)
		overdueTexts = append(overdueTexts, problem.name+" "+problem.text)
	}

	switch {
	case firstOverdue != nil:
		v := withBound(bound, verdict.Verdict{
			Status: verdict.Violated, Rung: verdict.Deadline, At: since.Add(bound.Length), Problem: firstOverdue.problem,
			Text: joinFirstFew(overdueTexts) + " after " + formatSpan(c.now.Sub(since))})
		c.attachTransientEvidence(&v, firstOverdue)
		return v
	case len(problems) == 0:
		return verdict.Verdict{Status: verdict.Holds, Text: holdsText}
	case c.quietFor() < bound.Length:
		return c.tooShortVerdict(e.Report, problems[0].name+" "+problems[0].text)
	}
	return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
		"%d at the end, none for as long as the bound of %s", len(problems), formatSpan(bound.Length))}
}

// attachTransientEvidence records in v where the explanation of a problem should start. That is the final state of its
// terminator. A problem without a terminator is a request that a router has not answered, and starts at that request.
func (c *Checker) attachTransientEvidence(v *verdict.Verdict, problem *transient) {
	if problem.term == noTerm {
		v.Step = problem.step
		v.Evidence = verdict.Evidence{Kind: verdict.OfAnswer, Step: problem.step}
		return
	}
	v.Evidence = verdict.Evidence{Kind: verdict.AtEnd, Step: c.lastActivity, Term: problem.term}
	if problem.place != noPlace {
		v.Subject = c.subject(problem.place, problem.term)
		v.Evidence.Want = c.view.Places[problem.place].Want
	}
}
