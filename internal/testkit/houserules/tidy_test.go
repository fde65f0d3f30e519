package houserules

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// The house rules as a test. The core (sim, model, checker, scenarios) must be a function of its input, so
// whatever could let the machine in is banned there: clocks, goroutines, map order, floats, hidden state. The
// other rules keep the tree readable and hold for every Go file that is not a test.
//
// An exception is a comment at the end of the line it excuses, with a reason: "//tidy:ok sorted below". The
// exceptions are counted, so that nobody adds one unseen: look at the new one, then change the number.
const exceptions = 37

const (
	functionMax = 70  // lines from func to the closing brace, not counting comments and rows of tables
	columnMax   = 120 // characters of a line; a tab counts as one
)

// allowed lists what each core folder may import besides base: an allow-list, so that the import line
// sim <- model <- checker <- scenarios <- cmd/gyre holds and nothing ambient slips in. The longest folder
// that contains a file counts.
var (
	base = []string{
		"bytes", "cmp", "encoding/binary", "errors", "fmt", "iter", "maps", "math", "math/bits", "slices", "strconv",
		"strings", "unicode", "unicode/utf8",
	}
	allowed = map[string][]string{
		"sim":                      {},
		"internal/harness":         {"gyre/sim", "gyre/internal/harness/..."},
		"internal/zitibase/facts":  {},
		"internal/zitibase/attr":   {"gyre/sim"},
		"internal/zitibase/gossip": {"gyre/sim", "gyre/model/..."},
		"internal/messageclass":    {},
		"model": {"gyre/sim", "gyre/model/...", "gyre/internal/zitibase/facts", "gyre/internal/zitibase/attr",
			"gyre/internal/zitibase/gossip"},
		"model/raftlog": {"gyre/sim", "gyre/model", "gyre/internal/zitibase/attr", "go.etcd.io/raft/v3/...", "google.golang.org/protobuf/proto"},
		"checker": {"gyre/sim", "gyre/internal/harness/...", "gyre/model/...", "gyre/checker/...",
			"gyre/internal/zitibase/ledger", "gyre/internal/zitibase/wanted", "gyre/internal/mermaid", "gyre/internal/usermodel",
			"gyre/internal/zitibase/attr", "gyre/internal/zitibase/gossip", "github.com/anishathalye/porcupine"},

		"scenarios":                  {"gyre/sim", "gyre/internal/harness", "gyre/model", "gyre/internal/zitibase/facts", "gyre/checker/verdict", "gyre/scenarios/...", "embed", "path"},
		"internal/zitibase/ledger":   {"gyre/sim", "gyre/model", "gyre/internal/zitibase/attr"},
		"internal/zitibase/outage":   {"gyre/sim", "gyre/model/...", "gyre/checker/...", "gyre/internal/zitibase/ledger"},
		"internal/zitibase/steering": {"gyre/sim", "gyre/checker"},
		"internal/zitibase/wanted":   {"gyre/sim", "gyre/model"},
		"internal/zitibase/survey":   {"gyre/sim", "gyre/model", "gyre/internal/zitibase/ledger", "gyre/scenarios/plan", "gyre/scenarios/generate"},
		"internal/zitibase/cluster": {"gyre/sim", "gyre/model", "gyre/model/raftlog", "gyre/internal/harness",
			"gyre/internal/zitibase/facts", "gyre/internal/zitibase/attr"},
		"scenarios/plan": {"gyre/sim", "gyre/model", "gyre/internal/zitibase/facts", "gyre/checker/...", "gyre/internal/harness", "gyre/internal/zitibase/cluster"},
		"scenarios/play": {"gyre/sim", "gyre/model/...", "gyre/checker/...", "gyre/internal/harness", "gyre/internal/zitibase/cluster", "gyre/scenarios/plan",
			"gyre/internal/zitibase/ledger", "gyre/internal/zitibase/outage", "gyre/internal/zitibase/steering", "gyre/internal/messageclass",
			"gyre/internal/zitibase/facts"},
		"scenarios/generate": {"gyre/sim", "gyre/model", "gyre/checker/...", "gyre/internal/harness",
			"gyre/internal/zitibase/cluster", "gyre/internal/zitibase/steps", "gyre/scenarios/plan"},
		"scenarios/shrink": {"gyre/sim", "gyre/checker", "gyre/checker/verdict", "gyre/model", "gyre/internal/harness", "gyre/scenarios/plan", "gyre/scenarios/play",
			"gyre/internal/zitibase/steering"},
		"scenarios/corpusfile": {"gyre/model", "gyre/checker/...", "gyre/scenarios/plan", "gyre/scenarios/play",
			"gyre/internal/wrap", "gyre/internal/zitibase/facts"},
	}
)

