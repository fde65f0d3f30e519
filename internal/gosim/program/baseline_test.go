package program

import (
	"fmt"
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/server"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func TestBaselineNotesLastRequestsAndElections(t *testing.T) {
	w := newStubWorld(t, "host a runs ./kv\nclient c,d,check runs ./kv\n5s heal\nsettle 1s")
	events := &scenario.Activity{Last: map[string]sim.Time{}}
	w.plan.Baseline, w.host("check").check = events, &scenario.Expectation{}
	send := &sim.Effect[Message]{Kind: sim.Send}
	w.timeline.Add(programtest.TimeOf("4s"), func() { w.Effect(sim.Stamp{Node: w.host("d").id}, send) })
	w.play("1s a | new Leader; 1s a | term 2; 2s a | terminal; 3s a | got 2 votes;" +
		"2s c | get; 5s c | leader; 1s check | x")
	if got, want := fmt.Sprint(events.Last, events.Votes), "map[c:2s d:4s] [1s 3s]"; got != want {
		t.Errorf("have %s, want %s", got, want)
	}
}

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
		s := &Search{Base: programtest.MustParse(t, "host a runs ./kv\n"+c.lines+"\nsettle 1s"), Span: c.given}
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

func TestBaselineNotesTheRepliesOfRealServersToOthers(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers)
	w.plan.Baseline, w.host("a").serverKind = &scenario.Activity{}, &server.Kind{}
	data, control := Message{Text: record(overlay.Data, 1, "x")}, Message{Text: record(overlay.Fin, 1, "")}
	for i, in := range []sim.Input[Message]{
		{Kind: sim.Deliver, From: 1, Msg: data}, {Kind: sim.Deliver, From: 1, Msg: control},
		{Kind: sim.Deliver, From: 2, Msg: data}, {Kind: sim.Command, From: 1, Msg: data},
	} {
		w.Input(sim.Stamp{Node: 3, At: sim.Time(i)}, &in)
		w.Input(sim.Stamp{Node: 1, At: sim.Time(i)}, &in)
	}
	if got := w.plan.Baseline.Replies; len(got) != 1 || got[0] != (scenario.Reply{Server: "a", Client: "c", At: 0}) {
		t.Errorf("replies: %v, want the first from a to c", got)
	}
}
