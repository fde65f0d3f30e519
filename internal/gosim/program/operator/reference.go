package operator

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// referenceSeeds is the number of runs without faults that a run with faults is compared with. They have the seeds from
// 1 on, whatever the seed of that run, so that one reference serves a whole campaign.
const referenceSeeds = 3

// referenceRuns are the runs of one workload without faults.
type referenceRuns struct {
	sync.Mutex
	hasFailed bool   // one of the runs has no summary
	failure   string // why that has no verdict, or ""
	referenceResult
}

// A referenceResult is what those runs have shown so far.
type referenceResult struct {
	summaries []*kube.Summary // nil if one of the runs has no verdict, or a violation that prevents a comparison
	undecided string          // why one of them has no verdict, or ""
}

// isInOrder reports whether the runs have got far enough to show what fresh objects end with.
func (r referenceResult) isInOrder() bool {
	return r.summaries != nil && r.undecided == "" && r.summaries[0].IsInOrder()
}

// A comparison is what a run with faults is held against.
type comparison struct {
	*kube.Reference // nil if the run has no faults, or if its workload fails even without them
	// If the runs without faults have no verdict, then agreeing with them proves nothing.
	undecided, undecidedKind string
}

// clusterReference returns the comparison for a run of the plan.
func clusterReference(ctx context.Context, p *scenario.Plan) (comparison, error) {
	if !p.HasFaults() {
		return comparison{}, nil
	}
	runs, err := runWithoutFaults(ctx, p, referenceSeeds)
	switch {
	case err != nil:
		return comparison{}, err
	case runs.summaries == nil:
		return comparison{undecided: runs.undecided}, nil
	}
	return comparison{kube.NewReference(runs.summaries), runs.undecided, expect.Untested}, nil
}

// runWithoutFaults returns the reference with which runs with faults are compared: a summary of each of count runs,
// with different seeds, of only the plan's workload. The runs are cached per workload.
func runWithoutFaults(ctx context.Context, p *scenario.Plan, count int) (referenceResult, error) {
	faultless := p.WithTarget(finding.Cause{})
	faultless.Seed, faultless.Steps = 0, p.Workload()
	// No host stays down, nothing is expected, and no files are kept.
	faultless.Without, faultless.Expect, faultless.Keep = nil, nil, ""
	faultless.IsReferenceRun, faultless.CollectAll = true, true

	runs := cachedReferenceRuns(p, faultless)
	runs.Lock()
	defer runs.Unlock()
	for !runs.hasFailed && len(runs.summaries) < count {
		// Each run has another date and time of day, so that times in any format are seen to vary.
		n := len(runs.summaries)
		const dateStep = 24*time.Hour + time.Hour + time.Minute + time.Second
		faultless.Seed, faultless.Date = sim.Seed(n+1), p.Date.Add(time.Duration(n)*dateStep)
		if n > 0 && len(faultless.Steps) > 0 { // idle time is most of the cost of a run, so cut it short
			faultless.Settle = min(p.Settle, sufficientSettleTime(faultless.Steps, runs.summaries[0]))
		}
		outcome, _, err := run(ctx, faultless, nil)
		hitLimit := errors.As(err, new(sim.Limit))
		switch {
		case err != nil && !hitLimit:
			return referenceResult{}, err
		case hitLimit: // This workload has no reference, which is cached too.
			runs.hasFailed, runs.failure = true, err.Error()
		case outcome.ClusterSummary == nil:
			runs.hasFailed, runs.failure = true, outcome.Undecided
		default:
			if n == 0 { // The others are cut short, and so see less of what the operator waits for.
				runs.undecided = outcome.Undecided
			}
			runs.summaries = append(runs.summaries, outcome.ClusterSummary)
		}
	}
	// The result must not depend on how many runs others have asked for.
	if len(runs.summaries) < count {
		return referenceResult{undecided: runs.failure}, nil
	}
	return referenceResult{runs.summaries[:count:count], runs.undecided}, nil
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
	key := fmt.Sprint(p.Rules.Version(), faultless.Timeline())
	runs, _ := p.Cluster().References.LoadOrStore(key, &referenceRuns{})
	return runs.(*referenceRuns)
}

// summaryOfSeedOne returns the summary of the run without faults that has seed 1, or nil if there is no reference.
func summaryOfSeedOne(ctx context.Context, p *scenario.Plan) (*kube.Summary, error) {
	runs, err := runWithoutFaults(ctx, p, 1)
	if err != nil || runs.summaries == nil {
		return nil, err
	}
	return runs.summaries[0], nil
}
