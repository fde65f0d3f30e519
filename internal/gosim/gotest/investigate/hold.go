package investigate

import (
	"cmp"
	"slices"
	"strconv"

	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
)

// Many failures need only that one goroutine stands still while the others go on. A seed achieves that with a switch at
// each turn that the goroutine would get, or with a delay, and no part of either can be removed. One hold says the
// same, and shows that the clock is not to blame.

// replaceByHold tries to reproduce f with a hold in the place of its switches, or of the last ones. It reports whether
// it has given f a simpler schedule.
func (s shrinker) replaceByHold(f *Failure) bool {
	const maxTails = 8
	if isSimple(f.Switches) {
		return false
	}
	// The scheduling points of an exhaustive search are others, and it has no holds.
	base := *f.WithSwitches(nil)
	if f.FoundExhaustively() {
		base.Modes = base.Modes&^(overlay.Exhaustive|overlay.UniformSteps|overlay.FairYield) |
			overlay.PreemptAllSync | overlay.AllPoints
	}
	for _, hold := range s.holdCandidates(f, base) {
		if s.outOfTime() {
			return false
		}
		if s.trySchedule(f, *base.WithSwitches([]overlay.Switch{hold})) {
			s.preferPreemption(f)
			return true
		}
	}
	if f.FoundExhaustively() {
		return false
	}
	for i, sw := range f.Switches[:min(len(f.Switches), maxTails)] {
		isSimpler := i+1 < len(f.Switches) || sw.IsDelay()
		sw.Next = overlay.Hold
		if isSimpler && !s.outOfTime() && s.trySwitches(f, append(slices.Clone(f.Switches[:i]), sw)) {
			return true
		}
	}
	return false
}

// preferPreemption replaces the only switch of f, a hold, with a preemption if that suffices. A preemption says more,
// since it names the goroutine that does the harm.
func (s shrinker) preferPreemption(f *Failure) {
	if len(f.Switches) != 1 || len(f.Stops) != 1 {
		return
	}
	if next, err := strconv.ParseUint(f.Stops[0].Next.Number, 10, 32); err == nil {
		preemption := f.Switches[0]
		preemption.Next = uint32(next)
		s.trySwitches(f, []overlay.Switch{preemption})
	}
}

// holdCandidates returns the holds that may make the schedule base fail as f does, the likeliest first. Those are the
// ones in the code under test, at the points where a goroutine waits while others run in f.
func (s shrinker) holdCandidates(f *Failure, base schedule.Schedule) (holds []overlay.Switch) {
	const maxCandidates = 24
	logging := overlay.LoggingFor(f.Switches)
	waits := schedule.RunAnchored(s.w, f.Test, f.Schedule, logging).Waits()
	undisturbed := schedule.RunAnchored(s.w, f.Test, base, logging)
	slices.SortStableFunc(waits, func(a, b schedule.Wait) int {
		return cmp.Or(cmp.Compare(min(len(b.Code), 1), min(len(a.Code), 1)), cmp.Compare(b.Length, a.Length))
	})
	for _, wait := range waits {
		if hold, ok := undisturbed.HoldFor(wait); ok && !slices.Contains(holds, hold) {
			holds = append(holds, hold)
		}
		if len(holds) == maxCandidates {
			break
		}
	}
	return holds
}
