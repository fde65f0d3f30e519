package main

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/internal/testkit/longtest"
)

// TestMatrixCuresShowsWhichVariantsSpin runs the ablation with two samples in each cell. It fails if a combination of
// cures starts or stops to spin.
func TestMatrixCuresShowsWhichVariantsSpin(t *testing.T) {
	longtest.AtNight(t, "it runs 256 runs")
	stdout, stderr, code := gyreRun(t, "matrix", "cures", "--seeds", "2")
	if code != 0 || stderr != "" {
		t.Fatalf("exit %d: %s", code, stderr)
	}
	golden(t, "testdata/cures.golden", stdout)
}

func golden(t *testing.T, file, have string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(file, []byte(have), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if have != string(want) {
		t.Errorf("%s (-want +have; -update accepts it):\n%s", file,
			cmp.Diff(strings.Split(string(want), "\n"), strings.Split(have, "\n")))
	}
}

// TestCuresUsage passes invalid numbers of samples.
func TestCuresUsage(t *testing.T) {
	_, stderr, code := gyreRun(t, "matrix", "cures", "--seeds", "0")
	if code != exitBadUsage || !strings.Contains(stderr, "write a number from 1") {
		t.Errorf("exit %d: %s", code, stderr)
	}
}
