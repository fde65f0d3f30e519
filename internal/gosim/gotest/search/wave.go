package search

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/schedule"
)

// A search without a time limit must be the same with any number of workers and under any load. So it takes jobs from
// the queue in waves. No job sees what another of its wave has found, and their results are merged in the order of the
// plan.

// waveDepth is the most jobs that one test gets in a wave, if the user has named the seeds.
const waveDepth = 64

// nextWave returns the round with the next jobs of all tests.
func (s *Search) nextWave(ctx context.Context) Round {
	jobs := s.planWave()
	copies := make([]*State, len(jobs))
	for i, job := range jobs {
		copies[i] = job.test.copyForJob()
	}
	return Round{Count: uint64(len(jobs)), Run: func(n uint64) Step {
		job, t, own := jobs[n], jobs[n].test, copies[n]
		r := &jobResult{kind: job.kind, test: own.Test}
		if !t.closed.Load() && t.Current().RealTime == own.RealTime { // Otherwise an earlier job has made this one futile.
			job.test = own
			r = s.runOnWorker(ctx, t, job)
		}
		if r.rest != nil {
			r.rest.test = t
		}
		return s.resultOf(t, r, func() {
			t.learnFrom(own)
			s.recordUsage(jobs[n], r)
		})
	}}
}

// planWave assigns the jobs of a wave. Under a budget each entry has at most one, because the next depends on its cost.
// It must be close to the head of its package's queue, which doubles its steps and is then far behind.
func (s *Search) planWave() (jobs []seedJob) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.listed {
		s.of(p).sortNewHints()
	}
	depth, heads := waveDepth, map[*build.Package]float64{}
	if s.Budget > 0 {
		depth = 1
	}
	isDue := func(t *State) bool {
		if s.Budget == 0 || s.stage == hintStage || t.Current().RealTime {
			return true
		}
		if _, ok := heads[t.Package]; !ok {
			heads[t.Package] = s.rank(t)
		}
		return s.rank(t) <= 2*heads[t.Package]
	}
	for range depth {
		for _, t := range s.queue() {
			switch {
			case t.leftovers == leftoverProbing: // The probe decides how the later seeds are run.
			case !s.hasWork(t) || !isDue(t):
			case t.Unaffected:
				s.forgoJob(t)
			default:
				jobs = append(jobs, s.assignJob(t))
			}
		}
	}
	return jobs
}

// sortNewHints sorts the hints that the last wave has brought, which have come in the order in which their failures
// were shrunk.
func (p *packageState) sortNewHints() {
	slices.SortFunc(p.hints[p.sortedHints:], func(a, b schedule.Hint) int {
		return strings.Compare(fmt.Sprint(a), fmt.Sprint(b))
	})
	p.sortedHints = len(p.hints)
}

// copyForJob returns what a job needs to know of t, as it is now. No job of t may be running.
func (t *State) copyForJob() *State {
	own := &State{Test: t.Current(), quick: t.quick, usage: t.usage}
	own.learnFrom(t)
	return own
}

// learnFrom adds to t what the jobs of other, which stands for the same test, have noted there.
func (t *State) learnFrom(other *State) {
	t.isolated.Store(t.isolated.Load() || other.isolated.Load())
	t.firstRunDiffers.Store(t.firstRunDiffers.Load() || other.firstRunDiffers.Load())
	for seen := range other.sightings.Range {
		t.sightings.Store(seen, true)
	}
}
