package rafttiming

import (
	"fmt"
	"testing"
	"time"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A timeline has the times at which the controllers of the model have done something.
type timeline struct{ elected, steppedDown, applied []time.Duration }

func (*timeline) Input(sim.Stamp, *sim.Input[model.Msg]) {}
func (*timeline) Event(sim.Time, sim.Outside)            {}

func (l *timeline) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	at := time.Duration(s.At.Sub(0)/sim.Millisecond) * time.Millisecond
	switch {
	case e.Kind != sim.Note:
	case e.Msg.Kind == model.NoteApplied:
		l.applied = append(l.applied, at)
	case e.Msg.Kind == model.NoteLeader && e.Msg.Flags&model.On != 0:
		l.elected = append(l.elected, at)
	case e.Msg.Kind == model.NoteLeader:
		l.steppedDown = append(l.steppedDown, at)
	}
}

// runModel runs the steps of a scenario with the timeouts that the model has for the version of s.
func runModel(t *testing.T, s setup, steps string) *timeline {
	t.Helper()
	p, err := plan.Parse("timing", fmt.Sprintf("cluster controllers=3 routers=1\nset latency=%dms jitter=0s\n%s\n",
		s.latency.Milliseconds(), steps))
	if err != nil {
		t.Fatal(err)
	}
	a, _, _ := model.ForVersion(s.version)
	events := new(timeline)
	o, err := play.Run(p, play.Options{Algorithm: a, Seed: new(sim.Seed(s.trial + 1)), NoChecks: true, NoDigest: true,
		Observers: []sim.Observer[model.Msg]{events}})
	if err != nil {
		t.Fatal(err)
	}
	if o.Fault != nil {
		t.Fatal(o.Fault)
	}
	return events
}

func secondsToNext(t *testing.T, from time.Duration, times []time.Duration) float64 {
	t.Helper()
	for _, at := range times {
		if at >= from {
			return (at - from).Seconds()
		}
	}
	t.Fatal("the model makes no progress")
	return 0
}

func (s setup) faultAt() time.Duration { return 2*time.Minute + s.spread(time.Second) }

func modelTimeToStepDown(t *testing.T, s setup) float64 {
	t.Helper()
	events := runModel(t, s, fmt.Sprintf("%dms cut ctl1 | ctl2 | ctl3 for=20s\nsettle 1s", s.faultAt().Milliseconds()))
	return secondsToNext(t, s.faultAt(), events.steppedDown)
}

func modelTimeToNewLeader(t *testing.T, s setup) float64 {
	t.Helper()
	events := runModel(t, s, fmt.Sprintf("%dms crash leader for=2m\nsettle 1s", s.faultAt().Milliseconds()))
	return secondsToNext(t, s.faultAt(), events.elected)
}

func modelTimeBehind(t *testing.T, s setup) float64 {
	t.Helper()
	events := runModel(t, s, fmt.Sprintf("2m crash follower for=%dms\n2m allow web on rtr1\nsettle 1m",
		s.downtime().Milliseconds()))
	return secondsToNext(t, 2*time.Minute+s.downtime(), events.applied)
}

func modelCountLeaders(t *testing.T, s setup) float64 {
	t.Helper()
	return float64(len(runModel(t, s, fmt.Sprintf("settle %dms", s.watchTime().Milliseconds())).elected))
}
