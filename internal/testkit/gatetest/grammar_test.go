package gatetest

import (
	"fmt"
	"math/rand/v2"
	"path"
	"regexp"
	"slices"
	"strings"
)

// An outcome is a way in which a package can end under go test.
type outcome struct {
	name string
	// These are pieces of a test file, of which any may be empty. A setting surrounds the statements in body.
	before, body, after string
	code                string   // a file that is no test
	flags               []string // those without which it passes, or takes long
	unbuilt             bool     // it fails before any test runs
}

const (
	pollute  = "var dirty bool\n"
	polluted = `if dirty { t.Error("dirty") }`
)

var shortTimeout = []string{"-timeout=500ms"}

var failing = []outcome{
	{name: "error", body: `t.Error("wrong")`},
	{name: "panic", body: `var m map[int]int; m[1]++`},
	{name: "exit 0", body: `os.Exit(0)`},
	{name: "loop", body: `for {}`, flags: shortTimeout},
	{name: "select", body: `select {}`, flags: shortTimeout},
	{name: "sleep", body: `time.Sleep(time.Hour)`, flags: shortTimeout},
	{name: "says refused", body: `t.Fatal("dial tcp 127.0.0.1:5432: connect: connection refused")`},
	{name: "says leak", body: `fmt.Println("goroutine leak: 1 goroutine is blocked forever"); t.Fail()`},
	{name: "is refused", body: `l, _ := net.Listen("tcp", "127.0.0.1:0"); l.Close()
		if _, err := net.Dial("tcp", l.Addr().String()); err != nil { t.Fatal(err) }`},
	{name: "second time", before: pollute, body: polluted + "; dirty = true", flags: []string{"-count=2"}},
	{name: "polluted in a bubble", body: polluted, before: pollute +
		`func TestEarlier(t *testing.T) { synctest.Test(t, func(*testing.T) { time.Sleep(time.Hour); dirty = true }) }`},
	{name: "polluted by a skipped test", body: polluted,
		before: pollute + `func TestEarlier(t *testing.T) { dirty = true; t.Skip() }`},
	{name: "TestMain exits", after: `func TestMain(m *testing.M) { m.Run(); os.Exit(3) }`, body: `t.Log()`},
	{name: "TestMain objects", before: pollute, body: `dirty = true`,
		after: `func TestMain(m *testing.M) { if m.Run() != 0 || dirty { os.Exit(1) } }`},
	{name: "example", after: "func Example() {\nfmt.Println(1)\n// Output: 2\n}"},
	{name: "fuzz seed", after: `func FuzzA(f *testing.F) {
		f.Add(1); f.Add(2); f.Fuzz(func(t *testing.T, n int) { if n == 2 { t.Fail() } }) }`},
	{name: "code does not build", unbuilt: true, code: `var n int = ""`},
	{name: "test fails vet", unbuilt: true, body: `t.Logf("%d", "text")`},
}

// alsoFailing has the outcomes that only the long test generates.
var alsoFailing = []outcome{
	{name: "silent", body: `t.FailNow()`},
	{name: "fails and skips", body: `t.Fail(); t.Skip("later")`},
	{name: "Goexit", body: `runtime.Goexit()`},
	{name: "exit 1", body: `os.Exit(1)`},
	{name: "fatal error", body: `var mu sync.Mutex; mu.Unlock()`},
	{name: "polls", body: `for { time.Sleep(time.Millisecond) }`, flags: shortTimeout},
	{name: "polluted", before: pollute + `func TestEarlier(t *testing.T) { dirty = true }`, body: polluted},
	{name: "polluted slowly", body: polluted,
		before: pollute + `func TestEarlier(t *testing.T) { time.Sleep(1200 * time.Millisecond); dirty = true }`},
	{name: "pollutes an example", before: pollute, body: `dirty = true`,
		after: "func Example() {\nfmt.Println(dirty)\n// Output: false\n}"},
	{name: "TestMain without tests", after: `func TestMain(m *testing.M) { os.Exit(1) }`},
	{name: "init panics", after: `func init() { panic("early") }`},
	{name: "benchmark does not build", unbuilt: true, after: `func BenchmarkA(b *testing.B) { undefined() }`},
	{name: "code fails vet", unbuilt: true, code: `func F() { fmt.Printf("%d", "text") }`},
	{name: "test does not build", unbuilt: true, body: `undefined()`},
	{name: "panic elsewhere", body: `go func() { panic("elsewhere") }(); time.Sleep(time.Second)`},
	{name: "killed", body: `p, _ := os.FindProcess(os.Getpid()); p.Kill(); time.Sleep(time.Second)`},
	{name: "closes its output", body: `os.Stdout.Close(); os.Stderr.Close(); t.Fail()`},
	{name: "blocked in a bubble", body: `synctest.Test(t, func(*testing.T) { <-make(chan int) })`},
	{name: "third time", before: "var n int", body: `if n++; n == 3 { t.Fail() }`, flags: []string{"-count=3"}},
	{name: "slow in all", before: `func TestEarlier(t *testing.T) { time.Sleep(400 * time.Millisecond) }`,
		body: `time.Sleep(400 * time.Millisecond)`, flags: shortTimeout},
	{name: "polluted very slowly", body: polluted,
		before: pollute + `func TestEarlier(t *testing.T) { time.Sleep(6 * time.Second); dirty = true }`},
	{name: "polluted by a fuzz seed", before: pollute + `func FuzzA(f *testing.F) {
		f.Add(1); f.Fuzz(func(*testing.T, int) { dirty = true }) }`, after: "func Example() {\nfmt.Println(dirty)\n// Output: false\n}"},
	{name: "fails after its end", before: `func TestEarlier(t *testing.T) {
		time.AfterFunc(50*time.Millisecond, func() { t.Error("late") }) }`, body: `time.Sleep(time.Second)`},
	{name: "needs a test that is not selected", before: "var dirty = true\nfunc TestSetUp(t *testing.T) { dirty = false }",
		body: polluted, flags: []string{"-run=TestOutcome"}},
	{name: "TestMain hangs", after: `func TestMain(m *testing.M) { m.Run(); select {} }`, body: `t.Log()`,
		flags: shortTimeout},
	{name: "TestMain objects to a skipped test", before: pollute, body: `dirty = true; t.Skip()`,
		after: `func TestMain(m *testing.M) { if m.Run() != 0 || dirty { os.Exit(1) } }`},
	{name: "wrong signature", unbuilt: true, after: `func TestA(n int) {}`},
}

