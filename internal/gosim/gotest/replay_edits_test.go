package gotest

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// This file has the mechanical edits of TestSavedSchedulesSurviveEdits.

// sources are the Go files of a package, by name.
type sources map[string]string

// A harmlessEdit changes the source of testdata/bugs, or how it is built or run, and leaves all its bugs in place.
type harmlessEdit struct {
	name    string
	heldOut bool // it was not run while the matching of anchors was tuned
	apply   func(sources)
	build   []string // flags for the go command
	args    []string // flags for the test binary
	olderGo bool     // build with longtest.OlderGo
}

var harmlessEdits = []harmlessEdit{
	{name: "a log line in every function", apply: addLogLines},
	{name: "a counter in every function", apply: addCounters},
	{name: "moved lines", apply: moveLines},
	{name: "all functions renamed", apply: renameFunctions},
	{name: "variables renamed", apply: renameVariables},
	{name: "one more goroutine", apply: addGoroutine},
	{name: "a map and a random number", apply: addRandomness},
	{name: "-v", args: []string{"-test.v"}},
	{name: "-cover", build: []string{"-cover", "-covermode=atomic"}},
	{name: "an older Go", olderGo: true},
	{name: "wrapped in a subtest", heldOut: true, apply: wrapInSubtest},
	{name: "a ticking goroutine", heldOut: true, apply: addTickingGoroutine},
	{name: "locking moved to a helper", heldOut: true, apply: extractLocking},
	severalEdits,
}

var severalEdits = harmlessEdit{name: "five edits at once", heldOut: true, args: []string{"-test.v"},
	apply: func(s sources) { addGoroutine(s); addLogLines(s); addCounters(s); moveLines(s) }}

var (
	fixComment = regexp.MustCompile(`(?m)^(.*?)\s*// fix: (drop|use|add) ?(.*)\n`)
	bugFunc    = regexp.MustCompile(`(?m)^func (check|bubble)(\w+)\(t \*testing\.T\)`)
)

// readBugs returns the files of testdata/bugs, with or without their fixes, and a file with a test for each bug.
func readBugs(t *testing.T, fixed bool) sources {
	t.Helper()
	names, _ := filepath.Glob("testdata/bugs/*.go")
	s := sources{}
	tests := "package bugs\n\nimport (\n\t\"testing\"\n\t\"testing/synctest\"\n)\n\nvar _ = synctest.Test\n"
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		var b strings.Builder
		for line := range strings.Lines(string(text)) {
			switch m := fixComment.FindStringSubmatch(line); {
			case m == nil:
				b.WriteString(line)
			case fixed && m[2] != "drop":
				b.WriteString(m[3] + "\n")
			case !fixed && m[2] != "add":
				b.WriteString(m[1] + "\n")
			}
		}
		s[filepath.Base(name)] = b.String()
		for _, m := range bugFunc.FindAllStringSubmatch(string(text), -1) {
			call := map[string]string{"check": "check%s(t)", "bubble": "synctest.Test(t, bubble%s)"}[m[1]]
			tests += fmt.Sprintf("\nfunc Test%s(t *testing.T) {\n\t"+call+"\n}\n", m[2], m[2])
		}
	}
	s["bugs_test.go"] = tests
	return s
}

