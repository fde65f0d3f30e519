package debugger

import (
	"testing"

	"gyre/internal/gosim/program/world"
	"gyre/internal/report/recording"
	"gyre/sim"
)

// The debugger shows the state that a program has reported last, until the program ends.
func TestPrintedStateIsShownUntilExit(t *testing.T) {
	b := &stateObserver{tracks: []*recording.Track{{}, {}}}
	for at, m := range []world.Message{
		{Kind: world.Output, Text: "state follower"}, {Kind: world.Output, Text: "hello"},
		{Kind: world.Output, Text: "state leader"}, {Kind: world.Exit, Text: "exit status 0"},
	} {
		b.Effect(sim.Stamp{At: sim.Time(at), Node: 2}, &sim.Effect[world.Message]{Kind: sim.Note, Msg: m})
	}
	for at, want := range []string{"follower", "follower", "leader", ""} {
		if have := b.tracks[1].Value(sim.Time(at)); have != want {
			t.Errorf("at %d: want %q, have %q", at, want, have)
		}
	}
}
