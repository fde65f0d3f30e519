package handover

import (
	"testing"

	"gyre/internal/trace"
	"gyre/sim"
)

// Reports find the cause of an event by its number, so noise must be marked and not left out.
func TestNoiseIsHandedOverAsNoise(t *testing.T) {
	run := new(Run)
	o := Observe(run, nil, trace.Words[Text]{IsNoise: func(m *Text) bool { return m.Line == "heartbeat" }})
	for _, line := range []string{"heartbeat", "request"} {
		o.Input(sim.Stamp{}, &sim.Input[Text]{Kind: sim.Deliver, Msg: Text{Line: line}})
	}
	if len(run.Calls) != 2 || !Words().IsNoise(&run.Calls[0].Input.Msg) || Words().IsNoise(&run.Calls[1].Input.Msg) {
		t.Errorf("want noise and then a request, have %+v", run.Calls)
	}
}
