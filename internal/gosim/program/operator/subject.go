package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/workload"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/generate"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// A Subject runs, generates and varies the plans of an operator for package program, which keeps their files. Its
// search begins with a sweep: a list of single faults, which it derives from the operator's own traffic. The zero value
// is ready to use, and has an empty sweep until Learn is called.
type Subject struct {
	trials            []kube.Trial
	mu                sync.Mutex          // guards the results in sweep
	sweep             []entry             // by seed, from 1 on
	variations        *workload.Generator // nil if there are none
	asksForVariations bool
	staysUnready      bool                          // see scenario.Plan
	whyUnready        string                        // why nothing can be compared with the samples, or ""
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
		o.Unjudged = slices.Insert(o.Unjudged, 0,
			cli.Remark(cli.Advice, "without faults, %s", strings.Join(o.Exercised, "; ")))
	}
	if o.UndecidedKind == expect.Untested && !s.asksForVariations {
		s.whyUnready = o.Undecided
	}
	summary := o.ClusterSummary
	if p.Seed != 1 {
		summary, err = summaryOfSeedOne(ctx, p)
	}
	if summary == nil {
		summary = &kube.Summary{}
		o.Unjudged = slices.Insert(o.Unjudged, 0,
			cli.Remark(cli.Exempted, "the workload fails without faults, so no fault was placed by its traffic"))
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
	case s.asksForVariations:
		o.Omit(expect.NoVariation, "no workload was generated: the samples fail, or have nothing to vary")
	}
	s.sweep = s.arrange()
	return err
}

// Unjudged returns all that a run could not check, since runs with faults have checks that the baseline lacks.
func (*Subject) Unjudged(o *expect.Outcome) []cli.Note {
	return slices.Concat(o.Unjudged, cli.Remarks(cli.OneRun, o.OmissionsOf(expect.Uncompared)))
}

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

// RunSeed runs the plan of a seed, or its tour and then the suspects of that. It calls report after each. Unless target
// is zero, a run ends when it shows that symptom.
func (s *Subject) RunSeed(ctx context.Context, g *generate.Generator, seed sim.Seed, target finding.Cause,
	report func(*scenario.Plan, *expect.Outcome, error),
) {
	p, e, began := s.Plan(g, seed), &entry{}, time.Now()
	if !target.IsZero() {
		p = p.WithTarget(target)
	}
	if p.IsOfSweep {
		e = &s.sweep[seed-1]
	}
	run := func(steps []harness.Directive) *expect.Outcome {
		p := p.Clone()
		p.Steps = steps
		o, err := s.Run(ctx, p)
		report(p, o, err)
		if errors.As(err, new(sim.Limit)) {
			return &expect.Outcome{Undecided: err.Error()}
		}
		return o
	}
	undecided, alike := 0, 0
	if e.tour == nil {
		if o := run(p.Steps); o == nil || o.Undecided != "" && o.Violation == nil {
			undecided = 1
		}
	} else if t, err := runTour(ctx, p, s.variations, e.tour); err != nil {
		report(p, nil, err)
		return
	} else {
		report(p, &t.outcome, nil)
		alike = t.confirm(run)
		undecided = t.undecided
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if ctx.Err() == nil {
		e.took, e.undecided, e.alike = time.Since(began), undecided, alike
	}
}

func (s *Subject) planOfSeed(g *generate.Generator, seed sim.Seed) *scenario.Plan {
	if seed >= 1 && seed <= sim.Seed(len(s.sweep)) {
		p := planOf(g.Base, 1, s.sweep[seed-1].Trial)
		p.IsOfSweep = true
		return p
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
		plan.Rules.MaxPeriod, plan.SkipsProbe = variedMaxPeriod, true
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
func (s *Subject) Notes(seeds uint64, runsAllSeeds bool) []cli.Note {
	notes, size := cli.Remarks(cli.Advice, append(s.warnings.Notes(), s.tried.Lines()...)), uint64(len(s.sweep))
	if s.untested > 0 {
		notes = append(notes, cli.Remark(cli.OneRun, "%s had no verdict and did not count, the first because %s",
			cli.Plural(s.untested, "run"), s.whyUntested))
	}
	if !s.asksForVariations {
		notes = append(notes,
			cli.Remark(cli.Advice, "to generate edits, deletions, further objects and neighbors, write: vary all"))
	}
	if s.whyUnready != "" {
		notes = append(notes, cli.Remark(cli.Exempted, "a sample is not ready, so the check for stale children is off%s%s",
			detail(fmt.Sprintf("Runs with faults cannot pass either, since %.500s", s.whyUnready)),
			detail("To turn these checks on, "+unreadyRemedy)))
	}
	if size == 0 {
		return notes
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	covered, rest := coverage(s.sweep, func(i int) bool {
		return runsAllSeeds && uint64(i) < seeds || !runsAllSeeds && s.sweep[i].took > 0
	})
	state := fmt.Sprintf("the sweep stopped after %d of %d runs; finish it with --seeds %d..%d",
		seeds, size, seeds+1, size)
	switch {
	case !runsAllSeeds:
		state = fmt.Sprintf("seeds 1 to %d are the sweep; later ones combine faults", size)
	case seeds >= size:
		state = fmt.Sprintf("the sweep is complete (%d runs), and %d more runs combined faults", size, seeds-size)
	}
	if rest > 0 {
		state += detail("The rest would take about " + cli.Plural(int(rest/time.Minute)+1, "minute") + " with one worker.")
	}
	return append(notes, cli.Remarks(cli.Limit, []string{covered, state})...)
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
//
// Runs are costly, so it also rules out what is of no use: another seed, other numbers for a fault of the sweep, and
// the bare samples, which the search runs anyway.
func (*Subject) MayShrink(p, smaller *scenario.Plan) bool {
	isRetuned := len(smaller.Steps) == len(p.Steps) && slices.Equal(smaller.FaultKinds(), p.FaultKinds())
	hasCommands := slices.ContainsFunc(smaller.Steps, func(d harness.Directive) bool { return kube.IsCommand(d.Verb) })
	if smaller.Seed != p.Seed || p.IsOfSweep && isRetuned || p.SkipsProbe && !hasCommands {
		return false
	}
	return keepsWorkload(p.Workload(), smaller.Workload()) && slices.Equal(p.Omitted, smaller.Omitted)
}
