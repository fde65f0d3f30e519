package raftkv

import (
	"maps"
	"slices"
	"strings"
)

// A state is the state machine that raft replicates.
type state struct {
	values       map[string]string
	modRevisions map[string]int64
	changes      []Entry // the change with the revision n has the index n-1
}

func newState() state { return state{values: map[string]string{}, modRevisions: map[string]int64{}} }

func (s *state) revision() int64 { return int64(len(s.changes)) }

func (s *state) entry(key string) Entry {
	return Entry{Key: key, Value: s.values[key], ModRevision: s.modRevisions[key]}
}

// write applies a put or a delete. To delete a missing key changes nothing.
func (s *state) write(q *request) error {
	present := s.modRevisions[q.key]
	if q.isConditional && q.revision != present {
		return ErrConflict
	}
	if q.verb == verbPut || present != 0 {
		s.change(Entry{Key: q.key, Value: q.value, ModRevision: s.revision() + 1, Deleted: q.verb == verbDelete})
	}
	return nil
}

func (s *state) change(e Entry) {
	s.changes = append(s.changes, e)
	if e.Deleted {
		delete(s.values, e.Key)
		delete(s.modRevisions, e.Key)
	} else {
		s.values[e.Key], s.modRevisions[e.Key] = e.Value, e.ModRevision
	}
}

// read returns the response to q. That to a write has the key as it is now.
func (s *state) read(q *request) Response {
	r := Response{Revision: s.revision()}
	switch q.verb {
	case verbList:
		for _, key := range slices.Sorted(maps.Keys(s.values)) {
			if strings.HasPrefix(key, q.key) {
				r.Entries = append(r.Entries, s.entry(key))
			}
		}
	case verbWatch:
		for _, e := range s.changes[min(q.revision, s.revision()):] {
			if strings.HasPrefix(e.Key, q.key) {
				r.Entries = append(r.Entries, e)
			}
		}
	default:
		r.Entry = s.entry(q.key)
	}
	return r
}
