package samecause

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
	"gyre/sim"
)

// This file keeps other failures out of a shrunk scenario. One that has them tells two stories, and still fails once
// its own bug is fixed.

// shrinkToOneBug is shrink.Plan with the further condition keeps. No step of it brings in a documented bug.
func (s *Shrinker) shrinkToOneBug(
	p *plan.Plan, o shrink.Options, keeps func(*play.Outcome) bool,
) (*plan.Plan, shrink.Stats, error) {
	type candidate struct {
		run  *play.Outcome
		bugs []string
	}
	var best, last candidate
	further, progress := o.Keep, o.Progress
	o.Keep = func(run *play.Outcome) bool {
		if !keeps(run) {
			return false
		}
		c := candidate{run: run}
		if run.Fault == nil && len(run.Violated()) > 1 {
			c.bugs = attribution.Bugs(run, s.Case.Run)
		}
		isNew := func(bug string) bool { return bug != s.Ruling.Bug && !slices.Contains(best.bugs, bug) }
		if best.run == nil {
			best = c
		}
		last = c
		return !slices.ContainsFunc(c.bugs, isNew) && (further == nil || further(run))
	}
	o.Progress = func(tried, kept int, p *plan.Plan) {
		best = last
		if progress != nil {
			progress(tried, kept, p)
		}
	}
	small, stats, err := shrink.Plan(p, o)
	if err == nil && stats.Complete && o.Holds.Name == "" {
		small = s.endBeforeWorse(small, best.run, o)
	}
	return small, stats, err
}

// endBeforeWorse ends the scenario p right after its violation, if a more telling one, such as a spin, follows in its
// run. Otherwise it returns p.
func (s *Shrinker) endBeforeWorse(p *plan.Plan, run *play.Outcome, o shrink.Options) *plan.Plan {
	const step = 100 * sim.Millisecond
	hasWorse := func(run *play.Outcome) bool {
		return slices.ContainsFunc(run.Violated(), func(property string) bool {
			return verdict.About(property).Rank < verdict.About(o.Bucket.Property).Rank
		})
	}
	if run.Fault != nil || !hasWorse(run) {
		return p
	}
	shorter := p.Clone()
	shorter.Settle = (run.Report.Verdict(o.Bucket.Property).At.Sub(p.SettleStart())/step + 1) * step
	if shorter.Settle <= 0 || shorter.Settle >= p.Settle {
		return p
	}
	o.Options.Seed, o.Options.Set, o.Options.Settle = nil, nil, 0 // The scenario has them.
	run, err := s.Case.Run(shorter, o.Options)
	if err != nil || hasWorse(run) || !play.Reproduces(run, o.Bucket) || !o.Keep(run) {
		return p
	}
	return shorter
}
