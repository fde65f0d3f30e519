package simtest

import (
	"errors"
	"fmt"

	"gyre/harness/evidence"
	"gyre/internal/display"
	"gyre/sim"
)

// Stable adds the check that a value, such as a row or the leader, does not keep changing while what is wanted stays
// the same. read returns both, and is called after every event, also during faults. wanted may be nil:
//
//	b.Stable("the leader", func() (value, wanted any) { return leader, nil })
//	b.Stable("the pods", func() (value, wanted any) { return pods, spec })
//
// Both are compared by content, through pointers and including unexported fields. The test fails if one contains a
// function, a channel or a cycle. Each field, element and map entry is a key with a history of its own, so to move many
// keys once is progress.
//
// A change of wanted explains a few changes of each key that follow it, and so does each fault, however long it lasts.
// Beyond those, the check fails if a key keeps returning to earlier values, if it changes far more often than without
// the faults, or if it still changes Config.Settle after the last fault and the last change of wanted. Unless the test
// sets Config.Settle, a loop that is slow or still makes progress gets more time.
func (b *Bed[M]) Stable(name string, read func() (value, wanted any)) {
	b.stable = append(b.stable, stableCheck{name, read})
}

type stableCheck struct {
	name string
	read func() (value, wanted any)
}

var errUnstable = errors.New("the value keeps changing")

// incomparable is the property of a Stable check that returns what cannot be compared. It is a mistake in the test.
const incomparable = "incomparable"

// stability is what a run has seen of a Stable check.
type stability struct {
	value, wanted keyTree
	histories     []*keyHistory // of the keys of value that have changed

	edits               int
	backlog             backlog
	changedAt, editedAt sim.Time
	isViolated          bool
}

func newStability(p *Plan) *stability {
	return &stability{
		value:  keyTree{isWhole: p.comparesWholeValues},
		wanted: keyTree{isWhole: p.comparesWholeValues, maps: map[uint64]*key{}},
	}
}

// update returns the keys that have changed in the value and in what is wanted.
func (s *stability) update(value, wanted any) (changed, edited []changedKey, err error) {
	defer func() {
		switch v := recover().(type) {
		case nil:
		case incomparableError:
			err = v
		default:
			panic(v)
		}
	}()
	return s.value.update(value), s.wanted.update(wanted), nil
}

// evalStable reads each Stable value, and reports whether the run continues.
func (r *runner[M]) evalStable() bool {
	for n, c := range r.bed.stable {
		i := len(r.bed.eventually) + n
		s := &r.outcome.series[i]
		changed, edited, err := s.update(c.read())
		if err != nil {
			text := fmt.Sprintf("the Stable check %q returns a value that cannot be compared: %v", c.name, err)
			r.outcome.stopWith(builtinViolation(incomparable, text))
			return false
		}
		if !s.isKnown || len(changed)+len(edited) == 0 {
			s.isKnown = true
			continue
		}
		r.dropIdleBacklog(s.stability)
		if len(edited) > 0 {
			s.edits, s.editedAt = s.edits+1, r.bed.Now()
			s.backlog.add(edited)
			r.stopEditor()
		}
		if len(changed) > 0 && !r.checkKeys(i, changed) {
			return false
		}
	}
	return true
}

// checkKeys records the keys of the i-th check that an event has changed, and reports whether the run continues.
func (r *runner[M]) checkKeys(i int, changed []changedKey) bool {
	s, event := &r.outcome.series[i], r.newChange(errUnstable)
	calm := event.at.Sub(max(r.faultsEnd, s.editedAt))
	for _, k := range changed {
		if r.onChange != nil {
			r.onChange(i, k.id, k.String())
		}
		c := r.recordKey(s.stability, k.key, &event)
		if calm <= r.config.Settle || s.isViolated || r.extendDeadline(s.stability, k.history, c) {
			continue
		}
		s.isViolated = true
		v := violation{property: s.name, rung: evidence.Closure.String(), class: relapse, check: i, key: k.id}
		v.stopsEditors = r.stopsEditors
		remark := fmt.Sprintf(", %s after the last fault and the last change of what is wanted", display.Time(calm))
		if k.parent != nil {
			remark = " at " + k.path() + remark
		}
		if !r.violate(v, errUnstable, remark+r.editorsRemark()) {
			return false
		}
	}
	s.changedAt = event.at
	return true
}

// recordKey adds a change to the history of k.
func (r *runner[M]) recordKey(s *stability, k *key, event *change) keyChange {
	if k.history == nil {
		k.history = &keyHistory{key: k}
		s.histories = append(s.histories, k.history)
	}
	h, c := k.history, keyChange{change: event, isExplained: s.backlog.take(k, &s.wanted)}
	if r.plan.comparesWholeValues {
		r.recordWholeValue(s, h, c)
		return c
	}
	isSameInstant := h.at == event.at // A host that resumes works off its whole backlog at once, which counts once.
	h.advance(event.at, s.edits)
	if event.at > r.faultsEnd {
		h.calm++
	}
	c.isExplained = c.isExplained || s.edits > 0 && h.count <= changesPerEdit
	if isSameInstant {
		return c
	}
	h.visit(&c, k.state())
	if k.isReused { // Objects with fresh names never recur, but the value between them does.
		h.visit(&c, s.value.root.hash)
	}
	if s.edits == 0 || h.count > 1 {
		h.add(c)
	}
	return c
}
