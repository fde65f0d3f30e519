package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/campaign/rerun"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/operator"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// A Checkout is a copy of the base of a change, in which the programs have been built.
type Checkout struct {
	Dir      string // the copy lies at or below it
	Scenario string // the path of the scenario in the copy
	Unusable string // a clause that says why there is nothing to compare with, or empty
	Borrowed string // see gitbase.Base.Borrowed
}

// A baseOfChange runs a scenario with the programs of a change and with those of its base.
type baseOfChange struct {
	checkout Checkout
	search   Search

	prepare      sync.Once
	change, base programVersion // without a failure
	err          error
}

// Open implements campaign.Base.
func (b *baseOfChange) Open(ctx context.Context, f *campaign.Failure[*Case]) (change, base rerun.Version, err error) {
	if f.Cause.Unshrunk {
		return nil, nil, campaign.ErrUnshrunk
	}
	b.prepare.Do(func() {
		b.base, b.err = b.checkout.version(ctx, b.search)
		if b.err == nil {
			b.change, b.err = newVersion(ctx, b.search)
		}
	})
	if b.err != nil {
		return nil, nil, b.err
	}
	f.Note = cmp.Or(b.checkout.Borrowed, f.Note)
	own := b.change
	own.plan, own.cause = f.Case.Plan, f.Cause
	base, err = b.base.of(f)
	return &own, base, err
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

// version returns the programs of the checkout, to be searched like s.
func (c Checkout) version(ctx context.Context, s Search) (v programVersion, err error) {
	if s.Base, err = c.readScenario(); err != nil {
		return v, err
	}
	s.ops, s.learned = nil, nil // They are those of the whole change.
	return newVersion(ctx, s)
}

// A programVersion runs the plans of one failure with one version of the programs.
type programVersion struct {
	search        *Search
	withoutFaults trial
	plan          *scenario.Plan // that of the failure, in the scenario of this version
	cause         finding.Cause
	ofChange      trial // the run of the failure with all its violations, or zero
	work          time.Duration
}

// Work implements rerun.Version.
func (v *programVersion) Work() time.Duration { return v.work }

// work returns the CPU time that a run of the size of t usually takes.
func (t trial) work() time.Duration {
	const perProgram, perEvent, perCluster = 20 * time.Millisecond, 50 * time.Microsecond, time.Second
	work := time.Duration(len(t.plan.ProgramNames())+1) * perProgram
	if _, isOperator := kindOf(t.plan).(*operator.Subject); isOperator {
		work += perCluster
	}
	if t.err == nil {
		work += time.Duration(t.Events) * perEvent
	}
	return work
}

// newVersion makes the run without faults, from which a search learns to generate plans.
func newVersion(ctx context.Context, s Search) (programVersion, error) {
	t, err := s.runBaseline(ctx)
	if err := (trial{err: err}).fatal(); err != nil {
		return programVersion{}, fmt.Errorf("the run without faults has no verdict: %w", err)
	}
	if t.err == nil {
		s.ops = t.Ops
	}
	return programVersion{search: &s, withoutFaults: t}, ctx.Err()
}

// of returns the version for a failure of the change.
func (v programVersion) of(f *campaign.Failure[*Case]) (rerun.Version, error) {
	fitted := refit(v.search.Base, f.Case.Plan)
	switch {
	case fitted.obsolete:
		return nil, errors.New("its scenario lacks these hosts, or does not allow these faults")
	case len(f.Cause.Needs) > 0 && v.withoutFaults.shows(f.Cause):
		return nil, errors.New("it fails in this way without any fault, unlike the change")
	}
	v.plan, v.cause = fitted.Plan, f.Cause
	return &v, nil
}

// Replay implements rerun.Version.
func (v *programVersion) Replay(ctx context.Context) (rerun.Outcome, error) {
	return v.outcomeOf(ctx, v.search.try(ctx, v.plan.WithTarget(v.cause)))
}

// Around implements rerun.Version.
func (v *programVersion) Around(ctx context.Context) (rerun.Outcome, error) {
	return rerun.UntilFailure(neighbors, func(n int) (rerun.Outcome, error) {
		return v.outcomeOf(ctx, v.search.try(ctx, v.search.neighbor(v.plan, n).WithTarget(v.cause)))
	})
}

// Sample implements rerun.Version.
func (v *programVersion) Sample(ctx context.Context, from, to int) (rerun.Tally, error) {
	return rerun.Each(ctx, from, to, func(n int) (rerun.Outcome, error) {
		return v.outcomeOf(ctx, v.search.trySeed(ctx, v.search.First+sim.Seed(n), v.cause)...)
	})
}

// outcomeOf classifies the runs of one case. A violation that the change has in the same run hides nothing.
func (v *programVersion) outcomeOf(ctx context.Context, trials ...trial) (rerun.Outcome, error) {
	mayHide := func(other *expect.Violation) bool {
		return v.ofChange.Outcome == nil || !v.ofChange.shows(other.Cause) || v.cause.SameSymptom(other.Cause)
	}
	var tally rerun.Tally
	for _, t := range trials {
		v.work += t.work()
		switch {
		case t.err != nil && !t.hitLimit():
			return rerun.Unresolved, t.err
		case t.shows(v.cause) && v.search.failsWithOnly(ctx, t.plan, v.cause):
			return rerun.Fail, nil
		case t.err == nil && t.Unknown() == "" && !slices.ContainsFunc(t.Violations, mayHide):
			tally[rerun.Pass]++
		}
	}
	return tally.Outcome(), nil
}
