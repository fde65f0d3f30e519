package scenarios_test

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/plan"
)

// calmCluster has ctl1 as its leader, and a router that prefers it. So nothing depends on ctl3.
const calmCluster = "cluster controllers=%d routers=2\nservice web on rtr1\nseed %d\n" +
	"link routers<->ctl1 latency=1ms\n1m transfer ctl1\n"

// followerNoise has the faults that concern only the controller that is put in for %[1]s.
var followerNoise = []string{
	"restart %[1]s down=1s", "pause %[1]s for=1s", "lag %[1]s by=20ms for=1s", "overload %[1]s x=5 for=1s",
	"cut ctl1<->%[1]s for=1s", "break ctl1<->%[1]s", "slow ctl1->%[1]s by=50ms for=1s", "break rtr1<->%[1]s",
	"cut rtr1<->%[1]s for=1s", "slow rtr1<->%[1]s by=50ms for=1s", "skew %[1]s by=5s for=1s",
}

// drawNoise returns a cluster, and a step that repeats a fault of ctl3 between two times.
func drawNoise(t *rapid.T, from, until string) string {
	cluster := fmt.Sprintf(calmCluster, rapid.SampledFrom([]int{3, 5}).Draw(t, "controllers"),
		rapid.IntRange(1, 1000).Draw(t, "seed"))
	fault := fmt.Sprintf(rapid.SampledFrom(followerNoise).Draw(t, "fault"), "ctl3")
	return fmt.Sprintf("%s%s %s every=%ds until=%s\n", cluster, from, fault, rapid.IntRange(3, 70).Draw(t, "period"), until)
}

// The newest release never recreates a terminator that an operator has deleted (S03).
func TestNoiseAtAFollowerForgivesNoOutage(t *testing.T) {
	plantest.Few(t, longtest.OrAtNight(longtest.Or(10, 40), 1000))
	planted.FixSeed(t)
	rapid.Check(t, func(t *rapid.T) {
		text := drawNoise(t, "6m", "9m") + "7m delete web on rtr1\n8m10s restart rtr1\nsettle 1m"
		for algorithm, fails := range map[string]bool{"ziti-2.1.0": true, "reference": false} {
			if o := runQuickly(t, parseDrawn(t, text), algorithm); o.Breaks("reachable") != fails {
				t.Fatalf("%s: %s\n%s", algorithm, o.Why("reachable"), text)
			}
		}
	})
}

func TestNoiseAfterALongCalmRaisesNoAlarm(t *testing.T) {
	plantest.Few(t, longtest.OrAtNight(longtest.Or(5, 20), 500))
	planted.FixSeed(t)
	rapid.Check(t, func(t *rapid.T) {
		text := drawNoise(t, "30m", "33m") + "31m host db on rtr2\nsettle 1m"
		algorithm := rapid.SampledFrom([]string{"ideal", "reference", "ziti-2.1.0", "1.6.8", "ziti-gossip"}).
			Draw(t, "algorithm")
		if o := runQuickly(t, parseDrawn(t, text), algorithm); slices.ContainsFunc(o.Report.Verdicts, isFailure) {
			t.Fatalf("%s violates %v:\n%s", algorithm, o.Violated(), text)
		}
	})
}

func parseDrawn(t *rapid.T, text string) *plan.Plan {
	p, err := plan.Parse("drawn", text)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestNoiseAtAFollowerHidesNoFlawOfGossip(t *testing.T) {
	plantest.Few(t, longtest.OrAtNight(longtest.Or(2, 10), 200))
	planted.FixSeed(t)
	rapid.Check(t, func(t *rapid.T) {
		// ctl2 ignores an entry that comes before its service (T4), until a restart gives it a new store.
		text := drawNoise(t, "6m", "20m") + "7m lag ctl2 by=10s for=20s\n7m1s host db on rtr1\n19m restart ctl2\nsettle 1m"
		o := runQuickly(t, parseDrawn(t, text), "ziti-gossip")
		for _, property := range []string{"same-view", "reachable"} {
			if !o.Breaks(property) {
				t.Fatalf("%s: %s\n%s", property, o.Why(property), text)
			}
		}
	})
}

func TestOutageAtTheEndOfARunHasNoVerdict(t *testing.T) {
	for settle, want := range map[string]verdict.Status{"30s": verdict.Unknown, "2m": verdict.Violated} {
		o := runTextWith(t, "ziti-2.1.0", threeControllers+"service web on rtr1\n1m delete web on rtr1\nsettle "+settle)
		check.Equal(t, "after "+settle, o.Report.Verdict("reachable").Status, want)
	}
}

func TestNoiseThatCannotBreakADialForgivesNoMissingChannel(t *testing.T) {
	for _, noise := range []string{"overload ctl3 x=5", "lag ctl3 by=20ms", "skew ctl3 by=1s", "overload rtr1 x=5"} {
		text := threeControllers + "service web on rtr1\n1m " + noise + " for=1s every=20s until=9m\n" +
			"2m stall rtr1<->ctl3 for=7m\nsettle 1m"
		for algorithm, fails := range map[string]bool{"1.3.2": true, "reference": false} {
			check.Equal(t, algorithm+" beside "+noise, runQuickly(t, plantest.Parse(t, text), algorithm).Breaks("reachable"), fails)
		}
	}
}
