package openziti_test

import (
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/golden"
	"gyre/internal/testkit/longtest"
)

// TestMatrixCuresShowsWhichVariantsSpin runs the ablation with two samples in each cell. It fails if a combination of
// cures starts or stops to spin.
func TestMatrixCuresShowsWhichVariantsSpin(t *testing.T) {
	longtest.AtNight(t, "it runs 256 runs")
	stdout, stderr, code := cmdtest.Run(t, "matrix", "cures", "--seeds", "2")
	if code != 0 || stderr != "" {
		t.Fatalf("exit %d: %s", code, stderr)
	}
	golden.CheckFile(t, "testdata/cures.golden", stdout)
}

// TestCuresUsage passes invalid numbers of samples.
func TestCuresUsage(t *testing.T) {
	_, stderr, code := cmdtest.Run(t, "matrix", "cures", "--seeds", "0")
	if code != command.ExitBadUsage || !strings.Contains(stderr, "write a number from 1") {
		t.Errorf("exit %d: %s", code, stderr)
	}
}
