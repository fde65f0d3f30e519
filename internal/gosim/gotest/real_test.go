package gotest

import (
	"strings"
	"testing"
	"time"

	"gyre/internal/testkit/longtest"
)

// Tests that talk to their children are played in real time, and seeds find a mistake there, too.
func TestRealTime(t *testing.T) {
	longtest.Only(t, "it compiles the standard library")
	var found []*Failure
	c := &Config{
		Patterns: []string{"./testdata/machine"}, Skip: "Lost", First: 1, Count: 3, Workers: 2, Timeout: time.Minute,
		Found: func(f *Failure) { found = append(found, f) },
	}
	r, err := Run(t.Context(), c)
	if err != nil || r.InRealTime() != 5 || r.Seeds != 3 || len(found)+len(r.Aside) > 0 {
		t.Fatalf("%+v, %v", r, err)
	}
	c.Run, c.Skip, c.Count = "Lost", "", 1000
	if r, err = Run(t.Context(), c); err != nil || len(found) != 1 {
		t.Fatalf("%+v, %v", r, err)
	}
	if f := found[0]; !strings.Contains(f.Complaint(), "an update is lost") || f.Real == "" || f.Kept != "" {
		t.Errorf("%+v", f)
	}
}

func TestDoubts(t *testing.T) {
	for output, want := range map[string]bool{
		errSpins.Error() + "\ngoroutine 7 [running]:\n\ngoroutine 8 gp=0x1 m=nil [runnable]:": true,
		errSpins.Error() + "\ngoroutine 7 [running]:\n\ngoroutine 8 [chan receive]:":          false,
		"listen unix " + strings.Repeat("/a", 54) + ": bind: invalid argument":                true,
		"listen unix /a: bind: invalid argument":                                              false,
	} {
		r := &run{outcome: Outcome{Failed: true, Stuck: strings.Contains(output, "running"), Output: output}}
		if got := new(player).doubts(Test{}, r); got != want {
			t.Errorf("%v for %s", got, output)
		}
	}
}

// Seeds that a test had in simulated time do not count for real time.
func TestMove(t *testing.T) {
	test := &state{Test: Test{Name: "TestX", Package: &Package{}}, quick: true, share: share{seen: true}}
	s := &search{Config: &Config{First: 1, Count: 10}, tests: []*state{test}}
	_, _, n := s.next()
	s.move(test, Test{Real: "why"})
	s.done(&round{state: test, test: test.Test, seeds: n})
	if next, from, n := s.next(); next != test || from != 1 || n != 1 || test.played != 0 {
		t.Errorf("%d seeds from %d, after %d", n, from, test.played)
	}
}
