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

// take adds the result of the next seed.
func (r *runner) take(ctx context.Context, n uint64, w work) error {
	if w.err != nil {
		return w.err
	}
	res := r.result
	line := entry{Seed: w.seed, Plays: len(w.plays)}
	fresh := false
	var unsaved error
	for i, q := range w.plays {
		o := q.outcome
		line.Events += o.Events
		line.Virtual += o.Virtual
		if q.again {
			line.Twice++
		}
		if unknown(o) {
			line.Unknown++
		}
		if len(o.Skipped) > 0 {
			line.Skipped++
		}
		q.seen.Each(func(t int) {
			if r.seen[i].Add(t) {
				line.New = append(line.New, i*generate.Transitions+t)
				fresh = true
			}
		})
		if q.diverged != "" && res.Diverged == "" {
			res.Diverged = fmt.Sprintf("seed %s, %s: %s", w.seed, o.Algorithm.Name, q.diverged)
			r.closed = true
		}
		line.Shared += q.shared
		found := corpus.NewWitness(o)
		for _, b := range q.buckets {
			line.Buckets = append(line.Buckets, b)
			unsaved = errors.Join(unsaved, r.handle(ctx, w, found, b))
		}
	}
	if fresh {
		r.pool = append(r.pool, w.plan)
	}
	r.count(&line, w.plan)
	if unsaved != nil { // do not write the seed to the journal, so that a resumed campaign plays it again
		return unsaved
	}
	if r.corpus != nil {
		if err := r.corpus.record(&line); err != nil {
			return err
		}
	}
	r.advance(n)
	if r.config.Progress != nil {
		res.Wall = time.Since(r.start)
		r.config.Progress(res)
	}
	return nil
}

// unknown reports whether a run lacks a verdict for some property.
func unknown(o *play.Outcome) bool {
	return o.Limit != nil || slices.ContainsFunc(o.Report.Verdicts, func(v verdict.Verdict) bool {
		return v.Status == verdict.Unknown
	})
}

// count adds the totals of a seed, which has just been played or comes from the journal.
func (r *runner) count(e *entry, p *plan.Plan) {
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
		if f := r.mine[b]; f != nil {
			f.Count++
		} else {
			res.Known[b]++
		}
	}
}

// advance updates the coverage. After the last seed of an epoch it publishes the pool for the epoch after the next.
func (r *runner) advance(n uint64) {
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
