package openziti

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/compare"
	"gyre/scenarios/plan"
)

func caseOf(t *testing.T, name, lines string) compare.Case {
	t.Helper()
	p, err := plan.Parse(name, "cluster controllers=1 routers=1\n"+lines+"\nsettle 1m\n")
	check.Must(t, err)
	return compare.NewCase(name, compare.Named, p)
}

var (
	passing = compare.Observation{Holds: []string{"no-missing"}}
	failing = compare.Observation{Failures: map[string]string{"no-missing": "web has no row"}}
)

// overflowing is a design that passes with fewer than the given terminators, and otherwise has another result.
func overflowing(terminators int, then compare.Observation) compare.Side {
	return func(_ context.Context, cases []compare.Case) ([]compare.Observation, error) {
		p, err := cases[0].Plan()
		if err != nil || p.Services[0].Terminators >= terminators {
			return []compare.Observation{then}, err
		}
		return []compare.Observation{passing}, nil
	}
}

func TestCureSaysWhereTheCheckStillFails(t *testing.T) {
	const web = "service web on rtr1"
	cured := &compare.Pair{Case: caseOf(t, "lost", web), Old: failing, New: passing}
	others := []*compare.Pair{
		{Case: caseOf(t, "wide", web+"\nservices 9 on rtr1"), Old: failing, New: failing},
		{Case: caseOf(t, "short", web+"\n10s touch web"), Old: failing, New: failing},
		{Case: caseOf(t, "cut", web), Old: failing},
	}
	costly := passing
	costly.Work = growthBudget
	const all = "no-missing failed 1 of 1 run, and now fails none. "
	for name, c := range map[string]struct {
		design compare.Side
		others []*compare.Pair
		want   string
	}{
		"a queue overflows": {overflowing(40, failing), nil, all +
			"lost is cured, but still fails with 39 more terminators: web has no row gyre compare lost+39 --seed 0"},
		"it scales":       {overflowing(1000, failing), nil, all + "lost also passes with 128 more terminators"},
		"no verdict":      {overflowing(40, compare.Observation{}), nil, all + "lost also passes with 32 more"},
		"the budget ends": {overflowing(9, costly), nil, all + "lost also passes with 4 more"},
		"others still fail": {overflowing(2, failing), others, "no-missing failed 4 of 4 runs, and still fails 2 " +
			"(1 more have no verdict on it). The smallest that still fails is short: web has no row " +
			"gyre compare short --seed 0 lost is cured, but still fails with 1 more terminator:"},
	} {
		pairs := append([]*compare.Pair{cured}, c.others...)
		row := compare.Row{
			Verdict: compare.Cured, Measure: "no-missing", Old: uint64(len(pairs)), New: uint64(min(len(c.others), 2)),
			Runs: len(pairs), Example: cured, Scenario: "lost",
		}
		result := &compare.Result{Pairs: pairs, Rows: []compare.Row{row}}
		cures, err := findCures(t.Context(), result, c.design, nil, func(string) {})
		check.Must(t, err)
		if got := strings.Join(strings.Fields(fmt.Sprint(cures[0])), " "); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s:\nhave %s\nwant %s", name, got, c.want)
		}
	}
}

func TestLargerFormAddsTerminatorsToEachLineOfServices(t *testing.T) {
	for lines, want := range map[string]string{
		"service web on rtr1":               "service web on rtr1 terminators=8",
		"service web on rtr1 terminators=3": "service web on rtr1 terminators=10",
		"services 3 on rtr1":                "services 10 on rtr1",
		"services 3 on rtr1 each=2":         "services 10 on rtr1 each=9",
		"10s host db on rtr1":               "services 7 on routers",
	} {
		p, err := caseOf(t, "small", lines).Plan()
		check.Must(t, err)
		if got := strings.Join(strings.Fields(grow(p, 7).String()), " "); !strings.Contains(got, want) {
			t.Errorf("want %q in %s", want, got)
		}
	}
}
