package openziti_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/internal/testkit/longtest"
)

// The first gyre fuzz, in an empty directory, fits on a screen. It says that it runs the model of OpenZiti, names the
// documented bugs, and says what to do next. New findings go to the default corpus.
func TestFirstFuzzFitsOnAScreen(t *testing.T) {
	t.Parallel()
	longtest.BeforeMerge(t, "it runs two campaigns")
	dir := t.TempDir()
	fuzz := func(args ...string) (string, error) {
		cmd := exec.Command(cmdtest.Binary, append([]string{"fuzz"}, args...)...)
		cmd.Dir = dir
		out, err := cmd.Output()
		return string(out), err
	}
	said, err := fuzz("--seeds", "1..30")
	if err != nil || strings.Count(said, "\n") > 24 {
		t.Errorf("%v, or more than 24 lines:\n%s", err, said)
	}
	for _, want := range []string{"OpenZiti", " excused by ", "Nothing is new", "gyre fuzz --for", "gyre fuzz SCENARIO"} {
		if !strings.Contains(said, want) {
			t.Errorf("no %q in:\n%s", want, said)
		}
	}
	said, _ = fuzz("--seeds", "1..1", "-a", "1.0.0", "--no-shrink")
	if saved, err := filepath.Glob(filepath.Join(dir, "corpus", "*.trace")); err != nil || len(saved) == 0 {
		t.Errorf("no finding was saved: %v\n%s", err, said)
	}
}
