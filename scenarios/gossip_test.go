package scenarios_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// recommendedSettings are the settings that internal/zitibase/gossip/README.md recommends.
const recommendedSettings = "mends=all unknown=keep allowed=read cost=log old-rows=migration "

func gossipPlan(t *testing.T, name string) *plan.Plan {
	t.Helper()
	text, err := os.ReadFile("gossip/" + name + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	return plantest.Parse(t, string(text))
}

func runGossip(t *testing.T, p *plan.Plan, settings string) *play.Outcome {
	t.Helper()
	o := plantest.Play(t, p, "ziti-gossip",
		play.Options{Set: strings.Fields(settings), Measure: true, NoDigest: true, Hush: true})
	if o.Fault != nil || o.Limit != nil {
		t.Fatalf("%s: fault %v, limit %v", settings, o.Fault, o.Limit)
	}
	return o
}

func violatedProperties(o *play.Outcome) (properties []string) {
	for _, v := range o.Report.Verdicts {
		if v.Status == verdict.Violated {
			properties = append(properties, v.Property)
		}
	}
	return properties
}

// The fixed protocol violates nothing, and each part of it is needed.
func TestGossipNeedsEachFix(t *testing.T) {
	for _, c := range []struct{ scenario, without, property string }{
		{"L1", "mends=all-reap", "store-rests"},
		{"L7", "mends=all-marks", "reachable"},
		{"L4", "mends=all-outbid", "no-storm"},
		{"T2", "mends=all-outbid", "reachable"},
		{"L5", "mends=all-recount", "no-storm"},
		{"N2", "mends=all-spare", "valid-delete"},
		{"I2", "mends=all-backoff", "no-storm"},
		{"I3", "mends=all-list", "no-missing"},
		{"I4", "mends=all-pause", "no-storm"},
		{"I5", "mends=all-cap", "reachable"},
		{"I6", "mends=all-relisten", "no-missing"},
		{"I7", "mends=all-clients", "no-missing"},
		{"I8", "mends=all-signed", "no-missing"},
		{"I10", "mends=all-ping", "no-duplicate"},
		{"cost", "cost=owner", "keeps-cost"},
		{"T4", "unknown=ignore", "same-view"},
		{"N3", "allowed=router", "no-forbidden"},
		{"N4", "allowed=controller", "no-missing"},
		{"T8", "old-rows=stay", "no-orphan"},
		{"N6", "old-rows=owner", "no-orphan"},
	} {
		p := gossipPlan(t, c.scenario)
		if got := violatedProperties(runGossip(t, p, recommendedSettings)); got != nil {
			t.Errorf("%s, fixed: violates %v", c.scenario, got)
		}
		if !withSomeSeed(p, func(p *plan.Plan) bool {
			return slices.Contains(violatedProperties(runGossip(t, p, recommendedSettings+c.without)), c.property)
		}) {
			t.Errorf("%s, %s: no seed violates %s", c.scenario, c.without, c.property)
		}
	}
}

// withoutGossip returns what a scenario violates in ziti-2.1.0. Its upgrades go to ziti-next instead.
func withoutGossip(t *testing.T, p *plan.Plan, settings string) []string {
	t.Helper()
	p = plantest.Parse(t, strings.ReplaceAll(p.String(), "ziti-gossip", "ziti-next"))
	return violatedProperties(plantest.Play(t, p, "ziti-2.1.0",
		play.Options{Set: strings.Fields(settings), NoDigest: true, Hush: true}))
}

// What the design inherits fails without it, too. The fixes change nothing in a release.
func TestGossipInheritedBugsFailWithoutGossip(t *testing.T) {
	for _, name := range []string{"I3", "I4", "I5", "I6", "I7", "I8", "I10"} {
		p := gossipPlan(t, name)
		want := p.Expect[0].Property
		if !withSomeSeed(p, func(p *plan.Plan) bool { return slices.Contains(withoutGossip(t, p, recommendedSettings), want) }) {
			t.Errorf("%s in ziti-2.1.0: no seed violates %s", name, want)
		}
	}
}

// An upgrade to gossip fails only where one without gossip does: the log takes no writes meanwhile, and old nodes have
// no fixes.
func TestGossipUpgradesAsToday(t *testing.T) {
	upgrade, failed, plans := gossipPlan(t, "upgrade"), 0, longtest.OrAtNight[sim.Seed](20, 800)
	for seed := sim.Seed(1); seed <= plans; seed++ {
		other := generate.Plan(seed, generate.Config{OneRelease: true})
		p := generate.Choose(generate.Mutate(upgrade, other, seed, "varied"), seed)
		got := violatedProperties(runGossip(t, p, recommendedSettings))
		if got == nil {
			continue
		}
		failed++
		today := withoutGossip(t, p, "")
		if slices.ContainsFunc(got, func(property string) bool { return !slices.Contains(today, property) }) {
			t.Errorf("seed %d violates %v, and without gossip %v:\n%s", seed, got, today, p)
		}
	}
	t.Logf("%d of %d plans fail", failed, plans)
}

// A call avoids a drained terminator. The row of the log outlasts a snapshot, and the owner needs no leader.
func TestGossipDrains(t *testing.T) {
	for _, c := range []struct {
		setting, steps string
		drained        bool
	}{
		{"cost=log", "1m drain web on rtr1\n", true},
		{"cost=owner", "1m drain web on rtr1\n", true},
		{"cost=log ids=stable", "1m drain web on rtr1\n2m restart rtr1\n", true},
		{"cost=log ids=fresh", "1m drain web on rtr1\n2m restart rtr1\n", false},
		{"cost=owner ids=stable", "1m drain web on rtr1\n2m restart rtr1\n", false},
		{"cost=log snapshot-every=3", "30s crash ctl3 for=2m\n1m drain web on rtr1\n70s toggle web on rtr2 every=1s until=79s\n" +
			"90s snapshot ctl1,ctl2\n3m restart ctl3\n", true},
		{"cost=log", "30s crash ctl1,ctl2\n1m drain web on rtr1\n", false},
		{"cost=owner", "30s crash ctl1,ctl2\n1m drain web on rtr1\n", true},
	} {
		p := plantest.Parse(t, "# drain\n\ncluster controllers=3 routers=2\nservice web on routers\nset mends=all\nset "+
			strings.ReplaceAll(c.setting, " ", "\nset ")+"\n"+c.steps+"5m call web at ctl3\nsettle 1s\n")
		avoidsRtr1 := true // The seed decides between terminators of equal cost.
		for p.Seed = 1; p.Seed <= 6 && avoidsRtr1; p.Seed++ {
			_, trace := plantest.Trace(t, p, "ziti-gossip", false)
			avoidsRtr1 = regexp.MustCompile(`rtr2 +< route `).MatchString(trace)
		}
		if avoidsRtr1 != c.drained {
			t.Errorf("%s, %q: every call went to rtr2: %v, want %v", c.setting, c.steps, avoidsRtr1, c.drained)
		}
	}
}

// Controllers agree on an instance id if all hear of the two claims in one order.
func TestGossipInstancesWithoutPartition(t *testing.T) {
	p := plantest.Parse(t, "# in turn\n\ncluster controllers=3 routers=2\nsdk web via rtr1\nsdk web via rtr2\n"+
		"set instances=shared mends=all\n30s unlisten sdks\n3m listen sdk1\n4m listen sdk2\nsettle 45m\n")
	if got := violatedProperties(runGossip(t, p, "")); slices.Contains(got, "same-view") ||
		!slices.Contains(got, "no-missing") {
		t.Errorf("violates %v; one program must be hidden, and at all controllers the same", got)
	}
}

// Each claim is true with the setting, and false without it.
func TestGossipDesignChoicesMatter(t *testing.T) {
	holds := func(property string) func(*play.Outcome) bool {
		return func(o *play.Outcome) bool { return o.Report.Verdict(property).Status == verdict.Holds }
	}
	for _, c := range []struct {
		scenario, setting string
		claim             func(o *play.Outcome) bool
	}{
		{"L1", "started-within=0s", holds("store-rests")},
		{"N1", "ids=fresh", holds("no-missing")},
		{"T2", "delete=ask", holds("no-missing")},
		{"T2", "delete=refuse", holds("no-missing")},
		{"T5", "told=all", holds("reachable")},
		{"T8", "old-rows=owner", holds("no-orphan")},
		{"T5", "told=stored", func(o *play.Outcome) bool {
			return strings.Contains(o.Report.Verdict("linearizable").Text, "ms after")
		}},
		{"T6", "presence=gossip", func(o *play.Outcome) bool { return len(o.Skipped) == 1 }},
		{"T7", "mends=none", func(o *play.Outcome) bool { return o.Reading.Orphan.Length < 14*sim.Minute+10*sim.Second }},
		{"mixed", "upgrade=both", func(o *play.Outcome) bool { return o.Reading.Dark.Length < 10*sim.Second }},
		{"upgrade", "upgrade=leader", func(o *play.Outcome) bool { return o.Reading.Log < 110 }},
	} {
		matters := func(p *plan.Plan) bool { return c.claim(runGossip(t, p, c.setting)) && !c.claim(runGossip(t, p, "")) }
		if !withSomeSeed(gossipPlan(t, c.scenario), matters) {
			t.Errorf("%s: no seed makes the claim true with %s, and false without", c.scenario, c.setting)
		}
	}
}

// A run that is too short for a verdict of gossip says so.
func TestGossipShortRunIsUnknown(t *testing.T) {
	for scenario, property := range map[string]string{"L1": "store-rests", "T4": "same-view", "N3": "no-forbidden"} {
		p := gossipPlan(t, scenario)
		p.Settle = 4 * sim.Minute
		if v := runGossip(t, p, "").Report.Verdict(property); v.Status != verdict.Unknown {
			t.Errorf("%s, %s: %v: %s", scenario, property, v.Status, v.Text)
		}
	}
}

// A late controller applies a policy that uncovers an entry, and right after it one that takes the service away. The
// terminator has not caused its own end.
func TestGossipBlamesNoPolicyOnARow(t *testing.T) {
	p := plantest.Parse(t, `# uncovered

cluster controllers=2 routers=1
service web on rtr1
seed 1

0s   disconnect rtr1->ctl1
0s   lag ctl2 by=20s
0s   toggle web on rtr1 every=2s until=22s
15s  touch-identity rtr1
settle 1s
`)
	if got := violatedProperties(runGossip(t, p, "ids=stable allowed=read")); got != nil {
		t.Errorf("violates %v", got)
	}
}

// A controller whose join has failed is not compared with the others. One that has joined is.
func TestGossipComparesMembers(t *testing.T) {
	for steps, want := range map[string]verdict.Status{
		"0s crash ctl1\n0s join ctl2\n": verdict.NotJudged, "30s join ctl2\n": verdict.Holds,
	} {
		p := plantest.Parse(t, "# join\n\ncluster controllers=1 routers=1 spares=1\nservice web on rtr1\nseed 1\n"+steps+
			"1m settle 15m\n")
		if v := runGossip(t, p, "").Report.Verdict("same-view"); v.Status != want {
			t.Errorf("%q: %v, want %v: %s", steps, v.Status, want, v.Text)
		}
	}
}

// A controller that connects late has the entries from its peer, and has confirmed none. One repetition is enough.
func TestGossipConfirmsAllAtOnce(t *testing.T) {
	p := plantest.Parse(t, "# late\n\ncluster controllers=2 routers=1\nservices 100 on rtr1\n"+
		"link ctl2<->routers latency=30ms\nsettle 1m\n")
	if v := runGossip(t, p, recommendedSettings+"told=all window-max=1").Report.Verdict("no-stuck"); v.Status != verdict.Holds {
		t.Errorf("%v: %s", v.Status, v.Text)
	}
}

// Every story can be run, and the canaries that are left out change no verdict.
func TestGossipRunsEveryScenario(t *testing.T) {
	for _, f := range longtest.Every(12, scenarios.Builtin()) {
		p := plantest.Parse(t, f.Text)
		some, all := violatedProperties(runGossip(t, p, recommendedSettings)),
			violatedProperties(runGossip(t, p, recommendedSettings+"canaries=all"))
		if !slices.Equal(some, all) {
			t.Errorf("%s violates %v, but %v with all canaries", f.Name, some, all)
		}
	}
}

// BenchmarkGossipQuiet runs ten quiet hours in both ways. Unfixed gossip is not quiet.
func BenchmarkGossipQuiet(b *testing.B) {
	p := plantest.Parse(b, "# quiet\n\ncluster controllers=3 routers=10\nservices 10 on routers\nsettle 10h\n")
	for _, algorithm := range []string{"ziti-2.1.0", "ziti-gossip"} {
		b.Run(algorithm, func(b *testing.B) {
			for b.Loop() {
				o := plantest.Play(b, p, algorithm, play.Options{Set: strings.Fields(recommendedSettings)})
				b.ReportMetric(float64(o.Events), "events")
			}
		})
	}
}
