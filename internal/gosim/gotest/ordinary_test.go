package gotest

import (
	"context"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/longtest"
)

// TestOrdinary checks that tests which pass on any idle machine pass with the first seeds, which inject no delays.
func TestOrdinary(t *testing.T) {
	longtest.AtNight(t, "it runs a module of ordinary tests")
	endtoend.Test(t)
	expectAllPass(t, "./testdata/ordinary", 12)
}

// expectAllPass checks that a package has that many tests, and that all pass in virtual time with the first two
// seeds.
func expectAllPass(t *testing.T, pattern string, tests int) {
	t.Helper()
	r, err := Run(context.Background(), &Config{
		Patterns: []string{pattern}, First: 1, Count: 2, Workers: 2, Timeout: time.Minute,
		Found: func(f *investigate.Failure) { t.Errorf("%s fails with seed %d:\n%s", f.Name, f.Seed, f.Output) },
	})
	if err != nil {
		t.Fatal(err)
	}
	if n := r.InRealTime(); n > 0 {
		t.Errorf("%d tests needed real time: %+v", n, r.Passed)
	}
	if len(r.Passed) != tests || len(r.Skipped) > 0 || len(r.Broken) > 0 {
		t.Errorf("%d of %d tests passed, %+v, %v", len(r.Passed), tests, r.Skipped, r.Broken)
	}
}
