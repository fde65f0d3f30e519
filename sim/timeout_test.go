package sim

import (
	"slices"
	"strings"
	"testing"
)

func TestSilentConnectionTimesOut(t *testing.T) {
	wait := func(s *stage, d Duration) {
		if err := s.RunUntil(s.Now().Add(d)); err != nil {
			t.Fatal(err)
		}
	}
	for name, c := range map[string]struct {
		faults func(s *stage)
		want   Duration // when b's end times out; 0 is never
	}{
		"cut towards it":   {func(s *stage) { s.Cut(s.a, s.b) }, 10 * Second},
		"cut away from it": {func(s *stage) { s.Cut(s.b, s.a) }, 10 * Second},
		"stalled":          {func(s *stage) { s.Stall(s.a, s.b) }, 10 * Second},
		"half-open":        {func(s *stage) { s.HalfOpen(s.a, s.b); s.Mend(s.a, s.b) }, 10 * Second},
		"paused peer":      {func(s *stage) { s.Pause(s.a) }, 0},
		"healed":           {func(s *stage) { s.Cut(s.a, s.b); wait(s, 9*Second); s.Mend(s.a, s.b) }, 0},
		"second fault":     {func(s *stage) { s.Cut(s.a, s.b); wait(s, 9*Second); s.Stall(s.a, s.b) }, 10 * Second},
		"sending":          {func(s *stage) { s.Cut(s.a, s.b); wait(s, Second); s.Command(s.b, "send x") }, 31 * Second},
	} {
		s := newStage(t, Config{})
		s.SetConnTimeouts(func(node, _ NodeID) ConnTimeouts {
			return map[NodeID]ConnTimeouts{s.b: {Idle: 10 * Second, Unacked: 30 * Second}}[node]
		})
		s.Command(s.a, "dial")
		wait(s, 0)
		c.faults(s)
		wait(s, Hour)
		var want []string
		if c.want != 0 {
			want = []string{Time(c.want).String() + " b down by the network"}
		}
		got := slices.DeleteFunc(s.log, func(line string) bool { return !strings.Contains(line, "b down") })
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
