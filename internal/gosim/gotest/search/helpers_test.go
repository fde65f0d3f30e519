package search

import (
	"fmt"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

// searchOn returns a search of the named tests of f, with its worker.
func searchOn(f *fakerun.Binary, c Config, names ...string) *Search {
	c.Workers, f.Test.Package.Selected = 1, names
	s := New(c)
	for _, name := range names {
		s.AddTest(runner.Test{Package: f.Test.Package, Name: name, Options: runner.Options{WholeProcess: true}})
	}
	s.AddPackage(f.Test.Package)
	s.AddWorker(f.Worker)
	return s
}

// runRound runs the jobs of a round one after the other, and returns their failures.
func runRound(r Round) (failures []Failure) {
	for n := range r.Count {
		step := r.Run(n)
		if step.Last {
			break
		}
		if step.Merge != nil {
			failures = append(failures, step.Merge()...)
		}
	}
	return failures
}

// runAll runs all rounds of a search without a time limit, and returns their failures.
func runAll(s *Search, t *testing.T) (failures []Failure) {
	for r := range s.Rounds(t.Context(), func() time.Time { return time.Time{} }) {
		failures = append(failures, runRound(r)...)
	}
	return failures
}

// startClock gives a search that has a time limit its deadline, as the campaign does after the replays.
func startClock(s *Search) {
	if s.For > 0 {
		end := time.Now().Add(s.For - time.Nanosecond)
		s.ends.Store(new(func() time.Time { return end }))
	}
}

// preemptionAt returns a saved schedule that preempts TestA when it first does an operation in a line.
func preemptionAt(operation string, line int) string {
	return fakebin.GoroutineA + fmt.Sprintf("preempt A for A at %s[1] in m.TestA %q\n", operation, fakerun.ShownAt(line).Code)
}

func hintsAt(t *testing.T, operation string, line int) []schedule.Hint {
	return mustParseSchedule(t, preemptionAt(operation, line)).AppendHints(nil)
}

func mustParseSchedule(t *testing.T, text string) schedule.Saved {
	t.Helper()
	s, err := schedule.Parse(text)
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	return s
}
