package investigate

import (
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
)

// With fewer tests, a smaller input or fewer preemptions, the schedule of a failure means something else. So shrinking
// often has to search for the symptom anew. This file has that search.

// A shrinker makes the runs that shrink a failure.
type shrinker struct {
	w         *runner.Worker
	outOfTime func() bool
}

// A seedSearch says where findAgain looks for a symptom. A limit of 0 is none.
type seedSearch struct {
	test    runner.Test
	symptom string
	args    []string // for the test binary

	from, seeds uint64
	// schedule returns the schedule for a seed. If it is nil, that is the seed's own.
	schedule func(seed uint64) overlay.RunConfig
	// mustReplay means that the seed does not describe the schedule, so its switches must reproduce the failure.
	mustReplay bool

	// If batch is not 0, so many seeds share a process, except for the first alone. A failure there counts only if its
	// seed has the symptom by itself.
	batch, alone uint64

	processes int    // the limit on the processes, without those that confirm a failure
	steps     uint64 // the limit on the cost; if both are set, both must be reached
}

// findAgain returns the first run of a search that has its symptom, or nil.
func (s shrinker) findAgain(q seedSearch) *runner.FailedRun {
	end, lastStep := q.from+q.seeds, s.w.Steps+q.steps
	isUnlimited := q.processes == 0 && q.steps == 0
	for seed, processes := q.from, 0; seed != end && !s.outOfTime(); processes++ {
		if !isUnlimited && processes >= q.processes && s.w.Steps >= lastStep {
			break
		}
		if q.batch > 0 && seed-q.from >= q.alone {
			passed, last := s.w.RunInOneProcess(q.test, seed, min(q.batch, end-seed))
			seed += passed
			switch {
			case last.OutOfTime:
				return nil
			case !last.Failed:
				continue
			case q.test.IsGenerated() && last.Symptom == q.symptom: // That seed has had a process of its own already.
				return &runner.FailedRun{Schedule: q.test.SeededSchedule(seed), Outcome: last}
			}
		}
		config := q.test.SeededSchedule(seed)
		if q.schedule != nil {
			config = q.schedule(seed)
		}
		if found := s.runFor(q, config); found != nil {
			return found
		}
		seed++
	}
	return nil
}

// runFor runs the test of q under one schedule, and returns the run if it has the symptom.
func (s shrinker) runFor(q seedSearch, config overlay.RunConfig) *runner.FailedRun {
	o := s.w.Run(q.test, config, q.args...)
	switch {
	case o.Symptom != q.symptom:
		return nil
	case q.mustReplay && !config.Replay:
		modes := config.Modes &^ overlay.MostlyFIFO
		return s.runFor(q, overlay.RunConfig{Seed: config.Seed, Modes: modes, Replay: true, Switches: o.Switches})
	}
	return &runner.FailedRun{Schedule: config, Outcome: o}
}

// seedsAfter returns the search in t, which is less than the test that has failed in r, among the seeds that follow.
// They inject delays only if r has, since a race condition must not turn into a timing assumption.
func seedsAfter(t runner.Test, r *runner.FailedRun, seeds uint64) seedSearch {
	return seedSearch{
		test: t, symptom: r.Outcome.Symptom, from: r.Schedule.Seed + 1, seeds: seeds,
		schedule: func(seed uint64) overlay.RunConfig {
			config := t.SeededSchedule(seed)
			if !runner.InjectsDelays(r.Schedule) {
				config.Modes &^= runner.DelayModes
			}
			return config
		},
	}
}
