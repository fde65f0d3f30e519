package main

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/openziti"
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

func TestOpenSubjectDecidesTheKind(t *testing.T) {
	programs := filepath.Join(t.TempDir(), "kv.txt")
	if err := os.WriteFile(programs, []byte("host n1 runs ./kv\nsettle 1m\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	saved := "../../corpus/" + spinFile
	for _, c := range []struct {
		name string
		want subject
	}{
		{"leader-spin", zitiSubject{}},
		{programs, &programsSubject{}},
		{saved, savedFailure("")},
	} {
		s, err := openSubject(c.name, &openziti.Overrides{})
		if err != nil || reflect.TypeOf(s) != reflect.TypeOf(c.want) {
			t.Errorf("%s: got %T, %v; want %T", c.name, s, err, c.want)
		}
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
