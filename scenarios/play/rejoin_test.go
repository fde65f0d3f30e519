package play_test

import (
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
)

// A leader that steps down loses a queued join. Clients do not ask the controller that has stayed outside.
func TestControllerWhoseJoinWasLostIsNoMember(t *testing.T) {
	const leaveAndJoin = "30s leave ctl2\n30s join ctl2\n"
	for steps, want := range map[string]string{
		"30s leave ctl1\n30s join ctl1\n":          "",
		leaveAndJoin + "30s1ms transfer ctl3\n":    "",
		leaveAndJoin:                               "",
		leaveAndJoin + "1m half-open ctl2->rtr1\n": "reachable",
	} {
		p := plantest.Parse(t, "# rejoin\ncluster controllers=3 routers=1\nservice web on rtr1\nset reachable-within=5s\n"+
			"1s elect ctl1\n"+steps+"settle 45m\n")
		o := plantest.Play(t, p, "ziti-2.1.0", play.Options{})
		if got := strings.Join(o.Violated(), " "); got != want {
			t.Errorf("%sviolates %q, want %q: %s", steps, got, want, o.Report.Verdict("reachable").Text)
		}
	}
}
