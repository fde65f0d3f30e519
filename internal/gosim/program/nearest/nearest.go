// Package nearest finds the passing run that is nearest to a failing run of a scenario.
//
// It first finds the fault that decides: the last one without which the run passes. Then it bisects that fault's
// length, size and time, until it has two plans that differ by a millisecond, of which one passes and the other fails.
// Runs are chaotic, so nothing is inferred from one value about another. Whatever a [Result] says, a run has shown.
package nearest

import (
	"slices"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/scenario"
)

// A Search looks for the nearest run in which the plan passes.
type Search struct {
	Plan      *scenario.Plan
	Violation *expect.Violation // of the plan's run
	Run       func(p *scenario.Plan) (*expect.Outcome, error)
	// Over reports whether no further run may begin. The result is then less close.
	Over func() bool
	// Thorough asks for each way in which the fault can be changed to pass, and not only for the first.
	Thorough bool
}

// A Result is what a search has seen.
type Result struct {
	// Passing violates nothing and has a verdict. It is nil if no such plan was found.
	Passing *scenario.Plan
	// Failing is the plan nearest to Passing that has the symptom of the violation. It may be the search's own.
	Failing *scenario.Plan
	// Condition says how Passing differs from the search's plan, as in "It passes if the cut lasts 731ms".
	Condition string
	// Contrast introduces what happens in Passing and not in Failing, as in "That run first differs here".
	Contrast string

	Fault        int   // the index of the deciding fault among the plan's steps, or -1
	Spare        []int // the indexes of the faults without which the very same violation occurs
	NeedsNoFault bool  // the symptom also shows without any fault of the plan
}

// A verdict is how a run compares with the failing one.
type verdict int

const (
	inconclusive verdict = iota // it has no verdict, or only other violations
	passes
	fails // with the same symptom
)

// A trial is a plan with the verdict of its run.
type trial struct {
	plan      *scenario.Plan
	verdict   verdict
	violation *expect.Violation // if it fails
}

// Find runs the search.
func (s *Search) Find() Result {
	r := Result{Fault: -1}
	faults := faultsOf(s.Plan)
	kept, with, without := s.shortestPrefix(faults)
	if with.verdict == fails && s.isSame(with.violation) {
		r.Spare = slices.Clone(faults[kept:])
	}
	if kept == 0 {
		s.findWithoutFaults(&r, with)
		return r
	}
	first := len(faultsOf(without.plan)) // the first fault that the passing plan lacks
	w := wording{plan: s.Plan, fault: faults[first]}
	r.Passing, r.Failing = without.plan, s.Plan
	r.Condition, r.Contrast = w.removal(len(faults) - first - 1)
	if with.verdict != fails || first != kept-1 { // It is not known which of the faults that it lacks matters.
		return r
	}
	r.Fault, r.Failing = faults[first], with.plan
	if limits := s.findLimits(with, r.Fault); len(limits) > 0 {
		w.dropped = len(faults) - kept
		r.Passing, r.Failing = limits[0].passing.plan, limits[0].failing.plan
		r.Condition, r.Contrast = w.limits(limits)
	}
	r.Spare = append(r.Spare, s.spareAmong(with.plan, faults[:first])...)
	return r
}

