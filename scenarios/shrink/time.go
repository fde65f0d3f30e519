package shrink

import (
	"slices"

	"gyre/checker"
	"gyre/internal/harness"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// shrinkSettle lets the settle phase start right after the last directive, and makes it as short as possible.
func (s *shrinker) shrinkSettle() {
	s.shrinkSettleDelay()
	// A user's check cannot say that a run is too short. A rule about the end would fail in any run that ends at once.
	isViolated := func(c checker.Check) bool { return c.Name == s.options.Bucket.Property }
	if slices.ContainsFunc(s.runOptions.Checks, isViolated) {
		return
	}
	for _, d := range harness.Spans() {
		if d > 0 && d < s.Best.Settle && s.Try(func(p *plan.Plan) { p.Settle = d }) {
			return
		}
	}
	s.Round(func(p *plan.Plan) *sim.Duration { return &p.Settle }, harness.Roundings)
}

// shrinkSettleDelay tries to start the settle phase (the fault-free end of a run) right after the last directive, or
// else after a shorter and rounder delay. s.Try keeps a change if the scenario still fails.
func (s *shrinker) shrinkSettleDelay() {
	if s.Best.SettleAt == 0 || s.Try(func(p *plan.Plan) { p.SettleAt = 0 }) {
		return
	}
	last := sim.Time(0)
	if n := len(s.Best.Steps); n > 0 {
		last = s.Best.Steps[n-1].At
	}
	wait := s.Best.SettleAt.Sub(last)
	for _, d := range append(harness.Spans(), harness.Roundings(wait)...) {
		if d < wait && s.Try(func(p *plan.Plan) { p.SettleAt = last.Add(d) }) {
			return
		}
	}
}

// shrinkTimes makes the timeline shorter and rounder. The settle phase moves along.
func (s *shrinker) shrinkTimes() {
	s.Times(func(p *plan.Plan, by sim.Duration) {
		if p.SettleAt > 0 {
			p.SettleAt = max(0, p.SettleAt.Add(-by))
		}
	})
}
