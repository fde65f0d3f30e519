package simtest

import (
	"cmp"
	"maps"
	"slices"

	"gyre/sim"
)

// To hold a timer of the loop itself would make any value converge. This file finds out by experiment which timers may
// be held: that of a user goes on editing when the other editors, and all that changes the value, are held.

// A role says what a timer that makes edits stands for. The zero role is that of a user.
type role struct {
	isShared bool  // it also does work of the loop, so the time between its edits is judged
	reacts   bool  // it stops editing when the loop is held, or feeds back, so its edits are work of the loop
	ownEdits int   // those that it makes before it stops
	plan     *Plan // of the experiment
}

// runWithRoles runs p until it has held only timers of users.
func (s *subject[M]) runWithRoles(p *Plan, options runOptions[M]) *outcome {
	maps.DeleteFunc(s.roles, func(_ timerKey, r role) bool { return r.plan != nil && r.plan.holdsLoops != p.holdsLoops })
	options.roles = maps.Clone(s.roles)
	o, isOutdated := s.runOnce(p, options), false
	if o.hold == nil {
		return o
	}
	o.violations = slices.DeleteFunc(o.violations, func(v *violation) bool { return s.isCausedByHold(p, o, v) })
	// To hold a shared timer proves no convergence, but a failure that occurs all the same is one.
	fails := slices.ContainsFunc(o.violations, func(v *violation) bool { return v.isInWait })
	for _, t := range o.hold.editors {
		r := s.roles[t.timerKey]
		// A finding must not depend on what another plan has shown.
		if r.plan == nil && t.wasDue || isReacting(t) && r.plan != p && fails {
			var stuck *outcome
			r, stuck = s.findRole(p, t)
			if stuck != nil {
				return stuck
			}
		}
		r.isShared = r.isShared || t.wasDue && t.isInLoop && !r.reacts
		s.roles[t.timerKey] = r
		isOutdated = isOutdated || r.isShared != t.isShared && !fails || r.reacts != t.reacts || r.ownEdits > t.ownEdits
	}
	if isOutdated {
		return s.runWithRoles(p, options)
	}
	return o
}

func (s *subject[M]) findRole(p *Plan, t *watchedTimer) (_ role, stuck *outcome) {
	const userEdits = 100 // A controller may take many steps towards its goal.
	goesOn := func(t *watchedTimer) bool {
		return t.edits > userEdits || t.isInLoop && (t.edits > toleratedChanges || t.edits > 1 && t.changes > userEdits)
	}
	o := s.runOnce(p, runOptions[M]{
		waits: true, ignoresCycles: true, stopAt: never, skims: true,
		spares: func(k timerKey) bool { return k == t.timerKey }, probeEnd: 10*t.editedAt + sim.Time(horizon),
		until: func(b *Bed[M]) bool { return b.hold != nil && slices.ContainsFunc(b.hold.editors, goesOn) },
	})
	if o.last().is(Stuck) {
		return role{}, o
	}
	t = cmp.Or(cmp.Or(o.hold, &hold{}).timers[t.timerKey], t) // A nondeterministic run may lack it.
	if !goesOn(t) && (t.edits <= 1 || t.editedAt <= o.at.Add(o.waitedTime)/2) {
		return role{reacts: true, ownEdits: t.edits, plan: p}, nil
	}
	isShared := t.isInLoop || t.parent != nil && t.parent.isSpared && t.parent.isInLoop
	if isShared || p.holdsLoops || o.hold == nil {
		return role{isShared: isShared, plan: p}, nil
	}
	reacts, stuck := s.feedsBack(p, o.hold, t)
	return role{reacts: reacts, plan: p}, stuck
}

// isCausedByHold reports whether a held timer may also do something else, such as to send a heartbeat, and the failure
// v of the outcome o does not occur unless it is held. If so, it marks that timer as part of the loop.
func (s *subject[M]) isCausedByHold(p *Plan, o *outcome, v *violation) bool {
	needed := filter(o.hold.editors, func(t *watchedTimer) bool { return t.wasDue && (t.sends || t.isInLoop) })
	if len(needed) == 0 || v.unrest == nil && !v.is(Panic) {
		return false
	}
	hasChanged, now, end := false, sim.Time(0), o.at
	if v.unrest != nil {
		end = v.unrest.end().at
	}
	unheld := s.runOnce(p, runOptions[M]{
		waits: true, spares: func(timerKey) bool { return true }, probeEnd: 2 * end, ignoresCycles: true, stopAt: never,
		onChange: func(check int, key uint64, _ string) {
			hasChanged = hasChanged || v.unrest != nil && v.concerns(check, key) && now > v.unrest.calmSince
		},
		until: func(b *Bed[M]) bool { now = b.Now(); return hasChanged },
	})
	switch {
	case hasChanged || unheld.last().is(Panic):
		return false
	case v.is(Panic): // It may well be a bug that needs a time without edits, so this is no pass.
		for i := range o.series {
			o.series[i].unchecked = "only if " + o.hold.names(isHeld) + " is held, a host panics: " + v.text
		}
	default:
		for _, t := range needed {
			t.isInLoop = true
		}
	}
	return true
}
