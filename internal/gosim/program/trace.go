package program

import (
	"math"
	"strings"

	"gyre/internal/report/trace"
)

// Whole is as Words, but shows all that programs send.
func Whole() trace.Words[Message] {
	w := Words()
	w.Plain = func(m *Message, _ string) string { return m.format(math.MaxInt) }
	return w
}

// Words says how a trace shows what programs send and print.
func Words() trace.Words[Message] {
	return trace.Words[Message]{
		Plain: func(m *Message, _ string) string { return m.String() },
		Noise: func(m *Message) bool { return m.Kind == Records && strings.TrimSpace(m.String()) == "" },
	}
}
