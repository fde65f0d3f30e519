package program

import (
	"math"
	"strings"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/trace"
)

// Whole is like Words, but shows payloads in full.
func Whole() trace.Words[Message] {
	w := Words()
	w.Reword = func(m *Message, _ string) string { return m.format(math.MaxInt) }
	return w
}

// Words returns the trace formatting for messages of programs. Payloads are abbreviated.
func Words() trace.Words[Message] {
	return trace.Words[Message]{
		Reword:  func(m *Message, _ string) string { return m.String() },
		IsNoise: func(m *Message) bool { return m.Kind == Records && strings.TrimSpace(m.String()) == "" },
	}
}

// HideTraffic returns words for the plan's trace. In a cluster, messages are encrypted and commands to the control
// plane repeat the directives, so both count as noise. The line for each write stands in their place.
func HideTraffic(p *scenario.Plan, words trace.Words[Message]) trace.Words[Message] {
	if p.HasCluster() {
		words.IsNoise = func(m *Message) bool { return m.Kind == Records || m.Kind == Typed }
		words.CommandsMayBeNoise = true
	}
	return words
}
