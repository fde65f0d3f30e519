package baseline

import (
	"context"
	"errors"
	"maps"
	"slices"

	"gyre/internal/ziti/campaign/compare"
	"gyre/model"
	"gyre/scenarios/plan"
)

// This file checks the fixed scenarios for which a baseline has no comparable counts, because Gyre has changed since it
// was recorded. It does not have to know what has changed.

// CheckUnedited is Check for such a scenario. It takes the counts from the unedited model, and returns them if it has
// needed them. unedited is nil if there is no such model besides the present one. old is the entry that the baseline
// has all the same, or nil.
func (m Meter) CheckUnedited(
	ctx context.Context, s Scenario, old *Entry, unedited compare.Side,
) (c Check, measured *Entry, err error) {
	switch {
	case s.IsDrills(): // They have limits of their own.
		if old == nil {
			old = &Entry{Seeds: Tally{Runs: drillsPerSeries}}
		}
		c, err = m.Check(s, old)
		return c, nil, err
	case unedited == nil:
		c, err = m.checkFixedBugs(s, old)
		return c, nil, err
	}
	read := readerOf(ctx, unedited)
	runs, isWorse, err := m.mayBeWorse(s, read)
	if !isWorse {
		return Check{Runs: runs}, nil, err
	}
	e, err := record(s, read)
	if err != nil {
		return c, nil, err
	}
	c, err = m.Check(s, &e)
	c.Fallen = nil // These counts are not stored, so they cannot hide a relapse.
	return c, &e, err
}

// readerOf returns the reader of another model.
func readerOf(ctx context.Context, side compare.Side) reader {
	return func(runs int, nth func(int) *plan.Plan, _ bool) (all []reading, err error) {
		var cases []compare.Case
		for n := range runs {
			p := nth(n)
			c := compare.NewCase(p.Name, compare.Fixed, p)
			c.Events, c.Bare = RunEvents, true
			cases = append(cases, c)
		}
		observed, err := side(ctx, cases)
		for _, o := range observed {
			if o.Skipped != "" {
				return nil, errors.New(o.Skipped)
			}
			all = append(all, reading{slices.Sorted(maps.Keys(o.Failures)), o.Costs, o.Events})
		}
		return all, err
	}
}

// worthRecording is the p-value below which a difference between two small samples is examined. It is lax, since a
// false suspicion only costs time.
const worthRecording = 0.25

// mayBeWorse makes the first runs of a check on both models, and reports whether the present one seems to have some
// sign more often. Most edits leave most scenarios alone, so this saves recording those.
func (m Meter) mayBeWorse(s Scenario, unedited reader) (runs int, isWorse bool, err error) {
	seeds, varied, err := sampleSizes(s, unedited)
	if seeds == 0 {
		return 0, false, err
	}
	seeds, varied = m.firstRuns(s.Name, seeds, varied)
	for _, g := range []struct {
		runs    int
		nth     func(int) *plan.Plan
		isSeeds bool
	}{{seeds, s.seeded, true}, {varied, s.variation, false}} {
		old, oldErr := unedited(g.runs, g.nth, g.isSeeds)
		present, err := m.read(g.runs, g.nth, g.isSeeds)
		if err := errors.Join(oldErr, err); err != nil {
			return runs, false, err
		}
		var usual map[string]int
		if g.isSeeds {
			usual = usualCosts(old)
		}
		before, now := tallyOf(old, usual), tallyOf(present, usual)
		for sign := range now.Hits {
			isUnheardOf := g.isSeeds && IsViolation(sign) && before.Hits[sign] == 0
			if isUnheardOf || now.count(sign).PValue(before.count(sign)) < worthRecording {
				return runs, true, nil
			}
		}
		runs += g.runs
	}
	return runs, false, nil
}

// checkFixedBugs returns the rises above an old entry that no change of Gyre explains: a bug that the release has
// fixed is back in its own scenario, where the entry never had it. Other seeds than the scenario's own may meet other
// bugs, so that one has to fail too.
func (m Meter) checkFixedBugs(s Scenario, old *Entry) (c Check, err error) {
	var properties []string
	for _, bug := range catalogue() {
		if bug.Scenario == s.Name && !s.Saved && isFixedIn(bug, m.Algorithm.Release) {
			properties = append(properties, bug.Property)
		}
	}
	if properties == nil || old == nil || old.Seeds.Runs == 0 {
		return c, nil
	}
	own, err := m.run(s.seeded(0), false)
	if err != nil {
		return c, err
	}
	properties = slices.DeleteFunc(properties, func(property string) bool { return !own.Breaks(property) })
	if len(properties) == 0 {
		return Check{Runs: 1}, nil
	}
	seeds := Sample{Group: Group{Scenario: s.Name}}
	runs, _ := m.firstRuns(s.Name, old.Seeds.Runs, 0)
	m.Complete = true // The rise of another sign must not end the sample.
	err = m.sample(&seeds, old.Seeds, runs, s.seeded, nil)
	c.Runs, c.Rises = seeds.Runs, slices.DeleteFunc(seeds.Rises(old.Seeds), func(r Rise) bool {
		return r.Before.Hits > 0 || !slices.Contains(properties, r.Sign)
	})
	return c, err
}

func isFixedIn(bug model.BugInfo, release model.Release) bool {
	return bug.HasSwitch(release) && !bug.Cure && !slices.Contains(bug.Inherent, release)
}
