package suite

import (
	"regexp"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/compare"
	"gyre/scenarios/plan"
	"gyre/sim"
)

func TestVaryChangesSizeLatencyAndTimeline(t *testing.T) {
	p, err := plan.Parse("start", "cluster controllers=3 routers=1\nservice db on rtr1\n1m host web on rtr1\nsettle 30m\n")
	check.Must(t, err)
	var all strings.Builder
	for seed := range sim.Seed(100) {
		c := Vary(compare.NewCase("start", compare.Generated, p), seed)
		_, err := c.Plan()
		check.Must(t, err)
		all.WriteString(c.Scenario)
	}
	for _, want := range []string{
		`services 200 on routers`, `link routers<->ctl\d latency=1ms`, `link ctl\d<->controllers latency=\d+ms`,
		`30s +retire services on rtr1\n1m +host services on rtr1`, `(?m)^\S+ +(elect|transfer) `, `(?m)^sdk `,
	} {
		if !regexp.MustCompile(want).MatchString(all.String()) {
			t.Errorf("no variation matches %q", want)
		}
	}
}
