package linear

import (
	"gyre/model"
	"gyre/sim"
)

// attempts follows what routers do about each terminator id: when they set out to create a row, and when they give it
// up. The log shows both only later.
type attempts struct {
	requested map[attempt]int64      // the logical time of the last request for a create that has not been applied
	entries   map[model.TermID]entry // those that a router is establishing or has established
	rows      map[model.TermID]rowTimes
	abandoned map[model.TermID]rowTimes // the ids that a router has given up before they had a row
	routers   []routerTimes             // by node

	step      uint64 // the last one in which an entry has changed
	stepBegan int64
}

// An attempt identifies a router's decision to create a row. Only the reference has generations.
type attempt struct {
	id  model.TermID
	gen uint64
}

// An entry is a terminator in a router's registry. Its times are logical.
type entry struct {
	hostedSince int64
	hadRow      bool
}

type rowTimes struct {
	since   int64 // see Op.since
	created sim.Time
	givenUp moment // zero unless its router has ceased to host it
}

// A moment is a time on the judge's clock and on the virtual one.
type moment struct {
	at   int64
	when sim.Time
}

type routerTimes struct {
	ended       int64    // when its last process ended, with all its entries
	reconnected sim.Time // when one of its control channels has last opened or closed
}

func newAttempts(nodes int) attempts {
	return attempts{
		requested: map[attempt]int64{}, entries: map[model.TermID]entry{}, rows: map[model.TermID]rowTimes{},
		abandoned: map[model.TermID]rowTimes{}, routers: make([]routerTimes, nodes),
	}
}

func (a *attempts) router(node sim.NodeID) *routerTimes {
	a.routers = grow(a.routers, int(node))
	return &a.routers[node]
}

// hosted returns the entry of an id, if the present process of the router has it.
func (a *attempts) hosted(router sim.NodeID, id model.TermID) (entry, bool) {
	e, ok := a.entries[id]
	return e, ok && e.hostedSince > a.router(router).ended
}

// entryChanged handles a router's note that a terminator in its registry has entered a state.
func (j *Judge) entryChanged(router sim.NodeID, note *model.Msg) {
	a, id := &j.attempts, note.Term
	e, wasHosted := a.hosted(router, id)
	if isHosted := note.State == model.Establishing || note.State == model.Established; isHosted == wasHosted {
		return
	}
	if a.step != j.step {
		a.step, a.stepBegan = j.step, j.tick()
	}
	now := moment{j.tick(), j.at}
	row, hasRow := a.rows[id]
	if wasHosted {
		delete(a.entries, id)
		row.givenUp = now
	} else {
		a.entries[id], row.givenUp = entry{hostedSince: now.at, hadRow: hasRow}, moment{}
		delete(a.abandoned, id)
	}
	switch {
	case hasRow:
		a.rows[id] = row
	case wasHosted && !e.hadRow:
		// A router that works off several changes in one step makes one decision, however many ids it uses up.
		a.abandoned[id] = rowTimes{since: min(e.hostedSince, a.stepBegan), givenUp: now}
	}
}

// created handles a row that is created now, and returns its Op.since.
func (a *attempts) created(router sim.NodeID, key attempt, now moment) int64 {
	row, wasAbandoned := a.abandoned[key.id]
	if !wasAbandoned {
		row.since = now.at
	}
	if requested, ok := a.requested[key]; ok {
		row.since = min(row.since, requested)
	}
	if e, ok := a.hosted(router, key.id); ok && !e.hadRow { // The request may have waited for a channel.
		row.since, e.hadRow = min(row.since, e.hostedSince), true
		a.entries[key.id] = e
	}
	delete(a.requested, key)
	delete(a.abandoned, key.id)
	row.created = now.when
	a.rows[key.id] = row
	return row.since
}

// deleted handles a row that is deleted now. In the result, givenUp is zero if the router has lost the row with its
// process, or has never known it.
func (a *attempts) deleted(router sim.NodeID, id model.TermID, now moment) rowTimes {
	row := a.rows[id]
	delete(a.rows, id)
	if _, ok := a.hosted(router, id); ok {
		row.givenUp = now
	}
	return row
}
