package gotest

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"gyre/internal/explain"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/why"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// TestClaimsAreTrue checks the explanations of the bugs in testdata/bugs against new runs, without the code that has
// made them. The failures come from saved schedules.
func TestClaimsAreTrue(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	selection := longtest.OrAtNight("LostUpdate|FileSeenEmpty|SleepInsteadOfWait", "")
	bugs := readBugs(t, false)
	fakebin.EnterModule(t, "bugs", map[string]string{})
	bugs.write(t)
	tests, w := endtoend.Build(t, build.Config{Run: selection})
	for _, test := range tests {
		saveFirstFailure(t, w, test)
	}
	var failures []*investigate.Failure
	_, err := Run(t.Context(), &Config{
		Patterns: []string{"."}, Run: selection, First: 1, Count: 1, Workers: 1, Timeout: time.Minute, Shrink: time.Minute,
		Found: func(f *investigate.Failure) { failures = append(failures, f) }, skipFullBuild: true,
	})
	if err != nil || len(failures) < len(tests) {
		t.Fatalf("%d failures of %d tests: %v", len(failures), len(tests), err)
	}
	var reruns []int
	for _, f := range failures {
		if f.Explanation == nil {
			t.Logf("%s has no explanation", f.Name)
			continue
		}
		reruns = append(reruns, f.Explanation.Reruns)
		f.Package = tests[0].Package // The binary of the search has been removed.
		for _, evidence := range f.Evidence {
			checkClaim(t, w, f, evidence)
		}
	}
	if 10*len(reruns) < 9*len(failures) {
		t.Fatalf("only %d of %d failures are explained", len(reruns), len(failures))
	}
	slices.Sort(reruns)
	t.Logf("%d of %d failures are explained, with %d reruns in the median and at most %d",
		len(reruns), len(failures), reruns[len(reruns)/2], slices.Max(reruns))
}

// checkClaim checks that one schedule of the evidence fails and the other passes, and that the first difference in the
// order of the two named steps is the claimed one.
func checkClaim(t *testing.T, w *runner.Worker, f *investigate.Failure, e why.Evidence) {
	t.Helper()
	text := f.Name + ":\n" + f.Explanation.Text("", 100)
	steps := f.Explanation.Steps
	named := []explain.Step{steps[e.Early-1]}
	if e.Late != 0 {
		named = append(named, steps[e.Late-1])
	}
	failed, failing := orderOfSteps(w, f.Test, e.Failing, named)
	if !failed {
		t.Errorf("the failing schedule for step %d passes in %s", e.Early, text)
	}
	failed, passing := orderOfSteps(w, f.Test, e.Passing, named)
	if failed {
		t.Errorf("the passing schedule for step %d fails in %s", e.Early, text)
	}
	if e.Late == 0 || named[0].Kind == explain.Timer { // The log of points has neither choices nor timers.
		return
	}
	i := 0
	for i < min(len(failing), len(passing)) && failing[i] == passing[i] {
		i++
	}
	if i == len(passing) || passing[i] != e.Late || i < len(failing) && failing[i] != e.Early {
		t.Errorf("the orders are %v and %v in %s", failing, passing, text)
	}
}

// orderOfSteps runs a test, and returns the numbers of the given steps each time that the step's goroutine is done with
// an operation at the step's line.
func orderOfSteps(
	w *runner.Worker, test runner.Test, s schedule.Schedule, steps []explain.Step,
) (failed bool, order []int) {
	config := s.RunConfig()
	config.Trace = true
	w.Run(test, config)
	names := map[string]string{}
	for _, e := range w.Board.Trace() {
		names[e.Number] = "g" + e.ID
	}
	config.Trace, config.PointLog = false, overlay.LogAllPoints
	failed = w.Run(test, config).Failed
	at := map[uint32]int{} // the step at whose line each goroutine stands
	for _, p := range w.Board.PointLog() {
		if p.Kind != overlay.PointChoice || waitsBeforeOperation(p) {
			continue
		}
		if at[p.Goroutine] != 0 {
			order = append(order, at[p.Goroutine])
		}
		at[p.Goroutine] = 0
		for _, step := range steps {
			isLine := func(f overlay.Frame) bool { return strings.HasSuffix(f.At, "/"+step.Stack[0].Position()) }
			name := names[strconv.Itoa(int(p.Goroutine))]
			isActor := step.Actor == name || strings.HasSuffix(step.Actor, " ("+name+")")
			switch {
			case !isActor || !slices.ContainsFunc(p.Stack.Frames, isLine):
			case slices.ContainsFunc(p.Stack.Frames, followsSystemCall):
				order = append(order, step.Number)
			default:
				at[p.Goroutine] = step.Number
			}
		}
	}
	return failed, order
}

// waitsBeforeOperation reports whether a goroutine sleeps for a delay or waits for a mutex.
func waitsBeforeOperation(p overlay.Point) bool {
	return !p.Stack.IsRunning() && slices.ContainsFunc(p.Stack.Frames, func(f overlay.Frame) bool {
		return f.Function == "runtime.gyreMaybeDelay" || strings.HasSuffix(f.Function, ".lockSlow")
	})
}

func followsSystemCall(f overlay.Frame) bool { return f.Function == "syscall.gyreAfterSyscall" }
