package gotest

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/gosim/overlay"
)

func TestUserLearnsWhyAScheduleWasNotReproduced(t *testing.T) {
	other := &failedRun{outcome: Outcome{symptoms: []symptom{{cause: finding.Cause{Kind: "x"}}}}}
	for want, r := range map[string]replayResult{
		"the test needs a socket. Add --network":       {refused: "a socket"},
		"the test fails in another way: x. Run gyre":   {others: []*failedRun{other}},
		"the failure is fixed: the schedule passes":    {verdict: replayPasses, detail: "it passes"},
		"the test cannot be simulated":                 {verdict: replayNotFollowed},
		"the schedule is stale: it is lost. Run gyre ": {verdict: replayNotFollowed, detail: "it is lost"},
	} {
		if got := whyNotReproduced(&r); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestReplayRunsEarlierTestsOnlyIfItFailsOtherwiseWithoutThem(t *testing.T) {
	f := newFake(t, passes)
	f.test.Name = "TestB"
	p := &preparer{ReplayConfig: &ReplayConfig{File: "file"}, worker: f.worker, file: fileOf(t, checkAt(4), emptySchedule)}
	saved, other := failsIn("TestB", 4), failsIn("TestB", 5)
	aloneAndAfter := func(alone, after fakeResult) behavior {
		return func(r fakeRun) fakeResult {
			return map[bool]fakeResult{false: alone, true: after}[strings.Contains(r.args, "TestA")]
		}
	}
	for after, alone := range map[string]fakeResult{"": saved, "TestA": other} {
		f.set(aloneAndAfter(alone, saved))
		test, _, err := p.follow(f.test)
		must(t, err)
		expect(t, "earlier tests and focus", []string{test.After, test.focus}, []string{after, firstCause + " in TestB"})
	}
	f.set(aloneAndAfter(other, failsIn("TestB", 6)))
	if _, _, err := p.follow(f.test); err == nil || !strings.Contains(err.Error(), "another way: "+secondCause) {
		t.Errorf("got %v", err)
	}
}

func TestCompiledReplayRunsItsTestOnce(t *testing.T) {
	const common = "[[test.run ^TestA$] [test.benchtime 100x] [test.timeout 0] [test.count 1] [test.cpu ]"
	for want, c := range map[string]struct {
		whole, ginkgo bool
		arg           string
	}{
		" [test.shuffle off] [test.parallel 1]]": {},
		" [test.parallel 8]]":                    {whole: true, arg: "-test.shuffle=1"},
		" [test.shuffle off]]":                   {ginkgo: true},
	} {
		p := &preparer{ReplayConfig: &ReplayConfig{Args: []string{c.arg}}}
		test := Test{Package: &Package{ginkgo: c.ginkgo}, Name: "TestA", WholeProcess: c.whole}
		r := p.numberedReplay(test, overlay.Seeded(1))
		expect(t, "flags", fmt.Sprint(r.Flags), common+want)
		expect(t, "it has a start time", !r.Config.StandaloneStart.IsZero(), c.whole)
	}
}

func TestDebuggerStopsAtTheLastDecisiveSteps(t *testing.T) {
	f := newFake(t, racing(atPlain))
	place := func(made ...overlay.Switch) (*overlay.Replay, []ReplayStop, bool) {
		return f.placeSteps(f.test, overlay.Replay{Config: overlay.RunConfig{Replay: true, Switches: made}})
	}
	placed, stops, ok := place(switchAt(1, 1, overlay.EncodeCase(1)), switchAt(1, atPlain, 2))
	expect(t, "stops", stops, []ReplayStop{{1, "preemption", shownAt(5)}})
	expect(t, "configuration", placed.Config, overlay.RunConfig{Replay: true, PointLog: overlay.LogAllPoints})
	expect(t, "all are placed", ok, true)

	var log []string
	var cases switches
	for operation := range uint32(11) {
		log = append(log, logCall(1, 1+operation, "selectgo", 4))
		cases = append(cases, switchAt(1, 1+operation, overlay.EncodeCase(1)))
	}
	f.set(logging(log...))
	placed, stops, _ = place(cases...)
	expect(t, "the steps of the ten stops", []int{len(stops), stops[0].Step}, []int{10, 1})
	expect(t, "log", placed.Config.PointLog, overlay.LogSyncPoints)
	placed, _, ok = place(make(switches, maxSavedSwitches+1)...)
	expect(t, "too many", placed == nil && !ok, true)
}

func TestTestIsFoundInItsFile(t *testing.T) {
	p := fakePackage(t)
	for name, want := range map[string]string{"TestB": "a_test.go:9", "TestC": ":0"} {
		file, line := Test{Package: p, Name: name}.Declaration()
		expect(t, name, fmt.Sprint(file, ":", line), want)
	}
	expect(t, "position", p.positionOfTest("TestB"), p.testFiles[0]+":9")
}
