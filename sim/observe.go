package sim

import "slices"

// Stamp says when and why a step happened.
type Stamp struct {
	Step  uint64 // number of the step, from 1
	Cause uint64 // the step that scheduled this one; 0 is the world outside
	Root  uint32 // the outside event this step descends from, numbered from 1
	At    Time
	Node  NodeID
}

// Outside is an external event: a start, an injected fault or a command.
type Outside struct {
	Root uint32 // its number, from 1
	Name string // start, crash, cut, command, ...
	Node NodeID // the host, or the near end of the link; 0 if none
	Peer NodeID // the far end of the link; 0 if none

	Span  Duration // of slow and skew; 0 ends them
	Count int      // of overload and crash-after
}

// Observer sees everything that happens, in order. It must not change what it is shown and must not keep
// pointers to it. Observers never influence the run.
type Observer[M Canonical] interface {
	// Input is called before the node takes the step.
	Input(s Stamp, in *Input[M])
	// Effect is called for each effect the world applies, after the step.
	Effect(s Stamp, e *Effect[M])
	// Event is called when something happens from outside.
	Event(at Time, e Outside)
}

// An EffectTracer is an observer that finds out which code asks for each effect. A world has at most one.
type EffectTracer interface {
	// Requested is called on the stack of the node, once for each effect of a step and in the same order.
	Requested()
}

// observers are those of a world, in the order in which they were added.
type observers[M Canonical] struct {
	all     []Observer[M]
	inputs  [Overflow + 1][]Observer[M] // by kind
	effects [Refused + 1][]Observer[M]
}

// Interest says which kinds of inputs and effects an observer looks at. An empty list stands for all of them.
type Interest struct {
	Inputs  []InputKind
	Effects []EffectKind
}

// Observe adds an observer.
func (w *World[M]) Observe(o Observer[M]) { w.ObserveOnly(o, Interest{}) }

// ObserveOnly adds an observer that sees all external events, but only the kinds of inputs and effects that the
// Interest lists. An empty list means all kinds. Filtering here saves a call per event.
func (w *World[M]) ObserveOnly(o Observer[M], interest Interest) {
	lists := &w.observers
	lists.all = append(lists.all, o)
	if tracer, ok := o.(EffectTracer); ok {
		w.out.tracer = tracer
	}
	for kind := range lists.inputs {
		if len(interest.Inputs) == 0 || slices.Contains(interest.Inputs, InputKind(kind)) {
			lists.inputs[kind] = append(lists.inputs[kind], o)
		}
	}
	for kind := range lists.effects {
		if len(interest.Effects) == 0 || slices.Contains(interest.Effects, EffectKind(kind)) {
			lists.effects[kind] = append(lists.effects[kind], o)
		}
	}
}
