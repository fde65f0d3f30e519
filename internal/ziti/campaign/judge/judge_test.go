package judge_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// latePolicy violates reachable with every seed, unless S33 is fixed.
const latePolicy = `cluster controllers=1 routers=1
service db on rtr1
seed 5
1m bind web on rtr1
1m5s allow web on rtr1
settle 30m`

func runLatePolicy(t *testing.T, algorithm string) *play.Outcome {
	return plantest.Play(t, plantest.Parse(t, latePolicy), algorithm, play.Options{NoDigest: true, Lean: true, Hush: true})
}

// baseFailing returns a base that violates reachable with the seeds for which fails is true.
func baseFailing(fails func(sim.Seed) bool) judge.Base {
	return func(model.Algorithm) compare.Side {
		return func(_ context.Context, cases []compare.Case) (all []compare.Observation, _ error) {
			for _, c := range cases {
				o := compare.Observation{Holds: []string{"reachable"}}
				if fails(c.Seed) {
					o = compare.Observation{Failures: map[string]string{"reachable": ""}}
				}
				all = append(all, o)
			}
			return all, nil
		}
	}
}

// ruleOn decides on the violation of some properties in a run. With hasGap, reachable depends on a gap of the model.
func ruleOn(t *testing.T, use judge.Use, c judge.Case, o *play.Outcome, hasGap bool, properties ...string) *judge.Decision {
	c.Outcome = o
	e, err := judge.Evaluate(t.Context(), c)
	check.Must(t, err)
	if hasGap {
		e.Gaps = func() []doubt.Doubt { return []doubt.Doubt{{Causes: []string{"reachable"}}} }
	}
	return judge.Policy{Use: use}.Only(properties...).Decide(e)
}

func TestFirstRuleThatAppliesDecides(t *testing.T) {
	passing := baseFailing(func(sim.Seed) bool { return false })
	failing := baseFailing(func(sim.Seed) bool { return true })
	luckyNearby := baseFailing(func(seed sim.Seed) bool { return seed > 100 })
	for _, c := range []struct {
		algorithm string
		use       judge.Use
		c         judge.Case
		hasGap    bool
		want      string
	}{
		{"ziti-2.1.0", judge.Run, judge.Case{}, false, "counted by the rule no-excuse"},
		{"ziti-2.1.0", judge.Run, judge.Case{}, true, "excused by the rule gap"},
		{"ziti-2.1.0", judge.Search, judge.Case{}, true, "excused by the rule documented"},
		{"ziti-2.1.0", judge.Search, judge.Case{Holds: plantest.Algorithm(t, "ziti-1.8.0")}, false, "rule shared"},
		{"ziti-1.8.0", judge.Search, judge.Case{Holds: plantest.Algorithm(t, "reference")}, false, "rule no-excuse"},
		{"ziti-2.1.0", judge.Search, judge.Case{Base: failing}, false, "excused by the rule documented"},
		{"ziti-2.1.0", judge.Search, judge.Case{Base: passing}, false, "counted by the rule edit"},
		{"ziti-1.8.0", judge.Search, judge.Case{Base: passing}, false, "counted by the rule edit"},
		{"ziti-2.1.0", judge.Search, judge.Case{Base: luckyNearby}, false, "excused by the rule unconfirmed-edit"},
		{"ziti-2.1.0", judge.Shrink, judge.Case{Base: luckyNearby}, false, "counted by the rule edit"},
		{"ziti-2.1.0", judge.Replay, judge.Case{Base: passing}, false, "documented bug removes it: S33"},
		{"ziti-1.8.0", judge.Search, judge.Case{}, true, "excused by the rule gap"},
		{"ziti-1.8.0", judge.Replay, judge.Case{}, false, "excused by the rule old-release"},
	} {
		j := ruleOn(t, c.use, c.c, runLatePolicy(t, c.algorithm), c.hasGap, "reachable")
		check.Must(t, j.Err)
		if len(j.Rulings) != 1 || !strings.Contains(j.Rulings[0].String(), c.want) {
			t.Errorf("%s: got %v, want %q", c.algorithm, j.Rulings, c.want)
			continue
		}
		r := j.Rulings[0]
		check.Equal(t, c.want+": counting", len(j.Counting()) == 1, r.Rule.Counts)
		if r.Rule.Name == judge.Edit {
			check.Equal(t, "the bug of an edit", r.Bug, "")
			check.Equal(t, "the rule in reports", judge.RuleOf(judge.Search, r.Violation).Name, judge.Edit)
		}
	}
}

