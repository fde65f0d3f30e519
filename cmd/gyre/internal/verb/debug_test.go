package verb_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/testkit/longtest"
)

// In the sandbox, gyre debug records the run of real programs for the process that has the terminal.
func TestDebugAppliesSeedToPrograms(t *testing.T) {
	cmdtest.NeedSandbox(t)
	longtest.BeforeMerge(t, "it builds a program")
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../testdata/transcripts/programs")); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command(cmdtest.Binary, "build", "-C", dir, "-o", "store", ".").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	record := sandbox.Command(cmdtest.Binary, "debug", "--seed", "77", "idle.txt")
	record.Dir, record.Stderr = dir, os.Stderr
	out, err := record.Output()
	var screen struct{ Title string }
	if err == nil {
		err = json.Unmarshal(out, &screen)
	}
	if err != nil || screen.Title != "idle  seed 77" {
		t.Errorf("the title is %q: %v", screen.Title, err)
	}
}
