package samestate

import (
	"slices"
	"testing"

	"gyre/sim"
)

type number int64

func (n number) Canon(c *sim.Canon) { c.Int("", int64(n)) }

type (
	input  = sim.Input[number]
	effect = sim.Effect[number]
)

// puppet is a node whose next effect and next state the test decides.
type puppet struct {
	state, next number
	effect      effect
}

func (p *puppet) Canon(c *sim.Canon) { p.state.Canon(c) }

func (p *puppet) Step(_ sim.Time, _ *input, out *sim.Outbox[number]) {
	out.Put(p.effect)
	p.state = p.next
}

// A step describes what a puppet gets and does.
type step struct {
	id sim.NodeID
	in input
	puppet
}

// watch takes the steps at the times 0, 1 and so on. They share an outbox.
func watch(steps ...step) *Steps[number] {
	s, out := New[number](), sim.NewOutbox[number](nil)
	for i, step := range steps {
		s.Wrap(step.id, &step.puppet, nil).Step(sim.Time(i), &step.in, out)
	}
	return s
}

func TestOnlyEqualStatesAndInputsAreCompared(t *testing.T) {
	for _, other := range []step{
		{id: 1}, {puppet: puppet{state: 1}}, {in: input{Kind: sim.Deliver}}, {in: input{Lane: 1}}, {in: input{Timer: 1}},
		{in: input{From: 1}}, {in: input{Accepted: true}}, {in: input{Network: true}}, {in: input{Op: 1}},
		{in: input{Conn: 1}}, {in: input{Msg: 1}},
	} {
		if s := watch(step{}, other, other); s.Repeated != 1 || s.Differed != nil {
			t.Errorf("%+v: %d repeated, want 1; differences: %v", other, s.Repeated, s.Differed)
		}
	}
}

func TestAnotherResultIsADifference(t *testing.T) {
	first := step{id: 3, in: input{Kind: sim.Expire}, puppet: puppet{effect: effect{Kind: sim.Send}}}
	others := []puppet{{next: 1, effect: first.effect}}
	for _, e := range []effect{{Lane: 1}, {Timer: 1}, {Peer: 1}, {After: 1}, {Op: 1}, {Conn: 1}, {Msg: 1}} {
		e.Kind = sim.Send
		others = append(others, puppet{effect: e})
	}
	for _, other := range append(others, puppet{effect: effect{Kind: sim.Close}}) {
		s := watch(step{}, first, step{first.id, first.in, other})
		if want := []Difference{{Node: 3, First: 1, Again: 2, Input: sim.Expire}}; !slices.Equal(s.Differed, want) {
			t.Errorf("%+v: got %v, want %v", other, s.Differed, want)
		}
	}
}

func TestBootsRefusalsAndNotesAreNoDifference(t *testing.T) {
	boot := input{Kind: sim.Boot}
	for name, steps := range map[string][]step{
		"boot":    {{in: boot}, {in: boot, puppet: puppet{next: 1}}},
		"refusal": {{}, {puppet: puppet{next: 1, effect: effect{Kind: sim.Refused}}}},
		"note":    {{}, {puppet: puppet{effect: effect{Kind: sim.Note}}}},
	} {
		if s := watch(steps...); s.Differed != nil {
			t.Errorf("%s: %v", name, s.Differed)
		}
	}
}

func TestDifferencesAreLimited(t *testing.T) {
	steps := make([]step, maxDifferences+2)
	steps[0].next = 1
	if s := watch(steps...); len(s.Differed) != maxDifferences || s.Repeated != maxDifferences+1 {
		t.Errorf("%d of %d repeated steps differed", len(s.Differed), s.Repeated)
	}
}
