package simtest

import (
	"io"
	"math"
	"strings"

	"gyre/internal/redact"
	"gyre/internal/trace"
	"gyre/sim"
)

// tail is an io.Writer that keeps only the last lines written to it.
type tail struct {
	limit int
	lines []string
	part  string // an incomplete line
}

func (t *tail) Write(text []byte) (int, error) {
	whole := strings.Split(t.part+string(text), "\n")
	t.part = whole[len(whole)-1]
	t.lines = append(t.lines, whole[:len(whole)-1]...)
	if extra := len(t.lines) - t.limit; extra > t.limit {
		t.lines = append([]string{}, t.lines[extra:]...)
	}
	return len(text), nil
}

// last returns the last lines.
func (t *tail) last() []string { return t.lines[max(0, len(t.lines)-t.limit):] }

// traceTail returns a tail for the trace of a run, and a function that makes a world write its trace there.
func traceTail[M sim.Canonical](most int) (*tail, func(*Bed[M]) func()) {
	t := &tail{limit: most}
	return t, traceTo[M](&redact.Writer{To: t})
}

// traceWords makes a run find the lines of its timers, and returns the words with which a trace names them.
func (b *Bed[M]) traceWords() trace.Words[M] {
	b.findTimerLines(math.MaxUint64)
	return trace.Words[M]{Timer: b.describeTimer}
}

// traceTo returns a hook for runOnce that writes the trace of a run to w. Writing to w must not fail.
func traceTo[M sim.Canonical](w io.Writer) func(*Bed[M]) func() {
	return func(b *Bed[M]) func() {
		text := trace.Trace(w, trace.Options{Names: b, Hosts: len(b.hosts), ShowInternal: true}, b.traceWords())
		b.observe(text)
		return func() { _ = text.Flush() }
	}
}
