package why

import (
	"slices"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
)

// This file finds races between goroutines that are both runnable. It starts from any passing run, and moves that and
// the failing run towards each other, until they differ only in the order of two neighbouring steps.

// searchSwitches looks for the races that the switches of the failing schedule win. The last switch comes first, since
// no other depends on it.
func (s *search) searchSwitches() {
	f := s.failure
	for _, sw := range slices.Backward(f.schedule.Switches) {
		if s.done() {
			return
		}
		if sw.IsDelay() || sw.Selects() || !s.mayChange(sw) {
			continue
		}
		without := s.run(f.without(pointOf(sw)))
		if without.fails() {
			continue
		}
		s.isolate(without)
		// A preemption opens a window for another goroutine, which may also be harmless if it comes before that window.
		i := slices.IndexFunc(f.steps, func(st step) bool { return isAt(sw, st.decision) })
		if i >= 0 && f.steps[i].decision.Stack.IsRunning() && !s.done() {
			s.tryEarlier(f.steps[i].g, i)
		}
	}
}

// searchWaits looks for a race that no switch has decided: a goroutine waits for its turn, and the test passes if it
// gets it at once. The waits nearest to the failure come first.
func (s *search) searchWaits() {
	const maxTries = 16 // The rest of the runs is for the race, or for the other searches.
	f, end := s.failure, s.reruns+maxTries
	searching := func() bool { return len(s.claims) == 0 && s.reruns < end && !s.spent() }
	last := len(f.steps) - 1
	for g := uint32(1); int(g) <= len(f.actors) && last >= 0 && searching(); g++ {
		if a := f.actors[g]; a != nil && f.steps[last].g != g && isUsers(a, a.origin) { // It still waits at the end.
			s.tryEarlier(g, last+1)
		}
	}
	tries := map[stepID]int{} // A loop or a pool of workers must not use up all tries.
	for i := last; i > 0 && searching(); i-- {
		st := &f.steps[i]
		site := stepID{begin: st.begin}
		if st.g != f.steps[i-1].g && isUsers(st.actor, st.begin) && tries[site] < 3 && s.tryEarlier(st.g, i) {
			tries[site]++
		}
	}
}

// searchRandomly looks for a race that takes more than one change of the failing schedule to undo. It lets the seed
// interleave the goroutines, which keeps their random numbers, until the test passes.
func (s *search) searchRandomly() {
	sched := s.failure.schedule
	if s.delay > 0 || sched.Modes&overlay.Exhaustive != 0 { // A seed makes neither these delays nor these steps.
		return
	}
	if slices.ContainsFunc(sched.Switches, func(sw overlay.Switch) bool { return !s.mayChange(sw) }) {
		return
	}
	for _, chance := range []float64{0, 0.05, 0.1, 0.2, 0.3, 0.5} {
		if len(s.claims) > 0 || s.spent() {
			return
		}
		config := sched.RunConfig()
		config.Replay, config.Switches, config.PreemptProb = false, nil, chance
		config.Modes &^= runner.DelayModes
		if o := s.start(config); !o.Failed && !o.OutOfTime {
			s.isolate(s.run(*sched.WithSwitches(o.Switches)))
		}
	}
}

// isUsers reports whether a goroutine at a place runs code of the module, or was started by such code.
func isUsers(a *actor, at *place) bool {
	frames, _ := stackOf(a, at)
	return len(frames) > 0
}

// tryEarlier runs goroutine g as early as possible in the wait that ends at step i of the failing run, and isolates a
// race if the test then passes. It reports whether there is such a wait.
func (s *search) tryEarlier(g uint32, i int) bool {
	f := s.failure
	for j := f.waitBegin(g, i); j < i; j++ {
		if f.canRunAt(j, g) {
			s.isolate(s.run(f.runAt(j, g)))
			return true
		}
	}
	return false
}

// canRunAt reports whether a switch can make goroutine g run in the place of step i.
func (r *run) canRunAt(i int, g uint32) bool {
	p := r.steps[i].decision
	if p.Operation == 0 || g == r.steps[i].g || g == schedule.ClockGoroutine {
		return false
	}
	return (p.MayRun(g) || p.Goroutine == g && p.Stack.IsRunning()) && !r.delaysAt(p) && !r.ignoresSwitchAt(p)
}

// ignoresSwitchAt reports whether a switch at p would change nothing. A search would take that for a sign that the
// order there does not matter.
func (r *run) ignoresSwitchAt(p overlay.Point) bool {
	return r.schedule.Modes != 0 && p.Stack.IsCritical()
}

// runAt returns the schedule that is like that of r up to step i, in whose place goroutine g runs.
func (r *run) runAt(i int, g uint32) schedule.Schedule {
	if p := r.steps[i].decision; p.Goroutine != g {
		return r.with(p, g)
	}
	return r.without(r.steps[i].decision)
}

