package gotest

import (
	"os"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/testkit/longtest"
)

// TestChildSocketsMoveTestToRealTime checks that tests which talk to a child process run in real time, and that
// seeds find a race there too.
func TestChildSocketsMoveTestToRealTime(t *testing.T) {
	endToEnd(t)
	longtest.Only(t, "it waits in real time")
	t.Cleanup(func() { _ = os.RemoveAll("testdata/machine/testdata") })
	var found []*investigate.Failure
	c := &Config{
		Patterns: []string{"./testdata/machine"}, Skip: "Lost", First: 1, Count: 3, Workers: 2, Timeout: time.Minute,
		Found: func(f *investigate.Failure) { found = append(found, f) },
	}
	r, err := Run(t.Context(), c)
	if err != nil || r.InRealTime() != 5 || r.Seeds != 3 || len(found)+len(r.Skipped) > 0 {
		t.Fatalf("%+v, %v", r, err)
	}
	c.Run, c.Skip, c.Count, c.FailFast = "Lost", "", 1000, true
	if r, err = Run(t.Context(), c); err != nil || len(found) != 1 {
		t.Fatalf("%+v, %v", r, err)
	}
	if f := found[0]; !strings.Contains(f.Messages(), "an update is lost") || !f.RealTime || !f.NewlySaved {
		t.Errorf("%+v", f)
	}
}

// TestMoveToRealTimeRestartsSeeds checks that the seeds that a test had in virtual time do not count in real
// time.
func TestMoveToRealTimeRestartsSeeds(t *testing.T) {
	test := &testState{Test: runner.Test{Name: "TestX", Package: &build.Package{}}, quick: true, timeShare: timeShare{ready: true}}
	s := &search{Config: &Config{First: 1, Count: 10}, tests: []*testState{test}}
	first, _ := s.nextSeeds()
	s.moveToRealTime(test, runner.Test{RealTime: true, Package: test.Package})
	s.recordUsage(&jobResult{state: test, test: test.Test, seeds: first.n})
	if next, _ := s.nextSeeds(); next.test != test || next.from != 1 || next.n != 1 || test.completed != 0 {
		t.Errorf("%d seeds from %d, after %d", next.n, next.from, test.completed)
	}
}
