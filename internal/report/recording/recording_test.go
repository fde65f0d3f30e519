package recording

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/internal/trace"
	"gyre/sim"
)

func TestTrackHasItsValueFromTheTimeOfTheChange(t *testing.T) {
	var track Track
	for at, value := range []string{"", "a", "a", "b", ""} {
		track.Set(sim.Time(10*at), value)
	}
	if want := []Change{{10, "a"}, {30, "b"}, {40, ""}}; !slices.Equal(track.Changes, want) {
		t.Errorf("got %v, want %v", track.Changes, want)
	}
	for at, want := range map[sim.Time]string{9: "", 10: "a", 29: "a", 30: "b", 40: ""} {
		if got := track.Value(at); got != want {
			t.Errorf("at %d: %q, want %q", at, got, want)
		}
	}
}

func fullRecorder() *Events[noMessage] {
	hosts := []string{"", "a", "b"}
	return Record(hosts, hostNames(hosts), trace.Words[noMessage]{}, Detail{})
}

type hostNames []string

func (h hostNames) Name(_ sim.Class, id uint64) string { return h[id] }

func TestDeliveryCompletesTheOldestMessageAndCausesWhatFollows(t *testing.T) {
	type (
		input  = sim.Input[noMessage]
		effect = sim.Effect[noMessage]
	)
	r := fullRecorder()
	r.Event(1, sim.Outside{Root: 1, Name: string(sim.Resumed), Node: 1})
	first := sim.Stamp{Step: 1, Root: 1, At: 1, Node: 1}
	r.Input(first, &input{Kind: sim.Boot})
	for range 3 {
		r.Effect(first, &effect{Kind: sim.Datagram, Peer: 2})
	}
	r.Effect(first, &effect{Kind: sim.Arm}) // The trace hides timers.
	r.Input(sim.Stamp{Step: 2, Cause: 1, Root: 1, At: 2, Node: 2}, &input{Kind: sim.Deliver, From: 1})
	last := sim.Stamp{Step: 3, Cause: 1, Root: 1, At: 3, Node: 2}
	r.Input(last, &input{Kind: sim.Deliver, From: 1})
	r.Effect(last, &effect{Kind: sim.Note})

	run := r.Finish(Slots - 1) // Each instant has a slot.
	for i := range run.Events {
		run.Events[i].Mark, run.Events[i].Text = 0, ""
	}
	want := []Event{
		{At: 1, Node: 1, Cause: NoEvent},
		{At: 1, Node: 1, Cause: 0},
		{At: 1, Node: 1, To: 2, Cause: 1, ArrivedAt: 2},
		{At: 1, Node: 1, To: 2, Cause: 1, ArrivedAt: 3},
		{At: 1, Node: 1, To: 2, Cause: 1, ArrivedAt: sim.Never},
		{At: 3, Node: 2, Cause: 3},
	}
	if !slices.Equal(run.Events, want) {
		t.Fatalf("got  %+v\nwant %+v", run.Events, want)
	}
	if run.Activity[1][1] != 5 || run.Activity[2][3] != 1 || run.End != Slots-1 || len(run.Tracks) > 0 {
		t.Errorf("activity %v and %v, end %d, tracks %v", run.Activity[1][:4], run.Activity[2][:4], run.End, run.Tracks)
	}
	if e := run.Events; e[1].IsMessage() || e[1].Arrived() || !e[2].Arrived() || e[4].Arrived() || !e[4].IsMessage() {
		t.Error("the boot, the delivered message and the lost one are not told apart")
	}
}

func TestFaultsBecomeTracksInTheOrderOfTheirHosts(t *testing.T) {
	r := fullRecorder()
	r.Effect(sim.Stamp{At: 1, Node: 2}, &sim.Effect[noMessage]{Kind: sim.Exit})
	r.Event(2, sim.Outside{Name: string(sim.LinkCut), Node: 1, Peer: 2})
	r.Event(3, sim.Outside{Name: string(sim.Paused), Node: 1})
	r.Event(4, sim.Outside{Name: string(sim.Commanded), Node: 1})
	r.Event(5, sim.Outside{Name: string(sim.LinkMended), Node: 1, Peer: 2})
	r.Input(sim.Stamp{Step: 1, At: 6, Node: 2}, &sim.Input[noMessage]{Kind: sim.Boot})
	run := r.Finish(10)
	want := []*Track{
		{Kind: Process, Host: "a", Changes: []Change{{3, "paused"}}},
		{Kind: Link, Host: "a", About: "b", Changes: []Change{{2, "cut"}, {5, ""}}},
		{Kind: Process, Host: "b", Changes: []Change{{1, "down"}, {6, ""}}},
	}
	if diff := cmp.Diff(want, run.Tracks); diff != "" {
		t.Errorf("-want +got\n%s", diff)
	}
	if len(run.Events) != 5 {
		t.Errorf("want all events but the command, got %+v", run.Events)
	}
}