func TestBaseIsTriedWithExactlyNineSeeds(t *testing.T) {
	o := runLatePolicy(t, "ziti-2.1.0")
	for failing, want := range map[sim.Seed]bool{4: false, 5: true, 13: true, 14: false} {
		got, err := baseFailing(func(seed sim.Seed) bool { return seed == failing }).Has(t.Context(), o, "reachable")
		check.Must(t, err)
		check.Equal(t, "seed "+failing.String(), got, want)
	}
}

func TestBaseThatCannotBeRunIsAnError(t *testing.T) {
	for want, side := range map[string]compare.Side{
		"it does not build": func(context.Context, []compare.Case) ([]compare.Observation, error) {
			return nil, errors.New("it does not build")
		},
		"unknown directive": func(context.Context, []compare.Case) ([]compare.Observation, error) {
			return []compare.Observation{{Skipped: "unknown directive"}}, nil
		},
	} {
		base := func(model.Algorithm) compare.Side { return side }
		j := ruleOn(t, judge.Shrink, judge.Case{Base: base}, runLatePolicy(t, "ziti-2.1.0"), false, "reachable")
		if j.Err == nil || j.Err.Error() != want || j.Counting() != nil {
			t.Errorf("got %v and the error %v, want the error %q", j.Rulings, j.Err, want)
		}
	}
}

func TestObservationLacksWhatIsNotChecked(t *testing.T) {
	c := compare.NewCase("late-policy", compare.Named, plantest.Parse(t, latePolicy))
	c.Attribute, c.Explain = true, "reachable"
	observe := func(algorithm string) compare.Observation {
		all, err := judge.InProcess(plantest.Algorithm(t, algorithm), play.Run)(t.Context(), []compare.Case{c})
		check.Must(t, err)
		return all[0]
	}
	newest, gossip := observe("ziti-2.1.0"), observe("ziti-gossip")
	check.Equal(t, "the release passes linearizable", newest.Passes("linearizable"), true)
	check.Equal(t, "gossip passes linearizable", gossip.Passes("linearizable"), false)
	c.Fix = "S33"
	check.Equal(t, "the failures with the fix", len(observe("ziti-2.1.0").Failures), 0)
	check.Equal(t, "bugs", strings.Join(newest.Bugs, ","), "S33")
	check.Equal(t, "causes", strings.Join(newest.Causes, ","), "ziti-2.1.0 S33")
}

func TestViolationsThatAreDecidedAlikeShareALine(t *testing.T) {
	o := plantest.Play(t, plantest.Parse(t, `cluster controllers=1 routers=1
service web on rtr1
1m delete web on rtr1
settle 45m`), "ziti-2.1.0", play.Options{NoDigest: true, Lean: true, Hush: true})
	o.Report.Verdicts[slices.IndexFunc(o.Report.Verdicts, func(v verdict.Verdict) bool { return v.Advisory })].Status = verdict.Violated
	lines := ruleOn(t, judge.Run, judge.Case{}, o, false, "converges", "linearizable", "no-missing").Lines()
	check.Equal(t, "lines", strings.Join(lines, "\n"),
		"converges, no-missing: counted by the rule no-excuse (no other rule applies)\n"+
			"linearizable: excused by the rule stale-answer (only a single answer is wrong)")
}

func TestViolationIsSharedUnlessTheOtherAlgorithmCertainlyPasses(t *testing.T) {
	with := func(status verdict.Status) *play.Outcome {
		return &play.Outcome{Report: checker.Report{Verdicts: []verdict.Verdict{{Property: "reachable", Status: status}}}}
	}
	failed := runLatePolicy(t, "ziti-1.8.0")
	for name, c := range map[string]struct {
		other  *play.Outcome
		counts bool
	}{
		"violated": {with(verdict.Violated), false},
		"unknown":  {with(verdict.Unknown), false},
		"crashed":  {&play.Outcome{Fault: &sim.Fault{}}, false},
		"holds":    {with(verdict.Holds), true},
	} {
		j := judge.Case{Holds: plantest.Algorithm(t, "reference")}
		j.Run = func(*plan.Plan, play.Options) (*play.Outcome, error) { return c.other, nil }
		check.Equal(t, name, ruleOn(t, judge.Search, j, failed, false, "reachable").Counting() != nil, c.counts)

		crashed := *failed
		crashed.Fault = &sim.Fault{Text: "an assertion"}
		check.Equal(t, name+": an assertion counts", ruleOn(t, judge.Search, j, &crashed, false, verdict.Fault).Counting() != nil, true)
	}
}

