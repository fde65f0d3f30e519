package gotest

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/longtest"
)

var (
	programs = flag.Int("gyre.programs", 0, "number of random programs (default 4, or 20 with -gyre.long)")
	everyOf  = flag.String("gyre.every", "", "directory of the module that TestEveryOf explores")
)

// buildModule builds the tests of a copy of a module, and returns the search that holds them and a
// worker.
func buildModule(t *testing.T, module string) (*search, *worker) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(module)); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	t.Setenv("TMPDIR", t.TempDir())
	s := &search{Config: &Config{Patterns: []string{"./..."}, Run: "^Test", Skip: "Stress"}}
	if err := s.prepare(t.Context(), t.TempDir()); err != nil || len(s.Broken) > 0 {
		t.Fatal(err, s.Broken)
	}
	board, err := overlay.NewSharedMem()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { board.Close() })
	return s, &worker{board: board, timeout: time.Minute, repeat: 1, runs: &s.runs}
}

// runLimit returns a function that reports whether the worker has used more than that many further runs.
func (w *worker) runLimit(runs uint64) func() bool {
	end := w.runs.Load() + runs
	return func() bool { return w.runs.Load() > end }
}

// TestExhaustiveVerdicts explores the tests in testdata/every and compares each verdict with the comment above the
// test. For each complete search it also cross-checks DPOR against the bounded search.
func TestExhaustiveVerdicts(t *testing.T) {
	endToEnd(t)
	s, w := buildModule(t, "testdata/every")
	for _, test := range s.tests {

		t.Run(test.Name, func(t *testing.T) {
			checkVerdict(t, w, test.Test)
			if test.Name == "TestDrawn" {
				checkRandomPrograms(t, *w, test.Test)
			}
		})
	}
}

// checkVerdict explores a test and compares the verdict with its doc comment. The comment is "fails", "passes" for any
// number of interleavings, or the beginning of the verdict without line numbers. A remark may follow after a colon.
func checkVerdict(t *testing.T, w *worker, test Test) {
	want := ""
	for _, file := range test.Package.testFiles {
		want += docComments(t, file)[test.Name]
	}
	e, failed := w.exploreAll(test, w.runLimit(2500))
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
	if e.Proven() {
		r := w.newScheduleRunner(test, e.Isolated, 0)
		defer r.stopProcess()
		if _, _, err := dpor.CrossCheck(r.run, 1000); err != nil {
			t.Error(err)
		}
	}
}

// checkRandomPrograms explores randomly generated programs, and then checks that random schedules reach no outcome
// that the search missed. Unlike dpor.CrossCheck, this does not trust the accesses that the runtime records.
func checkRandomPrograms(t *testing.T, p worker, test Test) {
	const walks = 200
	compared, rng := 0, rand.New(rand.NewPCG(1, 1))
	count := cmp.Or(*programs, longtest.Or(4, 20))
	for n := range count {
		p.args = []string{fmt.Sprint("-program=", n)}
		r, seen := p.newScheduleRunner(test, false, 0), map[int32]bool{}
		found, err := dpor.Search(func(order []dpor.Switch) (*dpor.Run, error) {
			run, err := r.run(order)
			seen[outcomeOf(run)] = true
			return run, err
		}, p.runLimit(500))
		if err != nil || found.Failing != nil || found.Gaps != (dpor.Gaps{}) {
			t.Errorf("program %d: %v, %+v", n, err, found)
		}
		var order []dpor.Switch
		for i, from := 0, 0; found.Complete && i < walks; i++ {
			run, err := r.run(order)
			if err != nil || !seen[outcomeOf(run)] {
				t.Errorf("program %d: schedule %v has an outcome that %d runs of the search missed: %v", n, order, found.Runs, err)
				break
			}
			order, from = addRandomSwitch(order, run, from+rng.IntN(4), rng)
		}
		r.stopProcess()
		if found.Complete {
			compared++
		}
	}

	if compared < count/2 {
		t.Errorf("only %d of %d programs were small enough", compared, count)
	}
}

// addRandomSwitch extends a schedule by a random switch at the first point from index from on that has a choice,
// and returns the index after that point. If there is no such point, it returns the empty schedule.
func addRandomSwitch(order []dpor.Switch, run *dpor.Run, from int, rng *rand.Rand) ([]dpor.Switch, int) {
	for i := from; i < len(run.Points); i++ {
		if p := run.Points[i]; len(p.Choices) > 1 {
			return append(order, dpor.Switch{Goroutine: p.Goroutine, Operation: p.Operation,
				Next: p.Choices[1+rng.IntN(len(p.Choices)-1)], Case: p.Kind == dpor.SelectPoint}), i + 1
		}
	}
	return nil, 0
}

// outcomeOf returns the outcome of a run of TestDrawn, which reports it as the delta of its last WaitGroup.Add.
func outcomeOf(run *dpor.Run) (outcome int32) {
	for i := 0; run != nil && i < len(run.Points); i++ {
		for _, touch := range run.Points[i].Accesses {
			if touch.Op == dpor.Adds {
				outcome = touch.N
			}
		}
	}
	return outcome
}

// TestEveryOf explores the tests of the module given by -gyre.every for one second of CPU time each, logs the
// verdicts, and cross-checks DPOR against the bounded search. Tests that panic are not cross-checked, because a
// panic ends the run before the other goroutines have made their accesses.
func TestEveryOf(t *testing.T) {
	if *everyOf == "" {
		t.Skip("it needs -gyre.every")
	}
	s, p := buildModule(t, *everyOf)
	used := func() time.Duration {
		var u syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
		return time.Duration(u.Utime.Nano()+u.Stime.Nano()) + childCPUTime()
	}
	counts := map[string]int{}
	for _, test := range s.tests {
		p.deadline = time.Now().Add(time.Minute)
		end := used() + time.Second
		e, failed := p.exploreAll(test.Test, func() bool { return used() > end })
		mark, text := "unsupported", e.String()
		if e.Proven() {
			mark = "ok"
		} else if e.Obstacle == nil {
			mark = "too large"
		}
		if failed != nil {
			mark, text = "FAIL", failed.outcome.symptom
		} else if mark == "ok" && used() > end {
			mark = "ok, later"
		}
		counts[mark]++
		t.Log(mark, test.Name, text)
		if e.Obstacle != nil || mark == "too large" || strings.HasPrefix(text, "panic") {
			continue
		}
		r := p.newScheduleRunner(test.Test, e.Isolated || failed != nil, 0)
		differ, whole, err := dpor.CrossCheck(func(order []dpor.Switch) (*dpor.Run, error) {
			run, err := r.run(order)
			if r.partial { // a failing run is returned even if it is partial
				err = errLogFull
			}
			return run, err
		}, 200)
		r.stopProcess()
		if errors.Is(err, dpor.ErrMissed) {
			t.Errorf("%s: %v", test.Name, err)
		}
		t.Log("  ", differ, "interleavings", err)
		if err == nil {
			counts[map[bool]string{true: "the same interleavings", false: "none missed so far"}[whole]]++
		}
	}
	t.Log(len(s.tests), "tests:", counts)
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
