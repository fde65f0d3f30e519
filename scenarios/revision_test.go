package scenarios_test

import (
	"fmt"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
)

const (
	oneController    = "# test\ncluster controllers=1 routers=2\n"
	threeControllers = "# test\ncluster controllers=3 routers=1\n"
	withoutProgram   = "settle 25m without=sdk1\n"
)

func runText(t *testing.T, text string) *play.Outcome {
	t.Helper()
	return runTextWith(t, "ziti-1.8.0", text)
}

func runTextWith(t *testing.T, algorithm, text string) *play.Outcome {
	t.Helper()
	o, err := play.Run(plantest.Parse(t, text), play.Options{Algorithm: plantest.Algorithm(t, algorithm), Lean: true})
	if err != nil || o.Fault != nil {
		t.Fatalf("%v, %+v", err, o)
	}
	return o
}

func TestRouterDropsASilentProgram(t *testing.T) {
	const dies = "1m cut sdk1<->rtr1\n61s crash sdk1\n"
	for _, c := range []struct {
		lines   string
		deletes uint64
		fails   bool
	}{
		{dies, 1, false},
		{dies + "2m call web at ctl1\n", 1, false},
		{"1m half-open sdk1->rtr1\n1m1ms crash sdk1\n", 1, false},
		{"1m cut sdk1<->rtr1\n", 1, false},
		{"1m cut sdk1<->rtr1 for=151s\n", 1, false},
		{"1m cut sdk1<->rtr1 for=149s\n", 0, false},
		{"set keep-alive=0s\n" + dies, 0, true},
	} {
		o := runText(t, oneController+"sdk web via rtr1 x=2\n"+c.lines+withoutProgram)
		if o.Report.Deletes != c.deletes || (o.Violated() != nil) != c.fails {
			t.Errorf("%d deletes and the violations %v in\n%s", o.Report.Deletes, o.Violated(), c.lines)
		}
	}
}

func TestProgramReplacesAConnectionThatIsSilentForLong(t *testing.T) {
	for _, lines := range []string{
		"30s stall sdk2<->rtr1\n",
		"30s cut sdk2<->rtr1\n",
		"30s stall sdk2<->rtr1 for=12m\n",
		"30s stall sdk2->rtr1\n",
		"30s stall rtr1->sdk2\n",
		"30s stall sdk2<->rtr1\n30s unstall rtr1->sdk2\n",
	} {
		o := runTextWith(t, "ziti-2.1.0", oneController+"sdk web via rtr1 x=2\n"+lines+"30.4s break rtr1<->ctl1\n13m settle 25m\n")
		if o.Breaks("no-missing") {
			t.Errorf("the violations are %v with\n%s", o.Violated(), lines)
		}
	}
}

func TestOldGoSDKHangsIfAllControllersRefuse(t *testing.T) {
	const allDown = "1m crash controllers,rtr1 for=20s\n"
	for _, c := range []struct {
		cluster, client, lines string
		hangs                  bool
	}{
		{threeControllers, "sdk-golang-0.23.22", allDown, false},
		{threeControllers, "sdk-golang-0.23.23", allDown, true},
		{threeControllers, "sdk-golang-1.2.8", allDown, true},
		{threeControllers, "sdk-golang-1.2.9", allDown, false},
		{threeControllers, "zrok-1.0.0", allDown, true},
		{threeControllers, "ziti-tunnel-1.6.8", allDown, true},
		{oneController, "sdk-golang-1.2.8", allDown, false},
		{threeControllers, "sdk-golang-1.2.8", allDown + "3m rebind sdk1\n", false},
		{threeControllers, "sdk-golang-1.2.8", "1m crash ctl1,ctl2,rtr1 for=20s\n", false},
		{threeControllers, "sdk-golang-1.2.8", "1m cut sdk1<->controllers for=2m\n61s restart rtr1\n", false},
		// Only the poll of the services hangs, and the listener binds again.
		{threeControllers, "sdk-golang-1.2.8", "5m crash controllers for=20s\n7m restart rtr1\n", false},
	} {
		o := runText(t, c.cluster+"sdk web via rtr1 client="+c.client+"\n"+c.lines+"settle 25m\n")
		if o.Breaks("no-missing") != c.hangs {
			t.Errorf("%s violates %v in\n%s%s", c.client, o.Violated(), c.cluster, c.lines)
		}
	}
}

