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
	cyclesToProveQuiet = 2 // after the last outside event
	cyclesToProveBusy  = 3 // between any two outside events
)

// noSpin is the check for oscillation, which OpenZiti calls a spin. It finds terminators that are created and deleted
// over and over, because each create causes the next delete.
//
// It counts cycles. In a cycle a wanted row is created and then deleted. The delete must be caused by the create, or
// come at a time when all reactions to outside events are over. A new cycle begins only after the previous one has
// ended.
type noSpin struct {
	spins         []*spinState // by place; nil until the terminator first undoes itself
	busiestPlace  int32        // the place with most cycles in this quiet phase, or -1
	busiestCycles uint64
	churn         churn
}

func (*noSpin) name() string { return "no-spin" }

// spinState tracks a place whose row has been undone at least once because it was created.
type spinState struct {
	cycles            uint64 // in a row, since outside event number outsides
	viaTicker         bool   // the cause of one of them passed a timer that may be a ticker
	outsideEventsSeen uint64
	lastCycleEnd      uint64       // step in which the newest cycle ended
	lastDecision      uint64       // step with the decision to delete the row
	lastRow           model.TermID // the row it deleted
	exampleCycle      verdict.Undo // the first cycle whose decision is known and that follows another cycle
	current           episode
	worstEnded        episode // the worst episode that is over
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
	return p != nil && p.outsideEventsSeen == c.outsideEvents && p.cycles > 0
}

// follow looks for spins: terminators that are created and deleted over and over. It counts the create-and-delete
// cycles of each terminator, and passes creates and deletes to c.lasso, the livelock detector. Hashing the state of the
// world for that detector is expensive, so it is requested only at the creates of the terminator with the most cycles,
// and only once faults are over.
func (x *noSpin) follow(c *Checker, e *event) {
	switch e.kind {
	case outsideEvent:
		x.busiestPlace, x.busiestCycles = noPlace, 0
		x.churn.reset()
	case rowCreated:
		if state := x.stateOf(e.place); state != nil {
			state.recordCreate(e.stamp.At)
		}
		c.lasso.recordAction(e.stamp.At, e.place, false /* deleted */)
		if c.faultsOver && e.place == x.busiestPlace && x.busiestCycles >= cyclesToProveQuiet {
			c.lasso.requestState(e.place)
		}
	case rowDeleted:
		if c.view.Places[e.place].Want == ledger.Wanted {
			x.countCycle(c, e.stamp, e.term)
			x.churn.recordDelete(e.place, e.stamp.At)
		}
		c.lasso.recordAction(e.stamp.At, e.place, true /* deleted */)
	}
}

// countCycle handles the delete of t, a database row that should exist, and decides whether it is part of a spin: a
// terminator that is created and deleted over and over.
//
// The delete is part of one if no outside event, such as a fault, can be blamed: either the row's own create caused it,
// or it comes too late to be a reaction to such an event. Enough consecutive cycles of this kind prove a spin. Any
// other delete ends the series (the episode).
func (x *noSpin) countCycle(c *Checker, s sim.Stamp, t *view.Term) {
	history := c.history(t)
	causedByCreate, tooLateForReaction := history.causality.byCreate, c.faultsOver && s.At > c.reactionsEnd
	if !causedByCreate && !tooLateForReaction {
		if state := x.stateOf(t.Place); state != nil {
			state.endEpisode()
		}
		return
	}

	state := x.ensureState(t.Place)
	state.recordDelete(c, s, t)
	if createdAfterLastCycle := history.createStep > state.lastCycleEnd; createdAfterLastCycle {
		x.endCycle(c, s, t, tooLateForReaction)
	}
}

