package simtest

import (
	"cmp"
	"errors"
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
	horizon, longestHorizon = 24 * sim.Hour, 2400 * sim.Hour
	// The horizon also comes after so many changes of one key, or so many added keys and so much of runner.load.
	horizonChanges, horizonKeys, loadPerEvent = 20_000, 1000, 50
)

// An activity records the changes of a Stable value, or its growth, since the last fault and the last edit.
type activity struct {
	err          error
	times        []sim.Time   // one for each instant
	longestPause sim.Duration // before a change; it outlasts an edit
	lastAt       sim.Time
	added, most  int         // the new keys, and the changes of busiest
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

func (a *activity) restart() { a.times, a.added, a.most, a.late = a.times[:0], 0, 0, nil }

// record adds a change of the key h, which comes calm after the last fault or edit.
func (a *activity) record(h *keyHistory, m moment, calm sim.Duration, isLate bool) {
	if len(a.times) == 0 || a.lastAt != m.at {
		a.longestPause = max(a.longestPause, min(calm, m.at.Sub(a.lastAt)))
		a.times = append(a.times, m.at)
	}
	if h.total == 1 {
		a.added++
	}
	if a.most == 0 || h.count > a.most {
		a.busiest, a.most = h, h.count
	}
	if isLate {
		a.late, h.late = withMoment(a.late, m), withMoment(h.late, m)
	}
	a.lastAt = m.at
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
	err       error
	shown     []moment
	calmSince sim.Time
	goesOn    bool // it has failed only after the changes that are shown
}

func (u *unrest) end() moment { return u.shown[len(u.shown)-1] }

// A gap is the time since the latest edit. If the timer of the edits cannot be held, the value must converge in the
// gaps. Otherwise the next edit does not count as one, and so the wait goes on to its horizon.
type gap struct {
	start, changedAt sim.Time
	longestPause     sim.Duration
	busy             int            // the edits in a row that have not counted
	busyAt           sim.Time       // the latest such edit of the run
	wanted           map[uint64]int // how often the edits of the wait have led to each hash of what is wanted
}

// judgeGap is called at an edit of a timer that cannot be held, and reports whether the value had converged by then. A
// timer that keeps returning to what it has wanted before may be flapping, however quickly the value follows.
func (r *runner[M]) judgeGap(s *stability, t *watchedTimer) bool {
	g, now := &s.gap, r.bed.Now()
	isQuiet := t.firedBefore > g.changedAt && now.Sub(g.changedAt) >= g.longestPause*5/2
	if g.changedAt >= g.start && (!isQuiet || g.wanted[s.wanted.root.hash] >= recurrence) {
		g.start, g.longestPause, g.busy, g.busyAt = now, 0, g.busy+1, now
		return false
	}
	if r.hasHadPatience(s, max(g.busyAt, r.faultsEnd)) {
		s.changing.isDecided, s.growing.isDecided = true, true
	}
	return true
}

// holdAndWait continues the run until each Stable check has its verdict.
func (r *runner[M]) holdAndWait() {
	if !r.waits || r.plan.rules == wholeValues || r.outcome.stopped || !r.judgeActivities(false) {
		return
	}
	r.isWaiting, r.bed.usage, r.bed.aliases = true, nil, nil
	if r.recordUsage && r.isPatient {
		r.bed.usage = r.outcome.usage.clone()
	}
	r.outcome.usageWithWait, r.outcome.hold = r.bed.usage, r.bed.startHolding(r.roles, r.spares)
	r.bed.hold.probe, r.sampler.changes = r.probe, 0
	for goesOn := true; goesOn; {
		now := r.bed.Now()
		_, limit := r.timeline.Advance(now.Add(max(r.config.Settle/8, now.Sub(r.faultsEnd)/16, 1)), r.afterEventOfWait)
		goesOn = !r.outcome.stopped && (r.lastRead == r.bed.Events() || r.evalStable()) && r.judgeActivities(limit != nil)
	}
}

func (r *runner[M]) afterEventOfWait() bool {
	r.load += uint64(r.valuesPerRead)
	if r.plan.neverHeals || r.spares != nil || r.bed.hold.holdsAny() { // The other checks are not written for such a run.
		r.events.Add(1)
		_ = r.skipsRead() || r.evalStable()
	} else {
		r.checkInvariants()
	}
	r.outcome.stopped = r.outcome.stopped || r.until != nil && r.until(r.bed)
	return !r.outcome.stopped
}

// judgeActivities judges what has reached its horizon, and reports whether the run must go on for anything else.
func (r *runner[M]) judgeActivities(isAtLimit bool) (goesOn bool) {
	if r.spares != nil {
		return !isAtLimit && r.bed.Now() < r.probeEnd
	}
	for i := len(r.bed.eventually); i < len(r.outcome.series); i++ {
		s := r.outcome.series[i].stability
		for _, a := range []*activity{&s.changing, &s.growing} {
			switch {
			case r.outcome.stopped:
				return false
			case a.isDecided:
			case r.isKnown != nil && r.isKnown(i, a.err):
				a.isDecided, a.isViolated, r.hasUnrest = true, !r.hasConverged(s, a), true
			case r.hasConverged(s, a) && r.hasHadPatience(s, max(r.calmSince(s), a.lastAt)):
			case r.hasConverged(s, a) && s.growing.isDecided && r.isCostly(s):
			case !r.isPatient && r.bed.Now() < r.busyUntil && a.most <= changesPerEdit && r.hasWatched():
				r.outcome.isSkimmed = true
			case s.gap.busy > 0 && r.isKnown != nil && r.isKnown(i, errUndecided):
			case isAtLimit || r.isAtHorizon(s, a):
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
	if r.hasStableDeadline() && s.gap.busy == 0 && now >= r.calmSince(s).Add(2*r.config.Settle) {
		return true
	}
	return a.lastAt == 0 || now.Sub(a.lastAt) >= max(r.config.Settle/4, a.longestPause*5/2)
}

// hasHadPatience reports whether the run has waited long enough for a change since the given time.
func (r *runner[M]) hasHadPatience(s *stability, since sim.Time) bool {
	quiet, events := r.bed.Now().Sub(since), r.bed.Events()
	if !r.hasReadEveryStep() {
		return false
	}
	if r.hasStableDeadline() {
		return !r.isPatient || r.bed.Now() >= min(since, r.calmSince(s)).Add(2*r.config.Settle)
	}
	return !r.isPatient && r.hasWatched() || quiet >= horizon ||
		quiet >= patience && events >= patientEvents && (quiet > patientFirings*r.bed.delays.longest() || events >= lagEvents)
}

// A watch says for how long a run that is not patient waits for a first change: for the time least after its last fault
// or operation, and then until it has had so many events or the time most has passed.
type watch struct {
	least, most sim.Duration
	events      uint64
}

func (r *runner[M]) hasWatched() bool {
	w, waited := r.watchFor, r.bed.Now().Sub(r.faultsEnd)
	return waited >= w.least && (waited >= w.most || r.bed.Events()-r.outcome.events >= w.events)
}

// isCostly reports whether the wait has used up its work. Amid edits that cannot be held, no read is skipped.
func (r *runner[M]) isCostly(s *stability) bool {
	return r.load > loadPerEvent*r.config.Events || s.gap.busy > 0 && r.load > loadPerEvent*r.config.Events/5
}

func (r *runner[M]) isAtHorizon(s *stability, a *activity) bool {
	waited := r.bed.Now().Sub(r.calmSince(s))
	isCostly := a == &s.growing && r.isCostly(s) && a.added > changesPerEdit*s.wanted.size
	hasSeenEnough := isCostly && a.added > horizonKeys+s.wanted.size || a.most > horizonChanges
	if hasSeenEnough && len(a.late) == shownChanges && a.goesOn(r.calmSince(s), r.bed.Now()) && !r.hasConverged(s, a) {
		return true
	}
	return waited >= longestHorizon || waited >= horizon && a.most > changesPerEdit*(s.edits+1) ||
		waited >= 3*horizon && isCostly || s.gap.busyAt.Sub(r.faultsEnd) >= horizon ||
		s.gap.busy > 0 && s.growing.isDecided && r.isCostly(s)
}

// errUndecided stands for a missing verdict in runOptions.isKnown.
var errUndecided = errors.New("the time between the edits decides nothing")

// judgeAtHorizon gives an activity of the i-th check its verdict.
func (r *runner[M]) judgeAtHorizon(i int, a *activity) {
	s, now := r.outcome.series[i].stability, r.bed.Now()
	calm := now.Sub(r.calmSince(s))
	a.isDecided = true
	excess, unchecked := a.most, &r.outcome.series[i].unchecked
	if a == &s.growing {
		excess = a.added
	}
	remark := r.calmRemark(calm - calm%sim.Minute)
	if s.gap.busy > 0 {
		remark = fmt.Sprintf(", %d times for each of the %d edits that cannot be held", excess/s.gap.busy, s.gap.busy)
	}
	switch goesOn := len(a.late) > 0 && a.goesOn(r.calmSince(s), now) && excess > 2*toleratedChanges*s.gap.busy; {
	case goesOn && a == &s.growing:
		r.violateStable(i, a, addedKeys, fmt.Sprintf("%s: it has gained %d keys", remark, a.added), a.late)
	case goesOn && len(a.busiest.late) < recurrence:
		r.violateStable(i, a, anyKey, remark+": one key changes after another", a.late)
	case goesOn:
		r.violateStable(i, a, a.busiest.key.id, a.busiest.key.place()+remark, a.busiest.late)
	case s.gap.busyAt > r.faultsEnd.Add(now.Sub(r.faultsEnd)/2):
		*unchecked = r.bed.hold.names(isShared) +
			" makes edits and is part of the loop, so it cannot be held, and " + errUndecided.Error()
	case slices.ContainsFunc(cmp.Or(r.bed.hold, &hold{}).editors, isShared): // It has converged between the edits.
	case calm <= r.config.Settle && s.editedAt > r.faultsEnd:
		*unchecked = "its edits went on until the run had used up Config.Events"
	case len(a.times) > 0 && now.Sub(a.lastAt) <= a.longestPause:
		*unchecked = "it changed too seldom to judge within " + display.Time(calm)
	}
}
