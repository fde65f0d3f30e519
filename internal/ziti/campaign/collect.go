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
// findings and appends the seed to the journal. It is called in seed order, which keeps the result independent of
// the number of workers.
func (r *runner) collect(ctx context.Context, n uint64, w seedResult) error {
	if w.err != nil {
		return w.err
	}
	res := r.result
	line := seedRecord{Seed: w.seed, Plays: len(w.runs)}
	newCoverage := false
	var saveErr error
	for i, run := range w.runs {
		o := run.outcome
		line.Events += o.Events
		line.Virtual += o.Virtual
		if run.repeated {
			line.Twice++
		}
		if inconclusive(o) {
			line.Unknown++
		}
		if len(o.Skipped) > 0 {
			line.Skipped++
		}
		run.seen.Each(func(t int) {
			if r.seen[i].Add(t) {
				line.New = append(line.New, i*generate.Transitions+t)
				newCoverage = true
			}
		})
		if run.diverged != "" && res.Diverged == "" {
			res.Diverged = fmt.Sprintf("seed %s, %s: %s", w.seed, o.Algorithm.Name, run.diverged)
			r.closed = true
		}
		line.Shared += run.shared
		witness := corpus.NewWitness(o)
		for _, b := range run.buckets {
			line.Buckets = append(line.Buckets, b)
			saveErr = errors.Join(saveErr, r.handleViolation(ctx, w, witness, b))
		}
	}
	if newCoverage {
		r.pool = append(r.pool, w.plan)
	}
	r.addTotals(&line, w.plan)
	if saveErr != nil { // do not write the seed to the journal, so that a resumed campaign runs it again
		return saveErr
	}
	if r.corpus != nil {
		if err := r.corpus.record(&line); err != nil {
			return err
		}
	}
	r.updateCoverage(n)
	if r.config.Progress != nil {
		res.Wall = time.Since(r.start)
		r.config.Progress(res)
	}
	return nil
}

// inconclusive reports whether a run hit a limit or has no verdict for some property.
func inconclusive(o *play.Outcome) bool {
	return o.Limit != nil || slices.ContainsFunc(o.Report.Verdicts, func(v verdict.Verdict) bool {
		return v.Status == verdict.Unknown
	})
}

// addTotals adds the counters of one seed to the result. The seed has either just run or was restored from the
// journal.
func (r *runner) addTotals(e *seedRecord, p *plan.Plan) {
	res := r.result
	res.Seeds++
	res.Plays += uint64(e.Plays)
	res.Events += e.Events
	res.Virtual += e.Virtual
	res.Twice += uint64(e.Twice)
	res.Unknown += uint64(e.Unknown)
	res.Skipped += uint64(e.Skipped)
	res.Shared += uint64(e.Shared)
	res.Drawn.Add(p)
	for _, b := range e.Buckets {
		if f := r.findings[b]; f != nil {
			f.Count++
		} else {
			res.Known[b]++
		}
	}
}

// updateCoverage refreshes the coverage counts after the n-th seed. After the last seed of epoch e it also
// publishes a snapshot of the pool for epoch e+2 and drops the snapshot of epoch e.
func (r *runner) updateCoverage(n uint64) {
	total := 0
	for i := range r.seen {
		r.result.Coverage[i] = r.seen[i].Count()
		total += r.seen[i].Count()
	}
	if n%harness.Epoch != harness.Epoch-1 {
		return
	}
	r.result.Curve = append(r.result.Curve, total)
	if len(r.pool) > poolMax {
		r.pool = r.pool[len(r.pool)-poolMax:]
	}
	r.mutex.Lock()
	r.pools[n/harness.Epoch+2] = slices.Clone(r.pool)
	delete(r.pools, n/harness.Epoch)
	r.mutex.Unlock()
}
