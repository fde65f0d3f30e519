package baseline

import (
	"maps"
	"slices"
	"sync"

	"gyre/internal/ziti/trial"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// The sizes of the samples. They follow from the events of a scenario's first run, so that no scenario takes much more
// time than the others, and so that they are the same on every machine.
const (
	maxSeeds, minSeeds = 128, 16
	seedEvents         = 500_000 // for all seeds of a scenario, unless minSeeds take more
	variations         = 64
	variedEvents       = 8_000   // a scenario with more events is not varied
	largeEvents        = 100_000 // one with more is not run

	// RunEvents is the limit of each run. A regression may turn every scenario into a storm.
	RunEvents = 300_000
)

// A Meter runs fixed scenarios with one algorithm. It is safe for concurrent use if Run is.
type Meter struct {
	Algorithm model.Algorithm
	Run       trial.RunFunc
	Depth     Depth
	// Complete makes a check go on after its first rise, which the base of a change may excuse.
	Complete bool
}

// A Depth says how many runs of the fixed scenarios a check makes.
type Depth int

// The depths.
const (
	Full Depth = iota
	// Brief has only the first drills, and begins each other scenario with a quarter of the runs. A mistake tends to
	// show in most seeds of some scenario, so many scenarios with few seeds each catch the most in a short time.
	Brief
	None
)

// Includes reports whether a check of this depth runs the scenario.
func (d Depth) Includes(s Scenario) bool {
	return d == Full || d == Brief && isBrief(s.firstDrill)
}

func (m Meter) run(p *plan.Plan, measure bool) (*play.Outcome, error) {
	return m.Run(p, steering.With(play.Options{
		Algorithm: m.Algorithm, Events: RunEvents, Measure: measure,
		NoDigest: true, Lean: true, Hush: true, // shortcuts that make the run faster
	}, steering.Options{NoComparison: true}))
}

// Record counts the signs of a scenario.
func (m Meter) Record(s Scenario) (Entry, error) {
	if s.firstDrill != 0 {
		e := Entry{Name: s.Name, Hash: s.Hash}
		sample, _, err := m.runDrills(s, nil)
		if err == nil {
			e.Seeds = sample.Tally
		}
		return e, err
	}
	return record(s, m.read)
}

// A reader makes the first runs of a group on some model. Only with measure do the readings have to have costs.
type reader func(runs int, nth func(int) *plan.Plan, measure bool) ([]reading, error)

// read is the reader of the present model.
func (m Meter) read(runs int, nth func(int) *plan.Plan, measure bool) (all []reading, err error) {
	for n := range runs {
		o, err := m.run(nth(n), measure)
		if err != nil {
			return nil, err
		}
		all = append(all, readingOf(o))
	}
	return all, nil
}

// sampleSizes returns how many seeds and variations of a scenario are recorded.
func sampleSizes(s Scenario, read reader) (seeds, varied int, err error) {
	first, err := read(1, s.seeded, true)
	if err != nil || first[0].events > largeEvents {
		return 0, 0, err
	}
	seeds = maxSeeds
	for seeds > minSeeds && uint64(seeds)*first[0].events > seedEvents {
		seeds /= 2
	}
	if first[0].events > variedEvents {
		return seeds, 0, nil
	}
	return seeds, variations, nil
}

// record counts the signs of a scenario that is no drill.
func record(s Scenario, read reader) (Entry, error) {
	e := Entry{Name: s.Name, Hash: s.Hash}
	seeds, varied, err := sampleSizes(s, read)
	if seeds == 0 {
		return e, err
	}
	if e.Seeds, e.Usual, err = recordGroup(read, seeds, s.seeded); err != nil {
		return e, err
	}
	readings, err := read(varied, s.variation, false)
	e.Variations = tallyOf(readings, nil)
	for n, r := range readings {
		if len(r.failures) > 0 {
			e.failedVariations = append(e.failedVariations, n)
		}
	}
	if err == nil && s.shifted(0) != nil {
		e.Shifted, e.ShiftedUsual, err = recordGroup(read, shiftedRuns, s.shifted)
	}
	return e, err
}

// recordGroup makes runs, and returns their signs and their usual costs.
func recordGroup(read reader, runs int, nth func(int) *plan.Plan) (Tally, map[string]int, error) {
	readings, err := read(runs, nth, true)
	usual := usualCosts(readings)
	return tallyOf(readings, usual), usual, err
}

var catalogue = sync.OnceValue(model.Catalogue)

// A Check is the comparison of one fixed scenario with its entry.
type Check struct {
	Runs   int
	Rises  []Rise
	Fallen []string // the properties that are violated clearly less often, so that the entry would hide their return
	// Dismissed describes the differences that are no rise and no fall, because shifted runs do not have them.
	Dismissed []string
}

// Check repeats runs of the entry e, and compares their signs with the recorded ones. On the model that was recorded
// they are the same runs, so that a false alarm takes a change of the model.
func (m Meter) Check(s Scenario, e *Entry) (c Check, err error) {
	if s.firstDrill != 0 {
		sample, dismissed, err := m.runDrills(s, e)
		if err == nil {
			c.Runs, c.Rises, c.Dismissed = sample.Runs, e.seedRises(sample), dismissed
		}
		return c, err
	}
	if c, err = m.compare(s, e); err == nil {
		err = m.dismiss(&c, s, e)
	}
	if err == nil && !m.Complete && c.Rises == nil && c.Dismissed != nil {
		m.Complete = true // The sample may have ended at a rise that is now dismissed.
		return m.Check(s, e)
	}
	return c, err
}

// dismiss takes the coincidences out of the rises and the falls of c. If one rise is a regression, all of them stay,
// since the others are likely its effects.
func (m Meter) dismiss(c *Check, s Scenario, e *Entry) error {
	for _, r := range c.Rises {
		why, err := m.Dismiss(r, s, e)
		if why == "" {
			c.Dismissed = nil
			return err
		}
		c.Dismissed = append(c.Dismissed, why)
	}
	fallen := c.Fallen
	c.Rises, c.Fallen = nil, nil
	for _, sign := range fallen {
		switch why, err := m.dismissFall(sign, s, e); {
		case err != nil:
			return err
		case why == "":
			c.Fallen = append(c.Fallen, sign)
		default:
			c.Dismissed = append(c.Dismissed, why)
		}
	}
	return nil
}

// firstRuns returns with how many of the recorded seeds and variations of a scenario a check begins.
func (m Meter) firstRuns(scenario string, seeds, varied int) (int, int) {
	switch {
	case m.Depth == Brief:
		return max(seeds/16, 2), varied / 32
	case slices.ContainsFunc(catalogue(), func(b model.BugInfo) bool { return b.Scenario == scenario }):
		return max(seeds/4, minSeeds), varied / 8 // however long that takes
	}
	return seeds / 4, varied / 8
}

// compare is Check without shifted runs, for a scenario that is no drill.
func (m Meter) compare(s Scenario, e *Entry) (c Check, err error) {
	seeds := Sample{Group: Group{Scenario: e.Name}}
	runs, variedRuns := m.firstRuns(e.Name, e.Seeds.Runs, e.Variations.Runs)
	if err := m.sample(&seeds, e.Seeds, runs, s.seeded, e.Usual); err != nil {
		return c, err
	}
	c.Rises = e.seedRises(&seeds)
	for _, sign := range e.Seeds.compared(slices.Sorted(maps.Keys(e.Seeds.Hits))) {
		if IsViolation(sign) && hasRisen(seeds.count(sign).Misses(), e.Seeds.count(sign).Misses()) {
			c.Fallen = append(c.Fallen, sign)
		}
	}
	varied := Sample{Group: Group{Scenario: e.Name, Varied: true}}
	err = m.sample(&varied, e.Variations, variedRuns, s.variation, nil)
	c.Runs, c.Rises = seeds.Runs+varied.Runs, append(c.Rises, varied.Rises(e.Variations)...)
	return c, err
}

// sample adds the given number of runs to s. It then doubles that number, up to the size of the recorded sample, while
// the rate of a sign may have risen and none clearly has.
func (m Meter) sample(s *Sample, before Tally, runs int, nth func(int) *plan.Plan, usual map[string]int) error {
	for runs = max(runs, 1); s.Runs < before.Runs; runs *= 2 {
		for s.Runs < min(runs, before.Runs) {
			p := nth(s.Runs)
			o, err := m.run(p, usual != nil)
			if err != nil {
				return err
			}
			s.Add(Example{Plan: p}, SignsOf(o, usual))
		}
		mayHaveRisen := func(sign string) bool { return s.count(sign).PValue(before.count(sign)) < suspicion }
		if !slices.ContainsFunc(s.signs(), mayHaveRisen) || !m.Complete && len(s.Rises(before)) > 0 {
			break
		}
	}
	return nil
}
