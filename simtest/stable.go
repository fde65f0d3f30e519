package simtest

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"gyre/internal/display"
	"gyre/internal/harness"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// Stable adds the check that a value, such as a row or the leader, converges once what is wanted stays the same. read
// returns both. It is called after every event, also during faults, and must change nothing. wanted may be nil:
//
//	b.Stable("the leader", func() (value, wanted any) { return leader, nil })
//	b.Stable("the pods", func() (value, wanted any) { return pods, spec })
//
// Gyre holds the edits, which are the operations and timers that change wanted, and waits. A value that converges
// passes, however late, unless the test sets Config.Settle. The check fails if the value still changes or grows after
// about a day of virtual time, if a part of it keeps returning to earlier values, or if a part changes far more often
// than without the faults. Some runs wait while a link stays cut or slow, or a host stays down.
//
// A timer that only reacts to the loop, or to its own edits, is part of it, and is not held. Nor is one that also
// changes the value: the value must then converge between its edits. If that decides nothing, the check has no
// verdict, which fails the test.
//
// Both values are compared by content, through pointers and including unexported fields. A part of the value that has a
// String or an Error method has changed only if its text has changed too. Each field, element and map entry is a key
// with a history of its own, so to move many keys once is progress.
func (b *Bed[M]) Stable(name string, read func() (value, wanted any)) {
	b.stable = append(b.stable, stableCheck{name, read})
}

type stableCheck struct {
	name string
	read func() (value, wanted any)
}

// These are the two ways in which a Stable check fails. Each is a cause of its own.
var (
	errUnstable = errors.New("the value keeps changing")
	errGrowing  = errors.New("the value keeps growing")
)

// duringFault is the class of growth that needs a fault to last.
const duringFault = "while a fault lasts"

// incomparable is the property of a Stable check that returns what cannot be compared. It is a mistake in the test.
const incomparable = "incomparable"

// stability is what a run has seen of a Stable check.
type stability struct {
	value, wanted keyTree
	histories     []*keyHistory // of the keys of value that have changed
	largest       int           // the most elements and entries that value has had

	edits      int // the events that have changed wanted
	entryEdits int // those that have changed only entries of maps
	editedAt   sim.Time

	gap               gap
	changing, growing activity
	credits           int // only for old files; see recordWholeValue
}

func newStability(p *Plan, hosts harness.Cast) *stability {
	return &stability{
		value: keyTree{
			root: key{label: hosts}, isWhole: p.rules == wholeValues,
			hasNoTexts: p.rules == contentOnly || p.rules == unheldEdits,
		},
		wanted:   keyTree{isWanted: true, hasNoTexts: true, entries: map[uint64]int{}},
		gap:      gap{wanted: map[uint64]int{}},
		changing: activity{err: errUnstable}, growing: activity{err: errGrowing},
	}
}

// update returns the keys that have changed in the value, and whether what is wanted has changed.
func (s *stability) update(value, wanted any) (changed []changedKey, isEdited bool, err error) {
	err = tryHashing(func() {
		old := s.wanted.root.hash
		edited := s.wanted.update(wanted)
		isEdited = s.wanted.root.hash != old
		if isEdited && s.value.root.isSet {
			s.countEntryEdits(edited)
		}
		changed = s.value.update(value)
	})
	return changed, isEdited, err
}

// countEntryEdits records an edit of the given keys of what is wanted, if all of them lie in entries of maps.
func (s *stability) countEntryEdits(edited []changedKey) {
	if slices.ContainsFunc(edited, func(k changedKey) bool { return k.outermostEntry() == nil }) {
		return
	}
	entries := map[uint64]int{}
	for _, k := range edited {
		entries[k.outermostEntry().entry] = s.wanted.entries[k.outermostEntry().entry] + 1
	}
	maps.Copy(s.wanted.entries, entries)
	s.entryEdits += min(len(edited), 1)
}

// editsOf returns the number of edits so far that concern the key k of the value. If that and what is wanted are maps
// with common keys, the edit of one entry concerns no other.
func (s *stability) editsOf(k *key) int {
	if entry := k.outermostEntry(); entry != nil {
		if own, isWanted := s.wanted.entries[entry.entry]; isWanted {
			return s.edits - s.entryEdits + own
		}
	}
	return s.edits
}

