package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/internal/testkit/longtest"
)

// TestAdvisedScenariosRunWithoutAClone runs, in an empty directory, each scenario of the manual that a message or a
// help text names.
func TestAdvisedScenariosRunWithoutAClone(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the command many times")
	cmdtest.OneGoroutine(t, "it runs one command after the other")
	manualScenario := regexp.MustCompile(`scenarios/[\w-]+/[\w-]+\.txt`)
	named := map[string]bool{}
	for _, dir := range []string{".", "../../internal/ziti", "../../internal/zitibase", "../../model", "../../scenarios"} {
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
	if !named["scenarios/suspects/S24-twins.txt"] {
		t.Fatalf("the advice of gyre check is not among %v", named)
	}

	t.Chdir(t.TempDir())
	for name := range named {
		if _, stderr, code := cmdtest.Run(t, "run", name, "--events", "1"); !cmdtest.IsVerdict(code) {
			t.Errorf("gyre run %s: %s", name, stderr)
		}
	}
}
