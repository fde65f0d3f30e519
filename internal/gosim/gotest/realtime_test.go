package gotest

import (
	"os"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/longtest"
)

// TestChildSocketsMoveTestToRealTime checks that tests which talk to a child process run in real time, and that
// seeds find a race there too.
func TestChildSocketsMoveTestToRealTime(t *testing.T) {
	endtoend.Test(t)
	longtest.AtNight(t, "it waits in real time")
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