// isolate finds a race that sets the failing run apart from p, if that passes, and has it confirmed.
func (s *search) isolate(p *run) {
	const maxCorrections = 4
	for f := s.failure; p.passes(); {
		var i int
		f, p, i = s.narrow(f, p)
		if i < 0 {
			return
		}
		// Swapping two steps also changes the order of the run queue, and that may be all that matters. It is so if one
		// step only wakes the goroutine that does the harm. Then the test fails again once the later steps are back in
		// their order, and the race lies among those.
		refuted := false
		for range maxCorrections {
			corrected, ok := p.correction(f, i)
			if !ok {
				break
			}
			r := s.run(corrected)
			if r.fails() {
				f, refuted = r, true
			}
			if !r.passes() || fork(r, p) < 0 {
				break
			}
			p = r
		}
		if !refuted {
			if p.keepsDelaysOf(f) {
				s.confirm(claim{early: &f.steps[i], late: &p.steps[i], failing: f, passing: p})
			}
			return
		}
	}
}

// keepsDelaysOf reports whether r delays the steps that other does, as far as it takes them. A goroutine that blocks
// once more or less has other numbers for its operations, and a run that has lost a delay that way proves nothing.
func (r *run) keepsDelaysOf(other *run) bool {
	for i := range other.steps {
		if j := r.index(&other.steps[i]); j >= 0 && other.delaysAt(other.steps[i].at) && !r.delaysAt(r.steps[j].at) {
			return false
		}
	}
	return true
}

// fork returns the index of the first step that different goroutines take in a and b. It is -1 if there is none, or if
// the runs differ in another way before.
func fork(a, b *run) int {
	for i := range min(len(a.steps), len(b.steps)) {
		if a.steps[i].actor != b.steps[i].actor {
			return i
		}
		if a.steps[i].begin != b.steps[i].begin {
			break
		}
	}
	return -1
}

// narrow returns a run that does not pass and one that does, which lie between f and p. They agree up to step i, and
// then take two steps in opposite orders. i is -1 if it finds no such runs.
//
// At the fork, each run keeps a goroutine waiting that the other one runs. The two take turns in shortening that wait.
func (s *search) narrow(f, p *run) (failing, passing *run, i int) {
	waits, runs := f, p
	i = fork(f, p)
	for round, settled := 0, 0; i >= 0 && settled < 2; round++ {
		// A loop can have the same race in every iteration, and the one nearest to the failing run is wanted.
		runs, waits = s.shortenWait(waits, runs, i, round > 0)
		if waits.verdict == unknown || runs.verdict == unknown {
			return f, p, -1
		}
		previous := i
		i = fork(waits, runs)
		if i < previous {
			return f, p, -1
		}
		if i > previous {
			settled = 0
		}
		settled++
	}
	if waits.passes() {
		return runs, waits, i
	}
	return waits, runs, i
}

// shortenWait takes two runs of which one passes and that fork at step i, where b runs a goroutine that a keeps
// waiting. It finds a step in that wait such that running the goroutine after it ends like a, and running it before it
// ends like b, and returns these two runs. With preferFirst, it searches outwards from i before it bisects.
func (s *search) shortenWait(a, b *run, i int, preferFirst bool) (likeA, likeB *run) {
	g := a.numberOf(b.steps[i].actor)
	var turns []int // the steps in whose place g could run
	for j := i + 1; j < len(a.steps) && a.steps[j].g != g; j++ {
		if a.canRunAt(j, g) {
			turns = append(turns, j)
		}
	}
	likeA, likeB = a, b
	endsLikeB := func(n int) bool {
		r := s.run(a.runAt(turns[n], g))
		if r.passes() == a.passes() {
			likeA = r
			return false
		}
		likeB = r
		return true
	}
	for stride := 1; preferFirst && stride <= len(turns); stride *= 4 {
		if !endsLikeB(stride - 1) {
			turns = turns[:stride-1]
			break
		}
		turns = turns[stride:]
	}
	bisect(len(turns), endsLikeB)
	return likeA, likeB
}

// correction finds the first operation after step i that r performs ahead of one that precedes it in model and that
// could be performed too. It returns the schedule that runs the latter instead.
func (r *run) correction(model *run, i int) (corrected schedule.Schedule, ok bool) {
	const lookahead = 2000
	end := min(len(r.steps), i+lookahead)
	queues := map[uint32][]int{} // the ranks in model of each goroutine's remaining operations
	for j := i + 1; j < end; j++ {
		if st := &r.steps[j]; st.isOperation() {
			queues[st.g] = append(queues[st.g], model.rank(st))
		}
	}
	for from, j := i+1, i+1; j < end; j++ {
		st := &r.steps[j]
		if !st.isOperation() {
			continue
		}
		best := queues[st.g][0]
		for g, queue := range queues {
			for k := j; k >= from && len(queue) > 0 && queue[0] <= best && queue[0] < queues[st.g][0]; k-- {
				if r.canRunAt(k, g) {
					best, corrected, ok = queue[0], r.runAt(k, g), true
				}
			}
		}
		if ok {
			return corrected, true
		}
		from, queues[st.g] = j+1, queues[st.g][1:]
	}
	return corrected, false
}

// isOperation reports whether a correction keeps the step in its order. Whether a goroutine has to wake up depends on
// who comes first to a channel, and the bookkeeping of package testing is not worth a run.
func (st *step) isOperation() bool { return st.begin.kind != blocked && isUsers(st.actor, st.begin) }
