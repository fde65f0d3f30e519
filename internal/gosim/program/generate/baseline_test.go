package generate

import (
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func TestPeriodOfFaultsFitsTheBaselineRun(t *testing.T) {
	for _, c := range []struct {
		name, lines string
		given       sim.Duration
		clientEnds  []string
		ready       sim.Time
		want        string
	}{
		{"no clients", "", 0, nil, sim.Never, "1m"},
		{"clients end early", "", 0, []string{"20s", "9s", "1s"}, sim.Never, "22s"},
		{"clients end at once", "", 0, []string{"1s"}, sim.Never, "5s"},
		{"clients never end", "", 0, []string{"60s"}, sim.Never, "1m"},
		{"own faults", "30s crash a for=3s", 0, []string{"1s"}, sim.Never, "33s"},
		{"rule with an end", "faults crash until 40s", 0, []string{"1s"}, sim.Never, "40s"},
		{"rule with a start", "faults crash from 40s", 0, []string{"1s"}, sim.Never, "100s"},
		{"rule without times", "faults crash", 0, []string{"1s"}, sim.Never, "5s"},
		{"set by the caller", "", 30 * sim.Second, []string{"1s"}, sim.Never, "30s"},
		{"test", "test t runs ./t", 0, []string{"1s"}, sim.Never, "1m"},
		{"setup within the period", "", 0, nil, programtest.TimeOf("60s"), "1m"},
		{"slow setup", "", 0, nil, programtest.TimeOf("70s"), "130s"},
	} {
		s := &Generator{Base: programtest.MustParse(t, "host a runs ./kv\n"+c.lines+"\nsettle 1s"), Span: c.given}
		events := &scenario.Activity{Last: map[string]sim.Time{}, Votes: []sim.Time{1}}
		for _, at := range c.clientEnds {
			events.Last[at] = programtest.TimeOf(at)
		}
		s.learnFaultTimes(events, c.ready, s.span())
		if kinds := 1 + min(1, len(c.clientEnds)); sim.Time(s.span()) != programtest.TimeOf(c.want) || len(s.hotspots) != kinds {
			t.Errorf("%s: a period of %s, want %s; hotspots %v", c.name, s.span(), c.want, s.hotspots)
		}
	}
}
