package gotest

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/gotest/exhaustive"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/longtest"
)

// buildModule builds the tests of a copy of a module, and returns the search that holds them and a
// worker. With fully set, it also builds the fully instrumented binaries, which compiles the standard library again.
func buildModule(t *testing.T, module string, fully bool) (*subject, *runner.Worker) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(module)); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	t.Setenv("TMPDIR", t.TempDir())
	s := newSubject(&Config{Patterns: []string{"./..."}, Run: "^Test", Skip: "Stress", Vet: "off", All: fully})
	if err := s.prepare(t.Context(), t.TempDir()); err != nil || len(s.Broken) > 0 {
		t.Fatal(err, s.Broken)
	}
	board, err := overlay.NewSharedMem()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { board.Close() })
	return s, &runner.Worker{Board: board, Timeout: time.Minute, Repeat: 1, Pool: new(runner.Pool)}
}

// runLimit returns a function that reports whether the worker has used more than that many further runs.
func runLimit(w *runner.Worker, runs uint64) func() bool {
	end := w.Pool.Runs.Load() + runs
	return func() bool { return w.Pool.Runs.Load() > end }
}

// TestExhaustiveVerdicts explores the tests in testdata/every and compares each verdict with the comment above the
// test. For each complete search it also cross-checks DPOR against the bounded search.
func TestExhaustiveVerdicts(t *testing.T) {
	longtest.BeforeMerge(t, "it explores eighty tests; package dpor tests the search itself")
	endtoend.Test(t)
	s, w := buildModule(t, "testdata/every", false)
	for _, test := range s.search.Tests() {
		t.Run(test.Name, func(t *testing.T) {
			checkVerdict(t, w, test.Test)
			if test.Name == "TestInterpreter" {
				compareWithModel(t, *w, test.Test)
			}
		})
	}
}

// TestExhaustiveSearchSeesLibraries is TestExhaustiveVerdicts for tests whose goroutines or runs share state inside
// another module or the standard library.
func TestExhaustiveSearchSeesLibraries(t *testing.T) {
	endtoend.Test(t)
	longtest.AtNight(t, "it compiles the standard library with instrumentation")
	s, w := buildModule(t, "testdata/libraries", true)
	for _, test := range s.search.Tests() {
		t.Run(test.Name, func(t *testing.T) { checkVerdict(t, w, test.Test) })
	}
}

// checkVerdict explores a test and compares the verdict with its doc comment. The comment is "fails", "passes" for any
// number of interleavings, or the beginning of the verdict without line numbers. A remark may follow after a colon.
func checkVerdict(t *testing.T, w *runner.Worker, test runner.Test) {
	maxRuns := uint64(2700)
	if strings.HasPrefix(test.Name, "TestLarge") {
		longtest.AtNight(t, "it has thousands of interleavings")
		maxRuns = 20_000
	}
	want := ""
	for _, file := range test.Package.TestFiles {
		want += docComments(t, file)[test.Name]
	}
	e, failed := exhaustive.Search(w, test, runLimit(w, maxRuns))
	got := regexp.MustCompile(`\.go:\d+`).ReplaceAllString(e.String(), ".go")
	switch {
	case failed != nil:
		got = "fails"
	case !e.Proven():
		got = "incomplete: " + got
	case want == "passes":
		got = want
	}
	if want == "" || !strings.HasPrefix(got, want) && !strings.HasPrefix(want, got+":") {
		t.Errorf("got:  %s\nwant: %s", got, want)
	}
	if !e.Proven() {
		return
	}
	if e.Runs > 2*e.Distinct {
		t.Errorf("%d runs for %d interleavings", e.Runs, e.Distinct)
	}
	t.Logf("%d runs: %v", e.Runs, e)
	r := w.NewSession(test, 0)
	defer r.Stop()
	if _, _, err := dpor.CrossCheck(r.Run, 100); err != nil && !errors.Is(err, dpor.ErrTooMany) {
		t.Error(err)
	}
}

// docComments returns the doc comment of each function in a file.
func docComments(t *testing.T, file string) map[string]string {
	f, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]string{}
	for _, d := range f.Decls {
		if d, ok := d.(*ast.FuncDecl); ok {
			all[d.Name.Name] = strings.TrimSpace(d.Doc.Text())
		}
	}
	return all
}
