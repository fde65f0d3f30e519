package gotest

import (
	"fmt"
	"slices"
	"strings"

	"gyre/harness"
	"gyre/internal/gosim/overlay"
)

// A Schedule is an order in which goroutines take turns: everything happens as it would by itself, but for some
// switches.
type Schedule struct {
	Seed     uint64 // of random numbers, select and timers
	Modes    overlay.Modes
	Switches []overlay.Switch
	Drawn    bool   // there are too many switches to list them: the seed draws them again
	Sub      string // subtests that were played, as in -run; all if it is empty
}

// String writes the schedule as its file has it.
func (s *Schedule) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "seed %d\n", s.Seed)
	if s.Sub != "" {
		fmt.Fprintf(&b, "subtests %q\n", s.Sub)
	}
	if s.Modes != 0 {
		fmt.Fprintf(&b, "modes %d\n", s.Modes)
	}
	if s.Drawn {
		b.WriteString("drawn\n")
	}
	for _, w := range s.Switches {
		fmt.Fprintf(&b, "switch %d %d %d\n", w.Goroutine, w.Operation, w.Next)
	}
	return b.String()
}

func (s *Schedule) order() overlay.Order {
	o := overlay.Order{Seed: s.Seed, Modes: s.Modes, Given: true, Switches: s.Switches}
	if s.Drawn {
		o = overlay.Seeded(s.Seed)
		o.Modes = s.Modes
	}
	return o
}

// A Failure is a test that fails under some schedule.
type Failure struct {
	Test
	Schedule
	Outcome           // of the shortest schedule that was found
	drawn    Schedule // the one that failed first, as its seed draws it
	First    int      // switches of the schedule that failed first
	Orders   uint64   // that were played to see how often it fails
	Failing  uint64   // of these
	Exact    bool     // two more runs gave the same output and schedule
	Kept     string   // file with the schedule
	New      bool     // and it was written now
	Lost     error    // why there is none, though there should be
	Repeated bool     // the plain order fails: no seed is needed to repeat it

	story, passing []deed            // what the goroutines did, and what they do in an order that passes
	holds          map[string]string // who has the lock that a goroutine waits for in the end
}

// shortest looks for a schedule with fewer switches that fails in the same way, until it is over.
func (p *player) shortest(t Test, r *run, over func() bool) *Failure {
	first := r.outcome
	f := &Failure{
		Test: t, Schedule: Schedule{Seed: r.order.Seed, Modes: r.order.Modes, Switches: first.Made}, First: len(first.Made),
		Outcome: first, drawn: Schedule{Seed: r.order.Seed, Modes: r.order.Modes, Drawn: true},
	}
	if t.Real != "" { // no order can be given
		f.Schedule = f.drawn
		return f
	}
	symptom := first.symptom()
	if again := p.play(t, f.order()); again.symptom() == symptom {
		f.Outcome = again
	} else if f.First > 0 { // it has more switches than a list can have
		f.Schedule = f.drawn
		return f
	}
	p.reduce(t, f, symptom, over)
	const few, tries = 1, 3
	for n := 0; n < tries && !f.OfAll() && len(f.Switches) > few && !over(); n++ {
		if other := p.thin(t, *f, uint64(n), symptom, over); other != nil {
			p.reduce(t, other, symptom, over)
			if len(other.Switches) < len(f.Switches) {
				f.Schedule, f.Outcome = other.Schedule, other.Outcome
			}
		}
	}
	f.Exact = true
	for i := 0; i < 2 && (i == 0 || !over()); i++ {
		again := p.play(t, f.order())
		f.Exact = f.Exact && again.Hash == f.Hash && again.symptom() == symptom
	}
	return f
}

// reduce leaves out all switches without which the test still fails in the same way.
func (p *player) reduce(t Test, f *Failure, symptom string, over func() bool) {
	search := harness.Search[*Schedule]{
		Best: &f.Schedule,
		Clone: func(s *Schedule) *Schedule {
			return &Schedule{Seed: s.Seed, Modes: s.Modes, Switches: slices.Clone(s.Switches)}
		},
		Fails: func(s *Schedule) (*Schedule, bool) {
			o := p.play(t, s.order())
			if o.symptom() != symptom {
				return nil, false
			}
			f.Outcome = o
			return &Schedule{Seed: s.Seed, Modes: s.Modes, Switches: o.Made}, true
		},
		Over: over,
	}
	search.Drop(func(s *Schedule) int { return len(s.Switches) }, func(s *Schedule, from, to int) {
		s.Switches = append(s.Switches[:from], s.Switches[to:]...)
	})
	for i := len(search.Best.Switches) - 1; i >= 0; i-- {
		if i < len(search.Best.Switches) {
			search.Try(func(s *Schedule) { s.Switches = exchanged(s.Switches, i) })
		}
	}
	f.Schedule = *search.Best
}

// thin returns another schedule that fails in the same way, or nil. It draws ever rarer switches. From there, reduce
// may come further than from the first schedule.
func (p *player) thin(t Test, f Failure, number uint64, symptom string, over func() bool) (best *Failure) {
	const tries, rarest = 6, 0.0005
	modes := f.Modes &^ (overlay.Held | overlay.Slow)
	for chance := 0.1; chance > rarest; chance /= 4 {
		found := false
		for seed := f.Seed + number*tries; seed < f.Seed+(number+1)*tries && !found && !over(); seed++ {
			o := p.play(t, overlay.Order{Seed: seed, Chance: chance, Modes: modes | overlay.Rarely})
			if o.symptom() != symptom {
				continue
			}
			f.Schedule = Schedule{Seed: seed, Modes: modes, Switches: o.Made}
			o = p.play(t, f.order())
			if o.symptom() == symptom {
				f.Outcome, found = o, true
				best = &Failure{Test: t, Schedule: f.Schedule, Outcome: o}
			}
		}
		if !found {
			break
		}
	}
	return best
}

// exchanged leaves out a switch. In the later ones it exchanges the goroutine that ran with the one that would have
// run. Goroutines often do the same work, and then it does not matter which of them begins.
func exchanged(all []overlay.Switch, i int) []overlay.Switch {
	a, b := all[i].Next, all[i].Instead
	if d, _ := all[i].Delay(); d > 0 {
		return slices.Delete(slices.Clone(all), i, i+1)
	}
	other := func(g uint32) uint32 {
		switch g {
		case a:
			return b
		case b:
			return a
		}
		return g
	}
	left := slices.Clone(all[:i])
	for _, s := range all[i+1:] {
		left = append(left, overlay.Switch{Goroutine: other(s.Goroutine), Operation: s.Operation, Next: other(s.Next)})
	}
	return left
}
