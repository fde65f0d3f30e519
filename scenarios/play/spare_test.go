package play_test

import (
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
)

// A router is told of a controller that is no member. In the end it forgets that one, unless it has joined meanwhile.
func TestRouterKnowsASpare(t *testing.T) {
	for join, forgets := range map[string]bool{"": true, "20s join ctl2\n": false} {
		p := plantest.Parse(t, "# spare: it is known early.\n\ncluster controllers=1 routers=1 spares=1\n"+
			"service web on rtr1\n\n10s connect rtr1->ctl2\n"+join+"settle 10s\n")
		if _, trace := plantest.Trace(t, p, "ziti-2.1.0", true); strings.Contains(trace, "disconnect ") != forgets {
			t.Errorf("%q: it should forget ctl2: %t\n%s", join, forgets, trace)
		}
	}
}
