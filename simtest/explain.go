package simtest

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/internal/display"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// explain returns the finding for a violation of a plan, after shrinking the plan with at most budget runs.
func (s *subject[M]) explain(p *Plan, v *violation, budget int) *Finding {
	small, runs := s.shrink(p, v, budget)
	f := s.describe(small, v)
	f.From, f.Plays = len(p.Steps), runs
	return f
}

// shrink returns a smaller plan that fails like v, and the number of runs that it took.
func (s *subject[M]) shrink(p *Plan, v *violation, budget int) (*Plan, int) {
	// Every further run of a stuck plan would leak a goroutine.
	if budget <= 0 || v.property == Stuck {
		return p, 0
	}
	b, buildPanic := s.buildWorld(p.Seed)
	if buildPanic != nil {
		return p, 0
	}
	if v.unrest == nil && !v.isInWait {
		return shrinkPlan(p, b, budget, func(p *Plan) bool { return s.failsLike(p, v) })
	}
	if v.unrest != nil {
		p = s.simplifyUnrest(p, v)
	}
	limit := s.work + maxShrinkCost
	small, runs := shrinkPlan(p, b, budget, func(p *Plan) bool { return s.work < limit && s.failsLike(p, v) })
	return small, runs + 1
}

// failsLike reports whether a plan fails in the same way as v.
func (s *subject[M]) failsLike(p *Plan, v *violation) bool {
	if v.property == Determinism {
		return !s.runOnce(p, runOptions[M]{}).same(s.runOnce(p, runOptions[M]{}))
	}
	if v.oscillation != nil {
		return s.findOscillation(p, v) != nil
	}
	if v.unrest != nil {
		return s.findUnrest(p, v) != nil
	}
	return s.matches(s.runOnce(p, s.runUntil(p, v)).last(), v)
}

// findOscillation returns the oscillation of p that is the same failure as v, or nil.
func (s *subject[M]) findOscillation(p *Plan, v *violation) *violation {
	for _, got := range s.omitUnrelated(p, v.check, v.oscillation.holdsEdits, v.oscillation.byCount).found {
		if s.matches(got, v) {
			return got
		}
	}
	return nil
}

// matches reports whether got, which may be nil, is the same failure as want. A search that stops at its first
// failure need not tell the failures of one check apart.
func (s *subject[M]) matches(got, want *violation) bool {
	return got != nil && got.property == want.property && (!s.continuesAfterFailure || got.sameSymptom(want))
}

// runUntil returns the options for a run of p that is to end with the failure v.
func (s *subject[M]) runUntil(p *Plan, v *violation) runOptions[M] {
	if v.oscillation != nil {
		found := cmp.Or(s.findOscillation(p, v), v).oscillation
		options := experimentOptions[M](found.omission, v.check)
		options.until = func(b *Bed[M]) bool { return b.Events() >= found.event }
		return options
	}
	if v.unrest != nil {
		found, options := cmp.Or(s.findUnrest(p, v), v).unrest, s.waitUntil(v)
		options.shown = found.shown
		options.until = func(b *Bed[M]) bool { return b.Events() >= found.end().through }
		return options
	}
	if v.isInWait {
		return s.waitUntil(v)
	}
	return runOptions[M]{
		stopAt:         func(got *violation) bool { return !s.continuesAfterFailure || s.matches(got, v) },
		checksAliasing: v.property == Aliasing,
	}
}

// describe reruns a failing plan with tracing, and returns the finding. The rerun also validates the failure: it
// becomes a Determinism finding if it does not reproduce.
func (s *subject[M]) describe(p *Plan, v *violation) *Finding {
	f := newFinding(p, v)
	if v.property == Stuck { // A step never ended, so a rerun would hang too.
		return f
	}
	tracer, observe := traceTail[M](s.config.Tail)
	options := s.runUntil(p, v)
	// A history is checked at the end, but its trace should end where the contradiction shows.
	var repeated *violation
	if v.revealedIn > 0 {
		repeated = s.runOnce(p, options).last()
		options.until = func(b *Bed[M]) bool { return repeated != nil && b.Events() == repeated.revealedIn }
	}
	if v.oscillation != nil {
		repeated = s.findOscillation(p, v)
	}
	if v.unrest != nil {
		repeated = s.findUnrest(p, v)
	}
	var causes *causeLog[M]
	options.watch = func(b *Bed[M]) func() {
		causes = logCauses(b)
		return observe(b)
	}
	rerun := s.runOnce(p, options)
	f.At, f.Event, f.Digest, f.Trace = rerun.at, rerun.events, rerun.digest, tracer.last()
	if repeated == nil {
		repeated = rerun.last()
	}
	switch {
	// A single run cannot show this failure, so its details come from further runs.
	case v.property == Determinism:
		f.Text = s.describeDivergence(p)
	case !s.matches(repeated, v):
		f.Property, f.Text = Determinism, "the failure ("+v.property+": "+v.text+") did not reproduce\n"+nondeterminismAdvice
	default:
		f.Rung, f.Text, f.Stack = repeated.rung, repeated.text, repeated.stack
		f.goesOn = repeated.unrest != nil && repeated.unrest.goesOn
		if causes != nil && (repeated.is(Panic) || repeated.rung == evidence.Witness.String()) {
			f.explanation = causes.explanation()
		} else if repeated.rung != "" {
			s.explainLiveness(f, repeated, options)
		}
		if repeated.revealedIn > 0 {
			f.Text += "\n" + s.decidingFault(p, v, f.At)
		}
	}
	return f
}

// decidingFault names the latest fault of p, up to the time of the failure v, without which v does not occur.
func (s *subject[M]) decidingFault(p *Plan, v *violation, at sim.Time) string {
	verdict := "no fault comes before this failure"
	for i, d := range slices.Backward(p.Steps) {
		if _, isFault := classOf(&d); !isFault || d.At > at {
			continue
		}
		without := p.clone()
		without.Steps[i] = directive{At: p.end(), Verb: "heal"} // The run must last as long as before.
		without.sort()
		if !s.failsLike(without, v) {
			kind, _ := findFault(d.Verb)
			return fmt.Sprintf("deciding fault: %s %s (the failure does not occur without it)",
				display.Time(d.At), kind.Usage.Print(&d))
		}
		verdict = "no single fault decides: the failure also occurs without any one of them"
	}
	return verdict
}

// newFinding returns what is known about violation v of plan p without another run.
func newFinding(p *Plan, v *violation) *Finding {
	return &Finding{Seed: p.Seed, From: len(p.Steps), Plan: p, Property: v.property, Text: v.text, Stack: v.stack}
}
