package world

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

func TestRoleBelongsToTheLastHostThatClaimedItWhileThatRuns(t *testing.T) {
	for _, c := range []struct{ faults, script, want string }{
		{"", "1s a | follows", ""},
		{"", "1s a | leads; 2s b | leads", "5s b typed go 1"},
		{"", "1s a | leads; 2s b exit status 0", "5s a typed go 1"},
		{"3s start a", "1s a | leads; 2s a exit status 0", ""},
		{"2s crash a for=1s", "1s a | leads", ""},
	} {
		w := newStubWorld(t, "host a,b runs ./kv\nrole leader says leads\n"+c.faults+"\n5s tell leader go 1\nsettle 1s")
		w.play(c.script)
		programtest.WantList(t, c.script+" "+c.faults, w.received, c.want)
	}
}

// Package expect tests the verdicts. This tests that the world passes on each kind of event.
func TestJudgeLearnsWhatHappensToTheHosts(t *testing.T) {
	const progress = "expect progress within 2s while 1 of a"
	for _, c := range []struct{ lines, script, want string }{
		{"", "3s a signal: terminated", scenario.Failed + ": 3s a: signal: terminated"},
		{"1s stop a", "3s a signal: terminated", ""},
		{"1s stop a\n2s crash a for=1s", "4s a signal: terminated", scenario.Failed + ": 4s a: signal: terminated"},
		{"expect says up", "5s a | up", ""},
		{"expect never bad", "1s a | bad", "expect never bad: 1s a: bad"},
		{"expect one leads\n2s crash a for=1s", "1s a | state leads; 4s b | state leads", ""},
		{"0s full-disk a for=5s\n" + progress, "",
			progress + " (deadline): 7s: no progress since 0s, although a had no fault for 2s"},
	} {
		if got := newStubWorld(t, "host a,b runs ./kv\n"+c.lines+"\n5s heal\nsettle 10s").play(c.script); got != c.want {
			t.Errorf("%q with %q:\nhave %s\nwant %s", c.lines, c.script, got, c.want)
		}
	}
}
