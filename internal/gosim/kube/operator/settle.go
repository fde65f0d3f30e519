package operator

import (
	"fmt"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// Periods at the end of a cluster's run.
const (
	// failoverTime is how long a new leader may take to begin its work. With the defaults of client-go, a lease expires
	// after 15 seconds, and candidates try every 2.
	failoverTime = 20 * sim.Second
	// armedTime is how long after the timeline a write fault may still strike.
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
	defer func() { w.Judge.Outcome.Writes = c.checker.Writes }()
	// A write fault waits for a matching request of the operator. Cancel those that still wait armedTime after the end.
	w.Timeline.Add(end.Add(armedTime), func() { c.send(protocol.Command{Disarm: true}) })
	err := c.advanceUntil(func() bool {
		// The settle time begins after the last fault, once the operator has had time to retry the requests that failed.
		deadline := max(end, c.lastFault).Add(retryBackoff(c.provokedErrors) + c.plan.Settle)
		return w.Now() >= deadline || w.Now() > end && c.hasRecovered()
	})
	if err != nil || !w.Judge.Running() {
		return err
	}

	// Report the write faults that never struck. The entries of the others are nil.
	for _, d := range c.armed {
		if d != nil {
			w.Timeline.Skip(scenario.FormatDirective(d), "the operator made no such write")
		}
	}
	// The final checks report a program that is down after a failure. That would explain whatever else is wrong.
	if w.Judge.HasFailedServer() {
		return nil
	}
	const noCircumstance = ""
	if converged, err := c.awaitConvergence(noCircumstance); !converged {
		return err
	}
	return c.checkEnd()
}

// retryBackoff returns how long a correct operator may wait before it tries again, after a number of errors in a row.
// The default rate limiter of client-go's work queues begins with 5 ms, and doubles that up to 1,000 seconds.
func retryBackoff(errors int) sim.Duration {
	const first, longest, errorsUntilLongest = 5 * sim.Millisecond, 1000 * sim.Second, 19
	if errors == 0 {
		return 0
	}
	return min(first<<(min(errors, errorsUntilLongest)-1), longest)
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
// objects must be as they are at the end of runs without faults, and a new leader must have had time to change that.
func (c *clusterRun) hasRecovered() bool {
	w := c.world
	hasFailedOver := c.lastDown == 0 || w.Now().Sub(c.lastDown) >= failoverTime
	return len(c.plan.Expect) == 0 && len(c.queue) == 0 && hasFailedOver && c.checker.MayEndEarly(w.Now())
}

// awaitConvergence runs the cluster until its writes pause, for at most loopTime. It reports whether they did and the
// run goes on. It records a violation if they did not, or if the operator had kept undoing its own writes, so that the
// pause may be mere chance. circumstance is appended to the text of the violation.
func (c *clusterRun) awaitConvergence(circumstance string) (bool, error) {
	w := c.world
	limit := w.Now().Add(loopTime)
	err := c.advanceUntil(func() bool { return c.checker.IsQuiet(w.Now()) || w.Now() >= limit })
	if err != nil || !w.Judge.Running() {
		return false, err
	}
	v := c.checker.CheckConverged(w.Now())
	hasPaused := v == nil
	// Faults excuse undone writes: after a partition, for example, two leaders may undo each other's.
	if hasPaused && !c.plan.HasFaults() {
		v = c.checker.CheckReversals()
	}
	if v != nil {
		v.Text += circumstance
		c.violate(v)
	}
	return hasPaused && w.Judge.Running(), nil
}

// checkEnd checks the objects of a Kubernetes cluster whose writes have stopped. It records a violation, or why the run
// has no verdict. A run without faults that passes goes on to checkFaultFreeEnd.
func (c *clusterRun) checkEnd() error {
	w, outcome := c.world, &c.world.Judge.Outcome
	v := c.checker.CheckEndState(w.Now())
	// The workload is the scenario's requests to apply and delete objects. If one is still pending, violations mean
	// nothing, except for a deletion that never finishes: an apply waits for the deletion of its predecessor, so that may
	// be why the workload is stuck.
	isStuck := len(c.queue) > 0
	isRefused := isStuck && c.obstacle != nil // the API server has refused the pending request
	switch {
	case v != nil && (!isStuck || v.Property == kube.DeletionsFinish):
		c.violate(v)
	case isRefused && !c.plan.HasFaults(): // No fault is to blame, so this is an error.
		return kube.Explain(c.obstacle, c.allManifests)
	case isRefused:
		outcome.Undecided = "the workload is stuck: " + kube.Explain(c.obstacle, c.allManifests).Error()
	case isStuck || !c.ready:
		outcome.Undecided = "the workload is not done, since the control plane was not ready in time"
	case !c.plan.HasFaults():
		return c.checkFaultFreeEnd()
	case !c.hasReference:
		outcome.Unjudged = append(outcome.Unjudged,
			"the run was not compared with runs without faults, since these do not pass")
	}
	return nil
}

// checkFaultFreeEnd finishes a run without faults whose objects are in order. Such a run has a verdict only if the
// operator has reacted to the workload. It is then summarized for comparison with other runs, and probed for update
// loops that need slow watches to show.
func (c *clusterRun) checkFaultFreeEnd() error {
	w, outcome := c.world, &c.world.Judge.Outcome
	if !c.checker.OperatorHasReacted(workloadStart(c.plan)) {
		outcome.Undecided = "the operator wrote nothing in response to the workload"
		if c.lastError != "" {
			outcome.Undecided += fmt.Sprintf("; its last error is: %.1000s", cli.Printable(c.lastError))
		}
		return nil
	}

	outcome.ClusterSummary = c.checker.Summary()
	if c.plan.IsReferenceRun { // It only provides the summary with which runs with faults are compared.
		return nil
	}
	// Slow periodic writes in the last half of the settle time are no violation, but the user is told of them.
	if write := c.checker.PeriodicWrite(w.Now().Add(-c.plan.Settle / 2)); write != nil {
		outcome.Unjudged = append(outcome.Unjudged, fmt.Sprintf(
			"writes with pauses of %s or more are not taken for a loop: %s  %s", kube.QuietPeriod, write.At.Clock(), write))
	}
	return c.probe()
}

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
	c.touch(paths)
	converged, err := c.awaitConvergence(fmt.Sprintf(" (while watches are %s late)", probeDelay))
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
	c.trace(fmt.Sprintf("probe: each object is touched once a second, %s", cli.Plural(rounds, "time")))
	c.hidesTouches = true
	for range rounds {
		c.touch(paths)
		next := w.Now().Add(sim.Second)
		if err := c.advanceUntil(func() bool { return w.Now() >= next }); err != nil || !w.Judge.Running() {
			return err
		}
	}
	_, err := c.awaitConvergence(" (while the probe touched each object once a second)")
	return err
}

// touch changes an annotation of the objects at paths.
func (c *clusterRun) touch(paths []string) {
	c.checker.Touch(c.world.Now())
	for _, path := range paths {
		c.send(protocol.Command{Touch: path})
	}
}
