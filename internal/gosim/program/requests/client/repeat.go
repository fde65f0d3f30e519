package client

import (
	"cmp"
	"net/http"
	"path"
	"slices"
	"strings"

	"gyre/internal/gosim/program/requests/hurl"
)

// This file repeats a delete whose answer was lost, as real clients do. The repetition is a revisit, which waits until
// the service takes writes again. Any answer to it is right, since the first attempt may have taken effect.

// longestCounter is the length above which an ID counts as random.
const longestCounter = 15

// planRepeat schedules the deletes of a round again if the answer to the first of them was lost, and reports whether
// they are sure to be sent.
func (c *client) planRepeat(r *round, deletes []request, result *reply) bool {
	if !c.IsFifthModel || result == nil || result.entry.Role != hurl.Delete || !result.isLost() {
		return false
	}
	counters, isNamed := c.idsOf(deletes[0])
	if !isNamed {
		return false
	}
	if len(counters) > 0 { // Its repetition may never become safe, so the caller must not count on it.
		c.revisits = append(c.revisits, revisit{round: r, changes: deletes[:1], isRepeat: true, counters: counters})
		return false
	}
	c.revisits = append(c.revisits, revisit{round: r, changes: deletes, due: c.rounds + 1, isRepeat: true})
	return true
}

// isLost reports whether a request may have reached the service, although no answer of the service has come back.
func (r *reply) isLost() bool {
	return r.response == nil && !r.isUnsent() ||
		r.status() == http.StatusBadGateway || r.status() == http.StatusGatewayTimeout
}

// idsOf reports whether a request names its object, by the unique value or by a captured ID. counters are the captures
// that are too short to be random. A service may give such an ID to a later object, as SQLite does.
func (c *client) idsOf(q request) (counters []string, isNamed bool) {
	isNamed = q.entry.Sends(hurl.Unique)
	for _, e := range c.file.Entries[:slices.Index(c.file.Entries, q.entry)] {
		for _, capture := range e.Captures {
			if e.Role == hurl.Setup || e.Role == hurl.Login || !q.entry.Sends(capture.Name) {
				continue
			}
			id := idIn(q.vars, capture.Name)
			if len(id) <= longestCounter && !strings.Contains(id, hurl.Text(q.vars[hurl.Unique])) {
				counters = append(counters, capture.Name)
			}
			isNamed = true
		}
	}
	return counters, isNamed
}

// idIn returns the ID in a capture, which may be a Location.
func idIn(vars hurl.Vars, capture string) string { return path.Base(hurl.Text(vars[capture])) }

// hasRetiredIDs reports whether the service has moved past the counters of a repeated delete: this client has got none
// of their values twice, and keeps two later objects with greater ones. A service that takes the greatest ID plus one
// cannot return to them, and one that fills gaps would have done so.
func (c *client) hasRetiredIDs(v revisit) bool {
	q := v.changes[0]
	own := v.round.objects[q.entry.Object].lastRead
	for _, name := range v.counters {
		id, seen, greater := idIn(q.vars, name), map[string]bool{}, 0
		for _, again := range c.readings {
			if own == nil || again.entry != own.entry || again.vars[name] == nil {
				continue
			}
			other := idIn(again.vars, name)
			if seen[other] {
				return false
			}
			if seen[id] && !again.object.mayBeGone && cmp.Or(len(other)-len(id), strings.Compare(other, id)) > 0 {
				greater++
			}
			seen[other] = true
		}
		if greater < 2 {
			return false
		}
	}
	return true
}

// readBeforeRepeat reads the object of a repeated delete, which would hide that the object has come back. It reports
// whether the delete may follow. A counter must be vacant: another client may have got it, or the first attempt may
// still arrive.
func (c *client) readBeforeRepeat(v revisit) bool {
	o := v.round.objects[v.changes[0].entry.Object]
	if o.lastRead == nil {
		return len(v.counters) == 0
	}
	r := c.read(o.lastRead, false)
	return len(v.counters) == 0 || r.showsAbsence() && (!r.HasStatus || r.saysAbsent())
}
