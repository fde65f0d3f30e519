package harness

import (
	"slices"

	"gyre/sim"
)

// Loop detects a lasso: proof that a run repeats forever. Call Act for each action, and See with a hash of the
// whole world's state. If a state recurs with no random choice in between, a deterministic run must keep cycling.
// Loop then verifies further periods. If one differs, the hash was incomplete, and Loop makes no more claims. The
// zero value is ready to use.
type Loop struct {
	Held      bool         // a state recurred without a random choice, and no later period differed
	From      Mark         // start of the first period
	Again     Mark         // start of the second period
	Period    sim.Duration // length of one repetition
	Hash      uint64       // hash of the state that recurred
	Confirmed uint64       // number of further periods that had the same actions
	Refuted   bool         // a later period differed, so the claim of a loop was wrong

	seen         map[uint64]*visit // by hash modulo maxStates; a newer visit replaces an older one
	generation   uint64            // visits of earlier generations count as forgotten
	actions      uint64
	workActions  uint64 // actions for which isWork was true
	actionHash   uint64 // polynomial hash of all actions, so that two periods can be compared
	lastActionAt sim.Time

	periodActions     uint64   // number of actions in a period
	periodHash        uint64   // hash of the actions of a period
	periodFactor      uint64   // factor to the power of periodActions
	hashAtPeriodStart uint64   // actionHash at the start of the period being verified
	periodEndsAt      sim.Time // when that period must end
	periodEndAction   uint64   // the value of actions at which it must end
}

// Mark is a moment at which a state was seen.
type Mark struct {
	At     sim.Time
	Events uint64
	Draws  uint64
	Counts []int // counters of the caller's own
}

// visit is the latest moment at which a state was seen.
type visit struct {
	hash        uint64
	generation  uint64 // 0 if it was never used
	mark        Mark
	actions     uint64
	workActions uint64
	actionHash  uint64
	returns     int
}

// Return describes the recurrence of a state after at least one action that counts.
type Return struct {
	Times   int // how often it came back; 0 if it did not
	From    Mark
	Period  sim.Duration // since it was there before
	Actions uint64       // in between
	Draws   uint64
}

const (
	maxStates = 1 << 12 // states remembered; a power of two
	factor    = 0x9e3779b97f4a7c15
)

// Act records an action, identified by label, for livelock detection. While the run is believed to loop (l.Held), each
// period must repeat the same actions and end on time, or the belief is dropped. The flag isWork marks real work, which
// distinguishes a livelock from an idle world, whose state recurs too.
func (l *Loop) Act(at sim.Time, label uint64, isWork bool) {
	// Extend the rolling hash of all actions. Adding 1 makes the label 0 count too.
	l.actionHash = l.actionHash*factor + label + 1
	l.actions++
	if isWork {
		l.workActions++
	}
	l.lastActionAt = at
	if l.Held {
		l.verifyPeriod(at)
	}
}

// verifyPeriod checks the action that was just recorded, at time at, against the claimed loop. If it completes a period
// on time and with the same actions as the first, the next period begins. Any deviation refutes the claim.
func (l *Loop) verifyPeriod(at sim.Time) {
	if at > l.periodEndsAt {
		l.refute() // The period ended without all of its actions.
		return
	}
	if l.actions < l.periodEndAction {
		return // The period is not complete yet.
	}
	// The hash is a polynomial, so subtracting the scaled hash of the earlier actions leaves that of this period.
	hashOfPeriod := l.actionHash - l.hashAtPeriodStart*l.periodFactor
	if at != l.periodEndsAt || hashOfPeriod != l.periodHash {
		l.refute()
		return
	}
	l.Confirmed++
	l.hashAtPeriodStart = l.actionHash
	l.periodEndsAt = l.periodEndsAt.Add(l.Period)
	l.periodEndAction += l.periodActions
}

// See looks for a livelock. It records that the world is in the state with the given hash at the moment here. If that
// state was seen at an earlier time and work was done since, it returns a description of the recurrence, and otherwise
// the zero value.
//
// A state that recurs without a random choice (draw) in between must recur forever, so See then sets l.Held, and Act
// verifies the following periods. See does nothing while l.Held is set, or after such a loop was refuted.
func (l *Loop) See(hash uint64, here Mark) (repeat Return) {
	if l.Held || l.Refuted {
		return repeat
	}
	previous, seenBefore := l.lastVisit(hash)
	if seenBefore && l.workActions == previous.workActions {
		return repeat // no work since the last visit: the world is idle, not in a livelock
	}
	if seenBefore && here.At > previous.mark.At {
		repeat = Return{
			Times:   previous.returns + 1,
			From:    previous.mark,
			Period:  here.At.Sub(previous.mark.At),
			Actions: l.actions - previous.actions,
			Draws:   here.Draws - previous.mark.Draws,
		}
		if repeat.Draws == 0 {
			l.claimLoop(hash, here, previous)
		}
	}
	// Remember this visit in place of the previous one.
	*previous = visit{hash: hash, generation: l.generation, mark: here, returns: repeat.Times,
		actions: l.actions, workActions: l.workActions, actionHash: l.actionHash}
	return repeat
}

// lastVisit returns the slot of l.seen for the state with the given hash, and whether it holds a visit to that state.
// It may instead hold another state, or one that Reset has invalidated by starting a new generation.
func (l *Loop) lastVisit(hash uint64) (slot *visit, found bool) {
	if l.seen == nil {
		l.seen = map[uint64]*visit{}
		l.generation++ // unused slots have generation 0
	}
	slot = l.seen[hash%maxStates]
	if slot == nil {
		slot = new(visit)
		l.seen[hash%maxStates] = slot
	}
	return slot, slot.generation == l.generation && slot.hash == hash
}

// claimLoop asserts that the world cycles from v to here, and computes the hash of actions that each further
// period must match.
func (l *Loop) claimLoop(hash uint64, here Mark, v *visit) {
	l.Held, l.Confirmed, l.Hash, l.From, l.Again, l.Period = true, 0, hash, v.mark, here, here.At.Sub(v.mark.At)
	l.periodActions, l.periodFactor = l.actions-v.actions, 1
	for range l.periodActions {
		l.periodFactor *= factor
	}
	l.periodHash = l.actionHash - v.actionHash*l.periodFactor
	l.hashAtPeriodStart, l.periodEndsAt, l.periodEndAction = l.actionHash, l.lastActionAt.Add(l.Period),
		l.actions+l.periodActions
}

// Until advances the time. If the current period should have ended by now and has not, the claim is refuted.
func (l *Loop) Until(now sim.Time) {
	if l.Held && now > l.periodEndsAt {
		l.refute()
	}
}

func (l *Loop) refute() { l.Held, l.Refuted = false, true }

// Reset forgets all states and claims, because something came from outside.
func (l *Loop) Reset() {
	l.generation++
	l.Held, l.Refuted, l.Confirmed = false, false, 0
}

// Closed combines Act and See for callers that hash the state after every event. It reports whether a loop is
// proven: nothing in it is random, and two successive periods went through the same states.
func (l *Loop) Closed(hash uint64, here Mark) bool {
	here.Counts = slices.Clone(here.Counts)
	l.Act(here.At, hash+here.Draws*factor, true)
	l.See(hash, here)
	return l.Held && l.Confirmed > 0
}