// endCycle records that the delete of row t has completed a create-and-delete cycle, and counts the cycle toward the
// proof of a spin. tooLateForReaction is set if all reactions to outside events must be over. Otherwise such an event
// between the create and the delete may be the real cause, and the cycle is not counted.
func (x *noSpin) endCycle(c *Checker, s sim.Stamp, t *view.Term, tooLateForReaction bool) {
	state, history := x.stateOf(t.Place), c.history(t)
	prevDecision, prevRow := state.lastDecision, state.lastRow
	state.lastCycleEnd, state.lastDecision, state.lastRow = s.Step, history.decisionStep, t.ID
	state.restartAfterOutsideEvent(c.outsideEvents)
	if disturbed := history.outsideEventsAtCreate != c.outsideEvents; disturbed && !tooLateForReaction {
		return
	}

	state.cycles++
	// Keep the first cycle that follows another one as the example for the explanation.
	if hasExample := state.exampleCycle.Decided != 0; !hasExample && state.cycles >= cyclesToProveQuiet {
		state.exampleCycle = c.undoEvidence(s, t, verdict.RowDeleted)
		state.exampleCycle.Before, state.exampleCycle.Row = prevDecision, prevRow
	}
	reliesOnTicker := history.causality.viaTicker && !tooLateForReaction
	state.updateProof(reliesOnTicker, c.faultsOver)
	// Remember the terminator with the most cycles, for the livelock detector.
	if state.cycles > x.busiestCycles {
		x.busiestPlace, x.busiestCycles = t.Place, state.cycles
	}
}

// restartAfterOutsideEvent restarts the count of consecutive cycles if there has been an outside event since the
// previous cycle. outsideEvents is the number of such events so far.
func (p *spinState) restartAfterOutsideEvent(outsideEvents uint64) {
	if p.outsideEventsSeen != outsideEvents {
		p.outsideEventsSeen, p.cycles, p.viaTicker = outsideEvents, 0, false
	}
}

// updateProof marks the current episode as a proven spin if the cycle that was just counted makes enough of them. Fewer
// suffice once faults are over. One more is needed if a cycle relies on a causal path through a periodic timer, which
// may be a coincidence.
func (p *spinState) updateProof(reliesOnTicker, faultsOver bool) {
	if reliesOnTicker {
		p.viaTicker = true
	}
	if p.proves(cyclesToProveBusy) || faultsOver && p.proves(cyclesToProveQuiet) {
		p.current.proven = true
	}
}

func (x *noSpin) ensureState(place int32) *spinState {
	for int(place) >= len(x.spins) {
		x.spins = append(x.spins, nil)
	}
	if x.spins[place] == nil {
		x.spins[place] = &spinState{}
	}
	return x.spins[place]
}

// recordDelete adds the delete of row t to the current series of create-and-delete cycles. For the report, it counts
// separately the deletes that were not caused by the answer to the row's create.
func (p *spinState) recordDelete(c *Checker, s sim.Stamp, t *view.Term) {
	current := &p.current
	if current.hasPaused(s.At) { // The cycles still count as a series, so this does not change the verdict.
		current.resumedAt = s.At
		p.keepIfWorst()
	}
	if current.deletes == 0 {
		current.firstDelete = s.At
		current.undo = c.undoEvidence(s, t, verdict.RowDeleted) // the steps that created and deleted the row
	}
	current.deletes++
	current.lastChange, current.outsideEventsSeen = s.At, c.outsideEvents
	switch cause := c.history(t).causality; {
	case !cause.byCreate: // It counts only because it is too late to be a reaction to an outside event.
		current.lateDeletes++
	case !cause.byAnswer: // The create caused it, but in another way than by its answer.
		current.indirectDeletes++
	}
}

// undoEvidence returns the evidence of how a row is undone.
func (c *Checker) undoEvidence(s sim.Stamp, t *view.Term, how verdict.Departure) verdict.Undo {
	u := c.history(t)
	return verdict.Undo{
		Term: t.ID, Owner: c.view.Places[t.Place].Router, Created: u.createStep, Index: t.Created, Decided: u.decisionStep,
		By:     u.by,
		Ticker: u.causality.viaTicker, Early: t.Deleting != 0 && t.Deleting < u.createStep, How: how, Applied: s.Step,
	}
}

// endEpisode ends an episode and its series of cycles, and keeps it if it is the worst of the terminator.
func (p *spinState) endEpisode() {
	p.keepIfWorst()
	p.cycles, p.viaTicker = 0, false
}

func (p *spinState) keepIfWorst() {
	if p.current.worseThan(&p.worstEnded) {
		p.worstEnded = p.current
	}
	p.current = episode{}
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
	series := &p.current
	// A series begins with its first delete, and a create after a long pause belongs to the next.
	if series.deletes == 0 || series.hasPaused(at) {
		return
	}
	series.creates++
	if series.creates > 1 {
		series.longestPeriod = max(series.longestPeriod, at.Sub(series.lastCreate))
		period := at.Sub(series.lastCreate)
		series.periods.add(period)
		if series.lastPeriod > 0 {
			series.ratios.add(period * 1000 / series.lastPeriod)
		}
		series.lastPeriod = period
	}
	series.lastCreate, series.lastChange = at, at
}

