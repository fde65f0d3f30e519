package controller

import (
	"slices"
	"testing"

	"gyre/internal/samestate"
	"gyre/model"
	"gyre/sim"
)

// steps runs a cluster of three controllers and a router without randomness in network and handlers. Terminators are
// created and deleted, with long pauses. It watches the steps of two controllers. forget may hide a part of their
// canonical state.
func steps(t *testing.T, release model.Release, seed sim.Seed,
	forget func(c *controller) (restore func())) *samestate.Steps[model.Msg] {
	t.Helper()
	seen := samestate.New[model.Msg]()
	cfg := testConfig(release)
	cfg.Seed, cfg.Params.Jitter, cfg.Params.HandlerMax = seed, 0, cfg.Params.HandlerMin
	cfg.Names.Nodes = []string{"", "ctl1", "ctl2", "ctl3", "rtra"}
	cfg.Routers = []sim.NodeID{rtr4}
	cfg.Genesis = []model.Entry{{Verb: model.Bind, Service: web, Router: rtr4, N: 1},
		{Verb: model.Allow, Service: web, Router: rtr4}}
	w := sim.New[model.Msg](sim.Config{Seed: cfg.Seed, Names: cfg.Names, Link: sim.Link{Latency: cfg.Params.Latency}})
	for i := range 3 {
		id := sim.NodeID(i + 1)
		w.AddHost(cfg.Names.Nodes[id], Lanes(&cfg.Params), func(uint32) sim.Node[model.Msg] {
			c := New(cfg, id).(*controller)
			if forget == nil {
				return seen.Wrap(1, c, nil)
			}
			return seen.Wrap(1, c, func(v *sim.Canon) {
				restore := forget(c)
				c.Canon(v)
				restore()
			})
		})
	}
	w.AddHost("rtra", nil, func(uint32) sim.Node[model.Msg] {
		return &stub{cfg: cfg, self: rtr4, target: func(uint32) sim.NodeID { return ctl1 }}
	})
	for _, id := range []sim.NodeID{ctl1, ctl2, rtr4} {
		w.Start(id)
	}
	run(t, w, 20*sim.Second)
	for i := range uint32(70) { // fills the limiter's history
		for _, e := range []model.Entry{createEntry(term(100+i), ctl2),
			{Verb: model.DeleteTerms, Terms: []model.TermID{term(100 + i)}}} {
			w.Command(ctl2, model.Msg{Kind: model.OpEntry, Body: &e})
			run(t, w, sim.Duration(w.Now())+sim.Second)
		}
	}
	run(t, w, sim.Duration(w.Now())+20*sim.Minute)
	for range 2 {
		w.Start(ctl3)
		run(t, w, sim.Duration(w.Now())+10*sim.Minute)
		w.Crash(ctl3)
		run(t, w, sim.Duration(w.Now())+10*sim.Minute)
	}
	return seen
}

// TestSameStateSameSteps: whenever a controller is in a canonical state that it was in before, it does the same as
// then.
func TestSameStateSameSteps(t *testing.T) {
	for _, release := range []model.Release{model.Ziti100, model.Ziti118, model.Ziti210} {
		s := steps(t, release, 7, nil)
		if len(s.Differed) > 0 || s.Repeated < 100 {
			t.Errorf("%d: %d steps repeated, %d differed: %s", release, s.Repeated, len(s.Differed), s.Differed)
		}
	}
}

// TestForgottenRowsAreSeen: the check notices a canonical state without the rows that wait for validation.
func TestForgottenRowsAreSeen(t *testing.T) {
	forget := func(c *controller) func() {
		was := slices.Clone(c.validator.pendingByRouter)
		for i := range c.validator.pendingByRouter {
			c.validator.pendingByRouter[i].list, c.validator.pendingByRouter[i].position = nil, nil
		}
		return func() { copy(c.validator.pendingByRouter, was) }
	}
	for seed := range sim.Seed(20) {
		if len(steps(t, model.Ziti210, seed, forget).Differed) > 0 {
			return
		}
	}
	t.Error("no repeated step has differed")
}
