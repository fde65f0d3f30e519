package investigate

import (
	"gyre/internal/gosim/gotest/runner"
)

// A run of a generated test or of a rapid property is an input and a schedule. A smaller input needs another schedule,
// so each one that is tried gets a search of its own. The schedule is shrunk last.

// withSmallestInput returns t with the smallest input with which it finds a run that fails as r does, and that run. If
// the test has no input, or fails only with the one that the seed makes, it returns t and r.
func (s shrinker) withSmallestInput(t runner.Test, r *runner.FailedRun) (runner.Test, *runner.FailedRun) {
	search := &inputSearch{shrinker: s, test: t, run: r, tried: map[runner.Input]bool{}}
	switch {
	case r.Saved && t.Input != runner.Input{}:
	case r.Outcome.Described().Input.Text != "":
		search.shrinkCalls()
	case r.Outcome.Described().IsOfRapid() && len(r.Outcome.Switches) > 0:
		search.shrinkRapid()
	}
	return search.test, search.run
}

// An inputSearch has the smallest input so far, with a run that fails.
type inputSearch struct {
	shrinker
	test  runner.Test
	run   *runner.FailedRun
	tried map[runner.Input]bool
	seeds uint64 // how many an input gets
}

// try searches the schedules of the test with an input, and adopts that if one fails in the same way.
func (s *inputSearch) try(input runner.Input) bool {
	if s.tried[input] || s.outOfTime() {
		return false
	}
	s.tried[input] = true
	// Other failures end a process too. If they are the rule, they hide this one.
	const maxProcesses = 8
	return s.adoptIfFound(input, seedSearch{batch: s.seeds, processes: maxProcesses})
}

// tryAlone is try with a process for each seed. Code that initializes something on its first use has other scheduling
// points there, so that the seeds which fail in a shared process may pass alone.
func (s *inputSearch) tryAlone(input runner.Input) bool {
	const mostProcesses = 100
	return s.adoptIfFound(input, seedSearch{processes: mostProcesses})
}

// adoptIfFound makes an input the smallest so far, if a search within the limits of q finds the failure with it.
func (s *inputSearch) adoptIfFound(input runner.Input, q seedSearch) bool {
	q.test, q.symptom, q.from, q.seeds = s.test, s.run.Outcome.Symptom, 1, s.seeds
	q.test.Input = input
	found := s.findAgain(q)
	if found != nil {
		s.test, s.run = q.test, found
		s.seeds = min(mostInputSeeds, leastInputSeeds+inputSeedsFactor*found.Schedule.Seed)
	}
	return found != nil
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
