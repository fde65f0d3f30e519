package program

import (
	"testing"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/testkit/check"
)

func TestDiskStateWithoutAVerdictIsNoRecovery(t *testing.T) {
	var r Recovery
	r.add(Failure{}, &expect.Outcome{})
	check.Equal(t, "after a pass", r.Unknown, "")
	r.add(Failure{After: 2, State: 1}, &expect.Outcome{Undecided: "nothing was read"})
	r.add(Failure{After: 3}, &expect.Outcome{})
	check.Equal(t, "in the end", r.Unknown, "after=2 state=1 has no verdict: nothing was read")
}
