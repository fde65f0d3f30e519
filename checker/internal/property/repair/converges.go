// Package repair has the properties which say that terminators become right, and services reachable, in time. Their
// deadlines are rows of the table in package liveness.
package repair

import (
	"slices"

	"gyre/checker/internal/liveness"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/sim"
)

// Converges returns the property converges for one run.
func Converges() property.Property { return new(converges) }

// converges is the liveness property that the cluster reaches the desired set within the bound after the last
// outside event, and each terminator within the bound after the last one that reaches it.
type converges struct{}

func (converges) Name() string { return "converges" }

// Verdict reports a missed deadline or a livelock, which proves that the cluster would never converge. Otherwise the
// Verdict is unknown for as long as something is owed.
func (x converges) Verdict(r *property.Run, e *property.End) verdict.Verdict {
	open := r.Deadlines.Open(x.Name(), r.Now(), false)
	owed := r.StillOwed(open)
	wrong := slices.DeleteFunc(slices.Clone(owed), func(l liveness.Lapse) bool {
		return l.Place == property.NoPlace || !r.RouterConnected(l.Place)
	})
	if r.Lasso.Found() && r.History.RightAfterStep == sim.Never && e.CheckedPlaces > 0 {
		return describeLivelock(r, wrong)
	}
	if miss, ok := r.MissedDeadline(e, x.Name(), open); ok {
		return describeMiss(r, e, miss, wrong)
	}
	if v, done := r.TrivialVerdict(e); done {
		return v
	}
	if !r.WasRight() {
		return r.OpenVerdict(e, wrong, "the terminators are not right yet: "+r.Join(wrong, (*property.Run).DescribeLapse))
	}
	for i, l := range owed {
		if l.Excuse == nil && l.Limit == liveness.Reaction && !r.IsRoutine(e, owed[i:i+1]) {
			return r.TooShortVerdict(e, r.DescribeLapse(&l))
		}
	}
	return describeConvergence(r)
}
