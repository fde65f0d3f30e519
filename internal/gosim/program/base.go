package program

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"gyre/internal/campaign"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// A Checkout is a copy of the base of a change, in which the programs have been built.
type Checkout struct {
	Dir      string // the copy lies at or below it
	Scenario string // the path of the scenario in the copy
	Unusable string // a clause that says why there is nothing to compare with, or empty
}

// A baseOfChange runs a scenario with the programs of a change and with those of its base.
type baseOfChange struct {
	checkout     Checkout
	change, base Search

	prepare       sync.Once
	withoutFaults trial // the run of the base
	err           error
}

// Open implements campaign.Base.
func (b *baseOfChange) Open(ctx context.Context, f *campaign.Failure[*Case]) (campaign.Comparison, error) {
	b.prepare.Do(func() { b.err = b.prepareSearches(ctx) })
	if b.err != nil {
		return nil, b.err
	}
	onBase := refit(b.base.Base, f.Case.Plan)
	if onBase.obsolete {
		return nil, errors.New("its scenario lacks these hosts, or does not allow these faults")
	}
	if len(f.Cause.Needs) > 0 && b.withoutFaults.shows(f.Cause) {
		return nil, errors.New("it fails in this way without any fault, unlike the change")
	}
	return &comparison{b, onBase.Plan, f.Cause}, nil
}

// prepareSearches reads the scenario of the base, and makes the runs from which both sides learn to generate plans.
func (b *baseOfChange) prepareSearches(ctx context.Context) error {
	if b.checkout.Unusable != "" {
		return errors.New(b.checkout.Unusable)
	}
	p, err := readPlan(b.checkout.Scenario)
	if err != nil {
		return fmt.Errorf("its scenario cannot be read: %w", err)
	}
	if err := p.CheckPrograms(); err != nil {
		return fmt.Errorf("--build has not built its programs: %w", err)
	}
	if name := p.ProgramOutside(b.checkout.Dir); name != "" {
		return fmt.Errorf("%s is outside the repository, so the base would run the same program as the change", name)
	}
	b.base.Base = p.WithTarget(finding.Cause{}).CollectingAll()
	for _, s := range []*Search{&b.change, &b.base} {
		t, err := s.runBaseline(ctx)
		if err := (trial{err: err}).fatal(); err != nil {
			return fmt.Errorf("the run without faults has no verdict: %w", err)
		}
		if t.err == nil {
			s.ops = t.Ops
		}
		b.withoutFaults = t
	}
	return ctx.Err()
}

// A comparison looks for one cause on both sides.
type comparison struct {
	*baseOfChange
	plan  *scenario.Plan // that of the failure, in the scenario of the base
	cause finding.Cause
}

// Reproduce implements campaign.Comparison.
func (c *comparison) Reproduce(ctx context.Context) (bool, error) {
	fails, err := c.fails(ctx, &c.base, c.plan)
	for i := 0; i < neighbors && !fails && err == nil; i++ {
		fails, err = c.fails(ctx, &c.base, c.base.neighbor(c.plan, i))
	}
	return fails, err
}

// Sample implements campaign.Comparison.
func (c *comparison) Sample(ctx context.Context, n int) (changeFails, baseFails bool, err error) {
	seed := c.change.First + sim.Seed(n)
	if changeFails, err = c.seedFails(ctx, &c.change, seed); err == nil {
		baseFails, err = c.seedFails(ctx, &c.base, seed)
	}
	return changeFails, baseFails, err
}

// fails reports whether a plan of the search s fails with the cause.
func (c *comparison) fails(ctx context.Context, s *Search, p *scenario.Plan) (bool, error) {
	return c.anyFails(ctx, s, s.try(ctx, p.WithTarget(c.cause)))
}

// seedFails is like fails for the plans of a seed.
func (c *comparison) seedFails(ctx context.Context, s *Search, seed sim.Seed) (bool, error) {
	return c.anyFails(ctx, s, s.trySeed(ctx, seed, c.cause)...)
}

func (c *comparison) anyFails(ctx context.Context, s *Search, trials ...trial) (bool, error) {
	for _, t := range trials {
		if t.err != nil && !t.hitLimit() {
			return false, t.err
		}
		if t.shows(c.cause) && s.failsWithOnly(ctx, t.plan, c.cause) {
			return true, nil
		}
	}
	return false, nil
}

// Close implements campaign.Comparison.
func (c *comparison) Close() {}
