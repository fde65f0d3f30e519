package scenarios_test

import (
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
)

// Nothing is expected of a process that is paused for good, as of one that stays down.
func TestPausedForGoodIsNoAlarm(t *testing.T) {
	for node, steps := range map[string]string{
		"rtr1": "2m host db on rtr1\n2m delete web on rtr1\n",
		"sdk1": "2m restart rtr1\n",
		"ctl3": "2m restart rtr1\n",
	} {
		p := plantest.Parse(t, "# paused\n\ncluster controllers=3 routers=2\nservice web on routers\nsdk app via routers\n"+
			"1m pause "+node+"\n"+steps+"settle 45m without="+node+"\n")
		for _, algorithm := range []string{"ziti-2.1.0", "ziti-gossip"} {
			o := plantest.Play(t, p, algorithm, play.Options{Set: strings.Fields(recommendedSettings), NoDigest: true})
			if got := violatedProperties(o); got != nil {
				t.Errorf("%s, %s paused: violates %v", algorithm, node, got)
			}
		}
	}
}
