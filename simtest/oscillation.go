package simtest

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/harness/evidence"
	"gyre/internal/display"
	"gyre/sim"
)

// A relapse is a change of an Eventually check from true to false. A fault explains every relapse while it is in force.
// Beyond that, each host's start, each fault and each operation explains relapsesPerEvent, and Config.Relapses more are
// tolerated. A check that exceeds the sum oscillates, even if it holds by its deadline. So that unrelated faults and
// operations explain nothing, omitUnrelated repeats a suspect run without them.
const (
	relapsesPerEvent = 2
	defaultRelapses  = 10
	// The checks of programs are called only once a second, so they can relapse 15 times at most by default.
	defaultRelapsesOfPrograms = 5
)

// A relapseMode says from when a run counts relapses, and when it reports an oscillation.
type relapseMode uint8

const (
	// reportAtEnd counts after the last fault. It lets a livelock or a missed deadline, which say more, come first.
	reportAtEnd relapseMode = iota
	reportAtOnce
	// countFromStart also counts between the faults, and reports at once. It needs a run of its own, because a check
	// that keeps state may rely on being first called after the last fault.
	countFromStart
	// withOmission is like countFromStart, in an experiment of omitUnrelated.
	withOmission
)

// relapseCount is what a run has seen of the relapses of one check.
type relapseCount struct {
	name        string
	held        bool
	count       int // of those outside faults
	first, last sim.Time
	reported    string // the text of the last error that was reported

	// unattributed has the times of the relapses, also during faults, whose own step has not begun an operation.
	unattributed []sim.Time
	tolerated    int // in a run without faults and operations
}

// isSuspect reports whether the check oscillates unless its relapses depend on faults or operations.
func (c *relapseCount) isSuspect() bool { return len(c.unattributed) > c.tolerated }

// onset returns when the relapses of a suspect check began: after the longest pause that enough of them follow.
func (c *relapseCount) onset() (onset sim.Time) {
	previous, longest := sim.Time(0), sim.Duration(0)
	for _, at := range c.unattributed[:len(c.unattributed)-max(c.tolerated, 0)] {
		if pause := at.Sub(previous); pause > longest {
			onset, longest = at, pause
		}
		previous = at
	}
	return onset
}

// newRelapseCounts returns an empty count for each Eventually check.
func (r *runner[M]) newRelapseCounts() (counts []relapseCount) {
	for _, c := range r.bed.eventually {
		tolerated := r.config.Relapses + relapsesPerEvent*len(r.bed.hosts)
		counts = append(counts, relapseCount{name: c.name, tolerated: tolerated})
	}
	return counts
}

// countRelapse takes the result of the i-th Eventually check, and reports whether the run continues.
func (r *runner[M]) countRelapse(i int, err error) bool {
	c, now := &r.outcome.relapses[i], r.bed.Now()
	held := c.held
	c.held = err == nil
	// A host that resumes works off its whole backlog in one instant, which counts once.
	if err == nil || !held || now == c.last || r.pastDeadline {
		return true
	}
	c.last = now
	if r.bed.operationEvent != r.bed.Events() {
		c.unattributed = append(c.unattributed, now)
	}
	if r.hasFaultAt(now) {
		return true
	}
	c.count, c.first = c.count+1, cmp.Or(c.first, now)
	allowed, explained := r.config.Relapses, relapsesPerEvent*r.outsideEvents()
	if c.count-explained <= allowed || c.reported != "" && c.reported == err.Error() {
		return true
	}
	c.reported = err.Error()
	v := violation{
		property: r.bed.eventually[i].name, rung: evidence.Closure.String(), class: relapse,
		relapseMode: max(r.relapseMode, reportAtOnce), check: i,
	}
	remark := fmt.Sprintf(": oscillation: the check passed and failed again %d times from %s to %s; "+
		"starts, faults and operations explain %d, and Config.Relapses allows %d more%s",
		c.count, display.Time(c.first), display.Time(now), explained, allowed, r.bed.omitted.remark())
	if r.relapseMode != reportAtEnd {
		return r.violate(v, err, remark)
	}
	r.oscillations = append(r.oscillations, func() bool { return r.violate(v, err, remark) })
	return true
}

// outsideEvents returns the number of hosts, and of the faults and operations so far.
func (r *runner[M]) outsideEvents() int {
	faults := 0
	for i := range r.plan.Steps {
		if _, isFault := classOf(&r.plan.Steps[i]); isFault && r.plan.Steps[i].At <= r.bed.Now() {
			faults++
		}
	}
	return len(r.bed.hosts) + faults + r.bed.operationCount()
}

// operationCount returns the number of operations so far. One of them may show in all three counts.
func (b *Bed[M]) operationCount() int { return max(b.operations, b.commands, b.callCount()) }

// callCount returns the number of calls in all histories.
func (b *Bed[M]) callCount() (calls int) {
	for _, h := range b.histories {
		calls += len(h.calls)
	}
	return calls
}

// hasFaultAt reports whether a fault is in force at a time, or messages that it has delayed are still under way.
func (r *runner[M]) hasFaultAt(now sim.Time) bool {
	return slices.ContainsFunc(r.plan.Steps, func(d directive) bool {
		_, isFault := classOf(&d)
		isInstant := isLoss(&d) || isCrashPoint(&d) || d.Verb == "break" || d.Verb == "half-open"
		if !isFault || isInstant || now < d.At {
			return false
		}
		end := d.At.Add(d.For)
		if d.For == 0 {
			end = r.faultsEnd
		}
		if d.Verb == "slow" {
			end = end.Add(d.Span)
		}
		return now <= end
	})
}

// countEarlyRelapses evaluates the Eventually checks before the faults have ended, and reports whether the run
// continues.
func (r *runner[M]) countEarlyRelapses() bool {
	for i, c := range r.bed.eventually {
		if ok, err := c.try(); ok && !r.countRelapse(i, err) {
			return false
		}
	}
	return true
}

// try evaluates a check at a time for which it need not be prepared. ok is false if it panics.
func (c check) try() (ok bool, err error) {
	defer func() { _ = recover() }()
	return true, c.holds()
}

// runBetweenFaults looks for the oscillations that happen before the last fault or operation of p.
func (s *subject[M]) runBetweenFaults(p *Plan) *outcome {
	return s.runOnce(p, runOptions[M]{
		relapseMode: countFromStart, skipsSettle: true, until: func(b *Bed[M]) bool { return len(b.eventually) == 0 },
	})
}

// addOscillations adds those of a run of runBetweenFaults to o, unless it has their symptoms already.
func (o *outcome) addOscillations(early *outcome) {
	for _, v := range early.violations {
		if v.relapseMode == countFromStart && !slices.ContainsFunc(o.violations, v.sameSymptom) {
			o.violations = append(o.violations, v)
		}
	}
}
