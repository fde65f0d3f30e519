package scenarios_test

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
)

const (
	oneProgram = "cluster controllers=1 routers=1\nsdk web via rtr1 client=sdk-golang\nseed 1\n"
	jvmProgram = "cluster controllers=1 routers=1\nsdk web via rtr1 client=ziti-sdk-jvm\n"
	oneService = threeControllers + "service web on rtr1\nseed 1\n1s elect ctl1\n"
)

// wantPasses runs each scenario with the fixes and with the reference unless it has a program.
func wantPasses(t *testing.T, scenarios map[string]string) {
	t.Helper()
	for name, text := range scenarios {
		if !strings.Contains(text, "settle") {
			text += "\nsettle 45m"
		}
		p, algorithms := plantest.Parse(t, text), []string{"ziti-fixed"}
		if len(p.SDKs) == 0 {
			algorithms = append(algorithms, "reference")
		}
		for _, algorithm := range algorithms {
			o := runQuickly(t, p, algorithm)
			for _, property := range o.Violated() {
				t.Errorf("%s, in %s: %s: %s", name, algorithm, property, o.Why(property))
			}
		}
	}
}

func TestOverlappingFaultsRaiseNoFalseAlarm(t *testing.T) {
	wantPasses(t, map[string]string{
		"a controller rejoins without a majority": oneService + "2s leave ctl3\n3s pause ctl2 for=10m\n3s join ctl3",
		"a demotion leaves no majority": threeControllers + "sdk web via rtr1 client=ziti-sdk-c\nseed 1\n" +
			"0s join ctl1 non-voter\n0s restart ctl2 down=3m",
		"an election loses a demotion": oneService + "2m leave ctl2\n2m25ms elect ctl3\n2m25ms join ctl1 non-voter\n" +
			"3m transfer\n3m leave ctl3",
		"an election loses a removal": threeControllers + "sdk web via rtr1 client=sdk-golang\nseed 5\n" +
			"0s leave ctl1\n0s leave ctl2\n5s leave ctl3",
		"a bind is refused just after its row was made": jvmProgram + "seed 12800\n10s rekey sdk1\n" +
			"10s700ms delete web on rtr1\n10s700ms restart ctl1 down=4s290ms\n10s820ms deny web on sdk1",
		"an election loses a return": threeControllers + "service web on rtr1\nseed 1\n" +
			"1s stall controllers->ctl3 for=10m\n19s leave ctl2\n19s join ctl2\n19s wipe rtr1 for=1s\n19s30ms elect ctl2",
		"a slow link delivers after its repair": oneService +
			"41s allow db on rtr1\n41s slow ctl1->ctl2 by=1m59s for=12m\n41s crash rtr1 for=2m\n41s bind db on rtr1",
		"a lookup sees a router without its identity": "cluster controllers=2 routers=1\nservice web on rtr1\nseed 1\n" +
			"link routers<->ctl1 latency=300ms\n5s lag ctl1 by=20s for=1m\n6s watch web every=10s until=16s\n" +
			"6s host web on rtr1\n6s tunneler-off rtr1",
		"a paused router works off binds that were given up": "cluster controllers=2 routers=1\n" +
			"sdk web via rtr1 client=sdk-golang\nseed 55701\nlink routers<->ctl2 latency=1ms\n" +
			"20s pause rtr1 for=10m\n20s rekey sdk1\n21s overload ctl2 x=30 for=10m",
		"a link is too slow for a program's probes": oneProgram + "0s half-open rtr1->sdk1\n2m slow rtr1->sdk1 by=10s for=5m",
		"a router is left with a removed controller": "cluster controllers=2 routers=1 spares=1\n" +
			"sdk web via rtr1 client=sdk-golang\nseed 1\n1s elect ctl2\n5s disconnect rtr1->ctl2\n5s leave ctl1\n" +
			"5s join ctl3 non-voter",
		"the operator hears of a success only after its timeout": "cluster controllers=1 routers=2\nservices 3 on rtr1\n" +
			"sdk web via rtr1 client=sdk-golang\nsdk web via rtr2 client=sdk-golang\nseed 1\nset latency=400ms\n" +
			"set jitter=400ms\n0s lag ctl1 by=3s700ms for=10m\n0s restart ctl1 down=59s\n0s tunneler-off rtr1",
		"the operator has many writes for a slow leader": "cluster controllers=1 routers=1\nstandalone\n" +
			"service web on rtr1\nservices 9 on rtr1\nseed 1400634\n5s lag ctl1 by=4s for=15m\n5s tunneler-off rtr1\n" +
			"5s tunneler-on rtr1",
		"a follower refuses the dials of a slow leader": threeControllers +
			"sdk web via rtr1 legacy=ctl2 client=ziti-tunnel\nseed 3\n1s elect ctl3\n5s lag controllers by=1s for=10m\n" +
			"5s half-open ctl3->ctl2",
		"requests have a long timeout": oneProgram +
			"set request-timeout=30s\n1m crash ctl1 for=5m\n1m restart rtr1 down=1s",
	})
}

func TestFollowerWaitsForTheRowOfADuplicateCreate(t *testing.T) {
	const text = "cluster controllers=2 routers=1\nsdk web via rtr1 client=ziti-sdk-c\nseed %d\n" +
		"0s read-only on for=40s\n0s restart sdk1\n15s restart controllers down=20s\n1m5s settle 1s"
	for seed := 1; seed <= 10; seed++ {
		check.Equal(t, fmt.Sprint("seed ", seed), runTextWith(t, "ziti-fixed", fmt.Sprintf(text, seed)).Violated(), nil)
	}
}

