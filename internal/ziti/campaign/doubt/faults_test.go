package doubt

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// runAs runs a scenario in a version of OpenZiti or a release of the model.
func runAs(t *testing.T, p *plan.Plan, name string, set ...string) *play.Outcome {
	t.Helper()
	a, _, ok := model.RunAs(name)
	if !ok {
		t.Fatalf("there is no %s", name)
	}
	o, err := play.Run(p, play.Options{
		Algorithm: a, Set: slices.Concat(model.SettingsOf(a.Version), set), NoDigest: true, Lean: true, Hush: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestFaultIsADoubtOnlyInItsVersionsAndUnderItsConditions(t *testing.T) {
	const (
		one, three = "cluster controllers=1 routers=1\n", "cluster controllers=3 routers=1\n"
		web        = "service web on rtr1\n"
		old        = "version controllers 1.2.2\n"
		flagOff    = "10s tunneler-off rtr1\n"
		many       = "sdk web via rtr1 x=100\n"
	)
	met := map[string]bool{}
	for _, c := range []struct{ version, scenario, want string }{
		{"1.3.2", three + web + old + "10s upgrade ctl1 1.3.2\n", "ziti-2694"},
		{"1.3.0", three + web + old + "10s upgrade leader 1.3.2\n", "ziti-2694"},
		{"1.2.2", three + web + "version ctl1 1.3.3\n10s upgrade rtr1 1.3.1\n20s call web at ctl1\n", "ziti-2694"},
		{"1.3.3", three + web + old + "10s upgrade ctl1 1.3.3\n", ""},
		{"1.3.2", three + web + "10s upgrade ctl1 1.3.3\n", ""},
		{"1.2.2", three + web + "10s upgrade controllers 1.3.2\n30s upgrade rtr1 1.3.2\n", ""},
		{"1.3.2", three + web + old, "ziti-2596"},
		{"1.6.8", one + web + old, "ziti-2596"},
		{"1.6.8", three + web + old, ""},
		{"2.0.3", one + web + "version ctl1 1.6.20\n", "ziti-3569"},
		{"ziti-1.8.0", one + web + "10s upgrade rtr1 ziti-2.1.0\n", "ziti-3569"},
		{"1.6.20", one + web + "10s upgrade ctl1 2.0.3\n30s upgrade rtr1 2.0.3\n", ""},
		{"1.6.20", one + web + "10s upgrade ctl1 2.0.0-pre1\n", "ziti-3624"},
		{"1.6.20", one + web + "10s upgrade ctl1 2.0.0-pre2\n", ""},
		{"1.1.15", one + web + flagOff + "20s restart rtr1\n40s tunneler-on rtr1\n", "ziti-2238"},
		{"ziti-1.0.0", one + web + flagOff + "20s crash rtr1\n", "ziti-2238"},
		{"1.0.0", one + web + "10s restart rtr1\n12s pause ctl1 for=40s\n", "ziti-2238"},
		{"1.1.15", one + web + flagOff + "20s tunneler-on rtr1\n30s restart rtr1\n", ""},
		{"1.1.15", one + web + flagOff, ""},
		// The request to one controller leaves later than the others, which are answered.
		{"1.1.5", "cluster controllers=5 routers=3\nservice web on rtr1,rtr2\nservice db on rtr3\nset latency=200ms\n" +
			"seed 1\n10m crash leader for=30s\n12m transfer\n13m restart rtr1\n13m2s crash leader for=1m\n", "ziti-2343"},
		{"1.1.15", one + web + "set ha=1\n" + flagOff + "20s restart rtr1\n", ""},
		{"1.6.8", one + web + flagOff + "20s restart rtr1\n", ""},
		{"1.6.8", one + web + "10s crash ctl1 for=40s\n11s restart rtr1\n", "startup-timeout"},
		{"ziti-2.1.0", one + web + "10s cut rtr1<->ctl1 for=1m\n11s restart rtr1\n", "startup-timeout"},
		{"1.6.8", one + web + "10s crash ctl1 for=5s\n11s restart rtr1\n", ""},
		{"1.6.8", one + web + "10s crash ctl1 for=40s\n", ""},
		{"2.0.3", one + web + "10s crash ctl1 for=40s\n11s restart rtr1\n", ""}, // B46 simulates the exit.
		{"reference", one + web + "10s crash ctl1 for=40s\n11s restart rtr1\n", ""},
		{"0.34.2", three + web, "ziti-1914"},
		{"0.34.2", one + web, ""},
		{"1.2.0", three + web + "10s break ctl1<->ctl2\n", "B51"},
		{"1.2.0", three + web + "10s break ctl1<->rtr1\n", ""},
		{"1.1.8", three + web + "10s transfer\n", "ziti-2343"},
		{"1.1.10", three + web + "10s transfer\n", ""},
		{"1.1.9", three + "sdk web via rtr1\n", "both-audiences"},
		{"1.1.9", three + "sdk web via rtr1\n15m restart rtr1\n", "both-audiences"},
		{"1.1.7", three + "sdk web via rtr1\n15m restart rtr1\n", "ziti-2374"},
		{"1.1.7", three + "sdk web via rtr1\nversion controllers 1.1.15\n", "ziti-2374"},
		{"1.1.7", three + "sdk web via rtr1\n", "ziti-2374"},
		{"1.1.7", three + "sdk web via rtr1 client=c\n10s restart rtr1\n", ""},
		{"1.1.10", three + "sdk web via rtr1\n15m restart rtr1\n", ""},
		{"1.1.9", three + "sdk web via rtr1 legacy=ctl1\n", ""},
		{"1.5.1", one + web + "10s call web at ctl1\n", "no-ack-sender"},
		{"1.5.2", one + web + "10s call web at ctl1\n", ""},
		{"2.0.0-pre9", one + web + "10s call web at ctl1\n10s break rtr1<->ctl1\n", "ziti-3777"},
		{"1.6.8", one + many + "10s call web at ctl1\n", "ziti-4108"},
		{"1.6.18", one + many + "10s restart rtr1\n", "ziti-4206"},
		{"1.6.18", one + "sdk web via rtr1\n10s restart rtr1\n", ""},
	} {
		o := runAs(t, plantest.Parse(t, "# fault\n"+c.scenario+"settle 1m\n"), c.version)
		doubts := Faults(o, o.Algorithm.Version)
		report := "(" + strings.Replace(facts.Of(c.want).Issue, "none", "by design", 1) + ")"
		if c.want == "" && doubts != nil || c.want != "" && (len(doubts) != 1 || !strings.Contains(doubts[0].Why, report)) {
			t.Errorf("%s has the doubts %v, want %q, in\n%s", c.version, doubts, c.want, c.scenario)
		}
		met[c.want] = true
	}
	for _, f := range faults {
		if !met[f.id] {
			t.Errorf("no case meets %s", f.id)
		}
	}
}

func TestBugThatOnlyANewerModelHasIsADoubt(t *testing.T) {
	for _, c := range []struct{ scenario, version, ha, want string }{
		{"no-replay", "1.2.2", "ha=1", "(B07)"},
		{"no-replay", "1.2.2", "ha=0", ""},
		{"no-replay", "1.3.3", "ha=1", ""},
		{"old-subscription", "1.3.3", "ha=1", "(B34, "},
		{"two-dials", "1.2.2", "ha=1", ""},
	} {
		o := runAs(t, plantest.Builtin(t, c.scenario), c.version, c.ha)
		doubts := Lacking(o, o.Algorithm.Version)
		if (c.want == "") != (doubts == nil) || doubts != nil && !strings.Contains(doubts[0].Why, c.want) {
			t.Errorf("%s in %s with %s: the doubts are %v, want %q", c.scenario, c.version, c.ha, doubts, c.want)
		}
	}
}
