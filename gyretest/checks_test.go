package gyretest_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"gyre/checker"
	"gyre/gyretest"
)

func TestCrashInAModelNamesTheCheckAndTheSeed(t *testing.T) {
	const inChild = "CRASH_IN_A_MODEL"
	if os.Getenv(inChild) != "" {
		model := porcupine.Model{Init: func() any { return 0 }, Step: func(_, _, _ any) (bool, any) { panic("no") }}
		run(t, gyretest.Scenario{Text: restart, Seeds: 1, Checks: []checker.Check{{Name: "mine", Func: func(h *checker.History) error {
			porcupine.CheckOperations(model, h.Operations())
			return nil
		}}}})
		return
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	child := exec.CommandContext(t.Context(), self, "-test.run=^"+t.Name()+"$")
	child.Dir, child.Env = t.TempDir(), append(os.Environ(), inChild+"=1", "TMPDIR="+t.TempDir())
	out, err := child.CombinedOutput()
	if err == nil || !strings.Contains(string(out), `"check": "mine", "seed": "1"`) {
		t.Errorf("%v\n%s", err, out)
	}
}