// faultsOf returns the indexes of the steps that begin a fault.
func faultsOf(p *scenario.Plan) (indexes []int) {
	for i, d := range p.Steps {
		if scenario.IsFault(d.Verb) || d.Verb == "upgrade" {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

func (s *Search) asWritten() trial { return trial{s.Plan, fails, s.Violation} }

// isSame reports whether v is the very violation that is being explained, and not only one with its symptom.
func (s *Search) isSame(v *expect.Violation) bool {
	return v.Host == s.Violation.Host && v.Text == s.Violation.Text
}

// shortestPrefix returns a number of faults, counted from the first, with which the plan does not pass, although it
// does with one less. It also returns these two trials. The number is 0 if the plan does not pass without any.
//
// Dropping faults from the end leaves the run as it was until then. Dropping an early one would change all that follows
// it, and so could make the run pass by chance.
func (s *Search) shortestPrefix(faults []int) (kept int, with, without trial) {
	kept, with = len(faults), s.asWritten()
	passing := -1
	try := func(n int) {
		if n <= passing || n >= kept || s.Over() {
			return
		}
		if t := s.try(drop(s.Plan, faults[n:])); t.verdict == passes {
			passing, without = n, t
		} else {
			kept, with = n, t
		}
	}
	// The last fault before the violation is the likeliest.
	earlier := slices.IndexFunc(faults, func(i int) bool { return s.Plan.Steps[i].At > s.Violation.At })
	try(earlier)
	try(kept - 1)
	try(0)
	for kept-passing > 1 && !s.Over() {
		try((passing + kept) / 2)
	}
	if passing < 0 && kept > 0 { // The search was ended before any run had passed.
		return 0, trial{}, without
	}
	return kept, with, without
}

// findWithoutFaults completes the result for a plan that does not pass even without its timed faults, as in trial t.
func (s *Search) findWithoutFaults(r *Result, t trial) {
	if len(s.Plan.Without) > 0 && t.plan != nil {
		up := t.plan.Clone()
		up.Without = nil
		before := t
		t = s.try(up)
		if t.verdict == passes && before.verdict == fails {
			r.Passing, r.Failing = t.plan, before.plan
			r.Condition, r.Contrast = wording{plan: s.Plan, dropped: len(faultsOf(s.Plan))}.comingBack()
		}
	}
	r.NeedsNoFault = t.verdict == fails
}

// spareAmong returns those of the latest faults of p without which the very same violation occurs.
func (s *Search) spareAmong(p *scenario.Plan, faults []int) (spare []int) {
	const most = 6
	for _, i := range faults[max(0, len(faults)-most):] {
		if t := s.try(drop(p, []int{i})); t.verdict == fails && s.isSame(t.violation) {
			spare = append(spare, i)
		}
	}
	return spare
}

// drop returns a copy of p without the steps that have the given indexes, which ascend.
func drop(p *scenario.Plan, indexes []int) *scenario.Plan {
	p = p.Clone()
	for _, i := range slices.Backward(indexes) {
		p.Steps = slices.Delete(p.Steps, i, i+1)
	}
	return p
}

// try runs a variant of the plan. A run ends some time after its last fault, so a variant may not fail only because it
// is over before the violation is due. It then gets the time that it lacks, and the trial has that longer plan. For
// liveness that would move the deadline, which is the violation itself. The deadline for recovery is far beyond the
// time to settle, though, and without that time the clients of a file of requests would end their rounds early.
func (s *Search) try(p *scenario.Plan) trial {
	t, o := s.runOnce(p)
	lacking := s.Plan.End().Sub(p.End()) + s.Plan.TimeToSettle() - p.TimeToSettle()
	if t.verdict == fails || o == nil || lacking <= 0 || int64(o.Virtual) > int64(s.Violation.At) ||
		p.IsLiveness(s.Violation.Property) && s.Violation.Property != requests.Recovers || p.HasCluster() {
		return t
	}
	p = p.Clone()
	p.Settle += lacking
	t, _ = s.runOnce(p)
	return t
}

func (s *Search) runOnce(p *scenario.Plan) (trial, *expect.Outcome) {
	t := trial{plan: p}
	if s.Over() {
		return t, nil
	}
	o, err := s.Run(p)
	if err != nil {
		return t, nil
	}
	t.violation = o.ViolationWith(s.Violation.Cause)
	if t.violation != nil {
		t.verdict = fails
	} else if Passes(o) {
		t.verdict = passes
	}
	return t, o
}

// Passes reports whether a run has gone to its end, has checked all that its scenario expects, and violates nothing.
func Passes(o *expect.Outcome) bool { return o.Violation == nil && o.Unknown() == "" && !o.CutShort }
