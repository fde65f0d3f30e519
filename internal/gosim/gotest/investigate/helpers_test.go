package investigate

import (
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

// failureOf returns the failure of t in line 4 under a schedule with these switches.
func failureOf(t runner.Test, switches ...overlay.Switch) *Failure {
	return &Failure{Test: t, Schedule: schedule.Schedule{Switches: switches},
		Outcome: fakerun.OutcomeFor(fakebin.FailsAt(4).After(switches...), t)}
}

func never() bool   { return false }
func already() bool { return true }