func TestRunThatEndsEarlyIsUndecidedUnlessALongerOnePasses(t *testing.T) {
	for step, want := range map[string]bool{"host db on rtr1": false, "delete web on rtr1": true} {
		p := plantest.Parse(t, "cluster controllers=1 routers=1\nservice web on rtr1\n1m "+step+"\nsettle 1s")
		all, err := judge.InProcess(plantest.Algorithm(t, "ziti-2.1.0"), play.Run)(t.Context(),
			[]compare.Case{compare.NewCase(step, compare.Named, p)})
		check.Must(t, err)
		check.Equal(t, step, all[0].Fails(compare.Undecided), want)
		check.Equal(t, step+": converges holds", all[0].Passes("converges"), false)
	}
}

func TestDrillIsExcusedOnlyByTheBugsThatItProvokes(t *testing.T) {
	for provokes, want := range map[string]string{"": "no-excuse", "provokes=S03": "no-excuse", "provokes=S33": "provoked"} {
		d, err := drill.Parse(plantest.Parse(t, latePolicy), "recovery=1m "+provokes)
		check.Must(t, err)
		failure, rulings, err := judge.Drill(d, plantest.Algorithm(t, "ziti-2.1.0"), play.Run)
		check.Must(t, err)
		if len(rulings) != 1 || rulings[0].Rule.Name != want || (failure == nil) != (want == "provoked") {
			t.Errorf("%q: the failure is %+v, with the rulings %v", provokes, failure, rulings)
		}
	}
}

func TestTheColumnCountsDecidesWhatASearchReports(t *testing.T) {
	j := judge.Case{Holds: plantest.Algorithm(t, "ziti-1.8.0")}
	r := ruleOn(t, judge.Search, j, runLatePolicy(t, "ziti-2.1.0"), false, "reachable").Rulings[0]
	check.Equal(t, "an excused violation is reported", r.IsReported(), false)
	r.Rule.Counts = true
	check.Equal(t, "a counted violation is reported", r.IsReported(), true)
}

func TestDrillIsTimedByWhatHasHappened(t *testing.T) {
	const idleLastRound = `cluster controllers=3 routers=1
service web on rtr1
service db on rtr1
1m retire db on rtr1
2m cut rtr1<->controllers for=3s
2m break rtr1<->controllers
2m100ms delete web on rtr1
3m retire db on rtr1
settle 45m`
	const lostCreateAndDelete = `cluster controllers=1 routers=1
service web on rtr1
set latency=100ms
8m22s touch web
8m22s40ms half-open ctl1->rtr1
settle 45m`
	for _, c := range []struct {
		name, scenario, limits string
		passes                 bool
	}{
		{"the last round changes nothing", idleLastRound, "recovery=2s longest=30s", true},
		{"and the one before it is too slow", idleLastRound, "recovery=2s longest=3s", false},
		{"the fix of S11 delays a delete", lostCreateAndDelete, "recovery=1m provokes=S11 provokes=S15", true},
		{"and nothing excuses the create", lostCreateAndDelete, "recovery=1m provokes=S11", false},
	} {
		d, err := drill.Parse(plantest.Parse(t, c.scenario), c.limits+" deletes=2")
		check.Must(t, err)
		failure, _, err := judge.Drill(d, plantest.Algorithm(t, "ziti-2.1.0"), play.Run)
		check.Must(t, err)
		if (failure == nil) != c.passes {
			t.Errorf("%s: the failure is %+v", c.name, failure)
		}
	}
}

func TestRedDrillIsExplainedByTheFailureThatRemains(t *testing.T) {
	const text = "cluster controllers=3 routers=1\nservice web on rtr1\nseed 1\n1m15s bind late on rtr1\n" +
		"1m25s allow late on rtr1\n7m delete web on rtr1\n8m40s touch web\nsettle 45m"
	d, err := drill.Parse(plantest.Parse(t, text), "recovery=30s longest=1m deletes=4 provokes=S33")
	check.Must(t, err)
	failure, _, err := judge.Drill(d, plantest.Algorithm(t, "ziti-2.1.0"), play.Run)
	check.Must(t, err)
	if failure == nil || !strings.Contains(failure.Text, "reach web") {
		t.Errorf("the failure is %+v, want the outage of web", failure)
	}
}
