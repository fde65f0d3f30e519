package operator

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/internal/display"
	"gyre/internal/gosim/kube"
	"gyre/sim"
)

// A cluster that has converged may still have a loop that a timer drives, or work that is left undone. This file keeps
// a run without faults going until those show.

const (
	// defaultMaxPeriod covers the resyncs of most operators that set one.
	defaultMaxPeriod = 30 * sim.Minute
	// periodsToSuspect is how many periods pass until a loop has restored a value or replaced an object.
	periodsToSuspect = 2
	// maxIdlePeriods ends a run in which such writes go on, but never recur.
	maxIdlePeriods = 12
	// maxIdleEvents bounds the CPU time that an operator which polls costs by default, to about 20 seconds.
	maxIdleEvents = 300_000
)

// idle leaves the cluster alone for long enough that a slow loop shows, and that the operator's backoff is over. It
// reports whether the run goes on without a violation.
func (c *clusterRun) idle() (bool, error) {
	w, checker := c.world, c.checker
	begin, events, violations := w.Now(), w.Events(), len(w.Judge.Outcome.Violations)
	period := cmp.Or(c.plan.Rules.MaxPeriod, defaultMaxPeriod)
	window := periodsToSuspect*period + kube.QuietPeriod
	needed, limit := begin.Add(window), begin.Add(max(maxIdlePeriods*period, maxWaits*longestWait))
	if checker.HasManagedObjects() {
		c.trace(fmt.Sprintf("the cluster is left alone, to see loops with a period of up to %s", display.Time(period)))
	} else {
		needed = begin
	}
	checker.ForgetSteps() // The probe has provoked them.
	err := c.advanceUntil(func() bool {
		now := w.Now()
		if now.Sub(begin)%kube.QuietPeriod != 0 { // The questions below cost more than an idle second.
			return false
		}
		isCostly := c.plan.Rules.MaxPeriod == 0 && w.Events()-events > maxIdleEvents
		isPending := checker.MayLoopSlowly(now, window) || checker.MayYetFinish(now) && !c.waitsInVain()
		return len(w.Judge.Outcome.Violations) > violations || now >= limit || (now >= needed || isCostly) && !isPending ||
			c.hasGivenUp()
	})
	if needed > begin {
		w.Judge.Outcome.Tried.Period = max(kube.QuietPeriod, min(period, w.Now().Sub(begin)/periodsToSuspect))
	}
	return err == nil && w.Judge.Running() && len(w.Judge.Outcome.Violations) == violations, err
}

// hasGivenUp reports whether the operator has left work undone beyond its backoff, so that waiting longer is of no use.
func (c *clusterRun) hasGivenUp() bool {
	s := c.checker.Unreconciled(c.world.Now())
	return s != nil && s.Doubt == "" && !c.checker.MayYetFinish(c.world.Now()) &&
		(c.world.Judge.Outcome.Undecided == "" || s.HasControl)
}

// seeksLateViolation reports whether the run looks for any violation, or for one that may show only while it idles.
// Shrinking and explaining the others need not wait.
func (c *clusterRun) seeksLateViolation() bool {
	late := []string{kube.Converges, kube.EndsReady, kube.NoLastingFailure, kube.EndsAsIfFresh}
	return c.plan.CollectAll || c.plan.Target.IsZero() || slices.Contains(late, c.plan.Target.Kind)
}
