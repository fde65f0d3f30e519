package checker

import (
	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// How many cycles in a row prove a spin. It takes one more if a timer that may be a ticker took part in one of them.
const (
	cyclesToProveQuiet  = 2 // after the last outside event that reaches the terminator
	cyclesToProveBusy   = 3 // between any two such events
	cyclesToProveAcross = 4 // with such events among them
)

// noSpin is the check for oscillation, which OpenZiti calls a spin. It finds terminators that are created and deleted
// over and over, because each create causes the next delete.
//
// It counts cycles. In a cycle a wanted row is created and then deleted. The delete must be caused by the create, or
// come at a time when all reactions to outside events are over. A new cycle begins only after the previous one has
// ended.
//
// Outside events that cannot reach the terminator play no part. One that can explains at most the cycle in which it
// comes: see explainedByEvent.
type noSpin struct {
	spins         []*spinState // by place; nil until the terminator first undoes itself
	busiestPlace  int32        // the place with most cycles since the last outside event, or -1
	busiestCycles uint64
	isProven      bool // some terminator has spun
	churn         churn
	reasons       deleteReasons
}

func (*noSpin) name() string { return "no-spin" }

func (x *noSpin) hasWitness() bool { return x.isProven }

// spinState tracks a place whose row has been undone at least once because it was created.
type spinState struct {
	inPhase cycleCount // the cycles in a row in one quiet phase
	phase   uint64     // the event that began that phase
	// phaseEpisode is the worst episode of that phase that has ended, and that is proven if the phase is the last.
	phaseEpisode episode
	across       cycleCount   // the cycles that no event explains, since a row last survived
	lastEdit     uint64       // the newest edit at the end of the newest cycle
	longestLife  sim.Duration // of the rows that have undone themselves since a row last survived

	lastCycleEnd uint64       // step in which the newest cycle ended
	lastDecision uint64       // step with the decision to delete the row
	lastRow      model.TermID // the row it deleted
	exampleCycle verdict.Undo // the first cycle whose decision is known and that follows another cycle
	current      episode
	worstEnded   episode // the worst episode that is over
}

// A cycleCount counts cycles toward the proof of a spin.
type cycleCount struct {
	cycles    uint64
	viaTicker bool // the cause of one of them passed a timer that may be a ticker
}

func (n *cycleCount) add(viaTicker bool) {
	n.cycles, n.viaTicker = n.cycles+1, n.viaTicker || viaTicker
}

// proves reports whether there are enough cycles. One more is needed if a cycle relies on a causal path through a
// periodic timer, which may be a coincidence.
func (n cycleCount) proves(needed uint64) bool {
	if n.viaTicker {
		needed++
	}
	return n.cycles >= needed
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
	return p != nil && p.phase == c.phaseOf(place).Event && p.inPhase.cycles > 0
}

// follow looks for spins: terminators that are created and deleted over and over. It counts the create-and-delete
// cycles of each terminator, and passes creates and deletes to c.lasso, the livelock detector. Hashing the state of the
// world for that detector is expensive, so it is requested only at the creates of the terminator with the most cycles,
// and only once faults are over.
func (x *noSpin) follow(c *Checker, e *event) {
	switch e.kind {
	case outsideEvent:
		x.busiestPlace, x.busiestCycles = noPlace, 0
	case rowCreated:
		if state := x.stateOf(e.place); state != nil {
			state.recordCreate(e.stamp.At)
		}
		c.lasso.recordAction(e.stamp.At, e.place, false /* deleted */)
		if c.faultsOver && e.place == x.busiestPlace && x.busiestCycles >= cyclesToProveQuiet {
			c.lasso.requestState(e.place)
		}
	case rowDeleted:
		x.reasons.add(c, e)
		if c.view.Places[e.place].Want == ledger.Wanted {
			x.countCycle(c, e.stamp, e.term)
			x.churn.recordDelete(c, e.place)
		} else if state := x.stateOf(e.place); state != nil && state.survived(c, e.term) {
			state.across, state.longestLife = cycleCount{}, 0
		}
		c.lasso.recordAction(e.stamp.At, e.place, true /* deleted */)
	}
}

// countCycle handles the delete of t, a database row that should exist, and decides whether it is part of a spin: a
// terminator that is created and deleted over and over.
//
// The delete is part of one if no outside event, such as a fault, can be blamed: either the row's own create caused it,
// or it comes too late to be a reaction to such an event. Enough consecutive cycles of this kind prove a spin. Any
// other delete interrupts the series (the episode).
func (x *noSpin) countCycle(c *Checker, s sim.Stamp, t *view.Term) {
	history := c.history(t)
	causedByCreate, tooLateForReaction := history.causality.byCreate, c.reactionsOver(t.Place)
	if !causedByCreate && !tooLateForReaction {
		if state := x.stateOf(t.Place); state != nil {
			state.interrupt(c, t)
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
// proof of a spin. tooLateForReaction is set if all reactions to outside events must be over.
func (x *noSpin) endCycle(c *Checker, s sim.Stamp, t *view.Term, tooLateForReaction bool) {
	state, history := x.stateOf(t.Place), c.history(t)
	prevDecision, prevRow := state.lastDecision, state.lastRow
	state.lastCycleEnd, state.lastDecision, state.lastRow = s.Step, history.decisionStep, t.ID
	phase := c.phaseOf(t.Place)
	if state.phase != phase.Event {
		state.phase, state.inPhase, state.phaseEpisode = phase.Event, cycleCount{}, episode{}
	}
	reliesOnTicker := history.causality.viaTicker && !tooLateForReaction
	if tooLateForReaction || !c.disturbedSinceCreate(t) {
		state.inPhase.add(reliesOnTicker)
	}
	if tooLateForReaction || !state.explainedByEvent(c, t) {
		state.across.add(reliesOnTicker)
	}
	state.lastEdit = phase.Edit

	provenAcross := state.across.proves(cyclesToProveAcross)
	provenQuiet := c.faultsOver && state.inPhase.proves(cyclesToProveQuiet)
	if provenAcross || provenQuiet || state.inPhase.proves(cyclesToProveBusy) {
		state.current.proven, x.isProven = true, true
	}
	// Keep the first cycle that follows another one as the example for the explanation.
	if state.exampleCycle.Decided == 0 && (provenAcross || state.inPhase.cycles >= cyclesToProveQuiet) {
		state.exampleCycle = c.undoEvidence(s, t, verdict.RowDeleted)
		state.exampleCycle.Before, state.exampleCycle.Row = prevDecision, prevRow
	}
	// Remember the terminator with the most cycles, for the livelock detector.
	if state.inPhase.cycles > x.busiestCycles {
		x.busiestPlace, x.busiestCycles = t.Place, state.inPhase.cycles
	}
}

// explainedByEvent reports whether an outside event may be the real reason for the delete of row t, although its chain
// of causes leads to its create. That chain is certain unless it passes a ticker, or the router has merely waited for
// the answer to the create before it carried out an edit.
func (p *spinState) explainedByEvent(c *Checker, t *view.Term) bool {
	return c.phaseOf(t.Place).Edit != p.lastEdit || c.history(t).causality.viaTicker && c.disturbedSinceCreate(t)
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
	if current.interruptions > 0 && s.At.Sub(current.lastDelete) > maxInterruption {
		p.endEpisode()
	}
	if current.hasPaused(s.At) { // The cycles still count as a series, so this does not change the verdict.
		current.resumedAt = s.At
		p.keepIfWorst()
	}
	if current.deletes == 0 {
		current.firstDelete = s.At
		current.undo = c.undoEvidence(s, t, verdict.RowDeleted) // the steps that created and deleted the row
	}
	current.deletes += 1 + current.interruptions
	current.otherDeletes += current.interruptions
	current.interruptions, current.lastChange, current.lastDelete = 0, s.At, s.At
	current.phase, current.inFocus = c.phaseOf(t.Place).Event, s.At >= c.view.Focus && current.deletes > 1
	p.longestLife = max(p.longestLife, s.At.Sub(c.history(t).createdAt))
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

// maxInterruption is how soon a terminator must undo itself again after other deletes, for that to be the same spin.
const maxInterruption = sim.Minute

// interrupt handles a delete of row t that is no cycle. The episode is over if the row has survived. Otherwise an
// outside event may just have been quicker than the spin, and the episode goes on if another cycle follows.
func (p *spinState) interrupt(c *Checker, t *view.Term) {
	if p.inPhase.proves(cyclesToProveQuiet) && p.current.worseThan(&p.phaseEpisode) {
		p.phaseEpisode = p.current
	}
	p.inPhase = cycleCount{}
	if p.current.deletes == 0 || p.survived(c, t) {
		p.endEpisode()
		return
	}
	if p.current.worseThan(&p.worstEnded) {
		p.worstEnded = p.current
	}
	p.current.interruptions++
}

// survived reports whether row t has lived much longer than the rows that have undone themselves.
func (p *spinState) survived(c *Checker, t *view.Term) bool {
	return c.now.Sub(c.history(t).createdAt) > 2*p.longestLife
}

// endEpisode ends an episode and its series of cycles, and keeps it if it is the worst of the terminator.
func (p *spinState) endEpisode() {
	p.keepIfWorst()
	p.across, p.longestLife = cycleCount{}, 0
}

func (p *spinState) keepIfWorst() {
	if p.current.worseThan(&p.worstEnded) {
		p.worstEnded = p.current
	}
	p.current = episode{}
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

// worstEpisode returns the worst episode of the terminator. phaseIsLast reports whether the faults are over, and no
// event has reached the terminator since its last cycle.
func (p *spinState) worstEpisode(phaseIsLast bool) *episode {
	if phaseIsLast {
		p.current.proven = p.current.proven || p.inPhase.proves(cyclesToProveQuiet)
		p.phaseEpisode.proven = p.phaseEpisode.deletes > 0
	}
	worst := &p.worstEnded
	for _, e := range []*episode{&p.phaseEpisode, &p.current} {
		if e.worseThan(worst) {
			worst = e
		}
	}
	return worst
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
		return verdict.Verdict{Status: verdict.Holds,
			Text: x.reasons.describe(c.view.History.Creates, c.view.History.Deletes)}
	}

	v := verdict.Verdict{
		Status: verdict.Violated, Rung: verdict.Closure, At: worst.firstDelete, Period: worst.periods.median(),
		Length: worst.lastChange.Sub(worst.firstDelete), Creates: worst.creates, Deletes: worst.deletes,
		Going: worst.stillGoing(c.now), Growth: worst.growthRatio(), Early: worst.lastDelete < c.view.Focus,
		Subject:  c.subject(worstPlace, c.view.Places[worstPlace].Newest),
		Evidence: verdict.Evidence{Kind: verdict.OfUndo, Undo: worst.undo, Cycle: x.spins[worstPlace].exampleCycle},
	}
	v.Say(verdict.Sentence{Who: c.placeName(worstPlace), What: worst.describe(c, worstPlace)})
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
// places. It prefers the one that is a proven livelock, and otherwise takes the worst episode. spinning is
// the number of places with a proven spin; worst is nil if there is none.
func (x *noSpin) worstSpin(c *Checker, places []int32) (worst *episode, worstPlace int32, spinning int) {
	for _, place := range places {
		state := x.stateOf(place)
		if state == nil {
			continue
		}
		spin := state.worstEpisode(c.faultsOver && state.phase == c.phaseOf(place).Event)
		if !spin.proven {
			continue
		}
		spinning++
		if livelockChosen := worst != nil && c.lasso.foundAt(worstPlace); livelockChosen {
			continue // Only one place can have the proven livelock, and nothing is worse.
		}
		if worst == nil || c.lasso.foundAt(place) || spin.worseThan(worst) {
			worst, worstPlace = spin, place
		}
	}
	return worst, worstPlace, spinning
}
