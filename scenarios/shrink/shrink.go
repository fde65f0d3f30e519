// Package shrink makes a failing plan as small as possible while it still fails in the same way.
package shrink

import (
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/harness"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// Options control the shrinking.
type Options struct {
	Options play.Options   // uses Algorithm, Registry and limits; puts Seed, Set and Settle into the plan
	Bucket  verdict.Bucket // what the plan must still violate; an empty algorithm is that of Options
	Budget  int            // limit of plays; 0 is 2000

	// Holds, if it has a name, is an algorithm that must not violate the property. The shrunk plan then shows a
	// difference between the two algorithms. Holds is ignored if the original plan shows none.
	Holds model.Algorithm

	// Progress is called with each new best plan. Shrinking can continue from any of them.
	Progress func(tried, kept int, p *plan.Plan)
	// Stop is called before every play; true ends the shrinking with the best plan so far. It may be nil.
	Stop func() bool

	run func(p *plan.Plan, o play.Options) (*play.Outcome, error) // play.Run, except in tests
}

// budgetDefault is the default limit of plays.
const budgetDefault = 2000

// Stats describe the work of shrinking.
type Stats struct {
	Tried, Kept int    // plays, and changes that were kept
	Events      uint64 // simulated
	Complete    bool   // nothing is left to try: neither the budget nor Stop ended it
	From, To    int    // directives before and after
}

// Plan makes a plan smaller: fewer directives, a smaller cluster, rounder and earlier times. The result violates the
// same bucket and skips no more directives. It includes the seed, settings and settle time of the options, so play it
// without them. Equal arguments give equal results. An error means that the plan does not violate the bucket or cannot
// be played.
func Plan(p *plan.Plan, o Options) (*plan.Plan, Stats, error) {
	s := &shrinker{o: o}
	s.play = play.Options{Algorithm: o.Options.Algorithm, Events: o.Options.Events, Heap: o.Options.Heap, NoDigest: true,
		UntilRest: true, Lean: o.Options.Lean, Hush: o.Options.Hush}
	s.play.Registry = o.Options.Registry
	s.stats.From, s.stats.To = len(p.Steps), len(p.Steps)
	if s.o.Budget == 0 {
		s.o.Budget = budgetDefault
	}
	if s.o.run == nil {
		s.o.run = play.Run
	}
	if s.play.Algorithm.Release == 0 {
		s.play.Algorithm, _ = model.LookupAlgorithm(o.Bucket.Algorithm)
	}
	if s.o.Bucket.Algorithm == "" {
		s.o.Bucket.Algorithm = s.play.Algorithm.Name
	}
	if err := s.start(p); err != nil {
		return nil, s.stats, err
	}
	for before := -1; before != s.stats.Kept && !s.Over(); {
		before = s.stats.Kept
		for _, pass := range shrinkPasses() {
			pass(s)
		}
	}
	s.stats.Complete = !s.Over()
	s.stats.To = len(s.Best.Steps)
	return s.Best, s.stats, nil
}

// shrinkPasses returns the passes in the fastest order: first those that make a play cheaper.
func shrinkPasses() []func(*shrinker) {
	return []func(*shrinker){
		(*shrinker).settle, (*shrinker).steps, (*shrinker).services, (*shrinker).sdks, (*shrinker).routers,
		(*shrinker).controllers,
		(*shrinker).steps, (*shrinker).settings, (*shrinker).operands, (*shrinker).times,
		func(s *shrinker) { s.Numbers(harness.Roundings) },
		(*shrinker).settle, (*shrinker).names, (*shrinker).seed,
	}
}

// shrinker looks for smaller plans. It makes one change at a time, each to the best plan so far.
type shrinker struct {
	harness.Search[*plan.Plan]
	o       Options
	play    play.Options
	events  uint64 // of the best plan
	skipped int    // directives of the best plan that could not be carried out
	limited bool   // the original plan already hit a limit
	stats   Stats
	stopped bool
}

// start puts the seed and the settings of the options into the plan, removes its expectations, and plays it once.
func (s *shrinker) start(p *plan.Plan) error {
	first := p.Clone()
	if o := s.o.Options; o.Seed != nil {
		first.Seed = *o.Seed
	}
	first.Settle = max(first.Settle, s.o.Options.Settle)
	for _, set := range s.o.Options.Set {
		name, value, _ := strings.Cut(set, "=")
		first.Settings = slices.DeleteFunc(first.Settings, func(old plan.Setting) bool { return old.Name == name })
		first.Settings = append(first.Settings, plan.Setting{Name: name, Value: value})
	}
	first.Expect = nil
	first.Story = first.Story[:min(1, len(first.Story))]
	if len(first.Story) == 0 {
		first.Story = []string{first.Name + ": a finding."}
	}
	again, err := plan.Parse(first.Name, first.String())
	if err != nil {
		return fmt.Errorf("the plan cannot be shrunk, for it cannot be read back: %w", err)
	}
	if !s.othersHold(again, s.play) {
		s.o.Holds = model.Algorithm{}
	}
	o, err := s.o.run(again, s.play)
	if err != nil {
		return err
	}
	s.stats.Tried++
	s.stats.Events += o.Events
	if !play.Reproduces(o, s.o.Bucket) {
		return fmt.Errorf("%s does not violate %q: there is nothing to shrink for (%s)", p.Name, s.o.Bucket,
			verdict.ListBuckets(o.Explain().Buckets))
	}
	s.events, s.skipped, s.limited = o.Events, len(o.Skipped), o.Limit != nil
	s.Search = harness.Search[*plan.Plan]{
		Best: again, Clone: (*plan.Plan).Clone, Fails: s.fails, Over: s.over,
		Steps: func(p *plan.Plan) *[]plan.Directive { return &p.Steps },
	}
	return nil
}

// over reports whether shrinking must end.
func (s *shrinker) over() bool {
	s.stopped = s.stopped || s.o.Stop != nil && s.o.Stop()
	return s.stopped || s.stats.Tried >= s.o.Budget
}

// eventsMore limits the events of a candidate to those of the best plan, plus a quarter, plus this many. A smaller
// plan that runs much longer is not simpler.
const eventsMore = 5_000

// fails plays a candidate. It reports whether the candidate violates the bucket, and returns the candidate as parsed
// from its text.
func (s *shrinker) fails(p *plan.Plan) (*plan.Plan, bool) {
	again, err := plan.Parse(p.Name, p.String())
	if err != nil {
		return nil, false
	}
	run := s.play
	if most := s.events + s.events/4 + eventsMore; !s.limited && (run.Events == 0 || most < run.Events) {
		run.Events = most
	}
	o, err := s.o.run(again, run)
	if err != nil {
		return nil, false
	}
	s.stats.Tried++
	s.stats.Events += o.Events
	if o.Limit != nil && !s.limited || len(o.Skipped) > s.skipped || !play.Reproduces(o, s.o.Bucket) {
		return nil, false
	}
	if !s.othersHold(again, run) {
		return nil, false
	}
	s.events, s.skipped = o.Events, len(o.Skipped)
	s.stats.Kept++
	s.stats.To = len(again.Steps)
	if s.o.Progress != nil {
		s.o.Progress(s.stats.Tried, s.stats.Kept, again)
	}
	return again, true
}

// othersHold reports whether the algorithm of Options.Holds does not violate the property.
func (s *shrinker) othersHold(p *plan.Plan, run play.Options) bool {
	if s.o.Holds.Name == "" {
		return true
	}
	run.Algorithm = s.o.Holds
	o, err := s.o.run(p, run)
	return err == nil && o.Fault == nil && !o.Breaks(s.o.Bucket.Property)
}
