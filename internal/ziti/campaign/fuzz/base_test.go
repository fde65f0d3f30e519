package fuzz

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// baseWith returns a base whose runs are made by run.
func baseWith(run trial.RunFunc) judge.Base {
	return func(a model.Algorithm) compare.Side { return judge.InProcess(a, run) }
}

func brokenBase(model.Algorithm) compare.Side {
	return func(context.Context, []compare.Case) ([]compare.Observation, error) {
		return nil, errors.New("it does not build")
	}
}

// alwaysSpinning is like spinning, but all seeds have the same run.
func alwaysSpinning(t *testing.T) Config {
	c := spinning(t)
	same := c.Scenario
	c.runPlan = func(_ *plan.Plan, o play.Options) (*play.Outcome, error) { return play.Run(same, o) }
	return c
}

func TestNewFindingIsExcusedOnlyIfTheBaseHasItAboutAsOften(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	spins := alwaysSpinning(t).runPlan
	inReference := func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		o.Algorithm = plantest.Algorithm(t, "reference")
		return spins(p, o)
	}
	seldom := func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		if sim.HashString(p.String())%8 == 0 {
			return spins(p, o)
		}
		return inReference(p, o)
	}
	withoutCauses := func(a model.Algorithm) compare.Side {
		return func(ctx context.Context, cases []compare.Case) ([]compare.Observation, error) {
			all, err := baseWith(spins)(a)(ctx, cases)
			for i := range all {
				all[i].Causes = nil
			}
			return all, err
		}
	}
	for note, c := range map[string]struct {
		base judge.Base
		want finding.State
	}{
		"the base has it too: ": {baseWith(spins), finding.Preexisting},
		"clearly less often":    {baseWith(seldom), finding.New},
		"it is not known":       {withoutCauses, finding.New},
		"it does not build":     {brokenBase, finding.New},
		"the base does not":     {baseWith(inReference), finding.New},
	} {
		config := alwaysSpinning(t)
		// The judge asks the same base whether an edit has caused the violation, which is not what is tested here.
		config.AgainstBase, config.Base = true, func(a model.Algorithm) compare.Side {
			return func(ctx context.Context, cases []compare.Case) ([]compare.Observation, error) {
				if len(cases) > 0 && cases[0].Explain == "" {
					return baseWith(spins)(a)(ctx, cases)
				}
				return c.base(a)(ctx, cases)
			}
		}
		r := run(t, config)
		files, _ := corpus.Find([]string{config.Corpus})
		excused := c.want == finding.Preexisting
		if f := r.Verdict.Findings[0]; f.State != c.want || !strings.Contains(fmt.Sprint(f.Notes), note) ||
			(len(files) == 0) != excused || (r.Verdict.Outcome() == cli.Holds) != excused {
			t.Errorf("%s: %+v, with %d files", note, f, len(files))
		}
		// The journal does not remember the excuse.
		config.Base, config.AgainstBase, config.Resume = nil, false, true
		expectOutcome(t, config, cli.Violated)
	}
}

func TestBaseIsRunOnlyForAViolation(t *testing.T) {
	c := pretended(t, 3, passes)
	c.AgainstBase, c.Base = true, func(model.Algorithm) compare.Side { panic("it is run") }
	expectOutcome(t, c, cli.Holds)
}
