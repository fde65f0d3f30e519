package investigate

import (
	"slices"
	"sort"
	"time"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
)

// A delay lets other goroutines run and lets time pass. A failure that needs only the former is a race condition, and
// one that needs the latter is a timing assumption. This file tells the two apart.

// withDelay returns a switch that delays or pauses like s, but for d. That is rounded up to whole microseconds.
func withDelay(s overlay.Switch, d time.Duration) overlay.Switch {
	_, wholeProcess := s.Delay()
	s.Next = overlay.EncodeDelay(min(d+time.Microsecond-1, overlay.MaxDelay).Truncate(time.Microsecond), wholeProcess)
	return s
}

// trySwitches makes the switches those of f if the test still fails in the same way with them.
func (s shrinker) trySwitches(f *Failure, switches []overlay.Switch) bool {
	return s.trySchedule(f, *f.WithSwitches(switches))
}

// trySchedule makes candidate the schedule of f if the test still fails in the same way under it.
func (s shrinker) trySchedule(f *Failure, candidate schedule.Schedule) bool {
	o := s.w.Run(f.Test, candidate.RunConfig())
	if o.Symptom != f.Symptom {
		return false
	}
	candidate.Switches = o.Switches
	f.Schedule, f.Outcome = candidate, o
	return true
}

// replaceDelays tries to reproduce f with preemptions instead of its delays, because a failure that needs no delay must
// not be reported as a timing assumption. If that succeeds, it gives f the new schedule and returns true.
//
// It steers a run towards the interleaving of the failing one. Starting from the default schedule, it finds the first
// point at which the two runs execute different goroutines, adds the switch that corrects this, and runs again.
// That ends when the test fails, or when the goroutine that should run cannot, because it waits for time to pass.
func (s shrinker) replaceDelays(f *Failure) bool {
	const maxSwitches = 40
	// Rerun the failure, and log which goroutine runs at each scheduling point. The log is in the worker's shared memory.
	config := f.RunConfig()
	config.PointLog = overlay.LoggingFor(f.Switches)
	s.w.Run(f.Test, config)
	want := orderWithoutDelays(s.w.Board.PointLog(), f.Switches)
	config.Switches = nil
	for tries := 0; tries <= maxSwitches && !s.outOfTime(); tries++ {
		if o := s.w.Run(f.Test, config); o.Symptom == f.Symptom {
			return s.trySwitches(f, o.Switches)
		}
		correction, ok := correctingSwitch(s.w.Board.PointLog(), want)
		if !ok || slices.Contains(config.Switches, correction) {
			return false
		}
		config.Switches = append(config.Switches, correction)
	}
	return false
}

// orderWithoutDelays returns the order in which the goroutines of a run pass their scheduling points, for a run without
// delays to imitate. log has the points, and switches the delays. It leaves out the points of the goroutine that fires
// timers, and the extra point that a goroutine passes when it wakes from a delay.
func orderWithoutDelays(log []overlay.Point, switches []overlay.Switch) (order []uint32) {
	delayed := map[[2]uint32]bool{} // by goroutine and operation
	for _, i := range indicesOfDelays(switches) {
		delayed[[2]uint32{switches[i].Goroutine, switches[i].Operation}] = true
	}
	asleep := map[uint32]bool{} // the goroutines that were delayed at their latest point
	for _, p := range log {
		if p.Kind != overlay.PointChoice || p.Goroutine == schedule.ClockGoroutine {
			continue
		}
		if wakesHere := asleep[p.Goroutine]; wakesHere {
			delete(asleep, p.Goroutine)
			continue
		}
		order = append(order, p.Goroutine)
		asleep[p.Goroutine] = delayed[[2]uint32{p.Goroutine, p.Operation}]
	}
	return order
}

