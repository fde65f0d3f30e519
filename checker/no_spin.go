package checker

import (
	"fmt"

	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// How many cycles in a row prove a spin. It takes one more if a timer that may be a ticker took part in one of them.
const (
	cyclesQuiet = 2 // after the last outside event
	cyclesBusy  = 3 // between any two outside events
)

// noSpin finds terminators that are created and deleted over and over, because each create causes the next delete.
//
// It counts cycles. In a cycle a wanted row is created and then deleted. The delete must be caused by the create, or
// come at a time when all reactions to outside events are over. A new cycle begins only after the previous one has
// ended.
type noSpin struct {
	spins     []*spinState // by place; nil until the terminator first undoes itself
	top       int32        // the place with most cycles in this quiet phase, or -1
	topCycles uint64
}

func (*noSpin) about() verdict.Property {
	return verdict.Property{Name: "no-spin", Mode: verdict.Always,
		Why: "no terminator is created and deleted over and over because it was created"}
}

// spinState tracks a place whose row has been undone at least once because it was created.
type spinState struct {
	cycles    uint64 // in a row, since outside event number outsides
	viaTicker bool   // the cause of one of them passed a timer that may be a ticker
	outsides  uint64
	ended     uint64       // step in which the newest cycle ended
	decided   uint64       // step with the decision to delete the row
	row       model.TermID // the row it deleted
	cycle     verdict.Undo // the first cycle whose decision is known and that follows another cycle
	now       episode
	best      episode // the worst episode that is over
}

// stateOf returns the spin of a place, or nil.
func (x *noSpin) stateOf(place int32) *spinState {
	if int(place) < len(x.spins) {
		return x.spins[place]
	}
	return nil
}

// hasUndone reports whether a terminator has ever undone itself.
func (x *noSpin) hasUndone(place int32) bool { return x.stateOf(place) != nil }

// undoneThisPhase reports whether a terminator has undone itself before in this quiet phase.
func (x *noSpin) undoneThisPhase(c *Checker, place int32) bool {
	p := x.stateOf(place)
	return p != nil && p.outsides == c.outsideEvents && p.cycles > 0
}

// follow counts the create-and-delete cycles of each terminator, and passes creates and deletes to c.lasso, which looks
// for a repeating state of the world. Once the terminator with the most cycles (x.top) has two of them after the last
// outside event, each of its creates requests a state hash.
func (x *noSpin) follow(c *Checker, e *event) {
	switch e.kind {
	case outsideEvent:
		x.top, x.topCycles = -1, 0
	case rowCreated:
		if p := x.stateOf(e.place); p != nil {
			p.recordCreate(e.stamp.At)
		}
		c.lasso.recordAction(e.stamp.At, e.place, false)
		if c.settled && e.place == x.top && x.topCycles >= 2 {
			c.lasso.requestState(e.place)
		}
	case rowDeleted:
		if c.view.Places[e.place].Want == ledger.Wanted {
			x.countCycle(c, e.stamp, e.term)
		}
		c.lasso.recordAction(e.stamp.At, e.place, true)
	}
}

// countCycle looks for a spin: a terminator that is created and deleted over and over. It handles the delete of a
// database row that should exist. The delete completes a cycle if the row's own create caused it, or if it comes
// too late to be a reaction to an outside event, such as a fault. Any other delete ends the episode, the current
// series of cycles. Enough consecutive cycles prove a spin.
func (x *noSpin) countCycle(c *Checker, s sim.Stamp, t *view.Term) {
	late := c.settled && s.At > c.reactionsEnd
	state := x.stateOf(t.Place)
	history := c.history(t)
	if !history.causality.byCreate && !late {
		if state != nil {
			state.endEpisode()
		}
		return
	}
	if state == nil {
		for int(t.Place) >= len(x.spins) {
			x.spins = append(x.spins, nil)
		}
		state = &spinState{}
		x.spins[t.Place] = state
	}
	current := &state.now
	if current.deletes == 0 {
		current.first, current.last = s.At, s.At
		current.undo = c.undoEvidence(s, t, verdict.RowDeleted)
	}
	current.deletes++
	current.last, current.outsides = s.At, c.outsideEvents
	switch {
	case !history.causality.byCreate:
		current.late++
	case !history.causality.byAnswer:
		current.indirect++
	}
	// The row was created before the previous cycle ended.
	if history.created <= state.ended {
		return // a second row of the same cycle
	}
	before, row := state.decided, state.row
	state.ended, state.decided, state.row = s.Step, history.decided, t.ID
	// An outside event since the previous cycle restarts the count.
	if state.outsides != c.outsideEvents {
		state.outsides, state.cycles, state.viaTicker = c.outsideEvents, 0, false
	}
	// An outside event between the create and the delete may be the real cause.
	if history.outsides != c.outsideEvents && !late {
		return
	}
	state.cycles++
	// Keep the first cycle that follows another one as the example for the explanation.
	if state.cycle.Decided == 0 && state.cycles >= cyclesQuiet {
		state.cycle = c.undoEvidence(s, t, verdict.RowDeleted)
		state.cycle.Before, state.cycle.Row = before, row
	}
	// A causal path through a periodic timer may be a coincidence, so the proof then needs one more cycle.
	state.viaTicker = state.viaTicker || history.causality.viaTicker && !late
	if state.proves(cyclesBusy) || c.settled && state.proves(cyclesQuiet) {
		current.proven = true
	}
	if state.cycles > x.topCycles {
		x.top, x.topCycles = t.Place, state.cycles
	}
}

// undoEvidence returns the evidence of how a row is undone.
func (c *Checker) undoEvidence(s sim.Stamp, t *view.Term, how verdict.Departure) verdict.Undo {
	u := c.history(t)
	return verdict.Undo{
		Term: t.ID, Owner: c.view.Places[t.Place].Router, Created: u.created, Index: t.Created, Decided: u.decided, By: u.by,
		Ticker: u.causality.viaTicker, Early: t.Deleting != 0 && t.Deleting < u.created, How: how, Applied: s.Step,
	}
}

// endEpisode ends an episode and keeps it if it is the worst of the terminator.
func (p *spinState) endEpisode() {
	if p.now.worseThan(&p.best) {
		p.best = p.now
	}
	p.now = episode{}
	p.cycles, p.viaTicker = 0, false
}

// proves reports whether the cycles in a row are enough.
func (p *spinState) proves(cycles uint64) bool {
	if p.viaTicker {
		cycles++
	}
	return p.cycles >= cycles
}

// recordCreate counts a create of a terminator that is being created and deleted over and over. It samples the
// time since the previous create, and the ratio of that period to the one before (in thousandths), which shows
// whether the cycles are slowing down.
func (p *spinState) recordCreate(at sim.Time) {
	e := &p.now
	// A series begins with its first delete.
	if e.deletes == 0 {
		return
	}
	e.creates++
	if e.creates > 1 {
		e.longest = max(e.longest, at.Sub(e.created))
		period := at.Sub(e.created)
		e.periods.add(period)
		if e.newest > 0 {
			e.ratios.add(period * 1000 / e.newest)
		}
		e.newest = period
	}
	e.created, e.last = at, at
}

// worstEpisode returns the worst episode of the terminator. settled tells whether the quiet phase has begun.
func (p *spinState) worstEpisode(settled bool, outsides uint64) *episode {
	if settled && p.outsides == outsides && p.proves(cyclesQuiet) {
		p.now.proven = true
	}
	if p.now.worseThan(&p.best) {
		return &p.now
	}
	return &p.best
}

// verdict reports the worst proven spin (a terminator that is created and deleted over and over): the one with a
// repeating state of the world if there is one, else the one with the most deletes. The evidence is Closure (each
// create causes the next delete), or Lasso if the state repeats, which means that the spin never ends.
func (x *noSpin) verdict(c *Checker, end *endState) verdict.Verdict {
	if len(end.order) == 0 {
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no terminator was ever wanted or created"}
	}
	var worst *episode
	worstPlace, others := int32(0), -1
	for _, i := range end.order {
		state := x.stateOf(i)
		if state == nil {
			continue
		}
		e := state.worstEpisode(c.settled, c.outsideEvents)
		if !e.proven {
			continue
		}
		others++
		// Held means that the state of the world repeats; claimed is the terminator at whose creates it does.
		thisLoops := c.lasso.loop.Held && c.lasso.claimed == i
		worstLoops := c.lasso.loop.Held && c.lasso.claimed == worstPlace
		if worst == nil || thisLoops || e.deletes > worst.deletes && !worstLoops {
			worst, worstPlace = e, i
		}
	}
	if worst == nil {
		return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
			"%s and %s, and no terminator kept undoing itself", count(c.creates, "create"), count(c.deletes, "delete"))}
	}
	v := verdict.Verdict{
		Status: verdict.Violated, Rung: verdict.Closure, At: worst.first, Period: worst.periods.median(),
		Length: worst.last.Sub(worst.first), Creates: worst.creates, Deletes: worst.deletes,
		Going: worst.stillGoing(c.now), Growth: worst.growthRatio(),
		Subject:  c.subject(worstPlace, c.view.Places[worstPlace].Newest),
		Evidence: verdict.Evidence{Kind: verdict.OfUndo, Undo: worst.undo, Cycle: x.spins[worstPlace].cycle},
	}
	v.Say(verdict.Sentence{Who: c.placeName(worstPlace), What: worst.describe(c, c.view.Places[worstPlace].Wrong)})
	v.Remark("%s", worst.describeCause())
	if l := &c.lasso.loop; l.Held && c.lasso.claimed == worstPlace {
		v.Rung, v.Period = verdict.Lasso, l.Period
		v.Loop = &verdict.Loop{At: l.From.At, Period: l.Period, Event: l.From.Events, Events: l.Again.Events - l.From.Events,
			State: l.Hash, Confirmed: l.Confirmed}
		v.Remark("the state of the whole world repeats every %s with no random choice in between, "+
			"so it never ends (%s)", formatSpan(l.Period), periodsText(l.Confirmed))
	}
	// chance is a recurrence of the state that had random draws in between.
	if a := &c.lasso.chance; a.Times > 0 && a.place == worstPlace && v.Rung != verdict.Lasso {
		v.Fairness = c.describeFairness(a)
		v.Remark("%s", v.Fairness)
	}
	if others == 1 {
		v.Remark("one other terminator spun too")
	} else if others > 1 {
		v.Remark("%d other terminators spun too", others)
	}
	return v
}
