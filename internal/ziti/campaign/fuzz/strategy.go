package fuzz

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/zitibase/steering"
	"gyre/internal/zitibase/survey"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A pool holds the scenarios that reached new states, oldest first. It is immutable once workers can see it.
type pool []*plan.Plan

// poolMax is the maximum size of the pool. The newest scenarios stay.
const poolMax = 256

// poolEventsMax is the most events that the runs of a scenario in the pool may take on average. It is about fifteen
// times the median. Without it, the mutations of one request storm can take most of a campaign's time.
const poolEventsMax = 100_000

// isWorthMutating reports whether the scenario of a seed joins the pool: it has reached new coverage, and is cheap.
func (r *seedRecord) isWorthMutating() bool {
	return len(r.New) > 0 && r.Events <= uint64(r.Plays)*poolEventsMax
}

// priorityDepth is the number of points at which the priority strategy changes latencies (the depth in PCT).
const priorityDepth = 3

// portfolio lists the strategies that the portfolio strategy chooses from, weighted by repetition. Sweep has the
// lowest weight because it runs each scenario twice.
var portfolio = []string{
	"uniform", "uniform", "coverage", "coverage", "priority", "priority", "stories", "stories", "sweep",
}

// strategyOf returns the strategy that generates the scenario of a seed, and the random stream for that strategy's
// further choices. A portfolio may include busy and hosts, which take their seeds from the strategies that mutate.
func strategyOf(strategy string, hasBusy, hasHosts bool, seed sim.Seed) (string, sim.Stream) {
	s := seed.Stream("strategy")
	if strategy != "portfolio" {
		return strategy, s
	}
	chosen := portfolio[s.Below(uint64(len(portfolio)))]
	mutates := chosen == "coverage" || chosen == "stories"
	switch busy, hosts := seed.Stream("busy"), seed.Stream("share of hosts"); {
	case mutates && hasBusy && busy.Chance(1, 3):
		return "busy", s
	case mutates && hasHosts && hosts.Chance(1, 2):
		return "hosts", s
	}
	return chosen, s
}

func (c *Config) strategyOf(seed sim.Seed) (string, sim.Stream) {
	return strategyOf(c.Strategy, c.isOpenSearch(), c.isOpenSearch(), seed)
}

// isOpenSearch reports whether the campaign is bound neither to one strategy nor to one scenario.
func (c *Config) isOpenSearch() bool { return c.Strategy == "portfolio" && c.Scenario == nil }

// planFor returns the scenario of a seed. It depends only on the configuration, the seed and the pool.
func (c *Config) planFor(seed sim.Seed, p pool) *plan.Plan {
	drawn := c.generatePlan(seed, p)
	if c.testsGossip() {
		drawn = generate.Choose(drawn, seed)
	}
	return c.applySettings(drawn)
}

// testsGossip reports whether the campaign is about ziti-gossip.
func (c *Config) testsGossip() bool {
	return slices.ContainsFunc(c.Algorithms, func(a model.Algorithm) bool { return a.Release == model.ZitiGossip })
}

// applySettings returns p with the campaign's settings applied.
func (c *Config) applySettings(p *plan.Plan) *plan.Plan {
	for _, s := range c.Set {
		name, value, _ := strings.Cut(s, "=")
		changed, err := p.With(name, value)
		sim.Assert(err == nil, "a setting that was checked: %v", err)
		p = changed
	}
	return p
}

// generatePlan creates the scenario for a seed, with the strategy that was chosen for that seed. The first of these
// that applies decides:
//
//   - "sweep" injects a single fault.
//   - "coverage" mutates a scenario from mutationPool, which has those that reached new coverage, unless it is empty.
//   - The user's scenario, if there is one, is mutated or gets another seed.
//   - "stories" mutates a built-in scenario.
//   - Otherwise a scenario is generated from scratch. "busy", "hosts" and "priority" are settings of the generator.
func (c *Config) generatePlan(seed sim.Seed, mutationPool pool) *plan.Plan {
	strategy, rng := c.strategyOf(seed)
	// In a mix of strategies, the injection sites of the user's scenario are not collected, so it is mutated instead.
	canSweep := c.Scenario == nil || len(c.sites) > 0
	if strategy == "sweep" && canSweep {
		return c.sweepPlan(seed, &rng)
	}
	genConfig := c.generatorConfig()
	genConfig.Busy = genConfig.Busy || strategy == "busy"
	genConfig.Shared = genConfig.Shared || strategy == "hosts"
	if strategy == "priority" {
		// Depth turns on scheduling by random priorities.
		genConfig.Depth = priorityDepth
	}
	name := "fuzz-" + seed.String()
	switch {
	case strategy == "coverage" && len(mutationPool) > 0:
		// The larger of two random indexes favours the newer scenarios.
		i := max(rng.Below(uint64(len(mutationPool))), rng.Below(uint64(len(mutationPool))))
		other := mutationPool[rng.Below(uint64(len(mutationPool)))]
		return generate.Mutate(mutationPool[i], other, seed, name)
	case c.Scenario != nil:
		if rng.Chance(1, 4) { // the same scenario with another seed
			return reseed(c.Scenario, seed)
		}
		return generate.Mutate(c.Scenario, c.generated(seed, genConfig), seed, name)
	case strategy == "stories":
		return generate.Mutate(c.baseScenario(&rng), c.generated(seed, genConfig), seed, name)
	}
	return c.fromScratch(seed, genConfig)
}

