package view_test

import (
	"testing"

	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

func TestOutageThatBeginsWithTheClusterIsNotAvoidable(t *testing.T) {
	for _, x := range []struct {
		name string
		then step
		late sim.Duration
	}{
		{"never reached", func(c *cluster) { c.at(20).link(ctl, 0); c.link(ctl, model.On) }, 0},
		{"reached once", func(c *cluster) {
			c.serve(7, 0)
			c.at(5).commit(model.Entry{Verb: model.DeleteTerm, Term: 7})
		}, 95 * sim.Second},
		{"wanted during the start", wantedFrom(9), 0},
		{"wanted after the start", wantedFrom(10), 90 * sim.Second},
	} {
		c := newPair(t, model.Ziti210)
		x.then(c)
		expect(t, x.name, c.at(100).Late(web)[0].Span, x.late)
	}
}

func wantedFrom(seconds sim.Time) step {
	return func(c *cluster) {
		c.commit(model.Entry{Verb: model.Unbind, Service: web, Router: rtr1})
		c.at(seconds).commit(model.Entry{Verb: model.Bind, Service: web, Router: rtr1})
	}
}

func TestFirstOfTheLongestOutagesIsKeptForEachController(t *testing.T) {
	c := newPair(t, model.Ziti210)
	c.serve(7, 0)
	for _, outage := range [][2]sim.Time{{20, 21}, {30, 35}, {40, 45}} {
		c.at(outage[0]).link(ctl2, 0)
		expect(t, "dark since", c.DarkSince(web), outage[0]*second)
		c.at(outage[1]).link(ctl2, model.On)
		expect(t, "dark since, afterwards", c.DarkSince(web), sim.Never)
	}
	expect(t, "outages", c.Lamps[web].Outages(c.at(100).Now),
		[]view.Outage{{At: ctl}, {From: 30 * second, Span: 5 * sim.Second, At: ctl2}, {At: spare}})
	expect(t, "avoidable without a channel", c.Late(web)[1].Span, 0)
}

func TestOnlyServicesThatSomebodyShouldHostAreDark(t *testing.T) {
	const db = web + 1
	c := newPair(t, model.Ziti210)
	c.commit(model.Entry{Verb: model.Bind, Service: db, Router: rtr2})
	c.commit(model.Entry{Verb: model.Bind, Service: web, Router: rtr2})
	expect(t, "dark", c.Dark(), []model.ServiceID{web, db})
	expect(t, "unreachable", c.Unreachable(), []model.ServiceID{web, db})
	expect(t, "db is wanted", c.Lamps[db].Wanted(), false)

	c.serve(7, 0)
	c.commit(model.Entry{Verb: model.Unbind, Service: db, Router: rtr2})
	expect(t, "dark services", len(c.Dark()), 0)
	expect(t, "unreachable services", len(c.Unreachable()), 0)

	c.fault(sim.Crashed, ctl, 0)
	c.fault(sim.Crashed, ctl2, 0)
	expect(t, "unreachable without controllers", c.Unreachable(), []model.ServiceID{web})
	c.fault(sim.Crashed, rtr1, 0)
	expect(t, "web was once wanted", c.Lamps[web].Wanted(), true)
}
