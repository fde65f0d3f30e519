package openziti_test

import (
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// TestMatrixCuresShowsWhichVariantsSpin runs the ablation with two samples in each cell. The reference spins only
// without both reliability and idempotency, and only with several controllers and high latency.
func TestMatrixCuresShowsWhichVariantsSpin(t *testing.T) {
	longtest.AtNight(t, "it runs 256 runs")
	_, table, _ := strings.Cut(matrix(t, "cures", "--seeds", "2"), "Runs that spin:\n")
	table, _, _ = strings.Cut(table, "\n\n")
	check.Equal(t, "the runs that spin", strings.Join(strings.Fields(table), " "),
		"several controllers no yes no yes no yes no yes "+
			"frequent changes no no yes yes no no yes yes "+
			"high latency no no no no yes yes yes yes "+
			"without reliability+idempotency 0 0 0 0 0 2 0 2 "+
			"without sync+reliability+idempotency 0 0 0 0 0 2 0 2 "+
			"without order+reliability+idempotency 0 0 0 0 0 2 0 2 "+
			"without all four 0 0 0 0 0 2 0 2 "+
			"12 other combinations 0 0 0 0 0 0 0 0")
}

// TestCuresUsage passes invalid numbers of samples.
func TestCuresUsage(t *testing.T) {
	_, stderr, code := cmdtest.Run(t, "matrix", "cures", "--seeds", "0")
	if code != command.ExitBadUsage || !strings.Contains(stderr, "write a number from 1") {
		t.Errorf("exit %d: %s", code, stderr)
	}
}
