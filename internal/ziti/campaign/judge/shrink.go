package judge

import (
	"context"
	"slices"

	"gyre/checker"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
)

// A Shrinker shrinks a failing scenario without changing the cause of its failure, or its ruling.
type Shrinker struct {
	Judge
	// Ruling is that on the failure. The use Shrink fills it in from the first run, and Err if that has one. The other
	// uses need only its Violation.
	Ruling Ruling
	Err    error
}

// NeedsEdit reports whether the violation looks known, but the unedited model lacks it.
func (s *Shrinker) NeedsEdit() bool { return s.Ruling.Symptom == attribution.OnlyWithEdits }

// Shrink is shrink.Plan with the conditions that keep the cause. Options.Keep may add one.
func (s *Shrinker) Shrink(ctx context.Context, p *plan.Plan, o shrink.Options) (*plan.Plan, shrink.Stats, error) {
	s.Only, o.KeepNames = o.Bucket, s.Given != nil
	var keeps func(*play.Outcome) bool
	switch runOptions := o.Options; {
	case slices.ContainsFunc(runOptions.Checks, func(c checker.Check) bool { return c.Name == o.Bucket.Property }):
		keeps = s.checkFailsAlike(p, runOptions)
	case runOptions.Registry != nil: // The fixes that tell causes apart are not in it.
		runOptions.Checks, runOptions.Observers = nil, nil
		o.Options.Checks, o.OnlyKeep, keeps = nil, ExcessOf(o.Bucket) != "", s.stillCounts(ctx, runOptions)
	default:
		o.Options.Checks, keeps = nil, s.hasSameCause(ctx)
	}
	further := o.Keep
	o.Keep = func(out *play.Outcome) bool { return keeps(out) && (further == nil || further(out)) }
	return shrink.Plan(p, o)
}

// stillCounts returns the condition that a registry is blamed for the failure.
func (s *Shrinker) stillCounts(ctx context.Context, options play.Options) func(*play.Outcome) bool {
	return func(o *play.Outcome) bool {
		e, err := s.EvaluateOnce(ctx, o.Plan, options)
		return err == nil && e.Counted(s.Only) != nil
	}
}

// hasSameCause returns the condition that the same bugs cause a violation as in the first run, and that no gap of the
// model does. If the violation would be known, the unedited model must also treat the scenario as it does the first:
// fail with it, or pass.
func (s *Shrinker) hasSameCause(ctx context.Context) func(*play.Outcome) bool {
	property := s.Only.Property
	isSame := attribution.SameCause(property, s.Trial)
	return func(o *play.Outcome) bool {
		if s.Use == Shrink && s.Ruling.Rule == nil {
			j := s.Rule(ctx, o, property)
			s.Ruling, s.Err = j.Rulings[0], j.Err
		}
		if !s.isStillRuledOn(ctx, o) || !isSame(o) {
			return false
		}
		if s.Base == nil { // If the edit is needed, it has been committed since.
			return !s.NeedsEdit()
		}
		isKnown := s.Use == Shrink && !s.Ruling.Rule.Counts && s.Ruling.Rule.Name != SwitchedOn
		if !isKnown && !s.NeedsEdit() {
			return true
		}
		isShared, err := s.Base.Has(ctx, o, property)
		return err == nil && isShared == isKnown
	}
}

// isStillRuledOn reports whether a violation is free of the excuses that do not depend on its cause.
func (s *Shrinker) isStillRuledOn(ctx context.Context, o *play.Outcome) bool {
	h := s.newHearing(ctx, o, nil)
	if s.Use == Run {
		h.ruleLikeRun()
		return h.Counting() != nil
	}
	return s.Use != Search || s.NeedsEdit() || !h.dependsOnGap(attribution.Violation{Bucket: s.Only})
}
