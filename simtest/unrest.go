package simtest

import (
	"gyre/sim"
)

// This file repeats the runs in which a Stable value has not converged, to confirm, shrink and show the failure.

// These stand for several keys in violation.key and in runOptions.onChange. No key has such an ID by chance.
const (
	addedKeys uint64 = 1 + iota // those with which the value grows
	anyKey
)

// concerns reports whether a change that runOptions.onChange is told of is one of those that v is about.
func (v *violation) concerns(check int, key uint64) bool {
	return check == v.check && (key == v.key || v.key == anyKey && key != addedKeys)
}

// waitUntil returns the options for a run that waits, and ends with the failure v.
func (s *subject[M]) waitUntil(v *violation) runOptions[M] {
	return runOptions[M]{
		waits: true, isPatient: true, roles: v.roles, ignoresCycles: v.unrest != nil,
		stopAt: func(got *violation) bool { return s.matches(got, v) },
	}
}

// findUnrest returns the failure of p that is the same as v, or nil. Such a run is long, so its result is kept.
func (s *subject[M]) findUnrest(p *Plan, v *violation) *violation {
	id := v.cause().Symptom() + "\n" + p.String()
	found, ok := s.unrests[id]
	if !ok {
		if last := s.runOnce(p, s.waitUntil(v)).last(); s.matches(last, v) && last.unrest != nil {
			found = last
		}
		s.unrests[id] = found
	}
	return found
}

// maxShrinkCost bounds the work of the runs that shrink such a failure, in the unit of outcome.cost.
const maxShrinkCost = 2_000_000

// simplifyUnrest returns a far smaller plan than p that fails like v, or else p. Most endless spins need no fault or
// only the one that lasts, and to try that first saves many long runs.
func (s *subject[M]) simplifyUnrest(p *Plan, v *violation) *Plan {
	bare := &Plan{Seed: p.Seed, neverHeals: p.hasLastingFault(), rules: p.rules, holdsLoops: p.holdsLoops}
	bare.Steps = filter(p.clone().Steps, func(d directive) bool {
		_, isFault := classOf(&d)
		return isFault && p.neverHeals && d.For == 0 && !isCrashPoint(&d)
	})
	if s.findUnrest(bare, v) != nil {
		return bare
	}
	return p
}

// tracedEvents is the number of events at the start of a run, and before each shown change, that are traced.
const tracedEvents = 5000

// observe adds an observer that explains a run. If the run is to show certain changes, it sees only what is near them.
func (b *Bed[M]) observe(o sim.Observer[M]) { b.Observe(nearObserver[M]{o, b}) }

func isTraced(shown []moment, event uint64) bool {
	return shown == nil || event < tracedEvents || isNear(shown, event, tracedEvents)
}

type nearObserver[M sim.Canonical] struct {
	sim.Observer[M]
	bed *Bed[M]
}

// Input implements sim.Observer.
func (o nearObserver[M]) Input(s sim.Stamp, in *sim.Input[M]) {
	if isTraced(o.bed.shown, o.bed.Events()) {
		o.Observer.Input(s, in)
	}
}

// Effect implements sim.Observer.
func (o nearObserver[M]) Effect(s sim.Stamp, e *sim.Effect[M]) {
	if isTraced(o.bed.shown, o.bed.Events()) {
		o.Observer.Effect(s, e)
	}
}
