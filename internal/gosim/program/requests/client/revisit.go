package client

import (
	"maps"
	"net/http"
	"slices"
	"time"

	"gyre/internal/gosim/program/requests/hurl"
)

// This file updates and deletes the objects of earlier rounds, so that a fault can fall between two changes of one
// object. Each round is revisited at most once, since a second change would hide the loss of the first.

// A revisit is the updates, or the deletes, that the objects of a round are yet to get.
type revisit struct {
	round    *round
	changes  []request // in the order of the file
	due      int       // the number of the round after which they are sent
	isRepeat bool      // the first change is a delete whose answer was lost
	counters []string  // of that delete; see idsOf
}

// planRevisit decides what becomes of a round that has kept its objects. Of four such rounds, two get their deletes
// later, one gets updates, and one stays as it is until it has been read back.
func (c *client) planRevisit(r *round) {
	if !c.IsFourthModel || c.KeepsOldObjects || c.deletes() {
		return
	}
	// The age grows with the run, and is never less than the five rounds between two late deletes. So a fault that lasts
	// as long sees the delete of an object that is older than itself.
	const minAge = 5
	v := revisit{round: r, due: c.rounds + minAge + c.rounds/4}
	c.survivors++
	stays := c.survivors%4 == 0
	switch {
	case stays && !c.IsFifthModel:
	case (c.survivors%2 == 1 || c.survivors%8 == 0) && r.deletes != nil:
		v.changes = r.deletes
	default:
		for _, e := range c.file.Entries {
			if o := r.objects[e.Object]; o != nil && o.lastUpdate.entry == e && c.mayRepeat(e) {
				v.changes = append(v.changes, request{entry: e, vars: o.lastUpdate.vars})
			}
		}
	}
	isUnsafe := func(q request) bool {
		o := r.objects[q.entry.Object]
		return o == nil || !o.acknowledged || o.mayBeRewritten || o.mayBeUpdated
	}
	switch {
	case v.changes == nil || slices.ContainsFunc(v.changes, isUnsafe):
	case stays || c.DefersRevisits:
		c.reserved = append(c.reserved, v)
	default:
		c.revisits = append(c.revisits, v)
	}
}

// mayRepeat reports whether the reads of an object still fit it if an update is sent again. They may not if they follow
// a request with an unknown effect, which the update could undo.
func (c *client) mayRepeat(update *hurl.Entry) bool {
	mayHaveChanged := false
	for _, e := range c.file.From(update) {
		if mayHaveChanged && (e.Role == hurl.Read || e.Role == hurl.List) && e.Object == update.Object {
			return false
		}
		mayHaveChanged = mayHaveChanged || e.Role == hurl.Claim || e.Role == hurl.Load && e.Method != http.MethodGet
	}
	return !c.feedsLater(update)
}

// revisitDue makes the revisits that are due after the round r.
func (c *client) revisitDue(r *round) {
	if slices.ContainsFunc(c.file.Entries, r.creates) {
		c.revisitFirst(func(v revisit) bool { return v.isRepeat && v.due <= c.rounds })
	}
	c.revisitFirst(func(v revisit) bool { return !v.isRepeat && v.due <= c.rounds })
}

// revisitAfterFaults sends the oldest updates and deletes that are left, so that even a short run has some.
func (c *client) revisitAfterFaults() {
	c.revisitFirst(func(v revisit) bool { return v.isRepeat })
	for _, role := range []hurl.Role{hurl.Update, hurl.Delete} {
		c.revisitFirst(func(v revisit) bool { return v.changes[0].entry.Role == role })
	}
}

// revisitFirst makes the first revisit that matches, or postpones it if its objects are not up to date.
func (c *client) revisitFirst(matches func(revisit) bool) {
	const postponement = 8
	i := slices.IndexFunc(c.revisits, func(v revisit) bool { return matches(v) && c.hasRetiredIDs(v) })
	if i < 0 {
		return
	}
	v := c.revisits[i]
	c.revisits = slices.Delete(c.revisits, i, i+1)
	if slices.ContainsFunc(v.changes, func(q request) bool { return !c.isUpToDate(v.round.objects[q.entry.Object]) }) {
		v.due = c.rounds + postponement
		c.revisits = append(c.revisits, v)
		return
	}
	if v.isRepeat && !c.readBeforeRepeat(v) {
		return
	}
	for ; len(v.changes) > 0; v.changes = v.changes[1:] {
		if result := c.changeOld(v.round, v.changes[0]); !result.ok() {
			switch {
			case v.isRepeat && (result.isServed() || len(v.counters) > 0):
			case v.isRepeat || !c.planRepeat(v.round, v.changes, result):
				c.failed = append(c.failed, v)
			}
			return // The next delete may count on this one.
		}
	}
}

// changeOld sends a change of an object of the earlier round r, and reads the object if that is acknowledged.
func (c *client) changeOld(r *round, q request) *reply {
	o := r.objects[q.entry.Object]
	q.vars = maps.Clone(q.vars)
	for name := range c.session { // The client may have logged in again.
		if _, isOfRound := r.vars[name]; !isOfRound {
			delete(q.vars, name)
		}
	}
	q.vars = c.vars(q.vars)
	result := c.overlap(o, []request{q})[0]
	if result.ok() && o.lastRead != nil {
		c.read(o.lastRead, false)
	}
	return result
}

// isUpToDate reports whether the nodes that answer agree on an object, and have its acknowledged changes. To change it
// otherwise could repair what the final reads must find.
func (c *client) isUpToDate(o *object) bool {
	timeout := c.timeout
	defer func() { c.timeout = timeout }()
	return !slices.ContainsFunc(c.readings, func(again *reading) bool {
		if again.object != o || !again.canShowLoss() {
			return false
		}
		holders := c.holders(idOf(again.entry, again.vars))
		if len(holders) > 1 && !c.isRecovering { // A node that is cut off must not hold the client up until it is back.
			c.timeout = time.Second
		}
		answers := c.poll(again, holders).answers()
		return len(answers) != 1 || o.isBehind(answers[0])
	})
}
