package program

import (
	"cmp"
	"context"

	"gyre/internal/campaign"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
)

// failuresOf returns a failure for each violation of a run.
func (s *Subject) failuresOf(ctx context.Context, t trial) (all []*failure) {
	if t.err != nil {
		return nil
	}
	for _, v := range t.Violations {
		f := s.newFailure(t, v)
		// The campaign asks HasCause for one failure at a time. Its runs are done here, in parallel.
		for _, cause := range s.campaign.Candidates(f.Occurrence) {
			if s.HasCause(ctx, f, cause) {
				break
			}
		}
		all = append(all, f)
	}
	return all
}

// newFailure returns the failure, not yet shrunk, that describes run t as if v were its only violation.
func (s *Subject) newFailure(t trial, v *expect.Violation) *failure {
	outcome := *t.Outcome
	outcome.Violation = v
	found := &Finding{Outcome: &outcome, Plan: t.plan.WithTarget(v.Cause), From: len(t.plan.Steps), Stopped: true}
	if s.Corpus != "" { // a file in the corpus names the scenario that it comes from
		found.Plan.Origin = cmp.Or(found.Plan.Origin, found.Plan.File)
	}
	f := &failure{Case: &Case{Finding: found, hasCause: map[string]bool{}}}
	f.Cause, f.Subject, f.Package = v.Cause, t.plan.ScenarioName(), s.groupOf(t.plan)
	if v.Property == scenario.Failed {
		f.Rank = finding.Crash
	}
	return f
}

// HasCause implements campaign.Subject.
func (s *Subject) HasCause(ctx context.Context, f *campaign.Failure[*Case], cause finding.Cause) bool {
	has, asked := f.Case.hasCause[cause.String()]
	if !asked {
		has = s.failsWithOnly(ctx, f.Case.Plan, cause)
		if ctx.Err() == nil { // Otherwise the run may have been canceled.
			f.Case.hasCause[cause.String()] = has
		}
	}
	return has
}

// Shrink implements campaign.Subject. It leaves alone a failure whose cause is settled, which is a variant of a finding
// that has been shrunk before.
func (s *Subject) Shrink(ctx context.Context, f *campaign.Failure[*Case], checkpoint func()) {
	if !f.Cause.Unshrunk {
		return
	}
	written := f.Case.Plan
	search := Search{Budget: s.Budget, Reseed: s.Reseed, runPlan: s.runPlan}
	search.Smaller = func(found *Finding) {
		if s.Smaller != nil {
			s.Smaller(found)
		}
		if found.Plan != written {
			written = found.Plan
			checkpoint()
		}
	}
	search.Reduce(ctx, f.Case.Finding)
	// Only a timeout counts as unfinished. A budget of runs ends at the same plan every time, so the faults of that plan
	// identify the cause as well as a minimal plan would.
	f.Case.Stopped = f.Case.Stopped && ctx.Err() != nil
	if !f.Case.Stopped {
		f.Cause.Needs, f.Cause.Unshrunk = f.Case.Plan.FaultKinds(), false
	}
}

// Explain implements campaign.Subject. A violation comes with its explanation.
func (s *Subject) Explain(context.Context, *campaign.Failure[*Case]) {}
