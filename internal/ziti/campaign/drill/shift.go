package drill

import (
	"gyre/scenarios/plan"
	"gyre/sim"
)

// ShiftSteps returns a copy of p in which the steps at or after from, and the end of the run, come later by the given
// time. The periodic timers of the nodes do not move, so the steps meet them in another phase.
func ShiftSteps(p *plan.Plan, from sim.Time, by sim.Duration) *plan.Plan {
	p = p.Clone()
	for i := range p.Steps {
		if step := &p.Steps[i]; step.At >= from {
			step.At = step.At.Add(by)
			if step.Until != 0 {
				step.Until = step.Until.Add(by)
			}
		}
	}
	if p.SettleAt != 0 {
		p.SettleAt = p.SettleAt.Add(by)
	}
	return p
}

// Shifted returns a copy of the drill that has another seed, and all of its steps later by the given time.
func (d *Drill) Shifted(by sim.Duration, seed sim.Seed) *Drill {
	later := func(at sim.Time) sim.Time {
		if at == 0 || at == sim.Never {
			return at
		}
		return at.Add(by)
	}
	s := *d
	s.Plan, s.Seed, s.choices = ShiftSteps(d.Plan, 0, by), 0, nil
	s.Plan.Seed, s.calmFrom, s.lastRound, s.goodCalls = seed, later(d.calmFrom), later(d.lastRound), nil
	for _, at := range d.goodCalls {
		s.goodCalls = append(s.goodCalls, at.Add(by))
	}
	// The limits of a short drill do not allow for the end of the first subscriptions, which its steps may now meet.
	if steps := d.Plan.Steps; len(steps) > 0 {
		first, end := steps[0].At.Sub(0), steps[len(steps)-1].At.Sub(0)+d.recovery
		if end < firstLease && end+by >= firstLease && first+by <= firstLease+renewal {
			s.recovery, s.longest = d.recovery+renewal, d.longest+renewal
		}
	}
	return &s
}