func TestOldCSDKHostsAtOneRouter(t *testing.T) {
	for client, creates := range map[string]uint64{
		"ziti-sdk-c-0.32.8": 1, "ziti-sdk-c-0.32.8 max=2": 1, "ziti-edge-tunnel-0.21.0": 1,
		"ziti-sdk-c-0.33.0":                       2,
		"ziti-sdk-c-0.32.8\n1m crash rtr1 for=2m": 2, // It moves to the other router.
	} {
		o := runText(t, oneController+"sdk web via rtr1,rtr2 client="+client+"\nsettle 2m\n")
		if o.Report.Creates != creates {
			t.Errorf("%s: %d creates, want %d", client, o.Report.Creates, creates)
		}
	}
}

func TestProgramReturnsToARouterThatItHasMovedAwayFrom(t *testing.T) {
	const faults = "1m cut sdk1<->rtr1 for=5m\n10m crash rtr2\nsettle 10m without=rtr2\n"
	for _, program := range []string{"max=1", "max=1 client=ziti-sdk-c-1.5.0", "client=ziti-sdk-c-0.32.8"} {
		o := runText(t, oneController+"sdk web via rtr1,rtr2 "+program+"\n"+faults)
		if o.Report.Creates != 3 {
			t.Errorf("%s: %d creates", program, o.Report.Creates)
		}
	}
}

func TestReferenceAuditsPastALaggingFollower(t *testing.T) {
	const steps = "service web on rtr1\nseed 1\nlink ctl2<->rtr1 latency=5ms\n1s elect ctl1\n1s disconnect rtr1->ctl1\n" +
		"30s lag ctl2 by=5m\n31s delete web on rtr1\n4m settle 1s\n"
	if o := runTextWith(t, "reference", threeControllers+steps); o.Breaks("reachable") {
		t.Error(o.Why("reachable"))
	}
}

func TestTunnelerFlagChangesAsAWhole(t *testing.T) {
	for name, steps := range map[string]string{
		"the new identity's service overtakes the deletion of the old one": "1m touch-identity rtr1\n" +
			"1m restart ctl1 down=25s\n1m1s tunneler-off rtr1\n1m11s tunneler-on rtr1\n",
		"one write waits for longer than the operator's patience": "1m lag ctl1 by=2m for=3m\n" +
			"1m1s deny web on rtr1\n1m2s tunneler-off rtr1\n10m allow web on rtr1\n10m1s tunneler-on rtr1\n",
		"an earlier unbind is given up": "1m read-only on for=63s\n1m1s unbind web on rtr1\n1m9s tunneler-off rtr1\n" +
			"1m10s tunneler-on rtr1\n3m bind web on rtr1\n",
	} {
		o := runTextWith(t, "ziti-2.1.0", oneController+"service web on rtr1\n"+steps+"settle 45m\n")
		if o.Breaks("no-missing") {
			t.Errorf("%s: %s", name, o.Why("no-missing"))
		}
	}
}

func TestLineModelChangesNoRun(t *testing.T) {
	const text = threeControllers + "sdk web via rtr1\n%s\n10s lag leader by=8s for=1m\n20s restart rtr1\nsettle 5m\n"
	want := runTextWith(t, "2.0.9", fmt.Sprintf(text, ""))
	for n := 1; n <= 7; n++ {
		if o := runTextWith(t, "2.0.9", fmt.Sprintf(text, fmt.Sprint("model ", n))); o.Digest != want.Digest {
			t.Errorf("model %d has another run", n)
		}
	}
}