// banned names functions that no core code calls, should their package ever get an exception.
var banned = map[string]string{
	"time.Now": "reads the clock", "time.Since": "reads the clock", "time.Until": "reads the clock",
	"time.Sleep": "waits for the clock", "time.After": "waits for the clock", "time.Tick": "waits for the clock",
	"time.NewTimer": "waits for the clock", "time.NewTicker": "waits for the clock",
	"time.AfterFunc": "waits for the clock",
	"fmt.Print":      "prints; return text instead", "fmt.Printf": "prints; return text instead",
	"fmt.Println": "prints; return text instead",
	"maps.Keys":   "has a random order; wrap it in slices.Sorted",
	"maps.Values": "has a random order; wrap it in slices.Sorted",
	"maps.All":    "has a random order; go through slices.Sorted(maps.Keys(m))",
}

// roots begin the absolute paths of somebody's machine. They are put together so that they do not match themselves.
var roots = []string{"/ho" + "me/", "/ro" + "ot/", "/wo" + "rk/", "/Us" + "ers/", "/var/fol" + "ders/"}

// machine matches such paths.
var machine = regexp.MustCompile(`(^|[\s"'` + "`" + `(=:,])(` + strings.Join(roots, "|") + `)\w`)

// TestTidy checks the tree.
func TestTidy(t *testing.T) {
	files := goFiles(t)
	h := newRuleChecker(t)
	h.strict = true
	for _, dir := range slices.Sorted(maps.Keys(files)) {
		h.check(dir, files[dir])
	}
	for _, name := range textFiles(t) {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		h.checkPaths(name, string(text))
	}
	h.reportUnusedExceptions()
	for _, f := range h.findings {
		t.Error(f)
	}
	excused := h.listExceptions()
	t.Logf("%d exceptions to the rules:\n%s", len(excused), strings.Join(excused, "\n"))
	if len(excused) != exceptions {
		t.Errorf("%d exceptions (//tidy:ok), the golden number is %d: look at what changed (run this test with -v), "+
			"then set it in tidy_test.go", len(excused), exceptions)
	}
}

