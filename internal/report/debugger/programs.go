package debugger

import (
	"slices"
	"strings"

	"gyre/internal/gosim/program"
	"gyre/internal/report/recording"
	"gyre/sim"
)

// PlayPrograms plays real programs, with observers.
type PlayPrograms func(*program.Plan, ...sim.Observer[program.Message]) (*program.Outcome, error)

// RecordPrograms plays real programs and records the run.
func RecordPrograms(p *program.Plan, play PlayPrograms) (*Screen, error) {
	names := p.Cast()
	r := recording.Record(slices.Concat([]string{""}, names), names, program.Words(), recording.Detail{})
	b := &beliefs{tracks: make([]*recording.Track, len(names))}
	for i, name := range names {
		b.tracks[i] = &recording.Track{Kind: recording.Belief, Host: name, About: "state"}
	}
	o, err := play(p, r, b)
	if err != nil {
		return nil, err
	}
	run := r.Run(sim.Time(o.Virtual))
	s := &Screen{Title: p.Name + "  seed " + p.Seed.String(), Run: run, Width: 80, Height: 24}
	s.Run.Tracks = append(s.Run.Tracks, b.tracks...)
	if v := o.Violation; v != nil {
		s.Violations = []Violation{{At: v.At, Text: v.Property + ": " + v.Text}}
	}
	return s, nil
}

// beliefs keeps the states that programs print.
type beliefs struct{ tracks []*recording.Track }

// Input implements sim.Observer.
func (b *beliefs) Input(sim.Stamp, *sim.Input[program.Message]) {}

// Event implements sim.Observer.
func (b *beliefs) Event(sim.Time, sim.Outside) {}

// Effect implements sim.Observer.
func (b *beliefs) Effect(s sim.Stamp, e *sim.Effect[program.Message]) {
	if e.Kind != sim.Note {
		return
	}
	state, told := strings.CutPrefix(e.Msg.Text, "state ")
	if t := b.tracks[s.Node-1]; told && e.Msg.Kind == program.Output {
		t.Changes = append(t.Changes, recording.Change{At: s.At, Value: state})
	} else if e.Msg.Kind == program.Exit {
		t.Changes = append(t.Changes, recording.Change{At: s.At})
	}
}
