package triage

import (
	"os/exec"
	"strings"
	"testing"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/testkit/fakebin"
)

// TestSimulationArtifactsAreRecognized checks which failures are retried in real time.
func TestSimulationArtifactsAreRecognized(t *testing.T) {
	const runnable = fakebin.ReportCrash + "goroutine 7 [running]:\n\ngoroutine 8 gp=0x1 m=nil [runnable]:"
	for _, c := range []struct {
		output string
		err    error
		want   bool
	}{
		{runnable, runner.ErrSpins, true},
		{runnable, runner.ErrIdle, false},
		{fakebin.ReportCrash + "goroutine 7 [running]:\n\ngoroutine 8 [chan receive]:", runner.ErrSpins, false},
		{"listen unix " + strings.Repeat("/a", 54) + ": bind: invalid argument", &exec.ExitError{}, true},
		{"listen unix /a: bind: invalid argument", &exec.ExitError{}, false},
	} {
		r := &runner.FailedRun{Outcome: runner.Test{Package: &build.Package{}}.Target().Outcome(c.output, c.err)}
		if got := MayBeArtifact(new(runner.Worker), runner.Test{}, r); got != c.want {
			t.Errorf("%v for %s", got, c.output)
		}
	}
}
