package scenarios_test

import (
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// effectCount counts the effects of the nodes that meet a condition, from the first minute on.
type effectCount struct {
	meets func(*sim.Effect[model.Msg]) bool
	n     int
}

func (*effectCount) Input(sim.Stamp, *sim.Input[model.Msg]) {}
func (*effectCount) Event(sim.Time, sim.Outside)            {}
func (c *effectCount) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if s.At >= sim.Time(sim.Minute) && c.meets(e) {
		c.n++
	}
}

func countEffects(t *testing.T, algorithm, lines string, meets func(*sim.Effect[model.Msg]) bool) int {
	t.Helper()
	count := &effectCount{meets: meets}
	runQuickly(t, plantest.Parse(t, threeControllers+"seed 1\n"+lines+"\nsettle 10s"), algorithm, count)
	return count.n
}

func TestClockStepClosesOnlyConnectionsThatSeemSilent(t *testing.T) {
	disturbs := func(e *sim.Effect[model.Msg]) bool { return e.Kind == sim.Close || e.Msg.Kind == model.NoteLeader }
	for step, want := range map[string]bool{
		"leader by=5s": false, "follower by=10s": false, "rtr1 by=10s": false, "leader by=1m": true, "rtr1 by=1m": true,
	} {
		got := countEffects(t, "ziti-2.1.0", "service web on rtr1\n70s skew "+step+" for=1m", disturbs)
		check.Equal(t, step, got > 0, want)
	}
}

func TestClockThatIsSetBackDelaysNoChange(t *testing.T) {
	for _, node := range []string{"rtr1", "controllers", "sdk1"} {
		o := runTextWith(t, "ziti-2.1.0", threeControllers+"sdk web via rtr1\nset reachable-within=15s\n"+
			"1m skew "+node+" by=-1h for=9m\n7m host db on rtr1\nsettle 1m")
		check.Equal(t, node+": "+o.Why("reachable"), o.Breaks("reachable"), false)
	}
}

func TestRevocationEndsTheBindsOfTheSameServiceOnTheRouter(t *testing.T) {
	isDenied := func(e *sim.Effect[model.Msg]) bool {
		return e.Msg.Kind == model.NoteState && e.Msg.Code == model.WhyDenied
	}
	for _, c := range []struct {
		algorithm, lines string
		want             int
	}{
		{"2.0.3", "", 3}, {"ziti-2.1.0", "", 3}, {"ziti-2.1.0-S55", "", 1},
		{"ziti-2.1.0", "30s crash sdk1 for=2m", 0},
	} {
		lines := "sdk web via rtr1 x=3 client=ziti-edge-tunnel\nsdk db via rtr1\n" + c.lines + "\n2m unbind web on sdk1"
		check.Equal(t, c.algorithm+" "+c.lines, countEffects(t, c.algorithm, lines, isDenied), c.want)
	}
}

func TestRevocationOfALegacyLoginEndsTheBindsOfItsNeighbours(t *testing.T) {
	for algorithm, want := range map[string]bool{"2.0.3": true, "ziti-2.1.0": true, "ziti-2.1.0-S55": false} {
		o := runTextWith(t, algorithm, "cluster controllers=1 routers=1\nstandalone\n"+
			"sdk app via rtr1 x=2 client=ziti-sdk-jvm legacy=ctl1\nseed 1\n1m unbind app on sdk1\nsettle 45m")
		check.Equal(t, algorithm, o.Breaks("no-missing"), want)
	}
}

func TestOnlyTheCSDKLeavesARouterThatPoliciesForbid(t *testing.T) {
	const deny, undone = "1m deny web on sdk1", "1m deny web on sdk1\n3m allow web on sdk1"
	for _, c := range []struct {
		client, lines    string
		creates, deletes uint64
	}{
		{"ziti-edge-tunnel", deny, 1, 1}, {"ziti-sdk-c", deny, 1, 1}, {"ziti-edge-tunnel", undone, 2, 1},
		{"sdk-golang", deny, 1, 0}, {"ziti-sdk-jvm", deny, 1, 0},
		// A router that is only offline is missing from the list too.
		{"ziti-edge-tunnel", "1m disconnect rtr1->ctl1", 1, 0},
	} {
		o := runTextWith(t, "ziti-2.1.0", threeControllers+"sdk web via rtr1 client="+c.client+"\nseed 1\n"+c.lines+
			"\nsettle 45m")
		check.Equal(t, c.client+": "+c.lines, [2]uint64{o.Report.Creates, o.Report.Deletes}, [2]uint64{c.creates, c.deletes})
	}
}

func TestDeniedProgramIsOfferedNoRouter(t *testing.T) {
	binds := func(e *sim.Effect[model.Msg]) bool { return e.Msg.Kind == model.SDKBind }
	for deny, want := range map[string]bool{"": true, "30s deny web on sdk1": false} {
		lines := "sdk web via rtr1\n" + deny + "\n1m restart sdk1"
		check.Equal(t, lines, countEffects(t, "ziti-2.1.0", lines, binds) > 0, want)
	}
}

func TestReferenceDoesNotReplayChangesThatWereUndone(t *testing.T) {
	removes := func(e *sim.Effect[model.Msg]) bool { return e.Kind == sim.Send && e.Msg.Kind == model.RemoveRequest }
	const lines = "service web on rtr1\n61s retire web on rtr1\n64s host web on rtr1\n70s restart rtr1"
	check.Equal(t, "removes", countEffects(t, "reference", lines, removes), 1)
}

func TestVersionRunsWithoutTheBugsThatItHasFixed(t *testing.T) {
	for _, c := range []struct{ scenario, property, has, lacks string }{
		{"left-behind", "no-orphan", "1.2.0", "1.3.2"}, {"left-behind", "no-orphan", "1.1.15", "1.2.2"},
	} {
		fails := func(version string) bool {
			p := plantest.Builtin(t, c.scenario)
			a, _ := model.ByFullName(version)
			o, err := play.Run(p, play.Options{Algorithm: a, Set: []string{"ha=1"}, NoDigest: true, Lean: true, Hush: true})
			check.Must(t, err)
			return o.Breaks(c.property)
		}
		check.Equal(t, c.has, fails(c.has), true)
		check.Equal(t, c.lacks, fails(c.lacks), false)
	}
}

func TestReferenceRefusesACreateThatALaggingControllerHasAccepted(t *testing.T) {
	o := runTextWith(t, "reference", "cluster controllers=2 routers=1\nservice web on rtr1\nseed 717717\n"+
		"30s lag ctl1 by=30s for=3m\n30s unbind web on rtr1\n33s400ms restart rtr1 down=5s\nsettle 1m")
	check.Equal(t, "creates", o.Report.Creates, 1)
}

// The router has no channel to the new leader, and so gets no announcement.
func TestReferenceAuditsPastALaggingFormerLeader(t *testing.T) {
	for _, change := range []string{
		"2s disconnect rtr1->ctl1\n30s elect ctl1\n",
		"2s cut rtr1<->ctl1 for=5m\n30s elect ctl1\n",
		"2s disconnect rtr1->ctl1\n20s cut ctl2<->controllers for=15s\n20s elect ctl1\n",
	} {
		steps := "service web on rtr1\nseed 1\n1s elect ctl2\n" + change +
			"1m lag ctl2 by=5m\n61s delete web on rtr1\n6m settle 1s\n"
		if o := runTextWith(t, "reference", threeControllers+steps); o.Breaks("reachable") {
			t.Errorf("%q: %s", change, o.Why("reachable"))
		}
	}
}
