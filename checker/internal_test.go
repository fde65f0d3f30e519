package checker

import (
	"testing"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// Terms returns how many terminator ids the checker has room for.
func (c *Checker) Terms() int { return len(c.view.Terms) }

// TestGenesisRowsCountAsExisting begins with rows in the database.
func TestGenesisRowsCountAsExisting(t *testing.T) {
	cfg := &model.Config{Release: model.Ziti210, Params: model.DefaultParams(), Controllers: []sim.NodeID{1},
		Routers: []sim.NodeID{2}}
	cfg.Genesis = []model.Entry{
		{Verb: model.Bind, Router: 2, Service: 1, N: 2},
		{Verb: model.Allow, Router: 2, Service: 1},
		{Verb: model.CreateTerm, Router: 2, Service: 1, Term: model.NewTermID(2, 1, 1)},
	}
	c := New(cfg)
	if c.view.Wrong != 0 || c.view.Routers[0].Wrong != 2 || c.view.Needed != 1 || c.view.History.Creates != 0 {
		t.Errorf("wrong %d, %d on 2, needed %d, creates %d", c.view.Wrong, c.view.Routers[0].Wrong, c.view.Needed, c.view.History.Creates)
	}
	r := c.Finish(0)
	if v := r.Verdict("converges"); v.Status != verdict.NotJudged {
		t.Errorf("%+v", v)
	}
}

// TestBoundsFollowConfiguration: the bounds follow the configuration, and backoff cannot have grown beyond the run.
func TestBoundsFollowConfiguration(t *testing.T) {
	for _, release := range []model.Release{model.Ziti100, model.Ziti118, model.Ziti210} {
		cfg := &model.Config{Release: release, Params: model.DefaultParams()}
		early, late := Reaction(cfg, 0), Reaction(cfg, sim.Time(sim.Hour))
		if early.Length < 5*sim.Minute || late.Length <= early.Length || late.Length > 30*sim.Minute {
			t.Errorf("release %d: %s early, %s late: %s", release, formatSpan(early.Length), formatSpan(late.Length), late.Text)
		}
		if more := Converge(cfg, 0, 1000); more.Length < early.Length+sim.Minute {
			t.Errorf("release %d: %s for a thousand", release, formatSpan(more.Length))
		}
	}
}

func TestFormatSpan(t *testing.T) {
	for d, want := range map[sim.Duration]string{
		0: "0s", 7: "7us", 42100: "42.1ms", 40000: "40ms", 5214 * sim.Millisecond: "5.214s",
		5 * sim.Minute: "5m0s", sim.Hour + 2*sim.Minute: "1h2m0s", -sim.Second: "-1s",
	} {
		if have := formatSpan(d); have != want {
			t.Errorf("%d: have %s, want %s", d, have, want)
		}
	}
	if have := formatTime(sim.Time(sim.Minute + 192*sim.Millisecond)); have != "1m00.192s" {
		t.Error(have)
	}
}
