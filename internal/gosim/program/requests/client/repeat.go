package client

import (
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
// it has done so.
func (c *client) planRepeat(r *round, deletes []request, result *reply) bool {
	if !c.IsFifthModel || result == nil || result.entry.Role != hurl.Delete || !result.isLost() ||
		!c.namesOneObject(deletes[0]) {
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

// namesOneObject reports whether a request cannot reach a later object, because it names its own by the unique value
// or by a random ID. A service may give the number of a deleted object to the next one, as SQLite does.
func (c *client) namesOneObject(q request) bool {
	isNamed := q.entry.Sends(hurl.Unique)
	for _, e := range c.file.Entries[:slices.Index(c.file.Entries, q.entry)] {
		for _, capture := range e.Captures {
			if e.Role == hurl.Setup || e.Role == hurl.Login || !q.entry.Sends(capture.Name) {
				continue
			}
			id := path.Base(hurl.Text(q.vars[capture.Name])) // It may be a Location.
			if len(id) <= longestCounter && !strings.Contains(id, hurl.Text(q.vars[hurl.Unique])) {
				return false
			}
			isNamed = true
		}
	}
	return isNamed
}