// correctingSwitch steers a run towards a wanted interleaving. log has the scheduling points of the run, and want the
// goroutine that should be at each. It finds the first point at which they differ, and returns the switch that runs the
// wanted goroutine after the point before. ok is false if they do not differ, or if no such switch is possible.
func correctingSwitch(log []overlay.Point, want []uint32) (s overlay.Switch, ok bool) {
	var previous overlay.Point
	for _, p := range log {
		switch {
		case p.Kind != overlay.PointChoice:
			continue
		case len(want) == 0:
			return s, false
		// want omits the goroutine that fires timers, but a switch can follow it.
		case p.Goroutine == schedule.ClockGoroutine:
		case p.Goroutine == want[0]:
			want = want[1:]
		default:
			s = overlay.Switch{Goroutine: previous.Goroutine, Operation: previous.Operation, Next: want[0]}
			// Operation is 0 if there is no previous point, or if the runtime does not consult the schedule there.
			return s, previous.Operation != 0 && previous.MayRun(want[0])
		}
		previous = p
	}
	return s, false
}

// mergeDelays tries a single long delay in the place of several, and reports whether that still fails. A seed that
// starves a goroutine delays it often and briefly, so none of its delays can be removed alone.
func (s shrinker) mergeDelays(f *Failure) bool {
	const maxTries = 12
	original, delays := f.Switches, indicesOfDelays(f.Switches)
	if len(delays) < 2 {
		return false
	}
	// Try keeping each of the last delays, which are the closest to the failure. The one that is kept is stretched to
	// twice the total of all, and the others are dropped.
	for _, kept := range slices.Backward(delays[max(0, len(delays)-maxTries):]) {
		var merged []overlay.Switch
		for i, sw := range original {
			if i == kept {
				merged = append(merged, withDelay(sw, 2*runner.TotalDelay(original)))
			} else if !sw.IsDelay() {
				merged = append(merged, sw)
			}
		}
		if s.outOfTime() {
			break
		}
		if s.trySwitches(f, merged) {
			return true
		}
	}
	return false
}

func indicesOfDelays(switches []overlay.Switch) (indices []int) {
	for i, s := range switches {
		if s.IsDelay() {
			indices = append(indices, i)
		}
	}
	return indices
}

// shortenDelays makes the delays of f as short as the failure allows. It first scales all of them, and then each alone
// if there are few.
func (s shrinker) shortenDelays(f *Failure) {
	const maxSeparate = 3
	s.bisectDelays(f, func(int) bool { return true })
	delays := indicesOfDelays(f.Switches)
	if len(delays) > 1 && len(delays) <= maxSeparate {
		for _, index := range delays {
			s.bisectDelays(f, func(i int) bool { return i == index })
		}
	}
}

// bisectDelays scales down the delays of f at the selected indices, until the longest of them is the shortest of
// roundDelays with which the test still fails.
func (s shrinker) bisectDelays(f *Failure, selected func(index int) bool) {
	original, longest := f.Switches, time.Duration(0)
	for i, sw := range original {
		if d, _ := sw.Delay(); selected(i) {
			longest = max(longest, d)
		}
	}
	candidates := roundDelays(longest)
	_ = sort.Search(len(candidates), func(i int) bool { // f keeps the last schedule that has failed.
		return !s.outOfTime() && s.trySwitches(f, scaleDelays(original, selected, float64(candidates[i])/float64(longest)))
	})
}

// roundDelays returns the whole numbers of microseconds below limit that have at most two significant digits,
// ascending.
func roundDelays(limit time.Duration) (all []time.Duration) {
	for d, step := time.Microsecond, time.Microsecond; d < limit; d += step {
		all = append(all, d)
		if d == 100*step {
			step *= 10
		}
	}
	return all
}

// scaleDelays returns a copy of the switches in which the delays at the selected indices are multiplied by factor.
func scaleDelays(switches []overlay.Switch, selected func(index int) bool, factor float64) []overlay.Switch {
	scaled := slices.Clone(switches)
	for i, s := range switches {
		if d, _ := s.Delay(); d > 0 && selected(i) {
			scaled[i] = withDelay(s, max(time.Duration(float64(d)*factor), 1))
		}
	}
	return scaled
}
