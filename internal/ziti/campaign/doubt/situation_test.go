package doubt

import (
	"slices"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestGapIsTouchedOnlyIfAllItsConditionsHold(t *testing.T) {
	const (
		one, three = "cluster controllers=1 routers=1\n", "cluster controllers=3 routers=1\n"
		c, oldC    = "sdk web via rtr1 client=ziti-sdk-c\n", "sdk web via rtr1 client=ziti-sdk-c-0.35.0\n"
		goSDK      = "sdk web via rtr1\n"
	)
	for _, c := range []struct {
		report, scenario string
		want             bool
	}{
		{"ziti#3769", one + "18h restart ctl1\n", true},
		{"ziti#3769", one + "18h crash ctl1\n", true},
		{"ziti#3769", three + "18h restart leader\n", true},
		{"ziti#3769", one + "17h restart ctl1\n", false},
		{"ziti#3769", one + "18h restart rtr1\n", false},
		{"ziti#3769", one + "18h break rtr1<->ctl1\n", false},
		{"ziti-sdk-c#235", one + oldC + "1m cut rtr1<->ctl1\n", true},
		{"ziti-sdk-c#235", one + oldC + "1m pause ctl1\n", true},
		{"ziti-sdk-c#235", one + oldC + "1m restart ctl1\n", false},
		{"ziti-sdk-c#235", one + c + "1m pause ctl1\n", false},
		{"ziti-sdk-c#235", one + goSDK + "1m pause ctl1\n", false},
		{"ziti-sdk-c#861", three + goSDK + "1m restart ctl1\n", false},
	} {
		p := plantest.Parse(t, "# gap\n"+c.scenario+"settle 1m\n")
		s := &situation{plan: p, outcome: &play.Outcome{}, versions: []string{"v2.0.3"}, clients: ClientsIn(p)}
		i := slices.IndexFunc(gaps, func(g gap) bool { return slices.Contains(g.reports, c.report) })
		if got := gaps[i].touches(s); got != c.want {
			t.Errorf("%s is touched: %t, in\n%s", c.report, got, c.scenario)
		}
	}
}

func TestWhichDirectivesStartARouterOrInvolveAController(t *testing.T) {
	for directive, want := range map[string][2]bool{
		"restart rtr1": {true, false}, "restart ctl1": {false, true}, "restart sdk1": {false, false},
		"pause rtr1": {false, false}, "break rtr1<->ctl1": {false, true},
	} {
		p := plantest.Parse(t, "# gap\ncluster controllers=1 routers=1\nsdk web via rtr1\n1m "+directive+"\nsettle 1m\n")
		s := &situation{plan: p}
		if got := [2]bool{s.startsRouter(p.Steps[0]), s.involvesController(p.Steps[0])}; got != want {
			t.Errorf("%s: got %v, want %v", directive, got, want)
		}
	}
}

func TestLoginIsRenewedByAnAnswerAndLostInACrash(t *testing.T) {
	const sdk, controller = 3, 1
	login := model.AskSession + 1 // any other request
	for i, c := range []struct {
		asked, answer    model.Code
		crashes, renewed bool
	}{
		{login, model.OK, false, true}, {login, model.OK, true, false},
		{login, model.OK + 1, false, false}, {model.AskSession, model.OK, false, false},
	} {
		w := &loginWatch{asked: map[sim.NodeID]model.Code{}, renewed: map[sim.NodeID]sim.Time{}}
		w.Input(sim.Stamp{At: 1, Node: controller},
			&sim.Input[model.Msg]{Kind: sim.Deliver, From: sdk, Msg: model.Msg{Kind: model.SDKAsk, Code: c.asked}})
		w.Input(sim.Stamp{At: 2, Node: sdk},
			&sim.Input[model.Msg]{Kind: sim.Deliver, From: controller, Msg: model.Msg{Kind: model.SDKAnswer, Code: c.answer}})
		fault := sim.Paused
		if c.crashes {
			fault = sim.Crashed
		}
		w.Event(3, sim.Outside{Name: string(fault), Node: sdk})
		if (w.renewed[sdk] == 2) != c.renewed {
			t.Errorf("case %d: renewed at %v", i, w.renewed)
		}
	}
}
