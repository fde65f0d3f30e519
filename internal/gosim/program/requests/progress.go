package requests

import (
	"slices"

	"gyre/internal/gosim/program/requests/client"
	"gyre/internal/gosim/program/requests/hurl"
)

// This file says which answers count for "expect progress".

// noteProgress takes the return of the pending call of s. An acknowledged change is progress. Any other answer counts
// only if the client's latest write was acknowledged too: the service is not to blame for the time that a client spends
// on reads before it tries the next write.
func (c *Checker) noteProgress(s *clientState, words []string) {
	own, role := c.state(s.Name, ""), s.entry.Role
	isAcknowledged := role.Writes() && (role != hurl.Claim || slices.Contains(words, client.Won))
	isAnswered := role != hurl.Claim || slices.Contains(words, client.Lost)
	if role == hurl.Write {
		own.awaitsWrite = false
	}
	own.hasProgressed = isAcknowledged || isAnswered && !own.awaitsWrite
	if isAcknowledged {
		c.hasChanged, c.Acknowledged = true, s.entry
	}
}

// HasProgressed reports whether the latest return that a client has printed counts as progress.
func (c *Checker) HasProgressed(name string) bool {
	return c.clients[name] != nil && c.clients[name].hasProgressed
}

// AsksForProgress reports whether a client has rounds left, and a change to send that is more than an untried guess.
func (c *Checker) AsksForProgress(name string) bool {
	isChange := func(e *hurl.Entry) bool { return e.Role.Writes() && (!e.IsDraft || c.hasChanged) }
	return (c.clients[name] == nil || !c.clients[name].isIdle) && slices.ContainsFunc(c.File.Entries, isChange)
}
