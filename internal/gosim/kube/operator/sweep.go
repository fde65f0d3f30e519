package operator

import (
	"context"
	"fmt"
	"slices"

	"gyre/harness"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/generate"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// A Sweep lists the single faults to try, which are derived from the operator's API traffic.
type Sweep struct {
	Caveat string // what the user should know about it, or empty
	trials []kube.Trial
}

// NewSweep returns the sweep of a scenario, given its plan p without faults and the outcome of that. The traffic is
// always taken from a run with seed 1, so that a seed means the same faults in every shard of a campaign.
func NewSweep(ctx context.Context, p *scenario.Plan, o *expect.Outcome) (s Sweep, err error) {
	summary := o.ClusterSummary
	if p.Seed != 1 {
		summary, err = summaryOfSeedOne(ctx, p)
	}
	if summary == nil {
		summary = &kube.Summary{}
		s.Caveat = "the workload fails without faults, so no fault was placed by its traffic"
	}
	// Keep only the faults that the scenario allows.
	s.trials = slices.DeleteFunc(kube.Sweep(p.Steps, summary), func(candidate kube.Trial) bool {
		return slices.ContainsFunc(candidate.Faults, func(d harness.Directive) bool { return !p.Allows(d) })
	})
	return s, err
}

// Plan returns the plan for a seed. The first seeds, from 1 on, each try one single fault. They all run with seed 1,
// like the run from which the sweep was derived, and so match it until the fault strikes. Later seeds combine several
// faults at random.
func (s Sweep) Plan(g *generate.Generator, seed sim.Seed) *scenario.Plan {
	plan := g.Base.Clone()
	if seed >= 1 && seed <= sim.Seed(len(s.trials)) {
		plan.Seed, plan.Steps, plan.Without = 1, s.trials[seed-1].Steps(), nil
		return plan
	}

	rng := seed.Stream("plan")
	combined := kube.Combine(&rng, g.Base.Workload(), s.trials)
	// Pauses, partitions and skewed clocks can leave two replicas in charge, which few operators promise to survive. So
	// such general faults, which are not specific to Kubernetes, are added only if the scenario names them.
	if len(g.Base.FaultRules) > 0 {
		if d, ok := g.MaybeFault(&rng, combined.Steps()); ok {
			combined.Faults = append(combined.Faults, d)
		}
	}
	combined.Faults = slices.DeleteFunc(combined.Faults, func(d harness.Directive) bool { return !g.Base.Allows(d) })
	plan.Seed, plan.Steps, plan.Without = seed, combined.Steps(), nil
	return plan
}

// Note says how far a campaign has come that has finished the given number of seeds, or "" if the sweep is empty. Such
// a campaign first tries each single fault, and then combinations. It may run all seeds from 1 on, or only some.
func (s Sweep) Note(seeds uint64, runsAllSeeds bool) string {
	size := uint64(len(s.trials))
	switch {
	case size == 0:
		return ""
	case !runsAllSeeds:
		return fmt.Sprintf("seeds 1 to %d are the sweep of single faults; later ones combine faults", size)
	case seeds < size:
		return fmt.Sprintf("the sweep of single faults stopped after %d of %d runs; finish it with --seeds %d..%d", seeds,
			size, seeds+1, size)
	}
	return fmt.Sprintf("the sweep of single faults is complete (%d runs), and %d more runs combined faults", size,
		seeds-size)
}

// Neighbor returns the i-th plan around that of a cluster. Faults that are placed by traffic do not move with
// the clock, but a change in the operator may add or remove a write. So the number of the write varies, too.
func Neighbor(p *scenario.Plan, i int) *scenario.Plan {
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

// KeepsWorkload reports whether a smaller plan has the workload of p, if that runs a cluster. Each other
// workload would need reference runs of its own.
func KeepsWorkload(p, smaller *scenario.Plan) bool {
	same := func(a, b harness.Directive) bool { return a.At == b.At && a.Verb == b.Verb && a.Word == b.Word }
	return !p.HasCluster() || slices.EqualFunc(p.Workload(), smaller.Workload(), same)
}
