package client

import (
	"fmt"
	"slices"
	"time"

	"gyre/internal/gosim/program/requests/hurl"
)

// After the faults, a client waits until the service answers again, reads its writes back, and then waits until the
// service acknowledges writes again. That comes last because a service may have its reasons to refuse them, such as a
// quota, and its data must be checked all the same.

// awaitRecovery runs rounds until the service answers one without errors of its own, and returns that round.
func (c *client) awaitRecovery() (r *round) {
	c.timeout, c.isRecovering = c.recoveryTimeout(), true
	c.retry(func() *reply {
		c.loggedIn = false
		r = c.round()
		if r.obstacle != nil {
			c.moveOn()
		}
		return r.obstacle
	})
	c.say("recovered")
	return r
}

// awaitLeader runs rounds after r until one creates an object, or until the deadline, and returns the last. Replicas
// that answer but take no writes may have no leader, without which they cannot catch up.
func (c *client) awaitLeader(r *round, deadline time.Time) *round {
	const longestPause = 30 * time.Second
	for pause := time.Second; slices.ContainsFunc(c.readings, (*reading).canShowLoss); pause *= 2 {
		pause = min(pause, longestPause, time.Until(deadline))
		if pause <= 0 || slices.ContainsFunc(c.file.Entries, r.creates) {
			break
		}
		time.Sleep(pause)
		r = c.round()
	}
	return r
}

// awaitWrites runs further rounds until each write that r lacks has been acknowledged and read back, or until the
// deadline.
func (c *client) awaitWrites(r *round, deadline time.Time) {
	refused := slices.DeleteFunc(slices.Clone(c.file.Entries), func(e *hurl.Entry) bool {
		return !e.Role.Writes() || r.acknowledged(e) || e.IsDraft && !c.acknowledged[e]
	})
	for pause := time.Second; len(refused) > 0; pause *= 2 {
		c.sayTotals() // The simulator may not wait for the end.
		for i, e := range refused {
			if i == 0 || r.replies[e] != nil || c.isEarlierModel { // What an earlier refusal keeps from being sent adds nothing.
				c.say("refused", e.Line, r.whyRefused(e))
			}
		}
		left := time.Until(deadline)
		if left <= 0 {
			return
		}
		time.Sleep(min(pause, left))
		c.moveOn()
		c.readings, c.loggedIn = nil, false
		c.triesDeletes = slices.ContainsFunc(refused, func(e *hurl.Entry) bool { return e.Role == hurl.Delete })
		r = c.round()
		before := len(refused)
		refused = slices.DeleteFunc(refused, func(e *hurl.Entry) bool {
			if r.acknowledged(e) {
				c.say("resumed", e.Line)
			}
			return r.acknowledged(e)
		})
		if len(refused) < before {
			c.readBack()
		}
	}
}

func (r *round) acknowledged(e *hurl.Entry) bool { return r.replies[e] != nil && r.replies[e].ok() }

func (r *round) creates(e *hurl.Entry) bool { return e.Role == hurl.Write && r.acknowledged(e) }

// whyRefused says what has become of an entry that the round has not seen acknowledged.
func (r *round) whyRefused(e *hurl.Entry) string {
	switch {
	case r.replies[e] != nil:
		return r.replies[e].String()
	case r.firstFailure != nil:
		return fmt.Sprintf("cannot be sent, because line %d %s", r.firstFailure.entry.Line, r.firstFailure)
	}
	return "cannot be sent, for lack of a capture"
}
