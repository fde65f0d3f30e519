package runreport

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A harm says how bad a violation is for those who use the cluster, from the scenario's first step on.
type harm int

const (
	beforeFirstStep harm = iota
	briefFlap            // a terminator was deleted without need, and came back
	wrongState           // terminators or requests are wrong, whether or not clients notice
	outageThatEnds       // or a spin of longSpin or more
	lastingOutage        // or a spin that does not end
)

// longSpin is the length from which a spin counts as an outage. It is also how much longer than a spin an outage must
// be to come first, since the spin may be its cause.
const longSpin = sim.Minute

// firstStep returns the time of a scenario's first step, or 0 if it has none.
func firstStep(p *plan.Plan) sim.Time {
	if p == nil || len(p.Steps) == 0 {
		return 0
	}
	return p.Steps[0].At
}

// harmOf returns the harm of a violation from a time on, and for outageThatEnds a weight that grows with its length.
func harmOf(v verdict.Verdict, from sim.Time) (harm, sim.Duration) {
	length := v.Length - max(0, from.Sub(v.At))
	switch isSpin := v.Property == "no-spin" && v.Length > 0; {
	case v.Early:
		return beforeFirstStep, 0
	case v.Going:
		return lastingOutage, 0
	case v.Property == "reachable":
		return outageThatEnds, length
	case isSpin && length >= longSpin:
		return outageThatEnds, length + longSpin
	case isSpin, v.Property == "stays-converged", v.Property == play.Linearizable, isLateRequest(v):
		return briefFlap, 0
	}
	return wrongState, 0
}

// sortByHarm puts the violation of mainProperty first, and then the most harmful.
func sortByHarm(violations []verdict.Verdict, mainProperty string, from sim.Time) {
	key := func(v verdict.Verdict) []int64 {
		if v.Property == mainProperty {
			return nil
		}
		h, weight := harmOf(v, from)
		return []int64{-int64(h), -int64(weight), int64(rank(v))}
	}
	slices.SortStableFunc(violations, func(a, b verdict.Verdict) int { return slices.Compare(key(a), key(b)) })
}

// rank orders violations of equal harm. Requests that come late are no storm, but a sign that the system has not
// converged.
func rank(v verdict.Verdict) int {
	if isLateRequest(v) {
		return 2*verdict.About("converges").Rank + 1
	}
	return 2 * verdict.About(v.Property).Rank
}

func isLateRequest(v verdict.Verdict) bool {
	return v.Property == "no-storm" && v.Rung == verdict.Deadline
}
