package campaign

import (
	"context"
	"time"

	"gyre/harness"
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
)

// mayWait reports whether the search goes on without the result of investigating q.
func (c *Campaign[C]) mayWait(q *inquiry[C]) bool {
	mayEndSearch := c.StopsAt != nil || c.Aftermath > 0 || c.MaxNew > 0
	blocksJournal := q.run != nil && q.run.commit != nil
	return c.Drafts && !c.investigating && !c.leavesTime() && !mayEndSearch && !blocksJournal && q.file == nil
}

// leavesTime reports whether the search is in the part of its time limit that it leaves to investigations.
func (c *Campaign[C]) leavesTime() bool {
	share := c.For / investigationShare
	hasBegun := c.clock.hasAtMost(share) || c.For >= longSearch && c.clock.hasAtMost(c.For-headStart)
	return hasBegun && c.investigatedFor < share
}

// startBacklog hands the failures in the backlog to the workers of the round in progress.
func (c *Campaign[C]) startBacklog() {
	for _, q := range c.backlog {
		c.hunt.After(func() { c.examine(q) }, func() { c.afterExamining(q) })
	}
	c.backlog = nil
}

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
		left := time.Until(deadline) + c.Grace
		if left <= 0 {
			cancel()
		}
		defer time.AfterFunc(left, cancel).Stop()
	}
	do(ctx)
}
