package judge_test

import (
	"os"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/scenarios/play"
)

func evaluate(t *testing.T, j judge.Judge, text string) *judge.Evaluation {
	t.Helper()
	j.Trial = play.Run
	options := play.Options{Algorithm: plantest.Algorithm(t, "ziti-2.1.0"), NoDigest: true, Lean: true, Hush: true}
	e, err := j.Evaluate(t.Context(), plantest.Parse(t, text), options)
	check.Must(t, err)
	return e
}

func clockSteps(t *testing.T) string {
	text, err := os.ReadFile("../../../../scenarios/first/clock-steps.txt")
	check.Must(t, err)
	return string(text)
}

func TestOnlyAGeneratedScenarioGetsMoreTime(t *testing.T) {
	const short = "cluster controllers=1 routers=1\nservice web on rtr1\nsettle 20s"
	for _, isGenerated := range []bool{false, true} {
		e := evaluate(t, judge.Judge{Use: judge.Search, IsGenerated: isGenerated}, short)
		check.Equal(t, "decided", e.IsDecided(), isGenerated)
		check.Equal(t, "owes nothing", e.Last().Undecided() == nil, isGenerated)
	}
}

func TestRunWithoutTheRefutedStepsIsJudgedByTheUse(t *testing.T) {
	for use, want := range map[judge.Use]string{judge.Run: "no-excuse", judge.Search: "documented", judge.Replay: "documented"} {
		e := evaluate(t, judge.Judge{Use: use}, clockSteps(t))
		if e.Rulings != nil || e.Without == nil {
			t.Fatalf("use %d: %v, %+v", use, e.Rulings, e.Excuse)
		}
		check.Equal(t, "rule", e.Without.Rulings[0].Rule.Name, want)
	}
}

func TestCostlyExperimentsAboutAGeneratedScenarioAreUnresolved(t *testing.T) {
	text := strings.Replace(clockSteps(t), "routers=1", "routers=200", 1)
	e := evaluate(t, judge.Judge{Use: judge.Search, IsGenerated: true}, text)
	check.Equal(t, "unresolved", e.IsExcuseUnresolved() && e.Without == nil, true)
	check.Equal(t, "refuted for a user", evaluate(t, judge.Judge{Use: judge.Search}, text).Without != nil, true)
}

func TestLaterVariantsShiftTheSteps(t *testing.T) {
	saved := plantest.Parse(t, "cluster controllers=1 routers=1\n1m bind web on rtr1\n2m allow web on rtr1\n3m restart rtr1\nsettle 1m")
	shifted := 0
	for n := range judge.Variants {
		v := judge.Variant(saved, uint64(n))
		check.Equal(t, "seed", int(v.Seed-saved.Seed), n+1)
		if v.Steps[2].At != saved.Steps[2].At {
			check.Equal(t, "comes after the seeds", n >= judge.SeedsAround, true)
			shifted++
		}
	}
	check.Equal(t, "most are shifted", shifted > (judge.Variants-judge.SeedsAround)/2, true)
}

func TestViolationBelongsToALeadOfItsRunOrOfAnEarlierOne(t *testing.T) {
	g := judge.Groups[string]{
		Key:  func(v string) string { return v },
		Lead: func(v string) judge.Lead { return judge.Lead{Violation: violation(v, ""), Fails: v != "reachable"} },
	}
	leads := func(run ...string) (all []string) {
		for v, lead := range g.Leads(run) {
			g.Remember(v, lead)
			all = append(all, lead)
		}
		return all
	}
	check.Equal(t, "one run", leads("no-spin", "no-storm", "own-check"), []string{"no-spin", "no-spin", "own-check"})
	check.Equal(t, "a similar run", leads("no-missing", "no-storm"), []string{"no-spin", "no-spin"})
	check.Equal(t, "an accepted lead", leads("reachable", "no-orphan"), []string{"reachable", "no-orphan"})
}

func violation(property, bug string) attribution.Violation {
	return attribution.Violation{Bucket: verdict.Bucket{Algorithm: "ziti-2.1.0", Property: property}, Bug: bug}
}

func TestLeadThatPassesStandsOnlyForWhatItsFileHas(t *testing.T) {
	spin, storm := violation("no-spin", ""), violation("no-storm", "")
	for _, c := range []struct {
		name string
		lead judge.Lead
		v    attribution.Violation
		want bool
	}{
		{"accepted", judge.Lead{Violation: spin}, storm, false},
		{"accepted with the effect", judge.Lead{Violation: spin, Effects: []string{"no-storm"}}, storm, true},
		{"accepted with another effect", judge.Lead{Violation: spin, Effects: []string{"converges"}}, storm, false},
		{"the saved run", judge.Lead{Violation: spin, IsSavedRun: true}, storm, true},
		{"failing", judge.Lead{Violation: spin, Fails: true}, storm, true},
		{"beside a named bug", judge.Lead{Violation: spin, Fails: true}, violation("no-storm", "B05"), false},
		{"a named bug", judge.Lead{Violation: violation("no-spin", "B05"), Fails: true}, storm, false},
		{"beside an assertion", judge.Lead{Violation: spin, Fails: true}, violation(verdict.Fault, ""), false},
		{"a check", judge.Lead{Violation: violation("own-check", ""), Fails: true}, storm, false},
	} {
		check.Equal(t, c.name, c.lead.StandsFor(c.v), c.want)
	}
}

func TestComparisonTestsTheExcuseInALongerRun(t *testing.T) {
	timeline, _, _ := strings.Cut(clockSteps(t), "\nsettle ")
	p := plantest.Parse(t, timeline+"\n20m restart rtr1\nsettle 1s")
	all, err := judge.InProcess(plantest.Algorithm(t, "ziti-2.1.0"), play.Run)(t.Context(),
		[]compare.Case{compare.NewCase("short", compare.Named, p)})
	check.Must(t, err)
	check.Equal(t, "undecided by itself", trial.WhyUndecided(plantest.Play(t, p, "ziti-2.1.0", play.Options{})) != "", true)
	check.Equal(t, "fails", all[0].Fails("reachable"), true)
	check.Equal(t, "undecided", all[0].Fails(compare.Undecided), false)
}
