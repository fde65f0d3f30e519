package plan_test

import (
	"fmt"
	"reflect"
	"testing"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

func equal[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s:\n got %+v\nwant %+v", what, got, want)
	}
}

// fullPlan returns a scenario in which every list has an element. It need not be valid.
func fullPlan() *plan.Plan {
	return &plan.Plan{
		Story: []string{"story"}, Controllers: 3, Voters: 3, Spares: 2, Routers: 3,
		Settings: []plan.Setting{{Name: "latency", Value: "1ms"}},
		Services: []plan.Service{{Name: "web", On: []string{"rtr2", "rtr3"}}, {Name: "db", On: []string{"rtr2"}}},
		SDKs: []plan.SDKs{
			{Service: "api", Via: []string{"rtr2"}}, {Service: "api", Via: []string{"rtr2", "rtr3"}, Legacy: "rtr3"}},
		Versions: []plan.Version{{Nodes: []string{"rtr2"}}, {Nodes: []string{"ctl1", "rtr3"}}},
		Twins:    [][2]string{{"rtr1", "rtr2"}, {"rtr2", "rtr1"}, {"rtr3", "rtr1"}},
		Links: []plan.LinkSetting{{Pair: plan.Pair{From: "rtr2", To: "ctl1"}}, {Pair: plan.Pair{From: "ctl1", To: "rtr2"}},
			{Pair: plan.Pair{From: "rtr3", To: "ctl1"}}},
		Broken: []string{"rtr2", "rtr3", "sdk2"},
		Steps: []plan.Directive{
			{Verb: "heal"},
			{Verb: "crash", Nodes: []string{"rtr2"}},
			{Verb: "crash", Nodes: []string{"rtr3", "rtr2", "rtr3"}},
			{Verb: "cut", Pairs: []plan.Pair{{From: "rtr2", To: "ctl1"}, {From: "ctl1", To: "rtr2"},
				{From: "rtr1", To: "rtr3"}}},
			{Verb: "cut", Groups: [][]string{{"rtr2"}, {"ctl1"}}},
			{Verb: "cut", Groups: [][]string{{"rtr2"}, {"ctl1"}, {"rtr3"}}},
		},
		Expect: []plan.Expectation{{Property: "no-spin", Lines: []plan.Line{{Algorithm: "a", Text: "holds"}}}},
	}
}

func TestChangingACloneLeavesTheOriginal(t *testing.T) {
	p := fullPlan()
	c := p.Clone()
	equal(t, "clone", c, p)
	for _, word := range []*string{
		&c.Story[0], &c.Settings[0].Name, &c.Links[0].From, &c.Services[0].Name, &c.Services[0].On[0], &c.Steps[0].Verb,
		&c.Steps[1].Nodes[0], &c.Steps[3].Pairs[0].To, &c.Steps[4].Groups[0][0], &c.Versions[0].Release,
		&c.Versions[0].Nodes[0], &c.Twins[0][0], &c.SDKs[0].Service, &c.Broken[0], &c.Expect[0].Property,
		&c.Expect[0].Lines[0].Text,
	} {
		*word = "changed"
	}
	equal(t, "original", p, fullPlan())
}

func TestDropRoutersRenumbersTheRestAndDeletesEmptyLines(t *testing.T) {
	p, want := fullPlan(), fullPlan()
	p.DropRouters(1, 2)
	want.Routers = 2
	want.Services = []plan.Service{{Name: "web", On: []string{"rtr2"}}}
	want.SDKs = []plan.SDKs{{Service: "api", Via: []string{"rtr2"}, Legacy: "rtr2"}}
	want.Versions = []plan.Version{{Nodes: []string{"ctl1", "rtr2"}}}
	want.Twins = [][2]string{{"rtr2", "rtr1"}}
	want.Links = []plan.LinkSetting{{Pair: plan.Pair{From: "rtr2", To: "ctl1"}}}
	want.Broken = []string{"rtr2", "sdk1"}
	want.Steps = []plan.Directive{
		{Verb: "heal"},
		{Verb: "crash", Nodes: []string{"rtr2"}},
		{Verb: "cut", Pairs: []plan.Pair{{From: "rtr1", To: "rtr2"}}},
		{Verb: "cut", Groups: [][]string{{"ctl1"}, {"rtr2"}}},
	}
	equal(t, "scenario", p, want)
}

func TestDropControllersTakesMembersBeforeSpares(t *testing.T) {
	for drop, want := range map[[2]int][3]int{{0, 1}: {2, 2, 2}, {2, 4}: {2, 2, 1}, {4, 5}: {3, 3, 1}} {
		p := fullPlan()
		p.DropControllers(drop[0], drop[1])
		equal(t, "members, voters and spares", [3]int{p.Controllers, p.Voters, p.Spares}, want)
		equal(t, "a link of ctl1 is left", len(p.Links) > 0, drop[0] > 0)
	}
}

func TestNamesStandForNodes(t *testing.T) {
	p := fullPlan()
	for name, want := range map[string]string{
		"controllers": "[1 2 3 4 5]", "routers": "[6 7 8]", "sdks": "[9 10]", "all": "[1 2 3 4 5 6 7 8 9 10]",
		"leader": "[2]", "ctl5": "[5]", "ctl6": "[]", "rtr3": "[8]", "rtr4": "[]", "sdk2": "[10]", "sdk3": "[]",
		"ctl0": "[]", "ctl01": "[]", "ctl-1": "[]", "1": "[]",
	} {
		equal(t, name, fmt.Sprintf("%d", p.Resolve([]string{name, name}, 2)), want)
	}
	equal(t, "members", p.Members([]string{"routers", "rtr1", "ctl2", "leader", "sdk1"}), []sim.NodeID{2, 6, 7, 8})
	for name, several := range map[string]bool{"routers": true, "services": true, "leader": false, "rtr1": false} {
		equal(t, name+" stands for several", p.Several(name), several)
	}
}

func TestServicesAreNumberedInOrderOfFirstMention(t *testing.T) {
	p := fullPlan()
	p.Services = append(p.Services, plan.Service{Count: 2})
	for _, service := range []string{"web", "new", "services", "api", "new"} {
		p.Steps = append(p.Steps, plan.Directive{Service: service})
	}
	equal(t, "names", p.Names().Services, []string{"", "web", "db", "svc1", "svc2", "api", "new"})
	equal(t, "the group", p.ServicesOf("services"), []string{"svc1", "svc2"})
}

func TestScenarioThatPinsEveryNodeHasItsOwnVersion(t *testing.T) {
	p := &plan.Plan{Controllers: 1, Routers: 1, Versions: []plan.Version{{Nodes: []string{"ctl1"}, Release: "ziti-1.1.8"}}}
	equal(t, "one of two is pinned", p.OwnVersion(), "")
	p.Versions = append(p.Versions, plan.Version{Nodes: []string{"routers"}, Release: "ziti-1.0.0"})
	equal(t, "both are pinned", p.OwnVersion(), "ziti-1.1.8")

	p.Steps = []plan.Directive{{Verb: "upgrade", Word: "ziti-2.1.0"}, {Verb: "other", Word: "reference"}}
	params := model.DefaultParams()
	// By default a router of 1.1.8 hosts with the code of 1.1.0.
	equal(t, "other releases", p.OtherReleases(model.Ziti118, &params),
		[]model.Release{model.Ziti100, model.Ziti110, model.Ziti210})
}
