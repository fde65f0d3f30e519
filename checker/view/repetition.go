package view

import (
	"slices"

	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// A follower that lags forwards a router's write, and gives up before it has applied that itself. If the router asks
// again and again, each copy puts the follower further behind. This file tells that part of a backlog, which is the
// cluster's own doing, from the part that the lag explains.

// repetitions has the needless entries in the backlog of one follower.
type repetitions struct {
	copies   map[termWrite]int // entries without effect since the follower last had no backlog
	needless []uint64          // their indexes, beyond those that a router cannot avoid
	ahead    map[uint64]uint64 // how many of those were waiting when a policy changed, by the index of that change
}

type termWrite struct {
	verb model.Verb
	term model.TermID
}

// countRepetition is called for each new entry of the log.
func (v *View) countRepetition(e *model.Entry) {
	if e.Origin == model.ByOperator {
		for k := range v.net.ctls {
			if r := &v.repetitions[k]; len(r.needless) > 0 {
				r.ahead[v.Log.Index()] = uint64(len(r.needless))
			}
		}
	}
	k := slices.Index(v.net.ctls, e.Source)
	if e.Origin != model.ByRouter || k < 0 || e.Source == v.Leader.Node || v.net.lag[e.Source] == 0 {
		return
	}
	r := &v.repetitions[k]
	if r.copies == nil {
		r.copies, r.ahead = map[termWrite]int{}, map[uint64]uint64{}
	}
	hasEffect := slices.ContainsFunc(v.Log.Facts(), func(f ledger.Fact) bool {
		return f.Kind == ledger.Created || f.Kind == ledger.Deleted
	})
	terms := e.Terms
	if len(terms) == 0 {
		terms = []model.TermID{e.Term}
	}
	// The first entry may have had no effect either. Then the router's request times out while the follower waits.
	unavoidable := 2 + int(v.params.WaitForIndex/max(1, v.params.RequestTimeout))
	isNeedless := true
	for _, term := range terms {
		write := termWrite{e.Verb, term}
		r.copies[write]++
		if hasEffect {
			r.copies[write] = 1
		}
		isNeedless = isNeedless && r.copies[write] > unavoidable
	}
	if isNeedless {
		r.needless = append(r.needless, v.Log.Index())
	}
}

// applied forgets the entries up to an index. isCurrent says that the follower has no others to apply.
func (r *repetitions) applied(index uint64, isCurrent bool) {
	if isCurrent {
		*r = repetitions{}
		return
	}
	n, _ := slices.BinarySearch(r.needless, index+1)
	r.needless = r.needless[n:]
	delete(r.ahead, index)
}

// indexWithoutRepetitions returns the index that a follower would have had to reach for a change, if no needless entry
// had been ahead of that. While another fault keeps the follower from the log, those entries make no difference.
func (v *View) indexWithoutRepetitions(ctl sim.NodeID, change policyChange) uint64 {
	ahead := v.repetitions[slices.Index(v.net.ctls, ctl)].ahead[change.index]
	if ahead == 0 || v.net.paused[ctl] || !v.net.canConnect(v.Leader.Node, ctl) {
		return change.index
	}
	return change.index - ahead
}
