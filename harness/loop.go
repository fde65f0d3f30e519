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
	Again     Mark         // and of the second
	Period    sim.Duration // of one repetition
	Hash      uint64       // of the state that came back
	Confirmed uint64       // further periods that went alike
	Refuted   bool         // a claim turned out wrong

	seen    []visit // by hash; a newer one replaces an older
	round   uint64  // of visits: those of earlier ones were forgotten
	actions uint64
	counted uint64   // actions for which counts was true
	sum     uint64   // polynomial hash of all actions, so that two periods can be compared
	newest  sim.Time // action

	length uint64   // actions of a period
	want   uint64   // their hash
	power  uint64   // factor to the power of length
	base   uint64   // sum at the start of the period being watched
	next   sim.Time // when that period ends
	ends   uint64   // and after which action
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
	hash    uint64
	round   uint64 // 0 if it was never used
	here    Mark
	actions uint64
	work    uint64
	sum     uint64
	returns int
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
	// Update the rolling hash of all labels.
	l.sum = l.sum*factor + label + 1
	l.actions++
	if isWork {
		l.counted++
	}
	l.newest = at
	switch {
	case !l.Held:
	case at > l.next:
		l.refute() // the period ended without all of its actions
	// The period is not complete yet.
	case l.actions < l.ends:
	// The period ended on time, and the hash of its actions is the expected one.
	case at == l.next && l.sum-l.base*l.power == l.want:
		l.Confirmed++
		l.base, l.next, l.ends = l.sum, l.next.Add(l.Period), l.ends+l.length
	default:
		l.refute()
	}
}

// See looks for a livelock: it records the hash of the current state and, if that state was seen before, describes the
// recurrence. If no random number was drawn in between, the run is from then on believed to loop (l.Held). Otherwise it
// may have repeated only by chance.
func (l *Loop) See(hash uint64, here Mark) (repeat Return) {
	if l.Held || l.Refuted {
		return repeat
	}
	if l.seen == nil {
		l.seen, l.round = make([]visit, maxStates), l.round+1
	}
	// The table keeps one state per slot. Entries of an earlier round are obsolete.
	v := &l.seen[hash%maxStates]
	if v.round == l.round && v.hash == hash {
		if l.counted == v.work {
			return repeat // no work since the last visit: the world is idle, not in a livelock
		}
		if here.At > v.here.At {
			repeat = Return{v.returns + 1, v.here, here.At.Sub(v.here.At), l.actions - v.actions, here.Draws - v.here.Draws}
		}
		if repeat.Times > 0 && repeat.Draws == 0 {
			l.claimLoop(hash, here, v)
		}
	}
	*v = visit{hash, l.round, here, l.actions, l.counted, l.sum, repeat.Times}
	return repeat
}

// claimLoop asserts that the world cycles from v to here, and computes the hash of actions that each further
// period must match.
func (l *Loop) claimLoop(hash uint64, here Mark, v *visit) {
	l.Held, l.Confirmed, l.Hash, l.From, l.Again, l.Period = true, 0, hash, v.here, here, here.At.Sub(v.here.At)
	l.length, l.power = l.actions-v.actions, 1
	for range l.length {
		l.power *= factor
	}
	l.want = l.sum - v.sum*l.power
	l.base, l.next, l.ends = l.sum, l.newest.Add(l.Period), l.actions+l.length
}

// Until advances the time. If the current period should have ended by now and has not, the claim is refuted.
func (l *Loop) Until(now sim.Time) {
	if l.Held && now > l.next {
		l.refute()
	}
}

func (l *Loop) refute() { l.Held, l.Refuted = false, true }

// Reset forgets all states and claims, because something came from outside.
func (l *Loop) Reset() {
	l.round++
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
