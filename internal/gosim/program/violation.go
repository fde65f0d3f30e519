package program

import (
	"slices"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/scenario"
)

// A run normally stops at its first violation. That would let one bug hide every bug that shows later in the same run,
// so the runs of a campaign continue and collect all symptoms, and any other run of a saved finding continues until
// the symptom that it records.

// maxViolations is how many different symptoms one run collects before it stops.
const maxViolations = 16

// After its first violation a run gets this many more events, so that a bug that causes a message storm ends it.
const maxEventsAfterViolation = 1_000_000

// violate records a violation and leaves it in w.outcome.Violation, where the caller may complete it.
func (w *world) violate(property, host, text string, because ...string) {
	w.recordViolation(&Violation{Property: property, Host: host, Text: text, Because: because})
}

// violateByExit records that the exit of h's program violates a property.
func (w *world) violateByExit(property string, h *host, reason *ExitReason, because ...string) {
	w.recordViolation(&Violation{Property: property, Host: h.name, Text: reason.String(), Because: because, Exit: reason})
}

// recordViolation adds v, which happens now, to the run's violations and decides whether the run stops. It ignores v if
// the run has stopped already, or if v only repeats an earlier violation or is a consequence of one.
func (w *world) recordViolation(v *Violation) {
	outcome := &w.outcome
	// The callers of violate have no other pointer to v, and add details through this one even if v is ignored.
	outcome.Violation = v
	if !w.running() {
		return
	}
	// The texts may quote a program's output, so make them safe to print.
	v.At, v.Text, v.Because = w.Now(), cli.Printable(v.Text), slices.Clone(v.Because)
	for i, line := range v.Because {
		v.Because[i] = cli.Printable(line)
	}
	v.cause = causeOf(w.plan, v)
	isRepetition := outcome.violationWith(v.cause) != nil
	isConsequence := slices.ContainsFunc(outcome.Violations, causesOf(w.plan, v))
	if isRepetition || isConsequence {
		return
	}
	if len(outcome.Violations) == 0 {
		w.firstViolationEvent = w.Events() // The run may go on for a limited number of events after this.
	}
	// Data that a power loss has dropped may explain the violation.
	for _, loss := range w.latestPowerLosses() {
		v.Because, v.Involved = append(v.Because, loss.text), append(v.Involved, loss.Moment)
	}
	outcome.Violations = append(outcome.Violations, v)
	w.stopped = stopsAt(w.plan, v) || len(outcome.Violations) == maxViolations
}

// running reports whether the run goes on, as far as violations are concerned.
func (w *world) running() bool {
	exhausted := len(w.outcome.Violations) > 0 && w.Events() > w.firstViolationEvent+maxEventsAfterViolation
	return !w.stopped && !exhausted
}

func stopsAt(p *scenario.Plan, v *Violation) bool {
	return !p.CollectAll && (p.Target.IsZero() || p.Target.SameSymptom(v.cause))
}

// causesOf returns a predicate for the earlier violations of which v is only a consequence. A program that reports an
// error and exits has one bug, not two, and a cluster whose server has died owes no progress.
func causesOf(p *scenario.Plan, v *Violation) func(earlier *Violation) bool {
	IsLiveness := p.IsLiveness(v.Property)
	return func(earlier *Violation) bool {
		exitsAtOnce := v.Property == scenario.Failed && earlier.At == v.At
		testGivesUp := v.Property == scenario.TestPasses
		return earlier.Host == v.Host && (exitsAtOnce || testGivesUp) || earlier.Property == scenario.Failed && IsLiveness
	}
}

// chooseViolation sets the verdict of a finished run: the violation with the symptom of cause, or else the first.
func (o *Outcome) chooseViolation(cause finding.Cause) {
	o.Violation = o.violationWith(cause)
	if o.Violation == nil && len(o.Violations) > 0 {
		o.Violation = o.Violations[0]
	}
}

// violationWith returns the run's violation with the symptom of cause, or nil.
func (o *Outcome) violationWith(cause finding.Cause) *Violation {
	for _, v := range o.Violations {
		if cause.SameSymptom(v.cause) {
			return v
		}
	}
	return nil
}
