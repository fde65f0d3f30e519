package scenarios_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/sim"
)

// announcedIndexes returns the index in each list of members that a controller sends from the first minute on.
func announcedIndexes(t *testing.T, algorithm, lines string) (indexes []uint64) {
	t.Helper()
	countEffects(t, algorithm, "service web on rtr1\n"+lines, func(e *sim.Effect[model.Msg]) bool {
		if e.Kind == sim.Send && e.Msg.Kind == model.CtrlAddresses {
			indexes = append(indexes, e.Msg.Index)
		}
		return false
	})
	slices.Sort(indexes)
	return indexes
}

func TestEachRestartRaisesTheIndexOfAControllersListOfMembers(t *testing.T) {
	const elect, restarts = "1s elect ctl1\n", "20s restart ctl2 down=1s\n40s restart ctl3 down=1s\n2m restart rtr1\n3m snapshot ctl1"
	for _, c := range []struct {
		algorithm, lines string
		different        int
	}{
		{"ziti-2.1.0", elect, 3}, {"ziti-1.8.0", elect, 3}, {"ziti-1.4.0", elect, 3},
		{"ziti-1.1.8", elect, 1}, {"reference", elect, 1},
		// A leader that may not write does not record that its peers come and go.
		{"ziti-2.1.0", elect + "15s read-only on\n", 2},
	} {
		indexes := announcedIndexes(t, c.algorithm, c.lines+restarts)
		check.Equal(t, fmt.Sprint(c.algorithm, " ", c.lines, ": ", indexes), len(slices.Compact(indexes)), c.different)
	}
}

func TestRouterIgnoresTheLeaderAfterAFollowersRestart(t *testing.T) {
	follows := func(e *sim.Effect[model.Msg]) bool { return e.Msg.Kind == model.NoteFollows }
	const elect = "1s elect ctl1\n"
	const restart = elect + "20s restart ctl3 down=5s\n"
	for _, c := range []struct {
		algorithm, lines string
		want             int
	}{
		{"ziti-2.1.0", restart, 0}, {"ziti-2.1.0", elect, 1},
		{"ziti-2.1.0-S46", restart, 1}, {"reference", restart, 1},
	} {
		lines := "service web on rtr1\nlink rtr1<->ctl1 latency=40ms\n" + c.lines + "2m restart rtr1"
		check.Equal(t, c.algorithm+" "+c.lines, countEffects(t, c.algorithm, lines, follows), c.want)
	}
}

func TestRefusedConnectionGetsNoListOfMembers(t *testing.T) {
	isList := func(e *sim.Effect[model.Msg]) bool { return e.Msg.Kind == model.CtrlAddresses && e.Msg.Body != nil }
	const lines = "service web on rtr1\n70s half-open rtr1->ctl1\n2m lookup web at ctl1"
	check.Equal(t, "lists", countEffects(t, "ziti-2.1.0", lines, isList), 1)
}

func TestDialToAPausedControllerSucceedsWhenThatResumesInTime(t *testing.T) {
	isDial := func(e *sim.Effect[model.Msg]) bool { return e.Kind == sim.Dial && e.Msg.Kind != model.PeerHello }
	dials := func(pause string) int {
		return countEffects(t, "ziti-2.1.0", "service web on rtr1\n1s elect ctl1\n1m pause ctl3 for="+pause+
			"\n1m restart rtr1 down=1s\n2m lookup web at ctl1", isDial)
	}
	check.Equal(t, "a short pause", dials("3s"), 3)
	check.Equal(t, "a long pause", dials("8s"), 4)
}

func TestCallsPassARouterThatIsCutOffWhicheverItIs(t *testing.T) {
	const text = "# test\ncluster controllers=3 routers=2\nservice web on routers\nseed 1\n" +
		"1m call web at ctl2 every=10s until=8m\n2m cut %s<->controllers for=5m\nsettle 20m\n"
	for _, router := range []string{"rtr1", "rtr2"} {
		o := runTextWith(t, "ziti-2.1.0", fmt.Sprintf(text, router))
		check.Equal(t, router+": failed calls", o.Report.Harm.FailedCalls.Count, 0)
		check.Equal(t, router+": "+o.Why("reachable"), o.Breaks("reachable"), false)
	}
}

