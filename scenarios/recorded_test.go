package scenarios_test

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
	"gyre/sim"
)

// TestModelMatchesRecordedSpin holds the model against the spin of the real v1.0.0, as recorded in 2026 on three
// controllers, for links as in the recordings. A router starts, and ten seconds after its channels are up the spin
// begins. It ends at a whole minute since the start. Controllers and routers of the recordings ran on one machine, so
// the controllers are next to each other.
func TestModelMatchesRecordedSpin(t *testing.T) {
	longtest.BeforeMerge(t, "it runs spins of six minutes")
	const ms, s = sim.Millisecond, sim.Second
	type recording struct {
		name, leader string
		services     int
		starts       string
		period       [2]sim.Duration
		creates      [2]int
		text         string // which terminators take part
	}
	for _, c := range []recording{
		// Two terminators of three: 41 and 44 ms, 7,148 and 6,618 creates in 5m19s, which is 7,840 and 7,260 in 5m50s.
		{"one router", "ctl1", 3, "30s start rtr1\n", [2]sim.Duration{37 * ms, 46 * ms}, [2]int{7200, 8000}, ""},
		// Four terminators of six: 62 to 71 ms, 5,040 creates. The second router connected 70 ms after the first.
		{"two routers", "ctl1", 3, "30s start rtr2\n30s70ms start rtr1\n", [2]sim.Duration{62 * ms, 71 * ms},
			[2]int{4900, 5700},
			"3 other terminators spun too"},
		// The nearest controller does not lead: 190 ms for a single terminator.
		{"follower", "ctl2", 1, "30s start rtr1\n", [2]sim.Duration{180 * ms, 200 * ms}, [2]int{1750, 1950}, ""},
	} {
		text := fmt.Sprintf(`# recorded: %s.

cluster controllers=3 routers=%d
services %d on routers
link controllers<->controllers latency=100us jitter=50us
link ctl1<->routers latency=5ms jitter=1ms
link ctl2<->routers latency=35ms jitter=1ms
link ctl3<->routers latency=35ms jitter=1ms

1s elect %s
1s crash routers
%s7m settle 10s
`, c.name, strings.Count(c.starts, "start"), c.services, c.leader, c.starts)
		o := plantest.Play(t, plantest.Parse(t, text), "ziti-1.0.0", play.Options{})
		v := o.Report.Verdict("no-spin")
		begin, length := sim.Duration(v.At)-30*s, v.Length
		if begin < 10*s || begin > 10*s+600*ms {
			t.Errorf("%s: the spin begins %s after the start", c.name, begin)
		}
		if length < 349*s || length > 351*s {
			t.Errorf("%s: the spin lasts %s", c.name, length)
		}
		if v.Period < c.period[0] || v.Period > c.period[1] {
			t.Errorf("%s: a turn takes %s, want %s", c.name, v.Period, c.period)
		}
		if n := int(v.Creates); n < c.creates[0] || n > c.creates[1] {
			t.Errorf("%s: %d creates, want %d", c.name, n, c.creates)
		}
		if !strings.Contains(v.Text, c.text) {
			t.Errorf("%s: %s", c.name, v.Text)
		}
	}
}
