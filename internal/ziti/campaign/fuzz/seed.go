package fuzz

import (
	"cmp"
	"context"
	"slices"

	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/small"
	"gyre/internal/zitibase/steering"
	"gyre/internal/zitibase/survey"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// An algorithmRun is the run of one seed's scenario with one algorithm.
type algorithmRun struct {
	algorithm  int // its index in Config.Algorithms
	outcome    *play.Outcome
	violations []attribution.Violation
	coverage   survey.Coverage
	shared     int        // violations that were ignored, see Config.Holds
	isUnknown  bool       // some property has no verdict
	limit      *sim.Limit // one that has ended the run for no known reason
	repeated   bool
	diverged   string

	doubted    []string // the properties that judge.Unconfirmed excuses
	unresolved []string // why a comparison of one of its violations had no result
	judge.SecondOpinion

	// further has the runs of other scenarios that its evaluation has made. Their violations are extras.
	further            []*algorithmRun
	refutation         string // for one of those, why the steps that its scenario lacks excuse nothing
	isExcuseUnresolved bool
}

// The values of Violation.Extra for further runs.
const (
	longer  = "longer"  // it has more time to settle
	reduced = "reduced" // it lacks the steps whose excuse is refuted
)

// withFurther returns some runs, each followed by its further runs.
func withFurther(runs ...*algorithmRun) (all []*algorithmRun) {
	for _, run := range runs {
		all = append(append(all, run), run.further...)
	}
	return all
}

// A seedResult holds the scenario of a seed and its run with each algorithm that does not skip it.
type seedResult struct {
	seed sim.Seed
	plan *plan.Plan
	runs []*algorithmRun

	extras       []*algorithmRun
	small        small.Coverage
	drills       int
	failedDrills []failedDrill
}

// runSeed generates the scenario of a seed and runs it with each algorithm. Workers call it concurrently.
func (c *Config) runSeed(seed sim.Seed, mutationPool pool) (seedResult, error) {
	result := seedResult{seed: seed, plan: c.planFor(seed, mutationPool)}
	for i, a := range c.Algorithms {
		if c.skips(a, result.plan) {
			continue
		}
		run, err := c.runAlgorithm(result.plan, a, seed)
		if err != nil {
			return result, err
		}
		run.algorithm = i
		result.runs = append(result.runs, run)
	}
	if err := c.runSmall(&result); err != nil || !c.hasExtras() {
		return result, err
	}
	err := c.runExtras(&result)
	return result, err
}

// record sums up the runs of a seed for the journal, apart from their coverage.
func (r *seedResult) record() seedRecord {
	record := seedRecord{Seed: r.seed, Plays: len(r.runs)}
	for _, run := range r.runs {
		record.addStatistics(run)
	}
	var extra seedRecord
	for _, run := range r.extras {
		extra.addStatistics(run)
	}
	for _, run := range withFurther(slices.Concat(r.runs, r.extras)...) {
		record.Violations = append(record.Violations, run.violations...)
		for _, why := range run.unresolved {
			record.Uncompared = append(record.Uncompared, run.outcome.Algorithm.Name+", "+why)
		}
	}
	record.Limits = append(record.Limits, extra.Limits...)
	record.Extras, record.Drills, record.FailedDrills = len(r.extras)-r.small.Runs, r.drills, r.failedDrills
	record.Small = r.small
	return record
}

// addStatistics adds the counts of one run to the record of its seed.
func (r *seedRecord) addStatistics(run *algorithmRun) {
	o := run.outcome
	r.Events += o.Events
	r.Virtual += o.Virtual
	r.Shared += run.shared
	if run.repeated {
		r.Twice++
	}
	if run.Confirmed {
		r.Porcupine++
	}
	if run.isExcuseUnresolved {
		r.Unresolved++
	}
	if run.isUnknown {
		r.Unknown++
	}
	if len(o.Skipped) > 0 {
		r.Skipped++
	}
	if run.limit != nil {
		r.Limits = append(r.Limits, o.Algorithm.Name+", "+run.limit.Error())
	}
}

// hasVerdict reports whether one of the seed's runs has violated a property or decided all of them.
func (r *seedRecord) hasVerdict() bool { return r.Unknown < r.Plays || len(r.Violations) > 0 }

// runAlgorithm runs scenario p with one algorithm (a modeled release), and returns the coverage that the run reached
// and its violations with their causes. With Config.Twice, a sample of the runs is repeated to check determinism.
func (c *Config) runAlgorithm(p *plan.Plan, a model.Algorithm, seed sim.Seed) (*algorithmRun, error) {
	rng := seed.Stream("twice/" + a.Name)
	run := &algorithmRun{repeated: c.Twice && rng.Chance(1, recheckEvery)}
	options := play.Options{
		Algorithm: a, Events: c.Events,
		// For speed, use the lightweight raft and skip idle heartbeats.
		Lean: true, Hush: true,
		// Hashing all events into a digest is slow. Do it at once only to compare the run with its repetition, and later
		// only for a failure that is saved.
		NoDigest: !run.repeated,
	}
	steering.Of(&options).LateDigest, steering.Of(&options).NoComparison = c.Corpus != "", c.onlyRates
	coverageObserver := survey.NewScout(p)
	watched := options
	watched.Observers = []sim.Observer[model.Msg]{coverageObserver}
	// A seed that has begun is always finished.
	d, err := c.policy().Judge(context.Background(), c.caseOf(p, watched))
	if err != nil {
		return nil, err
	}
	run.coverage = coverageObserver.Seen
	run.addDecision(d)
	if run.repeated {
		run.diverged = c.repeatRun(run.outcome, options)
		for _, r := range withFurther(run) {
			r.outcome.Digest = 0 // A run without the shortcuts has another digest, so this one must not be saved.
		}
	}
	return run, nil
}

// policy returns the policy of the search.
func (c *Config) policy() judge.Policy {
	return judge.Policy{Use: judge.Search, IsGenerated: c.Scenario == nil, ScenarioOnly: c.onlyRates}
}

func (c *Config) caseOf(p *plan.Plan, options play.Options) judge.Case {
	return judge.Case{Plan: p, Options: options, Run: c.runTrial, Holds: c.Holds, Base: c.Base}
}

// addDecision stores d in run.
func (run *algorithmRun) addDecision(d *judge.Decision) {
	run.addRulings(d)
	for _, open := range d.Open {
		run.isExcuseUnresolved = run.isExcuseUnresolved || open.IsExperiment
		run.isUnknown = run.isUnknown || !open.IsExperiment
		if open.Excuse == "" {
			run.limit = cmp.Or(run.limit, open.Limit)
		}
		if open.Excuse == "" && open.Why != "" {
			run.unresolved = append(run.unresolved, open.Why)
		}
	}
	for _, other := range d.Runs()[1:] {
		further, kind := new(algorithmRun), longer
		if other.Refutation != nil {
			further.refutation, kind = other.Refutation.Text, reduced
		}
		further.addRulings(other)
		for i := range further.violations {
			further.violations[i].Extra = kind
		}
		run.further = append(run.further, further)
	}
}

// addRulings stores the violations of a run, with their causes.
func (run *algorithmRun) addRulings(d *judge.Decision) {
	run.outcome, run.SecondOpinion = d.Outcome, d.SecondOpinion
	if d.Err != nil {
		run.unresolved = append(run.unresolved, d.Err.Error())
	}
	for _, r := range d.Rulings {
		if r.IsUndecided() {
			continue
		}
		if !r.IsReported() {
			run.shared++
			continue
		}
		run.violations = append(run.violations, r.Violation) // Package campaign counts the excused ones as known.
		if r.Rule.Name == judge.Unconfirmed && !slices.Contains(run.doubted, r.Property) {
			run.doubted = append(run.doubted, r.Property)
		}
	}
}

// runTrial makes a rerun within the campaign's limit of events, unless it has a limit of its own.
func (c *Config) runTrial(p *plan.Plan, o play.Options) (*play.Outcome, error) {
	o.Events = cmp.Or(o.Events, c.Events)
	return c.runPlan(p, o)
}

// repeatRun repeats a run with etcd's raft in place of the lean one, which checks both determinism and that the
// two implementations agree. If more runs are needed to locate a difference, they alternate. It returns "" if the
// runs match.
func (c *Config) repeatRun(first *play.Outcome, o play.Options) string {
	return CheckDeterminism(first, func(watch sim.Observer[model.Msg]) (*play.Outcome, error) {
		o.Lean, o.Observers = !o.Lean, nil
		if watch != nil {
			o.Observers = []sim.Observer[model.Msg]{watch}
		}
		return c.runPlan(first.Plan, o)
	})
}
