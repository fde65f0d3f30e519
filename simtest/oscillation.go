package simtest

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/internal/display"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// A check oscillates if it changes more often than outside events explain, even if it settles by its deadline. Each
// host's start, each fault and each operation explains changesPerEvent, and toleratedChanges more are allowed.
//
// A workload makes a check change too, and no count tells that from a spin. So a change counts only with evidence: the
// state recurs, or the run without faults lacks it. Only a test that sets Config.Relapses has a plain count instead.
const (
	changesPerEvent  = 2
	toleratedChanges = 10
	// The checks of programs are called only once a second, so they can relapse 15 times at most by default.
	defaultRelapsesOfPrograms = 5
)

// transient is the class of an oscillation. To accept it does not excuse one that outlasts the deadline.
const transient = "oscillates before its deadline"

// An oscillation says how to repeat the experiment that has shown one.
type oscillation struct {
	omission
	byCount bool
	event   uint64 // of the change that exceeded the limit
}

// An experiment is a run with an omission, and what it shows about one check.
type experiment struct {
	omission
	*outcome
	check     int
	byCount   bool
	settle    sim.Duration
	tolerated int // changes, beyond those that outside events explain

	suspects []change // those that could count if unrelated events were left out
	counted  []change
	key      *keyHistory // of a Stable value: the key whose changes are counted
	evidence string
	found    []*violation
}

// addOscillations adds the oscillations of p to its outcome o. Only a check that changes often costs experiments.
// If holdsEdits is set, a Stable check is also tried with its edits held from the start.
func (s *subject[M]) addOscillations(p *Plan, o *outcome, holdsEdits, byCount bool) {
	if len(o.series) == 0 || p.neverHeals {
		return
	}
	// This needs a run of its own, because a check that keeps state may rely on being first called after the last fault.
	early := &outcome{}
	if hasEventually := !o.series[0].isStable(); hasEventually {
		early = s.runOnce(p, runOptions[M]{checksEarly: true, skipsSettle: true, stopAt: never})
	}
	if early.last().is(Stuck) {
		o.stopWith(early.last())
		return
	}
	for i, all := range o.series {
		if all.isStable() && all.changing.isViolated && p.rules != unheldEdits {
			continue
		}
		if !all.isStable() && i < len(early.series) {
			all.changes = slices.Concat(early.series[i].changes, all.changes)
		}
		e := &experiment{outcome: o, suspects: all.changes, tolerated: s.tolerated(&all)}
		isSuspect := e.isSuspect()
		if isSuspect {
			e = s.omitUnrelated(p, i, false, byCount && !all.isStable())
		}
		if holdsEdits && all.isStable() && len(e.found) == 0 && !e.last().is(Stuck) && p.rules != wholeValues {
			e = cmp.Or(s.oscillationUnderHold(p, i, all.stability), e)
		}
		if e.last().is(Stuck) {
			o.stopWith(e.last())
			return
		}
		for _, v := range e.found {
			endless := *v
			endless.class = relapse
			if p.rules == unheldEdits || !slices.ContainsFunc(o.violations, endless.sameSymptom) {
				o.violations = append(o.violations, v)
			}
		}
		isOpen := isSuspect && !all.isStable() && len(o.violations) == 0 && !e.byCount
		if isOpen && slices.ContainsFunc(e.excess(all.changes), isUnattributed) {
			o.unproven = append(o.unproven, all)
		}
	}
}

// oscillationUnderHold returns an experiment with held edits in which a Stable check oscillates, or nil. unheld is what
// the run with all edits has shown. A key that changes seldom in that run oscillates only because a timer is held.
func (s *subject[M]) oscillationUnderHold(p *Plan, check int, unheld *stability) *experiment {
	busy := filter(unheld.histories, func(h *keyHistory) bool { return h.total > toleratedChanges })
	if unheld.edits == 0 || len(busy) == 0 {
		return nil
	}
	e := s.omitUnrelated(p, check, true, false)
	isFound := func(h *keyHistory) bool { return h.key.id == e.key.key.id || h.key.hasBeenReused() }
	if e.last().is(Stuck) || len(e.found) > 0 && slices.ContainsFunc(busy, isFound) {
		return e
	}
	return nil
}

func never(*violation) bool { return false }

func isUnattributed(c change) bool { return !c.byOperation }

func (s *subject[M]) tolerated(of *series) int {
	if of.isStable() {
		return toleratedChanges
	}
	return s.config.Relapses
}

func experimentOptions[M sim.Canonical](o omission, check int) runOptions[M] {
	return runOptions[M]{omission: &o, check: check, checksEarly: !o.earlyChecks, ignoresCycles: true, stopAt: never}
}

// experiment runs p with an omission, and decides whether a check oscillates in that run.
func (s *subject[M]) experiment(p *Plan, check int, o omission, byCount bool) *experiment {
	e := &experiment{omission: o, check: check, byCount: byCount, settle: s.config.Settle}
	e.outcome = s.runOnce(p, experimentOptions[M](o, check))
	if check >= len(e.series) { // The run is stuck, or has panicked at once.
		return e
	}
	all := &e.series[check]
	e.suspects, e.tolerated = all.changes, s.tolerated(all)
	switch {
	case byCount:
		e.counted = filter(all.changes, func(c change) bool { return !c.inFault })
		e.evidence = fmt.Sprintf("Config.Relapses allows %d more", e.tolerated)
	case e.isSuspect():
		s.weighEvidence(p, e)
	}
	examined := map[string]bool{}
	for _, c := range e.excess(e.counted) {
		for _, text := range failuresIn(c.err) {
			if examined[text] || len(e.found) == maxViolations {
				continue
			}
			examined[text] = true
			if v := s.withSavedClass(e.violation(c, text)); !slices.ContainsFunc(e.found, v.sameSymptom) {
				e.found = append(e.found, v)
			}
		}
	}
	return e
}

