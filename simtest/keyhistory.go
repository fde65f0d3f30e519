package simtest

import (
	"fmt"

	"gyre/sim"
)

// changesPerEdit is the number of changes of each key that an edit allows. An edit changes what is wanted.
const changesPerEdit = 4

// A keyHistory records the changes of one key of a Stable value over a whole run.
type keyHistory struct {
	key     *key
	total   int         // the number of its changes
	changes []keyChange // before the wait: at most one for each instant, and not the first after an edit
	at      sim.Time    // of the latest change
	recent  []moment    // the latest changes, as many as a cycle in a report can have

	// These describe the changes since the latest edit.
	edits   int // the number of that edit
	count   int
	returns int               // the unexplained changes that recur alone
	visits  map[uint64]visits // by state
	late    []moment          // the first changes after Config.Settle
}

type visits struct {
	all, sinceEvent int
	outside         int // see change.outside
}

// recurrence is the number of visits of a state that is evidence of an oscillation.
const recurrence = 3

type keyChange struct {
	*change
	isExplained bool // all edits so far allow as many changes as the key has had since the last one
	recurs      bool // the key keeps returning to this state, with no edit in between
	recursAlone bool // likewise, and with no fault or operation in between
	series      int  // changes count together if they have the same number
}

// recordKey adds a change to the history of k, and returns that.
func (r *runner[M]) recordKey(s *stability, k *key, event *change) *keyHistory {
	if k.history == nil {
		k.history = &keyHistory{key: k, visits: map[uint64]visits{}}
		s.histories = append(s.histories, k.history)
	}
	h, c := k.history, keyChange{change: event, series: s.edits}
	if r.plan.rules == wholeValues {
		r.recordWholeValue(s, h, c)
		return h
	}
	isSameInstant := h.at == event.at // A host that resumes works off its whole queue at once, which counts once.
	h.advance(event.at, s.edits)
	if isSameInstant {
		return h
	}
	h.visit(&c, k.state())
	if k.isReused { // Objects with fresh names never recur, but the value between them does.
		h.visit(&c, s.value.root.hash)
	}
	c.isExplained = h.count <= changesPerEdit*max(s.editsOf(k), min(s.edits, 1))
	if c.recursAlone && !c.isExplained {
		h.returns++
	}
	if r.plan.rules == unheldEdits && r.omission != nil { // Such a file may show a spin whose edits cannot be held.
		c.isExplained, c.series = h.count <= changesPerEdit*min(s.edits, 1), 0
	}
	if !r.isWaiting && (s.edits == 0 || h.count > 1) {
		h.changes = append(h.changes, c)
	}
	return h
}

// advance counts a change of the key. edits is the number of edits so far.
func (h *keyHistory) advance(now sim.Time, edits int) {
	if h.edits != edits {
		h.edits, h.count, h.returns, h.late = edits, 0, 0, nil
		clear(h.visits)
	}
	h.at = now
	h.count++
	h.total++
}

// visit notes that the change c leads to a state, and whether that recurs.
func (h *keyHistory) visit(c *keyChange, state uint64) {
	v := h.visits[state]
	if v.outside != c.outside {
		v.sinceEvent = 0
	}
	v = visits{v.all + 1, v.sinceEvent + 1, c.outside}
	h.visits[state] = v
	c.recurs, c.recursAlone = c.recurs || v.all >= recurrence, c.recursAlone || v.sinceEvent >= recurrence
}

// where returns the changes that satisfy keep.
func (h *keyHistory) where(keep func(keyChange) bool) (kept []change) {
	for _, c := range h.changes {
		if keep(c) {
			kept = append(kept, *c.change)
		}
	}
	return kept
}

// longestSeries returns the most unexplained changes that satisfy keep, with no edit between them.
func (h *keyHistory) longestSeries(keep func(keyChange) bool) (longest []change) {
	var series []change
	for i, c := range h.changes {
		if i > 0 && c.series != h.changes[i-1].series {
			series = nil
		}
		if !c.isExplained && keep(c) {
			series = append(series, *c.change)
			longest = longer(longest, series)
		}
	}
	return longest
}

func anyChange(keyChange) bool       { return true }
func isUnexplained(c keyChange) bool { return !c.isExplained }

func longer(a, b []change) []change {
	if len(b) > len(a) {
		return b
	}
	return a
}

// busiestKey returns the changes of the key that has the most, without those that an operation has made.
func (s *stability) busiestKey() (most []change) {
	for _, h := range s.histories {
		if len(h.changes) > len(most) {
			most = longer(most, h.where(func(c keyChange) bool { return !c.byOperation }))
		}
	}
	return most
}

// countRecurringKeys counts the changes with which a key of a Stable value keeps returning to earlier values.
func (e *experiment) countRecurringKeys() {
	e.suspects = nil
	for _, h := range e.series[e.check].histories {
		e.suspects = longer(e.suspects, h.longestSeries(func(c keyChange) bool { return c.recurs }))
		e.consider(h, h.longestSeries(func(c keyChange) bool { return c.recursAlone }),
			"it keeps returning to earlier values")
	}
}

// countBusierKeys counts the changes of a key beyond factor times as many as it has in the run without faults. That run
// also shows how much work the edits are, so here an edit explains only the first change that follows it.
func (e *experiment) countBusierKeys(control *stability, factor int) {
	type counts struct{ all, unexplained int }
	byID, most := map[uint64]counts{}, counts{}
	for _, h := range control.histories {
		n := counts{h.total, len(h.where(isUnexplained))}
		byID[h.key.id], most = n, counts{max(most.all, n.all), max(most.unexplained, n.unexplained)}
	}
	for _, h := range e.series[e.check].histories {
		consider := func(changes []change, usual int) {
			e.consider(h, changes[min(len(changes), factor*usual):], fmt.Sprintf(controlEvidence, usual))
		}
		usual := byID[h.key.id]
		if h.key.hasBeenReused() {
			usual = most
		}
		consider(h.longestSeries(anyChange), usual.unexplained)
		if !control.value.isWhole {
			consider(h.where(anyChange), most.all) // A fault may move the work to another key.
		}
	}
}

// consider makes the given changes of a key the evidence of e, unless e has evidence that exceeds the limit earlier.
func (e *experiment) consider(h *keyHistory, counted []change, evidence string) {
	e.suspects = longer(e.suspects, counted)
	over := e.excess(counted)
	if len(over) > 0 && (e.key == nil || over[0].event < e.excess(e.counted)[0].event) {
		e.key, e.counted, e.evidence = h, counted, evidence
	}
}
