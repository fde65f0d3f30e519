package judge_test

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// unedited is the earlier model of a test that plants a mistake.
func unedited(a model.Algorithm) compare.Side { return judge.InProcess(a, play.Run) }

// ruleFor returns the name of the rule that decides about an outage.
func ruleFor(t *testing.T, use judge.Use, c judge.Case) string {
	t.Helper()
	d, err := judge.Policy{Use: use}.Only("reachable").Judge(t.Context(), c)
	check.Must(t, err)
	check.Must(t, d.Err)
	if len(d.Rulings) != 1 {
		t.Fatalf("got the rulings %v, want one", d.Rulings)
	}
	return d.Rulings[0].Rule.Name
}

// plantedIf returns a model with a setting that causes an outage in the scenarios that meet a condition.
func plantedIf(setting string, meets func(*plan.Plan, play.Options) bool) trial.RunFunc {
	return func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		if meets(p, o) {
			o.Set = append(slices.Clone(o.Set), setting)
		}
		return play.Run(p, o)
	}
}

func TestMistakeTowardsOldNodesIsRedWithHistoryAndInItsSavedTest(t *testing.T) {
	const start = "cluster controllers=1 routers=1\n"
	hasOldNodes := func(p *plan.Plan, _ play.Options) bool { return len(p.Versions) > 0 }
	for name, c := range map[string]struct{ scenario, setting string }{
		"a new router ignores old controllers": {
			"version controllers ziti-1.8.0\n1m host web on rtr1\nsettle 30m", "settle-time=1h"},
		"a new controller is slow to serve old routers": {
			"version routers ziti-1.8.0\n1m host web on rtr1\nsettle 5m", "reachable-within=1ms"},
		"an upgraded controller is slow": {
			"version controllers,routers ziti-1.8.0\n10s upgrade ctl1 ziti-2.1.0\n1m host web on rtr1\nsettle 5m",
			"reachable-within=1ms"},
	} {
		planted := judge.Case{
			Plan: plantest.Parse(t, start+c.scenario), Options: quickly(t, "ziti-2.1.0"), Run: plantedIf(c.setting, hasOldNodes),
		}
		check.Equal(t, name+", without history", ruleFor(t, judge.Search, planted), "documented")
		planted.Base = unedited
		check.Equal(t, name+", with history", ruleFor(t, judge.Search, planted), judge.Edit)
		planted.Base, planted.Saved = nil, []string{"reachable"}
		check.Equal(t, name+", in its test", ruleFor(t, judge.Replay, planted), "saved-test")
	}
}

func TestDocumentedBugOfAnOldNodeExplainsASavedTest(t *testing.T) {
	for bug, text := range map[string]string{
		"B39 of 2.0.2":                    "sdk web via rtr1 client=ziti-edge-tunnel\n30s upgrade rtr1 2.0.2\n30s upgrade ctl1 2.0.2\nsettle 20m",
		"S33, which new routers have too": "version rtr1 ziti-1.4.0\n1m bind web on rtr1\n65s allow web on rtr1\nsettle 20m",
	} {
		p := plantest.Parse(t, "cluster controllers=1 routers=1\nseed 1\n"+text)
		p = plantest.Violating(t, p, "ziti-2.1.0", "reachable")
		c := judge.Case{Plan: p, Options: quickly(t, "ziti-2.1.0"), Saved: []string{"reachable"}}
		check.Equal(t, bug, ruleFor(t, judge.Replay, c), "documented")
	}
}

// Each mistake causes an outage unless one fix is on. That fix does not act, so it gives no name.
func TestMistakeThatAnyFixHidesIsKnownWithoutANameUnlessHistoryOrATestShowsIt(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=1 routers=1\n1m host web on rtr1\nsettle 5m")
	for _, fix := range longtest.Every(8, model.Fixed().Switches().List()) {
		lacksFix := func(_ *plan.Plan, o play.Options) bool { return !o.Algorithm.Switches().Has(fix) }
		c := judge.Case{Plan: p, Options: quickly(t, "ziti-2.1.0"), Run: consultingAll(plantedIf("settle-time=1h", lacksFix))}
		if rule := ruleFor(t, judge.Search, c); rule != "unnamed" {
			check.Equal(t, fix.String()+" has acted", rule, "documented")
			continue
		}
		check.Equal(t, fix.String()+" in another test", ruleFor(t, judge.Replay, c), "unnamed")
		c.Saved = []string{"reachable"}
		check.Equal(t, fix.String()+" in its test", ruleFor(t, judge.Replay, c), "saved-test")
		c.Saved, c.Base = nil, unedited
		check.Equal(t, fix.String()+" with history", ruleFor(t, judge.Search, c), judge.Edit)
	}
}

// consultingAll keeps the cache of trials from taking one run for another, since a planted mistake reads their switches.
func consultingAll(run trial.RunFunc) trial.RunFunc {
	return func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		out, err := run(p, o)
		if err == nil {
			out.Consulted = out.Consulted.Union(model.Fixed().Switches())
		}
		return out, err
	}
}

func TestComparisonWithAllFixesHasThreeOutcomes(t *testing.T) {
	p := plantest.Parse(t, latePolicy)
	for want, withFixes := range map[string]trial.RunFunc{
		"documented": play.Run,
		"no-excuse":  plantedIf("settle-time=1h", func(*plan.Plan, play.Options) bool { return true }),
		"unresolved": func(p *plan.Plan, _ play.Options) (*play.Outcome, error) {
			return &play.Outcome{Plan: p, Limit: &sim.Limit{}}, nil
		},
	} {
		c := judge.Case{Plan: p, Options: quickly(t, "ziti-2.1.0")}
		c.Run = func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
			if o.Algorithm.Switches() == model.Fixed().Switches() {
				return withFixes(p, o)
			}
			return play.Run(p, o)
		}
		d, err := judge.Policy{Use: judge.Search}.Only("reachable").Judge(t.Context(), c)
		check.Must(t, err)
		check.Equal(t, "rule", d.Rulings[0].Rule.Name, want)
		check.Equal(t, want+" fails", d.Fails(), want == "no-excuse")
		check.Equal(t, want+" has no verdict", len(d.Owed()) > 0, want == "unresolved")
	}
}

// Many of these bugs vanish with all fixes. The release is the earlier model of one that is switched on.
func TestEveryBugThatIsSwitchedOnCounts(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the scenario of each bug with many seeds")
	var hidden []string
	for _, bug := range model.Catalogue() {
		story, ok := scenarios.Load(bug.Scenario)
		a, err := model.Newest().Variant(bug.With.With(bug.Bug))
		if !ok || bug.Cure || err != nil {
			continue
		}
		p, options := plantest.Parse(t, story.Text), play.Options{Algorithm: a, NoDigest: true, Lean: true, Hush: true}
		d, err := judge.Policy{Use: judge.Search, ScenarioOnly: true}.Judge(t.Context(), judge.Case{Plan: p, Options: options})
		check.Must(t, err)
		if !d.Outcome.Breaks(bug.Property) {
			continue
		}
		if !d.Fails() {
			t.Errorf("%s passes: %s", bug.Bug, strings.Join(d.Lines(), "; "))
		}
		options.Algorithm, err = a.Variant(model.Fixed().Switches())
		check.Must(t, err)
		if o, err := play.Run(p, options); err == nil && o.Violated() == nil {
			hidden = append(hidden, bug.Bug.String())
		}
	}
	if t.Log("all fixes hide", hidden); len(hidden) < 10 {
		t.Errorf("all fixes hide only %v, so this test shows little", hidden)
	}
}
