package view_test

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

// An attempt is a terminator to which a controller routes a call, with the router's answer, or None.
type attempt struct {
	term   model.TermID
	answer model.Code
}

// call has a client call web through ctl, which makes some attempts and then replies, unless the result is None.
func (c *cluster) call(result model.Code, attempts ...attempt) {
	op, stamp := sim.OpID(c.Now/second), sim.Stamp{Node: ctl, At: c.Now}
	c.input(ctl, sim.Input[model.Msg]{Kind: sim.Command, Op: op, Msg: model.Msg{Kind: model.OpCall, Service: web}})
	for n, a := range attempts {
		m := model.Msg{Kind: model.Route, Req: uint64(op)*10 + uint64(n), Term: a.term}
		c.Effect(stamp, &sim.Effect[model.Msg]{Kind: sim.Send, Msg: m})
		if m.Kind, m.Code = model.RouteReply, a.answer; a.answer != model.None {
			c.input(ctl, sim.Input[model.Msg]{Kind: sim.Deliver, From: rtr1, Msg: m})
		}
	}
	if result != model.None {
		c.Effect(stamp, &sim.Effect[model.Msg]{Kind: sim.Reply, Op: op, Msg: model.Msg{Kind: model.OpDone, Code: result}})
	}
}

func TestCallsThatFailBesideAHealthyHostAreAnOutage(t *testing.T) {
	const healthy, dead, alsoDead = 7, 8, 9
	calls := func(result model.Code, attempts ...attempt) step {
		return func(c *cluster) { c.call(result, attempts...) }
	}
	refused, gone := calls(model.NoChannel), model.NotFound
	after := func(first step) step { return func(c *cluster) { first(c); refused(c) } }
	for _, x := range []struct {
		name string
		step step // is repeated four times
		want int  // calls that count
	}{
		{"refused", refused, 4},
		{"never answered", calls(model.None), 4},
		{"the healthy terminator fails", calls(gone, attempt{healthy, gone}), 4},
		{"the healthy terminator is silent", calls(model.None, attempt{healthy, model.None}), 4},
		{"no second attempt", calls(gone, attempt{dead, gone}), 4},
		{"the same attempt twice", calls(gone, attempt{dead, gone}, attempt{dead, gone}), 4},
		{"the same route times out twice", calls(model.Timeout, attempt{dead, model.None}, attempt{dead, model.None}), 4},
		{"a route that never times out", calls(model.None, attempt{dead, model.None}), 4},
		{"another router keeps crashing", after(func(c *cluster) { c.fault(sim.Crashed, rtr2, 0) }), 4},

		{"successful", calls(model.OK, attempt{healthy, model.OK}), 0},
		{"some succeed", func(c *cluster) { c.call([]model.Code{model.OK, model.NoChannel}[c.Now/second/100%2]) }, 0},
		{"two dead terminators", calls(gone, attempt{dead, gone}, attempt{alsoDead, gone}), 0},
		{"two routes time out", calls(model.Timeout, attempt{dead, model.None}, attempt{alsoDead, model.None}), 0},
		{"the host's channel has just broken", after(func(c *cluster) { c.fault(sim.LinkBroken, rtr1, ctl) }), 0},
		{"the host has no channel", after(func(c *cluster) { c.link(ctl, 0) }), 0},
	} {
		c := newPair(t, model.Ziti210)
		c.serve(healthy, 0)
		for n := range sim.Time(4) {
			x.step(c.at(100 + 100*n))
		}
		expect(t, x.name, c.at(500).LongestFailedCalls().Count, x.want)
	}
}

func TestEachFailureOfAHealthyHostExcusesOneCallThatAvoidsIt(t *testing.T) {
	const healthy, dead = 7, 8
	c := newPair(t, model.Ziti210)
	c.serve(healthy, 0)
	c.at(100).call(model.OK, attempt{healthy, model.Timeout}, attempt{healthy, model.OK})
	for n := range sim.Time(4) {
		c.at(200+100*n).call(model.Timeout, attempt{dead, model.Timeout}, attempt{dead, model.Timeout})
	}
	expect(t, "not excused", c.LongestFailedCalls().Count, 3)
	expect(t, "all", c.MostFailedCalls().Count, 4)
}

func TestCallThroughAControllerThatLacksTheRowMayFail(t *testing.T) {
	for name, lose := range map[string]step{
		"it lags":      func(c *cluster) { c.CaughtUpTo(ctl, 1) },
		"it was wiped": func(c *cluster) { c.fault(sim.Wiped, ctl, 0) },
	} {
		c := newPair(t, model.Ziti210)
		c.serve(7, 0)
		lose(c)
		c.at(100).call(model.NotFound)
		c.at(200).call(model.NotFound)
		expect(t, name, c.LongestFailedCalls().Count, 0)
	}
}
