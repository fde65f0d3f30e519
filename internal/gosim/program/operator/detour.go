package operator

import (
	"gyre/internal/gosim/kube"
)

// checkWork finishes a run without faults that has been left alone. It checks that the operator has left no work
// undone, and that the objects are as if they had been applied directly.
func (c *clusterRun) checkWork() error {
	w := c.world
	shortfall := c.checker.Shortfall(w.Now())
	if shortfall != nil && !shortfall.FollowsEdit {
		c.checkShortfall(shortfall)
		return nil
	}
	if w.Judge.Outcome.Undecided != "" && c.waitsInVain() { // So would a fresh object.
		c.checkShortfall(shortfall)
		return nil
	}
	// One run of the direct way is enough to show that nothing differs.
	direct, err := c.runDirectly(1)
	if shortfall != nil {
		if direct != nil {
			shortfall.Doubt = ""
			shortfall.Notes = append(shortfall.Notes, "a fresh object with the same spec has no such problem")
		}
		c.checkShortfall(shortfall)
		return err
	}
	if work := c.checker.EditedWork(); work != "" {
		w.Judge.AddCaveat("an end state was not compared with that of a fresh apply, since " + work +
			" are taken for work that is done once, which need not follow an edit")
		return err
	}
	check := func() *kube.Violation {
		return c.checker.CheckDetour(w.Now(), direct, w.Judge.Outcome.ClusterSummary)
	}
	if direct == nil || check() == nil {
		return err
	}
	if direct, err = c.runDirectly(referenceSeeds); direct == nil || check() == nil {
		return err
	}
	// The probe has touched each object, but a predicate may have dropped that event. So wait for a timer.
	c.trace("the objects differ from fresh ones, but the operator may yet repair them")
	limit, writes, v := w.Now().Add(max(longestWait, c.plan.Rules.MaxPeriod)), len(c.checker.Writes), check()
	err = c.advanceUntil(func() bool {
		if len(c.checker.Writes) > writes && c.checker.IsQuiet(w.Now()) {
			writes, v = len(c.checker.Writes), check()
		}
		return v == nil || w.Now() >= limit
	})
	if v := check(); v != nil && err == nil {
		c.violateUnlessWaiting(v, longestWait)
	}
	return err
}

// runDirectly returns the reference of at least count runs that apply at once what the workload has left. It returns
// nil if there is nothing to compare, or if that fails too.
func (c *clusterRun) runDirectly(count int) (*kube.Reference, error) {
	project, err := c.plan.Project()
	if err != nil || c.hasRefusedStep {
		return nil, err
	}
	fresh := c.plan.Clone()
	if fresh.Steps, err = project.Direct(c.plan.Workload()); fresh.Steps == nil {
		return nil, err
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
		return nil, err
	case runs.summaries != nil && runs.undecided == "" && runs.summaries[0].IsInOrder():
		return kube.NewReference(runs.summaries), nil
	}
	c.world.Judge.AddCaveat("an end state was not compared with that of a fresh apply, since that does not succeed")
	return nil, nil
}
