package client

import (
	"net/http"
	"slices"
	"time"

	"gyre/internal/gosim/program/requests/hurl"
)

// This file waits until the service accepts changes of old objects again. That comes after everything has been read
// back, so that these changes cannot hide a loss.

// awaitOldObjects repeats some of the revisits that are left until they are acknowledged. It gives up on a refusal at
// the deadline, since an object may have become immutable, but never on a server error.
func (c *client) awaitOldObjects(deadline time.Time) {
	left := c.finalRevisits()
	if len(left) == 0 {
		return
	}
	c.sayTotals() // The simulator may not wait for the end.
	c.say("revisiting")
	for pause := time.Second; ; pause *= 2 {
		c.loggedIn = false
		var refused []revisit
		for _, v := range left {
			if rest := c.completeRevisit(v); len(rest.changes) > 0 {
				refused = append(refused, rest)
			}
		}
		for _, v := range left {
			e := v.changes[0].entry
			if !slices.ContainsFunc(refused, func(v revisit) bool { return v.changes[0].entry == e }) {
				c.say("resumed", e.Line)
			}
		}
		if len(refused) == 0 || c.HasNoFaults || !time.Now().Before(deadline) {
			return
		}
		if len(refused) < len(left) { // A rate limit may let only one change through at a time.
			pause = time.Second
		}
		left = refused
		c.sayTotals()
		time.Sleep(min(pause, time.Until(deadline)))
	}
}

// finalRevisits returns a few revisits with updates and a few with deletes. It prefers the latest that have failed, and
// then the oldest.
func (c *client) finalRevisits() (chosen []revisit) {
	const perRole = 4
	untried := slices.DeleteFunc(slices.Concat(c.reserved, c.revisits), func(v revisit) bool { return v.counters != nil })
	slices.SortStableFunc(untried, func(a, b revisit) int { return a.round.number - b.round.number })
	slices.Reverse(c.failed)
	for _, role := range []hurl.Role{hurl.Update, hurl.Delete} {
		isUnfit := func(v revisit) bool { return v.changes[0].entry.Role != role || !c.isOwed(v.round, v.changes[0].entry) }
		failed := slices.DeleteFunc(slices.Clone(c.failed), isUnfit)
		all := slices.Concat(failed[:min(len(failed), perRole/2)], slices.DeleteFunc(slices.Clone(untried), isUnfit))
		chosen = append(chosen, all[:min(len(all), perRole)]...)
	}
	return chosen
}

// isOwed reports whether a round has prepared its objects for a change as it would have without faults. If it has not,
// the service may be right to refuse: the request that empties a folder may have failed, or an ETag may be stale.
func (c *client) isOwed(r *round, change *hurl.Entry) bool {
	mayPrevent := func(e *hurl.Entry) bool {
		switch {
		case e.Method == http.MethodGet && !e.Role.Writes():
			return c.AllowsStaleReads && e.Role == hurl.Read && e.Line < change.Line && change.UsesCaptureOf(e)
		case r.acknowledged(e), !c.acknowledged[e]:
			return false
		case e.Role == hurl.Delete:
			return e.Line < change.Line && !slices.ContainsFunc(r.deletes, func(q request) bool { return q.entry == e })
		}
		return e != change && (e.Line < change.Line || r.replies[e] != nil)
	}
	return (!change.IsDraft || c.acknowledged[change]) && !slices.ContainsFunc(c.file.Entries, mayPrevent)
}

// completeRevisit sends the changes of v until one is refused, and returns v with the changes that are left.
func (c *client) completeRevisit(v revisit) revisit {
	for ; len(v.changes) > 0 && c.isOwed(v.round, v.changes[0].entry); v.changes = v.changes[1:] {
		q := v.changes[0]
		var failure *reply
		c.retry(func() *reply {
			failure = c.changeAtAnyNode(v.round, q)
			if failure == nil || failure.isServed() || q.entry.IsDraft {
				return nil
			}
			return failure
		})
		if failure != nil {
			c.say("refused", q.entry.Line, failure)
			return v
		}
	}
	return revisit{}
}

// changeAtAnyNode tries a change at each node that has its object. It returns nil once one has accepted it. Otherwise
// it prefers a refusal to a server error, which may come from a follower, and both to a redirect.
func (c *client) changeAtAnyNode(r *round, q request) (failure *reply) {
	for _, node := range c.route(q.entry, q.vars, 0) {
		c.node, q.nodes = slices.Index(c.Nodes, node), []string{node}
		result := c.changeIfPresent(r, q)
		if result == nil {
			return nil
		}
		if failure == nil || failure.isUnprocessed() || !failure.isServed() && !result.isUnprocessed() {
			failure = result
		}
		c.loggedIn = false // A session may be valid only at the node of its login.
	}
	return failure
}

// changeIfPresent sends a change, and returns the reply that has kept it from being acknowledged, or nil. It leaves a
// missing object alone: either an earlier attempt has deleted that, or reading back has shown its loss.
func (c *client) changeIfPresent(r *round, q request) (failure *reply) {
	if obstacle := c.logIn(); obstacle != nil {
		return obstacle
	}
	o := r.objects[q.entry.Object]
	i := slices.IndexFunc(c.readings, func(again *reading) bool { return again.object == o && again.canShowLoss() })
	if i >= 0 {
		again := c.readings[i]
		switch result := c.send(again.entry, c.vars(again.vars)); again.answer(result) {
		case "":
			return result
		case Missing:
			return nil
		}
	} else if o.mayBeGone { // No read can tell.
		return nil
	}
	if result := c.changeOld(r, q); !result.ok() {
		return result
	}
	return nil
}
