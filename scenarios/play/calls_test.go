package play_test

import (
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
)

func TestCallsThatAllFailViolateTheScenariosOwnLimit(t *testing.T) {
	const head = "cluster controllers=3 routers=2\nsdk web via rtr1 x=3\nseed 1\nLIMIT10m pause sdk2,sdk3 for=1h\n"
	const rare = "11m call web at ctl1 every=5m until=69m\n"
	for _, c := range []struct {
		limit, steps string
		fails        bool
	}{
		{"5s", rare, true},
		{"50m", rare, true},
		{"5s", "11m call web at ctl1\n16m call web at ctl2\n21m call web at ctl3\n", true},
		{"5s", rare + "11m slow rtr1->sdk1 by=1ms for=1s every=10s until=69m\n", true},
		{"1h", rare, false},
		{"0s", rare, false},
		{"5s", "11m call web at ctl1\n", false},
	} {
		text := strings.Replace(head, "LIMIT", "set reachable-within="+c.limit+"\n", 1) + c.steps + "settle 1m\n"
		o := plantest.Play(t, plantest.Parse(t, text), "ziti-2.1.0", quickly)
		v := o.Report.Verdict("reachable")
		check.Equal(t, text+v.Text, v.Status == verdict.Violated && v.Problem == verdict.CallsFail, c.fails)
	}
}
