package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"gyre/harness"
	"gyre/internal/cli"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/workload"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/generate"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// A Subject runs, generates and varies the plans of an operator for package program, which keeps their files. Its
// search begins with a sweep: a list of single faults, which it derives from the operator's own traffic. The zero value
// is ready to use, and has an empty sweep until Learn is called.
type Subject struct {
	trials            []kube.Trial
	variations        *workload.Generator // nil if there are none
	asksForVariations bool
	staysUnready      bool                          // see scenario.Plan
	changesChild      func(workload.Variation) bool // runs a variation, once, to tell
	tried             kube.Tried
	warnings          kube.Warnings
	untested          int    // the runs in which the operator has not come far enough
	whyUntested       string // of the first
}

// Baseline returns the plan that has the workload and no faults.
func (*Subject) Baseline(g *generate.Generator) *scenario.Plan {
	p := g.Base.Clone()
	p.Seed, p.Steps = g.First, g.Base.Workload()
	p.Without = nil // No host stays down.
	return p
}

// Learn derives the sweep from the run of the baseline p, and notes in o if it cannot. The traffic is always taken from
// a run with seed 1, so that a seed means the same faults in every shard of a campaign. Every later run is compared
// with one without faults, so it is an error if that has no verdict.
func (s *Subject) Learn(ctx context.Context, g *generate.Generator, p *scenario.Plan, o *expect.Outcome,
	err error,
) error {
	s.asksForVariations = len(g.Base.Rules.Vary) > 0
	if err != nil {
		return err
	}
	// Faults can show bugs in the part of its work that an operator does, so only an idle one ends the search.
	if o.Violation == nil && o.Undecided != "" && (o.UndecidedKind != expect.Untested || o.ClusterSummary.IsIdle()) {
		return cli.Exit(cli.Inconclusive, errors.New(o.Undecided))
	}
	if o.ClusterSummary != nil {
		o.Unjudged = slices.Insert(o.Unjudged, 0, "without faults, "+strings.Join(o.Exercised, "; "))
	}
	summary := o.ClusterSummary
	if p.Seed != 1 {
		summary, err = summaryOfSeedOne(ctx, p)
	}
	if summary == nil {
		summary = &kube.Summary{}
		o.Unjudged = slices.Insert(o.Unjudged, 0, "the workload fails without faults, so no fault was placed by its traffic")
	}
	// Keep only the faults that the scenario allows.
	s.trials = slices.DeleteFunc(kube.Sweep(p.Steps, summary), func(candidate kube.Trial) bool {
		return slices.ContainsFunc(candidate.Faults, func(d harness.Directive) bool { return !mayInject(g.Base, d) })
	})
	s.Tally(o)
	if err != nil {
		return err
	}
	variations, err := s.newVariations(ctx, p)
	switch {
	case variations != nil && len(variations.Variations) > 0:
		s.variations, s.changesChild = variations, childProbe(ctx, p, variations)
		s.addVariations()
	case s.asksForVariations:
		o.Unjudged = slices.Insert(o.Unjudged, 0, "no workload was generated: the samples fail, or have nothing to vary")
	}
	return err
}

// Unjudged returns all that a run could not check, since runs with faults have checks that the baseline lacks.
func (*Subject) Unjudged(o *expect.Outcome) []string { return o.Unjudged }

// HasTimeline reports whether p has more than its workload, which the baseline has too.
func (*Subject) HasTimeline(p *scenario.Plan) bool { return p.HasFaults() }

// Plan returns the plan for a seed. The first seeds, from 1 on, each try one single fault or generated workload. They
// all run with seed 1, like the run from which the sweep was derived, and so match it until the fault strikes. Later
// seeds combine several at random.
func (s *Subject) Plan(g *generate.Generator, seed sim.Seed) *scenario.Plan {
	p := s.planOfSeed(g, seed)
	p.StaysUnready = s.staysUnready
	return p
}

