package program

import (
	"errors"
	"slices"
	"testing"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/harness"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// A host that has had no time to run makes no progress either, so such a plan would fail even when the bug is fixed.
func TestShrinkingALivenessFailureKeepsTheRunGoingUntilALateHostStarts(t *testing.T) {
	const liveness, safety = "expect says done", "expect never wrong"
	for name, c := range map[string]struct{ start, property, earliest, latest string }{
		"a late host":                 {"30s", liveness, "30s", "41s"},
		"a host after the last fault": {"45s", liveness, "41s", "41s"},
		"an early host":               {"4s", liveness, "0s", "2s"},
		"a failure of safety":         {"30s", safety, "0s", "2s"},
	} {
		t.Run(name, func(t *testing.T) {
			p := programtest.MustParse(t, "host n1 runs ./kv\nclient c at "+c.start+" runs ./kv\n"+
				"40s crash n1 for=1s\nsettle 10s\n"+c.property)
			s := &Search{Base: p, runPlan: func(p *scenario.Plan) (*expect.Outcome, error) {
				if !p.HasDirective("crash") {
					return &expect.Outcome{}, nil
				}
				return outcomeOf(p, c.property), nil
			}}
			f := NewFinding(p, outcomeOf(p, c.property))
			s.Reduce(t.Context(), f)
			if end := f.Plan.End(); end < programtest.TimeOf(c.earliest) || end > programtest.TimeOf(c.latest) {
				t.Errorf("the faults must end between %s and %s:\n%s", c.earliest, c.latest, f.Plan)
			}
		})
	}
}

// outcomeOf returns the outcome of a run in which the host c violates some properties.
func outcomeOf(p *scenario.Plan, properties ...string) *expect.Outcome {
	o := &expect.Outcome{}
	for _, property := range properties {
		v := &expect.Violation{Property: property, Host: "c"}
		v.Cause = expect.CauseOf(p, v)
		o.Violations = append(o.Violations, v)
		o.Violation = o.Violations[0]
	}
	return o
}

func TestFewerHostsMustFailInTheSameWayAndOnlyThroughTheFaults(t *testing.T) {
	const bug, other = "expect never wrong", "expect never other"
	whole := programtest.MustParse(t, programtest.ThreeServers+"1s crash n1\nsettle 1s\n"+bug+"\n"+other)
	smaller := whole.Clone()
	smaller.Omit([]string{"n3"})
	var (
		passes, unknown = trial{Outcome: outcomeOf(whole)}, trial{Outcome: &expect.Outcome{Undecided: "no operations"}}
		hasBug, differs = trial{Outcome: outcomeOf(whole, bug)}, trial{Outcome: outcomeOf(whole, other)}
	)
	for name, c := range map[string]struct {
		faulty, faultless, control      trial
		callsOmitted, usesOmitted, want bool
	}{
		"the same failure":                {faulty: hasBug, faultless: passes, want: true},
		"no failure":                      {faulty: passes, faultless: passes},
		"another failure":                 {faulty: differs, faultless: passes},
		"a call to the omitted host":      {faulty: hasBug, faultless: passes, callsOmitted: true},
		"a new failure without faults":    {faulty: hasBug, faultless: hasBug, control: differs},
		"an old failure without faults":   {faulty: hasBug, faultless: differs, control: differs, want: true},
		"a check that may count on it":    {faulty: hasBug, faultless: differs, control: differs, usesOmitted: true},
		"no verdict without faults":       {faulty: hasBug, faultless: unknown, control: passes},
		"no verdict with all hosts":       {faulty: hasBug, faultless: unknown, control: unknown, want: true},
		"no run without faults can begin": {faulty: hasBug, faultless: trial{err: errors.New("no memory")}},
	} {
		o := &omission{Finding: NewFinding(whole, hasBug.Outcome), control: func() trial { return c.control }}
		o.controlContacts = newContacts(whole)
		o.controlContacts.calls[harness.Pair{From: "c", To: "n3"}] = c.usesOmitted
		o.run = func(p *scenario.Plan, observers ...sim.Observer[world.Message]) trial {
			if !p.HasFaults() {
				c.faultless.plan = p
				return c.faultless
			}
			if c.callsOmitted {
				observers[0].Effect(sim.Stamp{Node: 1}, &sim.Effect[world.Message]{Kind: sim.Dial, Peer: 3})
			}
			return c.faulty
		}
		if got := o.try(smaller); got != c.want || (o.Plan == smaller) != c.want {
			t.Errorf("%s: the smaller plan is accepted: %t, and kept: %t", name, got, o.Plan == smaller)
		}
	}
}

func TestHostsThatAFaultOrTheViolationNamesAreNotOmitted(t *testing.T) {
	p := programtest.MustParse(t, "host n1..n6 runs ./kv\nclient c,d runs ./kv\n1s cut n1->n2 for=1s\n2s crash n3\n"+
		"settle 1s without=n4")
	o := &omission{Finding: NewFinding(p, outcomeOf(p, scenario.Failed))}
	o.Violation.Involved = []expect.Moment{{Host: "n5"}}
	if got := harness.Join(slices.DeleteFunc(p.Hosts(), o.isNeeded)); got != "n6,d" {
		t.Errorf("%s may be omitted, want n6,d", got)
	}
}
