package play_test

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
)

func TestExpiredLoginEndsItsTerminator(t *testing.T) {
	for _, c := range []struct {
		name, algorithm, program, cutFor string
		calls                            string // whether calls at 29m, 31m and 55m succeed
	}{
		{"it logs in again", "ziti-2.1.0", "", "40m", "true false true"},
		{"it is renewed in time", "ziti-2.1.0", "", "15m", "true true true"},
		{"its renewal hangs", "ziti-2.1.0", "client=ziti-edge-tunnel-1.18.1", "40m", "true false false"},
		{"the router does not check", "ziti-1.4.0", "", "40m", "true true true"},
	} {
		var calls []string
		for _, at := range []string{"29m", "31m", "55m"} {
			p := plantest.Parse(t, fmt.Sprintf("# a login.\n\ncluster controllers=2 routers=1\nsdk web via rtr1 %s\nseed 1\n\n"+
				"10m cut sdk1<->ctl1,sdk1<->ctl2 for=%s\n%s call web at ctl1\nsettle 30m\n", c.program, c.cutFor, at))
			o := plantest.Play(t, p, c.algorithm, play.Options{Lean: true, NoDigest: true})
			calls = append(calls, fmt.Sprint(len(o.Skipped) == 0)) // a call that fails is listed as skipped
		}
		if got := strings.Join(calls, " "); got != c.calls {
			t.Errorf("%s: calls succeed: %s, want %s", c.name, got, c.calls)
		}
	}
}
