package runreport

import (
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestMostHarmfulViolationFromTheFirstStepOnComesFirst(t *testing.T) {
	const step = sim.Time(10 * sim.Minute)
	during := func(property string, at sim.Time, seconds sim.Duration) verdict.Verdict {
		return verdict.Verdict{Property: property, At: at, Length: seconds * sim.Second}
	}
	for _, pair := range [][2]verdict.Verdict{
		{during("reachable", step, 90), during("no-spin", step, 2)},
		{during("reachable", step, 900), during("no-spin", step, 300)},
		{during("no-spin", step, 300), during("reachable", step, 310)},
		{during("reachable", step, 90), during("no-spin", 0, 601)},
		{{Property: "reachable", Going: true}, during("no-spin", step, 3000)},
		{violated("no-missing"), during("no-spin", step, 2)},
		{violated("stays-converged"), {Property: "no-spin", Length: 5 * sim.Minute, Early: true}},
	} {
		list := []verdict.Verdict{pair[1], pair[0]}
		sortByHarm(list, "", step)
		check.Equal(t, "the first", list[0].Property, pair[0].Property)
	}
}

// In each case the start violates a property for longer, or earlier, than the step does.
func TestStartHidesNoLaterViolationOfTheSameProperty(t *testing.T) {
	longtest.BeforeMerge(t, "it makes sixty runs")
	const head = "# a\ncluster controllers=5 routers=1\nservice web on rtr1\n"
	for _, c := range []struct{ version, property, lines string }{
		{"1.1.15", "no-spin", "10m restart rtr1\n"},
		{"1.1.15", play.Linearizable, "set latency=200ms\n10m crash leader for=30s\n"},
		{"1.6.8", "reachable", "set reachable-within=20s\n10m cut rtr1<->controllers for=30s\n"},
	} {
		p, uncovered := plantest.Parse(t, head+c.lines+"settle 10m\n"), 0
		a, _, _ := model.ForVersion(c.version)
		for seed := range sim.Seed(10) {
			options := play.Options{Algorithm: a, Seed: &seed, NoDigest: true, Lean: true, Hush: true}
			whole, err := play.Run(p, options)
			check.Must(t, err)
			options.Focus = firstStep(p)
			focused, err := play.Run(p, options)
			check.Must(t, err)
			for i, v := range focused.Report.Verdicts {
				old := whole.Report.Verdicts[i]
				check.Equal(t, "status of "+v.Property, v.Status, old.Status)
				if v.Property == c.property && old.At < options.Focus && v.At >= options.Focus && !v.Early {
					uncovered++
				}
			}
		}
		if uncovered == 0 {
			t.Errorf("%s: no verdict is about the step instead of the start", c.property)
		}
	}
}

func TestFailureOfAReleaseIsExplainedBeforeOneThatAFixLeaves(t *testing.T) {
	storm := &runGroup{Result: Result{Fails: true, harm: wrongState}, order: 1}
	outage := &runGroup{Result: Result{Fails: true, harm: outageThatEnds}, order: 2, triesFix: true}
	if featuredGroup([]*runGroup{storm, outage}) != storm || featuredGroup([]*runGroup{{order: 3}, outage}) != outage {
		t.Error("want the release's failure first, then that with the fix, and then a pass")
	}
}
