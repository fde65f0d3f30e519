package router

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

// TestReestablishStopsReadingFromLeader covers the switch of B33 in a release that has fixed it.
func TestReestablishStopsReadingFromLeader(t *testing.T) {
	for bugs, atOnce := range map[model.Switches]int{{}: 2, model.BugsOf(model.B33): 1} {
		cfg := config(model.Ziti210)
		cfg.SetSwitches(bugs)
		maker, _ := fakes()
		b := newBench(t, cfg, maker)
		b.connect(1)
		b.connect(2)
		b.deliver(1, model.Msg{Kind: model.LeaderIs, Peer: 1})
		b.inside(func() { env{b.r}.Note(model.Msg{Kind: model.NoteReestablish}) })
		b.deliver(1, model.Msg{Kind: model.Heartbeat})
		b.deliver(2, model.Msg{Kind: model.Heartbeat})
		b.run(sim.Time(cfg.Params.ReestablishDelay) - 1)
		if n := b.count(model.HeartbeatReply); n != atOnce {
			t.Errorf("bugs %q: %d heartbeats answered during the delay, want %d", bugs, n, atOnce)
		}
		b.run(sim.Time(cfg.Params.ReestablishDelay))
		if n := b.count(model.HeartbeatReply); n != 2 {
			t.Errorf("bugs %q: %d heartbeats answered after the delay, want 2", bugs, n)
		}
	}
}

func TestValidationWaitsForTunnelerUnlessB25(t *testing.T) {
	for _, c := range []struct {
		bugs  model.Switches
		at    sim.Time
		valid bool
	}{{model.BugsOf(), sim.Time(sim.Second), true}, {model.BugsOf(model.B25), 0, false}} {
		cfg := config(model.Ziti210)
		cfg.SetSwitches(c.bugs)
		cfg.Params.StartLook = sim.Second
		maker, _ := fakes()
		b := newBench(t, cfg, maker)
		b.connect(1)
		b.deliver(1, model.Msg{Kind: model.ValidateRequest, Body: &model.CheckList{Checks: []model.Check{{Term: 1}}}})
		b.run(sim.Time(2 * sim.Second))
		if n := b.count(model.ValidateReply); n != 1 {
			t.Fatalf("bugs %q: %d replies", c.bugs, n)
		}
		for _, s := range b.sent {
			if list, ok := s.m.Body.(*model.CheckList); ok && (s.at != c.at || list.Checks[0].Valid != c.valid) {
				t.Errorf("bugs %q: answered %v at %v, want %v at %v", c.bugs, list.Checks[0].Valid, s.at, c.valid, c.at)
			}
		}
	}
}
