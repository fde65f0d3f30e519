package raftkv

import (
	"errors"
	"slices"
	"strings"

	"gyre/simtest"
)

// Record makes c, and the copies that At makes of it from now on, add their reads and writes to a history under the
// given name. Its model must be simtest.Map, and every client that writes must record:
//
//	history := b.Linearizable(simtest.Map())
//	...
//	kv.Record(history, "alice")
//
// A stale read is recorded like any other, so the check fails if it has returned an old value. A list counts as a read
// of each key, and a conflict as a read of its key. Store.Put and Store.Delete are recorded too, and watches are not.
// Unique values reveal the most.
func (c *Client) Record(history *simtest.History, name string) {
	c.history, c.name, c.store.recorded.history = history, name, history
	c.store.recordEdits()
}

// recorded is what the clients that record have in common.
type recorded struct {
	history *simtest.History // nil until a client records
	edits   int              // those that it has
	keys    []string         // those that they have tried to write, sorted
	// values has the value that a client has seen for each ModRevision, since the model compares values.
	values map[version]string
}

type version struct {
	key         string
	modRevision int64
}

// recordCall records that q begins, and returns a done function that also records its end.
func (c *Client) recordCall(q *request, done func(Response, error)) func(Response, error) {
	all := &c.store.recorded
	var write *simtest.Call
	if q.isWrite() {
		write = all.recordWrite(c.history, c.name, q)
	}
	keys := all.readBy(q)
	reads := make([]*simtest.Call, len(keys))
	for i, key := range keys {
		reads[i] = c.history.Call(c.name, "get", key)
	}
	return func(r Response, err error) {
		seen := all.learn(r)
		for i, read := range reads {
			if err == nil && write == nil || errors.Is(err, ErrConflict) {
				read.Return(seen[keys[i]])
			} else {
				read.Abort()
			}
		}
		switch {
		case write == nil || errors.Is(err, ErrTimeout):
		case err == nil:
			write.Return(true)
		default:
			write.Abort()
		}
		done(r, err)
	}
}

// recordEdits records that the edits so far have begun, once there is a history.
func (s *Store) recordEdits() {
	for all := &s.recorded; all.history != nil && all.edits < len(s.edits); all.edits++ {
		e := &s.edits[all.edits]
		e.call = all.recordWrite(all.history, "the user", e.request)
	}
}

func (all *recorded) recordWrite(history *simtest.History, client string, q *request) *simtest.Call {
	if i, isKnown := slices.BinarySearch(all.keys, q.key); !isKnown {
		all.keys = slices.Insert(all.keys, i, q.key)
	}
	switch old, isKnown := all.values[version{q.key, q.revision}]; {
	case q.isConditional && (isKnown || q.revision == 0):
		return history.Call(client, "cas", q.key, old, q.value)
	case q.verb == verbDelete:
		return history.Call(client, "delete", q.key)
	}
	return history.Call(client, "put", q.key, q.value)
}

// readBy returns the keys that q may read.
func (all *recorded) readBy(q *request) []string {
	switch {
	case q.verb == verbList:
		return slices.DeleteFunc(slices.Clone(all.keys), func(key string) bool { return !strings.HasPrefix(key, q.key) })
	case q.verb == verbGet || q.isConditional:
		return []string{q.key}
	}
	return nil
}

// learn notes the versions in r, and returns its values by key.
func (all *recorded) learn(r Response) map[string]string {
	if all.values == nil {
		all.values = map[version]string{}
	}
	seen := map[string]string{}
	for _, e := range append([]Entry{r.Entry}, r.Entries...) {
		if e.ModRevision != 0 {
			seen[e.Key], all.values[version{e.Key, e.ModRevision}] = e.Value, e.Value
		}
	}
	return seen
}
