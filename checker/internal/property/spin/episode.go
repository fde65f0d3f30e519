package spin

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/sim"
)

// episode holds the statistics of consecutive create-and-delete cycles of one spinning terminator.
type episode struct {
	firstDelete     sim.Time // first delete
	lastChange      sim.Time // newest create or delete
	creates         uint64
	deletes         uint64
	lateDeletes     uint64 // deletes without a known cause, but too late to be a reaction to an outside event
	indirectDeletes uint64 // deletes caused by the create, but not by the answer to it
	otherDeletes    uint64 // deletes between two cycles that had another cause, such as an edit
	interruptions   uint64 // such deletes since the newest cycle; they count once another cycle follows
	proven          bool
	isEndless       bool     // one of its deletes counts only because its loop has lasted so long
	inFocus         bool     // it has several deletes, and the last is not before the time of Checker.Focus
	phase           uint64   // the event that began the quiet phase of the newest cycle
	lastDelete      sim.Time // that ended a cycle
	lastCreate      sim.Time
	longestPeriod   sim.Duration // between two creates
	periods         sample
	ratios          sample       // of each period to the previous one, in thousandths
	lastPeriod      sim.Duration // period
	undo            verdict.Undo // of the first delete
	resumedAt       sim.Time     // when the spin began again after this episode and a pause; 0 if it did not
}

// worseThan reports whether e is a better example of a spin: a proven episode wins, then one in focus, and then
// the one with more deletes.
func (e *episode) worseThan(than *episode) bool {
	if e.proven != than.proven {
		return e.proven
	}
	if e.inFocus != than.inFocus {
		return e.inFocus
	}
	return e.deletes > than.deletes
}

// stillGoing reports whether the spin was still going on: the time since the last change is no longer than its periods.
func (e *episode) stillGoing(now sim.Time) bool {
	return now.Sub(e.lastChange) <= 2*max(e.longestPeriod, e.lastChange.Sub(e.firstDelete)/sim.Duration(e.deletes))
}

// hasPaused reports whether a proven spin has been at rest for so long that what follows is another episode. Figures
// that span the pause would contradict each other.
func (e *episode) hasPaused(now sim.Time) bool {
	const periods, least = 100, sim.Minute
	return e.proven && e.creates > 1 && now.Sub(e.lastChange) > max(periods*e.longestPeriod, least)
}

// sampleSize is how many spans a sample keeps.
const sampleSize = 64

// sample keeps up to sampleSize spans, spread evenly over a series of any length. When it is full, it drops every
// other span and from then on keeps only half as many.
type sample struct {
	spans  [sampleSize]sim.Duration
	n      int
	stride uint64
	skip   uint64
}

// add offers the next duration of a series to the sample. Only every (stride+1)th duration is kept, and a full sample
// is thinned to half its size, so memory stays constant.
func (s *sample) add(d sim.Duration) {
	// skip is how many durations to drop before the next one is kept.
	if s.skip > 0 {
		s.skip--
		return
	}
	if s.n == sampleSize {
		for i := range sampleSize / 2 {
			s.spans[i] = s.spans[2*i]
		}
		s.n = sampleSize / 2
		s.stride = 2*s.stride + 1 // This doubles stride+1, the distance between two kept durations.
	}
	s.spans[s.n] = d
	s.n++
	s.skip = s.stride
}

// median returns the middle of the spans, or 0.
func (s *sample) median() sim.Duration { return median(s.spans[:s.n]) }

// growth returns the medians of the first and the last quarter.
func (s *sample) growth() (first, last sim.Duration) {
	quarter := (s.n + 3) / 4
	return median(s.spans[:quarter]), median(s.spans[s.n-quarter : s.n])
}

// growthMin is the least ratio of a period to the previous one for which a spin counts as damped.
const growthMin = 1050 // thousandths

// growthRatio returns the typical ratio of a period to the previous one, in thousandths, or 0 if the periods do not
// grow.
func (e *episode) growthRatio() uint64 {
	first, last := e.periods.growth()
	ratio := e.ratios.median()
	if e.ratios.n < 2 || last <= first+first/2 || ratio < growthMin {
		return 0
	}
	return uint64(ratio)
}

func median(spans []sim.Duration) sim.Duration {
	if len(spans) == 0 {
		return 0
	}
	sorted := slices.Clone(spans)
	slices.Sort(sorted)
	return sorted[(len(sorted)-1)/2]
}
