// Package spin has the properties about terminators that undo themselves: no-spin and stays-converged.
package spin

import (
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// New returns the properties no-spin and stays-converged for one run.
func New() (cycles, departures property.Property) {
	spin := &noSpin{busiestPlace: property.NoPlace}
	return spin, &staysConverged{spin: spin}
}

// How many cycles in a row prove a spin. It takes one more if a timer that may be a ticker took part in one of them.
const (
	cyclesToProveQuiet  = 2 // without an outside event that reaches the terminator
	cyclesToProveAcross = 4 // with such events among them
)

// noSpin is the check for oscillation, which OpenZiti calls a spin. It finds terminators that are created and deleted
// over and over, because each create causes the next delete.
//
// It counts cycles. In a cycle a wanted row is created and then deleted. The delete must be caused by the create, or
// come at a time when all reactions to outside events are over. A new cycle begins only after the previous one has
// ended.
//
// A cause outranks nearness: a cycle counts however many outside events occur during it, unless one of them can have
// caused the delete. See explainedByEvent.
//
// No fault explains a loop for ever, unless it lets no answer reach the host. So a delete that renews a loop counts
// once that loop has lasted longer than converging takes, even if requests still time out. See loops.
//
// A row that is updated without end oscillates too, although it is never deleted. See rewrites.
type noSpin struct {
	spins         []*spinState // by place; nil until the terminator first undoes itself
	busiestPlace  int32        // the place with most cycles since the last outside event, or -1
	busiestCycles uint64
	isProven      bool // some terminator has spun
	churn         churn
	loops         loops
	rewrites      rewrites
	reasons       deleteReasons
}

func (*noSpin) Name() string { return "no-spin" }

func (x *noSpin) HasWitness() bool { return x.isProven }

// spinState tracks a place whose row has been undone at least once because it was created.
type spinState struct {
	inPhase     cycleCount   // the cycles in a row in one quiet phase
	phase       uint64       // the event that began that phase
	across      cycleCount   // the cycles that no event explains, since a row last survived
	longestLife sim.Duration // of the rows that have undone themselves since a row last survived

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

// undoneThisPhase reports whether a terminator has undone itself before in this quiet phase.
func (x *noSpin) undoneThisPhase(r *property.Run, place int32) bool {
	p := x.stateOf(place)
	return p != nil && p.phase == r.PhaseOf(place).Event && p.inPhase.cycles > 0
}

// Follow looks for spins: terminators that are created and deleted over and over. It counts the create-and-delete
// cycles of each terminator, and passes creates and deletes to r.Lasso, the livelock detector. Hashing the state of the
// world for that detector is expensive, so it is requested only at the creates of the terminator with the most cycles,
// and only once faults are over.
func (x *noSpin) Follow(r *property.Run, e *property.Event) {
	switch e.Kind {
	case property.OutsideEvent:
		x.busiestPlace, x.busiestCycles = property.NoPlace, 0
	case property.RequestSent, property.UpdateSent:
		x.loops.recordRequest(r, e)
	case property.RowCreated:
		x.loops.recordWrite(r, e)
		if state := x.stateOf(e.Place); state != nil {
			state.endLoopOfEarlierPhase(r, e.Place)
			state.recordCreate(e.Stamp.At)
		}
		r.Lasso.RecordAction(e.Stamp.At, e.Place, false /* deleted */)
		if r.Clock.Settled() && e.Place == x.busiestPlace && x.busiestCycles >= cyclesToProveQuiet {
			r.Lasso.RequestState(e.Place)
		}
	case property.ValuesWanted:
		x.rewrites.recordChange(e.Msg)
	case property.RowUpdated, property.RowRepeated:
		x.isProven = x.rewrites.recordWrite(r, e, x.loops.recordWrite(r, e)) || x.isProven
	case property.RowDeleted:
		x.reasons.add(r, e)
		isEndless := x.loops.recordWrite(r, e)
		if r.View.PlaceAt(e.Place).Want == ledger.Wanted {
			x.countCycle(r, e.Stamp, e.Term, isEndless)
			x.churn.recordDelete(r, e.Place)
		} else if state := x.stateOf(e.Place); state != nil && state.survived(r, e.Term) {
			state.across, state.longestLife = cycleCount{}, 0
		}
		r.Lasso.RecordAction(e.Stamp.At, e.Place, true /* deleted */)
	}
}

// countCycle handles the delete of t, a database row that should exist, and decides whether it is part of a spin: a
// terminator that is created and deleted over and over.
//
// The delete is part of one if no outside event, such as a fault, can be blamed: either the row's own create caused it,
// or it comes too late to be a reaction to such an event. Enough consecutive cycles of this kind prove a spin. Any
// other delete interrupts the series (the episode).
func (x *noSpin) countCycle(r *property.Run, s sim.Stamp, t *view.Term, isEndless bool) {
	if state := x.stateOf(t.Place); state != nil {
		state.endLoopOfEarlierPhase(r, t.Place)
	}
	history := r.Causes.Of(t)
	isOwnDoing := !history.ByEdit && !history.HasPendingEdit
	causedByCreate, tooLateForReaction := history.ByCreate, isEndless && isOwnDoing || r.ReactionsOver(t.Place)
	if !causedByCreate && !tooLateForReaction {
		if isOwnDoing && x.loops.isLong(r, t.Place) {
			x.ensureState(t.Place).recordDelete(r, s, t) // It proves nothing, but a report has to count it.
		} else if state := x.stateOf(t.Place); state != nil {
			state.interrupt(r, t)
		}
		return
	}

	state := x.ensureState(t.Place)
	r.Causes.MarkUndone(t.Place)
	state.recordDelete(r, s, t)
	state.current.isEndless = state.current.isEndless || isEndless && !causedByCreate
	if createdAfterLastCycle := history.CreateStep > state.lastCycleEnd; createdAfterLastCycle {
		x.endCycle(r, s, t, tooLateForReaction)
	}
}

// endCycle records that the delete of row t has completed a create-and-delete cycle, and counts the cycle toward the
// proof of a spin. tooLateForReaction is set if all reactions to outside events must be over.
func (x *noSpin) endCycle(r *property.Run, s sim.Stamp, t *view.Term, tooLateForReaction bool) {
	state, history := x.stateOf(t.Place), r.Causes.Of(t)
	prevDecision, prevRow := state.lastDecision, state.lastRow
	state.lastCycleEnd, state.lastDecision, state.lastRow = s.Step, history.DecisionStep, t.ID
	phase := r.PhaseOf(t.Place)
	if state.phase != phase.Event {
		state.phase, state.inPhase = phase.Event, cycleCount{}
	}
	reliesOnTicker := history.ViaTicker && !tooLateForReaction
	if tooLateForReaction || !r.Causes.DisturbedSinceCreate(t) {
		state.inPhase.add(reliesOnTicker)
	}
	if tooLateForReaction || !explainedByEvent(r, t) {
		state.across.add(reliesOnTicker)
	}

	provenAcross := state.across.proves(cyclesToProveAcross)
	if provenAcross || state.inPhase.proves(cyclesToProveQuiet) {
		state.current.proven, x.isProven = true, true
	}
	// Keep the first cycle that follows another one as the example for the explanation.
	if state.exampleCycle.Decided == 0 && (provenAcross || state.inPhase.cycles >= cyclesToProveQuiet) {
		state.exampleCycle = r.Causes.Evidence(s, t, verdict.RowDeleted)
		state.exampleCycle.Before, state.exampleCycle.Row = prevDecision, prevRow
	}
	// Remember the terminator with the most cycles, for the livelock detector.
	if state.inPhase.cycles > x.busiestCycles {
		x.busiestPlace, x.busiestCycles = t.Place, state.inPhase.cycles
	}
}

// explainedByEvent reports whether an outside event may be the real reason for the delete of row t, although its chain
// of causes leads to its create. That chain is certain unless it passes a ticker, or the router has merely waited for
// the answer to the create before it carried out an edit that had reached it.
func explainedByEvent(r *property.Run, t *view.Term) bool {
	row := r.Causes.Of(t)
	return row.HasPendingEdit || row.ViaTicker && r.Causes.DisturbedSinceCreate(t)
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
func (p *spinState) recordDelete(r *property.Run, s sim.Stamp, t *view.Term) {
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
		current.undo = r.Causes.Evidence(s, t, verdict.RowDeleted) // the steps that created and deleted the row
	}
	current.deletes += 1 + current.interruptions
	current.otherDeletes += current.interruptions
	current.interruptions, current.lastChange, current.lastDelete = 0, s.At, s.At
	current.phase, current.inFocus = r.PhaseOf(t.Place).Event, s.At >= r.View.Focus() && current.deletes > 1
	p.longestLife = max(p.longestLife, s.At.Sub(r.Causes.Of(t).CreatedAt))
	switch cause := r.Causes.Of(t).Causality; {
	case !cause.ByCreate: // It counts only because it is too late to be a reaction to an outside event.
		current.lateDeletes++
	case !cause.ByAnswer: // The create caused it, but in another way than by its answer.
		current.indirectDeletes++
	}
}

// maxInterruption is how soon a terminator must undo itself again after other deletes, for that to be the same spin.
const maxInterruption = sim.Minute

// interrupt handles a delete of row t that is no cycle. The episode is over if the row has survived. Otherwise an
// outside event may just have been quicker than the spin, and the episode goes on if another cycle follows.
func (p *spinState) interrupt(r *property.Run, t *view.Term) {
	p.inPhase = cycleCount{}
	if p.current.deletes == 0 || p.survived(r, t) {
		p.endEpisode()
		return
	}
	if p.current.worseThan(&p.worstEnded) {
		p.worstEnded = p.current
	}
	p.current.interruptions++
}

// endLoopOfEarlierPhase ends the episode of an endless loop once an outside event has come. A backlog that the log then
// works off would distort its figures.
func (p *spinState) endLoopOfEarlierPhase(r *property.Run, place int32) {
	if p.current.isEndless && p.current.proven && p.current.phase != r.PhaseOf(place).Event {
		p.endEpisode()
	}
}

// survived reports whether row t has lived much longer than the rows that have undone themselves.
func (p *spinState) survived(r *property.Run, t *view.Term) bool {
	return r.Now().Sub(r.Causes.Of(t).CreatedAt) > 2*p.longestLife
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

// worstEpisode returns the worst episode of the terminator.
func (p *spinState) worstEpisode() *episode {
	if p.current.worseThan(&p.worstEnded) {
		return &p.current
	}
	return &p.worstEnded
}

// Verdict reports the worst proven spin, a terminator that is created and deleted over and over. The verdict's Rung
// says how strong the evidence is. Closure means that each create causes the next delete. Lasso means that the state of
// the whole world repeats, so that the spin never ends.
func (x *noSpin) Verdict(r *property.Run, end *property.End) verdict.Verdict {
	if len(end.Places) == 0 {
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no terminator was ever wanted or created"}
	}
	end.Loops = x.loops.list(r)
	worst, worstPlace, spinning := x.worstSpin(r, end.Places)
	if worst == nil {
		if v, found := x.rewrites.verdict(r, end.Places); found {
			return v
		}
		// No spin is proven, but a terminator may be deleted so often that the property cannot be said to hold.
		if v, undecided := x.churn.verdict(r, end.Places); undecided {
			return v
		}
		return verdict.Verdict{Status: verdict.Holds,
			Text: x.reasons.describe(r.History.Creates, r.History.Deletes)}
	}

	return x.describe(r, worst, worstPlace, spinning)
}

// worstSpin picks the spin (a terminator that is created and deleted over and over) to report, among those of the given
// places. It prefers the one that is a proven livelock, and otherwise takes the worst episode. spinning is
// the number of places with a proven spin; worst is nil if there is none.
func (x *noSpin) worstSpin(r *property.Run, places []int32) (worst *episode, worstPlace int32, spinning int) {
	for _, place := range places {
		state := x.stateOf(place)
		if state == nil {
			continue
		}
		spin := state.worstEpisode()
		if !spin.proven {
			continue
		}
		spinning++
		if livelockChosen := worst != nil && r.Lasso.FoundAt(worstPlace); livelockChosen {
			continue // Only one place can have the proven livelock, and nothing is worse.
		}
		if worst == nil || r.Lasso.FoundAt(place) || spin.worseThan(worst) {
			worst, worstPlace = spin, place
		}
	}
	return worst, worstPlace, spinning
}
