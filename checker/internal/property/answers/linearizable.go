// Package answers has the properties about the controllers' answers: linearizable and session-reads.
package answers

import (
	"gyre/checker/internal/property"
	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/sim"
)

// New returns the properties linearizable and session-reads for one run.
func New() (ofLog, ofSessions property.Property) {
	x := new(linearizable)
	return x, sessionReads{&x.gossip}
}

// linearizable compares every answer of a controller with the log, and the log with the changes and faults that could
// explain it. Package linear does the work.
type linearizable struct {
	// These explain an illegal life cycle, and have no part in finding it.
	lastDelete []verdict.Undo // by place
	evidence   verdict.Evidence

	gossip gossipLag
}

func (linearizable) Name() string { return "linearizable" }

// Follow keeps the steps that have led to the first illegal delete.
func (x *linearizable) Follow(r *property.Run, e *property.Event) {
	if e.Kind == property.VisibilityChanging {
		x.gossip.measure(r, e)
	}
	if e.Kind != property.RowDeleted {
		return
	}
	for int(e.Place) >= len(x.lastDelete) {
		x.lastDelete = append(x.lastDelete, verdict.Undo{})
	}
	previous, undo := x.lastDelete[e.Place], r.Causes.Evidence(e.Stamp, e.Term, verdict.RowDeleted)
	x.lastDelete[e.Place] = undo
	if !r.Linear.IsFirstIllegalDelete(e.Stamp.Step, e.Term.ID) {
		return
	}
	x.evidence = verdict.Evidence{Kind: verdict.OfUndo, Undo: undo}
	if r.Causes.Of(e.Term).ByCreate && previous.Decided != 0 {
		undo.Before, undo.Row = previous.Decided, previous.Term
		x.evidence.Cycle = undo
	}
}

// Verdict returns the result of package linear. An illegal life cycle fails the run. A wrong answer alone is advisory,
// because controllers answer from their own copies by design. Gossip does not promise linearizability.
func (x *linearizable) Verdict(r *property.Run, e *property.End) verdict.Verdict {
	if r.Config.Gossips() {
		return x.gossip.notApplicableVerdict()
	}
	if r.Clock.Settled() {
		r.Linear.ExpectConvergence(e.Bound.Length, e.Exempt)
	}
	answers, _ := r.Linear.Finish(convergenceDue(r, e))
	lifeCycles := r.Linear.LifeCycles()
	e.Answers, e.LifeCycles = answerVerdict(&answers), answerVerdict(&lifeCycles)
	e.LifeCycles.Advisory, e.IllegalLifeCycle = false, lifeCycles.Violated()

	v := e.Answers
	if !e.IllegalLifeCycle {
		if v.Status == verdict.Holds && r.History.Deletes > 0 {
			v.Remark("%s", lifeCycles.Text)
		}
		return v
	}
	e.LifeCycles.Problem, e.LifeCycles.Early = verdict.Oscillates, lifeCycles.At < r.View.Focus()
	if x.evidence.Undo.Decided != 0 {
		e.LifeCycles.Evidence = x.evidence
	}
	v = e.LifeCycles
	if answers.Violated() {
		v.Remark("an answer is wrong, too: %s", answers.Parts.What)
	}
	return v
}

// convergenceDue returns from when on answers must show the desired state.
func convergenceDue(r *property.Run, e *property.End) sim.Time {
	if r.Clock.Settled() && len(e.Exempt) == 0 {
		since := r.Clock.Latest()
		for i := range r.Members.List { // A lookup may ask any of them.
			since = max(since, r.View.DisturbedAt(r.Members.List[i].Node))
		}
		return since.Add(e.Bound.Length)
	}
	return sim.Never
}

// answerVerdict converts a result of the linearizability or session check into an advisory verdict, which does not fail
// the run. A violation comes with the terminator concerned, and with the step at which the search for its root cause
// begins.
func answerVerdict(finding *linear.Finding) verdict.Verdict {
	v := verdict.Verdict{Status: verdict.Holds, Advisory: true}
	v.Say(finding.Parts)
	switch {
	case finding.Violated():
		v.Status, v.At, v.Step = verdict.Violated, finding.At, finding.Step
		v.Subject = verdict.Subject{Router: finding.About.Router, Service: finding.About.Service, Index: finding.About.Index,
			Term: finding.About.Term}
		// The explanation starts where the log changed to what the answer says or, if that is not known, at the answer.
		v.Evidence = verdict.Evidence{Kind: verdict.OfAnswer, Step: finding.LogStep, Term: finding.About.Term}
		if finding.LogStep == 0 {
			v.Evidence.Step = finding.Step
		}
	case finding.Judged == 0: // There was no answer to check.
		v.Status = verdict.NotJudged
	}
	return v
}
