package fuzz

import (
	"context"
	"errors"
	"slices"
	"time"

	"gyre/internal/campaign/rerun"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/judge"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Open implements campaign.Base.
func (s *subject) Open(_ context.Context, f *failure) (change, base rerun.Version, err error) {
	c := s.config
	v := version{config: c, cause: f.Cause.Kind, property: f.Case.Property, plan: f.Case.Plan}
	v.algorithm, _ = c.algorithm(f.Case.Algorithm)
	if test := f.Case.test; test != nil {
		if test.Entry.Limits != "" {
			return nil, nil, errors.New("its test is about a limit, and not a property")
		}
		v.property, v.plan = test.Failure.Sign, test.Entry.Plan
		v.algorithm, _ = c.algorithm(test.Algorithm)
	}
	onBase := v
	v.side, onBase.side = judge.InProcess(v.algorithm, c.runPlan), c.Base(v.algorithm)
	return &v, &onBase, nil
}

// A version runs one finding on the change or on its base. Both get their scenarios from this program.
type version struct {
	config          *Config
	side            compare.Side
	algorithm       model.Algorithm
	plan            *plan.Plan
	property, cause string
	work            time.Duration
}

// Work implements rerun.Version.
func (v *version) Work() time.Duration { return v.work }

// Replay implements rerun.Version.
func (v *version) Replay(ctx context.Context) (rerun.Outcome, error) {
	tally, err := v.count(ctx, v.caseOf(v.plan))
	return tally.Outcome(), err
}

// Around implements rerun.Version.
func (v *version) Around(ctx context.Context) (rerun.Outcome, error) {
	tally, err := v.count(ctx, v.caseOf(v.plan).Seeds(1 + judge.SeedsAround)[1:]...)
	return tally.Outcome(), err
}

// Sample implements rerun.Version. Its seeds are those of the search, but none mutates an earlier scenario.
func (v *version) Sample(ctx context.Context, from, to int) (rerun.Tally, error) {
	var cases []compare.Case
	for n := from; n < to; n++ {
		if p := v.config.planFor(v.config.First+sim.Seed(n), nil); !v.config.skips(v.algorithm, p) {
			cases = append(cases, v.caseOf(p))
		}
	}
	return v.count(ctx, cases...)
}

func (v *version) caseOf(p *plan.Plan) compare.Case {
	c := compare.NewCase(p.Name, compare.Generated, p)
	c.Events, c.Explain = v.config.Events, v.property
	return c
}

func (v *version) count(ctx context.Context, cases ...compare.Case) (t rerun.Tally, err error) {
	const perCase, perEvent = 5 * time.Millisecond, time.Microsecond
	all, err := v.side(ctx, cases)
	for _, o := range all {
		v.work += perCase + time.Duration(o.Work)*perEvent
		switch {
		case o.Skipped != "":
			return t, errors.New("it cannot run the scenario: " + o.Skipped)
		case slices.Contains(o.Causes, v.cause):
			t[rerun.Fail]++
		case o.Fails(v.property) && len(o.Causes) == 0:
			// An older release reports only the property. That is too little for an excuse, since many bugs violate it.
			return t, errors.New("it violates " + v.property + " too, but reports no causes, so it is not known " +
				"whether that is the same bug")
		case len(o.Failures) == 0:
			t[rerun.Pass]++
		default:
			t[rerun.Unresolved]++
		}
	}
	return t, err
}
