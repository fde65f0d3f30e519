package gotest

import (
	"slices"
	"time"

	"gyre/internal/gosim/overlay"
)

// A timeShare counts the seeds and the time that a test has had. The search uses it to share time fairly.
type timeShare struct {
	ready     bool          // the test has completed its default schedule, and can get seeds
	assigned  uint64        // the number of seeds that were handed to workers
	completed uint64        // the number of seeds that have been run
	running   int           // the number of workers that run the test now
	took      time.Duration // the time that all workers have spent on it
}

// nextSeeds picks the test that has the fewest workers and has used the least time, and assigns it a batch of n
// consecutive seeds. A batch should take about half a second, and grows at most eightfold over the seeds completed so
// far. The test is nil when no seeds or no time are left. s.For limits the time and s.Count the seeds per test; 0 means
// no limit.
func (s *search) nextSeeds() (t *testState, from, n uint64) {
	const batchTime, firstBatch, maxGrowth = 500 * time.Millisecond, 25, 8
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.For > 0 && time.Now().After(s.deadline()) {
		return nil, 0, 0
	}
	for _, candidate := range s.tests {
		// Skip tests that have failed or were skipped, have not finished their first run, or have had all their seeds.
		if candidate.closed.Load() || !candidate.ready || s.Count > 0 && candidate.assigned == s.Count {
			continue
		}
		if candidate.current().RealTime && s.RealTimeFor > 0 && candidate.assigned > 0 && candidate.took > s.RealTimeFor {
			continue
		}
		if t == nil || candidate.running < t.running || candidate.running == t.running && candidate.took < t.took {
			t = candidate
		}
	}
	if t == nil {
		return nil, 0, 0
	}
	n = 1
	switch {
	case !t.canBatch():
	case t.completed == 0 && s.For == 0:
		n = firstBatch
	case t.completed == 0:
		n = min(max(uint64(batchTime/max(t.took, 1)), minBatch), firstBatch)
	default:
		perSeed := max(t.took/time.Duration(t.completed), 1)
		n = min(max(uint64(batchTime/perSeed), 1), maxGrowth*t.completed, overlay.RunsMax)
	}
	if s.Count > 0 {
		n = min(n, s.Count-t.assigned)
	}
	from = s.First + t.assigned
	t.assigned += n
	t.running++
	return t, from, n
}

// shareDeadline returns the time until which one test may occupy a worker, if that many tests still need one. It
// returns the zero time if the search has no time limit.
func (s *search) shareDeadline(tests int) time.Time {
	const part = 4 // most tests need far less than an equal share, so one may have a quarter
	if s.For == 0 {
		return time.Time{}
	}
	left := time.Until(s.deadline())
	return time.Now().Add(min(left, max(s.For/part, left/time.Duration(tests)*time.Duration(s.Workers))))
}

// moveToRealTime replaces a test by its real-time version, which starts again from the first seed. Only the first
// call for a test has an effect.
func (s *search) moveToRealTime(t *testState, realTimeTest Test) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if t.moved.Load() == nil {
		t.moved.Store(&realTimeTest)
		t.assigned, t.completed = 0, 0
		s.restarted.Store(true)
	}
}

// recordUsage adds the seeds and the time of a finished job to its test. Seeds from before a move to real time do
// not count.
func (s *search) recordUsage(r *jobResult) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r.state.running--
	if r.test.RealTime == r.state.current().RealTime {
		r.state.completed += r.seeds
	}
	r.state.took += r.took
}

// minSeeds returns the number of seeds that every remaining test has completed, leaving out tests that failed, were
// skipped or have not finished their first run. Tests in real time get fewer seeds, so they count only if there are no
// others.
func (s *search) minSeeds() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	var simulated, all []uint64
	for _, t := range s.tests {
		if t.ready && !t.closed.Load() {
			all = append(all, t.completed)
			if !t.current().RealTime {
				simulated = append(simulated, t.completed)
			}
		}
	}
	switch {
	case len(simulated) > 0:
		return slices.Min(simulated)
	case len(all) > 0:
		return slices.Min(all)
	}
	return 0
}
