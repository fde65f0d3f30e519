package lasso

import (
	"fmt"
	"strings"

	"gyre/checker/internal/phrase"
	"gyre/internal/harness"
	"gyre/model"
	"gyre/sim"
)

const (
	probesPerDoubling = 1 << 8 // after every so many probes without a result, the checker probes half as often
	maxDoublings      = 12     // but at least once in 2^maxDoublings creates
)

// A Detector looks for a state of the world that repeats. It compares hashes of canonical state, in which times are
// relative to now and ids are renamed. Every applied create or delete is an action.
type Detector struct {
	Loop        harness.Loop
	WantsState  bool
	probes      uint64
	skip        uint64
	probedPlace int32 // the place whose create led to the probe
	loopPlace   int32 // and to the claim of a loop
	RandomLoop  ChanceLoop
	Refuted     uint64 // claims that a later period has contradicted
}

// ChanceLoop is a loop that closes only if the random numbers drawn in it repeat as well.
type ChanceLoop struct {
	harness.Return
	Place int32
}

// Reset forgets everything, because an outside event came.
func (l *Detector) Reset() {
	l.Loop.Reset()
	l.WantsState, l.probes, l.skip, l.RandomLoop = false, 0, 0, ChanceLoop{}
}

// Found reports whether the state of the world has recurred without a random draw in between: a proven livelock.
func (l *Detector) Found() bool { return l.Loop.Held }

// FoundAt reports whether a livelock was found at the creates of the given place.
func (l *Detector) FoundAt(place int32) bool { return l.Found() && l.loopPlace == place }

// RequestState requests the state of the world after a create of the place that spins most. The longer no loop is
// found, the more rarely it asks. A loop of n cycles is then found at a multiple of n.
func (l *Detector) RequestState(place int32) {
	if l.Loop.Held || l.Loop.Refuted {
		return
	}
	if l.skip > 0 {
		l.skip--
		return
	}
	l.WantsState, l.probedPlace = true, place
}

// Observe looks for a livelock, if a check of the world's state has been requested (l.WantsState). hash is the hash of
// that state, and event and draws count the events and random numbers so far. A state that recurs with no random number
// in between proves a livelock. The first one that recurs despite random numbers is kept in l.RandomLoop, as weaker
// evidence.
func (l *Detector) Observe(now sim.Time, event, hash, draws uint64) {
	if !l.WantsState {
		return
	}
	l.WantsState = false
	l.scheduleNextProbe()
	recurrence := l.Loop.See(hash, harness.Mark{At: now, Events: event, Draws: draws})
	isFirstRandomLoop := recurrence.Times > 0 && l.RandomLoop.Times == 0
	// With either kind of loop, the report names the terminator whose create led to this check (l.probedPlace).
	switch {
	case l.Found():
		l.loopPlace = l.probedPlace
	case isFirstRandomLoop:
		l.RandomLoop = ChanceLoop{recurrence, l.probedPlace}
	}
}

// scheduleNextProbe counts a check of the world's state (a probe), and sets how many occasions for the next one are
// skipped. Hashing the state is expensive, so the distance between probes doubles after every probesPerDoubling of
// them.
func (l *Detector) scheduleNextProbe() {
	l.probes++
	doublings := min(l.probes/probesPerDoubling, maxDoublings)
	l.skip = 1<<doublings - 1
}

// RecordAction handles the create or the delete of a place.
func (l *Detector) RecordAction(at sim.Time, place int32, deleted bool) {
	label := uint64(place) << 1
	if deleted {
		label |= 1
	}
	before := l.Loop.Refuted
	l.Loop.Act(at, label, deleted)
	l.countRefuted(before)
}

// Close drops the claim if the present period should be over by now and is not.
func (l *Detector) Close(now sim.Time) {
	before := l.Loop.Refuted
	l.Loop.Until(now)
	l.countRefuted(before)
}

// countRefuted counts a claimed loop that has just been refuted. before is whether it had been refuted already.
func (l *Detector) countRefuted(before bool) {
	if l.Loop.Refuted && !before {
		l.Refuted++
	}
}

// Describe describes a livelock that continues only while its random draws (such as message delays) come out
// the same each time. The text lists the kinds of randomness that the configuration has, and says that fair randomness
// ends the loop eventually.
func (loop *ChanceLoop) Describe(params *model.Params) string {
	kinds := []string{}
	if params.Jitter > 0 {
		kinds = append(kinds, "message delays (jitter "+phrase.Span(params.Jitter)+")")
	}
	if params.HandlerMax > params.HandlerMin {
		kinds = append(kinds, "handler times ("+phrase.Span(params.HandlerMin)+" to "+phrase.Span(params.HandlerMax)+")")
	}
	if params.CtrlEventMax > 0 {
		kinds = append(kinds, "delays of channel events (up to "+phrase.Span(params.CtrlEventMax)+")")
	}
	kindsText := ""
	if len(kinds) > 0 {
		kindsText = ", of " + strings.Join(kinds, ", ")
	}
	return fmt.Sprintf("the state of the whole world came back after %s with %d draws in between%s: whoever may choose "+
		"them keeps it going for ever, and only a chance that is fair to every outcome ends it", phrase.Span(loop.Period),
		loop.Draws, kindsText)
}

// PeriodsText says how many further periods have confirmed a loop.
func PeriodsText(periods uint64) string {
	switch periods {
	case 0:
		return "the run ended before another period was over"
	case 1:
		return "one further period went alike"
	default:
		return fmt.Sprintf("%d further periods went alike", periods)
	}
}
