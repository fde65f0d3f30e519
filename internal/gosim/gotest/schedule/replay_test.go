package schedule

import (
	"testing"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestReplayInRealTimeNeverShowsAFix(t *testing.T) {
	f := fakerun.New(t, fakebin.InTurn(fakebin.Result{}, fakebin.FailsAt(5), fakebin.FailsAt(4)))
	isFirst := func(o *diagnose.Outcome) bool { return o.Symptom != fakebin.InSecond }
	r := ReplayInRealTime(f.Worker, f.Test, 7, isFirst)
	if r.Verdict != Reproduced || r.Failure.Outcome.Symptom != fakebin.InFirst || !r.Failure.Outcome.Alone {
		t.Errorf("got %+v", r)
	}
	f.Set(fakebin.Passes)
	check.Equal(t, "verdict", ReplayInRealTime(f.Worker, f.Test, 7, isFirst).Verdict, NotFollowed)
	check.Equal(t, "runs", len(f.Asked()), 20)
}
