package doubt

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
)

func TestLegacySessionInAClusterIsNotKnown(t *testing.T) {
	for _, c := range []struct {
		cluster, lines string
		fails, doubted bool
	}{
		{"controllers=3", "", false, true},
		{"controllers=1", "", false, false},
		{"controllers=1 spares=1", "", false, false},
		{"controllers=1 spares=1", "1m join ctl2\n", false, true},
		{"controllers=3", "30s disconnect rtr1->ctl1\n1m rebind sdk1\n", true, true},
		{"controllers=3", "sdk db via rtr1 legacy=ctl2\n30s leave ctl2\n1m restart sdk2\n", true, true},
		{"controllers=3", "service db on rtr1\n1m delete db on rtr1\n", true, false},
	} {
		text := "cluster routers=1 " + c.cluster + "\nsdk web via rtr1 legacy=ctl1\n" + c.lines + "settle 25m\n"
		o := runAs(t, plantest.Parse(t, text), "2.0.3")
		doubted := slices.ContainsFunc(About(o), func(d Doubt) bool { return strings.HasPrefix(d.Why, legacyInCluster) })
		if Violates(o, nil) != c.fails || doubted != c.doubted {
			t.Errorf("the violations are %v, and doubted is %t, in\n%s", o.Violated(), doubted, text)
		}
	}
}
