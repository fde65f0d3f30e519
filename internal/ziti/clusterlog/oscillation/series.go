package oscillation

import (
	"cmp"
	"slices"
	"time"
)

// A cycle is the deletion of a terminator and the create that replaces it.
type cycle struct {
	Gap  gap
	Back time.Time
	ID   string // of the new one
	Nth  uint64 // which create at the place it was
	Why  Cause
	Dark time.Duration // how long the place had no terminator

	Unasked int // as in terminator

	Before CauseKind // of the newest event from outside, if that was shortly before the delete or after it

	// Denied means that the router denied knowing this terminator and then created it again. Only the hosting process
	// knows a terminator's random id, so neither an edit nor a restart explains this.
	Denied bool
}

// explained reports whether an external event accounts for the cycle.
func (c *cycle) explained() bool { return c.Why.Kind != Nothing }

// A series is a sequence of cycles at one place, each soon after the previous one.
type series struct {
	From, To time.Time // first delete, newest create
	Turns    uint64
	// between From and To; exceeds Turns if a terminator is created while another exists
	Creates uint64
	First   uint64 // creates at the place before the series
	Proven  bool   // the series is an oscillation
	Before  CauseKind
	Last    cycle
	Periods sample // between two creates
	Dark    time.Duration
	Comb    Comb
	IDs     []string // the first few that took part
	By      [ByUnknown + 1]uint64
	Causes  [Leadership + 1]uint64
	Who     string // made the newest edit
	Denied  uint64 // cycles with Denied set
}

// cyclesToProve is how many unexplained cycles of one terminator prove an oscillation. The property no-spin needs
// only two to four, because it knows the cause of each.
const cyclesToProve = 5

// denialsToProve is how many cycles suffice if in each a controller deleted the terminator because its router
// denied knowing it. Only a second process with the same identity causes that repeatedly.
const denialsToProve = 3

// twinLifetimeMax is the longest lifetime of a terminator that a duplicate process denies; the two displace each other
// once a minute. A restarted router may deny an older one.
const twinLifetimeMax = 10 * time.Minute

// triggerWindow is how long before an oscillation something may have happened that set it off.
const triggerWindow = time.Minute

// A series ends after idlePeriods periods without a cycle, but no sooner than pauseMin. After the first cycle the
// period is still unknown, and pauseMax applies.
const (
	idlePeriods = 10
	pauseMin    = 5 * time.Second
	pauseMax    = 90 * time.Minute
)

// idleLimit returns how long the series may go without a cycle before it ends.
func (r *series) idleLimit() time.Duration {
	if r.Turns < 2 {
		return pauseMax
	}
	return max(idlePeriods*r.mean(), pauseMin)
}

// mean returns the average length of a cycle.
func (r *series) mean() time.Duration { return r.To.Sub(r.From) / time.Duration(r.Turns) }

// expired reports whether the series has ended by now. r may be nil.
func (r *series) expired(now time.Time) bool { return r != nil && now.Sub(r.To) > r.idleLimit() }

// addCycle records that a terminator at place p (one service on one router) was deleted and created again. p has two
// running series of such cycles: p.Forced for those that an external event explains, and p.Spin for those without a
// known cause. Once p.Spin is proven to be an oscillation, it takes the explained cycles too.
func (d *Detector) addCycle(p *placeState, cyc cycle) {
	d.closeExpired(p, cyc.Back) // cyc.Back is the time of the create
	switch {
	case !cyc.explained():
		// A new series begins with the explained cycle that set it off. Calling add on nil creates a series.
		if p.Spin == nil && p.Forced != nil {
			p.Spin = p.Spin.add(p.Forced.Last)
		}
		p.Spin = p.Spin.add(cyc)
	case p.oscillating():
		p.Spin = p.Spin.add(cyc)
	default:
		p.Forced = p.Forced.add(cyc)
	}
}

// newSeries returns an empty series that begins with the delete of the cycle first.
func newSeries(first *cycle) *series {
	deletedAt, earlierCreates := first.Gap.At, first.Nth-1
	return &series{From: deletedAt, First: earlierCreates, Before: first.Before}
}

