package gotest

import (
	"context"
	"testing"
	"time"

	"gyre/internal/testkit/longtest"
)

// What passes on every machine that is not busy passes with the first seeds: they hold nothing up.
func TestOrdinary(t *testing.T) {
	longtest.Only(t, "it compiles the standard library")
	pass(t, "./testdata/ordinary", 12)
}

// The tests of a module that asks for an old version of Go have the timers of that version.
func TestOldTimers(t *testing.T) {
	longtest.Only(t, "it compiles the standard library")
	t.Chdir("testdata/old")
	pass(t, ".", 1)
}

// pass expects that all tests of a package pass with the first seeds.
func pass(t *testing.T, pattern string, tests int) {
	t.Helper()
	r, err := Run(context.Background(), &Config{
		Patterns: []string{pattern}, First: 1, Count: 2, Workers: 2, Timeout: time.Minute,
		Found: func(f *Failure) { t.Errorf("%s fails with seed %d:\n%s", f.Name, f.Seed, f.Output) },
	})
	if err != nil {
		t.Fatal(err)
	}
	if n := r.InRealTime(); n > 0 {
		t.Errorf("%d tests needed real time: %+v", n, r.Passed)
	}
	if len(r.Passed) != tests || len(r.Aside) > 0 || len(r.Broken) > 0 {
		t.Errorf("%d of %d tests passed, %+v, %v", len(r.Passed), tests, r.Aside, r.Broken)
	}
}
