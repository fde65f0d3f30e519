package standalone

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestUserLearnsWhyAScheduleWasNotReproduced(t *testing.T) {
	other := &runner.FailedRun{Outcome: diagnose.Outcome{Symptoms: []diagnose.Symptom{{Cause: finding.Cause{Kind: "x"}}}}}
	for want, r := range map[string]schedule.Result{
		"the test needs a socket. Add --network":       {Refused: "a socket"},
		"the test fails in another way: x. Run gyre":   {Others: []*runner.FailedRun{other}},
		"the failure is fixed: the schedule passes":    {Verdict: schedule.Passes, Detail: "it passes"},
		"the test cannot be simulated":                 {Verdict: schedule.NotFollowed},
		"the schedule is stale: it is lost. Run gyre ": {Verdict: schedule.NotFollowed, Detail: "it is lost"},
	} {
		if got := whyNotReproduced(&r); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestReplayRunsEarlierTestsOnlyIfItFailsOtherwiseWithoutThem(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	f.Test.Name = "TestB"
	p := &preparer{Config: &Config{File: "file"}, worker: f.Worker, file: fileOf(t, fakerun.CheckAt(4), fakebin.EmptySchedule)}
	saved, other := fakebin.FailsIn("TestB", 4), fakebin.FailsIn("TestB", 5)
	aloneAndAfter := func(alone, after fakebin.Result) fakebin.Behavior {
		return func(r fakebin.Run) fakebin.Result {
			return map[bool]fakebin.Result{false: alone, true: after}[strings.Contains(r.Args, "TestA")]
		}
	}
	for after, alone := range map[string]fakebin.Result{"": saved, "TestA": other} {
		f.Set(aloneAndAfter(alone, saved))
		test, _, err := p.follow(t.Context(), f.Test)
		check.Must(t, err)
		check.Equal(t, "earlier tests and focus", []string{test.After, test.Focus}, []string{after, fakebin.FirstCause + " in TestB"})
	}
	f.Set(aloneAndAfter(other, fakebin.FailsIn("TestB", 6)))
	if _, _, err := p.follow(t.Context(), f.Test); err == nil || !strings.Contains(err.Error(), "another way: "+fakebin.SecondCause) {
		t.Errorf("got %v", err)
	}
}

func TestCompiledReplayRunsItsTestOnce(t *testing.T) {
	const common = "[[test.run ^TestA$] [test.benchtime 100x] [test.timeout 0] [test.count 1] [test.cpu ]"
	for want, c := range map[string]struct {
		whole bool
		arg   string
	}{
		" [test.shuffle off] [test.parallel 1]]": {},
		" [test.parallel 8]]":                    {whole: true, arg: "-test.shuffle=1"},
		" [test.shuffle off]]":                   {whole: true, arg: "-test.gyre.parallel=2"},
	} {
		p := &preparer{Config: &Config{Args: []string{c.arg}}}
		test := runner.Test{Package: &build.Package{}, Name: "TestA", Options: runner.Options{WholeProcess: c.whole}}
		r := p.numberedReplay(test, overlay.Seeded(1))
		check.Equal(t, "flags", fmt.Sprint(r.Flags), common+want)
		check.Equal(t, "it has a start time", !r.Config.StandaloneStart.IsZero(), c.whole)
	}
}

func TestDebuggerStopsAtTheLastDecisiveSteps(t *testing.T) {
	f := fakerun.New(t, fakebin.Racing(fakebin.AtPlain))
	place := func(made ...overlay.Switch) (*overlay.Replay, []Stop, bool) {
		return placeSteps(f.Worker, f.Test, overlay.Replay{Config: overlay.RunConfig{Replay: true, Switches: made}})
	}
	placed, stops, ok := place(fakebin.SwitchAt(1, 1, overlay.EncodeCase(1)), fakebin.SwitchAt(1, fakebin.AtPlain, 2))
	check.Equal(t, "stops", stops, []Stop{{1, "preemption", fakerun.ShownAt(5)}})
	check.Equal(t, "configuration", placed.Config, overlay.RunConfig{Replay: true, PointLog: overlay.LogAllPoints})
	check.Equal(t, "all are placed", ok, true)

	var log []string
	var cases fakebin.Switches
	for operation := range uint32(11) {
		log = append(log, fakebin.LogCall(1, 1+operation, "selectgo", 4))
		cases = append(cases, fakebin.SwitchAt(1, 1+operation, overlay.EncodeCase(1)))
	}
	f.Set(fakebin.Logging(log...))
	placed, stops, _ = place(cases...)
	check.Equal(t, "the steps of the ten stops", []int{len(stops), stops[0].Step}, []int{10, 1})
	check.Equal(t, "log", placed.Config.PointLog, overlay.LogSyncPoints)
	placed, _, ok = place(make(fakebin.Switches, schedule.MaxSavedSwitches+1)...)
	check.Equal(t, "too many", placed == nil && !ok, true)
}
