package schedule

import (
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestOnlyALongScheduleThatIsOutOfTimeIsSavedByNumbers(t *testing.T) {
	deciding := fakebin.SwitchAt(1, fakebin.AtSend, 2) // The run never reaches the other switches.
	f := fakerun.New(t, func(r fakebin.Run) fakebin.Result { return fakebin.Racing(fakebin.AtSend)(r).After(deciding) })
	for name, c := range map[string]struct {
		switches            int
		outOfTime, anchored bool
	}{
		"short, out of time": {switches: 30, outOfTime: true, anchored: true},
		"long, in time":      {switches: 31, anchored: true},
		"long, out of time":  {switches: 31, outOfTime: true},
	} {
		s := Schedule{Switches: []overlay.Switch{deciding}}
		for len(s.Switches) < c.switches {
			s.Switches = append(s.Switches, fakebin.SwitchAt(3, uint32(len(s.Switches)), 1))
		}
		symptom := RunAnchored(f.Worker, f.Test, s, overlay.LogSyncPoints).outcome.Symptom
		saved := mustParseSchedule(t, Format(f.Worker, &Reproducer{
			Test: f.Test, Schedule: s, Symptom: symptom, OutOfTime: func() bool { return c.outOfTime },
		}))
		check.Equal(t, name+": anchored", saved.Anchored, c.anchored)
		if !c.anchored {
			check.Equal(t, name+": switches", saved.Switches, s.Switches)
		}
	}
}
