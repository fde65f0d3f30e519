package view_test

import (
	"testing"

	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

func TestOnlyNeededEntriesEarnTime(t *testing.T) {
	const cost, entries = 10 * sim.Second, 6
	spin := func(n int) model.Entry {
		if id := model.TermID(1 + n/2); n%2 == 1 {
			return model.Entry{Verb: model.DeleteTerm, Term: id}
		}
		return model.Entry{Verb: model.CreateTerm, Service: web, Router: rtr1, Term: model.TermID(1 + n/2)}
	}
	edit := func(int) model.Entry { return model.Entry{Verb: model.Touch, Service: web, Origin: model.ByOperator} }
	for _, x := range []struct {
		name    string
		entry   func(n int) model.Entry
		entries int
		every   sim.Duration
		want    int // entries that count
	}{
		{"edits", edit, entries, cost, entries},
		{"edits with pauses", edit, entries, 9 * cost, entries},
		{"more edits than one terminator can wait for", edit, 10 * entries, cost, entries},
		{"a spin", spin, 10 * entries, cost, 2},
	} {
		cfg := &model.Config{Controllers: []sim.NodeID{ctl}, Routers: []sim.NodeID{rtr1}}
		cfg.Params.ApplyCost = cost
		c := &cluster{View: view.New(cfg), t: t, index: 1}
		c.Begin(&model.Entry{Verb: model.Bind, Service: web, Router: rtr1, N: 1})
		for n := range x.entries {
			c.Now = c.Now.Add(x.every)
			c.commit(x.entry(n))
		}
		expect(t, x.name, c.LogWorkSince(0), sim.Duration(x.want)*cost-5*sim.Second)
	}
}
