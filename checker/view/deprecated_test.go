package view_test

import (
	"testing"

	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

func TestLampIsComparableAndItsZeroValueUsable(t *testing.T) {
	var zero view.Lamp
	if zero != (view.Lamp{}) || len(zero.Outages(0)) != 0 {
		t.Errorf("the zero Lamp is %+v, with outages %v", zero, zero.Outages(0))
	}
	c := newCluster(t)
	before := c.Lamps[web]
	c.Event(c.Now+1, sim.Outside{Name: string(sim.Crashed), Node: rtr1})
	if before == c.Lamps[web] {
		t.Error("a copy from before the crash equals the lamp after it")
	}
}

func TestDeprecatedLampFieldsTrackOutages(t *testing.T) {
	c := newCluster(t)
	check := func(when string, able int32, since sim.Time, longest view.Outage) {
		t.Helper()
		l, p := &c.Lamps[web], &c.Places[c.Place(c.Router(rtr1), web, 0)]
		if l.Able != able || p.Able != (able > 0) || l.Since != since || l.Outage(c.Now) != longest {
			t.Errorf("%s: Able %d and %t, Since %v, Outage %v; want %d, %v, %v",
				when, l.Able, p.Able, l.Since, l.Outage(c.Now), able, since, longest)
		}
	}
	c.channel(1, model.On)
	c.log(model.Entry{Verb: model.CreateTerm, Service: web, Router: rtr1, Term: 7})
	check("before it is hosted", 1, 0, view.Outage{Span: c.Now.Sub(0)})
	c.state(rtr1, 7, model.Established)
	first := view.Outage{Span: c.Now.Sub(0)}
	check("hosted", 1, sim.Never, first)
	c.Event(c.Now+1, sim.Outside{Name: string(sim.Paused), Node: rtr1})
	check("the router is paused", 1, sim.Never, first)
	c.channel(1, 0)
	lost := c.Now
	check("the channel is lost", 1, lost, first)
	c.Event(lost.Add(sim.Minute), sim.Outside{Name: string(sim.Crashed), Node: rtr1})
	second := view.Outage{From: lost, Span: sim.Minute}
	check("the router is down", 0, sim.Never, second)
	if worst := c.Lamps[web].Worst; worst != second {
		t.Errorf("Worst is %v, want %v", worst, second)
	}
}