func (s *Subject) planOfSeed(g *generate.Generator, seed sim.Seed) *scenario.Plan {
	if seed >= 1 && seed <= sim.Seed(len(s.trials)) {
		return planOf(g.Base, 1, s.trials[seed-1])
	}

	rng := seed.Stream("plan")
	combined := kube.Combine(&rng, g.Base.Workload(), s.trials)
	if varied := seed.Stream("workload"); s.variations != nil && varied.Chance(1, 2) {
		combined = s.variedTrial(&varied)
	}
	// Pauses, partitions and skewed clocks can leave two replicas in charge, which few operators promise to survive. So
	// such general faults, which are not specific to Kubernetes, are added only if the scenario names them.
	if len(g.Base.FaultRules) > 0 {
		if d, ok := g.MaybeFault(&rng, combined.Steps()); ok {
			combined.Faults = append(combined.Faults, d)
		}
	}
	combined.Faults = slices.DeleteFunc(combined.Faults, func(d harness.Directive) bool { return !g.Base.Allows(d) })
	plan := planOf(g.Base, seed, combined)
	if len(combined.Faults) == 0 { // The sweep has waited for slower loops.
		plan.Rules.MaxPeriod = variedMaxPeriod
	}
	return plan
}

// Tally adds what a run has tried to what the search has. A run without a verdict has checked too little to count.
func (s *Subject) Tally(o *expect.Outcome) {
	s.warnings.Add(o.Warnings...)
	switch {
	case o.Undecided == "":
		s.tried.Add(o.Tried)
	case o.UndecidedKind == expect.Untested: // The campaign reports the other kinds.
		s.untested, s.whyUntested = s.untested+1, cmp.Or(s.whyUntested, o.Undecided)
	}
}

// Notes say what a campaign has tried, and how far it has come after the given number of seeds. It first runs the
// sweep, and then combinations. It may run all seeds from 1 on, or only some.
func (s *Subject) Notes(seeds uint64, runsAllSeeds bool) []string {
	notes, size, sweep := append(s.warnings.Notes(), s.tried.Lines()...), uint64(len(s.trials)), s.sweepName()
	if s.untested > 0 {
		notes = append(notes, fmt.Sprintf("%s had no verdict and did not count, the first because %s",
			cli.Plural(s.untested, "run"), s.whyUntested))
	}
	if !s.asksForVariations {
		notes = append(notes, "to generate edits, deletions, further objects and neighbors, write: vary all")
	}
	switch {
	case size == 0:
		return notes
	case !runsAllSeeds:
		return append(notes, fmt.Sprintf("seeds 1 to %d are %s; later ones combine faults", size, sweep))
	case seeds < size:
		return append(notes, fmt.Sprintf("%s stopped after %d of %d runs; finish it with --seeds %d..%d", sweep, seeds,
			size, seeds+1, size))
	}
	return append(notes, fmt.Sprintf("%s is complete (%d runs), and %d more runs combined faults", sweep, size,
		seeds-size))
}

// Neighbor returns the i-th plan around that of a cluster. Faults that are placed by traffic do not move with
// the clock, but a change in the operator may add or remove a write. So the number of the write varies, too.
func (*Subject) Neighbor(p *scenario.Plan, i int) *scenario.Plan {
	near := p.Clone()
	near.Seed += sim.Seed(i + 1)
	shift := []int{0, 1, 0, -1, 0, 2}[i%6]
	for k := range near.Steps {
		if d := &near.Steps[k]; scenario.IsClusterVerb(d.Verb) && scenario.UsageOf(d.Verb).Has("after=") {
			d.Count = max(0, d.Count+shift)
		}
	}
	return near
}

// MayShrink reports whether a smaller plan has the hosts of p, and its workload except for some kubectl commands. Each
// other workload needs reference runs of its own, so the times stay as they are.
func (*Subject) MayShrink(p, smaller *scenario.Plan) bool {
	return keepsWorkload(p.Workload(), smaller.Workload()) && slices.Equal(p.Omitted, smaller.Omitted)
}
