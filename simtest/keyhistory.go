package simtest

import (
	"fmt"

	"gyre/sim"
)

// A keyHistory records the changes of one key of a Stable value over a whole run.
type keyHistory struct {
	key     *key
	total   int         // the number of its changes
	changes []keyChange // at most one for each instant, and not the first after an edit
	at      sim.Time    // of the latest change
	calm    int         // the changes since the last fault and the latest edit

	// These describe the changes since the latest edit.
	edits        int // the number of that edit
	count        int
	longestPause sim.Duration
	visits       map[uint64]visits // by state
	hadConverged bool              // before that edit; it is reset once a keyChange says so
}

type visits struct {
	all, sinceEvent int
	outside         int // see change.outside
}

// recurrence is the number of visits of a state that is evidence of an oscillation.
const recurrence = 3

type keyChange struct {
	*change
	isExplained bool // by edits
	recurs      bool // the key keeps returning to this state, with no edit in between
	recursAlone bool // likewise, and with no fault or operation in between
	isFreshWork bool // the key had converged before the latest edit, and this is its first record since
}

// advance counts a change of the key. edits is the number of edits so far.
func (h *keyHistory) advance(now sim.Time, edits int) {
	pause := now.Sub(h.at)
	if h.edits != edits {
		// A spin keeps its rhythm across an edit, whereas work ends and waits for the next edit.
		h.hadConverged = h.hadConverged || h.count > changesPerEdit && pause > h.longestPause*3/2
		h.edits, h.count, h.calm, h.longestPause, h.visits = edits, 0, 0, 0, nil
	} else if h.total > 0 {
		h.longestPause = max(h.longestPause, pause)
	}
	h.at = now
	h.count++
	h.total++
}

// visit notes that the change c leads to a state, and whether that recurs.
func (h *keyHistory) visit(c *keyChange, state uint64) {
	if h.visits == nil {
		h.visits = map[uint64]visits{}
	}
	v := h.visits[state]
	if v.outside != c.outside {
		v.sinceEvent = 0
	}
	v = visits{v.all + 1, v.sinceEvent + 1, c.outside}
	h.visits[state] = v
	c.recurs, c.recursAlone = c.recurs || v.all >= recurrence, c.recursAlone || v.sinceEvent >= recurrence
}

func (h *keyHistory) add(c keyChange) {
	c.isFreshWork, h.hadConverged = h.hadConverged, false
	h.changes = append(h.changes, c)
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

// longestSeries returns the most unexplained changes that satisfy keep, and between which the key does not converge.
func (h *keyHistory) longestSeries(keep func(keyChange) bool) (longest []change) {
	var series []change
	for _, c := range h.changes {
		if c.isFreshWork {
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

// busiestKey returns the changes that satisfy keep, of the key that has the most which no operation has made.
func (s *stability) busiestKey(keep func(keyChange) bool) (most []change) {
	for _, h := range s.histories {
		if len(h.changes) > len(most) {
			most = longer(most, h.where(func(c keyChange) bool { return keep(c) && !c.byOperation }))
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
