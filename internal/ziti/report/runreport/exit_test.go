package runreport

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// TestOutcomeOfCraftedResults checks the outcomes of results that no correct run produces.
func TestOutcomeOfCraftedResults(t *testing.T) {
	with := func(status verdict.Status) checker.Report {
		return checker.Report{Verdicts: []verdict.Verdict{{Property: "no-spin", Status: status, Text: "as crafted"}}}
	}
	release := model.Algorithms()[0]
	for _, c := range []struct {
		name string
		out  Run
		code cli.Outcome
		said string
		json string
	}{
		{"holds", Run{Outcome: &play.Outcome{Report: with(verdict.Holds)}}, cli.Holds, "", "holds"},
		{"not judged", Run{Outcome: &play.Outcome{Report: with(verdict.NotJudged)}}, cli.Holds, "", "holds"},
		{"violated", Run{Outcome: &play.Outcome{Report: with(verdict.Violated)}}, cli.Violated, "", "violated"},
		{"unknown", Run{Outcome: &play.Outcome{Report: with(verdict.Unknown)}}, cli.Inconclusive, "", "unknown"},
		{"limit", Run{Outcome: &play.Outcome{Limit: &sim.Limit{Name: "events", Max: 3}}}, cli.Inconclusive, "", "unknown"},
		{"limit after violation", Run{Outcome: &play.Outcome{
			Report: with(verdict.Violated), Limit: &sim.Limit{Name: "events", Max: 3}}}, cli.Violated, "", "violated"},
		{"fault", Run{Outcome: &play.Outcome{
			Report: with(verdict.Violated), Fault: &sim.Fault{Text: "two leaders"}, Events: 12, Virtual: sim.Second}}, cli.InternalError,
			"internal error: ziti-1.0.0, seed 7, event 12, at 1s: two leaders\n" +
				"reproduce it with: gyre run 'my plan.txt' -a ziti-1.0.0 --seed 7", "fault"},
		{"nondeterminism", Run{Outcome: &play.Outcome{Report: with(verdict.Holds)}, Diverged: "somewhere"}, cli.Nondeterministic,
			"nondeterminism: ziti-1.0.0, seed 7: somewhere", "nondeterminism"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var text bytes.Buffer
			c.out.Algorithm, c.out.Seed = release, 7
			c.out.Names, c.out.Plan = &model.Names{}, new(plan.Plan)
			c.out = (&Report{planned: make([]play.Options, 1)}).evaluate(0, c.out)
			r := &Report{Plan: &plan.Plan{Name: "crafted", Story: []string{"crafted: x"}}, Scenario: "my plan.txt",
				W: &text, Runs: []Run{c.out}, Command: func(c Command) string {
					return fmt.Sprintf("gyre run 'my plan.txt' -a %s --seed %s", c.Algorithm.Name, c.Seed)
				}}
			c.out.Plan = r.Plan
			err := r.Exit()
			if code, said := cli.OutcomeOf(err); code != c.code || said != nil && said.Error() != c.said {
				t.Errorf("outcome %s, want %s: %v", code, c.code, err)
			}
			r.printText()
			if err := r.printJSON(0); err != nil || !strings.Contains(text.String(), `"status":"`+c.json+`"`) {
				t.Errorf("%v, status is not %s: %s", err, c.json, &text)
			}
		})
	}
}

// Whether a version is held to its release's expectations decides the exit code of gyre run -a VERSION. It must not
// change when the table of versions is corrected: see bugsKeepingExpectations.
func TestVersionsKeepTheExpectationsOfTheirRelease(t *testing.T) {
	r := &Report{Plan: &plan.Plan{}}
	for version, want := range map[string]string{
		"1.1.6": "ziti-1.1.0", "1.1.8": "ziti-1.1.8", "1.1.9": "ziti-1.1.8", "1.1.20": "ziti-1.1.8", "1.2.0": "ziti-1.1.8",
		"1.4.0": "ziti-1.4.0", "1.6.15": "ziti-1.8.0", "1.6.20": "ziti-1.8.0", "2.1.0-pre2": "ziti-2.1.0",
		"1.1.5": "ziti-1.1.0+B21+B53", "1.6.12": "ziti-1.8.0+B29",
	} {
		a, _, _ := model.ForVersion(version)
		if got := r.expectationName(a); got != want {
			t.Errorf("%s is held to the expectations of %s, want %s", version, got, want)
		}
	}
	const own = "ziti-1.1.8+B22"
	r.Plan.Expect = []plan.Expectation{{Lines: []plan.Line{{Algorithm: own}}}}
	a, _, _ := model.ForVersion("1.1.9")
	if got := r.expectationName(a); got != own {
		t.Errorf("1.1.9 is held to the expectations of %s, although the scenario has some for %s", got, own)
	}
}
