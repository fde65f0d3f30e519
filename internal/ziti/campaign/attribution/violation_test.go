package attribution

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

func TestServiceWatcherIgnoresWhatHappensAfterTheViolation(t *testing.T) {
	const service, term, violation = 1, 7, sim.Time(100)
	reply := sim.Input[model.Msg]{Kind: sim.Deliver, Msg: model.Msg{Kind: model.CreateReply, Term: term, Code: model.OK}}
	note := sim.Effect[model.Msg]{
		Msg: model.Msg{Kind: model.NoteState, Service: service, Term: term, State: model.Established},
	}
	for at, counts := range map[sim.Time]bool{violation - 1: true, violation: true, violation + 1: false} {
		w := &serviceWatcher{service: service, until: violation, terms: map[model.TermID]bool{term: true}}
		w.Input(sim.Stamp{At: at}, &reply)
		if got := w.last != ""; got != counts {
			t.Errorf("a reply at %d counts: got %t, want %t", at, got, counts)
		}
		w.Effect(sim.Stamp{At: at}, &note)
		if got := w.last == model.Established.String(); got != counts {
			t.Errorf("a change of state at %d counts: got %t, want %t", at, got, counts)
		}
	}
}
