package program

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"gyre/harness"
	"gyre/internal/finding"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// referenceSeeds is the number of runs without faults that a run with faults is compared with. They have the seeds from
// 1 on, whatever the seed of that run, so that one reference serves a whole campaign.
const referenceSeeds = 3

// referenceRuns are the runs of one workload without faults.
type referenceRuns struct {
	sync.Mutex
	finished  bool
	summaries []*kube.Summary // nil if one of the runs has no verdict, or a violation that prevents a comparison
}

// clusterReference returns the reference for a run of the plan. It is nil if the plan has no cluster or no faults, or
// if its workload fails even without faults.
func clusterReference(ctx context.Context, p *scenario.Plan) (*kube.Reference, error) {
	if !p.HasCluster() || !p.HasFaults() {
		return nil, nil
	}
	summaries, err := runWithoutFaults(ctx, p)
	if summaries == nil {
		return nil, err
	}
	return kube.NewReference(summaries), nil
}

// runWithoutFaults returns the reference with which runs with faults are compared: a summary of each of several runs,
// with different seeds, of only the plan's applies and deletes. The result is cached per workload. It is nil if one of
// the runs exceeds a limit or yields no summary.
func runWithoutFaults(ctx context.Context, p *scenario.Plan) ([]*kube.Summary, error) {
	faultless := p.WithTarget(finding.Cause{})
	faultless.Seed, faultless.Steps = 0, p.Workload()
	// No host stays down, nothing is expected, and no files are kept.
	faultless.Without, faultless.Expect, faultless.Keep = nil, nil, ""
	faultless.IsReferenceRun, faultless.CollectAll = true, true

	runs := cachedReferenceRuns(p, faultless)
	runs.Lock()
	defer runs.Unlock()
	for !runs.finished {
		// Each run has another date and time of day, so that times in any format are seen to vary.
		n := len(runs.summaries)
		const dateStep = 24*time.Hour + time.Hour + time.Minute + time.Second
		faultless.Seed, faultless.Date = sim.Seed(n+1), p.Date.Add(time.Duration(n)*dateStep)
		if n > 0 && len(faultless.Steps) > 0 { // idle time is most of the cost of a run, so cut it short
			faultless.Settle = min(p.Settle, sufficientSettleTime(faultless.Steps, runs.summaries[0]))
		}
		outcome, err := RunContext(ctx, faultless)
		hitLimit := errors.As(err, new(sim.Limit))
		switch {
		case err != nil && !hitLimit:
			return nil, err
		case hitLimit || outcome.Summary == nil: // This workload has no reference, which is cached too.
			runs.summaries, runs.finished = nil, true
		default:
			runs.summaries = append(runs.summaries, outcome.Summary)
			runs.finished = len(runs.summaries) == referenceSeeds
		}
	}
	return runs.summaries, nil
}

// sufficientSettleTime returns how long a run must go on after the last step of a workload, which must not be empty.
// That is twice as long as the writes went on in an earlier run, plus the pause that shows that they have stopped.
func sufficientSettleTime(workload []harness.Directive, earlier *kube.Summary) sim.Duration {
	lastStep := workload[len(workload)-1]
	busy := max(0, earlier.LastWrite().Sub(lastStep.At))
	return 2*busy + kube.QuietPeriod
}

// cachedReferenceRuns returns the entry for the timeline of faultless in the cache of p's cluster. It adds an empty one
// if there is none.
func cachedReferenceRuns(p, faultless *scenario.Plan) *referenceRuns {
	runs, _ := p.Cluster().References.LoadOrStore(faultless.Timeline(), &referenceRuns{})
	return runs.(*referenceRuns)
}

// runClusterBaseline runs a Kubernetes scenario without faults, and returns that run. It also sets s.sweep, the list of
// single faults to try, which is derived from the operator's API traffic. That traffic is always taken from a run with
// seed 1, so that a seed means the same faults in every shard of a campaign.
func (s *Search) runClusterBaseline(ctx context.Context) trial {
	p := s.Base.Clone()
	p.Seed, p.Steps = s.First, s.Base.Workload()
	p.Without = nil // no host stays down
	t := s.try(ctx, p)
	// A run that cannot be judged even without faults counts as an error.
	if t.err == nil && t.Violation == nil && t.Undecided != "" {
		t.err = errors.New(t.Undecided)
	}
	if t.err != nil {
		return t
	}

	summary := t.Summary
	if p.Seed != 1 {
		summary, t.err = summaryOfSeedOne(ctx, p)
	}
	if summary == nil {
		summary = &kube.Summary{}
		s.Unjudged = append(s.Unjudged, "the workload fails without faults, so no fault was placed by its traffic")
	}
	// Keep only the faults that the scenario allows.
	s.sweep = slices.DeleteFunc(kube.Sweep(p.Steps, summary), func(candidate kube.Trial) bool {
		return slices.ContainsFunc(candidate.Faults, func(d harness.Directive) bool { return !s.Base.Allows(d) })
	})
	return t
}

