package play_test

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/checker/linear"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
	"gyre/sim"
)

const oneProgram = "cluster controllers=3 routers=1\nsdk web via rtr1\n"

// lastingFaults has each fault that takes for=, at each kind of node or link.
func lastingFaults() (all []string) {
	for _, node := range []string{"sdk1", "rtr1", "leader", "controllers"} {
		for _, form := range []string{"pause %s", "crash %s", "skew %s by=10m", "overload %s x=20"} {
			all = append(all, fmt.Sprintf(form, node))
		}
	}
	for _, link := range []string{"sdk1<->controllers", "sdk1<->rtr1", "rtr1<->controllers", "sdk1->controllers"} {
		for _, form := range []string{"cut %s", "stall %s", "slow %s by=2s"} {
			all = append(all, fmt.Sprintf(form, link))
		}
	}
	return append(all, "lag followers by=1m")
}

// drawLastingFaults returns two steps, in their order.
func drawLastingFaults(t *rapid.T) (steps [2]string) {
	at := 5 * sim.Minute
	for i := range steps {
		at += rapid.SampledFrom([]sim.Duration{0, 10, 300, 600, 1170}).Draw(t, "seconds later") * sim.Second
		steps[i] = fmt.Sprintf("%s %s for=%s\n", at, rapid.SampledFrom(lastingFaults()).Draw(t, "fault"),
			rapid.SampledFrom([]string{"20s", "4m", "40m"}).Draw(t, "length"))
	}
	return steps
}

func oscillates(o *play.Outcome) bool {
	return o.Breaks("no-spin") || o.Breaks("stays-converged") || o.Report.IllegalLifeCycle
}

func TestRapidTwoLastingFaultsAreNoSpin(t *testing.T) {
	plantest.Few(t, longtest.OrAtNight(longtest.Or(5, 40), 2000))
	planted.FixSeed(t)
	rapid.Check(t, func(rt *rapid.T) {
		steps := drawLastingFaults(rt)
		text := fmt.Sprintf("%sseed %d\n%s%ssettle 5m\n", oneProgram, rapid.IntRange(1, 100).Draw(rt, "seed"), steps[0], steps[1])
		options := quickly
		options.Record = true
		if o := plantest.Play(t, plantest.Parse(t, text), "ziti-fixed", options).CrossCheck(); oscillates(o) || o.Fault != nil {
			rt.Fatalf("it violates %v, fault %v: %s\n%s", o.Violated(), o.Fault, o.Why(play.Linearizable), text)
		}
	})
}

// The login of the program expires after 30 minutes, however long ago its terminator was last replaced.
func TestLastingFaultExplainsADeleteAfterLaterCauses(t *testing.T) {
	const cut = "10m10s cut sdk1<->controllers for=40m\n"
	for _, steps := range []string{
		"10m pause rtr1 for=4m\n" + cut,
		cut + "20m40s pause rtr1 for=4m\n",
		cut + "12m pause rtr1 for=4m every=6m until=19m\n",
	} {
		o := plantest.Play(t, plantest.Parse(t, oneProgram+"seed 1\n"+steps+"settle 5m\n"), "ziti-fixed", play.Options{Record: true}).
			CrossCheck()
		if oscillates(o) || o.Porcupine != linear.Legal || !strings.Contains(o.Report.LifeCycles.Text, "1 after cut") {
			t.Errorf("%sporcupine finds it %s: %s", steps, o.Porcupine, o.Report.LifeCycles.Text)
		}
	}
}
