package coldstart_test

import (
	"fmt"
	"testing"

	"gyre/internal/ziti/study/coldstart"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
)

func TestOnlyFailuresFromBeforeTheFirstStepAreReported(t *testing.T) {
	const (
		web    = "cluster controllers=3 routers=1\nservice web on rtr1\nseed 1\n"
		strict = web + "set reachable-within=30s\n"
		near   = web + "link ctl1<->rtr1 latency=1ms\nlink ctl2<->rtr1 latency=30ms\nlink ctl3<->rtr1 latency=30ms\n"
	)
	for _, c := range []struct{ name, version, scenario, property, bug string }{
		{"a release that always has B39", "1.6.8", web + "1m restart ctl3\n", "reachable", "B39"},
		{"a version that switches it on", "2.0.2", web + "1m restart ctl3\n", "reachable", "B39"},
		{"a limit that is over before the step", "1.6.8", strict + "2m restart ctl3\n", "reachable", "B39"},
		{"a spin", "1.1.7", near + "2m restart ctl3\n", "no-spin", "B01"},
		{"an outage after the service was reached", "2.0.3", strict + "1m pause rtr1 for=2m\n", "reachable", ""},
		{"a step that prevents an ordinary start", "2.0.3", strict + "1ms pause rtr1 for=2m\n", "reachable", ""},
	} {
		a, _, _ := model.RunAs(c.version)
		p := plantest.Parse(t, "# a test\n"+c.scenario+"settle 10m\n")
		o, err := play.Run(p, play.Options{Algorithm: a, Set: model.SettingsOf(a.Version), NoDigest: true})
		if err != nil || !o.Breaks(c.property) {
			t.Errorf("%s: %s is not violated: %v", c.name, c.property, err)
			continue
		}
		v, bug := o.Report.Verdict(c.property), ""
		if f := coldstart.Of(o, &v); f != nil {
			bug = fmt.Sprint(f.Bug)
		}
		if bug != c.bug {
			t.Errorf("%s: the bug before the first step is %q, want %q", c.name, bug, c.bug)
		}
	}
}

func TestRouterThatStepsConnectIsNoFailureOfTheStart(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=3 routers=1\nservice web on rtr1\nset reachable-within=30s\n"+
		"connect manual\n0s connect rtr1->ctl1\n1ms pause rtr1 for=2m\nsettle 10m\n")
	o, err := play.Run(p, play.Options{Algorithm: model.Newest(), NoDigest: true})
	if err != nil || !o.Breaks("reachable") {
		t.Fatalf("reachable is not violated: %v", err)
	}
	if f := coldstart.Of(o, new(o.Report.Verdict("reachable"))); f != nil {
		t.Errorf("got %s", f)
	}
}

func TestShortSettlePhaseIsNoFailureOfTheStart(t *testing.T) {
	a, _, _ := model.RunAs("2.0.3")
	p := plantest.Parse(t, "cluster controllers=3 routers=1\nservice web on rtr1\nset reachable-within=30s\n"+
		"1ms pause rtr1 for=2m\nsettle 1s\n")
	o, err := play.Run(p, play.Options{Algorithm: a, NoDigest: true})
	if err != nil || !o.Breaks("reachable") {
		t.Fatalf("reachable is not violated: %v", err)
	}
	if f := coldstart.Of(o, new(o.Report.Verdict("reachable"))); f != nil {
		t.Error(f)
	}
}
