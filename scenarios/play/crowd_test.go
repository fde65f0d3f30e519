package play_test

import (
	"fmt"
	"testing"

	"gyre/checker/gauge"
	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// TestParkedRequestsEqualRefusedOnes: a cluster in which the leader lets requests wait does the same as one that has
// ten routers less, and whose requests are refused over and over. Both need the same time and count as many refusals,
// but the crowd takes fewer events.
func TestParkedRequestsEqualRefusedOnes(t *testing.T) {
	for _, release := range longtest.Every(2, []string{"ziti-1.4.0", "ziti-2.1.0"}) {
		var read [2]*gauge.Reading
		var events [2]uint64
		for i, routers := range []int{250, 260} {
			p, err := plan.Parse("crowd", fmt.Sprintf("# crowd: all routers want terminators at once.\n\n"+
				"cluster controllers=3 routers=%d\nservices 100 on routers each=3\nseed 1\n"+
				"set window-min=3 window-max=3 reachable-within=10m\n\nsettle 4m\n", routers))
			if err != nil {
				t.Fatal(err)
			}
			a, _ := model.LookupAlgorithm(release)
			o, err := play.Run(p, play.Options{Algorithm: a, Measure: true, NoDigest: true})
			if err != nil || o.Fault != nil || len(o.Violated()) > 0 {
				t.Fatal(err, o.Fault, o.Violated())
			}
			read[i], events[i] = o.Reading, o.Events
		}
		refused, crowd := read[0], read[1]
		near := func(what string, a, b uint64) {
			if a*10 > b*13 || b*10 > a*13 {
				t.Errorf("%s: %s: %d for each router while they are refused, %d in a crowd", release, what, a, b)
			}
		}
		near("requests", refused.Creates/250, crowd.Creates/260)
		near("busy answers", refused.Busy/250, crowd.Busy/260)
		near("most in a second", refused.Peak, crowd.Peak)
		near("microseconds without a terminator", uint64(refused.Missing.Length), uint64(crowd.Missing.Length))
		if events[1]*2 > events[0] {
			t.Errorf("%s: %d events instead of %d: nobody waited", release, events[1], events[0])
		}
	}
}
