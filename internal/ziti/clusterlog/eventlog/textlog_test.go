package eventlog

import (
	"testing"
	"time"
)

func TestLinesWithEventsExtendThePeriod(t *testing.T) {
	first := time.Date(2026, time.April, 8, 10, 0, 0, 0, time.UTC)
	last := first.Add(time.Hour)
	var s textParser
	for _, at := range []time.Time{first, last} {
		line := `{"msg":"created terminator","terminatorId":"t1","time":"` + at.Format(time.RFC3339) + `"}`
		if events, _ := s.parseLine([]byte(line)); len(events) != 1 {
			t.Fatalf("%s: got %d events, want 1", line, len(events))
		}
	}
	if !s.period.From.Equal(first) || !s.period.To.Equal(last) {
		t.Errorf("got %v, want the period from %v to %v", s.period, first, last)
	}
}
