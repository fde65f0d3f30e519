package checker

import (
	"slices"

	"gyre/checker/internal/bound"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/sim"
)

// This file tells a runner when it may end a run, and makes the report.

// AtRest reports whether nothing but heartbeats, polls and leases has happened for longer than the longest timeout that
// the checker knows. A node may have a longer timer, so that is no reason to end a run.
func (c *Checker) AtRest() bool {
	return c.view.Clock.Settled && c.isIdle() && c.storesQuiescent()
}

// isIdle reports whether the cluster has been idle for longer than its longest timeout. That is too slow to compute
// after each event, and it only grows in a run, so the last value serves until it is exceeded.
func (c *Checker) isIdle() bool {
	idle, event := c.view.Now.Sub(c.lastBusy), c.run.History.LastStep
	if idle > c.idleLimit && (c.idleLimit == 0 || c.idleLimitAfter != event) {
		c.idleLimit, c.idleLimitAfter = bound.LongestWait(c.run.Config, event), event
	}
	return idle > c.idleLimit
}

// Converged reports whether the rows are the desired ones at present.
func (c *Checker) Converged() bool { return c.view.Wrong == 0 }

// storesQuiescent reports whether the gossip stores agree and have no tombstones left. It is true without gossip.
func (c *Checker) storesQuiescent() bool {
	if c.view.Gossip == nil {
		return true
	}
	_, dead := c.view.Tombstones()
	return dead == 0 && c.view.Gossip.Apart == sim.Never
}

// Witness returns a function that reports whether the run so far violates the named property whatever follows. It
// returns nil for a property that is decided only at the end.
func (c *Checker) Witness(name string) func() bool {
	for _, p := range c.properties {
		if w, ok := p.(property.Witness); ok && p.Name() == name {
			return w.HasWitness
		}
	}
	return nil
}

// HistoryIsFull reports whether the run has outgrown the history of KeepHistory, so that no check can be judged.
func (c *Checker) HistoryIsFull() bool { return c.view.History.Log.IsFull() }

// WantsState reports whether the caller should pass the state of the world to State now. Ask after every event.
func (c *Checker) WantsState() bool { return c.run.Lasso.WantsState }

// State takes the canonical hash of the world after the event with the given number, and how many random numbers the
// world has drawn so far. What its nodes drew is part of their state.
func (c *Checker) State(now sim.Time, event, hash, draws uint64) {
	c.run.Lasso.Observe(now, event, hash, draws)
}

// Finish returns the report on the run so far, with one verdict for each property. It may be called again after the run
// has continued.
func (c *Checker) Finish(now sim.Time) Report {
	r, h := c.run, c.run.History
	c.advance(max(c.view.Now, now))
	r.Deadlines.Advance(r.Now())
	r.Lasso.Close(now)
	end := r.End()
	verdicts := make([]verdict.Verdict, len(c.properties))
	for i, p := range c.properties {
		verdicts[i] = p.Verdict(r, end)
		verdicts[i].Property = p.Name()
	}
	preferWrongAnswer(verdicts, end)
	report := Report{
		Verdicts: verdicts, Answers: end.Answers, LifeCycles: end.LifeCycles, IllegalLifeCycle: end.IllegalLifeCycle,
		Creates: h.Creates, Deletes: h.Deletes, NoOps: h.NoOps, Needed: c.view.Needed, Causes: c.causes,
		Requests: end.Requests, Confirmations: end.Confirmations, Harm: c.harm(end), Dark: c.view.Dark(),
		Exempt: end.Exempt, Quiet: h.LastStep, convergedAt: h.RightAfterStep, Recovered: h.Recovered,
		Settled: c.view.Clock.Settled, Reaction: reactionBound(r.Config, h.LastStep), Bound: Bound(end.Bound),
		Dropped: r.Lasso.Refuted,
	}
	report.wantedHolder = h.Wanted.Snapshot()
	report.computeChurn()
	report.Worst, report.WorstOps = c.busiestTerminator(end.Places)
	for i := range c.view.Terms {
		if t := &c.view.Terms[i]; t.Live && t.EntryPlace != property.NoPlace && r.CreateForbidden(t.EntryPlace) {
			report.Forbidden = append(report.Forbidden, t.ID)
		}
	}
	return report
}

// preferWrongAnswer chooses the finding for which linearizable stands if a run has both an illegal life cycle and a
// wrong answer. That is the life cycle, unless another property reports its deletes already.
func preferWrongAnswer(verdicts []verdict.Verdict, end *property.End) {
	isNeedlessDelete := func(v verdict.Verdict) bool {
		return v.Status == verdict.Violated && (v.Property == "no-spin" || v.Property == "stays-converged")
	}
	hasBoth := end.IllegalLifeCycle && end.Answers.Status == verdict.Violated
	if !hasBoth || !slices.ContainsFunc(verdicts, isNeedlessDelete) {
		return
	}
	v := end.Answers
	v.Property, v.Advisory, v.Early = "linearizable", false, end.LifeCycles.Early
	v.Remark("%s", end.LifeCycles.Parts.What)
	verdicts[slices.IndexFunc(verdicts, func(old verdict.Verdict) bool { return old.Property == v.Property })] = v
}

// computeChurn sets Churn and Waste, the creates and deletes per outside event, in thousandths. Waste omits those that
// policies asked for.
func (r *Report) computeChurn() {
	ops, outsideEvents := r.Creates+r.Deletes, max(1, r.Causes)
	unneeded := ops - min(ops, r.Needed)
	r.Churn, r.Waste = ops*1000/outsideEvents, unneeded*1000/outsideEvents
}

// busiestTerminator returns the first of the places with the most creates and deletes, and their number.
func (c *Checker) busiestTerminator(places []int32) (busiest verdict.Subject, ops uint64) {
	for _, i := range places {
		if p := &c.view.Places[i]; p.Creates+p.Deletes > ops {
			busiest, ops = c.run.Subject(i, p.Newest), p.Creates+p.Deletes
		}
	}
	return busiest, ops
}
