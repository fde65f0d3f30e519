package search

import (
	"slices"

	"gyre/internal/campaign/rate"
	"gyre/internal/gosim/gotest/diagnose"
)

// The seeds of a search are also a sample of how often each failure occurs. This file keeps that sample, so that a
// comparison with the base need not run them again.

// maxSampledSeeds limits the sample to the first seeds of a test.
const maxSampledSeeds = 5000

// failedSeeds has the names of the symptoms that each failed seed has shown.
type failedSeeds map[uint64][]string

// add records the outcome of a seed, if it has failed.
func (f *failedSeeds) add(seed uint64, o *diagnose.Outcome) {
	var names []string
	for _, s := range o.Symptoms {
		names = append(names, s.Name)
	}
	f.set(seed, names)
}

func (f *failedSeeds) set(seed uint64, symptoms []string) {
	if len(symptoms) == 0 {
		return
	}
	if *f == nil {
		*f = failedSeeds{}
	}
	(*f)[seed] = symptoms
}

// recordFailedSeeds adds the failed seeds of a job to the sample of its test. The caller holds s.mu.
func (s *Search) recordFailedSeeds(t *State, r *jobResult) {
	first, _ := s.seedsOf(t)
	for seed, symptoms := range r.failedSeeds {
		if seed-first < maxSampledSeeds {
			t.failedSeeds.set(seed, symptoms)
		}
	}
}

// SampledSeeds returns the seeds of t whose failures are recorded. No job may be running.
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
			if slices.Contains(t.failedSeeds[seed], symptom) {
				c.Hits++
			}
		}
	}
	return c
}
