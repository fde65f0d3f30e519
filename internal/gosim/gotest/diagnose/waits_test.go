package diagnose

import (
	"strings"
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
)

// lockTrace builds a trace from steps such as "8 asks a, 8 waits", all in one line of source.
func lockTrace(text string) []overlay.Step {
	var lines []string
	for line := range strings.SplitSeq(text, ", ") {
		lines = append(lines, line+" x.go:1")
	}
	steps := parseSteps(lines...)
	for i := range steps {
		steps[i].At = []string{"/m/x.go:1"}
	}
	return steps
}

func TestWaitsNameAllHolders(t *testing.T) {
	for trace, want := range map[string]string{
		"8 asks a, 9 asks a, 9 waits":                                "8",
		"8 asks a, 7 asks a, 7 waits, 9 asks a, 9 waits":             "8",
		"7 reads a, 8 reads a, 9 asks a, 9 waits":                    "78",
		"8 reads a, 8 reads a, 8 frees a, 9 asks a, 9 waits":         "8",
		"8 reads a, 7 asks a, 7 waits, 9 reads a, 9 waits":           "8 behind a writer",
		"9 asks a, 9 asks a, 9 waits":                                "9",
		"8 asks a, 7 frees a, 6 asks a, 9 asks a, 9 waits":           "6",
		"8 asks a, 9 asks a, 9 waits, 8 frees a, 9 does a, 8 asks a": "",
		"8 asks a, 9 asks a, 9 waits, 8 frees a, 7 asks a, 7 asks b": "7",
	} {
		w, got := Waits(lockTrace(trace))["9"], ""
		for _, holder := range w.Holders {
			got += holder.Goroutine
		}
		if w.IsBehindWriter() {
			got += " behind a writer"
		}
		check.Equal(t, trace, got, want)
	}
}

func TestLockCyclesAreRecognized(t *testing.T) {
	for trace, want := range map[string]bool{
		"8 asks a, 9 asks b, 8 asks b, 8 waits, 9 asks a, 9 waits":                              true,
		"7 asks c, 8 asks a, 9 asks b, 8 asks b, 8 waits, 9 asks c, 9 waits, 7 asks a, 7 waits": true,
		"8 asks a, 8 asks b, 8 asks a, 8 waits":                                                 true,
		"8 reads a, 9 asks a, 9 waits, 8 reads a, 8 waits":                                      true,
		"8 asks a, 9 asks b, 9 asks a, 9 waits, 7 asks b, 7 waits":                              false,
		"8 asks a, 8 asks a, 8 waits, 9 frees a, 8 does a":                                      false,
	} {
		if got := HasLockCycle(lockTrace(trace)); got != want {
			t.Errorf("%s: %v", trace, got)
		}
	}
}
