package openziti_test

import (
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/scenarios"
)

// The cells of these tables shift with every edit of the model, so the tests check what must hold of any. That each bug
// shows in its scenario, and that its fix removes it, is for the tests of package catalogue.

func matrix(t *testing.T, args ...string) string {
	t.Helper()
	stdout, stderr, code := cmdtest.Run(t, append([]string{"matrix"}, args...)...)
	if code != 0 || stderr != "" {
		t.Fatalf("%v: exit %d: %s", args, code, stderr)
	}
	return stdout
}

func TestMatrixHasEveryScenarioAndTheReferenceHoldsInAll(t *testing.T) {
	longtest.Weekly(t, "it runs every scenario with ten seeds in every release")
	table, _, _ := strings.Cut(matrix(t), "\n\n")
	rows, names := strings.Split(table, "\n"), map[string]bool{}
	check.Equal(t, "the last column", strings.HasSuffix(rows[0], " ref"), true)
	for _, row := range rows[1:] {
		cells := strings.Fields(row)
		names[strings.TrimSuffix(cells[0], ":")] = true
		if reference := cells[len(cells)-1]; reference != "." && reference != "-" {
			t.Errorf("the reference does not hold: %s", row)
		}
	}
	check.Equal(t, "scenarios", len(names), len(scenarios.Builtin()))
}

func TestMatrixHasEveryBugAndEverySuspect(t *testing.T) {
	longtest.Weekly(t, "it runs the scenario of every bug")
	bugs := matrix(t, "--bugs")
	for _, b := range model.Catalogue() {
		if !strings.Contains(bugs, "\n"+b.Bug.String()+" ") {
			t.Errorf("there is no row for %s", b.Bug)
		}
	}
	const dir = "../../../../scenarios/suspects"
	files, err := filepath.Glob(dir + "/*.txt")
	check.Must(t, err)
	measured := matrix(t, "measure", dir, "--seeds", "3")
	for _, file := range files {
		if name := strings.TrimSuffix(filepath.Base(file), ".txt"); !strings.Contains(measured, "\n"+name+" ") {
			t.Errorf("there is no row for %s", name)
		}
	}
}
