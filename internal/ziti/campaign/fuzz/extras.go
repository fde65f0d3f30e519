package fuzz

import (
	"slices"

	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/campaign/judge"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A search of a release with fixes or of ziti-fixed that is limited by time does more with each seed than run its
// scenario. It also runs fresh drills, and short scenarios on small clusters, which find most bugs sooner. These never
// change what the seed's own scenario is, nor the rates that are compared with the baseline.

const (
	drillsPerSeed  = 4 // and a failover drill and a paired one
	shortPerSeed   = 9
	referenceEvery = 8 // of the short scenarios

	// Within a few minutes, the drills have met nearly all that they can. So a shard then gives them to fewer seeds.
	seedsWithDrills, laterDrillsEvery = 1500, 10
)

// hasExtras reports whether the campaign runs them.
func (c *Config) hasExtras() bool {
	return c.extras && c.isOpenSearch() && len(c.withExtras()) > 0 && c.guardsRelease() && c.hasDefaultGenerator()
}

// withExtras returns the algorithms of the campaign that run the extras: its release and ziti-fixed.
func (c *Config) withExtras() (all []model.Algorithm) {
	for _, name := range []string{c.release().Name, model.Fixed().Name} {
		if a, ok := c.algorithm(name); ok {
			all = append(all, a)
		}
	}
	return all
}

// pastCommonBugs returns a release with the fixes of S03, S11 and S33. Those three cause most violations of
// a search. They hide what would have followed them, and attributing them takes a quarter of its time.
func pastCommonBugs(release model.Algorithm) model.Algorithm {
	a, err := release.Variant(model.SwitchesOf(model.Suspect(3), model.Suspect(11), model.Suspect(33)))
	sim.Assert(err == nil, "%s lacks one of the common fixes", release.Name)
	return a
}

// A failedDrill is the journal's record of a fresh drill whose failure counts.
type failedDrill struct {
	Seed    sim.Seed `json:"seed"`
	Failure string   `json:"failure"`
	IsFixed bool     `json:"fixed,omitempty"` // it has run ziti-fixed, and not the release
}

// shortScenarios returns the short scenarios of a seed.
func shortScenarios(seed sim.Seed) (all []*plan.Plan) {
	rng := seed.Stream("short")
	for i := range shortPerSeed {
		config := generate.Config{Controllers: 4, Routers: 3, Services: 10, SDKs: true, OneRelease: true}
		if i < shortPerSeed/3 { // Many bugs need only one controller, which costs a third.
			config.Controllers = 1
		}
		all = append(all, withOldClients(generate.Plan(sim.Seed(rng.Next()>>1), config)))
	}
	return all
}

// runExtras adds the extras of a seed to its result.
func (c *Config) runExtras(r *seedResult) error {
	short := shortScenarios(r.seed)
	for _, a := range c.withExtras() {
		if err := c.runDrills(r, a); err != nil {
			return err
		}
		for i, p := range short {
			// Not all are past the common bugs, since the fix of S03 hides the bugs that follow an operator's delete.
			with := a
			if i%3 == 2 && a.Name != model.Fixed().Name {
				with = pastCommonBugs(a)
			}
			if err := c.runShort(r, with, p); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *Config) runDrills(r *seedResult, a model.Algorithm) error {
	rng := r.seed.Stream("extras")
	isLate := uint64(r.seed-c.First)/uint64(max(1, c.Shards)) >= seedsWithDrills
	if isLate && !rng.Chance(1, laterDrillsEvery) {
		return nil
	}
	drills := make([]sim.Seed, drillsPerSeed)
	for i := range drills {
		drills[i] = drill.Fresh(&rng)
	}
	drills = append(drills, drill.FreshFailover(new(r.seed.Stream("failover"))),
		drill.FreshPaired(new(r.seed.Stream("paired"))))
	isFixed := a.Name == model.Fixed().Name
	for _, seed := range drills {
		d := drill.FromSeed(seed)
		failure, _, err := judge.Drill(d, a, c.runPlan)
		if err != nil {
			return err
		}
		r.drills++
		if failure != nil {
			r.failedDrills = append(r.failedDrills, failedDrill{d.Seed, failure.Name, isFixed})
		}
	}
	return nil
}

func (c *Config) runShort(r *seedResult, a model.Algorithm, p *plan.Plan) error {
	reference, ok := c.algorithm("reference")
	if ok && p.Seed%referenceEvery == 0 && !c.skips(reference, p) && a.Name != model.Fixed().Name {
		a = reference
	}
	run, err := c.runAlgorithm(p, a, p.Seed)
	release, isVariant := c.release(), a.Name == pastCommonBugs(c.release()).Name
	hasNew := func(run *algorithmRun) bool { return slices.ContainsFunc(run.violations, isUndocumented) }
	if err == nil && isVariant && slices.ContainsFunc(withFurther(run), hasNew) {
		// The campaign is about the release, and not about proposed fixes, so the release has to show it too.
		asNamed, _ := c.algorithm(release.Name)
		run, err = c.runAlgorithm(p, asNamed, p.Seed)
	}
	if err != nil {
		return err
	}
	for _, each := range withFurther(run) {
		for i := range each.violations {
			if v := &each.violations[i]; isVariant && v.Algorithm == a.Name {
				v.Algorithm = release.Name
			}
		}
	}
	r.addExtra("short", run)
	return nil
}

// addExtra adds the run of a scenario of the given kind.
func (r *seedResult) addExtra(kind string, run *algorithmRun) {
	for _, each := range withFurther(run) {
		for i := range each.violations {
			each.violations[i].Extra, each.violations[i].Run = kind, len(r.extras)+1
		}
	}
	r.extras = append(r.extras, run)
}

func isUndocumented(v attribution.Violation) bool { return !v.IsDocumented() }

// observeDrills makes a rise of each way in which fresh drills have failed. The merge of shards has their tests
// already.
func (s *subject) observeDrills(record *seedRecord) {
	for _, failed := range record.FailedDrills {
		rise := baseline.RiseOfDrill(drill.FromSeed(failed.Seed), failed.Failure)
		switch w := s.watch; {
		case s.isMerge:
		case failed.IsFixed:
			w.risesOfFixed = s.addDrill(w.risesOfFixed, rise, model.Fixed())
		default:
			w.rises = s.addDrill(w.rises, rise, s.config.release())
		}
	}
}
