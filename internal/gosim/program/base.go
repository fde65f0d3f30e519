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
	onBase, err := planIn(b.base.Base, f.Case.Plan)
	if err != nil {
		return nil, err
	}
	if len(f.Cause.Needs) > 0 && b.withoutFaults.shows(f.Cause) {
		return nil, errors.New("it fails in this way without any fault, unlike the change")
	}
	return &comparison{b, onBase, f.Cause}, nil
}

// planIn returns a plan of the change as one of the scenario of another version.
func planIn(version, p *scenario.Plan) (*scenario.Plan, error) {
	fitted := refit(version, p)
	if fitted.obsolete {
		return nil, errors.New("its scenario lacks these hosts, or does not allow these faults")
	}
	return fitted.Plan, nil
}

// readScenario returns the scenario of the checkout, or a clause that says why it cannot be run.
func (c Checkout) readScenario() (*scenario.Plan, error) {
	if c.Unusable != "" {
		return nil, errors.New(c.Unusable)
	}
	p, err := readPlan(c.Scenario)
	if err != nil {
		return nil, fmt.Errorf("its scenario cannot be read: %w", err)
	}
	if err := p.CheckPrograms(); err != nil {
		return nil, fmt.Errorf("--build has not built its programs: %w", err)
	}
	if name := p.ProgramOutside(c.Dir); name != "" {
		return nil, fmt.Errorf("%s is outside the repository, so the base would run the same program as the change", name)
	}
	return p.WithTarget(finding.Cause{}).CollectingAll(), nil
}

// prepareSearches reads the scenario of the base, and lets both sides learn to generate plans.
func (b *baseOfChange) prepareSearches(ctx context.Context) (err error) {
	if b.base.Base, err = b.checkout.readScenario(); err != nil {
		return err
	}
	if _, err := b.change.learn(ctx); err != nil {
		return err
	}
	b.withoutFaults, err = b.base.learn(ctx)
	return err
}

// learn makes the run without faults, from which the search learns to generate plans.
func (s *Search) learn(ctx context.Context) (trial, error) {
	t, err := s.runBaseline(ctx)
	if err := (trial{err: err}).fatal(); err != nil {
		return t, fmt.Errorf("the run without faults has no verdict: %w", err)
	}
	if t.err == nil {
		s.ops = t.Ops
	}
	return t, ctx.Err()
}

// A comparison looks for one cause on both sides.
type comparison struct {
	*baseOfChange
	plan  *scenario.Plan // that of the failure, in the scenario of the base
	cause finding.Cause
}

// Reproduce implements campaign.Comparison.
func (c *comparison) Reproduce(ctx context.Context) (bool, error) {
	if fails, err := c.base.planFails(ctx, c.plan, c.cause); fails || err != nil {
		return fails, err
	}
	return c.base.neighborFails(ctx, c.plan, c.cause)
}

// Sample implements campaign.Comparison.
func (c *comparison) Sample(ctx context.Context, n int) (changeFails, baseFails bool, err error) {
	seed := c.change.First + sim.Seed(n)
	if changeFails, err = c.change.seedFails(ctx, seed, c.cause); err == nil {
		baseFails, err = c.base.seedFails(ctx, seed, c.cause)
	}
	return changeFails, baseFails, err
}

// planFails reports whether a plan of the search fails with the cause.
func (s *Search) planFails(ctx context.Context, p *scenario.Plan, cause finding.Cause) (bool, error) {
	return s.anyFails(ctx, cause, s.try(ctx, p.WithTarget(cause)))
}

// neighborFails is like planFails for the plans around p.
func (s *Search) neighborFails(ctx context.Context, p *scenario.Plan, cause finding.Cause) (fails bool, err error) {
	for i := 0; i < neighbors && !fails && err == nil; i++ {
		fails, err = s.planFails(ctx, s.neighbor(p, i), cause)
	}
	return fails, err
}

// seedFails is like planFails for the plans of a seed.
func (s *Search) seedFails(ctx context.Context, seed sim.Seed, cause finding.Cause) (bool, error) {
	return s.anyFails(ctx, cause, s.trySeed(ctx, seed, cause)...)
}

func (s *Search) anyFails(ctx context.Context, cause finding.Cause, trials ...trial) (bool, error) {
	for _, t := range trials {
		if t.err != nil && !t.hitLimit() {
			return false, t.err
		}
		if t.shows(cause) && s.failsWithOnly(ctx, t.plan, cause) {
			return true, nil
		}
	}
	return false, nil
}

// Close implements campaign.Comparison.
func (c *comparison) Close() {}
