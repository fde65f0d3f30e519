package investigate

import (
	"strings"
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestOnlyACheckThatNeedsADelayIsATimingAssumption(t *testing.T) {
	test := runner.Test{Package: fakerun.Package(t), Name: "TestA"}
	delays := fakebin.Switches{fakebin.DelayAt(1, time.Second), fakebin.DelayAt(2, time.Second)}
	for _, c := range []struct {
		result         fakebin.Result
		rank           finding.Rank
		delay          time.Duration
		cause, summary string
	}{
		{fakebin.FailsAt(4).After(fakebin.SwitchAt(1, 1, 2)), finding.Violation, 0, fakebin.FirstCause, fakebin.WrongInFirst},
		{fakebin.FailsAt(4).After(delays...), finding.Timing, 2 * time.Second, fakebin.FirstCause + fakebin.NeedsDelay,
			fakebin.WrongInFirst},
		{fakebin.MisusesSync.After(delays...), finding.Crash, 0, "panic in m.TestA: close of closed channel",
			"panic: close of closed channel"},
	} {
		f := &Failure{Test: test, Outcome: fakerun.OutcomeFor(c.result, test)}
		check.Equal(t, c.cause, []any{f.Rank(), f.Delay(), f.Cause().String(), f.Summary()},
			[]any{c.rank, c.delay, c.cause, c.summary})
	}
}

func TestFailureIsByDefaultOnlyUnderTheDefaultSchedule(t *testing.T) {
	byDefault := overlay.RunConfig{Replay: true}
	for name, c := range map[string]struct {
		run   runner.FailedRun
		modes overlay.Modes
	}{
		"default":    {run: runner.FailedRun{Schedule: byDefault}},
		"seed":       {},
		"switches":   {run: runner.FailedRun{Schedule: overlay.RunConfig{Replay: true, Switches: fakebin.Switches{{}}}, Starved: true}},
		"file":       {run: runner.FailedRun{Schedule: byDefault, Saved: true, UnderGoTest: true}},
		"exhaustive": {runner.FailedRun{Schedule: byDefault}, overlay.Exhaustive},
	} {
		f := &Failure{Schedule: schedule.Schedule{Modes: c.modes}}
		f.RecordOrigin(&c.run)
		check.Equal(t, name, []bool{f.ByDefault, f.Starved, f.UnderGoTest},
			[]bool{name == "default", c.run.Starved, c.run.UnderGoTest})
	}
}

func TestFailureRateCountsOneSymptomInFiftySeeds(t *testing.T) {
	f := fakerun.New(t, fakebin.InTurn(fakebin.FailsAt(4), fakebin.FailsAt(5), fakebin.Result{}, fakebin.FailsAt(4)))
	f.Test.Focus = fakebin.InFirst
	sampled, failing := FailureRate(f.Worker, f.Test, never)
	check.Equal(t, "sampled, failing, first seed", []uint64{sampled, failing, f.Asked()[0].Seed}, []uint64{50, 2, 1})
	sampled, _ = FailureRate(f.Worker, f.Test, already)
	check.Equal(t, "sampled without time", sampled, 0)
}

func TestSwitchesAreSavedAsStepsIfThoseReproduceTheFailure(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	preemption := fakebin.SwitchAt(1, fakebin.AtSend, 2)
	failing := fakebin.Racing(fakebin.AtSend)(fakebin.Run{RunConfig: overlay.RunConfig{Switches: fakebin.Switches{preemption}}})
	onlyWithItsSeed := func(r fakebin.Run) fakebin.Result {
		return map[uint64]fakebin.Result{0: fakebin.Racing(fakebin.AtSend)(r)}[r.Seed]
	}
	for name, c := range map[string]struct {
		behavior fakebin.Behavior
		switches fakebin.Switches
		want     string
	}{
		"preemption": {fakebin.Racing(fakebin.AtSend), fakebin.Switches{preemption}, fakebin.RacingGoroutines + fakebin.RacingStep},
		"plain access": {
			fakebin.Racing(fakebin.AtPlain), fakebin.Switches{fakebin.SwitchAt(1, fakebin.AtPlain, 2)},
			fakebin.RacingGoroutines + strings.Replace(fakebin.RacingStep, "send", "write", 1),
		},
		"delay": {
			fakebin.Racing(fakebin.AtSend), fakebin.Switches{fakebin.DelayAt(fakebin.AtSend, time.Second)},
			"goroutine A at main[1]\ndelay A for 1s at send[1] in m.TestA \"second()\"\n",
		},
		"needs its seed":  {onlyWithItsSeed, fakebin.Switches{preemption}, "fragile\n" + fakebin.RacingGoroutines + fakebin.RacingStep},
		"not in the log":  {fakebin.Needs(), fakebin.Switches{preemption}, "switch 1 2 2\n"},
		"another symptom": {fakebin.Always(fakebin.FailsAt(5)), fakebin.Switches{preemption}, "switch 1 2 2\n"},
		"not followed":    {fakebin.InTurn(failing), fakebin.Switches{preemption}, "switch 1 2 2\n"},
		"too long":        {fakebin.Passes, make(fakebin.Switches, schedule.MaxSavedSwitches+1), "drawn\n"},
	} {
		f.Set(c.behavior)
		failure := failureOf(f.Test, c.switches...)
		failure.original.FromSeed = true
		check.Equal(t, name, fakebin.SavedPart(schedule.Format(f.Worker, failure.Reproducer())), c.want)
	}

	// Without time, only a short schedule is worth the runs that its anchors take.
	for switches, wantsRuns := range map[int]bool{30: true, 31: false} {
		reproducer, runs := failureOf(f.Test, make(fakebin.Switches, switches)...).Reproducer(), f.Worker.Pool.Runs.Load()
		reproducer.OutOfTime = func() bool { return true }
		schedule.Format(f.Worker, reproducer)
		check.Equal(t, "whether it has made runs", f.Worker.Pool.Runs.Load() > runs, wantsRuns)
	}
}