// Two of three programs hang. Frequent calls keep their costs high, and rare ones find them forgotten.
func TestCallsThatFailBesideAHealthyProgramAreMeasured(t *testing.T) {
	for _, c := range []struct {
		every       string
		least, most int
	}{{"10s", 1, 60}, {"5m", 10, 10}} {
		worst := 0
		for _, hung := range []string{"sdk1,sdk2", "sdk1,sdk3", "sdk2,sdk3"} {
			o := runTextWith(t, "ziti-2.1.0", threeControllers+"sdk web via rtr1 x=3\nseed 1\n10m pause "+hung+" for=1h\n"+
				"11m call web at ctl1 every="+c.every+" until=1h\nsettle 45m\n")
			check.Equal(t, o.Why("reachable"), o.Breaks("reachable"), false)
			worst = max(worst, o.Report.Harm.FailedCalls.Count)
		}
		if worst < c.least || worst > c.most {
			t.Errorf("of the calls every %s, %d fail, want %d to %d", c.every, worst, c.least, c.most)
		}
	}
}

func TestFixesCureTheirBugsAndDoNoHarm(t *testing.T) {
	for _, c := range []struct{ algorithm, text, property string }{
		{"ziti-2.1.0-S36", "cluster controllers=1 routers=1\nservice web on rtr1\nsdk edge via rtr1\nseed 1\n" +
			"10s wipe rtr1\nsettle 45m", "valid-delete"},
		{"ziti-2.1.0-S31-S36", "cluster controllers=3 routers=1\nservice web on rtr1\nseed 2\n" +
			"44s retire web on rtr1\n44s500ms pause leader\n44s500ms host web on rtr1\n1m33s500ms settle 20m", "reachable"},
		{"ziti-2.1.0-S49", "cluster controllers=1 routers=1\nsdk web via rtr1 client=ziti-edge-tunnel\nseed 1\n" +
			"30s restart ctl1 down=3m\n35s restart sdk1\nsettle 45m", "reachable"},
		{"ziti-2.1.0-S54", "cluster controllers=3 routers=1\nsdk web via rtr1 client=ziti-edge-tunnel\nseed 3\n" +
			"1s elect ctl3\n11s unbind web on sdk1\n12s lag ctl3 by=30s for=3m\n12s cut ctl3<->ctl1 for=10m\n12s touch web\n" +
			"2m12s bind web on sdk1\nsettle 45m", "reachable"},
		// A remove is still queued when the service comes back.
		{"ziti-fixed", "cluster controllers=2 routers=1\nservices 4 on rtr1\nseed 1\nset latency=400ms\n" +
			"6s retire services on rtr1\n8s host services on rtr1\nsettle 20m", "no-missing"},
		// A router denies an id from its saved data model, which is out of date.
		{"ziti-fixed", "cluster controllers=1 routers=1\nservices 148 on rtr1\nseed 1\n1m27s retire services on rtr1\n" +
			"1m27s host services on rtr1\n1m32s restart rtr1 down=1s\nsettle 20m", "valid-delete"},
		// A call comes before the data model.
		{"ziti-fixed", "cluster controllers=2 routers=1\nservice web on rtr1\nseed 2\nset latency=200ms\n" +
			"30s wipe rtr1\n31s crash rtr1\n31s start rtr1\n32s call web at ctl2\nsettle 20m", "valid-delete"},
		// An earlier process has denied the id.
		{"ziti-fixed", "cluster controllers=1 routers=1\nservice web on rtr1\nsdk edge via rtr1 x=2\nseed 1\n" +
			"5s retire web on rtr1\n5s read-only on\n10s crash ctl1\n10s start ctl1\n10s host web on rtr1\n" +
			"10s restart rtr1 down=200ms\n15s wipe rtr1\n25s settle 20m", "valid-delete"},
		// A remove of an earlier process has waited in a controller that was paused.
		{"ziti-fixed", threeControllers + "service web on rtr1\nseed 3\n0s crash ctl1\n0s start ctl1\n" +
			"5s retire web on rtr1\n5s pause leader\n5s host web on rtr1\n55s wipe rtr1\n1m4s settle 20m", "no-missing"},
		// A router starts with the disk of another.
		{"ziti-2.1.0-S06", "cluster controllers=1 routers=2\nservice web on rtr1\nseed 1\n1m clone rtr1->rtr2\n" +
			"2m host web on rtr2\nsettle 45m", "no-missing"},
		// A new bind takes over a terminator whose create is being repeated.
		{"ziti-fixed", "cluster controllers=1 routers=1\nsdk web via rtr1 client=sdk-golang\nseed 1\n" +
			"30s restart ctl1 down=1s\n35s half-open sdk1->rtr1\n35s deny web on sdk1\nsettle 40m", "no-orphan"},
		// A create is written, and its repetition refused.
		{"ziti-fixed", "cluster controllers=2 routers=1\nsdk web via rtr1 client=sdk-golang x=2\nseed 2\n" +
			"1m5s stall rtr1<->controllers for=1m\n1m5s rebind sdk1\n1m10s rebind sdk2\n" +
			"1m10s lag controllers by=8s for=40s\n1m19s deny web on sdk1\nsettle 25m", "no-orphan"},
	} {
		o := runTextWith(t, c.algorithm, c.text)
		check.Equal(t, c.algorithm+": "+o.Why(c.property), o.Violated(), nil)
	}
}