// weighEvidence keeps only those changes of e for which there is evidence that they are no workload.
func (s *subject[M]) weighEvidence(p *Plan, e *experiment) {
	all := &e.series[e.check]
	if all.isStable() {
		e.countRecurringKeys()
	} else {
		e.suspects, e.counted = all.recurring(false), all.recurring(true)
		e.evidence = "the hosts keep returning to the same state"
	}
	calm, restarts := e.omission, 0
	calm.faults = nil
	for i := range p.Steps {
		class, isFault := classOf(&p.Steps[i])
		if isFault {
			calm.faults = append(calm.faults, i)
		}
		if (class == classCrash || class == classWipe) && !slices.Contains(e.faults, i) {
			restarts++
		}
	}
	if len(calm.faults) == len(e.faults) || len(e.excess(e.counted)) > 0 {
		return
	}
	control := s.runOnce(p, experimentOptions[M](calm, e.check))
	if control.last().is(Stuck) {
		e.stopWith(control.last())
	}
	if control.stopped {
		return
	}
	// A restart may repeat the whole workload, and any fault may split its changes.
	factor := 2 + restarts
	if all.isStable() {
		e.countBusierKeys(control.series[e.check].stability, factor)
		return
	}
	usual := len(control.series[e.check].changes)
	extra := all.lackingIn(control.steps)
	e.counted = extra[min(len(extra), factor*usual):]
	e.evidence = fmt.Sprintf(controlEvidence, usual)
	e.suspects = longer(e.suspects, e.counted)
}

const controlEvidence = "the same run without faults has %d"

// recurring returns the changes that lead to a state for at least the third time. If betweenEvents is set, no fault or
// operation may come between those times, since each can start the same work again.
func (s *series) recurring(betweenEvents bool) []change {
	visits, outside := map[uint64]int{}, 0
	return filter(s.changes, func(c change) bool {
		if betweenEvents && c.outside != outside {
			visits, outside = map[uint64]int{}, c.outside
		}
		visits[c.state]++
		return c.state != 0 && visits[c.state] >= recurrence
	})
}

// lackingIn returns the changes whose steps another run does not take, and uses up its log. If it does take one, a
// fault has only made ordinary work visible, as when a slow link leaves a backup further behind after each write.
func (s *series) lackingIn(other *stepLog) []change {
	return filter(s.changes, func(c change) bool {
		other.counts[c.step]--
		return other.counts[c.step] < 0 || c.step.isSilentTimer() && !c.inFault
	})
}

// excess returns those of the changes that exceed the limit.
func (e *experiment) excess(changes []change) (over []change) {
	for i, c := range changes {
		if i+1-changesPerEvent*c.outside > e.tolerated {
			over = append(over, c)
		}
	}
	return over
}

// surplus returns the suspects, except for as many of the last ones as a run without faults and operations may have.
func (e *experiment) surplus() []change {
	all := filter(e.suspects, isUnattributed)
	return all[:min(len(all), max(0, len(all)-changesPerEvent*len(e.hosts)-min(e.tolerated, len(all))))]
}

// isSuspect reports whether the check oscillates unless its changes depend on faults or operations.
func (e *experiment) isSuspect() bool { return len(e.surplus()) > 0 }

// findOnset returns when the changes of a suspect check began: after the longest pause that enough of them follow.
func (e *experiment) findOnset() (onset sim.Time) {
	previous, longest := sim.Time(0), sim.Duration(0)
	for _, c := range e.surplus() {
		if pause := c.at.Sub(previous); pause > longest {
			onset, longest = c.at, pause
		}
		previous = c.at
	}
	return onset
}

// violation describes the oscillation up to a change that exceeds the limit. text is one of the errors of that change.
func (e *experiment) violation(c change, text string) *violation {
	all, what := &e.series[e.check], "the check passed and failed again"
	changes, id := all.changes, uint64(0)
	if h := e.key; h != nil {
		changes, id, what = h.where(anyChange), h.key.id, cmp.Or(h.key.path(), "it")+" changed"
	}
	var formerly []symptom
	if e.key != nil && e.key.at > e.at.Add(-e.settle) { // It has outlasted the deadline, which used to fail.
		formerly = []symptom{{messageOf(text, e.hosts), relapse}}
	}
	count := 1 + slices.IndexFunc(changes, func(other change) bool { return other.at == c.at })
	return &violation{
		property: all.name, rung: evidence.Closure.String(), class: transient, message: messageOf(text, e.hosts),
		check: e.check, key: id, oscillation: &oscillation{e.omission, e.byCount, c.event}, formerly: formerly,
		masked: maskedMessage(text, e.hosts),
		text: fmt.Sprintf("%s: oscillation: %s %d times from %s to %s; starts, faults and operations explain %d, and %s%s",
			text, what, count, display.Time(changes[0].at), display.Time(c.at), changesPerEvent*c.outside,
			e.evidence, e.omitted.remark()),
	}
}
