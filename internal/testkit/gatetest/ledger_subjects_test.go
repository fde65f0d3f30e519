package gatetest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"gyre/internal/testkit/longtest"
)

// The projects in this file get their bugs from a data file or a flag, so that no step needs a build.

// A workspace is what they have in common: a directory that moves, and a list of bugs that does not.
type workspace struct {
	root         string
	bugs         []bug
	edits, moves int
}

func (w *workspace) dir() string      { return filepath.Join(w.root, fmt.Sprint("place", w.moves)) }
func (w *workspace) bugsFile() string { return filepath.Join(w.root, "bugs") }

func (w *workspace) plant(bugs []bug) {
	w.bugs = bugs
	check(os.MkdirAll(w.dir(), 0o777))
	check(os.WriteFile(w.bugsFile(), fmt.Appendf(nil, "%v %d", bugs, w.edits), 0o666))
}

func (w *workspace) edit() {
	w.edits++
	w.plant(w.bugs)
}

func (w *workspace) move() {
	old := w.dir()
	w.moves++
	check(os.Rename(old, w.dir()))
}

// bugFlag returns the flag that plants the last of the bugs, for a subject that can have only one.
func (w *workspace) bugFlag() string {
	if len(w.bugs) == 0 {
		return ""
	}
	return "--bug=" + w.bugs[len(w.bugs)-1].name
}

func (w *workspace) glob(pattern string) []string {
	return must(filepath.Glob(filepath.Join(w.dir(), pattern)))
}

func TestLedgerOfSimtest(t *testing.T) {
	longtest.BeforeMerge(t, "it runs dozens of campaigns")
	checkLibrary(t, &subject{
		bugs: []bug{
			{"TestShop", "lost"}, {"TestShop", "other message"}, {"TestShop", "other fault"}, {"TestShop", "second failure"},
			{"TestDepot", "lost"},
		},
		steps: [2]int{30, 60},
	})
}

func TestLedgerOfGyretest(t *testing.T) {
	longtest.BeforeMerge(t, "it runs dozens of campaigns")
	checkLibrary(t, &subject{
		bugs:      []bug{{"TestRegistry", "never hosts"}, {"TestRegistry", "never closes"}},
		exclusive: true,
		steps:     [2]int{5, 20},
	})
}

func checkLibrary(t *testing.T, s *subject) {
	if testing.Short() {
		t.Skip("it builds and runs a test")
	}
	gyre()
	s.newProject = func(dir string) project { return &library{workspace{root: dir}} }
	checkLedger(t, s)
}

// libraryTest returns the test binary of testdata/library. An overlay puts it into the checkout, which may lack it.
var libraryTest = sync.OnceValue(func() string {
	path, overlay := filepath.Join(binaries, "library.test"), filepath.Join(binaries, "overlay.json")
	source := must(filepath.Abs("testdata/library/library_test.go"))
	files := map[string]string{filepath.Join(checkout, "library/library_test.go"): source}
	check(os.WriteFile(overlay, must(json.Marshal(map[string]any{"Replace": files})), 0o666))
	execute(checkout, "go", "test", "-c", "-vet=off", "-overlay", overlay, "-o", path, "./library").mustPass()
	return path
})

// A library is a package whose tests use simtest or gyretest. Its units are tests.
type library struct{ workspace }

func (l *library) run(r request) exit {
	args := []string{libraryTest(), "-bugs=" + l.bugsFile(), "-test.run=" + strings.Join(r.units, "|")}
	whole := []string{"-gyre.seeds=60"}
	if r.units[0] == "TestRegistry" {
		whole = []string{"-gyre.seeds=3"}
	}
	return execute(l.dir(), append(args, r.flags(whole, []string{"-gyre.seeds=1"}, "-gyre.accept=later")...)...)
}

func (l *library) saved(unit string) []string { return l.glob("testdata/simtest/" + unit + "/*") }

func TestLedgerOfPrograms(t *testing.T) {
	longtest.BeforeMerge(t, "it runs dozens of campaigns")
	needSandbox(t)
	checkLedger(t, &subject{
		bugs: []bug{
			{"shop", "forgets"}, {"shop", "invents"}, {"shop", "lost"}, {"shop", "other message"}, {"depot", "forgets"},
		},
		newProject: func(dir string) project { return &cluster{workspace{root: dir}} },
		excuses:    []excuse{byWaiver, byBase},
		steps:      [2]int{6, 20},
	})
}

