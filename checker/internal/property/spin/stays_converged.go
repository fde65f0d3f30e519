package spin

import (
	"fmt"

	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/sim"
)

// staysConverged finds terminators that were right and went wrong without an outside cause.
type staysConverged struct {
	spin *noSpin
	// counted is the first departure that counts, whatever follows.
	counted departure
	// pending has the first departure of each terminator in its quiet phase. If a fault was in force or the cluster was
	// starting, it counts only once the phase has outlasted all reactions, or the run.
	pending perPhase[departure]
	// shown is the first of those since the scenario's last step. It decides nothing, but is the easiest to explain.
	shown departure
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

func (*staysConverged) Name() string { return "stays-converged" }

// Follow watches for terminators of connected routers that leave the desired state by themselves. A change is
// spontaneous if the terminator's own create set it off, or if the last outside event that reached the terminator is so
// long ago that all reactions to it must be over.
func (x *staysConverged) Follow(r *property.Run, e *property.Event) {
	if e.Kind == property.EventComing && r.PastReaction(r.Clock.Latest(), 0) {
		// A run that had ended here would have failed.
		for _, d := range x.pending.all(r) {
			if d.found && r.View.Healthy(d.place) {
				x.counted.keepFirst(d)
			}
		}
	}
	if e.Kind == property.OutsideEvent {
		x.shown.found = false
		return
	}
	hasBoth := x.shown.found && !x.shown.early && x.counted.found && !x.counted.early
	if e.Kind != property.PlaceWentWrong || hasBoth || !r.RouterConnected(e.Place) {
		return
	}
	if e.Term.ID.SDK() && e.How == verdict.EntryLeft && r.CreateForbidden(e.Place) {
		return // A router ends a bind whose create the policies refuse, even if an earlier create has made a row.
	}
	byCreate := x.causedByOwnCreate(r, e)
	if !byCreate && !r.ReactionsOver(e.Place) {
		return
	}

	history := r.Causes.Of(e.Term)
	d := departure{
		found: true, byCreate: byCreate, byAnswer: history.ByAnswer, place: e.Place, at: e.Stamp.At,
		createdAt: history.CreatedAt, lastEvent: r.PhaseOf(e.Place).Since, undo: r.Causes.Evidence(e.Stamp, e.Term, e.How),
		early: e.Stamp.At < r.View.Focus(),
	}
	x.shown.keepFirst(&d)
	x.pending.of(r, r.ScopeOf(e.Place)).keepFirst(&d)
	// Real clusters do not start all processes at once, so that start explains one departure unless the scenario is
	// about nothing else.
	onceAtStart := d.lastEvent < sim.Time(sim.Second) && byCreate && !x.spin.undoneThisPhase(r, e.Place)
	if !onceAtStart && r.View.Healthy(e.Place) {
		x.counted.keepFirst(&d)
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
func (x *staysConverged) causedByOwnCreate(r *property.Run, e *property.Event) bool {
	history := r.Causes.Of(e.Term)
	undoesCreate := e.How != verdict.RowAppeared // A database row that appears undoes nothing.
	// A periodic timer may have been armed by an unrelated step. So a chain of causes through one counts only if this
	// terminator's create has led to its delete before.
	mayBeCoincidence := history.ViaTicker && !x.spin.undoneThisPhase(r, e.Place)
	return undoesCreate && history.ByCreate && !r.Causes.DisturbedSinceCreate(e.Term) && !mayBeCoincidence
}

// Verdict reports a violation if follow has found a terminator that left the desired state by itself.
func (x *staysConverged) Verdict(r *property.Run, e *property.End) verdict.Verdict {
	if v, done := r.TrivialVerdict(e); done && !x.counted.found {
		return v
	}
	d := x.counted
	for _, other := range x.pending.all(r) {
		d.keepFirst(other)
	}
	switch {
	case d.found:
		shown := x.shown
		shown.keepFirst(&d)
		return shown.verdict(r)
	case e.WantedAndRight == 0 && !r.WasRight():
		return verdict.Verdict{Status: verdict.NotJudged, Text: "nothing was ever right that could have gone wrong"}
	}
	return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
		"nothing went wrong without a cause in the %s after the last change or fault", r.SinceLastStep())}
}
