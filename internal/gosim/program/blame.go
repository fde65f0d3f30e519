package program

import (
	"context"
	"fmt"
	"slices"

	"gyre/internal/campaign"
	"gyre/internal/campaign/blame"
	"gyre/internal/campaign/rerun"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
)

// BlameCases returns the CasesOf of an experiment with the findings of r. build returns a checkout of a subset of the
// change, with its programs built.
func (s *Subject) BlameCases(
	r *Result, build func(context.Context, *gitbase.Subset) Checkout,
) func(*finding.Finding) []blame.Case {
	return func(f *finding.Finding) []blame.Case {
		failure := r.Examples[f.ID]
		if failure == nil || failure.Cause.Unshrunk {
			return nil
		}
		return []blame.Case{&blameCase{search: s.Search, failure: failure, build: build}}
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
	search   Search
	failure  *campaign.Failure[*Case]
	build    func(context.Context, *gitbase.Subset) Checkout
	ofChange trial // zero until the first build
}

// Name implements blame.Case.
func (c *blameCase) Name() string { return c.failure.Subject }

// Key implements blame.Case.
func (c *blameCase) Key() string {
	p := c.failure.Case.Plan
	return fmt.Sprintln(c.search.Base, c.failure.Cause, p.Seed, p.Omitted, p.Rounds, p.Timeline())
}

// Build implements blame.Case.
func (c *blameCase) Build(ctx context.Context, subset *gitbase.Subset) (rerun.Version, error) {
	v, err := c.build(ctx, subset).version(ctx, c.search)
	if err != nil {
		return nil, err
	}
	if c.ofChange.plan == nil {
		c.ofChange = c.search.try(ctx, c.failure.Case.Plan.CollectingAll())
	}
	v.search.First, v.ofChange = blame.FirstFreshSeed, c.ofChange
	return v.of(c.failure)
}
