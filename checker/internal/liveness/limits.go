package liveness

import (
	"gyre/checker/internal/bound"
	"gyre/checker/internal/clock"
	"gyre/internal/zitibase/ledger"
	"gyre/sim"
)

// A timing says how the monitor measures the lapses of a row against its limit.
type timing struct {
	length   func(*Monitor) sim.Duration // of the limit at present
	shortest func(*Monitor) sim.Duration // a time within which no new lapse can exceed it
	// setDeadline sets From and Due of a lapse whose clock runs.
	setDeadline func(m *Monitor, l *Lapse, length sim.Duration)
	// hasExemptions is set if a lapse has one router or controller, so that the table of exemptions applies to it.
	hasExemptions bool
	// chargesAtOnce opens the account of a lapse when that begins, and keeps it while the condition does not yield it.
	chargesAtOnce bool
}

// timingOf returns the timing of a limit.
func timingOf(l Limit) timing {
	fixed := func(length sim.Duration) func(*Monitor) sim.Duration {
		return func(*Monitor) sim.Duration { return length }
	}
	t := timing{
		length: (*Monitor).repair, shortest: (*Monitor).shortestReaction, setDeadline: (*Monitor).fromLastRestart,
		hasExemptions: true,
	}
	switch l {
	case Repair:
	case Reaction:
		t.length = (*Monitor).reaction
	case Redial:
		t.setDeadline = (*Monitor).fromLastDial
	case Agreement: // Controllers gossip without a majority, and without the router.
		t.length, t.hasExemptions = fixed(AgreementTime), false
	case Rest:
		t.length, t.hasExemptions = fixed(RestTime), false
	case Minute:
		// Any router of a service could end its outage, so the condition counts from the one that has been healthy for
		// longest. An outage is the same until clients reach the service, even if it is not wanted for some of that time.
		minute := fixed(clock.OutageLimit)
		t = timing{length: minute, shortest: minute, setDeadline: (*Monitor).fromCondition, chargesAtOnce: true}
	}
	return t
}

func (m *Monitor) reaction() sim.Duration { return m.ReactionAfter(m.view.History.LastStep) }

func (m *Monitor) shortestReaction() sim.Duration { return min(m.ReactionAfter(0), 2*sim.Minute) }

func (m *Monitor) repair() sim.Duration {
	wanted := 0
	for i := range m.view.Places {
		if p := &m.view.Places[i]; p.Want == ledger.Wanted && m.view.Routers[p.Owner].Connected() && !m.view.Stalled(p) {
			wanted++
		}
	}
	return m.reaction() + bound.OneByOne(&m.config.Params, wanted)
}

// fromLastRestart counts from the last event that has reached the subject.
func (m *Monitor) fromLastRestart(l *Lapse, length sim.Duration) {
	l.From = max(l.From, l.Since, m.view.Clock.LastRestart(l.Scope), m.view.DisturbedAt(l.Controller))
	l.slack = m.view.SlackSince(l.Scope, l.From)
	l.Due = l.From.Add(length + l.slack)
}

// fromLastDial counts from when the router could connect, and allows for the backoff that its dials had reached.
func (m *Monitor) fromLastDial(l *Lapse, _ sim.Duration) {
	undisturbed := m.view.CouldConnectSince(l.Scope.Router, l.Controller)
	length := bound.Redial(m.config, undisturbed.Sub(m.view.UnroutableSince(l.Scope.Router, l.Controller)))
	l.From, l.slack = max(l.Since, undisturbed), m.view.Slack(l.Scope)
	l.Due = l.From.Add(length + l.slack)
}

// fromCondition counts from the time that the condition has set.
func (*Monitor) fromCondition(l *Lapse, length sim.Duration) { l.Due = l.From.Add(length) }

// ReactionAfter returns the length of Reaction after an event, which is too slow to compute for each request.
func (m *Monitor) ReactionAfter(event sim.Time) sim.Duration {
	length, ok := m.reactions[event]
	if !ok {
		length = bound.Reaction(m.config, event).Length
		m.reactions[event] = length
	}
	return length
}
