package explanation

import (
	"regexp"
	"strings"
	"testing"

	"gyre/scenarios/plan"
)

// In each scenario, the last terminator to change is that of the service "other", which has no part in the failure.
func TestFailureThatIsNotAboutOneTerminatorShowsItsOwnSteps(t *testing.T) {
	const hungDial = "1m break rtr2<->ctl2\n70s half-open rtr2->ctl2" // With B43, the router never recovers from this.
	for _, c := range []struct{ name, sign, steps, want string }{
		{
			"hung dial", "reconnects", hungDial,
			`channel from rtr2 to ctl2.*loses its channel to ctl2.*dials ctl2`,
		},
		{
			"beside a crashed controller", "reconnects", "30s crash ctl1\n" + hungDial,
			`channel from rtr2 to ctl2`,
		},
		{
			"beside a forgotten controller", "reconnects", "30s disconnect rtr1->ctl1\n" + hungDial,
			`channel from rtr2 to ctl2`,
		},
		{
			"call", "answers-calls", "1m delete web on rtr1\n70s call web at ctl1\n80s touch web",
			`web before the call.*the operator's delete[^\n]*\n[^\n]*fails a call of web \(not-found\)\n$`,
		},
		{
			"write", "obeys-operator", "1m read-only on\n61s touch web\n3m read-only off",
			`the operator's writes.*because the cluster is read-only, \d+ times until`,
		},
		{
			"late write", "obeys-operator", "1m lag controllers by=20s for=2m\n61s touch web",
			`the operator's writes.*does not answer in time`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			scenario := "cluster controllers=3 routers=2\nservice web on rtr1\n" + c.steps +
				"\n4m host other on rtr1\nsettle 5m"
			if strings.Contains(c.steps, "crash ctl1") {
				scenario += " without=ctl1"
			}
			p, err := plan.Parse("steps", scenario)
			if err != nil {
				t.Fatal(err)
			}
			text := reportOf(&Failure{Algorithm: "ziti-2.1.0+B43", Sign: c.sign, Plan: p}, 200)
			_, steps, _ := strings.Cut(text, "What happened")
			if !regexp.MustCompile("(?s)"+c.want).MatchString(steps) || strings.Contains(steps, "host other") {
				t.Errorf("want a match for %s, and nothing of the other service, in:\n%s", c.want, text)
			}
		})
	}
}
