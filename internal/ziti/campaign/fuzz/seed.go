package fuzz

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/study/doubt"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// An algorithmRun is the run of one seed's scenario with one algorithm.
type algorithmRun struct {
	algorithm  int // its index in Config.Algorithms
	outcome    *play.Outcome
	violations []attribution.Violation
	coverage   generate.Coverage
	shared     int  // violations that were ignored, see Config.Holds
	hasGap     bool // a violation depends on a gap of the model, and so is unknown
	repeated   bool
	diverged   string

	doubted  []string // the properties that judge.Unconfirmed excuses
	judgeErr error
	secondOpinion
}

// A seedResult holds the scenario of a seed and its run with each algorithm that does not skip it.
type seedResult struct {
	seed sim.Seed
	plan *plan.Plan
	runs []*algorithmRun

	extras       []*algorithmRun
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
	var err error
	if c.hasExtras() {
		err = c.runExtras(&result)
	}
	return result, err
}

// record sums up the runs of a seed for the journal, apart from their coverage.
func (r *seedResult) record() seedRecord {
	record := seedRecord{Seed: r.seed, Plays: len(r.runs)}
	for _, run := range r.runs {
		record.addStatistics(run)
		record.Violations = append(record.Violations, run.violations...)
	}
	var extra seedRecord
	for _, run := range r.extras {
		extra.addStatistics(run)
		record.Violations = append(record.Violations, run.violations...)
	}
	record.Limits = append(record.Limits, extra.Limits...)
	record.Extras, record.Drills, record.FailedDrills = len(r.extras), r.drills, r.failedDrills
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
	if run.confirmed {
		r.Porcupine++
	}
	if run.hasGap || trial.WhyUndecided(o) != "" {
		r.Unknown++
	}
	if len(o.Skipped) > 0 {
		r.Skipped++
	}
	// Requests that multiply or never end exhaust any limit. That is the effect of a violation which has been seen.
	if o.Limit != nil && !o.Breaks("no-storm") && !o.Breaks("no-spin") {
		r.Limits = append(r.Limits, o.Algorithm.Name+", "+o.Limit.Error())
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
		NoDigest: !run.repeated, LateDigest: c.Corpus != "",
	}
	coverageObserver := generate.NewScout(p)
	watched := options
	watched.Observers = []sim.Observer[model.Msg]{coverageObserver}
	watched.Record = seed%porcupineEvery == 0 || c.Count == 1
	out, err := c.runPlan(p, watched)
	if err != nil {
		return nil, err
	}
	run.secondOpinion = askPorcupine(out)
	if run.repeated {
		run.diverged = c.repeatRun(out, options)
		out.Digest = 0 // A run without the shortcuts has another digest, so this one must not be saved.
	}

	run.coverage = coverageObserver.Seen
	c.judgeRun(run, out)
	return run, nil
}

// judgeRun stores the violations of o in run, with their causes. A seed that has begun is always finished.
func (c *Config) judgeRun(run *algorithmRun, o *play.Outcome) {
	j := judge.Judge{Use: judge.Search, Trial: c.runTrial, Holds: c.Holds, Base: c.Base, IsDoubted: doubtsOf(o)}.
		Rule(context.Background(), o, o.Violated()...)
	run.outcome, run.judgeErr = j.Outcome, j.Err
	for _, r := range j.Rulings {
		if r.Rule.Name == judge.Gap {
			run.hasGap = true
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

// doubtsOf returns a function that reports whether gyre run would leave a violation of o unknown. It never does for a
// release of the model, which claims nothing about a real version.
func doubtsOf(o *play.Outcome) func(*verdict.Verdict) bool {
	doubts := sync.OnceValue(func() []doubt.Doubt { return doubt.Violations(o, o.Algorithm.Version) })
	return func(v *verdict.Verdict) bool {
		return o.Algorithm.Version != "" && v.Status == verdict.Violated && doubt.Status(v, doubts()) == verdict.Unknown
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
