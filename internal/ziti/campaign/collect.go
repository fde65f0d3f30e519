package campaign

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"gyre/checker/verdict"
	"gyre/harness"
	"gyre/internal/ziti/corpus"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// collect merges the result of the n-th seed into the campaign: it updates coverage and totals, records new
// findings and appends the seed to the journal (the progress log used to resume). collect is called in seed
// order, which keeps the result independent of the number of workers.
func (r *runner) collect(ctx context.Context, n uint64, seedRuns seedResult) error {
	if seedRuns.err != nil {
		return seedRuns.err
	}
	totals := r.result
	record := seedRecord{Seed: seedRuns.seed, Plays: len(seedRuns.runs)}
	var saveErr error
	// There is one run for each algorithm. Sum up their statistics, coverage and violations in the seed's record.
	for i, run := range seedRuns.runs {
		o := run.outcome
		record.addStatistics(run)
		record.New = append(record.New, r.mergeCoverage(i, run)...)
		// Nondeterminism makes all results unreliable, so the first case of it ends the campaign.
		if run.diverged != "" && totals.Diverged == "" {
			totals.Diverged = fmt.Sprintf("seed %s, %s: %s", seedRuns.seed, o.Algorithm.Name, run.diverged)
			r.closed = true
		}
		// The witness builds the files in which the violations of this run are saved.
		witness := corpus.NewWitness(o)
		for _, v := range run.violations {
			record.Violations = append(record.Violations, v)
			saveErr = errors.Join(saveErr, r.handleViolation(ctx, seedRuns, witness, v))
		}
	}

	// The pool has the scenarios that later seeds may mutate.
	if record.isWorthMutating() {
		r.pool = append(r.pool, seedRuns.plan)
	}
	r.addTotals(&record, seedRuns.plan)
	if saveErr != nil { // do not write the seed to the journal, so that a resumed campaign runs it again
		return saveErr
	}
	if r.corpus != nil {
		if err := r.corpus.record(&record); err != nil {
			return err
		}
	}
	r.updateCoverage(n)
	if r.config.Progress != nil {
		totals.Wall = time.Since(r.start)
		r.config.Progress(totals)
	}
	return nil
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
	if inconclusive(o) {
		r.Unknown++
	}
	if len(o.Skipped) > 0 {
		r.Skipped++
	}
}

// mergeCoverage adds the state transitions that a run has reached to the coverage of the algorithm with the given
// index, and returns the new ones. As in the journal, one number encodes both the algorithm and the transition.
func (r *runner) mergeCoverage(algorithm int, run *algorithmRun) (added []int) {
	run.coverage.Each(func(transition int) {
		if isNew := r.coverage[algorithm].Add(transition); isNew {
			added = append(added, algorithm*generate.Transitions+transition)
		}
	})
	return added
}

// inconclusive reports whether a run hit a limit or has no verdict for some property.
func inconclusive(o *play.Outcome) bool {
	return o.Limit != nil || slices.ContainsFunc(o.Report.Verdicts, func(v verdict.Verdict) bool {
		return v.Status == verdict.Unknown
	})
}

// addTotals adds the counters of one seed, whose scenario is p, to the campaign's result. The seed has either just
// run or was restored from the journal.
func (r *runner) addTotals(record *seedRecord, p *plan.Plan) {
	res := r.result
	res.Seeds++
	res.Plays += uint64(record.Plays)
	res.Events += record.Events
	res.Virtual += record.Virtual
	res.Twice += uint64(record.Twice)
	res.Unknown += uint64(record.Unknown)
	res.Skipped += uint64(record.Skipped)
	res.Shared += uint64(record.Shared)
	res.Drawn.Add(p) // statistics of the generated scenarios
	r.countViolations(record)
}

// updateCoverage refreshes the result's coverage counts after the n-th seed. Seeds are grouped into epochs of fixed
// size. After the last seed of an epoch it also adds a point to the coverage curve, and publishes the scenarios that
// are worth mutating.
func (r *runner) updateCoverage(n uint64) {
	total := 0
	for i := range r.coverage {
		r.result.Coverage[i] = r.coverage[i].Count()
		total += r.coverage[i].Count()
	}
	if endsEpoch := n%harness.Epoch == harness.Epoch-1; endsEpoch {
		r.result.Curve = append(r.result.Curve, total)
		r.publishPool(n / harness.Epoch)
	}
}

// publishPool gives the workers a copy of the newest scenarios that are worth mutating, when an epoch (a block of
// seeds) has ended. Workers may have begun the next epoch already, so the copy is for the one after that. What a seed
// mutates thus does not depend on how far ahead the workers are.
func (r *runner) publishPool(endedEpoch uint64) {
	if len(r.pool) > poolMax {
		r.pool = r.pool[len(r.pool)-poolMax:]
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.pools[endedEpoch+2] = slices.Clone(r.pool)
	delete(r.pools, endedEpoch)
}