func TestFixesHoldWhereFaultsOverlap(t *testing.T) {
	wantPasses(t, map[string]string{
		"a router keeps asking for the leader's list": oneService +
			"20s disconnect rtr1->ctl3\n30s cost web on rtr1 to 3\n40s join ctl2 non-voter\n3m leave ctl1",
		"a program listens again after its session has ended": "cluster controllers=1 routers=1\n" +
			"sdk web via rtr1 legacy=ctl1 client=ziti-sdk-jvm\nseed 1\n" +
			"20s crash rtr1 for=5m\n20s unbind web on sdk1\n20s bind web on sdk1\n20s restart rtr1 down=4s",
		"a program starts without a router that it may use": jvmProgram +
			"seed 1\n30s restart sdk1 down=1m\n1m20s deny web on sdk1\n1m40s allow web on sdk1",
		"each create with a cost is repeated before it is answered": oneProgram +
			"5s lag ctl1 by=20s for=40m\n10s cost web on sdk1 to 1",
		"a slow leader has hundreds of needed entries": "cluster controllers=1 routers=1\nservices 199 on rtr1\nseed 1\n" +
			"5s lag ctl1 by=4s for=40m\n5s delete services on rtr1",
		"a slow leader is behind its followers": "cluster controllers=3 routers=2\nservices 40 on rtr1\n" +
			"sdk web via rtr1 client=sdk-golang\nseed 1\n5s disconnect rtr1->leader\n10s lag leader by=10s for=10m\n" +
			"10s delete services on rtr2\n10s restart ctl2 down=2s\n20s lag leader by=3s for=10m\n20s restart sdk1 down=10s",
		"a login is renewed at a paused controller": threeControllers + "sdk web via rtr1\nseed 1\n5m pause leader for=40m",
		"only a create with the old key arrives": oneProgram +
			"20s restart sdk1 down=15s\n30s half-open rtr1->ctl1\n40s rekey sdk1",
		"a twin runs for a while": "cluster controllers=3 routers=2\nservice web on rtr1\nseed 1\ntwin rtr2 of rtr1\n" +
			"0s crash rtr2\n1s elect ctl1\n54s start rtr2\n3m crash rtr2\nsettle 45m without=rtr2",
		"a long backoff meets a controller that is cut off": threeControllers +
			"sdk web via rtr1 client=ziti-edge-tunnel\nseed 3\nlink routers<->ctl3 latency=300ms\n0s elect ctl1\n" +
			"1s half-open ctl3->ctl1\n1s cut ctl2<->controllers for=2m\n1s slow rtr1<->ctl1 by=4s for=2m\n" +
			"1s crash rtr1 for=10s",
	})
}

// The router turns to ctl2, which has applied that the program may not host, and not yet that it may again.
func TestRouterKeepsNewerPermissionsThanAFollowers(t *testing.T) {
	const text = threeControllers + "sdk web via rtr1 client=sdk-golang\nseed 1\nlink rtr1<->ctl1 latency=1ms\n" +
		"1s elect ctl1\n20s disconnect rtr1->ctl3\n1m lag ctl2 by=3m for=20m\n1m unbind web on sdk1\n" +
		"1m10s bind web on sdk1\n5m disconnect rtr1->ctl1\nsettle 45m"
	check.Equal(t, "deletes", runTextWith(t, "ziti-fixed", text).Report.Deletes, 1)
}

func TestIdealTakesASuccessThatComesAfterItsTimeout(t *testing.T) {
	const text = "cluster controllers=1 routers=1\nstandalone\nservice web on rtr1\nseed 1\n" +
		"1s lag ctl1 by=4s950ms for=14m\n1s toggle web on rtr1 every=5s until=11s\nsettle 1s"
	check.Equal(t, "violated", runTextWith(t, "ideal", text).Violated(), nil)
}

// ctl2 has the entry that removes ctl1, but forgets in its restart that this is committed.
func TestLastVoterIsElectedWithoutHearingOfTheCommit(t *testing.T) {
	longtest.BeforeMerge(t, "its runs take seconds")
	const text = "cluster controllers=2 routers=1\nservice web on rtr1\nseed 1\n1s elect ctl1\n" +
		"20s lag ctl2 by=5s for=3s\n20s leave ctl1\n21s restart controllers down=15s\n1m host db on rtr1\nsettle 45m"
	check.Equal(t, "creates", runTextWith(t, "ziti-fixed", text).Report.Creates, 2)
}

// A map has no order, so one create that cannot be sent does not always come before the other.
func TestOneStuckCreateHoldsUpAnotherOnlyForSeconds(t *testing.T) {
	const text = threeControllers + "sdk old via rtr1 legacy=ctl3 client=ziti-sdk-c\nsdk web via rtr1 client=ziti-sdk-c\n" +
		"seed 1\n1s elect ctl1\n1m crash ctl3 for=10m\n1m1s rebind sdk1\n8m rebind sdk2\nsettle 45m"
	check.Equal(t, "violated", runTextWith(t, "ziti-2.1.0-pre4", text).Violated(), nil)
}

// Only ctl2 has the entry that removes ctl3, and ctl1, which has not heard that it has left, can win with ctl3's vote.
func TestLastVoterDoesNotCommitWhatTheOtherLacks(t *testing.T) {
	const text = threeControllers + "service web on rtr1\nseed %d\n1s elect ctl2\n10s leave ctl1\n10s600ms leave ctl3\n" +
		"10s600ms elect ctl3\n1m settle 1s"
	for seed := 1; seed <= 30; seed++ {
		if o := runTextWith(t, "ziti-fixed", fmt.Sprintf(text, seed)); o.Fault != nil {
			t.Errorf("seed %d: %s", seed, o.Fault.Text)
		}
	}
}
