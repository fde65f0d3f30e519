package checker

import (
	"testing"

	"gyre/checker/internal/phrase"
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
		early, late := reactionBound(cfg, 0), reactionBound(cfg, sim.Time(sim.Hour))
		if early.Length < 5*sim.Minute || late.Length <= early.Length || late.Length > 30*sim.Minute {
			t.Errorf("release %d: %s early, %s late: %s", release, phrase.Span(early.Length), phrase.Span(late.Length), late.Text)
		}
		if more := Converge(cfg, 0, 1000); more.Length < early.Length+sim.Minute {
			t.Errorf("release %d: %s for a thousand", release, phrase.Span(more.Length))
		}
	}
}
