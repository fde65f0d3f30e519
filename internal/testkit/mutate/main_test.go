//go:build unix

package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"testing/fstest"

	"gyre/internal/testkit/longtest"
)

// Each function has exactly one mutant.
const smallProduct = `package p

func Checked(n int) bool   { return n < 1 }
func Unchecked(n int) bool { return n < 2 }
func Unreached(n int) bool { return n < 3 }
func Crashes(n int) bool   { return n < 4 }
func Broken(n int) bool    { return n < 5 }
`

const smallTests = `package p

import "testing"

func TestChecks(t *testing.T) {
	t.Parallel()
	t.Run("sub", func(t *testing.T) {
		if Unchecked(2); Checked(1) {
			t.Fail()
		}
	})
}

func TestPanics(t *testing.T) {
	if Crashes(4) {
		panic("crash")
	}
}

func TestAlwaysFails(t *testing.T) { t.Error(Broken(5)) }
`

const smallCommand = `package main

import (
	"os"

	"gyre/p"
)

func main() { os.Exit(map[[3]bool]int{{true}: 1, {1: true}: 2}[[3]bool{p.Checked(1), p.Crashes(4)}]) }
`

func smallRepository(t *testing.T) string {
	t.Helper()
	longtest.BeforeMerge(t, "it builds a module")
	repo := t.TempDir()
	if err := os.CopyFS(repo, fstest.MapFS{
		"go.mod":           {Data: []byte("module gyre\n\ngo 1.26\n")},
		"cmd/gyre/main.go": {Data: []byte(smallCommand)},
		"p/p.go":           {Data: []byte(smallProduct)},
		"p/p_test.go":      {Data: []byte(smallTests)},
	}); err != nil {
		t.Fatal(err)
	}
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	commit := "git init -q && git add . && git -c user.name=a -c user.email=a -c commit.gpgsign=false commit -qm p"
	if _, err := outputLines(t.Context(), repo, "sh", "-c", commit); err != nil {
		t.Fatal(err)
	}
	return repo
}

func TestCommandCatchesAMutantWithAFindingOrACrash(t *testing.T) {
	var out strings.Builder
	o := options{n: 50, command: []string{"fuzz"}, only: []string{"p"}}
	if err := measure(t.Context(), &out, smallRepository(t), o); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"n <= 1\n    caught by a finding\n", "n <= 4\n    caught by a crash\n", "caught 2 of 5",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("missing %q in:\n%s", want, &out)
		}
	}
}

func TestOnlyAMutantThatAloneBreaksAPassingTestIsCaught(t *testing.T) {
	repo := smallRepository(t)
	var out strings.Builder
	if err := measure(t.Context(), &out, repo, options{n: 50, seed: 1, only: []string{"other"}}); err == nil {
		t.Errorf("another directory has mutants:\n%s", &out)
	}
	err := measure(t.Context(), &out, repo, options{n: 50, seed: 1, minimum: 41, only: []string{"./p/"}})
	if err == nil || err.Error() != "fewer than 41% were caught" {
		t.Errorf("got the error %v, want one about the minimum", err)
	}
	for _, want := range []string{
		"5 of 5 possible mutants, seed 1\n",
		"n < 1 => n <= 1\n    caught by TestChecks of p\n",
		"n < 2 => n <= 2\n    SURVIVED\n",
		"n < 3 => n <= 3\n    SURVIVED: no test reaches it\n",
		"n < 4 => n <= 4\n    caught by TestPanics of p\n",
		"n < 5 => n <= 5\n    SURVIVED\n",
		"ignoring TestAlwaysFails of p: it fails without a mutant\n",
		"caught 2 of 5 (40%)\n",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("missing %q in:\n%s", want, &out)
		}
	}
}
