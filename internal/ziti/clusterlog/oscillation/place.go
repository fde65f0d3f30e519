package oscillation

import (
	"slices"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// A placeState is the detector's state for one Place.
type placeState struct {
	Place
	Names   Place // the same in names, as far as they are known
	Rows    int   // how many terminators exist
	Creates uint64
	Gaps    []gap // terminators that were deleted and have not come back, oldest first
	Used    []usedID
	Spin    *series   // the current series of unexplained cycles
	Forced  *series   // the current series of explained cycles
	Emptied time.Time // when the last terminator went
	// a terminator was re-created after its router had denied knowing it; see cycle
	Denied   bool
	LastSeen time.Time
}

// empty reports whether the place has no terminator.
func (p *placeState) empty() bool { return p.Rows == 0 }

// oscillating reports whether the current series of unexplained cycles counts as an oscillation.
func (p *placeState) oscillating() bool { return p.Spin != nil && p.Spin.Proven }

// A gap is a deleted terminator that has not been replaced yet.
type gap struct {
	Row terminator
	ID  string
	At  time.Time
	By  Deleter
	Who string

	Tunnel bool // its router hosted the service itself
	Spoken bool // the log does not say who changes what, so the service may have gone, too
}

// A usedID is a terminator id that was recently used at a place.
type usedID struct {
	ID    string
	By    Deleter // of its newest delete; 0 while it exists
	Index uint64  // of its newest change in the raft log
	At    time.Time
}

// Limits for each place.
const (
	gapsMax = 32
	usedMax = 8
)

// forgetAfter is how long a place without terminators is remembered.
const forgetAfter = 6 * time.Hour

// takeGap removes and returns the gap that a new terminator fills: the one left by the same id, or else the
// oldest.
func (p *placeState) takeGap(id string) (gap, bool) {
	if len(p.Gaps) == 0 {
		return gap{}, false
	}
	i := max(0, slices.IndexFunc(p.Gaps, func(g gap) bool { return g.ID == id }))
	g := p.Gaps[i]
	p.Gaps = slices.Delete(p.Gaps, i, i+1)
	return g, true
}

// notDeleted is the Deleter of a change other than a delete.
const notDeleted Deleter = 0

// recordUse records the latest change of a terminator id. by is notDeleted unless the change is a delete.
func (p *placeState) recordUse(e *eventlog.Event, by Deleter) {
	if i := p.indexOfID(e.ID); i >= 0 {
		p.Used = slices.Delete(p.Used, i, i+1)
	}
	if len(p.Used) == usedMax {
		p.Used = slices.Delete(p.Used, 0, 1)
	}
	p.Used = append(p.Used, usedID{e.ID, by, e.Index, e.Time})
}

// skewMax is how much the clocks of controllers may differ. If indexes go back later than that, the raft log is new.
const skewMax = time.Hour

// isStale reports whether a newer change of the same terminator, by raft index, has been seen. That happens
// because logs are merged by time and controllers' clocks differ.
func (p *placeState) isStale(e *eventlog.Event) bool {
	i := p.indexOfID(e.ID)
	if i < 0 || e.Index == 0 {
		return false
	}
	newest := p.Used[i]
	return e.Index < newest.Index && e.Time.Sub(newest.At) < skewMax
}

// knowsID reports whether a terminator with this id was recently used at the place.
func (p *placeState) knowsID(id string) bool { return p.indexOfID(id) >= 0 }

func (p *placeState) indexOfID(id string) int {
	return slices.IndexFunc(p.Used, func(u usedID) bool { return u.ID == id })
}
