package play_test

import (
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
)

func TestFollowerIsAMemberThatIsUpAndDoesNotLead(t *testing.T) {
	digest := func(steps string) uint64 {
		p := plantest.Parse(t, "cluster controllers=4 routers=1 spares=1\n1s elect ctl2\n"+steps+"\n30s settle 1s\n")
		return plantest.Play(t, p, "ziti-2.1.0", play.Options{Lean: true}).Digest
	}
	for byRole, byName := range map[string]string{
		"9s crash follower":                       "9s crash ctl1",
		"9s pause followers":                      "9s pause ctl1,ctl3,ctl4",
		"9s crash follower every=1s until=10s":    "9s crash ctl1\n10s crash ctl3",
		"9s leave ctl1\n15s crash follower":       "9s leave ctl1\n15s crash ctl3",
		"9s crash leader\n9s crash follower":      "9s crash ctl2\n9s crash ctl1",
		"9s cut leader<->follower for=1s":         "9s cut ctl2<->ctl1 for=1s",
		"9s transfer follower every=9s until=18s": "9s transfer ctl1\n18s transfer ctl2",
	} {
		if digest(byRole) != digest(byName) {
			t.Errorf("%q is not the same as %q", byRole, byName)
		}
	}
}
