package simtest

import (
	"fmt"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/harness"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// NoCanon is embedded in a node that has no state fingerprint, such as one that wraps a library. Gyre then proves no
// livelock, and reports a missed deadline or an oscillation instead. A message can embed it too, and is then blank in
// traces.
type NoCanon struct{}

// Canon implements sim.Canonical.
func (NoCanon) Canon(*sim.Canon) {}

// Only NoCanon and the types that embed it implement noCanonEmbedder.
type noCanonEmbedder interface{ hasNoCanon() }

var _ noCanonEmbedder = NoCanon{}

func (NoCanon) hasNoCanon() {}

func embedsNoCanon(v any) bool {
	_, ok := v.(noCanonEmbedder)
	return ok
}

// A livelock is what a recurring state predicts of an Eventually check: that it fails in every period from now on.
type livelock struct {
	check   int
	name    string
	at      sim.Time
	period  sim.Duration
	forever bool // it never holds in between
}

// confirmationEvents is the number of events for which a livelock is followed, unless the run ends first.
const confirmationEvents = 250_000

// runOnce runs a plan. A fingerprint may omit state, so a livelock counts only if a second run, which goes on to its
// end, bears it out. Otherwise the subject uses no fingerprints from then on.
func (s *subject[M]) runOnce(p *Plan, options runOptions[M]) *outcome {
	options.ignoresCycles = options.ignoresCycles || s.canonGap != ""
	o := s.runWatched(p, options)
	s.work += o.cost()
	if len(o.livelocks) == 0 || options.watch != nil { // A plan is traced only after it has been run without a trace.
		return o
	}
	full := s.runWatched(p, runOptions[M]{
		ignoresCycles: true, stopAt: never,
		until: func(b *Bed[M]) bool { return b.Events() > o.events+confirmationEvents },
	})
	if full.last().is(Stuck) {
		return full
	}
	for _, l := range o.livelocks {
		if l.check >= len(full.liveness) { // The run is nondeterministic, which is reported elsewhere.
			break
		}
		seen := full.liveness[l.check]
		if l.forever && seen.heldAt > l.at || seen.current == nil && full.at.Sub(seen.failedAt) > 2*l.period {
			s.canonGap = fmt.Sprintf("a Canon omits state, so no livelock is proven: with seed %s the state recurred at %s, "+
				"but %q recovered later (complete the Canon, or embed simtest.NoCanon)", p.Seed, display.Time(l.at), l.name)
			return s.runOnce(p, options)
		}
	}
	return o
}

// checkForCycle looks for a livelock, and reports whether the run continues. A world that returns to an earlier state
// with no random choice in between repeats forever (a lasso), which is a livelock if an Eventually check fails anywhere
// in the cycle. The checks are judged in the second round of the cycle, because one that keeps state of its own may
// behave differently in the first. If they hold, the run continues, in case a fingerprint omits something.
func (r *runner[M]) checkForCycle() bool {
	if r.ignoresCycles || r.bed.lacksCanon || r.outcome.looped || len(r.bed.eventually) == 0 {
		return true
	}
	draws := r.bed.Draws() + r.bed.random.reads
	if !r.isWorthAFingerprint(draws) {
		return true
	}
	here := harness.Mark{At: r.bed.Now(), Events: r.bed.Events(), Draws: draws, Counts: r.failures}
	if provenToRepeat := r.loop.Closed(r.bed.State(), here); !provenToRepeat {
		return true
	}
	r.outcome.looped = true
	r.judgeCycle(here)
	return len(r.outcome.livelocks) == 0
}

// isWorthAFingerprint reports whether to look for a cycle after this event, which costs far more than the event. While
// all checks hold, a cycle would only count the run as converged, so it is not sought amid random draws.
func (r *runner[M]) isWorthAFingerprint(draws uint64) bool {
	const calmEvents = 64
	if draws != r.draws {
		r.draws, r.lastDraw = draws, r.bed.Events()
	}
	return draws == 0 || r.lastFailure >= r.lastDraw || r.bed.Events() > r.lastDraw+calmEvents
}

// judgeCycle records the result of a run that repeats forever, and has just completed a cycle at here. Each Eventually
// check that failed during that cycle is a livelock.
func (r *runner[M]) judgeCycle(here harness.Mark) {
	cycleStart := r.loop.Again
	events := int(here.Events - cycleStart.Events)
	for i, liveness := range r.bed.eventually {
		failed := r.failures[i] - cycleStart.Counts[i] // after how many of those events the check failed
		if failed == 0 || r.liveness[i].violated {
			continue
		}
		v, how := violation{property: liveness.name, rung: evidence.Lasso.String(), class: relapse, check: i}, "repeatedly"
		if failed == events {
			v.class, how = "", "forever"
		}
		predicted := livelock{i, liveness.name, here.At, r.loop.Period, failed == events}
		r.outcome.livelocks = append(r.outcome.livelocks, predicted)
		remark := fmt.Sprintf(
			", %s: livelock: from %s on the same state recurs every %s (%s), with no randomness or external input",
			how, display.Time(r.loop.From.At), display.Time(r.loop.Period), cli.Plural(events, "event"))
		for _, e := range slices.Backward(r.liveness[i].errors) {
			if e.failures <= cycleStart.Counts[i] {
				break
			}
			if !r.violate(v, e.err, remark) {
				return
			}
		}
	}
}
