package gotest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/exhaustive"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// enterFixture makes a module with the one file of a directory in testdata the working directory.
func enterFixture(t *testing.T, name string) {
	t.Helper()
	endtoend.Test(t)
	source, err := os.ReadFile(filepath.Join("testdata", name, name+"_test.go"))
	check.Must(t, err)
	fakebin.EnterModule(t, name, map[string]string{name + "_test.go": string(source)})
}

// firstFailingSeed returns the run of the first seed with which a test fails.
func firstFailingSeed(t *testing.T, w *runner.Worker, test runner.Test) *runner.FailedRun {
	t.Helper()
	passed, _ := w.RunInOneProcess(test, 1, 5000)
	r := &runner.FailedRun{Schedule: test.SeededSchedule(1 + passed)}
	r.Outcome = w.Run(test, r.Schedule)
	if !r.Outcome.Failed {
		t.Fatalf("%s passes with seed %d", test.Name, 1+passed)
	}
	return r
}

func never() bool { return false }

func TestHoldReplacesWhatKeepsAGoroutineWaiting(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	enterFixture(t, "triggers")
	tests, w := endtoend.Build(t, build.Config{Run: "Hold"})
	for _, test := range tests {
		f := investigate.Shrink(w, test, firstFailingSeed(t, w, test), never)
		if test.Name == "TestHoldLetsNoTimePass" {
			check.Equal(t, test.Name, f.Rank(), finding.Timing)
			continue
		}
		text := schedule.Format(w, f.Reproducer())
		if len(f.Switches) != 1 || f.Rank() != finding.Violation || !strings.Contains(text, "\nhold A at ") {
			t.Errorf("%s has the rank %s and the schedule\n%s", test.Name, f.Rank(), text)
		}
		r := schedule.ReplaySaved(w, test, mustParseSchedule(t, text), func(o *diagnose.Outcome) bool { return o.Failed })
		check.Equal(t, test.Name+" is reproduced, outdated", []bool{r.Failure != nil, r.Outdated}, []bool{true, false})
	}
}

func TestFailureIsRankedByItsTrueTrigger(t *testing.T) {
	longtest.AtNight(t, "it shrinks several failures")
	enterFixture(t, "triggers")
	_, found := runSearch(t, func(c *Config) { c.Run, c.Count = "Cleanup|Contention|NotStarted", 300 })
	got := map[string]string{}
	for _, f := range found {
		got[f.Name] += fmt.Sprint(f.Cause().Kind, " ", f.Rank(), " ", f.Cause().Needs)
		if f.Name == "TestCleanupHangs" {
			first, _, _ := strings.Cut(f.Messages(), "fatal error")
			check.Equal(t, "messages", first,
				"    --- FAIL: TestCleanupHangs/flush\n        triggers_test.go:82: nothing was flushed\n")
		}
	}
	check.Equal(t, "failures", got, map[string]string{
		"TestCleanupHangs": "failure timing [delay]", "TestContention": "failure timing []",
		"TestNotStarted": "failure violation []",
	})
}

func TestFlagsOfGoTestReachTheTests(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	enterFixture(t, "triggers")
	tests, w := endtoend.Build(t, build.Config{Run: "Limit|Flags"})
	limit, flags := tests[0], tests[1]
	for parallel, fails := range map[int]bool{0: true, 2: false, 3: true} {
		w.Flags.Parallel = parallel
		check.Equal(t, fmt.Sprint("-parallel ", parallel), w.Run(limit, limit.DefaultSchedule()).Failed, fails)
	}
	w.Flags.Parallel = 2
	check.Equal(t, "-parallel 2 in real time", w.RunInRealTime(limit, 0, time.Minute).Failed, false)
	runs := 0
	_, failure := exhaustive.Search(w, limit, func() bool { runs++; return runs > 20 })
	check.Equal(t, "-parallel 2 in an exhaustive search", failure, nil)

	for want, given := range map[string]runner.Flags{
		"deadline 10m0s, 2 CPUs":  {CPU: []int{2}, Parallel: 1},
		"deadline 1h0m0s, 3 CPUs": {CPU: []int{3, 1}, Timeout: new(time.Hour)},
		"deadline none, 1 CPUs":   {CPU: []int{1}, Timeout: new(time.Duration)},
	} {
		w.Flags, w.Args = given, []string{"-test.v"}
		for _, flags.RealTime = range []bool{false, true} {
			o := w.Run(flags, flags.DefaultSchedule())
			if o.Failed || !strings.Contains(o.Verbose, want) {
				t.Errorf("real time %v: want %q in\n%s", flags.RealTime, want, o.Verbose)
			}
		}
	}
}
