package play_test

import (
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
	"gyre/sim"
)

// TestOutagesNameCauseAndRemedy: what keeps clients from a service is named in OpenZiti's words, with what would end
// it.
func TestOutagesNameCauseAndRemedy(t *testing.T) {
	for _, c := range []struct{ algorithm, lines, says, why, ends string }{
		{"ziti-2.1.0", "5m bind db on rtr1", "has no terminators", "no edge-router policy", "allow db on rtr1"},
		{"ziti-2.1.0", "service db on rtr1\n5m disconnect rtr1->controllers", "no online terminators",
			"no control channel to any controller", "a controller that"},
		{"ziti-2.1.0+B38", "sdk db via rtr1 client=sdk-golang-1.5.3", "has no terminators", "believes that all is well",
			"restart sdk1"},
		{"ziti-1.4.0", "sdk db via rtr1 client=sdk-golang-1.5.0\n5m unbind db on sdk1\n40m bind db on sdk1",
			"has no terminators", `closed the listener (invalid service)`, "listen sdk1"},
		{"ziti-2.1.0+B47+B52", "sdk db via rtr1 legacy=ctl1\n5m restart ctl1", "has no terminators", `"invalid session"`, ""},
		{"ziti-1.4.0", "sdk db via rtr1 client=go\n5m disconnect rtr1->controllers\n6m restart sdk1", "has no",
			"no control channel", "a controller that"},
	} {
		head, steps, _ := strings.Cut(c.lines, "\n")
		if head[0] == '5' {
			head, steps = "", c.lines
		}
		p := plantest.Parse(t, "# a service out of reach.\n\ncluster controllers=1 routers=1\n"+head+"\nseed 1\nset latency=200ms\n\n"+steps+
			"\nsettle 45m\n")
		got := play.Outages(plantest.Play(t, p, c.algorithm, play.Options{}))
		if len(got) != 1 || len(got[0].Hosts) != 1 {
			t.Errorf("%s: %d outages: %v", c.lines, len(got), got)
			continue
		}
		h := got[0].Hosts[0]
		if !strings.Contains(got[0].Says, c.says) || !strings.Contains(h.Why, c.why) || !strings.Contains(h.Ends, c.ends) {
			t.Errorf("%s: %s; %s; ends with %q", c.lines, got[0].Says, h.Why, h.Ends)
		}
	}
	p := plantest.Parse(t, "# all is well.\n\ncluster controllers=1 routers=1\nservice db on rtr1\nseed 1\n\nsettle 45m\n")
	if got := play.Outages(plantest.Play(t, p, "ziti-2.1.0", play.Options{})); got != nil {
		t.Errorf("a service that works: %v", got)
	}
}

func TestOutageOfAStoppedRouterBeginsWhenItStops(t *testing.T) {
	for _, verb := range []string{"crash", "pause"} {
		p := plantest.Parse(t, "# a router stops.\n\ncluster controllers=1 routers=1\nservice db on rtr1\nseed 1\n\n5m "+verb+
			" rtr1\nsettle 45m without=rtr1\n")
		got := play.Outages(plantest.Play(t, p, "ziti-2.1.0", play.Options{}))
		if len(got) != 1 || len(got[0].Hosts) != 1 || got[0].Hosts[0].Since != sim.Time(5*sim.Minute) {
			t.Errorf("%s: got %+v, want one outage since 5m", verb, got)
		}
	}
}

// TestRemediesAreTestedByReplay: what should end an outage is run, and the text says what came of it.
func TestRemediesAreTestedByReplay(t *testing.T) {
	for _, c := range []struct{ algorithm, lines, want string }{
		{"ziti-2.1.0+B38", "sdk db via rtr1 client=sdk-golang-1.5.3\n", "restart sdk1 (simulated: helps for 10m"},
		{"ziti-2.1.0", "service db on rtr1\nseed 1\n\n5m deny db on rtr1\n6m restart rtr1",
			"allow db on rtr1 (simulated: helps)"},
		{"ziti-2.1.0", "service db on rtr1\nseed 1\n\n5m disconnect rtr1->controllers", "(not simulated)"},
	} {
		p := plantest.Parse(t, "# out of reach.\n\ncluster controllers=1 routers=1\n"+c.lines+"\nsettle 45m\n")
		got := play.Outages(plantest.Play(t, p, c.algorithm, play.Options{}))
		if len(got) != 1 || len(got[0].Hosts) != 1 || !strings.Contains(got[0].Hosts[0].Played, c.want) {
			t.Errorf("%s: %+v, want %q", c.lines, got, c.want)
		}
	}
}

func TestRemedyThatHelpsSomeClientsNamesTheirController(t *testing.T) {
	p := plantest.Parse(t, "# out of reach.\n\ncluster controllers=3 routers=1\nservice web on rtr1\nseed 1\n\n"+
		"0s disconnect rtr1->ctl1\n0s disconnect rtr1->ctl2\n1m delete web on rtr1\nsettle 20m\n")
	const want = "restart rtr1 (simulated: helps only clients that ask ctl3)"
	got := play.Outages(plantest.Play(t, p, "ziti-2.1.0", play.Options{}))
	if len(got) != 1 || len(got[0].Hosts) != 1 || !strings.Contains(got[0].Hosts[0].Played, want) {
		t.Errorf("got %+v, want %q", got, want)
	}
}

func TestOneReplayOfARemedyAnswersForEachService(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=1 routers=1\nservices 3 on rtr1\n1m delete services on rtr1\nsettle 20m\n")
	d := play.DiagnoseOutages(plantest.Play(t, p, "ziti-2.1.0", play.Options{}))
	budget := uint64(1) // One replay can begin.
	for i, c := range []struct {
		budget   *uint64
		complete bool
		want     string
	}{
		{nil, true, "touch svc1 (simulated: helps), or restart rtr1 (simulated: helps)"},
		{&budget, true, "touch svc2 (simulated: helps), or restart rtr1 (simulated: helps)"},
		{&budget, false, "touch svc3 (not simulated), or restart rtr1 (simulated: helps)"},
	} {
		complete := d.TryRemedies(i, c.budget)
		if got := d.Services[i].Hosts[0].Played; got != c.want || complete != c.complete {
			t.Errorf("got %q, %t; want %q, %t", got, complete, c.want, c.complete)
		}
	}
}
