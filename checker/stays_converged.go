package checker

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/sim"
)

// staysConverged finds terminators that were right and went wrong without an outside cause.
type staysConverged struct {
	// latest is the first departure since the last outside event in the whole cluster. It is the easiest to explain.
	latest departure
	// inPhase has the first departure of each terminator in its quiet phase.
	inPhase perPhase[departure]
	// whileHealthy is the first departure while its clock was running, which no later event can excuse.
	whileHealthy departure
}

// A departure describes how a terminator went wrong by itself.
type departure struct {
	found     bool
	early     bool // before the time of Checker.Focus
	byCreate  bool // the create of the row caused the decision to undo it
	byAnswer  bool // by way of the answer to that create
	place     int32
	at        sim.Time
	createdAt sim.Time // when the row had been created
	lastEvent sim.Time // the start of its quiet phase
	undo      verdict.Undo
}

func (*staysConverged) name() string { return "stays-converged" }

// follow watches for terminators of connected routers that leave the desired state by themselves. A change is
// spontaneous if the terminator's own create set it off, or if the last outside event that reached the terminator is so
// long ago that all reactions to it must be over.
func (x *staysConverged) follow(c *Checker, e *event) {
	if e.kind == quietEnded { // A run that had ended here would have failed.
		for _, d := range x.inPhase.all(c) {
			if d.found && c.view.Healthy(&c.view.Places[d.place]) {
				x.whileHealthy.keepFirst(d)
			}
		}
	}
	if e.kind == outsideEvent {
		x.latest.found = false
		return
	}
	hasBoth := x.latest.found && !x.latest.early && x.whileHealthy.found && !x.whileHealthy.early
	if e.kind != placeWentWrong || hasBoth || !c.routerConnected(e.place) {
		return
	}
	byCreate := c.causedByOwnCreate(e)
	if !byCreate && !c.reactionsOver(e.place) {
		return
	}

	history := c.history(e.term)
	d := departure{
		found: true, byCreate: byCreate, byAnswer: history.causality.byAnswer, place: e.place, at: e.stamp.At,
		createdAt: history.createdAt, lastEvent: c.phaseOf(e.place).Since, undo: c.undoEvidence(e.stamp, e.term, e.how),
		early: e.stamp.At < c.view.Focus,
	}
	x.latest.keepFirst(&d)
	x.inPhase.of(c, c.scopeOf(e.place)).keepFirst(&d)
	// Real clusters do not start all processes at once, so that start explains one departure unless the scenario is
	// about nothing else.
	onceAtStart := d.lastEvent < sim.Time(sim.Second) && byCreate && !c.spin.undoneThisPhase(c, e.place)
	if !onceAtStart && c.view.Healthy(&c.view.Places[e.place]) {
		x.whileHealthy.keepFirst(&d)
	}
}

// keepFirst keeps the first departure that is not early, or else the first of all.
func (x *departure) keepFirst(d *departure) {
	if !x.found || x.early && d.found && !d.early {
		*x = *d
	}
}

// causedByOwnCreate reports whether the terminator that leaves the desired state in e does so as a consequence of its
// own create, with no outside event in between.
func (c *Checker) causedByOwnCreate(e *event) bool {
	history := c.history(e.term)
	undoesCreate := e.how != verdict.RowAppeared // A database row that appears undoes nothing.
	// A periodic timer may have been armed by an unrelated step. So a chain of causes through one counts only if this
	// terminator's create has led to its delete before.
	mayBeCoincidence := history.causality.viaTicker && !c.spin.undoneThisPhase(c, e.place)
	return undoesCreate && history.causality.byCreate && !c.disturbedSinceCreate(e.term) && !mayBeCoincidence
}

// verdict reports a violation if follow has found a terminator that left the desired state by itself.
func (x *staysConverged) verdict(c *Checker, e *endState) verdict.Verdict {
	if v, done := c.trivialVerdict(e); done && !x.whileHealthy.found {
		return v
	}
	d := x.latest
	d.keepFirst(&x.whileHealthy)
	for _, other := range x.inPhase.all(c) {
		d.keepFirst(other)
	}
	switch {
	case d.found:
		return d.verdict(c)
	case e.wantedAndRight == 0 && c.convergedAt == sim.Never:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "nothing was ever right that could have gone wrong"}
	}
	return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
		"nothing went wrong without a cause in the %s after the last change or fault", formatSpan(c.quietFor()))}
}

// verdict says when and how the terminator went wrong, and why no outside event is an excuse.
func (x *departure) verdict(c *Checker) verdict.Verdict {
	v := verdict.Verdict{
		Status: verdict.Violated, Rung: verdict.Closure, At: x.at, Subject: c.subject(x.place, x.undo.Term),
		Evidence: verdict.Evidence{Kind: verdict.OfUndo, Undo: x.undo}, Early: x.early,
	}
	what := fmt.Sprintf("%s at %s, %s", x.describeHow(), formatTime(x.at), x.describeCause())
	v.Say(verdict.Sentence{Who: c.placeName(x.place), What: what})
	if !x.byCreate {
		reaction := Reaction(c.cfg, x.lastEvent)
		v.Remark("the cluster should have finished reacting within %s, the sum of its longest waits: %s",
			formatSpan(reaction.Length), reaction.Text)
	}
	return v
}

// describeHow says in what way the terminator went wrong.
func (x *departure) describeHow() string {
	switch x.undo.How {
	case verdict.EntryLeft:
		return "the router dropped this terminator"
	case verdict.RowAppeared:
		return "an unwanted terminator was created"
	}
	return "the controllers deleted this terminator"
}

// describeCause says by which path the terminator's own create set the departure off, or else how long ago the last
// outside event was.
func (x *departure) describeCause() string {
	if !x.byCreate {
		return formatSpan(x.at.Sub(x.lastEvent)) + " after the last change or fault"
	}
	cause := "the create itself"
	if x.byAnswer {
		cause = "the controller's answer to the create request"
	}
	return fmt.Sprintf("%s after it was created, because of %s, with no change or fault in between",
		formatSpan(x.at.Sub(x.createdAt)), cause)
}