func TestFixesDoNotHarmEachOther(t *testing.T) {
	const web = "service web on rtr1\nseed 1\n"
	for name, text := range map[string]string{
		"a remove succeeds while it waits for its repetition": "cluster controllers=2 routers=1\n" + web +
			"set latency=400ms\nset request-timeout=1s\n0s retire web on rtr1\n",
		"the delete after a denial is on its way while the router restarts": threeControllers + web +
			"5s elect ctl2\n5s disconnect rtr1->ctl3\n19s cut rtr1<->leader\n23s retire web on rtr1\n" +
			"27s restart rtr1 down=5s\n27s host web on rtr1\n27s cut ctl1 | ctl2\n37s restart rtr1 down=1s\n42s ",
		"it waits while the router loses its disk": "cluster controllers=1 routers=1\n" + web +
			"30s crash rtr1 for=40s\n31s retire web on rtr1\n69s read-only on for=5s\n71s wipe rtr1\n74s host web on rtr1\n",
		"a delete fails, and the router is not there to be asked again": "cluster controllers=1 routers=1\n" + web +
			"10s retire web on rtr1\n10s200ms read-only on\n10s200ms wipe rtr1\n11s200ms disconnect rtr1->ctl1\n",
		"a follower confirms a create that only the leader has applied": threeControllers + "service web on rtr1\nseed 5\n" +
			"set latency=250ms\n0s cut ctl1->rtr1\n11s toggle web on rtr1 every=500ms until=20s\n" +
			"21s600ms toggle web on rtr1 every=10s until=1m1s600ms\n21s600ms lag ctl2 by=30s\n",
		"a lagging follower passes creates that policies forbid": threeControllers +
			"sdk web via rtr1 client=sdk-golang\nseed 1\nlink rtr1<->ctl1 latency=300ms\nlink rtr1<->ctl2 latency=300ms\n" +
			"1s elect ctl3\n1s disconnect rtr1->ctl3\n2s break rtr1<->ctl1\n2s restart sdk1\n2s lag ctl1 by=30s for=10m\n" +
			"2s deny web on sdk1\n2s break rtr1<->ctl2\n5m ",
	} {
		check.Equal(t, name, runTextWith(t, "ziti-fixed", text+"settle 45m").Violated(), nil)
	}
}

func TestRefusalThatComesAfterUnlistenWantsNoTerminator(t *testing.T) {
	o := runTextWith(t, "ziti-2.1.0", "cluster controllers=1 routers=1\nsdk web via rtr1 client=sdk-golang\nseed 1\n"+
		"set latency=10ms\n1m unbind web on sdk1\n1m half-open sdk1->rtr1\n1m20ms unlisten sdk1\n1m5s bind web on sdk1\n"+
		"settle 45m")
	check.Equal(t, o.Why("no-missing"), o.Breaks("no-missing"), false)
}

func TestWriteThatSucceedsLateHasBeenCarriedOut(t *testing.T) {
	const text = threeControllers + "service web on rtr1\nseed 1\n1s elect ctl3\n12s lag controllers by=%s for=10m\n" +
		"12s touch web\nsettle 45m"
	check.Equal(t, "missed", runTextWith(t, "ziti-2.1.0", fmt.Sprintf(text, "30s")).Missed(), nil)
	check.Equal(t, "missed", len(runTextWith(t, "ziti-2.1.0", fmt.Sprintf(text, "5m")).Missed()), 1)
}

func TestBindWhoseConnectionIsLostIsNoHealthyHost(t *testing.T) {
	o := runTextWith(t, "ziti-fixed", "cluster controllers=1 routers=1\nsdk web via rtr1 client=ziti-sdk-c\nseed 2\n"+
		"30s read-only on for=3m\n30s half-open sdk1->rtr1\n30s restart sdk1\n1m20s call web at ctl1\n"+
		"2m23s call web at ctl1\nsettle 45m")
	check.Equal(t, "failed calls", len(o.FailedCalls), 2)
	check.Equal(t, o.Why("reachable"), o.Breaks("reachable"), false)
}

