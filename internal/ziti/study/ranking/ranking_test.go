package ranking

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/judge"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Of twenty scenarios, S01 cures ten, S03 eight of the same, S04 nine others at a price, and S05 the last. S46
// would cure all, but OpenZiti has made that fix.
func TestSetLeavesOutFixesThatOverlapOrAreNotNeeded(t *testing.T) {
	cures := map[model.Switch][2]sim.Seed{
		model.Suspect(1): {0, 9}, model.Suspect(3): {0, 7}, model.Suspect(4): {10, 18}, model.Suspect(5): {19, 19},
		model.Suspect(46): {0, 19},
	}
	with := func(fixes model.Switches) compare.Side {
		return func(_ context.Context, cases []compare.Case) (all []compare.Observation, _ error) {
			for _, c := range cases {
				o := compare.Observation{Failures: map[string]string{outage: ""}, Costs: map[string]uint64{"writes": 1}}
				for _, fix := range fixes.List() {
					if n := c.Seed % 20; cures[fix][0] <= n && n <= cures[fix][1] {
						o.Failures, o.Holds = nil, []string{outage}
					}
				}
				if fixes.Has(model.Suspect(4)) {
					o.Costs["writes"] = 3
				}
				all = append(all, o)
			}
			return all, nil
		}
	}
	r, err := Rank(t.Context(), Config{Fixes: slices.Collect(maps.Keys(cures)), With: with, Size: 20, Progress: func(string) {}})
	check.Must(t, err)
	for _, want := range []string{
		"| S01 | 10 | 0 | no clear rise |\n| S04 | 9 | 0 | writes to the log from 1 to 3 in 20 runs |\n| S03 | 8 ",
		"S01, S04 remove 19 of the 20 outages",
	} {
		if !strings.Contains(r.Markdown(), want) {
			t.Errorf("want %q in:\n%s", want, r.Markdown())
		}
	}
}

func TestSkippedRunsAreThoseThatAFixCannotChange(t *testing.T) {
	longtest.BeforeMerge(t, "it runs two scenarios twice with each fix")
	runs := 0
	c := Config{Size: 2, Progress: func(string) {}, With: func(fixes model.Switches) compare.Side {
		a, err := model.Newest().WithSwitches(fixes)
		check.Must(t, err)
		return func(ctx context.Context, cases []compare.Case) ([]compare.Observation, error) {
			runs += len(cases)
			return judge.InProcess(a, play.Run)(ctx, cases)
		}
	}}
	s, err := c.sample(t.Context(), 1)
	check.Must(t, err)
	runs = 0
	fixes := model.Fixed().Switches().List()
	for _, fix := range fixes {
		pairs, err := c.run(t.Context(), s, fix)
		check.Must(t, err)
		all, err := c.With(model.SwitchesOf(fix))(t.Context(), []compare.Case{s[0].Case, s[1].Case})
		check.Must(t, err)
		for i, p := range pairs {
			check.Equal(t, p.Case.Name+" differs with "+fix.String(), (&compare.Pair{Old: p.New, New: all[i]}).Differs(), false)
		}
	}
	check.Equal(t, "some runs are skipped", runs < 2*len(s)*len(fixes), true)
}
