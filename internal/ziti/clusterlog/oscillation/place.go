package oscillation

import (
	"slices"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// place is what the judge knows about a place.
type place struct {
	Place
	Names    Place // the same in names, as far as they are known
	Rows     int   // how many terminators exist
	Creates  uint64
	Gaps     []gap // terminators that were deleted and have not come back, oldest first
	Used     []used
	Spin     *run      // turns that nothing explains
	Forced   *run      // turns that something explains
	Emptied  time.Time // when the last terminator went
	Denied   bool      // a terminator came back that its router had denied; see turn
	LastSeen time.Time
}

// gap is a terminator that was deleted.
type gap struct {
	Row row
	ID  string
	At  time.Time
	By  Deleter
	Who string

	Tunnel bool // its router hosted the service itself
	Spoken bool // the log does not say who changes what, so the service may have gone, too
}

// used is a terminator id that has been used at a place.
type used struct {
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

// forgetAfter is how long the judge remembers a place without terminators.
const forgetAfter = 6 * time.Hour

// fill takes the gap that a new terminator fills: the one that the same id has left, or else the oldest.
func (p *place) fill(id string) (gap, bool) {
	if len(p.Gaps) == 0 {
		return gap{}, false
	}
	i := max(0, slices.IndexFunc(p.Gaps, func(g gap) bool { return g.ID == id }))
	g := p.Gaps[i]
	p.Gaps = slices.Delete(p.Gaps, i, i+1)
	return g, true
}

// use notes the newest change of an id, and who deleted it.
func (p *place) use(e *eventlog.Event, by Deleter) {
	if i := p.find(e.ID); i >= 0 {
		p.Used = slices.Delete(p.Used, i, i+1)
	}
	if len(p.Used) == usedMax {
		p.Used = slices.Delete(p.Used, 0, 1)
	}
	p.Used = append(p.Used, used{e.ID, by, e.Index, e.Time})
}

// skewMax is how much the clocks of controllers may differ. If indexes go back later than that, the raft log is new.
const skewMax = time.Hour

// late reports whether a later change of the same terminator is known already. The log is merged by time, and the
// clocks of controllers may differ.
func (p *place) late(e *eventlog.Event) bool {
	i := p.find(e.ID)
	return i >= 0 && e.Index > 0 && e.Index < p.Used[i].Index && e.Time.Sub(p.Used[i].At) < skewMax
}

func (p *place) find(id string) int {
	return slices.IndexFunc(p.Used, func(u used) bool { return u.ID == id })
}