// bank returns the program in testdata/bank.
var bank = sync.OnceValue(func() string {
	dir := filepath.Join(binaries, "bank")
	source := string(must(os.ReadFile("testdata/bank/main.go")))
	writeFiles(dir, map[string]string{"go.mod": "module bank\n\ngo 1.26\n", "main.go": source})
	execute(dir, gyre(), "build", "-o", "bank", ".").mustPass()
	return filepath.Join(dir, "bank")
})

// A cluster has two scenarios of real programs in one directory.
type cluster struct{ workspace }

func (c *cluster) run(r request) (worst exit) {
	// The base of a change needs its own program and its own bugs.
	writeFiles(c.dir(), map[string]string{"bugs": string(must(os.ReadFile(c.bugsFile()))), ".gitignore": "bank\n"})
	build := "cp " + bank() + " ."
	execute(c.dir(), strings.Fields(build)...).mustPass()
	for _, unit := range r.units {
		writeFiles(c.dir(), map[string]string{unit + ".txt": fmt.Sprintf(`%s
host a,b runs ./bank {dir}/bugs %s {host}
faults crash until 5s
settle 2s
expect linearizable
expect never money is \w+
`, strings.Repeat("# A remark.\n", c.edits), unit)})
		flags := r.flags([]string{"--seeds=1..12"}, []string{"--seeds=1..1"}, "--accept=later")
		if r.base {
			flags = append(flags, "--build="+build)
		}
		if e := execute(c.dir(), append([]string{gyre(), "fuzz", unit + ".txt"}, flags...)...); e.code >= worst.code {
			worst = e
		}
	}
	return worst
}

func (c *cluster) saved(unit string) []string { return c.glob(unit + "-found*.txt") }

func TestLedgerOfOperators(t *testing.T) {
	longtest.Weekly(t, "it runs the control plane of Kubernetes dozens of times")
	needSandbox(t)
	example := t.TempDir()
	check(os.CopyFS(example, os.DirFS(filepath.Join(checkout, "examples/widgets"))))
	writeFiles(example, map[string]string{"cmd/flagfile.go": flagFromFile})
	execute(example, gyre(), "build", "-ldflags=-w", "-o", "manager", "./cmd").mustPass()
	checkLedger(t, &subject{
		bugs:       []bug{{"operator", "timestamp"}, {"operator", "fight"}},
		exclusive:  true,
		newProject: func(dir string) project { return &operator{workspace{root: dir}, example} },
		excuses:    []excuse{byWaiver, byBase},
		steps:      [2]int{3, 4},
	})
}

// flagFromFile makes a program take its only flag from the file that its argument names. The base of a change can then
// have another bug in the same scenario.
const flagFromFile = `package main

import "os"

func init() {
	flag, err := os.ReadFile(os.Args[1])
	if err != nil {
		panic(err)
	}
	os.Args[1] = string(flag)
}
`

// An operator is the example of widgets. Its bugs show without faults, and it runs without any, so that each has one
// cause.
type operator struct {
	workspace
	example string // the directory with its executable and its manifests
}

func (o *operator) run(r request) exit {
	flag, sample := o.bugFlag(), "10s apply "+o.example+"/config/samples/a.yaml"
	if flag == "--bug="+obstacle { // The pods of a second widget are refused, so only the first step has a verdict.
		flag, sample = "", sample+"\n30s apply refused.yaml"
		writeFiles(o.dir(), map[string]string{
			"refused.yaml": `{apiVersion: example.com/v1, kind: Widget, metadata: {name: b}, spec: {replicas: 1, image: " b"}}`,
		})
	}
	writeFiles(o.dir(), map[string]string{"flag": flag, ".gitignore": "manager\n", "operator.txt": fmt.Sprintf(`%s
kubernetes 1.37 with %s/config/crd
operator op runs ./manager {dir}/flag
faults none
%s
`, strings.Repeat("# A remark.\n", o.edits), o.example, sample)})
	build := "cp -u " + o.example + "/manager ."
	execute(o.dir(), strings.Fields(build)...).mustPass()
	flags := r.flags([]string{"--seeds=1..2"}, []string{"--seeds=1..1"}, "--accept=later")
	if r.base {
		flags = append(flags, "--build="+build)
	}
	return execute(o.dir(), append([]string{gyre(), "fuzz", "operator.txt"}, flags...)...)
}

func (o *operator) saved(string) []string { return o.glob("operator-found*.txt") }