// evalStable reads each Stable value, and reports whether the run continues.
func (r *runner[M]) evalStable() bool {
	r.valuesPerRead = 0
	for n, c := range r.bed.stable {
		i := len(r.bed.eventually) + n
		s := &r.outcome.series[i]
		changed, isEdited, err := s.update(c.read())
		if err != nil {
			text := fmt.Sprintf("the Stable check %q returns a value that cannot be compared: %v", c.name, err)
			r.outcome.stopWith(builtinViolation(incomparable, text))
			return false
		}
		r.valuesPerRead += s.value.values + s.wanted.values
		r.outcome.valuesRead += s.value.work() + s.wanted.work()
		if !s.isKnown {
			s.isKnown, s.largest = true, s.value.size
			continue
		}
		if isEdited || len(changed) > 0 {
			r.sampler.changes, r.sampler.changedIn = r.sampler.changes+1, r.bed.Events()
		}
		if isEdited {
			r.recordEdit(s.stability)
		}
		if len(changed) > 0 {
			r.bed.hold.recordChange(r.bed.stepping, isEdited)
			g, now := &s.gap, r.bed.Now()
			g.longestPause, g.changedAt = max(g.longestPause, now.Sub(max(g.start, g.changedAt))), now
			if !r.checkKeys(i, changed) {
				return false
			}
		}
	}
	r.lastRead, r.sampler.readAt = r.bed.Events(), r.bed.Now()
	r.bed.hold.endStep()
	return true
}

// recordEdit notes that what is wanted has just changed.
func (r *runner[M]) recordEdit(s *stability) {
	if h := r.bed.hold; h != nil {
		s.gap.wanted[s.wanted.root.hash]++
		h.recurs = h.recurs || h.spares != nil && s.gap.wanted[s.wanted.root.hash] >= recurrence
		inLoop, isReaction := h.recordEdit(r.bed.Now(), r.bed.stepping)
		if isReaction && r.onLoopEdit != nil {
			r.onLoopEdit()
		}
		if isReaction && r.isWaiting || inLoop != nil && !r.judgeGap(s, inLoop) {
			return
		}
	}
	s.gap.start, s.gap.longestPause, s.gap.busy = r.bed.Now(), 0, 0
	s.edits, s.editedAt, s.credits = s.edits+1, r.bed.Now(), s.credits+changesPerEdit
	s.changing.restart()
	s.growing.restart()
}

// calmSince returns the time of the last fault or edit.
func (r *runner[M]) calmSince(s *stability) sim.Time { return max(r.faultsEnd, s.editedAt) }

// hasStableDeadline reports whether Config.Settle is the deadline of the Stable checks.
func (r *runner[M]) hasStableDeadline() bool {
	return (r.hasStatedSettle || r.plan.rules == wholeValues) && !r.plan.neverHeals
}

// checkKeys records the keys of the i-th check that an event has changed, and reports whether the run continues.
func (r *runner[M]) checkKeys(i int, changed []changedKey) bool {
	s, event := r.outcome.series[i].stability, r.newChange(errUnstable)
	calm, hasGrown := event.at.Sub(r.calmSince(s)), s.value.size > s.largest
	s.largest = max(s.largest, s.value.size)
	for _, k := range changed {
		h, a, id := r.recordKey(s, k.key, &event), &s.changing, k.id
		h.recent = append(h.recent[max(0, len(h.recent)+1-longestCycle):], moment{event.at, r.lastRead, event.event})
		r.sampler.hasRepeats = r.sampler.hasRepeats || h.count >= recurrence
		if hasGrown && k.isAdded {
			a, id = &s.growing, addedKeys
		}
		if r.onChange != nil {
			r.onChange(i, id, k.String())
		}
		if calm > 0 {
			a.record(h, moment{event.at, r.lastRead, event.event}, calm, calm > r.config.Settle)
		}
		fails := r.hasStableDeadline() || h.returns > toleratedChanges+changesPerEvent*event.outside
		if !fails || calm <= r.config.Settle || a.isDecided || s.gap.busy > 0 || r.spares != nil {
			continue
		}
		remark := k.place() + r.calmRemark(calm)
		if !r.hasStableDeadline() {
			remark += fmt.Sprintf(": it has returned to an earlier value %d times", h.returns)
		}
		if !r.violateStable(i, a, id, remark, slices.Clone(h.recent)) {
			return false
		}
	}
	return true
}

func (r *runner[M]) calmRemark(calm sim.Duration) string {
	if r.plan.hasLastingFault() {
		return ", " + display.Time(calm) + " after the last change of what is wanted, while the fault lasts"
	}
	return ", " + display.Time(calm) + " after the last fault and the last change of what is wanted"
}

// violateStable records that an activity of the i-th check does not end, and reports whether the run continues. shown
// are the changes that the finding shows.
func (r *runner[M]) violateStable(i int, a *activity, key uint64, remark string, shown []moment) bool {
	s := &r.outcome.series[i]
	a.isDecided, a.isViolated, r.hasUnrest = true, true, true
	v := violation{property: s.name, rung: evidence.Closure.String(), class: relapse, check: i, key: key}
	if r.plan.hasLastingFault() { // As far as this run shows, it ends with the fault.
		v.class = transient
	}
	v.formerly = r.formerSymptoms(s.stability, a, v.class)
	if v.class == transient && a == &s.growing {
		v.class = duringFault
	}
	v.unrest = &unrest{a.err, shown, r.calmSince(s.stability), shown[len(shown)-1].through < r.bed.Events()}
	return r.violate(v, a.err, remark+r.bed.hold.remark())
}
