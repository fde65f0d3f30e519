package matrix

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

var update = flag.Bool("update", false, "rewrite golden files")

func checkGolden(t *testing.T, file, have string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(file, []byte(have), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), have); diff != "" {
		t.Errorf("%s (-want +have; -update accepts it):\n%s", file, diff)
	}
}

func TestGeneratedScenariosHaveTheirConditions(t *testing.T) {
	var b strings.Builder
	for _, conditions := range []int{0, severalControllers, frequentChanges, highLatency, numConditions - 1} {
		p, err := generateScenario(conditions, sim.Seed(conditions+1))
		if err != nil {
			t.Fatal(err)
		}
		b.WriteString(p.String())
	}
	checkGolden(t, "testdata/scenarios.golden", b.String())
}

// In these made-up outcomes, several controllers cause a spin unless the variant has the first or the second cure. High
// latency leaves an orphan unless it has the third.
func TestAblationFindsNecessaryAndSufficientCures(t *testing.T) {
	a := &ablation{samples: 1}
	for without := range numVariants {
		a.violated[without] = map[string]int{}
		for conditions := range numConditions {
			o := outcomeWith(without&3 == 3 && conditions&severalControllers != 0, without&4 != 0 && conditions&highLatency != 0)
			o.Report.Creates, o.Report.Deletes, o.Report.NoOps = uint64(without), 1, uint64(conditions/7)*6
			a.addOutcome(without, conditions, o)
		}
	}
	var b strings.Builder
	a.print(&b)
	a.printConclusion(&b, "failure", func(cureSet) bool { return true })
	checkGolden(t, "testdata/ablation.golden", b.String())
}

// outcomeWith returns an outcome that may violate no-spin and no-orphan, and always violates an advisory property.
func outcomeWith(spins, orphan bool) *play.Outcome {
	o := &play.Outcome{}
	o.Report.Verdicts = []verdict.Verdict{
		{Property: "no-spin", Status: verdict.Holds}, {Property: "no-orphan", Status: verdict.Holds},
		{Property: "linearizable", Status: verdict.Violated, Advisory: true},
	}
	for i, violated := range []bool{spins, orphan} {
		if violated {
			o.Report.Verdicts[i].Status = verdict.Violated
		}
	}
	return o
}

func TestCostHasARowForEachSide(t *testing.T) {
	longtest.BeforeMerge(t, "it runs every built-in scenario twice")
	var b strings.Builder
	err := Cost(t.Context(), &b)
	// One terminator is created once. The release validates it, and the reference audits it instead.
	want := regexp.MustCompile(`bearer-tokens +ziti-\S+ +\d+ +0 +1 +0 +1 +1\n +reference +\d+ +0 +0 +1\d\d +1 +1\n`)
	if err != nil || !want.MatchString(b.String()) {
		t.Errorf("%v:\n%s", err, &b)
	}
}

// This samples the table of gyre matrix --bugs: three bugs with short scenarios, and those without one.
func TestBugRowsShowViolationsCostsOrReasons(t *testing.T) {
	var b strings.Builder
	for n, i := range model.Catalogue() {
		if i.Scenario == "" || strings.Contains("B11 B33 B40", i.Bug.String()) {
			r := runBug(n)
			fmt.Fprintln(&b, r.head, regexp.MustCompile(`([ @])\d+(ms|,|$)`).ReplaceAllString(r.text, "${1}N$2"), r.err)
		}
	}
	checkGolden(t, "testdata/bugs.golden", b.String())
}
