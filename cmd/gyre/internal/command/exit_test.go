package command

import (
	"testing"

	"gyre/internal/cli"
)

func TestEachOutcomeHasItsDocumentedExitCode(t *testing.T) {
	for outcome, want := range map[cli.Outcome]int{
		cli.Holds: 0, cli.Violated: 1, cli.BadUsage: 2, cli.Inconclusive: 3, cli.InternalError: 4, cli.Nondeterministic: 5,
		cli.Interrupted: 130, cli.ClosedPipe: 141,
	} {
		if got := ExitCode(outcome); got != want {
			t.Errorf("%s: exit code %d, want %d", outcome, got, want)
		}
	}
}
