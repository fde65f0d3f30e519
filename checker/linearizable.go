package checker

import (
	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/sim"
)

// linearizable compares every answer of a controller with the log, and the log with the changes and faults that could
// explain it. Package linear does the work.
type linearizable struct {
	// These explain an illegal life cycle, and have no part in finding it.
	lastDelete []verdict.Undo // by place
	evidence   verdict.Evidence
}

func (linearizable) name() string { return "linearizable" }

// follow keeps the steps that have led to the first illegal delete.
func (x *linearizable) follow(c *Checker, e *event) {
	if e.kind != rowDeleted {
		return
	}
	for int(e.place) >= len(x.lastDelete) {
		x.lastDelete = append(x.lastDelete, verdict.Undo{})
	}
	previous, undo := x.lastDelete[e.place], c.undoEvidence(e.stamp, e.term, verdict.RowDeleted)
	x.lastDelete[e.place] = undo
	if !c.linear.IsFirstIllegalDelete(e.stamp.Step, e.term.ID) {
		return
	}
	x.evidence = verdict.Evidence{Kind: verdict.OfUndo, Undo: undo}
	if c.history(e.term).causality.byCreate && previous.Decided != 0 {
		undo.Before, undo.Row = previous.Decided, previous.Term
		x.evidence.Cycle = undo
	}
}

// verdict returns the result of package linear. An illegal life cycle fails the run. A wrong answer alone is advisory,
// because controllers answer from their own copies by design. Gossip does not promise linearizability.
func (x *linearizable) verdict(c *Checker, e *endState) verdict.Verdict {
	if c.view.Gossip != nil {
		return c.gossip.notApplicableVerdict()
	}
	if c.faultsOver {
		c.linear.ExpectConvergence(e.Bound.Length, e.Exempt)
	}
	answers, _ := c.linear.Finish(c.convergenceDue(e))
	lifeCycles := c.linear.LifeCycles()
	e.Answers, e.LifeCycles = answerVerdict(&answers), answerVerdict(&lifeCycles)
	e.LifeCycles.Advisory, e.IllegalLifeCycle = false, lifeCycles.Violated()

	v := e.Answers
	if !e.IllegalLifeCycle {
		if v.Status == verdict.Holds && c.view.History.Deletes > 0 {
			v.Remark("%s", lifeCycles.Text)
		}
		return v
	}
	e.LifeCycles.Problem, e.LifeCycles.Early = verdict.Oscillates, lifeCycles.At < c.view.Focus
	if x.evidence.Undo.Decided != 0 {
		e.LifeCycles.Evidence = x.evidence
	}
	// A verdict stands for one finding. That is the life cycle, unless another property reports it already.
	if answers.Violated() && e.HasNeedlessDeletes() {
		v.Advisory, v.Early = false, e.LifeCycles.Early
		v.Remark("%s", lifeCycles.Parts.What)
		return v
	}
	v = e.LifeCycles
	if answers.Violated() {
		v.Remark("an answer is wrong, too: %s", answers.Parts.What)
	}
	return v
}

// HasNeedlessDeletes reports whether the run violates one of the properties that find by causes what an illegal life
// cycle shows by counting.
func (r *Report) HasNeedlessDeletes() bool {
	return r.Verdict("no-spin").Status == verdict.Violated || r.Verdict("stays-converged").Status == verdict.Violated
}

// Recorder makes the checker keep the operations of routers and clients for an independent judge. Call it before the
// run.
func (c *Checker) Recorder() *linear.Recorder { return c.linear.Record() }

// convergenceDue returns from when on answers must show the desired state.
func (c *Checker) convergenceDue(e *endState) sim.Time {
	if c.faultsOver && len(e.Exempt) == 0 {
		return e.Quiet.Add(e.Bound.Length)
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
