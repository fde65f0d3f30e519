package debugger

import (
	"errors"
	"reflect"
	"testing"

	tea "charm.land/bubbletea/v2"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/sim"
)

// recordTwoHosts records a stub run in which the second host prints its state, and then violates an expectation.
func recordTwoHosts(t *testing.T, runErr error) (*Screen, error) {
	t.Helper()
	p, err := scenario.Parse("kv.txt", "host n1,n2 runs ./kv\nseed 4\nsettle 1m\n")
	if err != nil {
		t.Fatal(err)
	}
	return RecordPrograms(p, func(_ *scenario.Plan, observers ...sim.Observer[world.Message]) (*expect.Outcome, error) {
		for _, o := range observers {
			o.Effect(sim.Stamp{At: 5, Node: 2}, &sim.Effect[world.Message]{
				Kind: sim.Note, Msg: world.Message{Kind: world.Output, Text: "state leader"},
			})
		}
		v := &expect.Violation{Property: "expect never leader", At: 5, Text: "n2 leads"}
		return &expect.Outcome{Virtual: sim.Minute, Violation: v}, runErr
	})
}

func TestRecordProgramsKeepsStatesAndViolation(t *testing.T) {
	s, err := recordTwoHosts(t, nil)
	if err != nil {
		t.Fatal(err)
	}
	last := s.Run.Tracks[len(s.Run.Tracks)-1]
	if s.Title != "kv  seed 4" || s.Run.End != sim.Time(sim.Minute) || last.Host != "n2" || last.Value(5) != "leader" {
		t.Errorf("title %q, end %s, last track %+v", s.Title, s.Run.End, last)
	}
	if want := []Violation{{At: 5, Text: "expect never leader: n2 leads"}}; !reflect.DeepEqual(s.Violations, want) {
		t.Errorf("have %+v, want %+v", s.Violations, want)
	}
	refused := errors.New("no sandbox")
	if _, err := recordTwoHosts(t, refused); !errors.Is(err, refused) {
		t.Errorf("have error %v", err)
	}
}

func TestTerminalResizesAndQuits(t *testing.T) {
	s, err := recordTwoHosts(t, nil)
	if err != nil {
		t.Fatal(err)
	}
	m := terminal{s}
	m.Update(tea.WindowSizeMsg{Width: 100, Height: 30})
	if s.Width != 100 || s.Height != 30 {
		t.Errorf("the screen is %d by %d", s.Width, s.Height)
	}
	if v := m.View(); !v.AltScreen || v.Content != s.String() {
		t.Errorf("the view is %+v", v)
	}
	for _, key := range "jq" {
		if _, quit := m.Update(tea.KeyPressMsg{Code: key, Text: string(key)}); (quit != nil) != (key == 'q') {
			t.Errorf("key %c: quits is %v", key, quit != nil)
		}
	}
}
