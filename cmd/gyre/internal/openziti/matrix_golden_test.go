package openziti_test

import (
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/internal/testkit/golden"
	"gyre/internal/testkit/longtest"
)

// TestMatrixMatchesGoldenFiles runs every built-in scenario in every release, every known bug, and the weaknesses that
// docs/openziti/open-bugs.md explains, and compares what the reference costs. It fails if a cell of one of these
// tables changes.
func TestMatrixMatchesGoldenFiles(t *testing.T) {
	longtest.Weekly(t, "it runs every scenario with ten seeds in every release")
	for file, args := range map[string][]string{
		"matrix": {"matrix"}, "bugs": {"matrix", "--bugs"}, "cost": {"matrix", "cost"},
		"suspects": {"matrix", "measure", "../../../../scenarios/suspects"},
	} {
		stdout, stderr, code := cmdtest.Run(t, args...)
		if code != 0 || stderr != "" {
			t.Fatalf("%v: exit %d: %s", args, code, stderr)
		}
		golden.CheckFile(t, "testdata/"+file+".golden", stdout)
	}
}
