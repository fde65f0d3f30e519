package checker

import (
	"fmt"
	"strings"

	"gyre/harness"
	"gyre/sim"
)

const (
	probesPerDoubling = 1 << 8 // after every so many probes without a result, the checker probes half as often
	maxDoublings      = 12     // but at least once in 2^maxDoublings creates
)

// lasso looks for a state of the world that repeats. It compares hashes of canonical state, in which times are
// relative to now and ids are renamed. Every applied create or delete is an action.
type lasso struct {
	loop        harness.Loop
	wantsState  bool
	probes      uint64
	skip        uint64
	probedPlace int32 // the place whose create led to the probe
	loopPlace   int32 // and to the claim of a loop
	randomLoop  chanceLoop
	refuted     uint64
}

// chanceLoop is a loop that closes only if the random numbers drawn in it repeat as well.
type chanceLoop struct {
	harness.Return
	place int32
}

// WantsState reports whether the caller should pass the state of the world to State now. Ask after every event.
func (c *Checker) WantsState() bool { return c.lasso.wantsState }

// State takes the canonical hash of the world after the event with the given number, and how many random numbers the
// world has drawn so far. What its nodes drew is part of their state.
func (c *Checker) State(now sim.Time, event, hash, draws uint64) {
	c.lasso.observe(now, event, hash, draws)
}

// reset forgets everything, because an outside event came.
func (l *lasso) reset() {
	l.loop.Reset()
	l.wantsState, l.probes, l.skip, l.randomLoop = false, 0, 0, chanceLoop{}
}

// found reports whether the state of the world has recurred without a random draw in between: a proven livelock.
func (l *lasso) found() bool { return l.loop.Held }

// foundAt reports whether a livelock was found at the creates of the given place.
func (l *lasso) foundAt(place int32) bool { return l.found() && l.loopPlace == place }

// requestState requests the state of the world after a create of the place that spins most. The longer no loop is
// found, the more rarely it asks. A loop of n cycles is then found at a multiple of n.
func (l *lasso) requestState(place int32) {
	if l.loop.Held || l.loop.Refuted {
		return
	}
	if l.skip > 0 {
		l.skip--
		return
	}
	l.wantsState, l.probedPlace = true, place
}

// observe looks for a livelock, if a check of the world's state has been requested (l.wantsState). hash is the hash of
// that state, and event and draws count the events and random numbers so far. A state that recurs with no random number
// in between proves a livelock. The first one that recurs despite random numbers is kept in l.randomLoop, as weaker
// evidence.
func (l *lasso) observe(now sim.Time, event, hash, draws uint64) {
	if !l.wantsState {
		return
	}
	l.wantsState = false
	l.scheduleNextProbe()
	recurrence := l.loop.See(hash, harness.Mark{At: now, Events: event, Draws: draws})
	isFirstRandomLoop := recurrence.Times > 0 && l.randomLoop.Times == 0
	// With either kind of loop, the report names the terminator whose create led to this check (l.probedPlace).
	switch {
	case l.found():
		l.loopPlace = l.probedPlace
	case isFirstRandomLoop:
		l.randomLoop = chanceLoop{recurrence, l.probedPlace}
	}
}

// scheduleNextProbe counts a check of the world's state (a probe), and sets how many occasions for the next one are
// skipped. Hashing the state is expensive, so the distance between probes doubles after every probesPerDoubling of
// them.
func (l *lasso) scheduleNextProbe() {
	l.probes++
	doublings := min(l.probes/probesPerDoubling, maxDoublings)
	l.skip = 1<<doublings - 1
}

// recordAction handles the create or the delete of a place.
func (l *lasso) recordAction(at sim.Time, place int32, deleted bool) {
	label := uint64(place) << 1
	if deleted {
		label |= 1
	}
	before := l.loop.Refuted
	l.loop.Act(at, label, deleted)
	l.countRefuted(before)
}

// close drops the claim if the present period should be over by now and is not.
func (l *lasso) close(now sim.Time) {
	before := l.loop.Refuted
	l.loop.Until(now)
	l.countRefuted(before)
}

// countRefuted counts a claimed loop that has just been refuted. before is whether it had been refuted already.
func (l *lasso) countRefuted(before bool) {
	if l.loop.Refuted && !before {
		l.refuted++
	}
}

// describeFairness describes a livelock that continues only while its random draws (such as message delays) come out
// the same each time. The text lists the kinds of randomness that the configuration has, and says that fair randomness
// ends the loop eventually.
func (c *Checker) describeFairness(loop *chanceLoop) string {
	params := &c.cfg.Params
	kinds := []string{}
	if params.Jitter > 0 {
		kinds = append(kinds, "message delays (jitter "+formatSpan(params.Jitter)+")")
	}
	if params.HandlerMax > params.HandlerMin {
		kinds = append(kinds, "handler times ("+formatSpan(params.HandlerMin)+" to "+formatSpan(params.HandlerMax)+")")
	}
	if params.CtrlEventMax > 0 {
		kinds = append(kinds, "delays of channel events (up to "+formatSpan(params.CtrlEventMax)+")")
	}
	kindsText := ""
	if len(kinds) > 0 {
		kindsText = ", of " + strings.Join(kinds, ", ")
	}
	return fmt.Sprintf("the state of the whole world came back after %s with %d draws in between%s: whoever may choose "+
		"them keeps it going for ever, and only a chance that is fair to every outcome ends it", formatSpan(loop.Period),
		loop.Draws, kindsText)
}

func periodsText(periods uint64) string {
	switch periods {
	case 0:
		return "the run ended before another period was over"
	case 1:
		return "one further period went alike"
	default:
		return fmt.Sprintf("%d further periods went alike", periods)
	}
}
