package play_test

import (
	"flag"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

var shortCuts = flag.Uint64("gyre.shortcuts", 0, "how many generated plans TestShortCuts runs")

// TestShortCuts: the lean raft gives the run that the library gives, and skipping heartbeats leaves out nothing that
// anybody notes.
func TestShortCuts(t *testing.T) {
	whole, part := compareOnGeneratedPlans(t, max(*shortCuts, longtest.OrAtNight[uint64](3, 100)),
		"ziti-2.1.0", "ziti-1.8.0", "ziti-2.1.0", "ziti-1.4.0", "ziti-2.1.0", "reference", "ideal")
	if part > whole*longtest.OrAtNight[uint64](19, 15)/20 {
		t.Errorf("%d of %d events were run", part, whole)
	}
}

// Up to v1.2.0 a late heartbeat can start an election. Most events of those releases belong to spins, which
// no short cut leaves out, so they save much less than the later ones.
func TestShortCutsWithShortRaftTimeouts(t *testing.T) {
	longtest.BeforeMerge(t, "most of its runs spin")
	whole, part := compareOnGeneratedPlans(t, max(*shortCuts, 20), "ziti-1.0.0", "ziti-1.1.0", "ziti-1.1.8")
	if part >= whole {
		t.Errorf("%d of %d events were run", part, whole)
	}
}

// compareOnGeneratedPlans calls compareOptimizations for n plans, with the releases in turn, and adds up its results.
func compareOnGeneratedPlans(t *testing.T, n uint64, releases ...string) (whole, part uint64) {
	t.Helper()
	for seed := range n {
		size := longtest.OrAtNight(3, 0)
		p := generate.Plan(sim.Seed(seed), generate.Config{Controllers: size, Routers: size, SDKs: seed%2 == 0})
		if release := releases[seed%uint64(len(releases))]; p.Plays(plantest.Algorithm(t, release)) == nil {
			rest, hushed := compareOptimizations(t, p, release)
			whole, part = whole+rest, part+hushed
		}
	}
	return whole, part
}

// compareOptimizations checks that the optimized ways to run a scenario agree with the plain one. It returns the
// numbers of events, with heartbeats and without.
func compareOptimizations(t *testing.T, p *plan.Plan, release string) (rest, hushed uint64) {
	t.Helper()
	var want, got notes
	full := plantest.Play(t, p, release, play.Options{})
	if lean := plantest.Play(t, p, release, play.Options{Lean: true}); lean.Digest != full.Digest {
		t.Errorf("%s, %s: the lean raft runs another run", p.Name, release)
	}
	o := play.Options{NoDigest: true, Lean: true, Observers: []sim.Observer[model.Msg]{&want}}
	loud := plantest.Play(t, p, release, o)
	o.Hush, o.Observers = true, []sim.Observer[model.Msg]{&got}
	quiet := plantest.Play(t, p, release, o)
	if got.count != want.count || got.last != want.last {
		t.Errorf("%s, %s: %d notes until %v, and with a hush %d until %v", p.Name, release, want.count, want.last, got.count,
			got.last)
	}
	for i, want := range full.Report.Verdicts {
		v := quiet.Report.Verdicts[i]
		if want.Status == verdict.Holds {
			v.Text, v.Parts = want.Text, want.Parts // it may count the reads
		}
		if diff := cmp.Diff(want, v); diff != "" {
			t.Errorf("%s, %s, %s: %s", p.Name, release, want.Property, diff)
		}
	}
	return loud.Events, quiet.Events
}

// notes counts the notes of a run.
type notes struct {
	count, restarts int
	last            sim.Time
}

func (n *notes) Input(sim.Stamp, *sim.Input[model.Msg]) {}
func (n *notes) Event(sim.Time, sim.Outside)            {}
func (n *notes) Restart()                               { *n = notes{restarts: n.restarts + 1} }
func (n *notes) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if e.Kind == sim.Note {
		n.count, n.last = n.count+1, s.At
	}
}

// TestHeartbeatsAreSkippedOnlyWhenIdle: when heartbeats are left out, and when they are not.
func TestHeartbeatsAreSkippedOnlyWhenIdle(t *testing.T) {
	for _, c := range []struct {
		name, lines, gone string
		hushed            bool
		restarts          int
	}{
		{"a calm cluster", "", "", true, 0},
		{"heartbeats may come too late", "set latency=1200ms\nset jitter=300ms", "", false, 0},
		{"a controller that is gone is still dialled", "20s crash ctl3", "without=ctl3", false, 0},
		{"a router dials again after minutes", "10s cut rtr1<->ctl3 for=8m\n10s restart rtr1", "", true, 0},
		{"a router notices a dead connection after minutes", "sdk shop via rtr1\nset keep-alive=30s\n" +
			"1m half-open sdk1->rtr1", "", true, 1},
	} {
		p := plantest.Parse(t, fmt.Sprintf("# hush: a test.\n\ncluster controllers=3 routers=1\nservice web on rtr1\n"+
			"seed 1\n%s\nsettle 30m %s\n", c.lines, c.gone))
		rest, hushed := compareOptimizations(t, p, "ziti-2.1.0")
		var n notes
		plantest.Play(t, p, "ziti-2.1.0", play.Options{Hush: true, Observers: []sim.Observer[model.Msg]{&n}})
		if (hushed < rest/2 || n.restarts > 0) != c.hushed || !c.hushed && hushed != rest || n.restarts != c.restarts {
			t.Errorf("%s: %d of %d events, run again %d times", c.name, hushed, rest, n.restarts)
		}
	}
}

// Up to v1.2.0 a follower may draw a timeout that a late heartbeat exceeds, perhaps only after many minutes.
func TestHeartbeatsAreNotSkippedIfAFollowerCanMissOne(t *testing.T) {
	longtest.BeforeMerge(t, "it makes 64 runs")
	p := plantest.Parse(t, "cluster controllers=3 routers=1\nservice web on rtr1\nset ha=1\nset pre-vote=0\n"+
		"set jitter=150ms\nsettle 15m\n")
	skipped := 0
	for seed := range sim.Seed(16) {
		p.Seed = seed
		if rest, hushed := compareOptimizations(t, p, "ziti-1.1.8"); hushed < rest/2 {
			skipped++
		}
	}
	if skipped == 0 {
		t.Error("heartbeats were never skipped")
	}
}
