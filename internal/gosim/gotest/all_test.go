package gotest

import (
	"errors"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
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
	programs = flag.Int("gyre.programs", 20, "how many programs TestEvery draws")
	everyOf  = flag.String("gyre.every", "", "folder of the module that TestEveryOf plays")
)

// prepared builds the tests of a copy of a module.
func prepared(t *testing.T, folder string) (*search, *player) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(folder)); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	t.Setenv("TMPDIR", t.TempDir())
	s := &search{Config: &Config{Patterns: []string{"./..."}, Run: "^Test", Skip: "Stress"}}
	if err := s.prepare(t.Context(), t.TempDir()); err != nil || len(s.Broken) > 0 {
		t.Fatal(err, s.Broken)
	}
	board, err := overlay.NewBoard()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { board.Close() })
	return s, &player{board: board, timeout: time.Minute, repeat: 1, runs: &s.runs}
}

// within returns a function that reports whether the player has had so many more runs.
func (p *player) within(runs uint64) func() bool {
	end := p.runs.Load() + runs
	return func() bool { return p.runs.Load() > end }
}

// TestEvery plays all orders of tests, and compares what comes of it with what stands above them. Both ways of playing
// them see the same differences.
func TestEvery(t *testing.T) {
	longtest.Only(t, "it compiles the standard library")
	s, p := prepared(t, "testdata/every")
	want := map[string]string{}
	for _, file := range s.tests[0].Package.files {
		maps.Copy(want, comments(t, file))
	}
	for _, test := range s.tests {
		e, failed := p.every(test.Test, p.within(2500))
		got := regexp.MustCompile(`\.go:\d+`).ReplaceAllString(e.String(), ".go")
		if failed != nil {
			got = "fails"
		}
		if w := want[test.Name]; !strings.HasPrefix(got, w) && !strings.HasPrefix(w, got+":") {
			t.Errorf("%s: %s\nwant: %s", test.Name, got, w)
		}
		if e.Mark() == "ok" {
			r := p.rounds(test.Test, e.Lasts, 0)
			if _, _, err := dpor.CrossCheck(r.play, 1000); err != nil {
				t.Errorf("%s: %v", test.Name, err)
			}
			r.end()
		}
		if test.Name == "TestDrawn" {
			drawn(t, *p, test.Test)
		}
	}
	var found *Failure
	_, err := Run(t.Context(), &Config{Patterns: []string{"."}, Run: "TestLen", All: true, First: 1, Count: 1, Workers: 1,
		Timeout: time.Minute, Shrink: time.Minute, Found: func(f *Failure) { found = f }})
	if err != nil || found == nil || !found.OfAll() || !found.New || len(found.Turns()) == 0 {
		t.Fatalf("a failure is not explained and kept: %v, %+v", err, found)
	}
}

// drawn plays programs that are drawn at random. Whatever their goroutines see in a random order, they have seen in one
// of the orders of the search. Unlike dpor.Compare, this does not believe what a run says it has touched.
func drawn(t *testing.T, p player, test Test) {
	const walks = 200
	compared, draw := 0, rand.New(rand.NewPCG(1, 1))
	for n := range *programs {
		p.args = []string{fmt.Sprint("-program=", n)}
		r, seen := p.rounds(test, false, 0), map[int32]bool{}
		found, err := dpor.Search(func(order []dpor.Switch) (*dpor.Run, error) {
			run, err := r.play(order)
			seen[outcomeOf(run)] = true
			return run, err
		}, p.within(500))
		if err != nil || found.Failing != nil || found.Gaps != (dpor.Gaps{}) {
			t.Errorf("program %d: %v, %+v", n, err, found)
		}
		var order []dpor.Switch
		for i, from := 0, 0; found.Complete && i < walks; i++ {
			run, err := r.play(order)
			if err != nil || !seen[outcomeOf(run)] {
				t.Errorf("program %d: order %v ends as none of %d has: %v", n, order, found.Runs, err)
				break
			}
			order, from = longer(order, run, from+draw.IntN(4), draw)
		}
		r.end()
		if found.Complete {
			compared++
		}
	}
	t.Log(compared, "programs were small enough")
	if compared < *programs/2 {
		t.Fail()
	}
}

// longer adds a switch at a point of a run, or a later one, and returns the point after it. At the end it starts anew.
func longer(order []dpor.Switch, run *dpor.Run, from int, draw *rand.Rand) ([]dpor.Switch, int) {
	for i := from; i < len(run.Points); i++ {
		if p := run.Points[i]; len(p.Choices) > 1 {
			return append(order, dpor.Switch{Goroutine: p.Goroutine, Operation: p.Operation,
				Next: p.Choices[1+draw.IntN(len(p.Choices)-1)], Case: p.Kind == dpor.SelectPoint}), i + 1
		}
	}
	return nil, 0
}

// outcomeOf returns what TestDrawn has added to its last WaitGroup.
func outcomeOf(run *dpor.Run) (outcome int32) {
	for i := 0; run != nil && i < len(run.Points); i++ {
		for _, touch := range run.Points[i].Touches {
			if touch.How == dpor.Adds {
				outcome = touch.N
			}
		}
	}
	return outcome
}

// TestEveryOf says what comes of the tests of any module in a second of processor time each, and compares both ways of
// playing their orders. A run that panics ends before the other goroutines have shown what they touch, so such tests
// are not compared.
func TestEveryOf(t *testing.T) {
	if *everyOf == "" {
		t.Skip("-gyre.every names a folder")
	}
	s, p := prepared(t, *everyOf)
	used := func() time.Duration {
		var u syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
		return time.Duration(u.Utime.Nano()+u.Stime.Nano()) + children()
	}
	counts := map[string]int{}
	for _, test := range s.tests {
		p.until = time.Now().Add(time.Minute)
		end := used() + time.Second
		e, failed := p.every(test.Test, func() bool { return used() > end })
		mark, text := e.Mark(), e.String()
		if failed != nil {
			mark, text = "FAIL", failed.outcome.symptom()
		} else if mark == "ok" && used() > end {
			mark = "ok, later"
		}
		counts[mark]++
		t.Log(mark, test.Name, text)
		if e.But != "" || mark == "ok?" || strings.HasPrefix(text, "panic") {
			continue
		}
		r := p.rounds(test.Test, e.Lasts || failed != nil, 0)
		differ, whole, err := dpor.CrossCheck(func(order []dpor.Switch) (*dpor.Run, error) {
			run, err := r.play(order)
			if r.partial { // also if it has failed
				err = errLong
			}
			return run, err
		}, 200)
		r.end()
		if errors.Is(err, dpor.ErrMissed) {
			t.Errorf("%s: %v", test.Name, err)
		} else if t.Log("  ", differ, "differ", err); err == nil {
			counts[map[bool]string{true: "the same orders", false: "none lost so far"}[whole]]++
		}
	}
	t.Log(len(s.tests), "tests:", counts)
}

// comments returns what stands above the functions of a file.
func comments(t *testing.T, file string) map[string]string {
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
