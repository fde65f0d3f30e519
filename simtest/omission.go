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
	faults      []int // indexes in Plan.Steps
	earlyChecks bool  // omits the calls of Eventually checks before the end of the faults, for checks that keep state

	onset    sim.Time // when the relapses began
	later    bool     // omits the operations after the onset
	repeated bool     // omits all operations but the last of each kind before the onset

	holdsEdits bool // holds each timer after its first edit
}

// omitted counts what a run has left out.
type omitted struct {
	faults, operations int
	clients            []sim.NodeID
	held               string // see hold.remark
}

// omitUnrelated leaves out of p what the changes of a check do not depend on. It returns the last experiment in which
// they have remained, and that may have found an oscillation.
func (s *subject[M]) omitUnrelated(p *Plan, check int, holdsEdits, byCount bool) *experiment {
	isFinal := func(e *experiment) bool { return len(e.found) > 0 || e.last().is(Stuck) }
	best := s.experiment(p, check, omission{holdsEdits: holdsEdits}, byCount)
	try := func(change func(*omission)) (remains bool) {
		if isFinal(best) {
			return true
		}
		o := best.omission
		change(&o)
		e := s.experiment(p, check, o, byCount)
		remains = isFinal(e) || !e.stopped && e.isSuspect()
		if remains {
			best = e
		}
		return remains
	}
	if byCount && !best.isSuspect() {
		try(func(o *omission) { o.earlyChecks = true })
	}
	if best.stopped || !best.isSuspect() {
		return best
	}
	if best.operations > 0 {
		best.onset = best.findOnset()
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
	b.omission = *r.omission
	if b.omission.holdsEdits {
		b.startHolding(nil, nil)
	}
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
		return o.held
	}
	return fmt.Sprintf("; this run leaves out what the relapses do not depend on (%s)", strings.Join(parts, ", ")) + o.held
}
