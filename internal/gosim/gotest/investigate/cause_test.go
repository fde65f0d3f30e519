package investigate

import (
	"slices"
	"testing"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestCauseOfAnEarlierFailureReplacesALongSchedule(t *testing.T) {
	f := fakerun.New(t, fakebin.Racing(fakebin.AtSend))
	earlier := &Failure{ScheduleText: fakebin.RacingSchedule}
	failsAt := func(line int) *runner.FailedRun {
		long := slices.Repeat(fakebin.Switches{fakebin.SwitchAt(3, 1, 4)}, longSchedule)
		return &runner.FailedRun{Outcome: fakerun.OutcomeFor(fakebin.FailsAt(line).After(long...), f.Test)}
	}
	found := TryCauseOf(f.Worker, earlier, f.Test, failsAt(4), never)
	if found == nil {
		t.Fatalf("the cause does not fit, after the processes %s", f.History())
	}
	check.Equal(t, "switches", found.Schedule.Switches, fakebin.Switches{fakebin.SwitchAt(1, fakebin.AtSend, 2)})
	check.Equal(t, "another symptom", TryCauseOf(f.Worker, earlier, f.Test, failsAt(5), never), nil)
	for _, run := range f.Asked() {
		check.Equal(t, "the delay of a run", runner.TotalDelay(run.Switches), 0)
	}
}
