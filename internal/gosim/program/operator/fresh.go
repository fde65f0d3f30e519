package operator

import (
	"cmp"

	"gyre/internal/cli"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program/expect"
)

// This file checks that a run without faults has left no work undone, and that its objects are as if they had been
// applied directly. Runs of fresh objects with the same specs are the control.

// checkWorkUntouched makes those checks before the probe, whose touches would make up for an event that the operator
// has dropped. It reports whether the run goes on, and returns the work that is undone so far, or nil.
func (c *clusterRun) checkWorkUntouched() (undone *kube.Unreconciled, goesOn bool, err error) {
	w := c.world
	if c.plan.Rules.HasOldChecks() || !c.seeksLateViolation() || w.Judge.Outcome.Undecided != "" {
		return nil, true, nil
	}
	undone, err = c.findUndoneWork()
	if err != nil || undone == nil || undone.Doubt != "" {
		return nil, err == nil, err
	}
	if !c.checker.MustReactUntouched() {
		return undone, true, nil
	}
	if undone, err = c.awaitRepair(undone); err != nil || !w.Judge.Running() {
		return nil, false, err
	}
	if undone == nil || undone.Doubt != "" {
		return nil, true, nil
	}
	if undone.Property != kube.EndsAsIfFresh && c.checker.MayYetFinish(w.Now()) { // It is still retrying.
		return nil, true, nil
	}
	c.reportUndoneWork(undone)
	return nil, false, nil
}

// checkWork makes those checks at the end of the run. earlier is the work that was undone before the probe, or nil.
func (c *clusterRun) checkWork(earlier *kube.Unreconciled) error {
	undone, err := c.findUndoneWork()
	if err == nil && undone != nil && undone.Property == kube.EndsAsIfFresh {
		// The probe has touched each object, but a predicate may have dropped that event. So wait for a timer.
		undone, err = c.awaitRepair(undone)
	}
	switch {
	case err != nil:
	case undone != nil:
		c.reportUndoneWork(undone)
	case earlier != nil:
		c.checker.Exempt(kube.RepairedOnTouch, "until Gyre touched the objects, "+earlier.Text)
	}
	return err
}

// findUndoneWork returns what the operator has left unreconciled, or else how the objects differ from fresh ones. It
// returns nil if all is in order, or exempt.
func (c *clusterRun) findUndoneWork() (*kube.Unreconciled, error) {
	w, checker := c.world, c.checker
	undone := checker.Unreconciled(w.Now())
	isInVain := w.Judge.Outcome.Undecided != "" && c.waitsInVain() // A fresh object would wait too.
	if undone != nil && !undone.FollowsEdit || isInVain {
		return undone, nil
	}
	// One run of fresh objects is enough to show that nothing differs. It takes more to tell what is left to chance.
	count := 1
	if undone != nil && !c.plan.Rules.HasOldChecks() {
		count = referenceSeeds
	}
	fresh, hasRun, err := c.runFresh(count)
	if undone != nil && hasRun {
		undone = checker.UnreconciledBeside(w.Now(), fresh)
		if outcome := &w.Judge.Outcome; undone == nil && outcome.UndecidedKind == expect.Untested {
			outcome.Undecided, outcome.UndecidedKind = "", "" // A warning says why the operator has stopped.
		}
	}
	if work := checker.EditedOneTimeWork(); work != "" && undone == nil {
		w.Judge.AddCaveat(cli.NotApplicable, "an end state was not compared with that of a fresh apply, since "+work+
			" are taken for work that is done once, which need not follow an edit")
	}
	if undone != nil || fresh == nil {
		return undone, err
	}
	v := checker.CheckAgainstFresh(w.Now(), fresh, w.Judge.Outcome.ClusterSummary)
	if v == nil && !checker.HasExemptDifferences() {
		return nil, nil
	}
	if fresh, _, err = c.runFresh(referenceSeeds); fresh == nil {
		return nil, err
	}
	v = checker.CheckAgainstFresh(w.Now(), fresh, w.Judge.Outcome.ClusterSummary)
	if v == nil {
		return nil, nil
	}
	return &kube.Unreconciled{Violation: v}, nil
}

// awaitRepair gives the operator its longest backoff to finish some work, and returns what is undone then.
func (c *clusterRun) awaitRepair(undone *kube.Unreconciled) (*kube.Unreconciled, error) {
	w, wait := c.world, max(longestWait, c.plan.Rules.MaxPeriod)
	if undone.Property != kube.EndsAsIfFresh && !c.checker.MayYetFinish(w.Now()) {
		return undone, nil
	}
	c.trace("the objects differ from fresh ones, but the operator may yet repair them")
	limit, writes := w.Now().Add(wait), len(c.checker.Writes)
	find := func() (*kube.Unreconciled, error) {
		u, err := c.findUndoneWork()
		if u != nil && u.Property != kube.EndsAsIfFresh && c.plan.Rules.HasOldChecks() {
			u = nil // Earlier checks look only for differences here.
		}
		return u, err
	}
	var findErr error
	err := c.advanceUntil(func() bool {
		if len(c.checker.Writes) > writes && c.checker.IsQuiet(w.Now()) {
			writes = len(c.checker.Writes)
			undone, findErr = find()
		}
		return undone == nil || findErr != nil || w.Now() >= limit
	})
	if err != nil || findErr != nil {
		return nil, cmp.Or(err, findErr)
	}
	return find()
}

// reportUndoneWork records a violation for work that the operator has left undone, or why the run has no verdict.
func (c *clusterRun) reportUndoneWork(u *kube.Unreconciled) {
	outcome := &c.world.Judge.Outcome
	switch {
	case u == nil:
		return
	case u.Property == kube.EndsAsIfFresh:
		c.violateUnlessWaiting(u.Violation, longestWait)
		return
	case outcome.Undecided != "" && (!u.HasControl || outcome.UndecidedKind != expect.Untested):
		return
	case u.Doubt != "":
	case len(outcome.Missing) > 0:
		u.Doubt = outcome.Missing[0]
	case c.plan.IsReferenceRun || c.checker.MayYetFinish(c.world.Now()):
		u.Doubt = "the operator may yet finish"
	default:
		outcome.Undecided, outcome.UndecidedKind = "", ""
		c.violate(u.Violation)
		return
	}
	outcome.Undecided, outcome.UndecidedKind = cli.Printable(u.Text+", but "+u.Doubt), expect.Untested
}

// runFresh returns the reference of at least count runs that apply at once what the workload has left. hasRun is false
// if there are no such runs. The reference is also nil if their objects do not come into order.
func (c *clusterRun) runFresh(count int) (_ *kube.Reference, hasRun bool, _ error) {
	project, err := c.plan.Project()
	if err != nil || c.hasRefusedStep {
		return nil, false, err
	}
	fresh := c.plan.Clone()
	if fresh.Steps, err = project.Direct(c.plan.Workload()); fresh.Steps == nil {
		return nil, false, err
	}
	// A goroutine of their own keeps these runs away from the thread of the one that waits for them.
	var runs referenceResult
	done := make(chan struct{})
	go func() {
		defer close(done)
		runs, err = runWithoutFaults(c.ctx, fresh, count)
	}()
	<-done
	switch {
	case err != nil:
		return nil, false, err
	case runs.isInOrder():
		return kube.NewReference(runs.summaries), true, nil
	}
	c.world.Judge.AddCaveat(cli.NotApplicable,
		"an end state was not compared with that of a fresh apply, since that does not succeed: "+
			unreadyRemedy)
	return nil, runs.summaries != nil, nil
}
