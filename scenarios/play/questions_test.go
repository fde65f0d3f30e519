package play_test

import (
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// TestVersionQuestionsGetRightAnswers asks what people ask about their version, where a model once gave the wrong
// answer.
func TestVersionQuestionsGetRightAnswers(t *testing.T) {
	const quiet, cluster = "sdk web via rtr1\nseed 1\n\nsettle 45m", "cluster controllers=3 routers=1\n"
	for _, c := range []struct {
		what, version, plan string
		violated            string // properties, with a space after each
		missing, dark       sim.Duration
	}{
		{"a program hosts quietly", "2.0.0-pre3", "cluster controllers=1 routers=1\n" + quiet, "", 0, 0},
		{"and from 2.0.0-pre4 on not for long", "2.0.0-pre4", "cluster controllers=1 routers=1\n" +
			strings.Replace(quiet, "rtr1", "rtr1 client=sdk-golang-1.5.3", 1), "converges no-missing reachable ", 30 * sim.Minute, 30 * sim.Minute},
		{"unless the router takes its answer", "2.0.0", "cluster controllers=1 routers=1\n" +
			strings.Replace(quiet, "rtr1", "rtr1 client=sdk-golang-1.5.4", 1), "", 0, 0},
		{"and it takes that of ziti-edge-tunnel", "2.0.0-pre6", "cluster controllers=1 routers=1\n" +
			strings.Replace(quiet, "rtr1", "rtr1 client=ziti-edge-tunnel-1.11.1", 1), "", 0, 0},
		{"a program in an old release", "1.1.7", cluster + quiet, "", 0, 0},
		{"the operator takes the controllers from a router", "2.1.0-pre2", "cluster controllers=1 routers=1\n" +
			"service web on rtr1\nseed 1\n\n5m disconnect rtr1->controllers\nsettle 45m", "", 0, 40 * sim.Minute},
		{"and somebody minds", "2.1.0-pre2", "cluster controllers=1 routers=1\nset reachable-within=1m\n" +
			"service web on rtr1\nseed 1\n\n5m disconnect rtr1->controllers\nsettle 45m", "reachable ", 0, 40 * sim.Minute},
		{"a router stays cut off", "2.1.0-pre2", "cluster controllers=1 routers=1\nset reachable-within=1m\n" +
			"service web on rtr1\nseed 1\n\n5m cut rtr1<->ctl1 for=2m\nsettle 45m", "reachable ", 0, sim.Minute},
		{"a program restarts while there is no quorum", "2.0.3", cluster + "sdk web via rtr1\nseed 1\n\n" +
			"2m crash ctl2,ctl3\n5m restart sdk1\n30m start ctl2,ctl3\nsettle 45m", "", 0, 24 * sim.Minute},
		{"a withdrawn service is bound again and again", "1.6.8", "cluster controllers=1 routers=1\n" +
			"sdk web via rtr1 client=sdk-golang-1.2.7\nseed 1\n\n5m unbind web on sdk1\nsettle 45m", "no-storm ", 0, 0},
	} {
		a, _, _ := model.ForVersion(c.version)
		o, err := play.Run(plantest.Parse(t, "# x: "+c.what+".\n\n"+c.plan+"\n"), play.Options{Algorithm: a, Measure: true,
			Set: append(model.SettingsOf(a.Version), "latency=200ms")})
		if err != nil {
			t.Fatalf("%s: %v", c.what, err)
		}
		violated := ""
		for _, name := range o.Violated() {
			violated += name + " "
		}
		if violated != c.violated {
			t.Errorf("%s: violates %q, want %q", c.what, violated, c.violated)
		}
		if o.Reading.Missing.Length < c.missing || o.Reading.Dark.Length < c.dark ||
			c.dark == 0 && o.Reading.Dark.Length > sim.Second {
			t.Errorf("%s: missing for %s, dark for %s", c.what, o.Reading.Missing.Length, o.Reading.Dark.Length)
		}
	}
}

// TestListensAlready: to open a listener that is open does nothing, and the run says so.
func TestListensAlready(t *testing.T) {
	p := plantest.Parse(t, "# x: twice.\n\ncluster controllers=1 routers=1\nsdk web via rtr1\nseed 1\n\n5m listen sdk1\n"+
		"settle 20m\n")
	o := plantest.Play(t, p, "ziti-2.1.0", play.Options{})
	if len(o.Skipped)+len(o.Idle) != 1 || !strings.Contains(strings.Join(append(o.Skipped, o.Idle...), ""), "sdk1 listens") {
		t.Errorf("skipped %q, idle %q", o.Skipped, o.Idle)
	}
}
