package oscillation

import (
	"cmp"
	"slices"
	"time"
)

// turn is a terminator that was deleted and came back.
type turn struct {
	Gap  gap
	Back time.Time
	ID   string // of the new one
	Nth  uint64 // which create at the place it was
	Why  Cause
	Dark time.Duration // how long the place had no terminator

	Unasked int // as in row

	Before CauseKind // of the newest event from outside, if that was shortly before the delete or after it

	// Denied means that the router had said that it does not know this terminator, and created it again all the same.
	// The process that hosts a service draws the id of the terminator, and no other process knows it. So neither an edit
	// nor a restart explains this.
	Denied bool
}

// run is a series of turns at one place, each soon after the one before it.
type run struct {
	From, To time.Time // first delete, newest create
	Turns    uint64
	Creates  uint64 // between from and to; more than turns if a terminator comes while another exists
	First    uint64 // creates at the place before the run
	Proven   bool   // the run is an oscillation
	Before   CauseKind
	Last     turn
	Periods  sample // between two creates
	Dark     time.Duration
	Comb     Comb
	IDs      []string // the first few that took part
	By       [ByUnknown + 1]uint64
	Causes   [Leadership + 1]uint64
	Who      string // made the newest edit
	Denied   uint64 // turns
}

// proof is how many turns of one terminator without an explanation prove an oscillation. The property no-spin asks for
// two to four, but it knows what caused each of them.
const proof = 5

// denials is how many turns prove it if a controller deleted each terminator because its router did not know it. Only a
// second process with the same identity does that again and again.
const denials = 3

// twinMax is the longest life of a terminator that such a process takes away, because the two displace each other once
// a minute. A router that has started again may deny one that is older.
const twinMax = 10 * time.Minute

// beforeMax is how long before an oscillation something may have happened that set it off.
const beforeMax = time.Minute

// A run is over when nothing happened for patience times its period, but for pauseMin at least. After the first turn
// the period is not known yet, and the run is over after pauseMax.
const (
	patience = 10
	pauseMin = 5 * time.Second
	pauseMax = 90 * time.Minute
)

// pause returns how long the run may rest before it is over.
func (r *run) pause() time.Duration {
	if r.Turns < 2 {
		return pauseMax
	}
	return max(patience*r.mean(), pauseMin)
}

// mean returns the average time of a turn.
func (r *run) mean() time.Duration { return r.To.Sub(r.From) / time.Duration(r.Turns) }

// over reports whether the run has ended by now.
func (r *run) over(now time.Time) bool { return r != nil && now.Sub(r.To) > r.pause() }

// turned handles a terminator that came back.
func (j *Judge) turned(p *place, t turn) {
	j.expire(p, t.Back)
	switch {
	case t.Why.Kind == Nothing:
		if p.Spin == nil && p.Forced != nil { // what set it off
			p.Spin = p.Spin.with(p.Forced.Last)
		}
		p.Spin = p.Spin.with(t)
	case p.Spin != nil && p.Spin.Proven:
		p.Spin = p.Spin.with(t)
	default:
		p.Forced = p.Forced.with(t)
	}
}

// with adds a turn to a run, or begins one.
func (r *run) with(t turn) *run {
	if r == nil {
		r = &run{From: t.Gap.At, First: t.Nth - 1, Before: t.Before}
	} else if period := t.Back.Sub(r.To); !r.Proven && r.Turns > 1 && t.Gap.ID == r.Last.ID && period < r.mean()/patience {
		// A fast run begins soon after a slow one.
		r = (*run)(nil).with(r.Last)
	}
	if r.Turns > 0 {
		r.Periods.add(t.Back.Sub(r.To))
	}
	r.Turns++
	r.Creates = t.Nth - r.First
	r.To, r.Last = t.Back, t
	r.By[t.Gap.By]++
	r.Causes[t.Why.Kind]++
	r.Dark += t.Dark
	if t.Denied {
		r.Denied++
	}
	r.Comb.add(t.Back.Add(-t.Dark), t.Back)
	r.Proven = r.Proven || r.Turns >= proof && t.Unasked >= proof || r.contradicted()
	if t.Why.Kind != Nothing {
		r.Who = cmp.Or(t.Why.Who, r.Who)
	}
	if len(r.IDs) < usedMax && !slices.Contains(r.IDs, t.ID) {
		r.IDs = append(r.IDs, t.ID)
	}
	return r
}

// expire ends the runs of a place that are over.
func (j *Judge) expire(p *place, now time.Time) {
	if p.Spin.over(now) {
		j.report(p, p.Spin)
		p.Spin = nil
	}
	if p.Forced.over(now) {
		j.report(p, p.Forced)
		p.Forced = nil
	}
}

// end ends all runs of a place.
func (j *Judge) end(p *place) {
	j.report(p, p.Spin)
	j.report(p, p.Forced)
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

func (s *sample) add(d time.Duration) {
	if s.Skip > 0 {
		s.Skip--
		return
	}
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
