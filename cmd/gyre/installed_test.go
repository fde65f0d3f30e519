package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestAdvisedScenariosRunWithoutAClone runs, in an empty directory, each scenario of the manual that a message or a
// help text names.
func TestAdvisedScenariosRunWithoutAClone(t *testing.T) {
	oneGoroutine(t, "it runs one command after the other")
	manualScenario := regexp.MustCompile(`docs/[\w-]+/[\w-]+\.txt`)
	named := map[string]bool{}
	for _, dir := range []string{".", "../../internal/ziti", "../../model", "../../scenarios"} {
		err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
			isSource := strings.HasSuffix(path, ".go") || strings.HasSuffix(path, ".json")
			if err != nil || !isSource || strings.HasSuffix(path, "_test.go") || strings.Contains(path, "testdata") {
				return err
			}
			text, err := os.ReadFile(path)
			for _, name := range manualScenario.FindAllString(string(text), -1) {
				named[name] = true
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if !named["docs/suspects/S24-twins.txt"] {
		t.Fatalf("the advice of gyre check is not among %v", named)
	}

	t.Chdir(t.TempDir())
	for name := range named {
		if _, stderr, code := gyreRun(t, "run", name, "--events", "1"); code == exitBadUsage {
			t.Errorf("gyre run %s: %s", name, stderr)
		}
	}
	if rows, err := measuredRows([]string{"docs/suspects"}); err != nil || len(rows) < 20 {
		t.Errorf("gyre matrix measure docs/suspects has %d rows: %v", len(rows), err)
	}
}

func TestAFileOnDiskHidesTheScenarioOfTheManual(t *testing.T) {
	t.Chdir(t.TempDir())
	const name, own = "docs/suspects/S24-twins.txt", "# mine\ncluster controllers=1 routers=1\n"
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(own), 0o644); err != nil {
		t.Fatal(err)
	}
	if file, err := findScenario(name); err != nil || file.Text != own {
		t.Errorf("findScenario(%q) = %q, %v", name, file.Text, err)
	}
	if _, err := findScenario(name + ".gone"); err == nil {
		t.Error("found a scenario that exists nowhere")
	}
}
