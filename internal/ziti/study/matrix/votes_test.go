package matrix

import (
	"reflect"
	"testing"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/vacuity"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestVotesCountViolationsByEvidence(t *testing.T) {
	var got Votes
	got.Add(nil)
	add := func(o *play.Outcome) {
		o.Plan = new(plan.Plan)
		d, err := judge.Policy{Use: judge.Run}.Only("no-spin").Judge(t.Context(), judge.Case{Outcome: o})
		check.Must(t, err)
		got.Add(d)
	}
	add(&play.Outcome{Limit: &sim.Limit{}})
	for _, v := range []verdict.Verdict{
		{Status: verdict.Holds}, {Status: verdict.Unknown}, {Status: verdict.Violated, Advisory: true},
		{Status: verdict.Violated}, {Status: verdict.Violated, Rung: verdict.Lasso},
	} {
		v.Property = "no-spin"
		add(&play.Outcome{Report: checker.Report{Verdicts: []verdict.Verdict{v}}})
	}
	got.unknown, got.exercised = 0, vacuity.Tally{}
	want := Votes{runs: 6, Unknown: 2, Violated: map[string]int{"no-spin": 2},
		byEvidence: map[string]int{"no-spin": 1, "no-spin (livelock)": 1}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