// fromScratch generates a scenario. In a campaign that guards a release, an upgrade leads to that release, and so the
// cluster starts with the one before. In a few other scenarios, a router or the controllers keep that one, or programs
// have old clients.
func (c *Config) fromScratch(seed sim.Seed, config generate.Config) *plan.Plan {
	rng := seed.Stream("kind")
	config.SDKs = config.SDKs && rng.Chance(1, 2) // The reference runs the others.
	p := c.generated(seed, config)
	switch {
	case !c.guardsRelease() || config.OneRelease || config.FaultFree:
	case hasDirective(p, "upgrade"):
		return baseline.StartingWith(p, baseline.Before(c.release()))
	case rng.Chance(1, 50):
		nodes := []string{"rtr1", plan.GroupControllers}[rng.Below(2)]
		p.Versions = []plan.Version{{Nodes: []string{nodes}, Release: baseline.Before(c.release()).Name}}
		return generate.UntilVerdict(p)
	default:
		return withOldClients(p)
	}
	return p
}

// withOldClients gives one program in forty the first version of its client that has one of the known faults.
func withOldClients(p *plan.Plan) *plan.Plan {
	rng := p.Seed.Stream("old clients")
	for i := range p.SDKs {
		if rng.Chance(1, 40) {
			p.SDKs[i].Client = oldClients()[rng.Below(uint64(len(oldClients())))]
		}
	}
	return p
}