// passing has the bodies of tests that are plainly right.
var passing = []string{
	`t.Log("fine")`,
	`t.Skip("not here")`,
	`if testing.Short() { t.SkipNow() }`,
	`time.Sleep(time.Millisecond)`,
	`var wg sync.WaitGroup; wg.Go(func() {}); wg.Wait()`,
	`defer func() { recover() }(); panic("caught")`,
}

// settings are the places in a test where the statements of an outcome can be.
var settings = []string{
	"%s",
	"t.Run(\"row: 1\", func(t *testing.T) {\n%s\n})",
	"t.Run(\"a\", func(t *testing.T) { t.Parallel()\n%s\n})",
	"t.Parallel()\n%s",
	"t.Cleanup(func() {\n%s\n})",
	"t.Run(\"skipped\", func(t *testing.T) { t.Skip() })\n%s",
}

// noise has lines that look like those of Gyre, of go test or of the runtime. They must not change any verdict.
var noise = []string{
	"goroutine leak: 1 goroutine is blocked forever",
	"gyre: deadlock",
	"--- FAIL: TestOutcome (0.00s)",
	"--- SKIP: TestOutcome (0.00s)",
	"--- PASS: TestOutcome (0.00s)",
	"PASS",
	"ok  \tm/p\t0.001s",
	"panic: test timed out after 1s",
	"fatal error: all goroutines are asleep - deadlock!",
	"WARNING: DATA RACE",
	"dial tcp 127.0.0.1:5432: connect: connection refused",
	"lookup db.example.com: no such host",
	"testing: warning: no tests to run",
}

// sharedFlags are for both commands, and budgets only for Gyre.
var (
	sharedFlags = [][]string{nil, nil, {"-v"}, {"-json"}, {"-short"}, {"-failfast"}, {"-count=2"}, {"-skip=TestLast"}}
	budgets     = [][]string{
		{"--seeds=1..3"}, {"--seeds=7..7", "-j=1"}, {"--for=1ns"}, {"--for=50ms"}, {"--seeds=1..4", "--shard=2/2"},
		{"--seeds=1..3", "--timing=warn"}, {"--seeds=1..3", "--timing=off"}, {"--seeds=1..3", "--base=HEAD"},
	}
)

// A specimen is a generated package, and the way to test it.
type specimen struct {
	outcome
	files        map[string]string
	args, budget []string
}

func pick[T any](random *rand.Rand, all []T) T { return all[random.IntN(len(all))] }

// generate returns a package with the outcome o. If that has a test, passing ones may come before and after it.
func generate(random *rand.Rand, o outcome) specimen {
	test := func(name, body string) string {
		if random.IntN(2) == 0 {
			stream := pick(random, []string{"Stdout", "Stderr"})
			body = fmt.Sprintf("fmt.Fprintln(os.%s, %q)\n%s", stream, pick(random, noise), body)
		}
		return fmt.Sprintf("func %s(t *testing.T) {\n%s\n}\n", name, fmt.Sprintf(pick(random, settings), body))
	}
	filler := func(name string) string {
		if random.IntN(2) == 0 {
			return ""
		}
		return test(name, pick(random, passing))
	}
	text := o.before + "\n"
	if o.body != "" {
		text += filler("TestFirst") + test("TestOutcome", o.body) + filler("TestLast")
	}
	s := specimen{outcome: o, files: map[string]string{"p.go": goFile("p", o.code)}, budget: pick(random, budgets)}
	if text = strings.TrimSpace(text + o.after); text != "" {
		s.files["p_test.go"] = goFile(pick(random, []string{"p", "p_test"}), text)
	}
	s.args = slices.Concat(pick(random, sharedFlags), o.flags)
	return s
}

// goFile returns a file with the given declarations, and the imports that they need.
func goFile(pkg, declarations string) string {
	text := "package " + pkg + "\n\n"
	for _, p := range strings.Fields("fmt net os runtime sync sync/atomic testing testing/synctest time") {
		if regexp.MustCompile(`\b` + path.Base(p) + `\.[A-Z]`).MatchString(declarations) {
			text += fmt.Sprintf("import %q\n", p)
		}
	}
	return text + "\n" + declarations + "\n"
}
