package why

import (
	"slices"

	"gyre/internal/gosim/overlay"
)

// refine returns a failing run that is like coarse, but has scheduling points at all synchronizing operations. Some
// seeds have them only at locks and channels, and a step would then hide the atomic operation that matters. If it finds
// no such run, it returns coarse.
func (s *search) refine(coarse *run) *run {
	const fineModes, maxSwitches = overlay.PreemptAllSync | overlay.AllPoints, 6
	sched := coarse.schedule
	if sched.Modes&fineModes == fineModes || sched.Modes&overlay.Exhaustive != 0 || len(sched.Switches) > maxSwitches {
		return coarse
	}
	if s.hasWindow() { // More points would move it.
		return coarse
	}
	// More points renumber the operations, so each switch is looked up in a run that has made those before it.
	sched.Modes, sched.Switches = sched.Modes|fineModes, nil
	fine := s.run(sched)
	for _, sw := range coarse.schedule.Switches {
		i := slices.IndexFunc(coarse.steps, func(st step) bool { return isAt(sw, st.decision) })
		if i < 1 || coarse.steps[i-1].g != sw.Goroutine || sw.IsDelay() {
			return coarse
		}
		p, ok := fine.endOf(coarse, i-1)
		if !ok {
			return coarse
		}
		fine = s.run(fine.with(p, sw.Next))
	}
	if !fine.fails() {
		return coarse
	}
	return fine
}

// endOf returns the point of r that corresponds to the end of step i of another run.
func (r *run) endOf(other *run, i int) (p overlay.Point, ok bool) {
	endsAlike := func(st *step) bool { return st.actor == other.steps[i].actor && st.end == other.steps[i].end }
	earlier := 0
	for j := range i {
		if endsAlike(&other.steps[j]) {
			earlier++
		}
	}
	for j := range len(r.steps) - 1 {
		if !endsAlike(&r.steps[j]) {
			continue
		}
		if earlier == 0 {
			return r.steps[j+1].decision, true
		}
		earlier--
	}
	return p, false
}
