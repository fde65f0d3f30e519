package campaign

import (
	"fmt"
	"slices"
	"strings"

	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// pool has the plans that reached new states, oldest first. It does not change once workers can see it.
type pool []*plan.Plan

// poolMax is the maximum size of the pool. The newest plans stay.
const poolMax = 256

// depth is the number of times at which a priority schedule changes latencies.
const depth = 3

// portfolio lists the strategies that the strategy portfolio draws from. One that is listed twice is drawn twice as
// often. A sweep is drawn least because it plays a plan twice.
//
// Each has found what no other has found. In a thousand plans of ziti-2.1.0 they found 29 kinds of failures
// together, and 13 to 18 each. Of the known bugs, uniform finds the common ones as fast as any. Only stories finds
// B07, B08, B12, B22, B24 and B48. Stories misses B16 and B25, which need a mixture that only drawn plans have, and
// priority finds B16 most reliably. Thirteen bugs were found by none in five campaigns each; two of them need
// directives that are never drawn (clone and tunneler-off). Coverage learns from 64 plans at a time, so it is
// uniform in a short campaign. TestAblation with -gyre.ablation 20 measures it.
var portfolio = []string{
	"uniform", "uniform", "coverage", "coverage", "priority", "priority", "stories", "stories", "sweep",
}

// plan returns the plan of a seed. It depends only on the configuration, the seed and the pool.
func (c *Config) plan(seed sim.Seed, p pool) *plan.Plan {
	drawn := c.draw(seed, p)
	if c.gossips() {
		drawn = generate.Choose(drawn, seed)
	}
	return c.with(drawn)
}

// gossips reports whether the campaign is about ziti-gossip.
func (c *Config) gossips() bool {
	return slices.ContainsFunc(c.Algorithms, func(a model.Algorithm) bool { return a.Release == model.ZitiGossip })
}

// with returns the plan with the settings of the campaign.
func (c *Config) with(p *plan.Plan) *plan.Plan {
	for _, s := range c.Set {
		name, value, _ := strings.Cut(s, "=")
		changed, err := p.With(name, value)
		sim.Assert(err == nil, "a setting that was checked: %v", err)
		p = changed
	}
	return p
}

func (c *Config) draw(seed sim.Seed, p pool) *plan.Plan {
	strategy, s := strategyOf(c.Strategy, seed)
	if strategy == "sweep" && (c.Scenario == nil || len(c.sites) > 0) { // the portfolio mutates its scenario instead
		return c.sweep(seed, &s)
	}
	g := c.Generate
	g.SDKs, g.OneRelease = c.playable(withSDKs), !c.playable(upgraded)
	if strategy == "priority" {
		g.Depth = depth
	}
	name := "fuzz-" + seed.String()
	switch {
	case c.Scenario != nil && (strategy != "coverage" || len(p) == 0):
		if s.Chance(1, 4) { // the same plan with another seed
			return again(c.Scenario, seed)
		}
		return generate.Mutate(c.Scenario, generate.Plan(seed, g), seed, name)
	case strategy == "stories":
		story := c.stories[s.Below(uint64(len(c.stories)))]
		return generate.Mutate(story, generate.Plan(seed, g), seed, name)
	case strategy == "coverage" && len(p) > 0:
		// prefer the newer half of the pool
		i := max(s.Below(uint64(len(p))), s.Below(uint64(len(p))))
		other := p[s.Below(uint64(len(p)))]
		return generate.Mutate(p[i], other, seed, name)
	}
	return generate.Plan(seed, g)
}

// playable reports whether every algorithm of the campaign can play a plan. For ziti-gossip a plan with releases
// in it would be a way back, and would find their failures.
func (c *Config) playable(p *plan.Plan) bool {
	if c.gossips() && len(p.OtherReleases(model.ZitiGossip, &model.Params{})) > 0 {
		return false
	}
	cannot := func(a model.Algorithm) bool { return p.Plays(a) != nil }
	return !slices.ContainsFunc(c.Algorithms, cannot) && (c.Holds.Name == "" || !cannot(c.Holds))
}

// Plans that not every algorithm can play: one with SDKs, and one with nodes of another release.
var (
	withSDKs = &plan.Plan{SDKs: []plan.SDKs{{}}}
	upgraded = &plan.Plan{Versions: []plan.Version{{Release: "ziti-2.1.0"}, {Release: "ziti-1.8.0"}}}
)

// again returns the scenario with another seed.
func again(p *plan.Plan, seed sim.Seed) *plan.Plan {
	q := *p
	q.Seed, q.Expect = seed, nil
	return &q
}

// sweep returns the scenario with one disturbance. Seed 1 has the first disturbance, seed 2 the second, and so on.
// Without a scenario it draws a plan and any of its disturbances.
func (c *Config) sweep(seed sim.Seed, s *sim.Stream) *plan.Plan {
	name := "sweep-" + seed.String()
	if c.Scenario != nil {
		turn := uint64(seed - 1)
		site := c.sites[turn%uint64(len(c.sites))]
		if turn < uint64(len(c.sites)) {
			return site.Disturb(c.Scenario, c.Scenario.Seed, name)
		}
		return site.Disturb(c.Scenario, seed, name) // all disturbances were tried: start again, with another seed
	}
	g := c.Generate
	g.SDKs, g.OneRelease = c.playable(withSDKs), !c.playable(upgraded)
	p := generate.Plan(seed, g)
	a := c.Algorithms[s.Below(uint64(len(c.Algorithms)))]
	sites, err := c.sitesOf(p, a)
	if err != nil || len(sites) == 0 {
		return p
	}
	return sites[s.Below(uint64(len(sites)))].Disturb(p, seed, name)
}

// sitesOf plays a plan to find its sites, the places where it can be disturbed. It stops when no more can come.
func (c *Config) sitesOf(p *plan.Plan, a model.Algorithm) ([]generate.Site, error) {
	survey := generate.NewSurvey(p)
	_, err := c.play(p, play.Options{
		Algorithm: a, Events: c.Events, NoChecks: true, NoDigest: true, Enough: survey.Enough, Lean: true,
		Observers: []sim.Observer[model.Msg]{survey},
	})
	return survey.Sites(), err
}

// survey finds the sites of the scenario in all algorithms of the campaign. A site that several algorithms have counts
// once.
func (c *Config) survey() error {
	seen := map[generate.Site]bool{}
	for _, a := range c.Algorithms {
		sites, err := c.sitesOf(c.Scenario, a)
		if err != nil {
			return err
		}
		for _, site := range sites {
			if !seen[site] {
				seen[site] = true
				c.sites = append(c.sites, site)
			}
		}
	}
	if len(c.sites) == 0 {
		return fmt.Errorf("%s: nothing happens in it that a sweep could disturb", c.Scenario.Name)
	}
	return nil
}

// loadStories loads the built-in scenarios, including those of single bugs. It leaves out large ones, and those that
// some algorithm of the campaign cannot play.
func (c *Config) loadStories() error {
	for _, f := range slices.Concat(scenarios.Builtin(), scenarios.BugStories()) {
		p, err := plan.Parse(f.Name, f.Text)
		if err != nil {
			return err
		}
		if f.Name != c.excluded && c.playable(p) && !large(p) {
			c.stories = append(c.stories, p)
		}
	}
	if len(c.stories) == 0 {
		return fmt.Errorf("there is no built-in scenario that all of these algorithms can play")
	}
	return nil
}

// large reports whether a plan has so many services that it takes long to play.
func large(p *plan.Plan) bool {
	return slices.ContainsFunc(p.Services, func(s plan.Service) bool { return s.Count > 50 })
}
