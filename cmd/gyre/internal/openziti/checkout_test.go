package openziti_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// enterOtherCheckout enters a checkout whose model is not that of this program, and whose command has the given body.
func enterOtherCheckout(t *testing.T, body string) {
	dir := t.TempDir()
	check.Must(t, os.CopyFS(dir, fstest.MapFS{
		"go.mod":           {Data: []byte("module gyre\n\ngo 1.24\n\ntool gyre/cmd/gyre\n")},
		"cmd/gyre/main.go": {Data: []byte("package main\n\nimport \"os\"\n\nfunc main() { " + body + " }\n")},
		"model/edit.go":    {Data: []byte("package model\n")},
	}))
	t.Chdir(filepath.Join(dir, "model"))
}

func TestCommandsSayThatTheyHaveNotRunTheModelOfTheCheckout(t *testing.T) {
	recording, err := filepath.Abs("../../../../corpus/ziti-2.1.0+B24-no-orphan-early-remove.trace")
	check.Must(t, err)
	if _, stderr, _ := cmdtest.Run(t, "replay", recording); stderr != "" {
		t.Errorf("in the checkout that it was built from: %s", stderr)
	}
	enterOtherCheckout(t, "")
	for _, args := range [][]string{
		{"replay", recording, "--summary", "summary.md"},
		{"run", "quiet-start", "--algorithm", "ziti-2.1.0", "--json"},
		{"fuzz", "quiet-start", "--algorithm", "reference", "--seeds", "1..1"},
		{"matrix", "measure", "quiet-start", "--seeds", "1"},
	} {
		_, stderr, _ := cmdtest.Run(t, args...)
		if !strings.Contains(stderr, "built into gyre") || !strings.HasSuffix(stderr, " go tool "+command.Line(args)+"\n") {
			t.Errorf("%v: %s", args, stderr)
		}
	}
	expectFileHas(t, "summary.md", "go tool gyre replay")
}

func TestVerdictAboutAChangeComesFromItsCheckout(t *testing.T) {
	longtest.BeforeMerge(t, "it builds programs")
	for body, want := range map[string]int{
		`if os.Args[len(os.Args)-1] == "HEAD" { os.Exit(1) }`: command.ExitViolated,
		"does not compile": command.ExitInconclusive,
	} {
		enterOtherCheckout(t, body)
		for _, verb := range []string{"fuzz", "compare"} {
			if _, stderr, code := cmdtest.PipedRun(t, "", verb, "--base", "HEAD"); code != want {
				t.Errorf("%s with %q: exit code %d, want %d: %s", verb, body, code, want, stderr)
			}
		}
	}
}