func TestServiceThatComesBackRepeatsItsFailedCreate(t *testing.T) {
	const text = "cluster controllers=1 routers=1\nseed 1\n1m bind web on rtr1\n1m10s allow web on rtr1\n" +
		"1m20s touch web\nsettle 45m"
	check.Equal(t, "violated", runTextWith(t, "ziti-2.1.0-S31", text).Violated(), nil)
}

func TestServiceThatKeepsComingBackCausesNoStorm(t *testing.T) {
	const text = "cluster controllers=1 routers=1\nseed 1\n1m bind web on rtr1\n%s5m allow web on rtr1\nsettle 45m"
	var touches strings.Builder
	for i := range 50 {
		fmt.Fprintf(&touches, "%dms touch web\n", 70_000+300*i)
	}
	o := runTextWith(t, "ziti-fixed", fmt.Sprintf(text, &touches))
	check.Equal(t, o.Why("no-storm"), o.Breaks("no-storm"), false)
}

func TestFixesEndNoBindWhileTheClusterIsReadOnly(t *testing.T) {
	const text = threeControllers + "sdk web via rtr1\nseed 1\n" +
		"5m read-only on for=5m\n6m cut rtr1<->controllers for=1s\n6m break rtr1<->controllers\nsettle 45m"
	check.Equal(t, "deletes", runTextWith(t, "ziti-fixed", text).Report.Deletes, 0)
}

func TestHalfOpenConnectionExplainsTheDeleteWhenItsProgramFallsSilent(t *testing.T) {
	o := runTextWith(t, "ziti-fixed", "cluster controllers=1 routers=1\nsdk web via rtr1 max=1 client=sdk-golang\nseed 1\n"+
		"30s half-open sdk1->rtr1\n30s restart sdk1\n35s half-open sdk1->rtr1\n35s restart sdk1\n1m5s break rtr1<->ctl1\n"+
		"settle 45m")
	check.Equal(t, "deletes", o.Report.Deletes, 2)
	check.Equal(t, "violated", o.Violated(), nil)
}

func TestFollowerConfirmsNoRowJustAfterTheClusterHasBecomeReadOnly(t *testing.T) {
	// The router asks ctl2, which learns of the delete a quarter of a second later.
	const lines = "service web on rtr1\nset jitter=0s\nlink ctl1<->ctl2 latency=300ms\nlink ctl3<->ctl2 latency=300ms\n" +
		"link rtr1<->ctl2 latency=1ms\n1s elect ctl1\n1m delete web on rtr1\n1m10ms read-only on for=3s\n" +
		"1m10ms cut rtr1->ctl1 for=20s\n1m10ms break rtr1<->ctl1"
	confirms := func(e *sim.Effect[model.Msg]) bool { return e.Msg.Kind == model.CreateReply && e.Msg.Code == model.OK }
	check.Equal(t, "confirmations", countEffects(t, "ziti-fixed", lines, confirms), 1)
}

// The upgraded controller cannot tell yet whether its row is current. An old router ends the bind if it is refused.
func TestUpgradedControllerEndsNoBindThatWorks(t *testing.T) {
	const text = "sdk web via rtr1\nseed %d\nset reestablish-delay=1s\nversion controllers,routers ziti-1.8.0\n" +
		"link rtr1<->ctl2 latency=80ms\nlink rtr1<->ctl3 latency=80ms\n1s elect ctl1\n5m upgrade ctl1 ziti-2.1.0\n" +
		"9m upgrade ctl2,ctl3 ziti-2.1.0\nsettle 20m"
	for seed := 1; seed <= 40; seed++ {
		o := runTextWith(t, "ziti-fixed", threeControllers+fmt.Sprintf(text, seed))
		check.Equal(t, fmt.Sprint("seed ", seed), o.Violated(), nil)
	}
}

// With the fix for S31, a router gives up a terminator two seconds after the edit. Its create is under way by then.
func TestLateReactionToEditsIsNoSpin(t *testing.T) {
	const text = "cluster controllers=4 routers=1\nservice web on rtr1\nseed %d\nset window-max=1\n" +
		"link ctl3<->rtr1 latency=300ms\nlink ctl3<->ctl1 latency=500ms\nlink ctl3<->ctl2 latency=200ms\n" +
		"link ctl3<->ctl4 latency=550ms\n1s elect ctl3\n20s toggle web on rtr1 every=500ms until=30s\nsettle 20m"
	for seed := 1; seed <= 20; seed++ {
		check.Equal(t, fmt.Sprint("seed ", seed), runTextWith(t, "ziti-fixed", fmt.Sprintf(text, seed)).Violated(), nil)
	}
}

