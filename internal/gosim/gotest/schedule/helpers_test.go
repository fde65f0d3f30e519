package schedule

import (
	"testing"

	"gyre/internal/finding"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/fakebin"
)

// logDraw returns the log of a random number that goroutine 1 draws in a line.
func logDraw(draw uint32, state uint64, line int) string {
	return fakebin.LogPoint(overlay.PointDraw, 1, draw, state, "rand.Int@math/rand/a.go:1 m.TestA@"+fakebin.LineAt(line))
}

func fileOf(t *testing.T, cause finding.Cause, sched string) *File {
	return &File{Saved: finding.Saved{Record: finding.Record{Cause: cause}}, Schedule: mustParseSchedule(t, sched)}
}

func mustParseSchedule(t *testing.T, text string) Saved {
	t.Helper()
	s, err := Parse(text)
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	return s
}
