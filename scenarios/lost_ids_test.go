package scenarios_test

import (
	"fmt"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// A slow log makes the router host web again while its remove is unanswered, so it uses a random id. It then loses
// that id: before the row exists, before it is validated, or afterwards. No client may see the terminator replaced.
func TestRouterRecoversRandomID(t *testing.T) {
	longtest.BeforeMerge(t, "its runs take seconds")
	const text = "cluster controllers=%d routers=1\nservice web on rtr1\nseed %[2]d\n" +
		"10s watch web every=200ms until=2m\n10s unbind web on rtr1\n10s lag controllers by=%[3]ds for=3m\n" +
		"10s bind web on rtr1\n%[2]ds %[4]s\nsettle 10m"
	for _, controllers := range []int{1, 3} {
		for _, lag := range []int{3, 4, 8} {
			for at := 18; at < 50; at += 2 {
				calls := fmt.Sprintf("\n%ds call web at ctl1 every=1s until=1m", at)
				for _, loss := range []string{"wipe rtr1", "restart rtr1 down=1s", "wipe rtr1" + calls} {
					scenario := fmt.Sprintf(text, controllers, at, lag, loss)
					if o := runTextWith(t, "ziti-fixed", scenario); o.Violated() != nil {
						t.Errorf("violates %v: %s\n%s", o.Violated(), o.Why(o.Violated()[0]), scenario)
					}
				}
			}
		}
	}
}

// After a start, the router has a data model from before the last change of the policies.
func TestStaleDataModelReplacesNoTerminator(t *testing.T) {
	const watched = "service web on rtr1\nseed %d\n10s elect ctl1\n15s watch web every=500ms until=4m\n" +
		"15s retire web on rtr1\n%s\nsettle 20m"
	const restart = "45s host web on rtr1\n55s restart rtr1 down=1s"
	for name, steps := range map[string]string{
		"it is from the disk":        restart,
		"it lacks the service":       "17s lag ctl1 by=30s for=3m\n19s host web on rtr1\n29s wipe rtr1",
		"it lacks what a call wants": restart + "\n55s call web at ctl1 every=10ms until=57s",
		"it still has the service":   "15s lag ctl1 by=8s for=1m\n18s wipe rtr1",
	} {
		for seed := 1; seed <= 10; seed++ {
			o := runTextWith(t, "ziti-fixed", threeControllers+fmt.Sprintf(watched, seed, steps))
			check.Equal(t, fmt.Sprint(name, ", seed ", seed), o.Violated(), nil)
		}
	}
}

// The follower still has the row that the router's last process has removed, and not its successor.
func TestLaggingFollowerNamesTheIDThatTheLeaderHas(t *testing.T) {
	o := runTextWith(t, "ziti-fixed", threeControllers+"service web on rtr1\nseed 621\n1s elect ctl1\n"+
		"20s disconnect rtr1->ctl1\n58s lag ctl2 by=90s for=1m\n1m1s retire web on rtr1\n1m4s host web on rtr1\n"+
		"1m7s restart rtr1 down=1s\n1m30s settle 1s")
	check.Equal(t, "creates", o.Report.Creates, 2)
}

// The router starts with its old data model, and the follower sends it the retirement a minute later.
func TestRestartedRouterKeepsAServiceThatItKnowsToBeBack(t *testing.T) {
	o := runTextWith(t, "ziti-fixed", threeControllers+"service web on rtr1\nseed 621\n1s elect ctl1\n"+
		"20s disconnect rtr1->ctl1\n50s watch web every=1s until=5m\n58s489ms lag ctl2 by=90s for=3m\n"+
		"1m1s840ms retire web on rtr1\n1m4s453ms host web on rtr1\n1m7s450ms restart rtr1 down=1s\nsettle 45m")
	check.Equal(t, "deletes", o.Report.Deletes, 1)
	check.Equal(t, o.Why("linearizable"), o.Breaks("linearizable"), false)
}
