package baseline

import (
	"fmt"

	"gyre/internal/campaign/rate"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/campaign/judge"
	"gyre/sim"
)

// The drills are split into series, so that workers and shards can share them.
const drillSeries, drillsPerSeries = 20, 75

// briefDrills is the number of drills in a brief check. Later ones seldom catch a mistake that these have missed.
const briefDrills = 8 * drillsPerSeries

// repeatedSeries is the number of series of repeated drills, and briefRepeated that of those drills in a brief check.
const repeatedSeries, briefRepeated = 4, 2 * drillsPerSeries

// pairedSeries is the number of series of paired drills, which have each pair of a fault and a change.
const pairedSeries = 4

// isBrief reports whether a brief check runs the series that begins with the given drill.
func isBrief(first sim.Seed) bool {
	return first <= briefDrills || first >= drill.FirstRepeated && first < drill.FirstRepeated+briefRepeated ||
		first == drill.FirstFailover
}

// drillScenarios returns a Scenario for each series of drills. Its seeds are the drills, and its signs their failures.
func drillScenarios() (all []Scenario) {
	for _, kind := range []struct{ first, series sim.Seed }{
		{1, drillSeries}, {drill.FirstRepeated, repeatedSeries}, {drill.FirstFailover, 1}, {drill.FirstPaired, pairedSeries},
	} {
		for n := range kind.series {
			first := kind.first + n*drillsPerSeries
			p := drill.FromSeed(first).Plan
			all = append(all, Scenario{
				Name: fmt.Sprintf("drills-%04d", first), Hash: shortHash("drills " + Hash(p)), Plan: p, firstDrill: first,
			})
		}
	}
	return all
}

// runDrills runs a series of drills. If before is not nil, it dismisses the failures that are coincidences, and
// may end at the first other one that rises above it.
func (m Meter) runDrills(s Scenario, before *Entry) (sample *Sample, dismissed []string, err error) {
	sample = &Sample{Group: Group{Scenario: s.Name}}
	for n := range sim.Seed(drillsPerSeries) {
		d := drill.FromSeed(s.firstDrill + n)
		failure, _, err := judge.Drill(d, m.Algorithm, m.Run)
		if failure != nil && before != nil && err == nil && sample.Hits[failure.Name] == 0 {
			var why string
			if why, err = m.DismissDrill(d, failure.Name); why != "" {
				failure, dismissed = nil, append(dismissed, why)
			}
		}
		if err != nil {
			return nil, nil, err
		}
		if failure == nil {
			sample.Add(Example{d.Plan, d}, nil)
			continue
		}
		sample.Add(Example{d.Plan, d}, []string{failure.Name})
		if before != nil && !m.Complete && len(before.seedRises(sample)) > 0 {
			break
		}
	}
	return sample, dismissed, nil
}

// FreshDrills is the group of the drills that a search draws.
const FreshDrills = "fresh-drills"

// RiseOfDrill returns the rise for a fresh drill that has failed. Every drill has to pass, so one is enough.
func RiseOfDrill(d *drill.Drill, failure string) Rise {
	sample := Sample{Group: Group{Scenario: FreshDrills}}
	sample.Add(Example{d.Plan, d}, []string{failure})
	return sample.rise(failure, rate.Count{})
}