// write replaces the Go files in the working directory.
func (s sources) write(t *testing.T) {
	t.Helper()
	old, _ := filepath.Glob("*.go")
	for _, name := range old {
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
	for name, text := range s {
		formatted, err := format.Source([]byte(text))
		if err == nil {
			err = os.WriteFile(name, formatted, 0o666)
		}
		if err != nil {
			t.Fatal(name, err)
		}
	}
}

func parseSource(text string) *ast.File {
	file, err := parser.ParseFile(token.NewFileSet(), "", text, 0)
	if err != nil {
		panic(err)
	}
	return file
}

func (s sources) replaceAll(pattern, replacement string) {
	for name, text := range s {
		s[name] = regexp.MustCompile(pattern).ReplaceAllString(text, replacement)
	}
}

// beginEveryFunction inserts a statement at the start of all functions and function literals. One that stood on a
// single line then takes several.
func (s sources) beginEveryFunction(statement string) {
	for name, text := range s {
		if strings.HasPrefix(name, "added_") {
			continue
		}
		var starts []int
		for node := range ast.Preorder(parseSource(text)) {
			// The first position of a file is 1, so the position of a brace is the offset after it.
			switch f := node.(type) {
			case *ast.FuncDecl:
				starts = append(starts, int(f.Body.Lbrace))
			case *ast.FuncLit:
				starts = append(starts, int(f.Body.Lbrace))
			}
		}
		slices.SortFunc(starts, func(a, b int) int { return cmp.Compare(b, a) })
		for _, at := range starts {
			text = text[:at] + "\n" + statement + "\n" + text[at:]
		}
		s[name] = text
	}
}

// beginEveryBug inserts statements at the start of the functions that the tests call.
func (s sources) beginEveryBug(statements string) {
	s.replaceAll(bugFunc.String()+` \{`, "$0\n"+statements)
}

func addLogLines(s sources) {
	s.beginEveryFunction(`logger.Println("entering a function")`)
	s["added_log.go"] = `package bugs; import ("log"; "os"); var logger = log.New(os.Stderr, "", log.LstdFlags)`
}

func addCounters(s sources) {
	s.beginEveryFunction("calls.Add(1)")
	s["added_counter.go"] = `package bugs; import "sync/atomic"; var calls atomic.Int64`
}

// moveLines reverses the order of the declarations in each file, spreads their lines, and renames the file.
func moveLines(s sources) {
	for _, name := range slices.Collect(maps.Keys(s)) {
		text := s[name]
		var imports, others string
		for _, decl := range parseSource(text).Decls {
			code := text[decl.Pos()-1:decl.End()-1] + "\n\n"
			if strings.HasPrefix(code, "import") {
				imports += code
			} else {
				others = strings.ReplaceAll(code, "{\n", "{\n// A comment.\n") + others
			}
		}
		delete(s, name)
		s["moved_"+name] = "package bugs\n\n" + imports + others
	}
}

func renameFunctions(s sources) {
	var names []string
	for _, text := range s {
		for _, decl := range parseSource(text).Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && !f.Name.IsExported() {
				names = append(names, f.Name.Name)
			}
		}
	}
	s.replaceAll(`\b(`+strings.Join(names, "|")+`)([(),])`, "${1}Renamed$2")
}

func renameVariables(s sources) {
	const names = "mu|wg|c|l|done|total|next|cond|state|stage|top|version|refs|queue|pair|ids|current|index|data|buffer"
	s.replaceAll(`\b(`+names+`)\b`, "${1}2")
}

func addGoroutine(s sources) {
	s.beginEveryBug("warmedUp := make(chan bool)\ngo func() {\nclose(warmedUp)\n}()\n<-warmedUp")
}

func addRandomness(s sources) {
	s.beginEveryBug(`labels = map[string]int{"run": runNumber()}`)
	s["added_random.go"] = `package bugs; import "math/rand"; var labels map[string]int; var runNumber = rand.Int`
}

func wrapInSubtest(s sources) {
	s.replaceAll(`(?m)^\t(check\w+\(t\)|synctest\.Test\(t, \w+\))$`, "t.Run(\"case\", func(t *testing.T) {\n$1\n})")
}

func addTickingGoroutine(s sources) {
	s.beginEveryBug("defer startHeartbeat()()")
	s["added_heartbeat.go"] = `package bugs
		import "time"
		func startHeartbeat() (stop func()) {
			stopped := make(chan bool)
			go func() {
				for range 20 {
					select {
					case <-stopped:
						return
					case <-time.After(time.Millisecond):
					}
				}
			}()
			return func() { close(stopped) }
		}`
}

func extractLocking(s sources) {
	s.replaceAll(`([\w.]+)\.Lock\(\)`, "acquire(&$1)")
	s.replaceAll(`([\w.]+)\.Unlock\(\)`, "relinquish(&$1)")
	s["added_locking.go"] = `package bugs
		import "sync"
		func acquire(l sync.Locker) { l.Lock() }
		func relinquish(l sync.Locker) { l.Unlock() }`
}
