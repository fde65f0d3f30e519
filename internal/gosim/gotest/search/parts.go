package search

import (
	"cmp"
	"context"
	"slices"
	"time"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
)

// A test with some long subtests or specs can afford only a few seeds, and its short ones would get no more than that.
// So those get seeds of their own, from the allowance of their test.

const (
	fewSeeds       = 200 // a test that can afford so many is searched only as a whole
	shortPartShare = 4   // its short parts cost at most one part in so many of the whole, together
)

// shortPartRuns returns the round that searches the short parts of each long test. A search without a budget runs only
// the seeds that the user has named.
func (s *Search) shortPartRuns(ctx context.Context) Round {
	tests := slices.DeleteFunc(slices.Clone(s.tests), func(t *State) bool {
		hasParts := len(t.subtests) > 1 || t.IsSuite()
		return s.Budget == 0 || !hasParts || !t.IsReady() || t.IsStopped() || t.Current().RealTime || t.After != "" ||
			t.Deterministic || t.Unaffected || firstAllotment*t.allowance/max(t.firstSteps, 1) >= fewSeeds
	})
	return Round{Count: uint64(len(tests)), Run: func(n uint64) Step {
		t := tests[n]
		w, release := s.Acquire(t, s.Deadline())
		defer release()
		start, stepsBefore := time.Now(), w.Steps
		end := stepsBefore + min(firstAllotment*t.allowance, ampleSteps)/2
		parts := shortParts(w, t, end)
		var jobs []*jobResult
		for i, part := range parts {
			share := (end - min(end, w.Steps)) / uint64(len(parts)-i)
			jobs = append(jobs, s.searchPart(ctx, w, part, w.Steps+share)...)
		}
		steps, took := w.Steps-stepsBefore, time.Since(start)
		return Step{Merge: func() (failures []Failure) {
			for _, job := range jobs {
				failures = append(failures, s.collect(t, job)...)
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			t.steps, t.took = t.steps+steps, t.took+took
			return failures
		}}
	}}
}

// shortParts runs each part of t alone, and returns the cheapest of those that pass. It returns nil if that would take
// more than half of the steps that w has left until end.
func shortParts(w *runner.Worker, t *State, end uint64) (parts []*State) {
	all := w.PartsOf(t.Test, t.subtests)
	process := t.processSteps()
	if len(all) < 2 || w.Steps+2*(uint64(len(all))*process+t.firstSteps) > end {
		return nil
	}
	for _, p := range all {
		part, before := &State{Test: t.Only(p), quick: true}, w.Steps
		if before > end || w.OutOfTime() {
			return nil
		}
		// A part that fails here relies on another one, or has been reported.
		if o := w.Run(part.Test, part.DefaultSchedule()); !o.Failed && !o.OutOfTime && !o.RanNothing() {
			part.firstSteps = w.Steps - before
			if part.IsRepeatable() { // Its seeds share a process.
				part.firstSteps -= min(part.firstSteps-1, process)
			}
			parts = append(parts, part)
		}
	}
	slices.SortStableFunc(parts, func(a, b *State) int { return cmp.Compare(a.firstSteps, b.firstSteps) })
	sum := uint64(0)
	for i, part := range parts {
		sum += part.firstSteps
		// What is not much shorter than the average gains nothing from running alone.
		if sum > t.firstSteps/shortPartShare || part.firstSteps*uint64(len(all)) > t.firstSteps/shortPartShare {
			return parts[:i]
		}
	}
	return parts
}

// searchPart runs seeds of a part until w has used end steps, and returns the jobs. Seeds that pass prove nothing about
// the whole test, so they are previews.
func (s *Search) searchPart(ctx context.Context, w *runner.Worker, part *State, end uint64) (jobs []*jobResult) {
	const maxBatch = 500
	for done := uint64(0); done < s.Count && w.Steps < end && ctx.Err() == nil && !w.OutOfTime(); {
		job := seedJob{test: part, kind: freshSeeds, from: s.First + done, n: 1}
		if part.canBatch() {
			// The first batches are small, because seeds may cost far more than the default schedule.
			job.kind, job.n = previewSeeds, min(s.Count-done, max(done, minBatch), maxBatch, 1+(end-w.Steps)/part.firstSteps)
		}
		r := runJob(w, ctx, job)
		r.seedFailures = slices.DeleteFunc(r.seedFailures, func(f *runner.FailedRun) bool {
			return triage.MayBeArtifact(w, r.test, f)
		})
		jobs, done = append(jobs, r), done+r.seeds
		if r.hangs {
			break
		}
	}
	return jobs
}
