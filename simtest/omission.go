package simtest

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/sim"
)

// A fault or an operation explains only the relapses that depend on it. The causes of a step cannot show which those
// are: a ticker may act on an earlier operation, and a fault acts through the messages that do not arrive. So this file
// experiments. It leaves events out of a run, and with them their share of the explanation, for as long as the check
// keeps relapsing. If the remaining events explain too little, the check oscillates.

// An omission says what a run leaves out. The run lasts as long as it would otherwise.
//
// Operations are of one kind if their names differ only in numbers. The first of each kind is always kept, since the
// world may need it to work at all. A client that records its own calls in a History is stopped after one of them.
type omission struct {
	faults []int // indexes in Plan.Steps

	onset    sim.Time // when the relapses began
	later    bool     // omits the operations after the onset
	repeated bool     // omits all operations but the last of each kind before the onset
}

// omitted counts what a run has left out.
type omitted struct {
	faults, operations int
	clients            []sim.NodeID
}

// An experiment is a run with an omission, which ends when one Eventually check oscillates.
type experiment struct {
	omission
	*outcome
	check int
}

func (e *experiment) oscillates() bool { return e.stopped && e.last().isOscillationOf(e.check) }

func (v *violation) isOscillationOf(check int) bool {
	return v.relapseMode == withOmission && v.check == check
}

// experimentOptions returns the options of an experiment's run.
func experimentOptions[M sim.Canonical](check int, o omission) runOptions[M] {
	return runOptions[M]{
		relapseMode: withOmission, omission: o, ignoresCycles: true,
		stopAt: func(v *violation) bool { return v.isOscillationOf(check) },
	}
}

// omitUnrelated leaves out of p what the relapses of a check do not depend on. It returns the last experiment in which
// they have remained, and that may have found an oscillation.
func (s *subject[M]) omitUnrelated(p *Plan, check int) *experiment {
	run := func(o omission) *experiment {
		return &experiment{o, s.runOnce(p, experimentOptions[M](check, o)), check}
	}
	best := run(omission{})
	if best.stopped || !best.relapses[check].isSuspect() {
		return best
	}
	try := func(change func(*omission)) (remains bool) {
		if best.stopped {
			return true
		}
		o := best.omission
		change(&o)
		e := run(o)
		remains = e.oscillates() || e.last().is(Stuck) || !e.stopped && e.relapses[check].isSuspect()
		if remains {
			best = e
		}
		return remains
	}
	if best.operations > 0 {
		best.onset = best.relapses[check].onset()
		withoutLater := try(func(o *omission) { o.later = true })
		withoutRepeated := try(func(o *omission) { o.repeated = true })
		if !withoutLater && !withoutRepeated {
			return best // The relapses follow the operations.
		}
	}
	// The fault that starts an oscillation comes before those that hide it.
	for i, d := range slices.Backward(p.Steps) {
		if _, isFault := classOf(&d); isFault {
			try(func(o *omission) { o.faults = append(slices.Clone(o.faults), i) })
		}
	}
	return best
}

// addHiddenOscillations adds to o, the outcome of p, the oscillations that unrelated events have excused. early is the
// outcome of runBetweenFaults.
func (s *subject[M]) addHiddenOscillations(p *Plan, o, early *outcome) {
	for i, all := range o.relapses {
		if i < len(early.relapses) {
			all.unattributed = slices.Concat(early.relapses[i].unattributed, all.unattributed)
		}
		isReported := func(v *violation) bool { return v.class == relapse && v.property == all.name }
		if !all.isSuspect() || slices.ContainsFunc(o.violations, isReported) {
			continue
		}
		switch e := s.omitUnrelated(p, i); {
		case e.last().is(Stuck):
			o.stopWith(e.last())
			return
		case e.oscillates():
			o.violations = append(o.violations, e.last())
		}
	}
}

// A plannedOperation is a directive of the plan, or a call of Bed.At.
type plannedOperation struct {
	kind string
	at   sim.Time
}

// omits reports for each operation whether it is left out.
func (o *omission) omits(operations []plannedOperation) []bool {
	first, lastBeforeOnset := map[string]int{}, map[string]int{}
	for i, op := range operations {
		if j, ok := first[op.kind]; !ok || op.at < operations[j].at {
			first[op.kind] = i
		}
		if j, ok := lastBeforeOnset[op.kind]; op.at <= o.onset && (!ok || op.at >= operations[j].at) {
			lastBeforeOnset[op.kind] = i
		}
	}
	omits := make([]bool, len(operations))
	for i, op := range operations {
		switch {
		case i == first[op.kind]:
		case op.at > o.onset:
			omits[i] = o.later || o.repeated
		default:
			omits[i] = o.repeated && i != lastBeforeOnset[op.kind]
		}
	}
	return omits
}

// applyOmission removes the faults and operations that the run leaves out, before it begins.
func (r *runner[M]) applyOmission() {
	b := r.bed
	b.omission = r.omission
	var planned, scheduled []plannedOperation
	for _, d := range r.plan.Steps {
		planned = append(planned, plannedOperation{d.Verb, d.At})
	}
	for _, call := range b.scheduled {
		scheduled = append(scheduled, plannedOperation{withoutData(call.name, nil), call.at})
	}
	reduced := *r.plan
	reduced.Steps = nil
	for i, omits := range r.omission.omits(planned) {
		d := r.plan.Steps[i]
		_, isFault := classOf(&d)
		_, isOperation := b.findOp(d.Verb)
		switch {
		case slices.Contains(r.omission.faults, i):
			b.omitted.faults++
		case omits && isOperation && !isFault:
			b.omitted.operations++
		default:
			reduced.Steps = append(reduced.Steps, d)
		}
	}
	var calls []scheduledCall
	for i, omits := range r.omission.omits(scheduled) {
		if omits {
			b.omitted.operations++
		} else {
			calls = append(calls, b.scheduled[i])
		}
	}
	r.plan, b.scheduled = &reduced, calls
}

// stopsClient reports whether a host that has just recorded a call takes no further steps.
func (o *omission) stopsClient(now sim.Time) bool { return o.repeated || o.later && now > o.onset }

// remark returns the end of the message of an oscillation.
func (o *omitted) remark() string {
	var parts []string
	for _, part := range []struct {
		count int
		noun  string
	}{{o.faults, "fault"}, {o.operations, "operation"}, {len(o.clients), "client"}} {
		if part.count > 0 {
			parts = append(parts, cli.Plural(part.count, part.noun))
		}
	}
	if parts == nil {
		return ""
	}
	return fmt.Sprintf("; this run leaves out what the relapses do not depend on (%s)", strings.Join(parts, ", "))
}
