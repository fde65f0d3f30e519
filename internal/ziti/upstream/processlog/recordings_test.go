package processlog

import (
	"os"
	"slices"
	"testing"

	"gyre/internal/testkit/longtest"
)

func scenarioOf(t *testing.T, recording string) string {
	t.Helper()
	text, err := os.ReadFile("../../../../scenarios/calibration/" + recording + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// The mutants command finds the word "unexplained" in the output of this test.
func TestModelExplainsRecordings(t *testing.T) {
	longtest.BeforeMerge(t, "it needs 500 runs")
	t.Parallel()
	for _, c := range []struct {
		recording, algorithm string
		compared             int      // lines
		known                []string // the differences that docs/measurements.md describes; some seeds lack some
	}{
		{"base", "ziti-2.1.0", 1138, nil},
		{"edits", "ziti-2.1.0", 1154, nil},
		{"upgrade", "ziti-2.1.0", 2533, nil},
		{"twins", "ziti-2.1.0", 2635, []string{
			"the leader asks a router about a terminator, 56.472s after it creates a terminator",
			"the leader confirms a terminator that exists: 20 times from 44.4s to 22m49.6s",
			"rtr1 validates a terminator for the leader, 0s after it marks a terminator as establishing (reestablish)",
		}},
		{"spin", "ziti-1.0.0", 1435, []string{
			"the leader confirms a terminator that exists, 9ms after it creates a terminator",
			"the leader deletes a terminator for its router, 20ms after it confirms a terminator that exists",
			"the leader confirms a terminator that exists, 6ms after it confirms a terminator that exists",
			"the leader confirms a terminator that exists, 36ms after it deletes a terminator for its router",
			"the leader creates a terminator, 2ms after it confirms a terminator that exists",
		}},
	} {
		t.Run(c.algorithm+"/"+c.recording, func(t *testing.T) {
			r := validate(t, recordings+c.recording, scenarioOf(t, c.recording), c.algorithm)
			for _, d := range r.Differences {
				if !slices.Contains(c.known, d.Logged) {
					t.Fatalf("unexplained in %s: %s\n%s", c.recording, d.Logged, d.text())
				}
			}
			if r.ComparedLines != c.compared || r.Omissions() != nil {
				t.Errorf("want %d lines compared, and no omission: %q\n%s", c.compared, r.Omissions(), r.Text(true))
			}
		})
	}
}
