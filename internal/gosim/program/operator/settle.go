package operator

import (
	"fmt"
	"slices"
	"time"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// Periods at the end of a cluster's run.
const (
	// failoverTime is how long a new leader may take to begin its work. With the defaults of client-go, a lease expires
	// after 15 seconds, and candidates try every 2.
	failoverTime = 20 * sim.Second
	// armedTime is how long after the timeline the fault of a request may still strike.
	armedTime = 30 * sim.Second
	// loopTime is how long writes must go on without a pause to count as a loop.
	loopTime = 3 * kube.QuietPeriod
	// probeDelay makes each turn of a loop take more than the second to which Kubernetes rounds its timestamps.
	probeDelay = 1100 * time.Millisecond
)

// Limits of the probe that touches objects again and again.
const (
	// probeRounds is enough passes for a map with two keys, whose order differs between two passes about one time in five.
	probeRounds     = 60
	maxProbeTouches = 400 // in all rounds, which bounds their CPU time to about a second
)

// Finish implements world.Extension. It runs the timeline, which is over at end, and then until the cluster has
// recovered or the settle time is up. It then checks that the writes have stopped, and checks the objects.
func (c *clusterRun) Finish(end sim.Time) error {
	w := c.world
	defer func() {
		outcome := &w.Judge.Outcome
		outcome.Writes, outcome.Warnings = c.checker.Writes, c.checker.Warnings()
		if outcome.Exercised == nil { // A run without faults has taken it before the probe.
			outcome.Exercised = c.checker.Exercised()
		}
		c.doubtMissingObject()
		outcome.Tried.Add(c.checker.Tried())
		outcome.Tried.Actions[kube.Admitting] = c.hasAdmitted
		if project, err := c.plan.Project(); err == nil && !c.plan.IsReferenceRun {
			outcome.Tried.Declared = project.SpecFields(c.plan.Steps)
		}
	}()
	c.disarmAfter(end)
	err := c.advanceUntil(func() bool {
		// The settle time begins after the last fault, once the operator has had time to retry the requests that failed.
		deadline := max(end, c.lastFault, c.lastRetry()).Add(c.plan.Settle)
		return w.Now() >= deadline || w.Now() > end && c.hasRecovered()
	})
	if err != nil || !w.Judge.Running() {
		return err
	}

	// Report the faults of requests that never struck. The entries of the others are nil.
	for _, d := range c.armed {
		switch {
		case d == nil:
		case d.Verb == string(protocol.FailRead):
			w.Timeline.Skip(scenario.FormatDirective(d), "the operator made no such read, other than from its cache")
		default:
			w.Timeline.Skip(scenario.FormatDirective(d), "the operator made no such write")
		}
	}
	c.skipUnusedPodFaults()
	// An operator that does not run would explain whatever else is wrong.
	if c.hasFailedToStart() {
		return nil
	}
	if converged, err := c.awaitConvergence(); !converged {
		return err
	}
	if converged, err := c.awaitBackoff(); !converged {
		return err
	}
	return c.checkEnd()
}

// disarmAfter cancels the faults that still wait for a request armedTime after the given time. The time in which
// the operator waits for a lost reply does not count.
func (c *clusterRun) disarmAfter(since sim.Time) {
	c.world.Timeline.Add(since.Add(armedTime), func() {
		if c.lastTimeout > since {
			c.disarmAfter(c.lastTimeout)
		} else {
			c.send(protocol.Command{Disarm: true})
		}
	})
}

// advanceUntil runs the world in steps of one virtual second, until done reports true or the run stops. It records in
// c.lastDown when the control plane or a replica of the operator was last down.
func (c *clusterRun) advanceUntil(done func() bool) error {
	w := c.world
	for w.Judge.Running() && !done() {
		if _, err := w.Timeline.Advance(w.Now().Add(sim.Second), w.Judge.Running); err != nil {
			return err
		}
		for _, name := range append(c.plan.Operators(), kube.Host) {
			if w.WasDownWithin(c.hostID(name), sim.Second) {
				c.lastDown = w.Now()
			}
		}
	}
	return nil
}

// hasRecovered reports whether a run with faults may end before its settle time, which saves most of its cost. The
// objects must be as they are at the end of runs without faults, and the operator must have had time to change that: as
// a new leader, after its retries, and with its watches restored.
func (c *clusterRun) hasRecovered() bool {
	w := c.world
	hasFailedOver := c.lastDown == 0 || w.Now().Sub(c.lastDown) >= failoverTime
	hasRetried := w.Now().Sub(max(c.lastFault, c.lastRetry())) >= kube.QuietPeriod
	return len(c.plan.Expect) == 0 && len(c.queue) == 0 && hasFailedOver && hasRetried && !c.isCacheStale() &&
		c.checker.MayEndEarly(w.Now())
}

// awaitConvergence runs the cluster until its writes pause, for at most loopTime, or longer while they make progress.
// It reports whether they did and the run goes on. If they did not, it records a violation or why there is no verdict.
// It also records a violation if the operator had kept undoing its own writes, so that the pause may be mere chance.
func (c *clusterRun) awaitConvergence() (bool, error) {
	w, checker := c.world, c.checker
	limit, overtime := w.Now().Add(loopTime), checker.Overtime()
	err := c.advanceUntil(func() bool {
		now := w.Now()
		return checker.IsQuiet(now) || now >= limit && !checker.IsProgressing(now) || now >= limit.Add(overtime)
	})
	if err != nil || !w.Judge.Running() {
		return false, err
	}
	switch now, v := w.Now(), checker.CheckConverged(w.Now()); {
	case v == nil:
	case checker.IsLooping(now):
		c.violateUnlessWaiting(v, loopTime)
		return false, nil
	case checker.IsProgressing(now):
		w.Judge.Outcome.Undecided = fmt.Sprintf("the operator is still at work after %s; give it more time with settle, "+
			"or ignore a field that it changes regularly", display.Time(now))
		return false, nil
	case !checker.IdlesBetweenWrites(now.Add(-loopTime), now):
		w.Judge.Outcome.Undecided = "the operator rewrites many objects in turn without a pause, which may be timers or a " +
			"loop (try fewer objects, or ignore the field): " + cli.Printable(v.Text)
		return false, nil
	}
	// Faults excuse undone writes: after a partition, for example, two leaders may undo each other's.
	if !c.plan.HasFaults() {
		c.violate(checker.CheckReversals())
	}
	return w.Judge.Running(), nil
}

// violateUnlessWaiting records v, which says that the operator has not finished in time. But if it has asked for what
// the simulation lacks within the given period, it may finish in a real cluster, and so the run has no verdict.
func (c *clusterRun) violateUnlessWaiting(v *kube.Violation, period sim.Duration) {
	lack := c.checker.Lacking(c.world.Now(), period)
	if missing := c.world.Judge.Outcome.Missing; lack == "" && len(missing) > 0 {
		lack = missing[0]
	}
	if lack == "" || c.probing != "" { // What the probe provokes was not there while the operator only waited.
		c.violate(v)
		return
	}
	c.world.Judge.Outcome.Undecided = cli.Printable(v.Text + ", but the operator may still be waiting: " + lack)
}

// violateUnlessIncomparable records v, which says that the run ends in another state than those without faults. But if
// the simulation has kept either side from its end, the run has no verdict.
func (c *clusterRun) violateUnlessIncomparable(v *kube.Violation) {
	why := c.checker.Incomparable(c.world.Now(), longestWait)
	if why == "" {
		c.violate(v)
		return
	}
	outcome := &c.world.Judge.Outcome
	outcome.Undecided = cli.Printable("the end state cannot be compared, since " + why)
	outcome.UndecidedKind = expect.Untested
}

// checkEnd checks the objects of a Kubernetes cluster whose writes have stopped. It records a violation, or why the run
// has no verdict. A run without faults that passes goes on to checkFaultFreeEnd.
func (c *clusterRun) checkEnd() error {
	w, outcome := c.world, &c.world.Judge.Outcome
	v := c.checker.CheckEndState(w.Now())
	// The workload is the scenario's requests to apply and delete objects. If one is still pending, violations mean
	// nothing, except for a deletion that never finishes: an apply waits for the deletion of its predecessor, so that may
	// be why the workload is stuck.
	blocked := ""
	if !c.plan.Rules.HasFirstChecks() {
		blocked = c.checker.WhyDeletionIsBlocked()
	}
	isStuck := len(c.queue) > 0
	isRefused := isStuck && c.obstacle != nil // the API server has refused the pending request
	switch {
	case v != nil && v.Property == kube.DeletionsFinish && blocked != "":
		outcome.Undecided = cli.Printable(v.Text + ", but perhaps on purpose: " + blocked)
		outcome.UndecidedKind = expect.Untested
	case v != nil && v.Property == kube.DeletionsFinish:
		c.violateUnlessWaiting(v, longestWait)
	case v != nil && !isStuck:
		c.violateUnlessIncomparable(v)
	case isRefused && c.obstacle.ClosedPort != "": // The manifest is not to blame.
		outcome.Undecided = cli.Printable("the workload is stuck, since no replica of the operator listens on port " +
			c.obstacle.ClosedPort + " for its webhook" + c.checker.LastError())
	case isRefused && !c.plan.HasFaults(): // No fault is to blame, so this is an error.
		return kube.Explain(c.obstacle, c.allManifests)
	case isRefused:
		outcome.Undecided = "the workload is stuck: " + kube.Explain(c.obstacle, c.allManifests).Error()
	case isStuck || !c.ready:
		outcome.Undecided = "the workload is not done, since the control plane was not ready in time"
	case !c.plan.HasFaults():
		return c.checkFaultFreeEnd()
	default:
		c.checkEndAfterFaults()
	}
	return nil
}

// checkEndAfterFaults finishes a run with faults whose objects are in order, and records why that may mean nothing.
func (c *clusterRun) checkEndAfterFaults() {
	outcome := &c.world.Judge.Outcome
	switch idle, late := c.checker.Idle(), c.checker.LateDifference(); {
	case idle != "":
		outcome.Undecided, outcome.UndecidedKind = idle, expect.Untested
	case late != "":
		outcome.Undecided = "the operator was backing off for longer than the runs without faults last (write settle 20m " +
			"to compare them), and only then: " + cli.Printable(late)
	case c.reference.undecided != "":
		outcome.Undecided, outcome.UndecidedKind = "even without faults, "+c.reference.undecided, c.reference.undecidedKind
	case c.reference.Reference == nil:
		outcome.Omit(expect.Uncompared, "the run was not compared with runs without faults, since these do not pass")
	}
}

// checkFaultFreeEnd finishes a run without faults whose objects are in order. Such a run has a verdict only if the
// operator has got on with the workload. It is summarized for comparison with other runs, and probed for update loops
// that need slow watches to show.
func (c *clusterRun) checkFaultFreeEnd() error {
	w, outcome := c.world, &c.world.Judge.Outcome
	outcome.ClusterSummary, outcome.Exercised = c.checker.Summary(), c.checker.Exercised()
	if why := c.checker.Untested(w.Now()); why != "" {
		outcome.Undecided, outcome.UndecidedKind = why, expect.Untested
	}
	// A reference run only provides the summary with which runs with faults are compared.
	if c.plan.IsReferenceRun || outcome.ClusterSummary.IsIdle() {
		if !c.plan.Rules.HasFirstChecks() {
			c.reportUndoneWork(c.checker.Unreconciled(w.Now()))
		}
		return nil
	}
	if c.soughtWork != nil {
		return c.probeRepeatedly(c.checker.ProbePaths(workloadStart(c.plan)))
	}
	// Periodic writes in the last half of the settle time need not be a loop, but the user is told of them.
	if write := c.checker.PeriodicWrite(w.Now().Add(-c.plan.Settle / 2)); write != nil {
		w.Judge.AddCaveat(cli.Limit,
			"periodic writes to "+write.Object.Resource+" are not taken for a loop unless they undo each other")
	}
	undone, goesOn, err := c.checkWorkUntouched()
	if !goesOn {
		return err
	}
	// A run that skips the probe either ends here or goes on like any other, so its violations need no such mark.
	if c.plan.SkipsProbe && undone == nil && !c.needsMoreTime() {
		return nil
	}
	before := outcome.Undecided
	err = c.probe()
	c.probing, c.circumstance = "", ""
	if err != nil || !w.Judge.Running() || c.plan.Rules.HasFirstChecks() || outcome.Undecided != before ||
		slices.ContainsFunc(outcome.Violations, isLoop) || !c.seeksLateViolation() {
		return err
	}
	if goesOn, err := c.idle(); !goesOn {
		return err
	}
	return c.checkWork(undone)
}

// needsMoreTime reports whether there are signs of a slow loop, or of work that is undone.
func (c *clusterRun) needsMoreTime() bool {
	now := c.world.Now()
	isUndone := c.world.Judge.Outcome.Undecided != "" || c.checker.MayYetFinish(now) || c.checker.Unreconciled(now) != nil
	return c.plan.Rules.HasOldChecks() || isUndone && !c.waitsInVain() ||
		c.checker.MayLoopSlowly(now, periodsToSuspect*variedMaxPeriod+kube.QuietPeriod)
}

func isLoop(v *expect.Violation) bool { return v.Property == kube.Converges }

// workloadStart returns the time of the plan's first apply or delete, or 0 if it has none.
func workloadStart(p *scenario.Plan) sim.Time {
	if workload := p.Workload(); len(workload) > 0 {
		return workload[0].At
	}
	return 0
}

// probe looks for loops that a short run in a fast cluster hides, by making the operator look at each object again.
func (c *clusterRun) probe() error {
	paths := c.checker.ProbePaths(0)
	if len(paths) == 0 {
		return nil
	}
	if converged, err := c.probeWithLateWatches(paths); !converged {
		return err
	}
	// Many touches are costly, so leave out what was installed at the start, such as roles.
	return c.probeRepeatedly(c.checker.ProbePaths(workloadStart(c.plan)))
}

// probeWithLateWatches touches the objects at paths while the operator's watches are more than a second late, and
// reports whether the cluster converges. An operator that writes the time into a status reacts to its own write, but
// within the same second its next write changes nothing, and the loop ends.
func (c *clusterRun) probeWithLateWatches(paths []string) (bool, error) {
	c.trace(fmt.Sprintf("probe: watches are %s late, and each object is touched", probeDelay))
	c.send(protocol.Command{Watch: &protocol.WatchFault{Resource: protocol.AllResources, Delay: probeDelay}})
	c.probing = fmt.Sprintf("delays all watches by %s", probeDelay)
	c.circumstance = fmt.Sprintf(" (while watches are %s late)", probeDelay)
	c.touch(paths)
	converged, err := c.awaitConvergence()
	c.send(protocol.Command{Watch: &protocol.WatchFault{Resource: protocol.AllResources}})
	return converged, err
}

// probeRepeatedly looks for an operator whose output depends on the iteration order of a map. It touches the objects at
// paths once a second, which makes the operator reconcile them again, and then checks that its writes converge. A small
// map has the same order most of the time, so it takes many rounds to see a field flip.
func (c *clusterRun) probeRepeatedly(paths []string) error {
	w, rounds := c.world, min(probeRounds, maxProbeTouches/max(1, len(paths)))
	if rounds == 0 || len(paths) == 0 {
		return nil
	}
	c.probing, c.hidesTouches = "touches each object once a second", true
	c.circumstance = " (while the probe touched each object once a second)"
	defer c.checker.EndPasses()
	if err := c.countPasses(); err != nil || !w.Judge.Running() {
		return err
	}
	c.trace(fmt.Sprintf("probe: each object is touched once a second, %s", cli.Plural(rounds, "time")))
	for range rounds {
		if c.hasShownSoughtWork() {
			return nil
		}
		c.touch(paths)
		next := w.Now().Add(sim.Second)
		if err := c.advanceUntil(func() bool { return w.Now() >= next }); err != nil || !w.Judge.Running() {
			return err
		}
	}
	_, err := c.awaitConvergence()
	return err
}

// touch gives the objects at paths new resource versions.
func (c *clusterRun) touch(paths []string) {
	c.checker.Touch(c.world.Now())
	for _, path := range paths {
		c.send(protocol.Command{Touch: path})
	}
}