var oldClients = sync.OnceValue(func() (all []string) {
	for _, fault := range model.ClientCatalogue() {
		for _, in := range fault.In {
			all = append(all, in.Client+"-"+strings.TrimPrefix(in.From, "v"))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
})

// generated returns the scenario of a seed, with upgrades that lead to the campaign's release.
func (c *Config) generated(seed sim.Seed, config generate.Config) *plan.Plan {
	return drill.UpgradingTo(generate.Plan(seed, config), c.release().Release)
}

// generatorConfig returns the options of the scenario generator. They allow SDKs and upgrades only if the campaign
// supports those.
func (c *Config) generatorConfig() generate.Config {
	config := c.Generate
	config.SDKs, config.OneRelease = c.supports(withSDKs), !c.supports(upgraded)
	return config
}

// baseScenario picks a built-in scenario to mutate.
func (c *Config) baseScenario(rng *sim.Stream) *plan.Plan {
	return c.baseScenarios[rng.Below(uint64(len(c.baseScenarios)))]
}

// skips reports whether an algorithm leaves out p. The reference has no SDKs, no twins and no older releases, and must
// not keep the newest release from running those. Beside older releases it skips nothing: such a campaign compares
// algorithms, so all run the same scenarios.
func (c *Config) skips(a model.Algorithm, p *plan.Plan) bool {
	return a.Release == model.Reference && (p.Plays(a) != nil || p.Twins != nil && c.Scenario == nil) && c.guardsRelease()
}

// algorithmsFor returns the algorithms that do not skip p.
func (c *Config) algorithmsFor(p *plan.Plan) []model.Algorithm {
	return slices.DeleteFunc(slices.Clone(c.Algorithms), func(a model.Algorithm) bool { return c.skips(a, p) })
}

// guardsRelease reports whether the campaign runs releases that have fixes, and otherwise only the reference.
func (c *Config) guardsRelease() bool {
	hasFixes := func(a model.Algorithm) bool { return a.Release.HasFixSwitches() }
	isOther := func(a model.Algorithm) bool { return !hasFixes(a) && a.Release != model.Reference }
	return !slices.ContainsFunc(c.Algorithms, isOther) && slices.ContainsFunc(c.Algorithms, hasFixes)
}

// release returns the release that gets the campaign's drills, and is compared with a baseline: the newest one with
// fixes that the campaign runs as it is, or else as a variant. Without one, it is the newest of all.
func (c *Config) release() model.Algorithm {
	found := model.Newest()
	for _, a := range slices.Backward(baseline.Releases()) {
		if _, ok := c.algorithm(a.Name); ok {
			return a
		}
		if slices.ContainsFunc(c.Algorithms, func(b model.Algorithm) bool { return b.Release == a.Release }) {
			found = a
		}
	}
	return found
}

// supports reports whether every algorithm of the campaign runs or skips p. A campaign on ziti-gossip also rejects
// scenarios that name other releases: they would downgrade nodes and find those releases' bugs.
func (c *Config) supports(p *plan.Plan) bool {
	if c.testsGossip() && len(p.OtherReleases(model.ZitiGossip, &model.Params{})) > 0 {
		return false
	}
	cannot := func(a model.Algorithm) bool { return p.Plays(a) != nil && !c.skips(a, p) }
	return !slices.ContainsFunc(c.Algorithms, cannot) && (c.Holds.Name == "" || p.Plays(c.Holds) == nil)
}

// These scenarios probe whether an algorithm supports SDKs, and clusters of mixed releases.
var (
	withSDKs = &plan.Plan{SDKs: []plan.SDKs{{}}}
	upgraded = &plan.Plan{Versions: []plan.Version{{Release: model.Newest().Name}, {Release: "ziti-1.8.0"}}}
)

// reseed returns a copy of p with another seed and without expectations.
func reseed(p *plan.Plan, seed sim.Seed) *plan.Plan {
	q := *p
	q.Seed, q.Expect = seed, nil
	return &q
}

// sweepPlan returns the scenario of a seed under the sweep strategy, which injects one fault at one site (a point
// of the run at which a crash, loss or stale answer is possible). With a user's scenario, seed 1 uses its first
// site, seed 2 the second, and so on. Otherwise it generates a scenario and picks a random site.
func (c *Config) sweepPlan(seed sim.Seed, rng *sim.Stream) *plan.Plan {
	name := "sweep-" + seed.String()
	if c.Scenario != nil {
		index := uint64(seed - 1)
		site := c.sites[index%uint64(len(c.sites))]
		if index < uint64(len(c.sites)) {
			return site.Disturb(c.Scenario, c.Scenario.Seed, name)
		}
		return site.Disturb(c.Scenario, seed, name) // all disturbances were tried: start again, with another seed
	}
	p := c.fromScratch(seed, c.generatorConfig())
	running := c.algorithmsFor(p)
	a := running[rng.Below(uint64(len(running)))]
	sites, err := c.sitesOf(p, a)
	if err != nil || len(sites) == 0 {
		return p
	}
	return sites[rng.Below(uint64(len(sites)))].Disturb(p, seed, name)
}

// sitesOf runs p to list its fault injection sites. The run stops as soon as no more sites can follow.
func (c *Config) sitesOf(p *plan.Plan, a model.Algorithm) ([]survey.Site, error) {
	observer := survey.NewSurvey(p)
	_, err := c.runPlan(p, steering.With(play.Options{
		Algorithm: a, Events: c.Events, NoChecks: true, NoDigest: true, Lean: true,
		Observers: []sim.Observer[model.Msg]{observer},
	}, steering.Options{Enough: observer.Enough}))
	return observer.Sites(), err
}

// collectSites fills c.sites with the points of the scenario's run at which a fault can be injected. It takes the
// union over all algorithms of the campaign, in order of discovery.
func (c *Config) collectSites() error {
	seen := map[survey.Site]bool{}
	for _, a := range c.algorithmsFor(c.Scenario) {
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
		return fmt.Errorf("%s: the scenario has no point at which a sweep could inject a fault", c.Scenario.Name)
	}
	return nil
}

// loadBaseScenarios loads the built-in scenarios, including those of single bugs, for mutation. It skips those that
// some algorithm of the campaign cannot run, and large ones, which run slowly.
func (c *Config) loadBaseScenarios() error {
	for _, f := range slices.Concat(scenarios.Builtin(), scenarios.BugStories()) {
		p, err := plan.Parse(f.Name, f.Text)
		if err != nil {
			return err
		}
		if c.supports(p) && !isLarge(p) {
			c.baseScenarios = append(c.baseScenarios, p)
		}
	}
	if len(c.baseScenarios) == 0 {
		return fmt.Errorf("there is no built-in scenario that all of these algorithms support")
	}
	return nil
}

// isLarge reports whether a scenario has so many services that it runs slowly.
func isLarge(p *plan.Plan) bool {
	return slices.ContainsFunc(p.Services, func(s plan.Service) bool { return s.Count > 50 })
}
