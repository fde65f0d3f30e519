package scenarios_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file tests the excuses of the checker on whole runs: a change that cannot cure a failure must not hide it.

func runQuickly(t interface{ Fatal(...any) }, p *plan.Plan, algorithm string, more ...sim.Observer[model.Msg]) *play.Outcome {
	a, _ := model.ByFullName(algorithm)
	o, err := play.Run(p, play.Options{Algorithm: a, NoDigest: true, Lean: true, Hush: true, Events: 1_000_000, Observers: more})
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func isFailure(v verdict.Verdict) bool { return v.Status == verdict.Violated && !v.Advisory }

// The newest release never recreates a terminator that an operator has deleted (S03), and the reference does at once.
func TestFaultExcusesOnlyWhatItPrevents(t *testing.T) {
	for _, c := range longtest.Every(4, []struct{ fault, exemption string }{
		{"skew ctl5 by=50ms", ""}, {"skew ctl5 by=-2h", ""}, {"skew ctl1 by=10s", ""}, {"skew rtr1 by=-5s", ""},
		{"crash ctl3,ctl4,ctl5", "no-majority"}, {"lag ctl5 by=500ms", ""}, {"lag ctl5 by=1h", ""}, {"lag ctl1 by=1s", ""},
		{"cut ctl4,ctl5 | ctl1,ctl2,ctl3", ""}, {"slow ctl4<->ctl5 by=1m", ""}, {"slow rtr1<->controllers by=400ms", ""},
		{"overload ctl5 x=1000", ""}, {"cut rtr1<->controllers", "router-cut-off"}, {"overload rtr1 x=3", ""},
		{"pause ctl5", ""}, {"cut ctl4->ctl5", ""}, {"cut rtr1<->ctl1", ""}, {"stall ctl1<->ctl5", ""},
		{"read-only on", "read-only"}, {"lag ctl1 by=1h", "slow-leader"}, {"break ctl4<->ctl5 every=4s until=29m", ""},
		{"leave ctl5", ""}, {"crash ctl4,ctl5", ""}, {"lag ctl1 by=7s", ""}, {"lag controllers by=29s", ""},
		{"lag ctl1 by=30s", "slow-leader"}, {"lag controllers by=30s", "no-majority"},
	}) {
		p := plantest.Parse(t, "cluster controllers=5 routers=1\nservice web on rtr1\nseed 1\n30s transfer ctl1\n"+
			"1m delete web on rtr1\n1m1s "+c.fault+"\n30m restart rtr1\nsettle 30m")
		o := runQuickly(t, p, "ziti-2.1.0")
		for _, property := range []string{"reachable", "converges", "no-missing", "agree"} {
			if want := c.exemption == ""; o.Breaks(property) != want && (want || property != "reachable") {
				t.Errorf("%s: %s: %s", c.fault, property, play.Summary(o, property))
			}
		}
		if h := o.Report.Harm; h.Outage < 28*sim.Minute || c.exemption != "" && !slices.Contains(h.Exemptions, c.exemption) {
			t.Errorf("%s: the harm is %+v", c.fault, h)
		}
		if o := runQuickly(t, p, "reference"); slices.ContainsFunc(o.Report.Verdicts, isFailure) {
			t.Errorf("%s: the reference violates %v", c.fault, o.Violated())
		}
	}
}

func TestViolationsThatNothingHides(t *testing.T) {
	const twins = "cluster controllers=5 routers=2\nservice web on rtr1\ntwin rtr2 of rtr1\nseed 2\n20s transfer ctl1\n30s %s " +
		"every=45s until=39m\n40m crash rtr2\n40m retire web on rtr1\nsettle 1m"
	const web = threeControllers + "service web on rtr1\nseed 1\n"
	const deleted = "cluster controllers=3 routers=2\nservice web on routers\n30s transfer ctl1\n1m delete web on rtr1\n"
	for _, c := range longtest.Every(3, []struct{ name, algorithm, properties, text string }{
		{"a router that never reconnects", "ziti-2.1.0+B43", "converges no-missing", "cluster controllers=1 routers=2\n" +
			"service web on routers\nseed 1\n30s half-open rtr1->ctl1\n5m host db on routers\nsettle 1h"},
		{"a later loss of the quorum", "ziti-2.1.0", "converges no-missing agree",
			deleted + "40m crash ctl1,ctl2\nsettle 1h without=ctl1,ctl2"},
		{"faults that recur before each deadline", "ziti-2.1.0", "converges no-missing agree",
			deleted + "2m slow rtr1->ctl3 by=1ms for=1s every=5m until=2h\n2h1m restart rtr1\nsettle 30m"},
		{"a dead channel in a read-only cluster", "1.6.8", "reachable", web + "6m read-only on\n7m stall rtr1->ctl2\n20m settle 1s"},
		{"a dead channel without a majority", "1.6.8", "reachable", web + "6m crash ctl1,ctl3\n7m stall rtr1->ctl2\n20m settle 1s"},
		{"a dead channel and a service that comes and goes", "2.0.0", "reachable",
			web + "6m toggle web on rtr1 every=7m until=48m\n6m stall rtr1->ctl2\nsettle 1s"},
		{"a dead channel and faults that recur", "1.6.8", "reachable",
			web + "6m stall rtr1->ctl2\n7m slow rtr1->ctl2 by=1ms for=1s every=3m until=1h\nsettle 1s"},
		{"a dead channel and a fault of another", "2.0.0", "reachable", web + "6m stall rtr1->ctl2\n9m break rtr1<->ctl3\n11m settle 1s"},
		{"a removal that raft refuses", "ziti-2.1.0", "reachable converges",
			"cluster controllers=1 routers=1\nservice web on rtr1\n1m leave ctl1\n10m delete web on rtr1\nsettle 30m"},
		{"resets between followers", "ziti-2.1.0", "no-spin linearizable", fmt.Sprintf(twins, "break ctl4<->ctl5")},
		{"cuts between followers", "ziti-2.1.0", "no-spin linearizable", fmt.Sprintf(twins, "cut ctl4<->ctl5 for=1s")},
		{"losses between the leader and a follower", "ziti-2.1.0", "no-spin linearizable", fmt.Sprintf(twins, "cut ctl1<->ctl5 for=1s")},
		{"a later policy", "ziti-gossip", "no-forbidden", web + "set mends=all\n1m bind db on rtr1\n40m allow db on rtr1\nsettle 1m"},
		{"a follower's clock", "ziti-2.1.0", "no-spin linearizable", fmt.Sprintf(twins, "skew ctl5 by=1ms for=1s")},
		{"a follower's lag", "ziti-2.1.0", "linearizable", fmt.Sprintf(twins, "lag ctl5 by=1ms for=1s")},
	}) {
		o := runQuickly(t, plantest.Parse(t, c.text), c.algorithm)
		for property := range strings.FieldsSeq(c.properties) {
			if !isFailure(o.Report.Verdict(property)) {
				t.Errorf("%s: %s: %s", c.name, property, o.Why(property))
			}
		}
	}
}

func TestLimitGrowsWithTheWorkThatIsOwed(t *testing.T) {
	const text = "cluster controllers=2 routers=1\nservices 187 on rtr1 terminators=3\n" +
		"set latency=400ms request-timeout=1s window-max=1\n30s wipe rtr1\n35s delete svc4 on rtr1\nsettle 3m"
	if o := runQuickly(t, plantest.Parse(t, text), "reference"); o.Breaks("reachable") || o.Report.Harm.Outage < 2*sim.Minute {
		t.Errorf("%s; harm: %+v", o.Why("reachable"), o.Report.Harm)
	}
}

func TestLaggingLeaderGetsTimeOnlyForTheEntriesThatItOwes(t *testing.T) {
	const cluster = "cluster controllers=1 routers=1\nservices 30 on rtr1\nseed 1\n"
	for steps, fails := range map[string]bool{
		"5s lag ctl1 by=4s\n5s wipe rtr1": false, "30s delete svc1 on rtr1\n31s lag ctl1 by=4s": true,
	} {
		o := runQuickly(t, plantest.Parse(t, cluster+steps+"\n2m55s settle 1s"), "ziti-2.1.0")
		if o.Breaks("reachable") != fails {
			t.Errorf("%q: %s", steps, o.Why("reachable"))
		}
	}
}

func drawSmallScenario(t *rapid.T) (p *plan.Plan, algorithm string) {
	seed := sim.Seed(rapid.Uint32().Draw(t, "seed"))
	return generate.Plan(seed, generate.Config{Controllers: 3, Routers: 2, Services: 2, Cards: 8, OneRelease: true}),
		rapid.SampledFrom([]string{"ziti-2.1.0", "1.3.2", "1.6.8", "ziti-2.1.0+B43"}).Draw(t, "algorithm")
}

func TestAppendingAStepRemovesNoViolation(t *testing.T) {
	plantest.Few(t, longtest.OrAtNight(longtest.Or(20, 100), 3000))
	planted.FixSeed(t)
	rapid.Check(t, func(t *rapid.T) {
		p, algorithm := drawSmallScenario(t)
		if rapid.IntRange(0, 3).Draw(t, "gossip") == 3 {
			algorithm = "ziti-gossip"
		}
		step := rapid.SampledFrom([]string{"restart routers", "crash controllers", "touch-identity routers"}).Draw(t, "step")
		// Only the end of a timeline ends the faults that are left, so the two runs can part there.
		before := runQuickly(t, p, algorithm)
		if !slices.ContainsFunc(before.Report.Verdicts, isFailure) {
			return
		}
		longer, words := p.Clone(), strings.Fields(step)
		longer.Steps = append(longer.Steps, plan.Directive{At: sim.Time(before.Virtual), Verb: words[0], Nodes: words[1:]})
		if stateAt(t, p, before) != stateAt(t, longer, before) {
			return
		}
		after := runQuickly(t, longer, algorithm)
		for _, v := range before.Report.Verdicts {
			if isFailure(v) && v.Rung == verdict.Deadline && !before.Report.HasNeedlessDeletes() && !after.Breaks(v.Property) ||
				!slices.ContainsFunc(after.Report.Verdicts, isFailure) {
				t.Fatalf("%q has removed the violation of %s:\n%s", step, v.Property, longer)
			}
		}
	})
}

// stateAt returns the state of the world in a run of p, a second before another run has ended.
func stateAt(t *rapid.T, p *plan.Plan, other *play.Outcome) (state uint64) {
	options := play.Options{Algorithm: other.Algorithm, NoChecks: true, NoDigest: true, Lean: true}
	steering.Of(&options).Enough = func() bool { return state != 0 }
	steering.Of(&options).After = func(w steering.World) {
		if w.Now() >= sim.Time(other.Virtual-sim.Second) {
			state = w.State()
		}
	}
	if _, err := play.Run(p, options); err != nil {
		t.Fatal(err)
	}
	return state
}

func TestAPassLeavesEveryWantedTerminator(t *testing.T) {
	plantest.Few(t, longtest.OrAtNight(longtest.Or(10, 100), 3000))
	planted.FixSeed(t)
	rapid.Check(t, func(t *rapid.T) {
		p, algorithm := drawSmallScenario(t)
		// These may leave a router without a controller that it knows.
		isolates := func(d plan.Directive) bool { return d.Verb == "disconnect" || d.Verb == "leave" }
		o := runQuickly(t, p, algorithm)
		if o.Violated() != nil || trial.WhyUndecided(o) != "" || p.Broken != nil || slices.ContainsFunc(p.Steps, isolates) {
			return
		}
		var v *view.View
		play.Watch(o, func(cfg *model.Config) sim.Observer[model.Msg] {
			v = view.New(cfg)
			for i := range cfg.Genesis {
				v.Begin(&cfg.Genesis[i])
			}
			return v
		}, nil)
		if lacking := v.Lacking(); lacking > 0 {
			t.Fatalf("the run passes, but %d creates or deletes are left:\n%s", lacking, p)
		}
	})
}

// The router's nearest controller, which it takes for the leader, is cut off. Another one would forward its writes.
func TestReferenceAndIdealAvoidACutOffController(t *testing.T) {
	const steps = "service web on rtr1\nseed 1\nlink rtr1<->ctl2 latency=100ms\n0s elect ctl1\n1m cut ctl3<->rtr1\n" +
		"2m cut ctl1 | ctl2,ctl3\n2m30s transfer ctl3\n3m %s\n30m settle 1s\n"
	for algorithm, step := range map[string]string{"reference": "delete web on rtr1", "ideal": "restart rtr1"} {
		o := runQuickly(t, plantest.Parse(t, threeControllers+fmt.Sprintf(steps, step)), algorithm)
		if slices.ContainsFunc(o.Report.Verdicts, isFailure) {
			t.Errorf("%s: the violations are %v", algorithm, o.Violated())
		}
	}
}

func TestJumpOfAClockDelaysAndExcusesNothing(t *testing.T) {
	const web = "cluster controllers=1 routers=1\nservice web on rtr1\nseed 1\n"
	for jump, at := range map[string]string{"ctl1 by=10m": "2m", "ctl1 by=1m": "4m10s", "rtr1 by=-3m": "5m10s"} {
		before := web + "10s skew " + jump + "\n" + at
		o := runQuickly(t, plantest.Parse(t, before+" host db on rtr1\n10m settle 1s"), "reference")
		if o.Breaks("reachable") || o.Report.Harm.Outage > 5*sim.Second {
			t.Errorf("%s: %s; harm: %+v", jump, o.Why("reachable"), o.Report.Harm)
		}
		if o = runQuickly(t, plantest.Parse(t, before+" delete web on rtr1\n6m30s settle 1s"), "ziti-2.1.0"); !o.Breaks("reachable") {
			t.Errorf("%s excuses an outage that needs no policy: %s", jump, o.Why("reachable"))
		}
	}
}

func TestLagExcusesNothingOnceTheChangeIsApplied(t *testing.T) {
	// The router's controller has the allow after a few entries. The release then waits for minutes (S33).
	o := runQuickly(t, plantest.Parse(t, `cluster controllers=3 routers=1
link rtr1<->ctl1 latency=1ms
1s elect ctl3
6m lag ctl1 by=10s for=20m
7m bind web on rtr1
7m30s allow web on rtr1
settle 30m`), "ziti-2.1.0")
	if !o.Breaks("reachable") {
		t.Errorf("the lag excuses the whole outage: %s", o.Why("reachable"))
	}
}

func TestServiceIsReachedInTimeBesideAStaleController(t *testing.T) {
	for name, algorithm := range map[string]string{
		"restarted-laggard": "ziti-2.1.0", "long-queue": "ziti-2.1.0", "moment-in-the-core": "reference",
		"stale-refusal": "reference", "lagging-refusal": "reference", "overtaken-subscription": "ziti-2.1.0-S54",
	} {
		text, err := os.ReadFile("testdata/stale/" + name + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		// In these two, other bugs of the release cause an outage with a third of the seeds.
		isRace := name == "long-queue" || name == "overtaken-subscription"
		plantest.FindSeed(t, plantest.Parse(t, string(text)), func(p *plan.Plan) bool {
			o := runQuickly(t, p, algorithm)
			if o.Breaks("reachable") && !isRace {
				t.Fatalf("%s: %s", name, o.Why("reachable"))
			}
			return !o.Breaks("reachable") && (name != "long-queue" || o.Report.Harm.Outage > sim.Minute)
		})
	}
}

// With B43, a router never gets a channel again if its first becomes half-open.
func TestTwinExcusesARouterOnlyWhileItIsConnected(t *testing.T) {
	const twins = "cluster controllers=1 routers=2\nservice web on rtr1\ntwin rtr2 of rtr1\nseed 1\n"
	for _, gone := range []string{"crash rtr2", "pause rtr2", "cut rtr2<->ctl1"} {
		p := plantest.Parse(t, twins+"0s "+gone+"\n30s half-open rtr1->ctl1\n1h settle 1s")
		for algorithm, fails := range map[string]bool{"ziti-2.1.0+B43": true, "ziti-2.1.0": false} {
			if o := runQuickly(t, p, algorithm); o.Breaks("converges") != fails {
				t.Errorf("%s, %s: %s", gone, algorithm, o.Why("converges"))
			}
		}
	}
	// With the fix of S24, one of them is refused until the other ends.
	for _, router := range []string{"rtr1", "rtr2"} {
		if o := runQuickly(t, plantest.Parse(t, twins+"1h crash "+router+"\n2h settle 1s"), "ziti-2.1.0-S24"); o.Breaks("converges") {
			t.Errorf("after a crash of %s: %s", router, o.Why("converges"))
		}
	}
}

// The router's only channel is to ctl2, which is cut off. Its backoff may keep it from ctl1 for minutes after the link
// is back. An outage that outlasts the redial by a minute is still a violation.
func TestOutageLimitWaitsForAChannelToTheCore(t *testing.T) {
	const steps = "service web on rtr1\n1s elect ctl3\n20s disconnect rtr1->ctl3\n1m cut ctl2<->controllers for=20m\n" +
		"1m cut rtr1<->ctl1 for=8m\n2m delete web on rtr1\nsettle 1m\n"
	for seed := 1; seed <= 8; seed++ {
		text := fmt.Sprintf("%sseed %d\n%s", threeControllers, seed, steps)
		for algorithm, fails := range map[string]bool{"ziti-2.1.0-S03-S52": false, "ziti-2.1.0": true} {
			if o := runTextWith(t, algorithm, text); o.Breaks("reachable") != fails {
				t.Errorf("%s, seed %d: %s", algorithm, seed, o.Why("reachable"))
			}
		}
	}
}

// The follower closes the router's first new channel at once, sometimes before the router has reacted to it.
func TestReactionToABriefReconnectIsNoStorm(t *testing.T) {
	for _, controllers := range []int{2, 3, 5} {
		for seed := 1; seed <= 4; seed++ {
			text := fmt.Sprintf("cluster controllers=%d routers=1\nsdk edge via routers x=1\nseed %d\n1s elect ctl1\n"+
				"30m half-open rtr1->ctl2\nsettle 1m\n", controllers, seed)
			if o := runTextWith(t, "ziti-2.1.0", text); o.Breaks("no-storm") {
				t.Errorf("%s%s", text, o.Why("no-storm"))
			}
		}
	}
}

// ziti-sdk-c notices a silent channel with its next probe, and ziti-sdk-jvm never does.
func TestProgramGetsOneProbeToNoticeAHalfOpenConnection(t *testing.T) {
	for client, want := range map[string]bool{"ziti-sdk-c": false, "ziti-sdk-jvm": true} {
		p := plantest.Parse(t, "cluster controllers=1 routers=1\nsdk web via rtr1 client="+client+
			"\nseed 1\n10m1s half-open rtr1->sdk1\n12m30s lookup web at ctl1\nsettle 1s")
		if got := runQuickly(t, p, "ziti-2.1.0").Breaks("reachable"); got != want {
			t.Errorf("%s violates reachable: %t, want %t", client, got, want)
		}
	}
}

func TestLateEndOfAHalfOpenConnectionExplainsItsDeletes(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=1 routers=1\nsdk web via rtr1 client=ziti-edge-tunnel\nseed 1\n"+
		"30s half-open sdk1->rtr1\n30s rebind sdk1\n40s half-open sdk1->rtr1\n40s rebind sdk1\nsettle 45m")
	if o := runQuickly(t, p, "ziti-2.1.0"); o.Violated() != nil || o.Report.Deletes != 2 {
		t.Errorf("the run has %d deletes and violates %v, want two and nothing", o.Report.Deletes, o.Violated())
	}
}
