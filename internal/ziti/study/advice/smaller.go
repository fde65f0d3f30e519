package advice

import (
	"fmt"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/deciding"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file finds the advice on a large failure in a smaller scenario, and checks it in the whole one.

// A scenario is scaled down only if it has more than fewParts routers or terminators, or more than fewSteps. In a small
// one, each part is likely to matter for the advice.
const fewParts = 4

// withTwoRouters comes first, since with one router any upgrade interrupts every service. The advice takes as long as
// some ten failing runs, so that size is taken only if its run has at most twoRoutersEvents.
var withTwoRouters = size{2, 1, 2}

const twoRoutersEvents = quickEvents / 16

// sizes are tried in this order. The later ones are for failures that need many of one kind.
var sizes = []size{
	withTwoRouters, {1, 1, 2}, {2, 2, 5}, {3, 3, 10}, {1, 1, 0}, {3, 3, 0},
	{1, 10, 10}, {10, 1, 10}, {1, 100, 10}, {10, 10, 10}, {1, 0, 10}, {0, 1, 10},
}

// DescribeSmaller returns words for the scenario of Advice.Smaller, or "" if there is none.
func (a Advice) DescribeSmaller() string {
	if a.Smaller == nil {
		return ""
	}
	p := a.Smaller.Plan
	return fmt.Sprintf("a smaller failing scenario: %s, %s, %s", cli.Plural(p.Routers, "router"),
		cli.Plural(len(a.Smaller.Names.Services)-1, "service"), cli.Plural(len(p.Steps), "step"))
}

// smallerRun returns a run of a smaller scenario that fails like f, or nil. The search for it gets a quarter of the
// budget that is left.
func (a *Adviser) smallerRun(f Failure) *play.Outcome {
	if max(a.Plan.Routers, terminatorsIn(a.Plan)) <= fewParts && len(a.Plan.Steps) <= fewSteps {
		return nil
	}
	own := f.Explain(f.Property).Report.Verdict(f.Property)
	tried, end := map[string]bool{}, a.spent+a.left()/4
	for _, to := range sizes {
		text := scaledDown(a.Plan, own, to).String()
		scaled, err := plan.Parse(a.Plan.Name, text)
		if err != nil || tried[text] || !isMuchSmaller(scaled, a.Plan) || to == withTwoRouters && a.Plan.Routers < 2 {
			continue
		}
		limit := a.Events
		if to == withTwoRouters {
			limit = twoRoutersEvents
		}
		tried[text] = true
		for seed := f.Seed; seed != f.Seed+fewSeeds && a.spent < end; seed++ {
			o := a.runScaled(f, scaled, seed, limit)
			if o == nil {
				break
			}
			if f.isLike(o, own) {
				return o.Explain(f.Property).Outcome
			}
		}
	}
	return nil
}

// isMuchSmaller reports whether p has at most half of the routers, the terminators or the steps of another scenario.
func isMuchSmaller(p, than *plan.Plan) bool {
	isHalved := func(n, of int) bool { return of > 0 && 2*n <= of }
	return isHalved(p.Routers, than.Routers) || isHalved(terminatorsIn(p), terminatorsIn(than)) ||
		len(than.Steps) > fewSteps && isHalved(len(p.Steps), len(than.Steps))
}

// runScaled returns the run of a smaller scenario in the version of f, or nil if that has no verdict.
func (a *Adviser) runScaled(f Failure, p *plan.Plan, seed sim.Seed, limit uint64) *play.Outcome {
	p = p.Clone()
	p.Seed = seed
	o, err := a.runner().Run(p, play.Options{
		Algorithm: f.Algorithm, Set: p.SettingsFor(f.Version, f.Set...), Focus: a.Focus, Seed: &seed,
		Events: limit, NoDigest: true, Lean: true, Hush: true,
	})
	if err != nil || o.Fault != nil || o.Limit != nil {
		return nil
	}
	return o
}

// isLike reports whether a run has the failure, with the kind of evidence and the class of causes of its verdict own.
func (f Failure) isLike(o *play.Outcome, own verdict.Verdict) bool {
	v := o.Report.Verdict(f.Property)
	return v.Status == verdict.Violated && v.Rung == own.Rung && v.Early == own.Early && v.Going == own.Going &&
		o.Explain(f.Property).Report.Verdict(f.Property).Class == own.Class
}

// adviseOnSmaller is Advise with the trials made in the scenario of a smaller run. ok is false if the fix that cures
// that run leaves the failure of the whole scenario, which therefore has another cause.
func (a *Adviser) adviseOnSmaller(whole *search, run *play.Outcome) (advice Advice, ok bool) {
	small := &Adviser{
		Plan: run.Plan, FirstSeed: a.FirstSeed, Focus: a.Focus, Events: a.Events, Trials: a.Trials, parent: a,
	}
	a.reserved = quickEvents / 10 // One trial of the whole scenario could otherwise use up all that is left.
	defer func() { a.reserved = 0 }()

	s := &search{Adviser: small, failure: whole.failure, version: whole.version, whole: whole}
	s.failure.Outcome = run
	names, err := s.diagnose()
	if s.withFixes(s.failingSetup(), names).isFreeOf(s.isFailure) && whole.failsWithFixes(names) {
		return Advice{}, false
	}
	advice = s.advise(names, err)
	advice.Smaller = run
	return advice, true
}

// failsWithFixes reports whether the failing run still shows its failure without some bugs, which have switches.
func (s *search) failsWithFixes(bugs []string) bool {
	in := s.failingSetup()
	in.algorithm, _ = deciding.WithFixes(in.algorithm, bugs...)
	e := s.run(in, s.failure.Seed)
	return e != nil && e.Outcome.Breaks(s.failure.Property) && s.isFailure(e.Outcome.Report.Verdict(s.failure.Property))
}

// standsInWhole reports whether a version that has passed a smaller scenario can be advised for the whole one, which it
// tries with the seed of the failure. Once a version has failed there, the others have to pass.
func (s *search) standsInWhole(r route, version string) bool {
	if s.whole == nil {
		return true
	}
	in, isProblem := r.setup(s.whole, version), r.isProblem(s)
	own := s.whole.try(in, s.whole.failure.Seed)
	for _, known := range s.whole.resultsBySeed(in) {
		isViolation := func(v verdict.Verdict) bool { return v.Status == verdict.Violated && isProblem(v) }
		if i := slices.IndexFunc(known.problems, isViolation); i >= 0 {
			if s.refuted == "" {
				s.refuted = plain(version) + " passes a smaller scenario, but violates " + known.problems[i].Property +
					" in this one"
			}
			return false
		}
	}
	return s.refuted == "" || own.isFreeOf(isProblem)
}

// describeSeeds says with how many seeds a version has passed, and in which scenario.
func (s *search) describeSeeds(r route, version string) string {
	seeds := cli.Plural(len(s.resultsOf(r.setup(s, version))), "seed")
	if s.whole == nil {
		return seeds
	}
	passed := 0
	for _, known := range s.whole.resultsBySeed(r.setup(s.whole, version)) {
		if known.isFreeOf(r.isProblem(s)) {
			passed++
		}
	}
	if passed == 0 {
		return seeds + " of a smaller scenario (this one has no result)"
	}
	return fmt.Sprintf("%s of a smaller scenario and %d of this one", seeds, passed)
}

// scenarioWords names the scenario in which the versions are tried.
func (s *search) scenarioWords() string {
	if s.whole != nil {
		return "a smaller scenario"
	}
	return "this scenario"
}
