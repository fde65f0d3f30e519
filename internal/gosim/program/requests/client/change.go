package client

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gosim/program/requests/hurl"
)

// This file updates and deletes the object of a round. An update or a delete is never resent. Nor is an object changed
// while an earlier request for it may still arrive, if that could rightly undo the change: a late write would reset its
// fields, and a late update could create it again, or reach another object that has got its ID.

// updatesAtOnce reports whether the updates of this round race with each other, as they do in half of the rounds.
func (c *client) updatesAtOnce() bool { return !c.DryRun && !c.isRecovering && (c.rounds-1)%4 < 2 }

// deletes reports whether this round runs its deletes. Half of the objects stay, to show that writes are kept.
func (c *client) deletes() bool {
	switch {
	case c.DryRun:
		return c.rounds > 1
	case c.isRecovering:
		return c.triesDeletes
	}
	return (c.rounds+c.ID)%2 == 0
}

// racers returns the updates that go out together with e, which is the first of them: those of the same object that
// follow it in the file, or else a second copy.
func (c *client) racers(e *hurl.Entry) []*hurl.Entry {
	rest := c.file.Entries[slices.Index(c.file.Entries, e):]
	isOther := func(next *hurl.Entry) bool { return next.Role != hurl.Update || next.Object != e.Object }
	if n := slices.IndexFunc(rest, isOther); n >= 0 {
		rest = rest[:n]
	}
	if len(rest) == 1 {
		return []*hurl.Entry{e, e}
	}
	return rest
}

// update sends an update, perhaps together with the next ones, whose replies it leaves in the round.
func (c *client) update(e *hurl.Entry, vars hurl.Vars, r *round) *reply {
	o, entries := r.objects[e.Object], []*hurl.Entry{e}
	if o == nil || !o.acknowledged || o.mayBeRewritten {
		return nil
	}
	if c.updatesAtOnce() {
		entries = c.racers(e)
	}
	var all []request
	var assignments []string
	for _, e := range entries {
		if e.Lacks(vars) == "" {
			o.updates++
			own := maps.Clone(vars)
			own[hurl.Value] = fmt.Sprintf("%sv%dx", vars[hurl.Unique], o.updates)
			all, assignments = append(all, request{e, own}), append(assignments, fmt.Sprint(e.Field, "=", own[hurl.Value]))
		}
	}
	c.call(e, vars, assignments...)
	var replies []*reply
	if len(all) == 1 {
		replies = []*reply{c.sendInRound(e, all[0].vars)}
	} else {
		replies = c.sendAll(all)
	}
	words := []any{"return"}
	for i, one := range replies {
		o.mayBeUpdated = o.mayBeUpdated || !one.isServed()
		if one.ok() {
			words, o.fields[one.entry.Field] = append(words, assignments[i]), all[i].vars[hurl.Value].(string)
		}
		if !r.acknowledged(one.entry) {
			r.replies[one.entry] = one
		}
	}
	if len(words) > 1 {
		c.say(words...)
		c.tryReadingsOf(o)
	}
	return r.replies[e]
}

// remove sends a delete, unless the object is to stay.
func (c *client) remove(e *hurl.Entry, vars hurl.Vars, r *round) *reply {
	o := r.objects[e.Object]
	if o == nil || !o.acknowledged || o.mayBeRewritten || o.mayBeUpdated || !c.deletes() {
		return nil
	}
	c.call(e, vars)
	result := c.sendInRound(e, vars)
	if result.ok() {
		o.isGone = true
		c.say("return")
		c.tryReadingsOf(o)
	}
	return result
}

var updatedValue = regexp.MustCompile(`u\d+r\d+xv\d+x`)

// field returns which update has written what a read has captured of a field, or Initial.
func (r *reply) field(name string) string {
	values := slices.Compact(updatedValue.FindAllString(hurl.Text(r.Captured[name]), -1))
	if len(values) == 0 {
		return Initial
	}
	return strings.Join(values, "+")
}

// sendRead sends a read or a list. IDs may be reused after a delete, so the reply to a read must then be about the
// unique value of its round.
func (c *client) sendRead(e *hurl.Entry, vars hurl.Vars) *reply {
	r, unique := c.send(e, vars), hurl.Text(vars[hurl.Unique])
	if r.ok() && e.Role == hurl.Read && e.MayBeDeleted && !strings.Contains(r.response.Text, unique) &&
		!strings.Contains(r.response.Request.URL.String(), unique) && !e.Sends(hurl.Unique) {
		r.Mismatch = "{{unique}} in the response, since the ID of a deleted object may be reused"
	}
	return r
}