// The connection breaks while the answer to the create is on its way.
func TestProgramWhoseCreateIsNotAnsweredKeepsItsBindOnlyWithTheFix(t *testing.T) {
	const text = "cluster controllers=1 routers=1\nsdk web via rtr1 client=sdk-golang\nseed %d\n" +
		"link rtr1<->ctl1 latency=200ms\n10s unlisten sdk1\n20s listen sdk1\n20s350ms break rtr1<->ctl1\nsettle 45m"
	for algorithm, deletes := range map[string]uint64{"ziti-2.1.0": 1, "ziti-2.1.0-S57": 0, "ziti-fixed": 0} {
		for seed := 1; seed <= 5; seed++ {
			o := runTextWith(t, algorithm, fmt.Sprintf(text, seed))
			check.Equal(t, fmt.Sprint(algorithm, ", seed ", seed, ": deletes"), o.Report.Deletes, deletes)
		}
	}
}

// The leader is too slow to answer, so the create is repeated at about 45s. A remove takes a faster way, through ctl1.
func TestRemoveDoesNotOvertakeARepeatedCreate(t *testing.T) {
	const cluster = "cluster controllers=2 routers=1\nseed 1\nlink rtr1<->ctl2 latency=400ms\n"
	for _, lines := range []string{
		"sdk web via rtr1 client=sdk-golang\n1s elect ctl2\n10s unlisten sdk1\n29s lag ctl2 by=20s for=10m\n" +
			"30s listen sdk1\n%dms unlisten sdk1\n",
		"1s elect ctl2\n28s host web on rtr1\n29s lag ctl2 by=20s for=10m\n%dms retire web on rtr1\n",
	} {
		for at := 42_800; at < 45_800; at += 200 {
			steps := fmt.Sprintf(lines, at)
			check.Equal(t, steps+"creates", runTextWith(t, "ziti-fixed", cluster+steps+"settle 45m").Report.Creates, 1)
		}
	}
}

// The leader could apply each write in time, once it has worked off those that have piled up.
func TestRepeatedRequestsKeepNoSlowLeaderBehind(t *testing.T) {
	const text = "cluster controllers=%d routers=1\nsdk web via rtr1 client=sdk-golang\nseed 1\n1s elect ctl1\n%s" +
		"5s lag ctl1 by=3s for=20m\n5s delete web on rtr1\n7s lag ctl1 by=30s for=3m\n17s break sdk1<->rtr1\nsettle 45m"
	for _, text := range []string{fmt.Sprintf(text, 1, ""), fmt.Sprintf(text, 2, "2s disconnect rtr1->ctl1\n")} {
		check.Equal(t, text, runTextWith(t, "ziti-fixed", text).Violated(), nil)
		check.Equal(t, text, runTextWith(t, "ziti-2.1.0", text).Breaks("reachable"), true)
	}
}

// A controller that is cut off cannot delete what the router has denied. The router then forgets that denial.
func TestDeleteThatHasWaitedSparesASuccessorWithTheSameID(t *testing.T) {
	const text = threeControllers + "service web on rtr1\nseed %d\nlink rtr1<->ctl2 latency=300ms\n1s elect ctl3\n" +
		"20s disconnect rtr1->ctl3\n1m cut ctl2<->controllers for=3m\n1m1s unbind web on rtr1\n1m2s wipe rtr1\n" +
		"1m4s700ms elect ctl2\n1m5s700ms wipe rtr1\n1m41s bind web on rtr1\nsettle 45m"
	// With seed 1 the delete fails, and with seed 3 the controller has no leader before it tries.
	for seed := 1; seed <= 3; seed++ {
		check.Equal(t, fmt.Sprint("seed ", seed), runTextWith(t, "ziti-fixed", fmt.Sprintf(text, seed)).Violated(), nil)
	}
}

// The program's login expires while the controller restarts, and it has asked about its session just before.
func TestProgramAsksForASessionSoonAfterItHasLoggedInAgain(t *testing.T) {
	for _, client := range []string{"sdk-golang", "ziti-sdk-c"} {
		for seed := range 20 {
			o := runQuickly(t, plantest.Parse(t, fmt.Sprintf(`cluster controllers=1 routers=2
sdk web via rtr1,rtr2 client=%s
seed %d
8s cut ctl1<->routers
43s rebind sdk1
29m59s restart ctl1 down=2s
settle 30m`, client, seed)), "ziti-fixed")
			if o.Breaks("reachable") {
				t.Errorf("%s, seed %d: %s", client, seed, o.Why("reachable"))
			}
		}
	}
}
