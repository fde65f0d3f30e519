package trace_test

import (
	"testing"

	"gyre/internal/trace"
)

func TestPlainRewordsOnlyTheLinesOfTheSimulator(t *testing.T) {
	for stored, want := range map[string]string{
		"boot life 1":           "starts",
		"boot life 3":           "starts again (start 3)",
		"hang up":               "closes the connection",
		"mend":                  "heal",
		"arm 2 in 1s429ms975us": "arm 2 in 1.429975s",
		"exit, back in 1s500ms": "exit, back in 1.5s",
		"slow by=2ms500us":      "slow by=2.5ms",
		"| waited 1s500ms":      "| waited 1s500ms",
		"| please hang up":      "| please hang up",
	} {
		if got := trace.Plain(stored); got != want {
			t.Errorf("%q is shown as %q, want %q", stored, got, want)
		}
	}
}
