package campaign

import (
	"cmp"
	"context"
	"slices"
	"time"

	"gyre/internal/finding"
	"gyre/internal/harness"
)

// This file decides when a failure is investigated, and for how long. The search comes first: a failure is saved as a
// draft, and waits in the backlog until the search has ended, the subject asks for the results, or the part of the time
// limit has come that is left to investigations.

const (
	// Investigations may have one part in so many of Campaign.For. Otherwise they would have only the grace period,
	// however early their failures were seen.
	investigationShare = 4

	// That is the last part, except in a long search. Nobody wants to wait an hour to learn why a test has failed, so it
	// begins after a head start there.
	longSearch, headStart = 2 * time.Minute, 10 * time.Second

	// maxOpenRuns is the number of runs that may wait for an investigation before a journal can count them. It bounds
	// the memory that their failures take, and the work that a killed process loses.
	maxOpenRuns = 200
)

// mayWait reports whether the search goes on without the result of investigating q.
func (c *Campaign[C]) mayWait(q *inquiry[C]) bool {
	// A time limit must not keep a failure from getting the excuse that its cause has.
	decidesOutcome := c.Grace > 0 && q.Cause.Unshrunk && c.mayBeExcused(q.Failure)
	return c.Drafts && !c.investigating && c.StopsAt == nil && q.file == nil && !q.Urgent && !decidesOutcome
}

// mayBeExcused reports whether f, whose cause is Unshrunk, might not fail the run once it has been shrunk.
func (c *Campaign[C]) mayBeExcused(f *Failure[C]) bool {
	excusesTiming := cmp.Or(c.Timing, finding.TimingFail) != finding.TimingFail
	return c.Base != nil || c.Accept != "" || excusesTiming || c.knowsSymptom(f)
}

// backlogIsDue reports whether the failures in the backlog must be investigated now, although the search goes on.
func (c *Campaign[C]) backlogIsDue() bool {
	switch {
	case len(c.backlog) == 0:
		return false
	case c.MaxNew > 0 && len(c.news)+len(c.backlog) >= c.MaxNew:
		return true
	case c.Aftermath > 0 && c.aftermath == nil && time.Since(c.backlog[0].queued) >= c.Aftermath:
		return true
	case c.commitsRuns && max(len(c.runs), len(c.waiting)) >= maxOpenRuns:
		return true
	}
	return c.leavesTime()
}

// leavesTime reports whether the search is in the part of its time limit that it leaves to investigations.
func (c *Campaign[C]) leavesTime() bool {
	share := c.For / investigationShare
	hasBegun := c.clock.hasAtMost(share) || c.For >= longSearch && c.clock.hasAtMost(c.For-headStart)
	return hasBegun && c.investigatedFor < share
}

// startBacklog hands the failures in the backlog to the workers of the round in progress.
func (c *Campaign[C]) startBacklog() {
	for len(c.backlog) > 0 {
		c.startInvestigation(c.backlog[0].key)
	}
}

// startInvestigation does that for the failure with the given key, if the backlog has one.
func (c *Campaign[C]) startInvestigation(key symptom) {
	i := slices.IndexFunc(c.backlog, func(q *inquiry[C]) bool { return q.key == key })
	if i < 0 {
		return
	}
	q := c.backlog[i]
	q.waited, c.backlog = time.Since(q.queued), slices.Delete(c.backlog, i, i+1)
	goesFirst := func(other *inquiry[C]) bool { return other.stage == parked && other.key == key && other.Rank < q.Rank }
	if c.ordersByRank() && slices.ContainsFunc(c.waiting, goesFirst) {
		c.postpone(q)
		c.triageParked(key)
		c.startInvestigation(key)
		return
	}
	c.hunt.After(func() { c.examine(q) }, func() { c.afterExamining(q) })
}

// postpone parks a failure that has left the backlog, ahead of the others. If its cause is not known, it is triaged
// anew, because the failure that goes first may have the same cause.
func (c *Campaign[C]) postpone(q *inquiry[C]) {
	q.stage, q.postponed, c.waiting = parked, !q.Cause.Unshrunk, slices.Insert(c.waiting, 0, q)
	if q.Cause.Unshrunk {
		q.investigated = false
		c.pending = slices.DeleteFunc(c.pending, func(f *Failure[C]) bool { return f == q.Failure })
	}
}

// ordersByRank reports whether races, deadlocks and panics are investigated first, and failures with delays last. The
// failures of a package share a budget, which should go to those that are most likely bugs.
func (c *Campaign[C]) ordersByRank() bool { return c.OneAtATime && c.StopsAt == nil }

// Pending returns the failures whose investigation has not ended. The subject may call it from the methods whose calls
// never overlap, and so may a caller whose goroutine has left Run through runtime.Goexit.
func (c *Campaign[C]) Pending() []*Failure[C] { return c.pending }

// clearBacklog investigates the failures in the backlog. No round may be in progress.
func (c *Campaign[C]) clearBacklog() {
	if len(c.backlog) == 0 {
		return
	}
	c.hunt = &harness.Hunt[Result[C]]{}
	c.hunt.Stop() // It has no runs.
	c.startBacklog()
	c.work()
}

// beginSecondPhase investigates the failures that have waited, and lets no later one wait. No round may be in progress.
func (c *Campaign[C]) beginSecondPhase() {
	c.investigating = true
	c.clearBacklog()
}

// withinGrace calls do with a context that ends with the grace period, if there is one.
func (c *Campaign[C]) withinGrace(do func(ctx context.Context)) {
	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	if deadline := c.Deadline(); c.Grace > 0 && !deadline.IsZero() && !c.concluding {
		left := time.Until(deadline) - c.Extension() + c.Grace
		if left <= 0 {
			cancel()
		}
		defer time.AfterFunc(left, cancel).Stop()
	}
	do(ctx)
}

// maxExtension returns how much of the time that pre-existing failures take the search gets back. That time comes out
// of the grace period, so that the campaign as a whole takes no longer. Go tests keep a grace period of their own.
func (c *Campaign[C]) maxExtension() time.Duration { return cmp.Or(c.Grace, c.For/5) * 2 / 3 }

// Extension returns the part of the grace period by which the deadline has been postponed.
func (c *Campaign[C]) Extension() time.Duration { return c.clock.extension() }

// explainPreexisting explains a pre-existing failure, in no more time than the search gets back.
func (c *Campaign[C]) explainPreexisting(ctx context.Context, f *Failure[C]) {
	began := time.Now()
	if !c.Deadline().IsZero() && c.searchCtx.Err() == nil && !c.concluding {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, c.maxExtension()-c.Extension())
		defer cancel()
	}
	c.searcher.Explain(ctx, f)
	c.clock.extend(began, time.Now(), c.maxExtension())
}
