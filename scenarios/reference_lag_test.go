package scenarios_test

import (
	"fmt"
	"testing"
)

// The router has no channel to the leader, and the nearest followers lag. It gets its policies from one that is far
// away but current.
func TestReferenceWritesPastLaggingFollowers(t *testing.T) {
	const scenario = `cluster controllers=%d routers=1
service web on rtr1
seed %d
%s
1s elect ctl3
1s disconnect rtr1->ctl3
%s
110s break %s
110s lag %s by=5m
%s
5m settle 1s
`
	for _, c := range []struct {
		controllers        int
		far, near, lagging string
	}{
		{3, "link rtr1<->ctl1 latency=1s", "rtr1<->ctl2", "ctl2"},
		{5, "link rtr1<->ctl1 latency=1s\nlink rtr1<->ctl5 latency=1s", "rtr1<->ctl2,rtr1<->ctl4", "ctl2,ctl4"},
	} {
		for _, tt := range []struct{ name, before, change string }{
			{"new service", "", "2m host db on rtr1"},
			{"service that returns", "", "2m retire web on rtr1\n2m5s host web on rtr1"},
			{"delete", "", "2m delete web on rtr1"},
			{"late permission", "20s bind db on rtr1", "3m allow db on rtr1"},
			{"late permission of the only service", "10s retire web on rtr1\n20s bind db on rtr1", "3m allow db on rtr1"},
		} {
			t.Run(fmt.Sprint(tt.name, "/", c.controllers), func(t *testing.T) {
				for seed := 1; seed <= 5; seed++ {
					text := fmt.Sprintf(scenario, c.controllers, seed, c.far, tt.before, c.near, c.lagging, tt.change)
					if o := runTextWith(t, "reference", text); len(o.Violated()) > 0 {
						t.Errorf("seed %d: %s", seed, o.Why(o.Violated()[0]))
					}
				}
			})
		}
	}
}

// ctl2 takes over, to which the router has no channel.
func TestReferenceAuditsPastAnIsolatedFormerLeader(t *testing.T) {
	o := runTextWith(t, "reference", threeControllers+"service web on rtr1\nseed 5040\nlink rtr1<->ctl2 latency=1s\n"+
		"1s elect ctl1\n1s disconnect rtr1->ctl2\n20s cut ctl1<->controllers for=4m\n25s delete web on rtr1\nsettle 1m\n")
	if o.Breaks("reachable") {
		t.Error(o.Why("reachable"))
	}
}

// The backoff has reached its maximum before the nearest follower is cut off.
func TestReferenceRetriesWhenItTurnsToAnotherFollower(t *testing.T) {
	o := runTextWith(t, "reference", threeControllers+"service web on rtr1\nseed 19674\nlink rtr1<->ctl3 latency=1s\n"+
		"1s elect ctl1\n1s disconnect rtr1->ctl1\n20s bind db on rtr1\n90s allow db on rtr1\n95s elect ctl1\n"+
		"96s elect ctl1\n97s cut ctl2<->controllers for=4m\nsettle 1m\n")
	if o.Breaks("reachable") {
		t.Error(o.Why("reachable"))
	}
}