// TestTidyRules has a bad line for each rule, and what the rule says about it. A green TestTidy means nothing
// if the rules could not turn red.
func TestTidyRules(t *testing.T) {
	imports := func(p string) string { return "import _ " + strconv.Quote(p) }
	for _, c := range []struct{ rule, dir, code, want string }{
		{"time is ambient", "sim", imports("time"), `sim must not import "time"`},
		{"random is ambient", "model", imports("math/rand/v2"), `model must not import "math/rand/v2"`},
		{"sync is scheduling", "checker", imports("sync"), `checker must not import "sync"`},
		{"import line", "sim", imports("gyre/model"), `sim must not import "gyre/model"`},
		{"import line", "model/hosting", imports("gyre/checker"), `model must not import "gyre/checker"`},
		{"raft stays inside", "model/router", imports("go.etcd.io/raft/v3"), `model must not import "go.etcd.io/raft/v3"`},
		{"map order", "sim", "func f(m map[int]int) {\n\tfor range m {\n\t}\n}", "ranges over a map"},
		{"map order", "sim", "type s map[int]int\nfunc f(m s) {\n\tfor k := range m {\n\t\t_ = k\n\t}\n}", "ranges over a map"},
		{"map order", "sim", "import \"maps\"\nfunc f(m map[int]int) any { return maps.Keys(m) }", "maps.Keys has a random order"},
		{"goroutine", "model", "func f() { go f() }", "starts a goroutine"},
		{"channel", "model", "func f(c chan int) {}", "has a channel"},
		{"select", "model", "func f() { select {} }", "selects"},
		{"recover", "model", "func f() { defer func() { _ = recover() }() }", "recovers"},
		{"float", "checker", "func f(a, b int) bool { return float64(a) > 1.5 }", "is a float"},
		{"float", "checker", "type f struct{ x float32 }", "is a float"},
		{"hidden state", "model", "var seen int", "package variable seen"},
		{"init", "model", "func init() {}", "init runs by itself"},
		{"clock", "sim", "import \"time\" //tidy:ok to show the next rule\nvar _ = time.Now()", "time.Now reads the clock"},
		{"print", "sim", "import \"fmt\"\nfunc f() { fmt.Println(1) }", "fmt.Println prints"},
		{"builtin print", "sim", "func f() { println(1) }", "println prints"},
		{"address", "sim", "import \"fmt\"\nfunc f() string { return fmt.Sprintf(\"%p\", f) }", "%p shows an address"},
		{"address", "sim", "import \"fmt\"\ntype s struct{}\nfunc f(x *s) string { return fmt.Sprint(x) }", "formats a pointer"},
		{"long function", "cmd/gyre", "func f() {" + strings.Repeat("\n", functionMax) + "}", "function f has 71 lines"},
		{"fine: long table", "cmd/gyre", "func f() []int {\nreturn []int{\n" + strings.Repeat("1,\n", 350) + "}\n}", ""},
		{"fine: comments do not count", "cmd/gyre", "func f() {\n" + strings.Repeat("// A comment.\n", 350) + "}", ""},
		{"call in if", "cmd/gyre", "func f(ok bool) {\nif f(true); ok {\n}\n}", "side effect in the header"},
		{"assignment in else if", "cmd/gyre", "func f(n int) {\nif n < 0 {\n} else if n++; n > 1 {\n}\n}", "side effect in the header"},
		{"assignment in switch", "cmd/gyre", "func f(n int) {\nswitch n = 1; n {\n}\n}", "side effect in the header"},
		{"fine: declaration in if", "cmd/gyre", "func f() error {\nif err := f(); err != nil {\n}\n}", ""},
		{"fine: error in if", "cmd/gyre", "func f() (err error) {\nif err = f(); err != nil {\n}\n}", ""},
		{"optional method", "cmd/gyre", "func f(v any) { _, _ = v.(interface{ Len() int }) }", "asserts an unnamed interface"},
		{"optional method in a switch", "cmd/gyre", "func f(v any) {\nswitch v.(type) {\ncase int, interface{ Len() int }:\n}\n}", "asserts an unnamed interface"},
		{"fine: named interface", "cmd/gyre", "func f(v any) {\nswitch v.(type) {\ncase error:\n_ = v.(error)\n}\n}", ""},
		{"exit in a library", "internal/cli", "import \"os\"\nfunc f() { os.Exit(1) }", "only cmd/gyre chooses exit codes"},
		{"fine: exit in the command", "cmd/gyre", "import \"os\"\nfunc f() { os.Exit(1) }", ""},
		{"long line", "cmd/gyre", "// " + strings.Repeat("x", columnMax), "line has 123 characters"},
		{"reason", "sim", "var table = 1 //tidy:ok", "tidy:ok needs a reason"},
		{"stale exception", "sim", "const one = 1 //tidy:ok constant", "excuses nothing"},
		{"path", "README.md", "see /ho" + "me/me/gyre", "speaks of a path of one machine"},
		{"fine: sorted", "sim", "import (\n\t\"maps\"\n\t\"slices\"\n)\nfunc f(m map[int]int) []int { return slices.Sorted(maps.Keys(m)) }", ""},
		{"fine: excused", "sim", "func f(m map[int]int) {\n\tfor range m { //tidy:ok counted only\n\t}\n}", ""},
		{"fine: assertion of a type", "sim", "type t int\nfunc (t) String() string { return \"\" }\nvar _ interface{ String() string } = t(0)", ""},
		{"fine: goroutine in a command", "cmd/gyre", "func f() { go f() }", ""},
	} {
		t.Run(c.rule, func(t *testing.T) {
			h := newRuleChecker(t)
			if c.rule == "path" {
				h.checkPaths(c.dir, c.code)
			} else {
				h.check(c.dir, map[string]string{c.dir + "/bad.go": "package bad\n" + c.code})
				h.reportUnusedExceptions()
			}
			if c.want == "" {
				if len(h.findings) > 0 {
					t.Fatalf("should be fine, but: %s", strings.Join(h.findings, "\n"))
				}
				return
			}
			if got := strings.Join(h.findings, "\n"); !strings.Contains(got, c.want) {
				t.Fatalf("want a finding with %q, have %q", c.want, got)
			}
		})
	}
}

// goFiles returns the Go files of the tree that are no tests: folder to file to text.
func goFiles(t *testing.T) map[string]map[string]string {
	files := map[string]map[string]string{}
	for _, name := range textFiles(t) {
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		dir := filepath.ToSlash(filepath.Dir(name))
		if files[dir] == nil {
			files[dir] = map[string]string{}
		}
		files[dir][filepath.ToSlash(name)] = string(text)
	}
	for dir := range allowed {
		if len(files[dir]) == 0 {
			t.Errorf("no Go files in %s: the rules would pass by looking at nothing", dir)
		}
	}
	return files
}

// repository is the root of the tree.
var repository, _ = filepath.Abs("../../..")

// textFiles changes to the root of the tree and returns its files, in order, without what git and the tools keep for
// themselves. TestMain must not change the directory instead: go test would not notice, and would cache a result
// although the files have changed.
func textFiles(t *testing.T) []string {
	t.Chdir(repository)
	var names []string
	err := filepath.WalkDir(".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && (d.Name() == ".git" || d.Name() == "bin") {
			return filepath.SkipDir
		}
		if d.Type().IsRegular() && d.Name() != ".git" { // in a worktree it is a file, and has a path
			names = append(names, name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}
