package main

import (
	"bufio"
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

// A bare gyre fuzz says that it runs the model of OpenZiti, and saves what it finds to the default corpus.
func TestFuzzWithoutAFlagSavesItsFindings(t *testing.T) {
	t.Parallel()
	longtest.BeforeMerge(t, "it waits until a finding is shrunk")
	cmd := exec.Command(binary, "fuzz")
	cmd.Dir = t.TempDir()
	out, err := cmd.StdoutPipe()
	if err = errors.Join(err, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	said := ""
	for lines := bufio.NewScanner(out); !strings.Contains(said, "\nnew ") && lines.Scan(); {
		said += lines.Text() + "\n"
	}
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
	for _, want := range []string{"OpenZiti", "gyre fuzz SCENARIO", "\nnew "} {
		if !strings.Contains(said, want) {
			t.Errorf("no %q in:\n%s", want, said)
		}
	}
	if saved, err := filepath.Glob(filepath.Join(cmd.Dir, "corpus", "*.trace")); err != nil || len(saved) == 0 {
		t.Errorf("no finding was saved: %v\n%s", err, said)
	}
}
