package investigate

import (
	"gyre/internal/gosim/gotest/runner"
)

// A run of a generated test or of a rapid property is an input and a schedule. A smaller input needs another schedule,
// so each one that is tried gets a search of its own. The schedule is shrunk last.

// withSmallestInput returns t with the smallest input with which it finds a run that fails as r does, and that run. If
// the test has no input, or fails only with the one that the seed makes, it returns t and r.
func withSmallestInput(
	w *runner.Worker, t runner.Test, r *runner.FailedRun, outOfTime func() bool,
) (runner.Test, *runner.FailedRun) {
	s := &inputSearch{w: w, test: t, run: r, outOfTime: outOfTime, tried: map[runner.Input]bool{}}
	switch {
	case r.Saved && t.Input != runner.Input{}:
	case r.Outcome.Described().Input.Text != "":
		s.shrinkCalls()
	case r.Outcome.Described().IsOfRapid() && len(r.Outcome.Switches) > 0:
		s.shrinkRapid()
	}
	return s.test, s.run
}

// An inputSearch has the smallest input so far, with a run that fails.
type inputSearch struct {
	w         *runner.Worker
	test      runner.Test
	run       *runner.FailedRun
	outOfTime func() bool
	tried     map[runner.Input]bool
	seeds     uint64 // how many an input gets
}

// try searches the schedules of the test with an input, and adopts that if one fails in the same way.
func (s *inputSearch) try(input runner.Input) bool {
	if s.tried[input] || s.outOfTime() {
		return false
	}
	s.tried[input] = true
	t := s.test
	t.Input = input
	// Other failures end a process too. If they are the rule, they hide this one.
	const maxProcesses = 8
	for seed, processes := uint64(1), 0; seed <= s.seeds && processes < maxProcesses; seed++ {
		processes++
		passed, last := s.w.RunInOneProcess(t, seed, s.seeds+1-seed)
		seed += passed
		if !last.Failed {
			return false
		}
		schedule := t.SeededSchedule(seed)
		if !t.IsGenerated() { // That has had a process of its own already.
			last = s.w.Run(t, schedule)
		}
		if last.Symptom == s.run.Outcome.Symptom {
			s.adopt(t, &runner.FailedRun{Schedule: schedule, Outcome: last})
			return true
		}
	}
	return false
}

// tryAlone is try with a process for each seed. Code that initializes something on its first use has other scheduling
// points there, so that the seeds which fail in a shared process may pass alone.
func (s *inputSearch) tryAlone(input runner.Input) bool {
	const mostProcesses = 100
	t := s.test
	t.Input = input
	for seed := uint64(1); seed <= min(s.seeds, mostProcesses) && !s.outOfTime(); seed++ {
		schedule := t.SeededSchedule(seed)
		if o := s.w.Run(t, schedule); o.Symptom == s.run.Outcome.Symptom {
			s.adopt(t, &runner.FailedRun{Schedule: schedule, Outcome: o})
			return true
		}
	}
	return false
}

// adopt makes the input of t, with which r has failed, the smallest so far.
func (s *inputSearch) adopt(t runner.Test, r *runner.FailedRun) {
	s.test, s.run = t, r
	s.seeds = min(mostInputSeeds, leastInputSeeds+inputSeedsFactor*r.Schedule.Seed)
}

// The first input gets mostInputSeeds. Later ones get a multiple of what it has taken to find a failure.
const mostInputSeeds, leastInputSeeds, inputSeedsFactor = 1000, 25, 6

// shrinkCalls shrinks the program of a generated test, which itself proposes the simpler ones.
func (s *inputSearch) shrinkCalls() {
	s.seeds = mostInputSeeds
	whole := runner.Input{Calls: s.run.Outcome.Described().Input.Text}
	try := s.try
	shrunk := try(whole)
	if !shrunk {
		try = s.tryAlone
		shrunk = try(whole)
	}
	for shrunk {
		shrunk = false
		for _, smaller := range s.run.Outcome.Described().Input.Smaller {
			shrunk = shrunk || try(runner.Input{Calls: smaller})
		}
	}
}
