package realcode

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/plan"
	"gyre/sim"
)

func TestLinksFollowTheScenarioInEachDirection(t *testing.T) {
	p := plantest.Parse(t, "# links\ncluster controllers=1 routers=2\nset latency=5ms\nset jitter=1ms\nsettle 1m\n")
	const ms = sim.Millisecond
	p.Links = make([]plan.LinkSetting, 2)
	oneWay, both := &p.Links[0], &p.Links[1]
	oneWay.From, oneWay.To, oneWay.Latency, oneWay.Jitter = "rtr1", "ctl1", 20*ms, -1
	both.From, both.To, both.Both, both.Latency = "rtr2", "ctl1", true, 30*ms
	want := []scenario.Link{
		{Pair: plan.Pair{From: "ctl1", To: "rtr1"}, Latency: 5 * ms, Jitter: ms},
		{Pair: plan.Pair{From: "rtr1", To: "ctl1"}, Latency: 20 * ms, Jitter: ms},
		{Pair: plan.Pair{From: "ctl1", To: "rtr2", Both: true}, Latency: 30 * ms},
		{Pair: plan.Pair{From: "rtr1", To: "rtr2", Both: true}, Latency: 5 * ms, Jitter: ms},
	}
	if got := translatePlan(p, Program{}).links(); !slices.Equal(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

func TestHostRunsItsOwnBinaryOrElseThatOfItsRelease(t *testing.T) {
	p := plantest.Parse(t, "# mixed\ncluster controllers=1 routers=4\nsettle 1m\n")
	p.Versions = []plan.Version{
		{Nodes: []string{"rtr1", "rtr2"}, Release: "ziti-1.4.0"}, {Nodes: []string{"rtr3"}, Release: "ziti-1.0.0"},
	}
	s := translatePlan(p, Program{File: "default", Others: map[string]Program{
		"rtr1": {File: "own"}, "ziti-1.4.0": {File: "release"},
	}})
	var got []string
	for _, g := range s.processGroups(s.names[2:], "run") {
		got = append(got, fmt.Sprint(g.Names, " ", g.Command))
	}
	if want := []string{"[rtr1] own run", "[rtr2] release run", "[rtr3 rtr4] default run"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if want := []string{"version ziti-1.0.0: there is no --code ziti-1.0.0=CHECKOUT"}; !slices.Equal(s.skipped, want) {
		t.Errorf("skipped %q, want %q", s.skipped, want)
	}
}

func TestUnsupportedScenarioIsRefusedWithTheReason(t *testing.T) {
	for why, p := range map[string]*plan.Plan{
		"an SDK": {SDKs: []plan.SDKs{{}}}, "without a vote": {Controllers: 2, Voters: 1},
		"one identity": {Twins: [][2]string{{}}},
	} {
		if err := CheckSupported(p); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("got %v, want %q", err, why)
		}
	}
}
