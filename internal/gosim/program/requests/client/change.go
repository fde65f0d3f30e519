package client

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gosim/program/requests/hurl"
)

// This file updates and deletes the object of a round. Neither change is resent in that round. Nor is an object changed
// while an earlier request for it may still arrive, if that could rightly undo the change: a late write would reset its
// fields, and a late update could create it again, or reach another object that has got its ID.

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

// feedsLater reports whether a later entry uses a capture of an update. No other update may then overlap or repeat it,
// since the capture would be out of date.
func (c *client) feedsLater(e *hurl.Entry) bool {
	usesIt := func(later *hurl.Entry) bool { return later.UsesCaptureOf(e) }
	return !c.isEarlierModel && slices.ContainsFunc(c.file.From(e)[1:], usesIt)
}

// racers returns the updates that go out together with e, which is the first of them: those of the same object that
// follow it in the file, or else a second copy. In every other cycle they go to different nodes.
func (c *client) racers(e *hurl.Entry, vars hurl.Vars) (all []request) {
	rest := c.file.From(e)
	n := slices.IndexFunc(rest, func(next *hurl.Entry) bool {
		return next.Role != hurl.Update || next.Object != e.Object || c.feedsLater(next)
	})
	switch {
	case n == 0:
		rest = rest[:1]
	case n == 1 || len(rest) == 1:
		rest = []*hurl.Entry{e, e}
	case n > 1:
		rest = rest[:n]
	}
	for i, e := range rest {
		if e.Lacks(vars) == "" {
			all = append(all, request{e, vars, c.route(e, vars, i*(c.rounds/roundsPerCycle%2))})
		}
	}
	return all
}

// update sends an update, perhaps together with the next ones, whose replies it leaves in the round.
func (c *client) update(e *hurl.Entry, vars hurl.Vars, r *round) *reply {
	o, alone := r.objects[e.Object], []request{{entry: e, vars: vars}}
	if o == nil || !o.acknowledged || o.mayBeRewritten {
		return nil
	}
	var replies []*reply
	switch pattern := c.pattern(); {
	case pattern == changesFirst:
		replies = c.overlap(o, c.racers(e, vars), c.overlappingRead(alone[0], o))
	case pattern == readFirst:
		if !c.feedsLater(e) {
			replies = c.overlap(o, alone)
		}
		replies = append(replies, c.overlap(o, c.overlappingRead(alone[0], o), alone)...)
	case c.isEarlierModel && !c.DryRun && !c.isRecovering && (c.rounds-1)%4 < 2:
		replies = c.change(o, c.racers(e, vars))
	default:
		replies = c.change(o, alone)
	}
	for _, one := range replies {
		if one.entry.Role == hurl.Update && !r.acknowledged(one.entry) {
			r.replies[one.entry] = one
		}
	}
	return r.replies[e]
}

// remove sends a delete, unless the object is to stay.
func (c *client) remove(e *hurl.Entry, vars hurl.Vars, r *round) *reply {
	o, deletion := r.objects[e.Object], []request{{entry: e, vars: vars}}
	if o == nil || !o.acknowledged || o.mayBeRewritten || o.mayBeUpdated || !c.deletes() {
		return nil
	}
	var update []request
	if last := o.lastUpdate; last.entry != nil && !c.feedsLater(last.entry) && !c.usesStateSince(last.entry, e) {
		// Both go to one node, since replicas may rightly resolve such a conflict in favour of the update.
		deletion[0].nodes = c.route(e, vars, 0)[:1]
		update = []request{{last.entry, last.vars, deletion[0].nodes}}
	}
	switch c.pattern() {
	case changesFirst:
		if !slices.Contains(c.FinalDeletes, e.Object) {
			update = nil
		}
		return c.overlap(o, update, deletion, c.overlappingRead(deletion[0], o))[len(update)]
	case readFirst:
		c.overlap(o, update)
		if o.mayBeUpdated {
			return nil
		}
		read := c.overlappingRead(deletion[0], o)
		return c.overlap(o, read, deletion)[len(read)]
	default:
		result := c.change(o, deletion)[0]
		isFinal := c.IsFourthModel && !c.DryRun && slices.Contains(c.FinalDeletes, e.Object)
		if isFinal && result.ok() && update != nil { // An update that always undoes a delete needs no race to show.
			update[0].nodes = []string{result.node}
			c.overlap(o, update)
		}
		return result
	}
}

// usesStateSince reports whether a delete uses what has been captured since an update, such as an ETag, which a
// repetition of the update would outdate.
func (c *client) usesStateSince(update, deletion *hurl.Entry) bool {
	rest := c.file.From(update)
	return slices.ContainsFunc(rest[:slices.Index(rest, deletion)], deletion.UsesCaptureOf)
}

// change sends an update or a delete. In the earlier models, several updates can be one operation.
func (c *client) change(o *object, all []request) (replies []*reply) {
	var sent, acknowledged []string
	for i, q := range all {
		all[i] = o.withValue(q)
		sent = append(sent, all[i].assignments()...)
	}
	c.call(all[0].entry, all[0].vars, sent...)
	if len(all) == 1 {
		replies = []*reply{c.sendInRound(all[0].entry, all[0].vars)}
	} else {
		replies = c.sendAll(all)
	}
	for i, r := range replies {
		if r.ok() {
			acknowledged = append(acknowledged, all[i].assignments()...)
		}
	}
	c.noteChanges(o, all, replies)
	if slices.ContainsFunc(replies, (*reply).ok) {
		c.say(returnLine(acknowledged))
		c.tryReadingsOf(o)
	}
	return replies
}

// withValue returns an update with the object's next value, and any other request as it is.
func (o *object) withValue(q request) request {
	if q.entry.Role == hurl.Update {
		o.updates++
		q.vars = maps.Clone(q.vars)
		q.vars[hurl.Value] = fmt.Sprintf("%sv%dx", q.vars[hurl.Unique], o.updates)
	}
	return q
}

// assignments returns the word FIELD=VALUE of an update, and nothing for another request.
func (q request) assignments() []string {
	if q.entry.Role != hurl.Update {
		return nil
	}
	return []string{fmt.Sprint(q.entry.Field, "=", q.vars[hurl.Value])}
}

// noteChanges notes what some concurrent requests have done to an object.
func (c *client) noteChanges(o *object, all []request, replies []*reply) {
	earlier := o.assigned
	for i, r := range replies {
		if r.entry.Role == hurl.Delete {
			o.mayBeGone, o.isGone = true, r.ok()
		}
		if r.entry.Role != hurl.Update {
			continue
		}
		o.lastUpdate, o.mayBeUpdated = all[i], o.mayBeUpdated || c.isInDoubt(r)
		if !r.ok() {
			continue
		}
		field := r.entry.Field
		o.fields[field], o.assigned = hurl.Text(all[i].vars[hurl.Value]), append(o.assigned, all[i].assignments()...)
		o.overwritten = append(o.overwritten, field+"="+Initial)
		for _, old := range earlier {
			if strings.HasPrefix(old, field+"=") {
				o.overwritten = append(o.overwritten, old)
			}
		}
	}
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
