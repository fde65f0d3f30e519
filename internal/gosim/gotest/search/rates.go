package search

import (
	"maps"
	"slices"

	"gyre/internal/campaign/rate"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
)

// The seeds of a search are also a sample of how often each failure occurs. This file keeps that sample, so that a
// comparison with the base or with an accepted bug need not run them again.

// maxSampledSeeds limits the sample to the first seeds of a test.
const maxSampledSeeds = 5000

// maxKeptSwitches limits the memory that the switches of the sample take.
const maxKeptSwitches = 256

// failedSeeds has what each failed seed has shown.
type failedSeeds map[uint64]failedSeed

type failedSeed struct {
	symptoms []string         // their names
	switches []overlay.Switch // nil if there were too many, or if the seed has shared its process
}

// add records the outcome of a seed, if it has failed.
func (f *failedSeeds) add(seed uint64, o *diagnose.Outcome) {
	var failed failedSeed
	for _, s := range o.Symptoms {
		failed.symptoms = append(failed.symptoms, s.Name)
	}
	if len(o.Switches) <= maxKeptSwitches {
		failed.switches = o.Switches
	}
	f.set(seed, failed)
}

func (f *failedSeeds) set(seed uint64, failed failedSeed) {
	if len(failed.symptoms) == 0 {
		return
	}
	if *f == nil {
		*f = failedSeeds{}
	}
	(*f)[seed] = failed
}

// recordFailedSeeds adds the failed seeds of a job to the sample of its test. The caller holds s.mu.
func (s *Search) recordFailedSeeds(t *State, r *jobResult) {
	first, _ := s.seedsOf(t)
	for seed, failed := range r.failedSeeds {
		if seed-first >= maxSampledSeeds {
			failed.switches = nil
		}
		t.failedSeeds.set(seed, failed)
	}
}

// SampledSeeds returns the seeds of t that rates are measured on. No job may be running.
func (s *Search) SampledSeeds(t *State) (first, count uint64) {
	first, _ = s.seedsOf(t)
	return first, min(t.SeedsRun(), maxSampledSeeds)
}

// RateOf returns how many of the SampledSeeds for which counts returns true have shown a symptom.
func (s *Search) RateOf(t *State, symptom string, counts func(seed uint64) bool) (c rate.Count) {
	first, count := s.SampledSeeds(t)
	for n := range count {
		if seed := first + n; counts(seed) {
			c.Runs++
			if slices.Contains(t.failedSeeds[seed].symptoms, symptom) {
				c.Hits++
			}
		}
	}
	return c
}

// SeedsThatShow returns a run for each seed that has shown a symptom, sampled or not, in the order of the seeds. Its
// outcome has only the switches, if those have been kept.
func (t *State) SeedsThatShow(symptom string) (runs []*runner.FailedRun) {
	for _, seed := range slices.Sorted(maps.Keys(t.failedSeeds)) {
		if failed := t.failedSeeds[seed]; slices.Contains(failed.symptoms, symptom) {
			r := &runner.FailedRun{Schedule: t.Current().SeededSchedule(seed)}
			r.Outcome.Switches = failed.switches
			runs = append(runs, r)
		}
	}
	return runs
}
