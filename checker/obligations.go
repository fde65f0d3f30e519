package checker

import (
	"fmt"
	"slices"

	"gyre/checker/internal/liveness"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// This file connects the checker to the monitor of package liveness, and has the properties that only read from it.

// monitored is the checker as a liveness.Run.
type monitored struct{ *Checker }

func (c monitored) Limit(l liveness.Limit) sim.Duration {
	if l == liveness.Reaction {
		return c.reactionAfter(c.quietSince)
	}
	return c.reactionAfter(c.quietSince) + oneByOne(&c.cfg.Params, c.countPlaces().wanted)
}

// Redial allows a minute beyond the timeouts, in which the controller refuses a second channel.
func (c monitored) Redial(inVain sim.Duration) sim.Duration {
	return sim.Minute + maxOverReleases(c.cfg, func(r model.Release) []boundTerm {
		const noticingAndDialing = 2
		return connectivityTimeouts(&c.cfg.Params, r, sim.Time(max(0, inVain)+sim.Minute))[:noticingAndDialing]
	}).Length
}

func (c monitored) DivergedSince() sim.Time { return max(c.divergedAt, c.quietSince) }

func (c monitored) LaggingSince(node sim.NodeID) sim.Time {
	if ctl := c.members.member(node); c.isLive(ctl) {
		return c.replicated.laggingSince(ctl, c.view.Log.Index())
	}
	return sim.Never
}

func (c monitored) Lacks(node sim.NodeID, index uint64) bool {
	ctl := c.members.member(node)
	return ctl != nil && ctl.joined && ctl.applied < index
}

func (c monitored) Validations(yield func(liveness.Lapse)) {
	c.queuedDeletes(yield)
	c.stuck.unanswered(c.Checker, yield)
}

func (c monitored) LastActivity() uint64 { return c.lastActivity }

// A rowProperty is no-missing, no-orphan or no-duplicate: one part of what makes a place right.
type rowProperty struct {
	property string
	problem  string // a clause with a %s for the list of places
	item     func(c *Checker, l *liveness.Lapse) string
}

func noMissing() rowProperty {
	return rowProperty{"no-missing", "the controllers still have no working terminator for %s",
		func(c *Checker, l *liveness.Lapse) string { return c.placeName(l.Place) + gaveUpText(&l.State) }}
}

func noOrphan() rowProperty {
	return rowProperty{"no-orphan", "the controllers still list %s, which no router hosts", (*Checker).nameOf}
}

func noDuplicate() rowProperty {
	return rowProperty{"no-duplicate", "the controllers still have %s", func(c *Checker, l *liveness.Lapse) string {
		return fmt.Sprintf("%d rows for %s", len(l.State.Rows), c.placeName(l.Place))
	}}
}

func (x rowProperty) name() string { return x.property }

func (x rowProperty) verdict(c *Checker, e *endState) verdict.Verdict {
	describe := func(lapses []liveness.Lapse) string { return fmt.Sprintf(x.problem, c.join(lapses, x.item)) }
	open := c.monitor.Open(x.property, c.now, c.faultsOver)
	if miss, ok := c.missedDeadline(e, x.property, open); ok {
		return c.verdictOn(miss, miss.elapsed()+", "+describe(miss.lapses))
	}
	checked, emptyText := e.withRows, "no connected router ever had a row"
	if x.property == "no-missing" {
		checked, emptyText = e.wanted, "no connected router should host anything"
	}
	if v, done := c.uncheckedVerdict(e, checked, emptyText); done {
		return v
	}
	if owed := c.stillOwed(open); owed != nil {
		return c.openVerdict(e, owed, describe(owed))
	}
	return c.noneAtEndVerdict()
}

// agree finds terminators that a router takes for established although the leader has no row for them.
type agree struct{}

func (agree) name() string { return "agree" }

func (x agree) verdict(c *Checker, e *endState) verdict.Verdict {
	return c.workVerdict(e, x.name(), "everything established has its row")
}

// workVerdict returns the verdict on states that may occur at any time but must not last, such as a half-created
// terminator. holdsText is its text if there are none.
func (c *Checker) workVerdict(e *endState, property, holdsText string) verdict.Verdict {
	open := c.monitor.Open(property, c.now, false)
	if miss, ok := c.missedDeadline(e, property, open); ok {
		text := c.join(miss.lapses, (*Checker).describeLapse) + " after " + formatSpan(miss.until.Sub(miss.from))
		return withBound(&e.Bound, c.verdictOn(miss, text))
	}
	if v, done := c.trivialVerdict(e); done {
		return v
	}
	switch owed := c.stillOwed(open); {
	case c.establishAttempts == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no router ever tried to establish a terminator"}
	case owed == nil:
		return verdict.Verdict{Status: verdict.Holds, Text: holdsText}
	case !c.isRoutine(e, owed):
		return c.openVerdict(e, owed, c.describeLapse(&owed[0]))
	default:
		return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
			"%d at the end, none for as long as the bound of %s", len(owed), formatSpan(e.Bound.Length))}
	}
}

// isRoutine reports whether all lapses have begun in a cluster that had had its time for the last event.
func (c *Checker) isRoutine(e *endState, lapses []liveness.Lapse) bool {
	return c.quietFor() >= e.Bound.Length &&
		!slices.ContainsFunc(lapses, func(l liveness.Lapse) bool { return l.From != l.Since })
}

// stillOwed leaves out the lapses of the routers and programs that the scenario keeps away to the end.
func (c *Checker) stillOwed(lapses []liveness.Lapse) (owed []liveness.Lapse) {
	for _, l := range lapses {
		router := c.view.Router(l.Scope.Router)
		isAway := router >= 0 && !c.view.Routers[router].Connected() || l.Place != noPlace && c.view.Stalled(&l.State)
		if l.Excuse == nil || !isAway {
			owed = append(owed, l)
		}
	}
	return owed
}
