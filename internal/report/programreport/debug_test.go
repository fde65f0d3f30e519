package programreport

import (
	"errors"
	"reflect"
	"testing"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/report/debugger"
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

// recordTwoHosts records a stub run in which the second host prints its state, and then violates an expectation.
func recordTwoHosts(t *testing.T, runErr error) (*debugger.Screen, error) {
	t.Helper()
	p, err := scenario.Parse("kv.txt", "host n1,n2 runs ./kv\nseed 4\nsettle 1m\n")
	if err != nil {
		t.Fatal(err)
	}
	return Record(p, func(_ *scenario.Plan, observers ...sim.Observer[world.Message]) (*expect.Outcome, error) {
		for _, o := range observers {
			o.Effect(sim.Stamp{At: 5, Node: 2}, &sim.Effect[world.Message]{
				Kind: sim.Note, Msg: world.Message{Kind: world.Output, Text: "state leader"},
			})
		}
		v := &expect.Violation{Property: "expect never leader", At: 5, Text: "n2 leads"}
		return &expect.Outcome{Virtual: sim.Minute, Violation: v}, runErr
	})
}

func TestRecordKeepsStatesAndViolation(t *testing.T) {
	s, err := recordTwoHosts(t, nil)
	if err != nil {
		t.Fatal(err)
	}
	last := s.Run.Tracks[len(s.Run.Tracks)-1]
	if s.Title != "kv  seed 4" || s.Run.End != sim.Time(sim.Minute) || last.Host != "n2" || last.Value(5) != "leader" {
		t.Errorf("title %q, end %s, last track %+v", s.Title, s.Run.End, last)
	}
	if want := []debugger.Violation{{At: 5, Text: "expect never leader: n2 leads"}}; !reflect.DeepEqual(s.Violations, want) {
		t.Errorf("have %+v, want %+v", s.Violations, want)
	}
	refused := errors.New("no sandbox")
	if _, err := recordTwoHosts(t, refused); !errors.Is(err, refused) {
		t.Errorf("have error %v", err)
	}
}
