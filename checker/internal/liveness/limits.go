package liveness

import (
	"gyre/checker/internal/bound"
	"gyre/checker/internal/clock"
	"gyre/checker/ledger"
	"gyre/sim"
)

// length returns the length of a limit at present. That of Redial depends on the lapse.
func (m *Monitor) length(l Limit) sim.Duration {
	switch l {
	case Minute:
		return clock.OutageLimit
	case Agreement:
		return AgreementTime
	case Rest:
		return RestTime
	case Reaction:
		return m.ReactionAfter(m.view.History.LastStep)
	}
	wanted := 0
	for i := range m.view.Places {
		if p := &m.view.Places[i]; p.Want == ledger.Wanted && m.view.Routers[p.Owner].Connected() && !m.view.Stalled(p) {
			wanted++
		}
	}
	return m.length(Reaction) + bound.OneByOne(&m.config.Params, wanted)
}

// shortest returns a time within which no new lapse can exceed a limit.
func (m *Monitor) shortest(l Limit) sim.Duration {
	if l == Minute {
		return clock.OutageLimit
	}
	return min(m.ReactionAfter(0), 2*sim.Minute)
}

// ReactionAfter returns the length of Reaction after an event, which is too slow to compute for each request.
func (m *Monitor) ReactionAfter(event sim.Time) sim.Duration {
	length, ok := m.reactions[event]
	if !ok {
		length = bound.Reaction(m.config, event).Length
		m.reactions[event] = length
	}
	return length
}