// worstEpisode returns the worst episode of the terminator. settled tells whether the quiet phase has begun.
func (p *spinState) worstEpisode(settled bool, outsides uint64) *episode {
	if settled && p.outsideEventsSeen == outsides && p.proves(cyclesToProveQuiet) {
		p.current.proven = true
	}
	if p.current.worseThan(&p.worstEnded) {
		return &p.current
	}
	return &p.worstEnded
}

// verdict reports the worst proven spin, a terminator that is created and deleted over and over. The verdict's Rung
// says how strong the evidence is. Closure means that each create causes the next delete. Lasso means that the state of
// the whole world repeats, so that the spin never ends.
func (x *noSpin) verdict(c *Checker, end *endState) verdict.Verdict {
	if len(end.sortedPlaces) == 0 {
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no terminator was ever wanted or created"}
	}
	worst, worstPlace, spinning := x.worstSpin(c, end.sortedPlaces)
	if worst == nil {
		// No spin is proven, but a terminator may be deleted so often that the property cannot be said to hold.
		if v, undecided := x.churn.verdict(c, end.sortedPlaces); undecided {
			return v
		}
		return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
			"%s and %s, and no terminator kept undoing itself", count(c.creates, "create"), count(c.deletes, "delete"))}
	}

	v := verdict.Verdict{
		Status: verdict.Violated, Rung: verdict.Closure, At: worst.firstDelete, Period: worst.periods.median(),
		Length: worst.lastChange.Sub(worst.firstDelete), Creates: worst.creates, Deletes: worst.deletes,
		Going: worst.stillGoing(c.now), Growth: worst.growthRatio(),
		Subject:  c.subject(worstPlace, c.view.Places[worstPlace].Newest),
		Evidence: verdict.Evidence{Kind: verdict.OfUndo, Undo: worst.undo, Cycle: x.spins[worstPlace].exampleCycle},
	}
	v.Say(verdict.Sentence{Who: c.placeName(worstPlace), What: worst.describe(c, c.view.Places[worstPlace].Wrong)})
	v.Remark("%s", worst.describeCause())

	c.addRecurrence(&v, worstPlace)
	if others := spinning - 1; others == 1 {
		v.Remark("one other terminator spun too")
	} else if others > 1 {
		v.Remark("%d other terminators spun too", others)
	}
	return v
}

// addRecurrence strengthens v, the verdict on the spin at a place, if the state of the whole world recurred during that
// spin. Without random choices in between, that proves a livelock. Otherwise v says which of those choices would have
// to repeat for ever.
func (c *Checker) addRecurrence(v *verdict.Verdict, place int32) {
	if c.lasso.foundAt(place) {
		loop := &c.lasso.loop
		v.Rung, v.Period = verdict.Lasso, loop.Period
		v.Loop = &verdict.Loop{At: loop.From.At, Period: loop.Period, Event: loop.From.Events,
			Events: loop.Again.Events - loop.From.Events,
			State:  loop.Hash, Confirmed: loop.Confirmed}
		v.Remark("the state of the whole world repeats every %s with no random choice in between, "+
			"so it never ends (%s)", formatSpan(loop.Period), periodsText(loop.Confirmed))
		return
	}
	if random := &c.lasso.randomLoop; random.Times > 0 && random.place == place {
		v.Fairness = c.describeFairness(random)
		v.Remark("%s", v.Fairness)
	}
}

// worstSpin picks the spin (a terminator that is created and deleted over and over) to report, among those of the given
// places. It prefers the one that is a proven livelock, and otherwise takes the one with the most deletes. spinning is
// the number of places with a proven spin; worst is nil if there is none.
func (x *noSpin) worstSpin(c *Checker, places []int32) (worst *episode, worstPlace int32, spinning int) {
	for _, place := range places {
		state := x.stateOf(place)
		if state == nil {
			continue
		}
		spin := state.worstEpisode(c.faultsOver, c.outsideEvents)
		if !spin.proven {
			continue
		}
		spinning++
		if livelockChosen := worst != nil && c.lasso.foundAt(worstPlace); livelockChosen {
			continue // Only one place can have the proven livelock, and nothing is worse.
		}
		if worst == nil || c.lasso.foundAt(place) || spin.deletes > worst.deletes {
			worst, worstPlace = spin, place
		}
	}
	return worst, worstPlace, spinning
}
