// Package handover carries a failing run from go test, where simtest runs it, to the gyre command,
// which renders it. The test binary thus needs none of the reports.
package handover

import (
	"strings"

	"gyre/internal/explain"
	"gyre/internal/trace"
	"gyre/sim"
)

// A Run is a run that fails.
type Run struct {
	Seed, Plan           string
	Property, Rung, Text string
	At                   sim.Time // of the failure, which ends the run
	Explanation          *explain.Explanation

	Hosts []string // by sim.NodeID, less 1
	Calls []Call   // of an observer, in order
}

// A Call is one call of a sim.Observer. One of its pointers is set.
type Call struct {
	sim.Stamp
	Input   *sim.Input[Text]  `json:",omitempty"`
	Effect  *sim.Effect[Text] `json:",omitempty"`
	Outside *sim.Outside      `json:",omitempty"`
}

// A Text is a message in its canonical form.
type Text struct {
	Line  string
	Noise bool // traces hide it by default
}

// Canon implements sim.Canonical.
func (t Text) Canon(c *sim.Canon) { c.Str("", t.Line) }

// Words says how the messages of a Run are shown.
func Words() trace.Words[Text] {
	return trace.Words[Text]{
		IsNoise: func(t *Text) bool { return t.Noise },
		Timer:   func(_ sim.NodeID, in *sim.Input[Text]) string { return in.Msg.Line },
	}
}

// Replay shows the run to an observer.
func (r *Run) Replay(o sim.Observer[Text]) {
	for _, c := range r.Calls {
		switch {
		case c.Input != nil:
			o.Input(c.Stamp, c.Input)
		case c.Effect != nil:
			o.Effect(c.Stamp, c.Effect)
		case c.Outside != nil:
			o.Event(c.At, *c.Outside)
		}
	}
}

// Observe returns an observer that adds its calls to r. names resolves the IDs in messages. words says how to
// word them, and which are noise.
func Observe[M sim.Canonical](r *Run, names sim.Namer, words trace.Words[M]) sim.Observer[M] {
	return observer[M]{r, sim.NewText(names), words}
}

type observer[M sim.Canonical] struct {
	run   *Run
	canon *sim.Canon
	words trace.Words[M]
}

// text returns the text of a message, if the input or effect has one. Another may be a nil pointer.
func (o observer[M]) text(m M, isSet bool) Text {
	if !isSet {
		return Text{}
	}
	o.canon.Reset(0)
	m.Canon(o.canon)
	text := strings.TrimSpace(o.canon.Text())
	if o.words.Reword != nil {
		text = o.words.Reword(&m, text)
	}
	return Text{text, o.words.IsNoise != nil && o.words.IsNoise(&m)}
}

// Input implements sim.Observer.
func (o observer[M]) Input(s sim.Stamp, in *sim.Input[M]) {
	hasMessage := in.Kind == sim.Deliver || in.Kind == sim.Command || in.Kind == sim.Work || in.Kind == sim.Overflow
	text := o.text(in.Msg, hasMessage)
	if in.Kind == sim.Expire && o.words.Timer != nil {
		text = Text{o.words.Timer(s.Node, in), false}
	}
	o.run.Calls = append(o.run.Calls, Call{Stamp: s, Input: &sim.Input[Text]{
		Kind: in.Kind, Accepted: in.Accepted, From: in.From, Timer: in.Timer, Life: in.Life, Conn: in.Conn,
		Msg: text,
	}})
}

// Effect implements sim.Observer. It keeps only the effects that a trace shows by default.
func (o observer[M]) Effect(s sim.Stamp, e *sim.Effect[M]) {
	hasMessage := false
	switch e.Kind {
	case sim.Send, sim.Refused, sim.Datagram, sim.Reply, sim.Note:
		hasMessage = true
	case sim.Dial, sim.Close, sim.Exit:
	default:
		return
	}
	o.run.Calls = append(o.run.Calls, Call{Stamp: s, Effect: &sim.Effect[Text]{
		Kind: e.Kind, Peer: e.Peer, After: e.After, Conn: e.Conn, Msg: o.text(e.Msg, hasMessage),
	}})
}

// Event implements sim.Observer.
func (o observer[M]) Event(at sim.Time, e sim.Outside) {
	o.run.Calls = append(o.run.Calls, Call{Stamp: sim.Stamp{At: at}, Outside: &e})
}
