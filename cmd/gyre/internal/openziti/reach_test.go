package openziti_test

import (
	"regexp"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
)

// TestOutOfReach runs a scenario in which clients cannot reach a service for ten minutes. Every command that checks it
// must say so.
func TestOutOfReach(t *testing.T) {
	const file = "testdata/reach.txt"
	for _, c := range []struct {
		args  string
		wants []string
	}{
		{"run " + file + " -a ziti-2.1.0 --measure", []string{`Clients could not reach web for 1[01]m`, `  1[01]m[\d.]+s`}},
		{"matrix " + file + " --seeds 1", []string{"\nreach: reachable  "}},
		{"matrix measure " + file + " --seeds 1", []string{"reachable 1/1  ", `  1[01]m\d+s \(1\)  `}},
		{"sweep " + file + " --x latency=5ms,20ms --seeds 1 -a ziti-2.1.0", []string{
			"\n  CC\n", "\nC  clients cannot reach a service\n"}},
	} {
		stdout, stderr, _ := cmdtest.Run(t, strings.Fields(c.args)...)
		for _, want := range c.wants {
			if stderr != "" || !regexp.MustCompile(want).MatchString(stdout) {
				t.Errorf("gyre %s: want %q, have\n%s%s", c.args, want, stdout, stderr)
			}
		}
	}
}
