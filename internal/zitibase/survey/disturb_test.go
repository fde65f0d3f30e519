package survey_test

import (
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/survey"
	"gyre/sim"
)

// A disturbed scenario gets the time to recover, and keeps a longer time that its scenario has.
func TestDisturbedPlanSettles(t *testing.T) {
	p := plantest.Parse(t, little)
	crash := survey.Site{Kind: survey.CrashPoint, Node: 1, At: sim.Time(10 * sim.Second)}
	if have := crash.Disturb(p, 1, "test").Settle; have <= p.Settle {
		t.Errorf("it has %s, as without the crash", have)
	}
	p.Settle = 20 * sim.Hour
	if have := crash.Disturb(p, 1, "test").Settle; have != p.Settle {
		t.Errorf("it has %s of %s", have, p.Settle)
	}
}
