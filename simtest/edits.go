package simtest

import "gyre/sim"

// changesPerEdit is the number of changes of each key that an edit explains. An edit is an event that changes what is
// wanted.
const changesPerEdit = 4

// A backlog counts the edits that a loop may still be working off. If the value and what is wanted are maps with common
// keys, the edit of an entry is no work for the other entries.
type backlog struct {
	edits   int
	ofMap   map[*key]int   // the edits that have changed only entries of that map
	ofEntry map[uint64]int // by key.entry
	done    map[work]int   // the changes that they have explained
}

// A work is a key of the value, and the wanted entry that it stands for, if any.
type work struct {
	key   *key
	entry uint64
}

// add adds an edit that has changed the given keys of what is wanted.
func (b *backlog) add(changed []changedKey) {
	if b.edits == 0 {
		*b = backlog{ofMap: map[*key]int{}, ofEntry: map[uint64]int{}, done: map[work]int{}}
	}
	b.edits++
	var entries []*key
	for _, c := range changed {
		switch entry := c.outermostEntry(); {
		case entry == nil, len(entries) > 0 && entry.parent != entries[0].parent:
			return
		case len(entries) == 0, entry != entries[len(entries)-1]:
			entries = append(entries, entry)
		}
	}
	b.ofMap[entries[0].parent]++
	for _, c := range entries {
		b.ofEntry[c.entry]++
	}
}

// take reports whether the backlog explains another change of k, and counts that change if so.
func (b *backlog) take(k *key, wanted *keyTree) bool {
	edits, w := b.edits, work{key: k}
	if c := k.outermostEntry(); c != nil && wanted.maps[c.entry] != nil {
		w.entry = c.entry
		edits += b.ofEntry[c.entry] - b.ofMap[wanted.maps[c.entry]]
	}
	if b.done[w] >= changesPerEdit*edits {
		return false
	}
	b.done[w]++
	return true
}

// shortestIdleTime is the least time without a change or a fault after which a loop has no backlog.
const shortestIdleTime = 15 * sim.Second

// dropIdleBacklog forgets the edits of s if the loop has had the time to act on them, and has done nothing.
func (r *runner[M]) dropIdleBacklog(s *stability) {
	now, idleTime := r.bed.Now(), max(shortestIdleTime, 2*r.bed.pace.fired)
	since := max(s.changedAt, s.editedAt)
	if s.backlog.edits == 0 || now.Sub(since) <= idleTime || r.plan.comparesWholeValues {
		return
	}
	for _, d := range r.plan.Steps {
		if _, isFault := classOf(&d); !isFault || d.At > now || d.At.Sub(since) > idleTime {
			continue
		}
		since = max(since, r.endOf(d))
	}
	if now.Sub(since) > idleTime {
		s.backlog = backlog{}
	}
}
