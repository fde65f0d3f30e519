package matrix

import (
	"reflect"
	"testing"

	"gyre/checker/verdict"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestVotesCountViolationsByEvidence(t *testing.T) {
	var got Votes
	got.Add(nil)
	got.Add(&play.Outcome{Limit: &sim.Limit{}})
	for _, v := range []verdict.Verdict{
		{Status: verdict.Holds}, {Status: verdict.Unknown}, {Status: verdict.Violated, Advisory: true},
		{Status: verdict.Violated}, {Status: verdict.Violated, Rung: verdict.Lasso},
	} {
		var o play.Outcome
		v.Property = "no-spin"
		o.Report.Verdicts = []verdict.Verdict{v}
		got.Add(&o)
	}
	want := Votes{runs: 6, Unknown: 2, Violated: map[string]int{"no-spin": 2},
		byEvidence: map[string]int{"no-spin": 1, "no-spin (livelock)": 1}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
