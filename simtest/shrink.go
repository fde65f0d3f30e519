package simtest

import (
	"gyre/harness"
	"gyre/sim"
)

// smaller looks for a smaller plan that fails in the same way. It plays at most budget plans, and returns how many it
// played.
func smaller[M sim.Canonical](p *Plan, b *Bed[M], budget int, fails func(p *Plan) bool) (*Plan, int) {
	plays := 0
	s := harness.Search[*Plan]{
		Best: p, Clone: (*Plan).clone, Over: func() bool { return plays >= budget },
		Steps: func(p *Plan) *[]harness.Directive { return &p.Steps },
		Fails: func(p *Plan) (*Plan, bool) {
			again, err := readPlan(p.String(), b)
			if err != nil {
				return nil, false
			}
			plays++
			return again, fails(again)
		},
	}
	for before := ""; before != s.Best.String() && !s.Over(); {
		before = s.Best.String()
		s.DropSteps()
		s.Try(func(p *Plan) { p.Jitter = 0 })
		s.Try(func(p *Plan) { p.Shuffle = false })
		oneWay(&s)
		s.Numbers(harness.Shortest)
		s.Times(nil)
	}
	return s.Best, plays
}

// oneWay tries to limit faults to one direction of a link.
func oneWay(s *harness.Search[*Plan]) {
	for i, d := range s.Best.Steps {
		if len(d.Pairs) == 0 || !d.Pairs[0].Both || d.For == 0 {
			continue
		}
		there := harness.Pair{From: d.Pairs[0].From, To: d.Pairs[0].To}
		back := harness.Pair{From: there.To, To: there.From}
		if !s.Try(func(p *Plan) { p.Steps[i].Pairs[0] = there }) {
			s.Try(func(p *Plan) { p.Steps[i].Pairs[0] = back })
		}
	}
}
