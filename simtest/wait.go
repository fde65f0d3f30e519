package simtest

import (
	"fmt"
	"slices"

	"gyre/internal/display"
	"gyre/sim"
)

// When all other checks have their verdicts, a run holds the edits and waits until each Stable value has converged. A
// value that is still changing or growing at the horizon fails.

// The horizon is the end of Config.Events, or the first of these.
const (
	// horizon applies once a key has changed more often than its edits can explain, and longestHorizon until then.
	horizon        = 24 * sim.Hour
	longestHorizon = 100 * horizon
	// A fast loop reaches it with so many changes of one key or added keys, but not before shortestHorizon.
	horizonChanges  = 20_000
	shortestHorizon = sim.Hour
)

// An activity records the changes of a Stable value, or its growth, since the last fault and the last edit.
type activity struct {
	err          error
	times        []sim.Time   // one for each instant
	longestPause sim.Duration // before a change; it outlasts an edit
	lastAt       sim.Time
	lastEvent    uint64
	stride       uint64 // of the sampler at that event
	added        int
	busiest      *keyHistory // the key with the most changes
	late         []moment    // the first changes after Config.Settle

	isDecided, isViolated bool
}

// A moment is a change that has happened in the event through, or in one of those since the event after.
type moment struct {
	at             sim.Time
	after, through uint64
}

// shownChanges is the number of changes that suffice to show a cycle.
const shownChanges = 5

func (a *activity) restart() { a.times, a.added, a.busiest, a.late = a.times[:0], 0, nil, nil }

// record adds a change of the key h, which comes calm after the last fault or edit.
func (a *activity) record(h *keyHistory, m moment, calm sim.Duration, isLate bool) {
	if len(a.times) == 0 || a.lastAt != m.at {
		a.longestPause = max(a.longestPause, min(calm, m.at.Sub(a.lastAt)))
		a.times = append(a.times, m.at)
	}
	if h.total == 1 {
		a.added++
	}
	if a.busiest == nil || h.count > a.busiest.count {
		a.busiest = h
	}
	if isLate {
		a.late, h.late = withMoment(a.late, m), withMoment(h.late, m)
	}
	a.lastAt, a.lastEvent = m.at, m.through
}

func withMoment(list []moment, m moment) []moment {
	if n := len(list); n < shownChanges && (n == 0 || list[n-1] != m) {
		return append(list, m)
	}
	return list
}

// goesOn reports whether the value has changed in each of the last three quarters of the time from start to end.
func (a *activity) goesOn(start, end sim.Time) bool {
	quarter := end.Sub(start) / 4
	for from := end.Add(-3 * quarter); from < end; from = from.Add(quarter) {
		if i, _ := slices.BinarySearch(a.times, from+1); i == len(a.times) || a.times[i] > from.Add(quarter) {
			return false
		}
	}
	return true
}

// An unrest says how to repeat the failure of a Stable check that is no oscillation before the deadline.
type unrest struct {
	err          error
	shown        []moment
	calmSince    sim.Time
	mayNeedTimer bool // see hold.mayBeNeeded
}

func (u *unrest) end() moment { return u.shown[len(u.shown)-1] }

// holdAndWait continues the run until each Stable check has its verdict.
func (r *runner[M]) holdAndWait() {
	if !r.waits || r.plan.rules == wholeValues || r.outcome.stopped || !r.judgeActivities(false) {
		return
	}
	r.isWaiting, r.sampler.from = true, r.bed.Events()+exactEvents
	r.bed.usage, r.bed.aliases = nil, nil
	if r.recordUsage && r.patience >= fullPatience {
		r.bed.usage = r.outcome.usage.clone()
		r.outcome.usageWithWait = r.bed.usage
	}
	r.bed.beforeStep = r.readBeforeStep
	r.bed.startHolding(r.bed.Now())
	if r.keepsEdits {
		r.bed.hold.from = sim.Never
	}
	defer func() {
		if !r.isAltered() {
			return
		}
		if v := recover(); v != nil {
			r.leaveAllUnchecked(fmt.Sprintf("a host panicked while Gyre held the edits or let a fault last: %v", v))
		}
	}()
	for goesOn := true; goesOn; {
		now := r.bed.Now()
		_, limit := r.timeline.Advance(now.Add(max(r.config.Settle/8, now.Sub(r.faultsEnd)/16, 1)), r.afterEventOfWait)
		if r.outcome.stopped || r.lastRead < r.bed.Events() && !r.evalStable() {
			return
		}
		goesOn = r.bed.hold.missed <= maxMissedEdits && r.judgeActivities(limit != nil)
	}
	if doubt := r.bed.hold.doubt(); doubt != "" {
		r.leaveAllUnchecked(doubt)
	}
}

// isAltered reports whether the run has left the conditions for which the other checks are written.
func (r *runner[M]) isAltered() bool { return r.plan.neverHeals || r.bed.hold.holdsAny() }

