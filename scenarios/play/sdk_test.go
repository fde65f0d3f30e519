package play_test

import (
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/generate"
	"gyre/scenarios/play"
	"gyre/sim"
)

// TestEveryReleaseHostsForSDKs: every release hosts for programs with an SDK, and Gyre's own algorithms say that they
// do not.
func TestEveryReleaseHostsForSDKs(t *testing.T) {
	f, _ := scenarios.Load("sdk-restart")
	p := plantest.Parse(t, f.Text)
	a, _ := model.LookupAlgorithm("reference")
	if _, err := play.Run(p, play.Options{Algorithm: a}); err == nil || !strings.Contains(err.Error(), "run it with a release") {
		t.Errorf("reference: %v", err)
	}
	if have, want := len(p.Algorithms()), len(model.Algorithms())-1; have != want {
		t.Errorf("%d algorithms play SDKs, want %d", have, want)
	}
	for _, a := range p.Algorithms() {
		o := plantest.Play(t, p, a.Name, play.Options{})
		if got := play.Summary(o, "no-missing"); got != "holds" || o.Report.Creates < 12 {
			t.Errorf("%s: no-missing %s after %d creates", a.Name, got, o.Report.Creates)
		}
	}
}

// TestSDKsDeterministic checks that the run is the same with any observers and either event queue.
func TestSDKsDeterministic(t *testing.T) {
	f, _ := scenarios.Load("sdk-router-restart")
	p := plantest.Parse(t, f.Text)
	p.Settle = 5 * sim.Minute
	first := plantest.Play(t, p, "ziti-2.1.0", play.Options{})
	for what, o := range map[string]play.Options{"again": {}, "unchecked": {NoChecks: true}, "heap": steering.With(play.Options{}, steering.Options{Heap: true})} {
		if again := plantest.Play(t, p, "ziti-2.1.0", o); first.Digest != again.Digest || first.Events != again.Events {
			t.Errorf("%s: digest %x after %d events, then %x after %d", what, first.Digest, first.Events, again.Digest,
				again.Events)
		}
	}
}

// TestSDKsGenerated checks that scenarios with SDKs are drawn only on request, and that they can be run.
func TestSDKsGenerated(t *testing.T) {
	with := 0
	for seed := range sim.Seed(60) {
		c := generate.Config{Controllers: 3, Routers: 3, Services: 3, Cards: 3}
		if plain := generate.Plan(seed, c); len(plain.SDKs) > 0 {
			t.Errorf("seed %s has programs that nobody has asked for", seed)
		}
		c.SDKs = true
		p := generate.Plan(seed, c)
		if len(p.SDKs) == 0 {
			continue
		}
		with++
		if with%4 != 0 {
			continue
		}
		o := plantest.Play(t, p, "ziti-2.1.0", play.Options{})
		if o.Fault != nil || o.Limit != nil {
			t.Errorf("seed %s: fault %v, limit %v\n%s", seed, o.Fault, o.Limit, p)
		}
	}
	if with < 5 || with > 55 {
		t.Errorf("%d of 60 plans have SDKs", with)
	}
}

// TestSDKBugs checks each bug of hosting with SDKs. Its scenario must violate the property with the proof that the
// catalogue names, and the release without the bug must not violate it.
func TestSDKBugs(t *testing.T) {
	played := 0
	for _, b := range model.Catalogue() {
		if !strings.HasPrefix(b.Scenario, "sdk-") {
			continue
		}
		played++
		f, ok := scenarios.Load(b.Scenario)
		if !ok {
			t.Fatalf("%s: no scenario %s", b.Bug, b.Scenario)
		}
		p := plantest.Parse(t, f.Text)
		for name, want := range map[string]string{
			"ziti-2.1.0": "holds", "ziti-2.1.0+" + b.Bug.String(): "violated  " + b.Rung,
		} {
			o := plantest.Play(t, p, name, play.Options{Set: []string{"latency=200ms"}})
			if got := play.Summary(o, b.Property); !strings.HasPrefix(got, want) {
				t.Errorf("%s, %s: %s is %q, want %q", b.Scenario, name, b.Property, got, want)
			}
		}
	}
	if played < 3 {
		t.Errorf("%d bugs of SDKs", played)
	}
}

// TestSDKsSnapshot checks that a controller that restores a snapshot also gets the policies of SDK hosts, old and new,
// and that they are compared with the log. The process that may not host any more asks for half a minute without a
// pause, until it looks at its session again.
func TestSDKsSnapshot(t *testing.T) {
	p := plantest.Parse(t, `# a spare joins where processes host with an SDK, and one of them may not any more.

cluster controllers=3 routers=1 spares=1
sdk web via rtr1 x=2
seed 2

20s    unbind web on sdk1
30s    snapshot controllers
40s    join ctl4
settle 45m
`)
	o := plantest.Play(t, p, "ziti-2.1.0", play.Options{})
	if o.Fault != nil || strings.Join(o.Violated(), " ") != "no-storm" {
		t.Fatalf("fault %v, violated %v", o.Fault, o.Explain().Buckets)
	}
	if v := o.Report.Verdict("replicated"); !strings.Contains(v.Text, "1 restored snapshot") {
		t.Errorf("nothing was compared: %s", v.Text)
	}
}

// TestSubjectNamesSDKProcess: people know a terminator of an SDK by its process, and not by a number.
func TestSubjectNamesSDKProcess(t *testing.T) {
	names := &model.Names{Nodes: []string{"", "ctl1", "rtr1", "sdk1", "sdk2"}, Services: []string{"", "api"}}
	for index, want := range map[uint16]string{0: "rtr1 api", 2: "rtr1 api/2", model.SDKIndex + 1: "rtr1 api of sdk2"} {
		if have := play.Subject(names, verdict.Subject{Router: 2, Service: 1, Index: index}); have != want {
			t.Errorf("%s, want %s", have, want)
		}
	}
}
