package view

import (
	"cmp"
	"slices"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/scope"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// The log takes one entry at a time, so a repair may have to wait for the entries of all other terminators. This file
// measures the time that the log has spent on needed entries. A log that stalls or spins earns no further time.

const (
	// entriesPerWrite is how many entries a needed one may take, since a request that waits for long is repeated.
	entriesPerWrite = 32
	// writesPerPlace is how many needed entries of each place a repair may wait for: the policies that take it away and
	// give it back, a delete and a create. A terminator that is passed over for longer misses its deadline.
	writesPerPlace = 6
)

// logWork is the time that the log has spent on needed entries.
type logWork struct {
	totals    []workTotal  // one for each of the latest of them
	total     sim.Duration // up to the last
	unneeded  sim.Duration // the time of the other entries since then
	lastEntry sim.Time
}

// leaderWork is the time that a lagging leader has spent on needed entries which its followers had applied before. It
// answers no later write until then.
type leaderWork struct {
	logWork
	owed []uint64 // the indexes of those that it has yet to apply
}

// A workTotal has the time at which a needed entry was applied, and the total before it.
type workTotal struct {
	at     sim.Time
	before sim.Duration
}

// Wrote must be called for each entry that Log.Apply returns, before the view learns of its facts.
func (v *View) Wrote(e *model.Entry) {
	v.countRepetition(e)
	w, cost := &v.logWork, v.params.ApplyCost+v.delayAt(v.Leader.Node)
	w.unneeded += min(cost, v.Now.Sub(w.lastEntry))
	w.lastEntry = v.Now
	isNeeded := e.Origin == model.ByOperator
	for _, f := range v.Log.Facts() {
		isNeeded = v.takeNeed(&f) || isNeeded
	}
	if !isNeeded {
		return
	}
	v.addWork(w, min(w.unneeded, entriesPerWrite*cost))
	w.unneeded = 0
	k := slices.Index(v.net.ctls, v.Leader.Node)
	if v.net.lag[v.Leader.Node] > 0 && v.applied[k] < v.Log.Index() {
		v.leaderWork.owed = append(v.leaderWork.owed, v.Log.Index())
	}
}

// leaderApplied must be called when the leader has applied the log up to an index.
func (v *View) leaderApplied(index uint64) {
	w := &v.leaderWork
	i, isOwed := slices.BinarySearch(w.owed, index)
	w.owed = w.owed[i:]
	if isOwed {
		w.owed, w.lastEntry = w.owed[1:], v.Now
		v.addWork(&w.logWork, v.net.lag[v.Leader.Node])
	}
}

// addWork records a needed entry that is applied now.
func (v *View) addWork(w *logWork, spent sim.Duration) {
	if keep := writesPerPlace * len(v.Places); len(w.totals) > 2*keep {
		w.totals = slices.Delete(w.totals, 0, len(w.totals)-keep)
	}
	w.totals = append(w.totals, workTotal{v.Now, w.total})
	w.total += spent
}

// takeNeed reports whether a fact is the first create or the first delete of its place since an event has reached that.
func (v *View) takeNeed(f *ledger.Fact) bool {
	i, ok := v.byPlace[f.Row.Place]
	if !ok || f.Kind != ledger.Created && f.Kind != ledger.Deleted {
		return false
	}
	last := &v.Places[i].createdAfter
	if f.Kind == ledger.Deleted {
		last = &v.Places[i].deletedAfter
	}
	was := *last
	*last = 1 + v.Clock.Phase(scope.OfPlace(f.Row.Place, &v.SDKs)).Event
	return *last != was
}

// LogWorkSince returns the time that the log has spent on needed entries since a time, beyond the little that every
// limit allows for.
func (v *View) LogWorkSince(from sim.Time) sim.Duration {
	return max(v.workSince(&v.logWork, from), v.workSince(&v.leaderWork.logWork, from))
}

func (v *View) workSince(w *logWork, from sim.Time) sim.Duration {
	latest := w.totals[max(0, len(w.totals)-writesPerPlace*len(v.Places)):]
	i, _ := slices.BinarySearchFunc(latest, from+1, func(t workTotal, at sim.Time) int { return cmp.Compare(t.at, at) })
	if i == len(latest) {
		return 0
	}
	return max(0, min(w.total-latest[i].before, w.lastEntry.Sub(from))-clock.MinEventCost)
}
