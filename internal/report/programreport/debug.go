package programreport

import (
	"strings"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/redact"
	"gyre/internal/report/debugger"
	"gyre/internal/report/recording"
	"gyre/sim"
)

// Runner is a function that runs a scenario of real programs with observers.
type Runner func(*scenario.Plan, ...sim.Observer[world.Message]) (*expect.Outcome, error)

// Record runs a scenario of real programs with runPrograms, and returns a screen with the recording. The state of a
// host is the last line "state TEXT" that its program has printed.
func Record(p *scenario.Plan, runPrograms Runner) (*debugger.Screen, error) {
	names := p.Cast()
	recorder := NewRecorder(p)
	states := &stateObserver{tracks: make([]*recording.Track, len(names))}
	for i, name := range names {
		states.tracks[i] = &recording.Track{Kind: recording.Belief, Host: name, About: "state"}
	}
	outcome, err := runPrograms(p, append(recorder.Observers(), states)...)
	if err != nil {
		return nil, err
	}
	recorded := recorder.Finish(outcome)
	screen := &debugger.Screen{Title: p.Name + "  seed " + p.Seed.String(), Run: recorded, Width: 80, Height: 24}
	screen.Run.Tracks = append(screen.Run.Tracks, states.tracks...)
	if v := outcome.Violation; v != nil {
		screen.Violations = []debugger.Violation{{At: v.At, Text: v.Property + ": " + redact.Text(v.Text)}}
	}
	return screen, nil
}

// stateObserver records the states that programs print, in one track for each host.
type stateObserver struct{ tracks []*recording.Track }

// Input implements sim.Observer.
func (b *stateObserver) Input(sim.Stamp, *sim.Input[world.Message]) {}

// Event implements sim.Observer.
func (b *stateObserver) Event(sim.Time, sim.Outside) {}

// Effect implements sim.Observer. A line of output that begins with "state " sets the host's state, and the
// program's exit clears it.
func (b *stateObserver) Effect(s sim.Stamp, e *sim.Effect[world.Message]) {
	if e.Kind != sim.Note {
		return
	}
	state, isState := strings.CutPrefix(e.Msg.Text, "state ")
	if t := b.tracks[s.Node-1]; isState && e.Msg.Kind == world.Output {
		t.Changes = append(t.Changes, recording.Change{At: s.At, Value: state})
	} else if e.Msg.Kind == world.Exit {
		t.Changes = append(t.Changes, recording.Change{At: s.At})
	}
}
