package play_test

import (
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/steering"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// orphans leaves ziti-1.1.8 with rows that nobody hosts and nobody ever deletes.
func orphans(t *testing.T) *plan.Plan {
	t.Helper()
	f, ok := scenarios.Load("toggle-every-second")
	if !ok {
		t.Fatal("no such scenario")
	}
	return plantest.Parse(t, f.Text)
}

// Continuing a run shows whether a missed deadline was missed by far. The outcome of the scenario stays the same.
func TestReconfirmKeepsOutcomeOfScenario(t *testing.T) {
	p := orphans(t)
	plain := plantest.Play(t, p, "ziti-1.1.8", play.Options{})
	on := plantest.Play(t, p, "ziti-1.1.8", play.Options{Reconfirm: true})
	if plain.Digest != on.Digest || plain.Events != on.Events || plain.Virtual != on.Virtual {
		t.Error("continuing the run changed the outcome of the plan")
	}
	v := on.Report.Verdict("converges")
	if v.Factor != 16 || v.Rung != verdict.Deadline || !strings.Contains(v.Text, "the deadline, nor after 16 times") {
		t.Errorf("%d %v %s", v.Factor, v.Rung, v.Text)
	}
	short := plantest.Play(t, p, "ziti-1.1.8", play.Options{Reconfirm: true, Events: plain.Events + 1000})
	v = short.Report.Verdict("converges")
	if short.Limit != nil || v.Factor != 0 || !strings.Contains(v.Text, "could not go on for 4 times") {
		t.Errorf("%v %d %s", short.Limit, v.Factor, v.Text)
	}
}

// Forks differ from the run after its last external event, not before, and from one another.
func TestForksDivergeAfterLastExternalEvent(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a long scenario fifteen times")
	p := orphans(t)
	o := plantest.Play(t, p, "ziti-1.1.8", play.Options{})
	quiet := o.Report.Quiet
	digests := map[uint64]bool{o.Digest: true}
	for seed := range sim.Seed(4) {
		fork := plantest.Play(t, p, "ziti-1.1.8", steering.With(play.Options{}, steering.Options{Fork: &steering.Fork{At: quiet, Seed: seed}}))
		if digests[fork.Digest] {
			t.Error("two forks are the same run")
		}
		digests[fork.Digest] = true
		if fork.Report.Quiet < quiet {
			t.Errorf("the fork at %v went quiet at %v", quiet, fork.Report.Quiet)
		}
	}
	o = plantest.Play(t, o.Plan, o.Algorithm.Name, play.Options{Forks: 10})
	v := o.Report.Verdict("converges")
	if v.Rung != verdict.Statistical || v.Forks != 10 || v.Escaped != 0 ||
		!strings.Contains(v.Text, "fewer than 30% would") {
		t.Errorf("%v %d %d %s", v.Rung, v.Forks, v.Escaped, v.Text)
	}
}

// A fork that ends with a fault or at a limit says nothing about the violation, so it does not count.
func TestBrokenForksDoNotCount(t *testing.T) {
	runs, last := 0, uint64(0)
	after := func(w steering.World) {
		if w.Events() < last {
			runs++
		}
		last = w.Events()
		sim.Assert(runs != 2 || last < 100, "planted")
	}
	o := plantest.Play(t, orphans(t), "ziti-1.1.8", steering.With(play.Options{Forks: 4}, steering.Options{After: after}))
	if v := o.Report.Verdict("converges"); runs != 4 || v.Forks != 3 || v.Escaped != 0 {
		t.Errorf("%d forks, one with a fault: %d count, and %d escape", runs, v.Forks, v.Escaped)
	}
}

// With this setting the deadline is thousands of hours.
func TestReconfirmGivesUpOnADistantDeadline(t *testing.T) {
	longtest.BeforeMerge(t, "it runs three million events")
	p := plantest.Parse(t, "cluster controllers=3 routers=2\nservice web on rtr1\nset apply-cost=1000h\nsettle 45m")
	v := plantest.Play(t, p, "ziti-2.1.0", play.Options{Reconfirm: true}).Report.Verdict("reachable")
	if v.Status != verdict.Violated || !strings.Contains(v.Text, "that takes more than 3000000 events") {
		t.Errorf("%v: %s", v.Status, v.Text)
	}
}
