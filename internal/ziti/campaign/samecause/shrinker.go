// Package samecause shrinks a failing scenario of the model without changing the cause of its failure. Package shrink
// keeps only the violation, and this one adds the conditions that need a verdict or the name of a bug.
//
// A shrunk scenario has the same violation, from the same known bugs or from none. With a user's registry, it still
// counts. A user's check still names the same services and nodes, and still passes with a correct algorithm, or without
// the steps, if it did.
package samecause

import (
	"context"
	"slices"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/judge"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
)

// A Shrinker shrinks a failing scenario without changing the cause of its failure, or its ruling.
type Shrinker struct {
	Policy judge.Policy
	Case   judge.Case // says how to run a scenario, and what to compare it with
	// Ruling is that on the failure, of which shrinking needs only the Violation. With RulesFirst, it is filled in from
	// the first run, and Err if that has one.
	Ruling     judge.Ruling
	RulesFirst bool
	Err        error

	bucket     verdict.Bucket
	keepsNames bool
}

// NeedsEdit reports whether the violation looks known, but the unedited model lacks it.
func (s *Shrinker) NeedsEdit() bool { return s.Ruling.Symptom == attribution.OnlyWithEdits }

// Shrink is shrink.Plan with the conditions that keep the cause. Options.Keep may add one.
func (s *Shrinker) Shrink(ctx context.Context, p *plan.Plan, o shrink.Options) (*plan.Plan, shrink.Stats, error) {
	s.bucket, s.keepsNames, s.Policy = o.Bucket, o.KeepNames, s.Policy.Only(o.Bucket.Property)
	var keeps func(*play.Outcome) bool
	switch runOptions := o.Options; {
	case slices.ContainsFunc(runOptions.Checks, func(c checker.Check) bool { return c.Name == o.Bucket.Property }):
		keeps = s.checkFailsAlike(p, runOptions)
	case runOptions.Registry != nil: // The fixes that tell causes apart are not in it.
		runOptions.Checks, runOptions.Observers = nil, nil
		o.Options.Checks, o.OnlyKeep, keeps = nil, judge.ExcessOf(o.Bucket) != "", s.stillCounts(ctx, runOptions)
	default:
		o.Options.Checks, keeps = nil, s.hasSameCause(ctx)
		return s.shrinkToOneBug(p, o, keeps)
	}
	further := o.Keep
	o.Keep = func(out *play.Outcome) bool { return keeps(out) && (further == nil || further(out)) }
	return shrink.Plan(p, o)
}

// stillCounts returns the condition that a registry is blamed for the failure.
func (s *Shrinker) stillCounts(ctx context.Context, options play.Options) func(*play.Outcome) bool {
	return func(o *play.Outcome) bool {
		d, err := s.Policy.Judge(ctx, judge.Case{Plan: o.Plan, Options: options, Run: s.Case.Run})
		return err == nil && d.Counted(s.bucket) != nil
	}
}

// hasSameCause returns the condition that the same bugs cause a violation as in the first run, and that no gap of the
// model does. If the violation would be known, the unedited model must also treat the scenario as it does the first:
// fail with it, or pass.
func (s *Shrinker) hasSameCause(ctx context.Context) func(*play.Outcome) bool {
	property := s.bucket.Property
	isSame := attribution.SameCause(property, s.Case.Run)
	return func(o *play.Outcome) bool {
		e := judge.About(ctx, s.Case, o)
		if s.RulesFirst && s.Ruling.Rule == nil {
			s.Ruling, s.Err = s.Policy.Decide(e).Rulings[0], e.Err
		}
		if !s.NeedsEdit() && s.Policy.ExcusesAnyCause(e, s.bucket) || !isSame(o) {
			return false
		}
		if s.Case.Base == nil { // If the edit is needed, it has been committed since.
			return !s.NeedsEdit()
		}
		isKnown := s.RulesFirst && !s.Ruling.Rule.Counts && s.Ruling.Rule.Name != judge.SwitchedOn
		if !isKnown && !s.NeedsEdit() {
			return true
		}
		isShared, err := s.Case.Base.Has(ctx, o, property)
		return err == nil && isShared == isKnown
	}
}
