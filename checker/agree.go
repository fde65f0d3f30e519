package checker

import (
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// agree finds terminators that a router takes for established although the leader has no row for them.
type agree struct{}

func (agree) name() string { return "agree" }

// verdict reports entries that stayed established without a usable row for longer than the bound.
func (agree) verdict(c *Checker, e *endState) verdict.Verdict {
	found := c.findEntryProblems(func(t *view.Term) (string, sim.Time) {
		return c.missingRowReason(t), max(t.Since, t.Gone)
	})
	for i := range found {
		found[i].text = "is still established at its router, but " + found[i].problem
	}
	return c.transientVerdict(e, found, "everything established has its row")
}

// missingRowReason says why a terminator that its router considers established has no usable row (database record)
// on the leader. It returns an empty string if the terminator is not established or its row is in order.
func (c *Checker) missingRowReason(t *view.Term) string {
	switch {
	case t.State != model.Established:
		return ""
	case c.view.Gossip != nil && t.EntryPlace != noPlace && c.createForbidden(t.EntryPlace):
		return "" // With gossip, controllers hide a terminator that policies forbid, and nobody tells the router.
	case !t.Row:
		return "has no row"
	case c.view.Places[t.Place].Owner != t.Host:
		return "has a row of another router"
	}

	// The row is in the log, but the leader may not have applied that entry yet.
	leader, createIndex := c.members.member(c.view.Leader.Node), t.Created
	if leader != nil && leader.joined && leader.applied < createIndex {
		return "has no row on the leader"
	}
	return ""
}
