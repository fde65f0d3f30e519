package sim

import (
	"testing"

	"pgregory.net/rapid"
)

// restless is a node that exits in its first step. Its state must not be visited before that step.
type restless struct {
	t      *testing.T
	booted bool
}

func (n *restless) Step(_ Time, in *Input[word], out *Outbox[word]) {
	n.booted = true
	if in.Kind == Boot {
		out.Exit(Second)
	}
}

func (n *restless) Canon(*Canon) {
	if !n.booted {
		n.t.Error("the state of a process was visited before its first step")
	}
}

// TestStateBeforeFirstStep asks for the world's state between the restart of a process and its first step.
func TestStateBeforeFirstStep(t *testing.T) {
	w := New[word](Config{})
	host := w.AddHost("a", nil, func(uint32) Node[word] { return &restless{t: t} })
	w.Start(host)
	w.State()
	for checks := range 3 { // a life has two events: its restart and its first step
		for range checkpointEvery + 1 {
			if _, err := w.Step(Never); err != nil {
				t.Fatal(checks, err)
			}
		}
	}
}

// A chatty node sends its peer a datagram and dials it every millisecond, and exits on a command.
type chatty struct {
	t      *rapid.T
	peer   NodeID
	booted bool
}

func (*chatty) Canon(*Canon) {}

func (n *chatty) Step(_ Time, in *Input[word], out *Outbox[word]) {
	if n.booted == (in.Kind == Boot) {
		n.t.Fatalf("an input of kind %d; booted: %t", in.Kind, n.booted)
	}
	n.booted = true
	switch in.Kind {
	case Boot, Expire:
		out.Datagram(n.peer, in.Msg)
		out.Dial(n.peer, in.Msg)
		out.Arm(1, Millisecond)
	case Command:
		out.Exit(Millisecond)
	default:
	}
}

func TestBootIsTheFirstInputOfEveryProcess(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := New[word](Config{
			Seed: Seed(rapid.Uint64().Draw(t, "seed")), Shuffle: rapid.Bool().Draw(t, "shuffle"),
			Link: Link{Latency: Millisecond * Duration(rapid.IntRange(0, 2).Draw(t, "latency"))},
		})
		for i, name := range []string{"a", "b"} {
			w.Start(w.AddHost(name, nil, func(uint32) Node[word] { return &chatty{t: t, peer: NodeID(2 - i)} }))
		}
		var exit word
		actions := []func(NodeID){
			func(id NodeID) { w.Crash(id); w.Start(id) }, func(id NodeID) { w.Command(id, exit) },
			w.Crash, w.Start, w.Pause, w.Resume,
		}
		for range 40 {
			rapid.SampledFrom(actions).Draw(t, "action")(NodeID(rapid.IntRange(1, 2).Draw(t, "host")))
			for range rapid.IntRange(0, 8).Draw(t, "events") {
				if _, err := w.Step(w.Now().Add(Millisecond)); err != nil {
					t.Fatal(err)
				}
			}
		}
	})
}
