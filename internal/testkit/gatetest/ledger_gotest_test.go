package gatetest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

func TestLedgerOfGoTests(t *testing.T) {
	longtest.BeforeMerge(t, "it builds tests dozens of times")
	needSandbox(t)
	checkLedger(t, &subject{
		bugs: []bug{
			{"shop", "row"}, {"shop", "message"}, {"shop", "other row"}, {"shop", "second failure"}, {"shop", "other test"},
			{"depot", "row"},
		},
		newProject: func(dir string) project { return &goModule{dir: dir} },
		excuses:    []excuse{byWaiver, byBase, byCache},
		steps:      [2]int{3, 20},
	})
}

// A goModule has two packages with the same tests. Each bug is a lost update, which needs a preemption.
type goModule struct {
	dir          string
	bugs         []bug
	edits, moves int
}

const counterTests = `
// twice calls add on two goroutines, and reports whether both calls count.
func twice(add func(*atomic.Int32)) bool {
	var n atomic.Int32
	var wg sync.WaitGroup
	wg.Go(func() { add(&n) })
	wg.Go(func() { add(&n) })
	wg.Wait()
	return n.Load() == 2
}

func expect(t *testing.T, add func(*atomic.Int32), message string) {
	if !twice(add) {
		t.Error(message)
	}
}

type check struct {
	add     func(*atomic.Int32)
	message string
}

func TestRows(t *testing.T) {
	for _, row := range []struct {
		name   string
		checks []check
	}{
		{"first", []check{{row, "an order is lost"}, {message, "a refund is lost"}}},
		{"second", []check{{otherRow, "an order is lost"}}},
	} {
		t.Run(row.name, func(t *testing.T) {
			for _, c := range row.checks {
				expect(t, c.add, c.message)
			}
			if row.name == "first" && !twice(secondFailure) {
				t.Error("the books do not balance")
			}
		})
	}
}

func TestOther(t *testing.T) { expect(t, otherTest, "an order is lost") }
`

const dialsDatabase = `
func dial(t *testing.T) {
	if _, err := net.Dial("tcp", "127.0.0.1:25432"); err != nil {
		t.Fatal(err)
	}
}
`

func (g *goModule) packageDir(unit string) string {
	return filepath.Join(g.dir, strings.Repeat("internal/", g.moves), unit)
}

func (g *goModule) plant(bugs []bug) {
	g.bugs = bugs
	module := "example.com/m"
	if g.moves > 0 {
		module += fmt.Sprint("/v", g.moves+1)
	}
	writeFiles(g.dir, map[string]string{"go.mod": "module " + module + "\n\ngo 1.26\n"})
	for _, unit := range []string{"shop", "depot"} {
		code, tests := "", counterTests
		for _, function := range []string{"row", "message", "other row", "second failure", "other test"} {
			body := "n.Add(1)"
			if slices.Contains(bugs, bug{unit, function}) {
				body = "old := n.Load()\n\tn.Store(old + 1)"
			}
			name := strings.NewReplacer(" r", "R", " f", "F", " t", "T").Replace(function)
			code += fmt.Sprintf("func %s(n *atomic.Int32) {\n\t%s\n}\n\n", name, body)
		}
		if slices.Contains(bugs, bug{unit, obstacle}) {
			tests = strings.NewReplacer("	}\n}\n\nfunc TestOther", "	}\n	dial(t)\n}\n\nfunc TestOther",
				`lost") }`, `lost"); dial(t) }`).Replace(tests) + dialsDatabase
		}
		for i := range g.edits {
			code = fmt.Sprintf("// Unrelated%d is new.\nfunc Unrelated%[1]d() {}\n\n", i) + code
			tests = fmt.Sprintf("func TestUnrelated%d(t *testing.T) { Unrelated%[1]d() }\n", i) + tests
		}
		writeFiles(g.packageDir(unit), map[string]string{"a.go": goFile(unit, code), "a_test.go": goFile(unit, tests)})
	}
}

func (g *goModule) edit() {
	g.edits++
	g.plant(g.bugs)
}

// move moves the packages, and gives the module a new major version.
func (g *goModule) move() {
	shop, depot := g.packageDir("shop"), g.packageDir("depot")
	g.moves++
	check(os.Mkdir(g.packageDir(""), 0o777))
	check(os.Rename(shop, g.packageDir("shop")))
	check(os.Rename(depot, g.packageDir("depot")))
	g.plant(g.bugs)
}

func (g *goModule) run(r request) exit {
	args := r.flags([]string{"--seeds=1..100"}, []string{"--for=1ns"}, "--accept=later")
	for _, unit := range r.units {
		args = append(args, "./"+must(filepath.Rel(g.dir, g.packageDir(unit))))
	}
	return gyreTest(g.dir, args...)
}

func (g *goModule) saved(unit string) []string {
	return must(filepath.Glob(filepath.Join(g.packageDir(unit), "testdata/gyre/Test*/*")))
}
