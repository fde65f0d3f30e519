package verdict_test

import (
	"slices"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

func TestRemarksFollowTheSentence(t *testing.T) {
	plain := verdict.Verdict{Text: "it spins"}
	plain.Remark("%d times", 3)
	var parts verdict.Verdict
	parts.Say(verdict.Sentence{Who: "web", What: "it spins"})
	if parts.Text != "web: it spins" || plain.Text != "it spins; 3 times" {
		t.Errorf("got %q and %q", parts.Text, plain.Text)
	}
	parts.Remark("often")
	parts.Remark("fast")
	want := verdict.Sentence{Who: "web", What: "it spins", More: "often; fast"}
	if parts.Sentence() != want || parts.Text != "web: it spins; often; fast" || want.Brief() != "web: it spins" {
		t.Errorf("got %q with the parts %#v", parts.Text, parts.Sentence())
	}
}

func TestUnknownPropertyRanksLast(t *testing.T) {
	first, last, unknown := verdict.About("no-spin"), verdict.About("keeps-cost"), verdict.About("mine")
	want := verdict.Property{Name: "mine", Rank: last.Rank + 1, Fails: "fails", Mark: verdict.Other}
	if first.Rank != 0 || first.Mark != verdict.Spins || unknown != want {
		t.Errorf("got %+v and %+v", first, unknown)
	}
}

func TestModesHaveNames(t *testing.T) {
	for mode, want := range []string{"?", "always", "quiet", "at-rest", "?"} {
		if got := verdict.Mode(mode).String(); got != want {
			t.Errorf("mode %d is %q, want %q", mode, got, want)
		}
	}
}

func TestLastIsTheNewestStepOfTheEvidence(t *testing.T) {
	older, newer := verdict.Undo{Applied: 2}, verdict.Undo{Applied: 9}
	for _, e := range []verdict.Evidence{{Step: 9, Undo: older}, {Step: 1, Undo: newer}, {Undo: older, Cycle: newer}} {
		if e.Last() != 9 {
			t.Errorf("%+v: got %d, want 9", e, e.Last())
		}
	}
}

func TestTurnRecordsEachDeedOnce(t *testing.T) {
	applied := verdict.Deed{What: "applied", Plain: "stored", Term: "t1", Index: 9, Rest: " again"}
	rested := verdict.Deed{What: "rested"}
	var turn verdict.Turn
	turn.Add([]verdict.Deed{applied, rested, applied})
	if want := []string{"applied t1 at index 9 again", "rested"}; !slices.Equal(turn.Wrote, want) {
		t.Errorf("got %q, want %q", turn.Wrote, want)
	}
	if applied.Brief("it") != "stored it again" || rested.Brief("it") != "rested" {
		t.Errorf("in brief: %q and %q", applied.Brief("it"), rested.Brief("it"))
	}
}

func TestWordsOmitWhatIsNotKnown(t *testing.T) {
	d := verdict.Dispute{Turns: []verdict.Turn{
		{Party: "a", From: 1},
		{Party: "a", Read: "a tick"},
		{At: sim.Time(sim.Second), Party: "a", Read: "a reply", From: 1, Version: 4, Wrote: []string{"x", "y"}},
	}}
	want := []string{
		"0.000s  a", "0.000s  a got a tick", "1.000s  a got a reply from ctl1 with the log at index 4: x, y",
	}
	if got := d.Words(&model.Names{Nodes: []string{"", "ctl1"}}); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDiagramLeadsBackOnlyIfTheCycleIsClosed(t *testing.T) {
	d := verdict.Dispute{Class: "echo", Turns: []verdict.Turn{
		{Node: 1, Party: "a", Read: "reply", Wrote: []string{"x#1", "y;"}},
		{Node: 2, Party: "b", Read: "request"},
		{Node: 1, Party: "a"},
	}}
	open := strings.Join([]string{"sequenceDiagram", "participant a", "participant b", "loop echo",
		"Note over a: x#35;1, y#59;", "a->>b: request", "b->>a: the log", ""}, "\n  ")
	if got, want := d.Mermaid(), open+"end\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	d.Closed = true
	if got, want := d.Mermaid(), open+"a->>a: reply\n  end\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
