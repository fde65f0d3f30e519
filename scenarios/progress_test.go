package scenarios_test

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
	"gyre/internal/ziti/testkit/plantest"
)

// A follower needs about half an hour for these entries.
func TestSlowFollowerOwesOnlyProgress(t *testing.T) {
	const text = "cluster controllers=3 routers=2\nservices 40 on routers\nseed 1\n1m transfer ctl1\n" +
		"2m lag ctl3 by=4s\n3m retire services on routers\n4m host services on routers\n" +
		"5m retire services on routers\n50m settle 1s"
	if o := runQuickly(t, plantest.Parse(t, text), "ideal"); o.Breaks("replicated") {
		t.Error(o.Why("replicated"))
	}
}

// The reference works off any queue. The newest release passes over a terminator that an operator has deleted (S03),
// while its router stays busy with others.
func TestLongQueueOwesOnlyProgress(t *testing.T) {
	plantest.Few(t, longtest.OrAtNight(longtest.Or(2, 8), 200))
	planted.FixSeed(t)
	rapid.Check(t, func(t *rapid.T) {
		text := fmt.Sprintf("cluster controllers=2 routers=1\nservices %d on rtr1\nseed %d\nset %s\n"+
			"link ctl1<->ctl2 latency=350ms\nlink rtr1->ctl1 latency=500ms\n6m retire services on rtr1\n"+
			"6m host services on rtr1\n20m settle 1s", rapid.IntRange(130, 200).Draw(t, "services"),
			rapid.IntRange(1, 1000).Draw(t, "seed"),
			rapid.SampledFrom([]string{"request-timeout=1s", "window-max=1", "window-max=2"}).Draw(t, "setting"))
		if o := runQuickly(t, parseDrawn(t, text), "reference"); o.Breaks("reachable") {
			t.Fatalf("%s\n%s", o.Why("reachable"), text)
		}
	})

	text := "cluster controllers=1 routers=1\nservices 30 on rtr1\nservice web on rtr1\nseed 1\n" +
		"set latency=300ms window-max=1\n6m delete web on rtr1\n"
	for n := range 30 {
		text += fmt.Sprintf("6m toggle svc%d on rtr1 every=30s until=12m\n", n+1)
	}
	o := runQuickly(t, plantest.Parse(t, text+"12m settle 1s"), "ziti-2.1.0")
	if !o.Breaks("reachable") || !strings.Contains(o.Why("reachable"), "reach web") {
		t.Errorf("the router passes over web, but: %s", o.Why("reachable"))
	}
}
