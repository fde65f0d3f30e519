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
// tolerated. A check that exceeds the sum oscillates, even if it holds by its deadline.
const (
	relapsesPerEvent = 2
	defaultRelapses  = 10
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
)

// relapseCount is what a run has seen of the relapses of one check.
type relapseCount struct {
	held        bool
	count       int
	first, last sim.Time
	reported    string // the text of the last error that was reported
}

// countRelapse takes the result of the i-th Eventually check, and reports whether the run continues.
func (r *runner[M]) countRelapse(i int, err error) bool {
	c, now := &r.relapses[i], r.bed.Now()
	held := c.held
	c.held = err == nil
	// A host that resumes works off its whole backlog in one instant, which counts once.
	if err == nil || !held || now == c.last || r.pastDeadline || r.plan.hasFaultAt(now) {
		return true
	}
	c.count, c.first, c.last = c.count+1, cmp.Or(c.first, now), now
	allowed := cmp.Or(r.config.Relapses, defaultRelapses)
	explained := relapsesPerEvent * r.outsideEvents()
	if c.count-explained <= allowed || c.reported != "" && c.reported == err.Error() {
		return true
	}
	c.reported = err.Error()
	v := violation{
		property: r.bed.eventually[i].name, rung: evidence.Closure.String(), class: relapse,
		relapseMode: max(r.relapseMode, reportAtOnce),
	}
	remark := fmt.Sprintf(": oscillation: the check passed and failed again %d times from %s to %s; "+
		"starts, faults and operations explain %d, and Config.Relapses allows %d more",
		c.count, display.Time(c.first), display.Time(now), explained, allowed)
	if r.relapseMode != reportAtEnd {
		return r.violate(v, err, remark)
	}
	r.oscillations = append(r.oscillations, func() bool { return r.violate(v, err, remark) })
	return true
}

// outsideEvents returns the number of hosts, and of the faults and operations so far.
func (r *runner[M]) outsideEvents() int {
	faults, calls := 0, 0
	for i := range r.plan.Steps {
		if _, isFault := classOf(&r.plan.Steps[i]); isFault && r.plan.Steps[i].At <= r.bed.Now() {
			faults++
		}
	}
	for _, h := range r.bed.histories {
		calls += len(h.calls)
	}
	// One operation may show in all three counts.
	return len(r.bed.hosts) + faults + max(r.bed.operations, r.bed.commands, calls)
}

// hasFaultAt reports whether a fault is in force at a time, or messages that it has delayed are still under way.
func (p *Plan) hasFaultAt(now sim.Time) bool {
	return slices.ContainsFunc(p.Steps, func(d directive) bool {
		_, isFault := classOf(&d)
		isInstant := isLoss(&d) || isCrashPoint(&d) || d.Verb == "break" || d.Verb == "half-open"
		if !isFault || isInstant || now < d.At {
			return false
		}
		end := d.At.Add(d.For)
		if d.For == 0 {
			end = p.end()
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
