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

func TestVerdictComesFromTheModelOfTheCheckout(t *testing.T) {
	longtest.BeforeMerge(t, "it builds programs")
	recording, err := filepath.Abs("../../../../corpus/ziti-2.1.0+B24-no-orphan-early-remove.trace")
	check.Must(t, err)
	for body, want := range map[string]int{
		`for _, arg := range os.Args[1:] { print(arg, " ") }; os.Exit(1)`: command.ExitViolated,
		"does not compile": command.ExitInconclusive,
	} {
		enterOtherCheckout(t, body)
		for _, args := range [][]string{
			{"replay", recording, "--summary", "summary.md"},
			{"run", "quiet-start", "--algorithm", "ziti-2.1.0", "--json"},
			{"fuzz", "quiet-start", "--algorithm", "reference", "--seeds", "1..1"},
			{"matrix", "measure", "quiet-start", "--seeds", "1"},
			{"trace", "quiet-start"},
			{"shrink", recording},
			{"fuzz", "--base", "HEAD"},
			{"compare", "--base", "HEAD"},
		} {
			_, stderr, code := cmdtest.PipedRun(t, "", args...)
			if code != want || want == command.ExitViolated && !strings.Contains(stderr, strings.Join(args, " ")) {
				t.Errorf("%v with %q: exit code %d, want %d: %s", args, body, code, want, stderr)
			}
		}
	}
}
