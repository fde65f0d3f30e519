package runreport

import (
	"fmt"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/outage"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

func TestOutageNamesTheRemedyOfItsFirstThreeHosts(t *testing.T) {
	hosts := []outage.Obstacle{
		{Host: "a", Why: "slow"}, {Host: "b", Why: "down", Ends: "start b"},
		{Host: "c", Why: "down", Ends: "start c", Played: "start c, which helps"}, {Host: "d"}, {Host: "e"},
	}
	const want = "clients cannot reach web, db: service web is gone\n  a, since 0.000s: slow\n" +
		"  b, since 0.000s: down; remedy: start b\n  c, since 0.000s: down; remedy: start c, which helps\n" +
		"  and 2 more hosts\n"
	group := &outageGroup{example: outage.Service{Says: "is gone", Hosts: hosts}, exampleFor: "web",
		services: []string{"web", "db"}}
	if got := outageText(group); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestOutageCountsOnlyIfTheRunWouldOtherwisePass(t *testing.T) {
	expect := func(property string) func(*Report) {
		return func(r *Report) {
			r.Plain, r.AsWritten, r.Plan.Expect = true, true, []plan.Expectation{{Property: property}}
		}
	}
	for name, c := range map[string]struct {
		converges verdict.Status
		dark      bool
		change    func(*Report)
		want      bool
	}{
		"reachable":            {verdict.Holds, false, nil, false},
		"unreachable":          {verdict.Holds, true, nil, true},
		"nothing checked":      {verdict.NotJudged, false, nil, true},
		"violated":             {verdict.Violated, true, nil, false},
		"too short":            {verdict.Unknown, true, nil, false},
		"expected to be short": {verdict.Unknown, true, expect("converges"), true},
		"outage is expected":   {verdict.Holds, true, expect("reachable"), false},
	} {
		run := craftedRun(t, "reference", verdict.Verdict{Property: "converges", Status: c.converges})
		r := reportOf(run)
		run.Plan = r.Plan
		if c.dark {
			run.Report.Dark = []model.ServiceID{1}
		}
		if c.change != nil {
			c.change(r)
		}
		if c.converges != verdict.Violated && doubt.MayEndInOutage(run.Outcome) { // The answer would take a replay.
			run.suppose([]string{"web"})
		}
		if got := r.unjudgedOutage(0) != nil; got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestOnlyPrintedRemediesAreSimulated(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=1 routers=1\nservices 5 on rtr1\n1m delete services on rtr1\nsettle 20m\n")
	run := Run{Outcome: plantest.Play(t, p, "ziti-2.1.0", play.Options{})}
	r := &Report{Plan: p, Runs: []Run{run, run}}
	for verbose, want := range map[bool]string{false: "[[0 1] [0 1] [0 1] [] []]", true: "[[0 1] [0 1] [0 1] [0 1] [0 1]]"} {
		r.Verbose = verbose
		var got [][]int
		for _, group := range r.explainOutages(r.diagnoseOutages()) {
			got = append(got, group.simulatedRuns())
		}
		if fmt.Sprint(got) != want {
			t.Errorf("verbose %t: simulated in the runs %v, want %s", verbose, got, want)
		}
	}
}
