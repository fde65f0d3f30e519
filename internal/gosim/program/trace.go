package program

import (
	"math"
	"strings"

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
