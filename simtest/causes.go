package simtest

import (
	"fmt"
	"io"
	"slices"

	"gyre/internal/explain"
	"gyre/internal/trace"
	"gyre/sim"
)

// maxCauses is the number of steps that the explanation of a failure has at most. These are the latest ones.
const maxCauses = 12

// A causeLog observes a run, and keeps for each step of a node what has caused it.
type causeLog[M sim.Canonical] struct {
	names  sim.Namer
	tracer *trace.Tracer[M]
	line   trace.Line // the latest one of the tracer

	steps   map[uint64]loggedStep
	last    uint64
	heard   map[sim.NodeID]uint64   // the latest step in which each host has received a message
	outside map[uint32]explain.Step // by sim.Stamp.Root
}

type loggedStep struct {
	sim.Stamp
	kind  sim.InputKind
	from  sim.NodeID
	text  string
	heard uint64 // the latest earlier step in which its host has received a message
}

func logCauses[M sim.Canonical](b *Bed[M]) *causeLog[M] {
	l := &causeLog[M]{
		names: b, steps: map[uint64]loggedStep{}, heard: map[sim.NodeID]uint64{}, outside: map[uint32]explain.Step{},
	}
	options := trace.Options{Names: b, ShowNoise: true, OnLine: func(line trace.Line) { l.line = line }}
	l.tracer = trace.Trace(io.Discard, options, b.traceWords())
	b.observe(l)
	return l
}

// Input implements sim.Observer.
func (l *causeLog[M]) Input(s sim.Stamp, in *sim.Input[M]) {
	l.tracer.Input(s, in)
	step := loggedStep{s, in.Kind, in.From, l.line.Text, l.heard[s.Node]}
	switch {
	case in.Kind == sim.Deliver:
		l.heard[s.Node] = s.Step
	case in.Kind == sim.Boot:
		delete(l.heard, s.Node) // What a host had heard before it crashed decides nothing.
		step.text = "starts"
		if in.Life > 1 {
			step.text = "starts again"
		}
	case l.line.Peer != "":
		step.text += " " + l.line.Peer
	}
	l.steps[s.Step], l.last = step, s.Step
}

// Effect implements sim.Observer.
func (*causeLog[M]) Effect(sim.Stamp, *sim.Effect[M]) {}

// Event implements sim.Observer.
func (l *causeLog[M]) Event(at sim.Time, e sim.Outside) {
	l.line = trace.Line{}
	l.tracer.Event(at, e)
	if l.line.Text != "" { // Starts and commands have no line, since they are steps.
		l.outside[e.Root] = explain.Step{
			Kind: explain.Fault, At: explain.At(at), Actor: l.name(e.Node), Peer: l.name(e.Peer), Text: l.line.Text,
		}
	}
}

// explanation returns the chain of causes of the run's last step, or nil if no node has taken one.
func (l *causeLog[M]) explanation() *explain.Explanation {
	var steps []explain.Step // the latest first
	for s, ok := l.steps[l.last]; ok; {
		step := l.explainStep(s)
		// A ticker would fill the chain with itself.
		cause, earlier := s.Cause, 0
		for s.kind == sim.Expire && l.steps[cause].kind == sim.Expire && l.steps[cause].text == s.text {
			cause, earlier = l.steps[cause].Cause, earlier+1
		}
		previous, hasCause := l.steps[cause]
		if earlier > 0 && !hasCause && cause != 0 { // A long run is logged only in part.
			step.Text += ", which keeps firing"
		} else if earlier > 0 {
			step.Text += fmt.Sprintf(", which has fired %d times in a row", earlier+1)
		}
		steps = append(steps, step)
		if fault, isFault := l.outside[s.Root]; isFault && cause == 0 {
			steps = append(steps, fault)
		}
		s, ok = previous, hasCause
	}
	if len(steps) == 0 {
		return nil
	}
	steps[0].Decides = true
	kept := steps[:min(len(steps), maxCauses)]
	slices.Reverse(kept)
	return &explain.Explanation{
		Summary: "Each of these steps causes the next, and the failure shows after the last",
		Steps:   kept, Omitted: len(steps) - len(kept),
	}
}

// explainStep describes a step. A message has the time at which it was sent, if the log has that.
func (l *causeLog[M]) explainStep(s loggedStep) explain.Step {
	step := explain.Step{Kind: explain.Event, At: explain.At(s.At), Actor: l.name(s.Node), Text: s.text}
	if s.kind == sim.Deliver {
		step.Kind, step.Actor, step.Peer = explain.Message, l.name(s.from), step.Actor
		if sender, isLogged := l.steps[s.Cause]; isLogged {
			step.At = explain.At(sender.At)
		}
	}
	return step
}

func (l *causeLog[M]) name(id sim.NodeID) string {
	if id == 0 {
		return ""
	}
	return l.names.Name(sim.Nodes, uint64(id))
}
