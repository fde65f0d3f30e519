package play_test

import (
	"slices"
	"testing"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// TestWaitingForLimiterEqualsPolling: a router that waits for room in its limiter does the same, at the same instants,
// as one whose registry looks every 10 ms.
func TestWaitingForLimiterEqualsPolling(t *testing.T) {
	p, err := plan.Parse("full", "# full: a limiter with little room.\n\ncluster controllers=3 routers=4\n"+
		"services 20 on routers each=20\nseed 1\nset window-max=2 latency=100ms\n\n3s restart controllers\n"+
		"9s restart controllers\n14s restart controllers\nsettle 5m\n")
	if err != nil {
		t.Fatal(err)
	}
	for _, release := range []string{"ziti-1.4.0", "ziti-2.1.0"} {
		a, _ := model.LookupAlgorithm(release)
		var sent [2]deeds
		var events [2]uint64
		for i, maker := range []func(model.Release, hosting.Env) hosting.Registry{
			hosting.New, func(r model.Release, env hosting.Env) hosting.Registry { return hosting.New(r, looking{env}) },
		} {
			o, err := play.Run(p, play.Options{Algorithm: a, Registry: maker, NoDigest: true,
				Observers: []sim.Observer[model.Msg]{&sent[i]}})
			if err != nil || o.Fault != nil {
				t.Fatal(err, o.Fault)
			}
			events[i] = o.Events
		}
		if !slices.Equal(sent[0], sent[1]) || len(sent[0]) < 1000 {
			t.Errorf("%s: the runs differ, or %d deeds are too few", release, len(sent[0]))
		}
		if events[0]*11 > events[1]*10 {
			t.Errorf("%s: %d events instead of %d: no router waited", release, events[0], events[1])
		}
	}
}

// looking is a router that does not tell when its limiter has room.
type looking struct{ hosting.Env }

// deeds has what the nodes of a run sent and noted.
type deeds []deed

type deed struct {
	at   sim.Time
	node sim.NodeID
	kind model.Kind
	term model.TermID
}

func (d *deeds) Input(sim.Stamp, *sim.Input[model.Msg]) {}

func (d *deeds) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if e.Kind == sim.Send || e.Kind == sim.Note {
		*d = append(*d, deed{s.At, s.Node, e.Msg.Kind, e.Msg.Term})
	}
}

func (d *deeds) Event(sim.Time, sim.Outside) {}
