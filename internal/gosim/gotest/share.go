package gotest

import (
	"slices"
	"time"

	"gyre/internal/gosim/overlay"
)

// share is what a test has had of the time.
type share struct {
	seen   bool          // it was played in plain order
	given  uint64        // seeds that were given out
	played uint64        // seeds that it was played with
	hands  int           // players that play it now
	took   time.Duration // of all of them
}

// next returns a test and its next seeds: the test that has had the least time, and as many seeds as take about half a
// second. It returns no test when all is played, or the time is over.
func (s *search) next() (t *state, from, n uint64) {
	const slice, first, faster = 500 * time.Millisecond, 25, 8
	s.turns.Lock()
	defer s.turns.Unlock()
	if s.For > 0 && time.Now().After(s.limit()) {
		return nil, 0, 0
	}
	for _, o := range s.tests {
		if o.closed.Load() || !o.seen || s.Count > 0 && o.given == s.Count {
			continue
		}
		if o.current().Real != "" && s.RealFor > 0 && o.given > 0 && o.took > s.RealFor {
			continue
		}
		if t == nil || o.hands < t.hands || o.hands == t.hands && o.took < t.took {
			t = o
		}
	}
	if t == nil {
		return nil, 0, 0
	}
	n = 1
	switch {
	case !t.together():
	case t.played == 0 && s.For == 0:
		n = first
	case t.played == 0:
		n = min(max(uint64(slice/max(t.took, 1)), batchMin), first)
	default:
		each := max(t.took/time.Duration(t.played), 1)
		n = min(max(uint64(slice/each), 1), faster*t.played, overlay.RunsMax)
	}
	if s.Count > 0 {
		n = min(n, s.Count-t.given)
	}
	from = s.First + t.given
	t.given += n
	t.hands++
	return t, from, n
}

// portion returns until when one test may keep a player busy, if so many tests want one. There is no such time without
// a limit for all.
func (s *search) portion(tests int) time.Time {
	const part = 4 // most tests need far less than an equal share, so one may have a quarter
	if s.For == 0 {
		return time.Time{}
	}
	left := time.Until(s.limit())
	return time.Now().Add(min(left, max(s.For/part, left/time.Duration(tests)*time.Duration(s.Workers))))
}

// move lets a test begin with its seeds again, in real time.
func (s *search) move(t *state, to Test) {
	s.turns.Lock()
	defer s.turns.Unlock()
	if t.moved.CompareAndSwap(nil, &to) {
		t.given, t.played = 0, 0
		s.anew.Store(true)
	}
}

// done notes what a round took.
func (s *search) done(r *round) {
	s.turns.Lock()
	defer s.turns.Unlock()
	r.state.hands--
	if r.test.Real == r.state.current().Real {
		r.state.played += r.seeds
	}
	r.state.took += r.took
}

// least returns how many seeds every test has been played with that has not failed. Tests in real time have fewer,
// and count only if there are no others.
func (s *search) least() uint64 {
	s.turns.Lock()
	defer s.turns.Unlock()
	var simulated, all []uint64
	for _, t := range s.tests {
		if t.seen && !t.closed.Load() {
			all = append(all, t.played)
			if t.current().Real == "" {
				simulated = append(simulated, t.played)
			}
		}
	}
	switch {
	case len(simulated) > 0:
		return slices.Min(simulated)
	case len(all) > 0:
		return slices.Min(all)
	}
	return 0
}
