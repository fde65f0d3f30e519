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

// TestExitCodes checks the exit codes of results that no correct run has.
func TestExitCodes(t *testing.T) {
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
		{"unknown", Run{Outcome: &play.Outcome{Report: with(verdict.Unknown)}}, cli.Unknown, "", "unknown"},
		{"limit", Run{Outcome: &play.Outcome{Limit: &sim.Limit{Name: "events", Max: 3}}}, cli.Unknown, "", "unknown"},
		{"limit after violation", Run{Outcome: &play.Outcome{
			Report: with(verdict.Violated), Limit: &sim.Limit{Name: "events", Max: 3}}}, cli.Violated, "", "violated"},
		{"fault", Run{Outcome: &play.Outcome{
			Report: with(verdict.Violated), Fault: &sim.Fault{Text: "two leaders"}, Events: 12, Virtual: sim.Second}}, cli.Fault,
			"fault in Gyre itself: ziti-1.0.0, seed 7, event 12, at 1s: two leaders\n" +
				"repeat it with: gyre run 'my plan.txt' -a ziti-1.0.0 --seed 7", "fault"},
		{"nondeterminism", Run{Outcome: &play.Outcome{Report: with(verdict.Holds)}, Diverged: "somewhere"}, cli.Diverged,
			"nondeterminism: ziti-1.0.0, seed 7: somewhere", "nondeterminism"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var text bytes.Buffer
			c.out.Algorithm, c.out.Seed = release, 7
			c.out.Names = &model.Names{}
			r := &Report{Plan: &plan.Plan{Name: "crafted", Story: []string{"crafted: x"}}, Scenario: "my plan.txt",
				W: &text, Runs: []Run{c.out}, Command: func(seed *sim.Seed, all ...model.Algorithm) string {
					return fmt.Sprintf("gyre run 'my plan.txt' -a %s --seed %s", all[0].Name, seed)
				}}
			err := r.Exit()
			if code, said := cli.OutcomeOf(err); code != c.code || said != nil && said.Error() != c.said {
				t.Errorf("outcome %s, want %s: %v", code, c.code, err)
			}
			r.printText()
			if err := r.printJSON(c.out, nil); err != nil || !strings.Contains(text.String(), `"status":"`+c.json+`"`) {
				t.Errorf("%v, status is not %s: %s", err, c.json, &text)
			}
		})
	}
}
