package program

import (
	"errors"
	"regexp"
	"slices"

	"gyre/harness"
	"gyre/sim"
)

// Faults hurt most near certain moments: when a client says its last words, when a program syncs a file, while leaders
// are elected. Where these are, a run without faults tells.

// moments are times at which a fault may hurt, by their kind. None of these lists is empty.
type moments [][]sim.Time

// momentsMost limits how many of a kind are kept.
const momentsMost = 1000

// keep adds a moment. If there are too many, it drops every other one.
func keep(all []sim.Time, at sim.Time) []sim.Time {
	if len(all) > 0 && all[len(all)-1] == at {
		return all
	}
	if len(all) == momentsMost {
		for i := range momentsMost / 2 {
			all[i] = all[2*i]
		}
		all = all[:momentsMost/2]
	}
	return append(all, at)
}

// rehearsal has what a run without faults tells.
type rehearsal struct {
	syncs, votes []sim.Time
	last         map[string]sim.Time // when each client has sent or said something, last
}

// election matches what servers say when they choose one of them.
var election = regexp.MustCompile(`(?i)\b(leader|candidate|elect(ed|ion|ing)|votes?|primary|term|epoch)\b`)

// acts notes that a program has sent or printed something. What a client does after the faults are over tells nothing.
func (w *world) acts(h *host, line string) {
	if r := w.plan.rehearsal; r != nil && h.group.Client && h.check == nil && w.Now() < w.quiet {
		r.last[h.home.name] = w.Now()
	} else if r != nil && !h.group.Client && election.MatchString(line) {
		r.votes = keep(r.votes, w.Now())
	}
}

// rehearse plays the plan without faults, and keeps the moments near which faults may hurt. It returns the run.
func (s *Search) rehearse() (*Outcome, *Plan, error) {
	p := s.Base.clone()
	p.Seed, p.Steps = s.First, nil
	p.rehearsal = &rehearsal{last: map[string]sim.Time{}}
	span := s.span()
	if !p.tests() {
		p.Steps = append(p.Steps, harness.Directive{At: sim.Time(span), Verb: "heal"}) // until then, it is as under faults
	}
	o, err := s.play(p)
	limit := sim.Limit{}
	if errors.As(err, &limit) {
		return &Outcome{Ready: sim.Never}, p, nil // no verdict, and no moments
	} else if err != nil {
		return nil, nil, err
	}
	r := p.rehearsal
	var ends []sim.Time
	for _, at := range r.last {
		ends = append(ends, at)
	}
	slices.Sort(ends)
	for _, all := range [][]sim.Time{ends, r.syncs, r.votes} {
		if len(all) > 0 {
			s.moments = append(s.moments, all)
		}
	}
	if o.Ready != sim.Never {
		s.ready = o.Ready
	}
	if n := len(ends); s.Span == 0 && !s.Base.timed() && n > 0 && !s.Base.tests() {
		const after = 2 * sim.Second // what faults do then may still hurt
		s.Span = min(span, max(ends[n-1].Sub(0)+after, 5*sim.Second))
	}
	if s.ready > sim.Time(s.span()) {
		s.Span = s.ready.Sub(0) + s.span()
	}
	p.rehearsal = nil
	return o, p, nil
}

// timed reports whether the scenario itself says for how long faults may begin.
func (p *Plan) timed() bool { return len(p.Steps) > 0 }

// near draws a moment shortly before or after one that matters.
func (m moments) near(luck *sim.Stream, soon sim.Duration) sim.Time {
	kind := m[luck.Below(uint64(len(m)))]
	at := kind[luck.Below(uint64(len(kind)))]
	by := harness.RoundDown(luck.Between(0, soon>>luck.Below(10)))
	if luck.Chance(1, 2) {
		return max(at.Add(-by), 0)
	}
	return at.Add(by)
}
