package exhaust

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/scenarios/play"
)

func TestBudgetEndsAtTheLimitOfStatesOrWhenTheCallerGivesUp(t *testing.T) {
	afterOneRun := &Config{GiveUp: func(r *Result) bool { return r.Runs > 0 }}
	for i, c := range []struct {
		search search
		want   bool
	}{
		{search{Config: &Config{}, Result: Result{States: StatesMax - 1}}, false},
		{search{Config: &Config{}, Result: Result{States: StatesMax}}, true},
		{search{Config: afterOneRun}, false},
		{search{Config: afterOneRun, Result: Result{Runs: 1}}, true},
	} {
		if got := c.search.outOfBudget(); got != c.want {
			t.Errorf("case %d: got %t", i, got)
		}
	}
}

func TestRunThatHitsALimitEndsTheSearchWithoutAVerdict(t *testing.T) {
	c := config(t, "reference", hosting, 0)
	c.Options.Events = 5
	var out strings.Builder
	command := Command{Plan: c.Plan, TimeLimit: time.Hour, JSON: true, Out: &out,
		CommandLine: func(play.Options) string { return "again" }}
	outcome, _ := cli.OutcomeOf(command.Run([]play.Options{c.Options}))
	var got releaseReport
	if err := json.Unmarshal([]byte(out.String()), &got); err != nil {
		t.Fatalf("%v: %s", err, &out)
	}
	if outcome != cli.Inconclusive || got.Text != "unknown: limit: more than 5 events" || got.Runs != 1 ||
		!strings.HasPrefix(got.Replay, "again") {
		t.Errorf("%s: %+v", outcome, got)
	}
	command.TimeLimit = 0
	if outcome, _ := cli.OutcomeOf(command.Run([]play.Options{c.Options})); outcome != cli.BadUsage {
		t.Errorf("without time: %s", outcome)
	}
}

func TestAdvisoryVerdictsDoNotEndTheSearch(t *testing.T) {
	var o play.Outcome
	o.Report.Verdicts = []verdict.Verdict{
		{Property: "a", Status: verdict.Violated, Advisory: true}, {Property: "b", Status: verdict.Unknown, Advisory: true},
		{Property: "c", Status: verdict.Violated}, {Property: "d", Status: verdict.Unknown, Text: "too short"},
	}
	if failed, why := failedProperties(&o), unknownReason(&o); !slices.Equal(failed, []string{"c"}) ||
		why != "d: too short" {
		t.Errorf("%q failed, and the reason is %q", failed, why)
	}
}