// add adds cyc, one delete of a terminator and the create that replaces it, to the series r. It returns r, or a new
// series if r is nil or the cycles have suddenly become much faster. It marks the series as a proven oscillation once
// enough cycles have no explanation, or show two processes with one identity.
func (r *series) add(cyc cycle) *series {
	switch {
	case r == nil:
		r = newSeries(&cyc)
	case !r.Proven && r.spedUp(&cyc):
		previous := r.Last // It is the first of the fast cycles.
		r = newSeries(&previous).add(previous)
	}
	r.tally(cyc)
	// cyc.Unasked scores the cycles that led to this one: each unexplained cycle adds one, and an explained one takes one.
	enoughUnexplained := r.Turns >= cyclesToProve && cyc.Unasked >= cyclesToProve
	r.Proven = r.Proven || enoughUnexplained || r.showsTwins()
	return r
}

// tally adds cyc, one delete of a terminator and the create that replaces it, to the statistics of the series.
func (r *series) tally(cyc cycle) {
	r.tallyTimes(&cyc)
	r.tallyCauses(&cyc)
	r.Turns++
	r.Last = cyc
	createsSoFar, createsBeforeSeries := cyc.Nth, r.First
	r.Creates = createsSoFar - createsBeforeSeries
	if len(r.IDs) < usedMax && !slices.Contains(r.IDs, cyc.ID) {
		r.IDs = append(r.IDs, cyc.ID)
	}
}

// tallyTimes extends the series to the create that ends cyc. It records the time since the previous create, and how
// long and when there was no terminator.
func (r *series) tallyTimes(cyc *cycle) {
	createdAt, downtime := cyc.Back, cyc.Dark
	if hasPrevious := r.Turns > 0; hasPrevious {
		r.Periods.add(createdAt.Sub(r.To))
	}
	r.To = createdAt
	r.Dark += downtime
	r.Comb.add(createdAt.Add(-downtime), createdAt) // the histogram of downtime
}

// tallyCauses counts who deleted the terminator of cyc, and which external event, if any, explains that.
func (r *series) tallyCauses(cyc *cycle) {
	deleter, cause := cyc.Gap.By, cyc.Why
	r.By[deleter]++
	r.Causes[cause.Kind]++
	if cyc.explained() {
		r.Who = cmp.Or(cause.Who, r.Who) // The report names the author of the latest edit.
	}
	// The router denied knowing the terminator and yet created it again: a sign of two processes with one identity.
	if cyc.Denied {
		r.Denied++
	}
}

// spedUp reports whether cyc follows the previous cycle of the same terminator at ten times the series' pace.
func (r *series) spedUp(cyc *cycle) bool {
	return r.Turns > 1 && cyc.Gap.ID == r.Last.ID && cyc.Back.Sub(r.To) < r.mean()/idlePeriods
}

// closeExpired reports and closes those series of p that have been idle for too long.
func (d *Detector) closeExpired(p *placeState, now time.Time) {
	if p.Spin.expired(now) {
		d.reportSeries(p, p.Spin)
		p.Spin = nil
	}
	if p.Forced.expired(now) {
		d.reportSeries(p, p.Forced)
		p.Forced = nil
	}
}

// closeSeries reports and closes both series of p.
func (d *Detector) closeSeries(p *placeState) {
	d.reportSeries(p, p.Spin)
	d.reportSeries(p, p.Forced)
	p.Spin, p.Forced = nil, nil
}

// sampleSize is how many durations a sample keeps.
const sampleSize = 64

// sample keeps up to sampleSize durations, spread evenly over a series of any length. When it is full, it drops every
// other one and from then on keeps only half as many.
type sample struct {
	Kept         []time.Duration
	Stride, Skip uint64
}

// add offers the next duration of a sequence to the sample, which keeps at most sampleSize of them, evenly spread.
// After each duration that it keeps, it skips the next s.Stride.
func (s *sample) add(d time.Duration) {
	if s.Skip > 0 {
		s.Skip--
		return
	}
	// The sample is full: drop every second duration, and keep half as many from now on.
	if len(s.Kept) == sampleSize {
		for i := range sampleSize / 2 {
			s.Kept[i] = s.Kept[2*i]
		}
		s.Kept = s.Kept[:sampleSize/2]
		s.Stride = 2*s.Stride + 1
	}
	s.Kept = append(s.Kept, d)
	s.Skip = s.Stride
}

// median returns the middle of the durations, or 0.
func (s *sample) median() time.Duration {
	if len(s.Kept) == 0 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(s.Kept))
	return sorted[(len(sorted)-1)/2]
}
