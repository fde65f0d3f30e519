// Package shrink makes a failing scenario as small as possible while it still fails in the same way.
package shrink

import (
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/harness"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// Options control the shrinking.
type Options struct {
	// Of Options, shrinking uses Algorithm, Registry, Checks, Observers and the limits. It puts Seed, Set and Settle into
	// the scenario. The observers see every run, so one that has state must be a play.Restarter.
	Options play.Options
	Bucket  verdict.Bucket // what the scenario must still violate; an empty algorithm is that of Options
	Budget  int            // limit of runs; 0 is 2000

	// Holds, if it has a name, is an algorithm that must not violate the property. The shrunk scenario then shows a
	// difference between the two algorithms. Holds is ignored if the original scenario shows none.
	Holds model.Algorithm

	// Keep, if it is not nil, is a further condition for a scenario that fails in the bucket. It is first shown the run
	// of the original scenario, which it must accept.
	Keep func(o *play.Outcome) bool
	// OnlyKeep makes Keep the only condition, for a failure that violates no property.
	OnlyKeep bool

	// KeepNames leaves every service, node and program the name that it has in the original scenario. Those are numbered
	// without gaps, so an idle rtr1 stays if the failure needs rtr2.
	KeepNames bool

	// Progress is called with each new best scenario. Shrinking can continue from any of them.
	Progress func(tried, kept int, p *plan.Plan)
	// Stop is called before every run; true ends the shrinking with the best scenario so far. It may be nil.
	Stop func() bool

	run func(p *plan.Plan, o play.Options) (*play.Outcome, error) // runAfresh, except in tests
}

// budgetDefault is the default limit of runs.
const budgetDefault = 2000

// Stats describe the work of shrinking.
type Stats struct {
	Tried, Kept int    // runs, and changes that were kept
	Events      uint64 // simulated
	Complete    bool   // nothing is left to try: neither the budget nor Stop ended it
	From, To    int    // directives before and after
}

// Plan shrinks a failing scenario to a minimal case: fewer directives, a smaller cluster, rounder and earlier times. It
// repeats its passes until none makes progress or the budget is used up. The result fails in the same bucket (property,
// evidence and cause) and skips no more directives than p. It has the seed, settings and settle time of the options
// built in, so run it without them. Shrinking is deterministic. An error means that p does not fail in the bucket or
// cannot be run.
func Plan(p *plan.Plan, o Options) (*plan.Plan, Stats, error) {
	s := shrinkerFor(o)
	s.stats.From, s.stats.To = len(p.Steps), len(p.Steps)
	if err := s.initialize(p); err != nil {
		return nil, s.stats, err
	}
	// Kept counts the accepted changes, so stop after a round that adds none.
	for keptBefore := -1; keptBefore != s.stats.Kept && !s.Over(); {
		keptBefore = s.stats.Kept
		for _, pass := range shrinkPasses() {
			pass(s)
		}
	}
	s.stats.Complete = !s.Over()
	s.stats.To = len(s.Best.Steps)
	return s.Best, s.stats, nil
}

// shrinkerFor returns a shrinker with the options o, in which it fills in the defaults.
func shrinkerFor(o Options) *shrinker {
	s := &shrinker{options: o}
	given := o.Options
	s.runOptions = steering.With(play.Options{
		Algorithm: given.Algorithm, Registry: given.Registry, Events: given.Events,
		Checks: given.Checks, Observers: given.Observers, Lean: given.Lean,
		// Make candidates cheap to run: compute no hash, and stop once the cluster has converged.
		NoDigest: true, Hush: true,
	}, steering.Options{Heap: steering.Of(&given).Heap})
	if s.options.Budget == 0 {
		s.options.Budget = budgetDefault
	}
	if s.options.run == nil {
		s.options.run = runAfresh
	}
	// The algorithm may be named by the run options or by the bucket. Fill in whichever lacks it.
	if s.runOptions.Algorithm.Release == 0 {
		s.runOptions.Algorithm, _ = model.LookupAlgorithm(o.Bucket.Algorithm)
	}
	if s.options.Bucket.Algorithm == "" {
		s.options.Bucket.Algorithm = s.runOptions.Algorithm.Name
	}
	return s
}

// runAfresh is play.Run, after the observers have forgotten the previous run.
func runAfresh(p *plan.Plan, o play.Options) (*play.Outcome, error) {
	for _, observer := range o.Observers {
		if observer, ok := observer.(play.Restarter); ok {
			observer.Restart()
		}
	}
	return play.Run(p, o)
}

// shrinkPasses returns the passes in the fastest order: first those that make a run cheaper.
func shrinkPasses() []func(*shrinker) {
	return []func(*shrinker){
		(*shrinker).shrinkSettle, (*shrinker).shrinkSteps, (*shrinker).shrinkServices, (*shrinker).shrinkSDKs,
		(*shrinker).shrinkRouters, (*shrinker).shrinkControllers,
		(*shrinker).shrinkSteps, (*shrinker).shrinkHeader, (*shrinker).shrinkOperands, (*shrinker).shrinkTimes,
		func(s *shrinker) { s.Numbers(harness.Roundings) },
		(*shrinker).shrinkSettle, (*shrinker).simplifyNames, (*shrinker).shrinkSeed,
	}
}

// shrinker looks for smaller scenarios. It makes one change at a time, each to the best scenario so far.
type shrinker struct {
	harness.Search[*plan.Plan]
	options          Options
	runOptions       play.Options
	originalListsIt  bool   // see isListed
	bestEvents       uint64 // of the best scenario
	bestSkipped      int    // directives of the best scenario that could not be carried out
	originalHitLimit bool   // the original scenario already hit a limit
	stats            Stats
	stopped          bool
}

// initialize prepares the shrinker for the failing scenario p. One run of p confirms that it fails as expected
// (Options.Bucket), and gives the numbers of events and skipped directives against which later candidates are compared.
func (s *shrinker) initialize(p *plan.Plan) error {
	// Work on the scenario as it reads back from its text, so that what is saved is what was run.
	original := s.selfContained(p)
	parsed, err := plan.Parse(original.Name, original.String())
	if err != nil {
		return fmt.Errorf("the scenario cannot be shrunk, for it cannot be read back: %w", err)
	}
	// Holds is an algorithm that must keep passing. Drop that requirement if it fails from the start.
	if !s.passesWithBaseline(parsed, s.runOptions) {
		s.options.Holds = model.Algorithm{}
	}
	outcome, err := s.options.run(parsed, s.runOptions)
	if err != nil {
		return err
	}
	s.stats.Tried++
	s.stats.Events += outcome.Events
	// keeps applies the caller's own condition, Options.Keep.
	if !s.isInBucket(outcome) || !s.keeps(outcome) {
		return fmt.Errorf("%s does not violate %q: there is nothing to shrink for (%s)", p.Name, s.options.Bucket,
			verdict.ListBuckets(outcome.Explain().Buckets))
	}
	s.originalListsIt = s.isListed(outcome)
	s.bestEvents, s.bestSkipped, s.originalHitLimit = outcome.Events, len(outcome.Skipped), outcome.Limit != nil
	s.Search = harness.Search[*plan.Plan]{
		Best: parsed, Clone: (*plan.Plan).Clone, Fails: s.stillFails, Over: s.shouldStop,
		Steps: func(p *plan.Plan) *[]plan.Directive { return &p.Steps },
	}
	return nil
}

// selfContained returns a copy of p without expectations, with a one-line description, and with the seed, settings
// and settle time of the options built in.
func (s *shrinker) selfContained(p *plan.Plan) *plan.Plan {
	copied, options := p.Clone(), &s.options.Options
	if options.Seed != nil {
		copied.Seed = *options.Seed
	}
	copied.Settle = max(copied.Settle, options.Settle)
	for _, set := range options.Set {
		name, value, _ := strings.Cut(set, "=")
		copied.Settings = slices.DeleteFunc(copied.Settings, func(old plan.Setting) bool { return old.Name == name })
		copied.Settings = append(copied.Settings, plan.Setting{Name: name, Value: value})
	}
	copied.Expect = nil
	// Story holds the lines of the description.
	copied.Story = copied.Story[:min(1, len(copied.Story))]
	if len(copied.Story) == 0 {
		copied.Story = []string{copied.Name + ": a finding."}
	}
	return copied
}

// shouldStop reports whether shrinking must end.
func (s *shrinker) shouldStop() bool {
	s.stopped = s.stopped || s.options.Stop != nil && s.options.Stop()
	return s.stopped || s.stats.Tried >= s.options.Budget
}

// eventSlack limits the events of a candidate to those of the best scenario, plus a quarter, plus this many. A smaller
// scenario that runs much longer is not simpler.
const eventSlack = 5_000

// stillFails runs a candidate and reports whether it may replace the smallest failing scenario so far. If so, it
// records it as the new best one. The candidate is returned as parsed from its text, so that what is saved is what was
// run.
func (s *shrinker) stillFails(p *plan.Plan) (*plan.Plan, bool) {
	parsed, err := plan.Parse(p.Name, p.String())
	if err != nil || !s.keepsVersion(parsed) {
		return nil, false
	}
	runOptions := s.candidateOptions()
	outcome, err := s.options.run(parsed, runOptions)
	if err != nil {
		return nil, false
	}
	s.stats.Tried++
	s.stats.Events += outcome.Events

	// A candidate is no simpler if it runs into the event limit, or if more of its directives cannot be carried out.
	hitNewLimit, skipsMore := outcome.Limit != nil && !s.originalHitLimit, len(outcome.Skipped) > s.bestSkipped
	if hitNewLimit || skipsMore {
		return nil, false
	}
	// It must fail in the same way, pass with the comparison algorithm if there is one, and meet the caller's condition.
	if !s.isInBucket(outcome) || !s.passesWithBaseline(parsed, runOptions) || !s.keeps(outcome) {
		return nil, false
	}
	s.recordBest(parsed, outcome)
	return parsed, true
}

// candidateOptions returns the options for running a candidate. A smaller scenario that runs much longer is not
// simpler, so it gets only a quarter more events than the best one, and some slack. That does not apply if the original
// run already ended at a limit.
func (s *shrinker) candidateOptions() play.Options {
	options := s.runOptions
	if s.originalHitLimit {
		return options
	}
	limit := s.bestEvents + s.bestEvents/4 + eventSlack
	if unset := options.Events == 0; unset || limit < options.Events {
		options.Events = limit
	}
	return options
}

// recordBest makes an accepted candidate the measure for later ones, and reports the progress.
func (s *shrinker) recordBest(p *plan.Plan, outcome *play.Outcome) {
	s.bestEvents, s.bestSkipped = outcome.Events, len(outcome.Skipped)
	s.stats.Kept++
	s.stats.To = len(p.Steps)
	if s.options.Progress != nil {
		s.options.Progress(s.stats.Tried, s.stats.Kept, p)
	}
}

func (s *shrinker) isInBucket(o *play.Outcome) bool {
	return s.options.OnlyKeep || (!s.originalListsIt || s.isListed(o)) && play.Reproduces(o, s.options.Bucket)
}

// isListed reports whether a run lists the property as violated. It omits an illegal life cycle beside a spin, so a
// scenario that gains a spin has become another failure.
func (s *shrinker) isListed(o *play.Outcome) bool {
	return slices.Contains(o.Violated(), s.options.Bucket.Property)
}

func (s *shrinker) keeps(o *play.Outcome) bool { return s.options.Keep == nil || s.options.Keep(o) }

// passesWithBaseline reports whether the property holds in p with the algorithm Options.Holds, or there is no such
// algorithm.
func (s *shrinker) passesWithBaseline(p *plan.Plan, run play.Options) bool {
	if s.options.Holds.Name == "" {
		return true
	}
	run.Algorithm = s.options.Holds
	o, err := s.options.run(p, run)
	return err == nil && o.Fault == nil && !o.Breaks(s.options.Bucket.Property)
}
