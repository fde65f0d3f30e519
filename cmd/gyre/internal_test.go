package main

import (
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/trace"
)

// TestLegendWrapsBetweenMarks: on a narrow terminal the legend of a trace breaks between its marks.
func TestLegendWrapsBetweenMarks(t *testing.T) {
	if have := trace.LegendComment(cli.Unlimited); have != "# "+trace.Legend {
		t.Errorf("have %s", have)
	}
	if have := trace.LegendComment(80); !strings.HasSuffix(have, "  ! from outside\n# . timers and tasks") {
		t.Errorf("80 wide:\n%s", have)
	}
}

func TestEachOutcomeHasItsDocumentedExitCode(t *testing.T) {
	for outcome, want := range map[cli.Outcome]int{
		cli.Holds: 0, cli.Violated: 1, cli.BadUsage: 2, cli.Inconclusive: 3, cli.InternalError: 4, cli.Nondeterministic: 5,
		cli.Interrupted: 130, cli.ClosedPipe: 141,
	} {
		if got := exitCode(outcome); got != want {
			t.Errorf("%s: exit code %d, want %d", outcome, got, want)
		}
	}
}