func (r *runner[M]) afterEventOfWait() bool {
	switch {
	case r.skipsRead():
		r.events.Add(1)
		r.bed.hold.endStep()
	case r.isAltered():
		r.events.Add(1)
		r.evalStable()
	default:
		r.checkInvariants()
	}
	r.outcome.stopped = r.outcome.stopped || r.until != nil && r.until(r.bed)
	return !r.outcome.stopped
}

// judgeActivities judges what has reached its horizon, and reports whether the run must go on for anything else.
func (r *runner[M]) judgeActivities(isAtLimit bool) (goesOn bool) {
	for i := len(r.bed.eventually); i < len(r.outcome.series); i++ {
		s := r.outcome.series[i].stability
		for _, a := range s.activities() {
			switch {
			case r.outcome.stopped:
				return false
			case a.isDecided:
			case r.isKnown != nil && r.isKnown(i, a.err):
				a.isDecided, a.isViolated = true, !r.hasConverged(s, a)
			case r.hasConverged(s, a) && r.hasWaitedEnough(s, a):
			case isAtLimit || s.value.values > maxContentValues/2 && r.isWaiting || r.isAtHorizon(s, a):
				r.judgeAtHorizon(i, a)
			default:
				goesOn = true
			}
		}
	}
	return goesOn && !r.outcome.stopped
}

// hasConverged reports whether the value has stayed the same for clearly longer than ever between two changes.
func (r *runner[M]) hasConverged(s *stability, a *activity) bool {
	now := r.bed.Now()
	if r.hasStableDeadline() && now >= r.calmSince(s).Add(2*r.config.Settle) {
		return true
	}
	return a.lastEvent == 0 || now.Sub(a.lastAt) >= max(r.config.Settle/4, a.longestPause*5/2)
}

// hasWaitedEnough reports whether the run has had the patience that is asked of it, although nothing changes.
func (r *runner[M]) hasWaitedEnough(s *stability, a *activity) bool {
	quiet, events := r.bed.Now().Sub(max(r.calmSince(s), a.lastAt)), r.bed.Events()
	switch {
	case r.hasStableDeadline():
		return r.patience == 0 || r.bed.Now() >= r.calmSince(s).Add(2*r.config.Settle)
	case r.sampler.skipped > a.lastEvent && len(a.times) > 0 && events < a.lastEvent+8*a.stride:
		return false // Too few reads have seen it unchanged.
	case r.patience == 0 || quiet >= horizon:
		return true
	}
	firings, least := sim.Duration(usualFirings), uint64(0)
	if r.patience >= fullPatience {
		firings, least = fullFirings, cheapEvents
	}
	return quiet >= r.patience && events >= least && (quiet > firings*r.bed.delays.longest() || events >= lagEvents)
}

func (r *runner[M]) isAtHorizon(s *stability, a *activity) bool {
	waited, most := r.bed.Now().Sub(r.calmSince(s)), 0
	if a.busiest != nil {
		most = a.busiest.count
	}
	if a == &s.growing && a.added > horizonChanges || most > horizonChanges {
		return waited >= shortestHorizon
	}
	return waited >= longestHorizon || waited >= horizon && most > changesPerEdit*(s.edits+1)
}

// judgeAtHorizon gives an activity of the i-th check its verdict.
func (r *runner[M]) judgeAtHorizon(i int, a *activity) {
	s, now := r.outcome.series[i].stability, r.bed.Now()
	calm := now.Sub(r.calmSince(s))
	a.isDecided = true
	switch {
	case len(a.late) > 0 && a.goesOn(r.calmSince(s), now):
	case calm <= r.config.Settle && s.editedAt > r.faultsEnd:
		r.leaveUnchecked(i, "its edits went on until the run had used up Config.Events; raise that")
		return
	case len(a.times) > 0 && now.Sub(a.lastAt) <= a.longestPause:
		r.leaveUnchecked(i, fmt.Sprintf("it changed too seldom to judge within %s; raise Config.Events, or set Config.Settle",
			display.Time(calm)))
		return
	default:
		return
	}
	switch h := a.busiest; {
	case a == &s.growing:
		remark := fmt.Sprintf("%s: it has gained %d keys", r.calmRemark(calm), a.added)
		r.violateStable(i, a, addedKeys, remark, a.late)
	case len(h.late) < recurrence:
		r.violateStable(i, a, anyKey, r.calmRemark(calm)+": one key changes after another", a.late)
	case h.key.parent != nil:
		r.violateStable(i, a, h.key.id, " at "+h.key.path()+r.calmRemark(calm), h.late)
	default:
		r.violateStable(i, a, h.key.id, r.calmRemark(calm), h.late)
	}
}

// leaveUnchecked records why the i-th check has no verdict.
func (r *runner[M]) leaveUnchecked(i int, reason string) {
	r.outcome.series[i].unchecked = reason
}

func (r *runner[M]) leaveAllUnchecked(reason string) {
	for i := range r.outcome.series {
		if s := &r.outcome.series[i]; s.isStable() && (s.edits > 0 || r.plan.neverHeals) {
			r.leaveUnchecked(i, reason)
		}
	}
}
