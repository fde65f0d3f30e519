package play_test

import (
	"fmt"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// An establishWatch is a sim.Observer that records when routers take terminators for established.
type establishWatch struct {
	first map[model.ServiceID]sim.Time
	last  sim.Time // the latest of first
}

func (w *establishWatch) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	m := &e.Msg
	if _, seen := w.first[m.Service]; !seen && m.Kind == model.NoteState && m.State == model.Established {
		w.first[m.Service], w.last = s.At, s.At
	}
}

func (*establishWatch) Input(sim.Stamp, *sim.Input[model.Msg]) {}
func (*establishWatch) Event(sim.Time, sim.Outside)            {}

// The times are virtual. They are compared as means, because the reference spreads its retries over a second after an
// election, and a release whose retries happen to meet the new leader can win a single run by that much.
func TestReferenceIsNoSlowerThanTheNewestRelease(t *testing.T) {
	longtest.BeforeMerge(t, "its runs take seconds")
	const terminators, seeds = 100, 5
	establishedAt := func(algorithm, scenario string) sim.Time {
		watch := &establishWatch{first: map[model.ServiceID]sim.Time{}}
		plantest.Play(t, plantest.Parse(t, scenario), algorithm, steering.With(play.Options{
			Observers: []sim.Observer[model.Msg]{watch}, NoChecks: true, NoDigest: true, Lean: true,
		}, steering.Options{Enough: func() bool { return len(watch.first) == terminators }}))
		if len(watch.first) != terminators {
			t.Fatalf("%s established %d terminators\n%s", algorithm, len(watch.first), scenario)
		}
		return watch.last
	}
	for _, steps := range []string{"", "5s restart ctl1 down=200ms\n"} {
		for _, controllers := range []int{1, 2, 3, 5} {
			var reference, release sim.Time
			for seed := 1; seed <= seeds; seed++ {
				scenario := fmt.Sprintf("# many services.\n\ncluster controllers=%d routers=1\nservices %d on rtr1\nseed %d\n"+
					"set latency=200ms\n\n%ssettle 10m\n", controllers, terminators, seed, steps)
				reference += establishedAt("reference", scenario)
				release += establishedAt("ziti-2.1.0", scenario)
			}
			if reference > release {
				t.Errorf("%d controllers, %q: the reference takes %s on average, the release %s", controllers, steps,
					reference/seeds, release/seeds)
			}
			t.Log(controllers, steps, reference/seeds, release/seeds)
		}
	}
}

// Each controller that connects resets the reference's backoff. A create that the policies forbid must pause anyway.
func TestReferencePausesAfterARefusalWhileControllersConnect(t *testing.T) {
	scenario := "# connections come and go.\n\ncluster controllers=2 routers=1\nservice web on rtr1\nseed 1\nset latency=100ms\n\n" +
		"1s elect ctl1\n1m bind db on rtr1\n"
	for at := 61 * sim.Second; at < 100*sim.Second; at += 1200 * sim.Millisecond {
		scenario += fmt.Sprintf("%s disconnect rtr1->ctl2\n%s connect rtr1->ctl2\n", at, at+sim.Millisecond)
	}
	o := plantest.Play(t, plantest.Parse(t, scenario+"settle 30m\n"), "reference", play.Options{Lean: true, NoDigest: true})
	if v := o.Report.Verdict("no-storm"); v.Status == verdict.Violated {
		t.Error(v.Text)
	}
}
