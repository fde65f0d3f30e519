package program

import (
	"context"
	"fmt"
	"slices"

	"gyre/internal/campaign/blame"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// BlameCases returns the CaseOf of an experiment with the findings of r. build returns a checkout of a subset of the
// change, with its programs built.
func (s *Subject) BlameCases(
	r *Result, build func(context.Context, *gitbase.Subset) Checkout,
) func(*finding.Finding) blame.Case {
	return func(f *finding.Finding) blame.Case {
		failure := r.Examples[f.ID]
		if failure == nil || failure.Cause.Unshrunk {
			return nil
		}
		return &blameCase{s.Search, failure.Case.Plan, failure.Cause, build}
	}
}

// Runs reports whether the file at path is one of the programs of the scenario.
func (s *Subject) Runs(path string) bool {
	return slices.ContainsFunc(s.Base.ProgramNames(), func(name string) bool {
		return finding.SameFile(path, s.Base.Executable(name))
	})
}

// A blameCase is a failing plan as package blame sees it.
type blameCase struct {
	search Search
	plan   *scenario.Plan
	cause  finding.Cause
	build  func(context.Context, *gitbase.Subset) Checkout
}

// Build implements blame.Case.
func (c *blameCase) Build(ctx context.Context, subset *gitbase.Subset) (blame.Version, error) {
	v := &subsetPrograms{search: c.search, cause: c.cause}
	var err error
	if v.search.Base, err = c.build(ctx, subset).readScenario(); err != nil {
		return nil, err
	}
	v.search.ops, v.search.learned = nil, nil // They are those of the whole change.
	v.plan, err = planIn(v.search.Base, c.plan)
	return v, err
}

// A subsetPrograms runs plans with the programs of one subset.
type subsetPrograms struct {
	search Search
	plan   *scenario.Plan
	cause  finding.Cause
}

// Replay implements blame.Version.
func (v *subsetPrograms) Replay(ctx context.Context) (bool, error) {
	return v.search.planFails(ctx, v.plan, v.cause)
}

// Around implements blame.Version.
func (v *subsetPrograms) Around(ctx context.Context) (bool, error) {
	return v.search.neighborFails(ctx, v.plan, v.cause)
}

// Sample implements blame.Version.
func (v *subsetPrograms) Sample(ctx context.Context, from, to int) (hits int, err error) {
	if v.search.learned == nil {
		if _, err := v.search.learn(ctx); err != nil {
			return 0, err
		}
	}
	for n := from; n < to; n++ {
		fails, err := v.search.seedFails(ctx, blame.FirstFreshSeed+sim.Seed(n), v.cause)
		if err != nil {
			return 0, fmt.Errorf("a run has no verdict: %w", err)
		}
		if fails {
			hits++
		}
	}
	return hits, nil
}