// summaryOfSeedOne returns the summary of the run without faults that has seed 1, or nil if there is no reference.
func summaryOfSeedOne(ctx context.Context, p *scenario.Plan) (*kube.Summary, error) {
	summaries, err := runWithoutFaults(ctx, p)
	if summaries == nil {
		return nil, err
	}
	return summaries[0], err
}

// generateClusterPlan returns the plan for a seed of a Kubernetes scenario. Seeds 1 to len(s.sweep) each try one entry
// of s.sweep, the list of single faults. They all run with seed 1, like the run from which that list was derived, and
// so match it until the fault strikes. Later seeds combine several faults at random.
func (s *Search) generateClusterPlan(seed sim.Seed) *scenario.Plan {
	plan := s.Base.Clone()
	if seed >= 1 && seed <= sim.Seed(len(s.sweep)) {
		plan.Seed, plan.Steps, plan.Without = 1, s.sweep[seed-1].Steps(), nil
		return plan
	}

	rng := seed.Stream("plan")
	combined := kube.Combine(&rng, s.Base.Workload(), s.sweep)
	// Pauses, partitions and skewed clocks can leave two replicas in charge, which few operators promise to survive. So
	// such general faults, which are not specific to Kubernetes, are added only if the scenario names them.
	kinds := s.injectableFaults()
	wantsGeneralFaults := len(s.Base.FaultRules) > 0 && len(kinds) > 0
	if wantsGeneralFaults && rng.Chance(1, 2) {
		kind := kinds[rng.Below(uint64(len(kinds)))]
		d := harness.Directive{At: s.pickStartTime(&rng, combined.Steps())}
		s.generateFault(&rng, &d, kind.usage, s.Base.Hosts(), kind.victims)
		confine(kind.rule, &rng, &d, s.span())
		combined.Faults = append(combined.Faults, d)
	}
	combined.Faults = slices.DeleteFunc(combined.Faults, func(d harness.Directive) bool { return !s.Base.Allows(d) })
	plan.Seed, plan.Steps, plan.Without = seed, combined.Steps(), nil
	return plan
}

// sweepNote returns a progress note for a campaign on a Kubernetes cluster that has finished the given number of seeds.
// Such a campaign first tries each single fault (the sweep), and then combinations. For other campaigns it returns "".
func (s *Subject) sweepNote(seeds uint64) string {
	size := uint64(len(s.sweep))
	switch {
	case size == 0:
		return ""
	case s.First != 1 || s.Shard.Count > 1: // this campaign runs only some of the seeds
		return fmt.Sprintf("seeds 1 to %d are the sweep of single faults; later ones combine faults", size)
	case seeds < size:
		return fmt.Sprintf("the sweep of single faults stopped after %d of %d runs; finish it with --seeds %d..%d", seeds,
			size, seeds+1, size)
	}
	return fmt.Sprintf("the sweep of single faults is complete (%d runs), and %d more runs combined faults", size,
		seeds-size)
}

// clusterNeighbor returns the i-th plan around that of a cluster. Faults that are placed by traffic do not move with
// the clock, but a change in the operator may add or remove a write. So the number of the write varies, too.
func clusterNeighbor(p *scenario.Plan, i int) *scenario.Plan {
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

// keepsClusterWorkload reports whether a smaller plan has the workload of p, if that runs a cluster. Each other
// workload would need reference runs of its own.
func keepsClusterWorkload(p *scenario.Plan, smaller *scenario.Plan) bool {
	same := func(a, b harness.Directive) bool { return a.At == b.At && a.Verb == b.Verb && a.Word == b.Word }
	return !p.HasCluster() || slices.EqualFunc(p.Workload(), smaller.Workload(), same)
}
