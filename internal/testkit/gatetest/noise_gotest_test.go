package gatetest

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
)

// goBugs are the bodies of tests, each with what its report says. They are correct unless the constant buggy is set.
var goBugs = map[string]struct{ body, says string }{
	"Update": {"if twice(Withdraw) != 2 {\nt.Error(\"an update is lost\")\n}", "an update is lost"},
	"Pool":   {"if !Keeps() {\nt.Error(\"the value is gone\")\n}", "the value is gone"},
	"Hang":   {"Await()", "deadlock in p.Await"},
	"Leak":   {"Fetch()", "goroutine leak in p.Fetch"},
}

// goNoise has statements that neither cause nor cure a bug. The last two are bugs of their own, which are accepted.
var goNoise = map[string]string{
	"Child":    `exec.Command("true").Run()`,
	"Idle":     "defer StartWorker()()",
	"Sender":   "defer StartSender()()",
	"Logger":   "StartLogger()",
	"OldCheck": "if twice(Deposit) != 2 {\nt.Error(\"an old bug\")\n}",
	"OldHang":  "defer StartWorker()()\nsignal := Signal(0)\n<-signal",
}

const goBugsCode = `
func Deposit(n *atomic.Int32) {
	n.Store(n.Load() + 1)
}

func Withdraw(n *atomic.Int32) {
	if buggy {
		old := n.Load()
		n.Store(old + 1)
		return
	}
	n.Add(1)
}

func Keeps() bool {
	var cache sync.Pool
	cache.Put("value")
	return !buggy || cache.Get() == "value"
}

func capacity() int {
	if buggy {
		return 0
	}
	return 1
}

// Signal loses its signal if the channel has no capacity, and nobody waits yet.
func Signal(capacity int) chan bool {
	c := make(chan bool, capacity)
	go func() {
		select {
		case c <- true:
		default:
		}
	}()
	return c
}

func Await() { <-Signal(capacity()) }

func Fetch() {
	result := make(chan int, capacity())
	go func() { result <- 1 }()
	select {
	case <-result:
	case <-Signal(1):
	}
}

func StartLogger() {
	go func() {
		for range make(chan string) {
		}
	}()
}

func StartSender() (stop func()) {
	results := make(chan int)
	go func() { results <- 1 }()
	return func() { <-results }
}

func StartWorker() (stop func()) {
	cond, stopped := sync.NewCond(new(sync.Mutex)), false
	go func() {
		cond.L.Lock()
		defer cond.L.Unlock()
		for !stopped {
			cond.Wait()
		}
	}()
	return func() {
		cond.L.Lock()
		defer cond.L.Unlock()
		stopped = true
		cond.Signal()
	}
}
`

const goBugsHelper = `
func twice(add func(*atomic.Int32)) int32 {
	var n atomic.Int32
	var wg sync.WaitGroup
	wg.Go(func() { add(&n) })
	wg.Go(func() { add(&n) })
	wg.Wait()
	return n.Load()
}
`

// writeGoBugs writes a module with goBugsCode, after replacing pairs of old and new text in it.
func writeGoBugs(dir, tests string, buggy bool, edits ...string) {
	writeFiles(dir, map[string]string{
		"go.mod":    "module example.com/p\n\ngo 1.26\n",
		"p.go":      goFile("p", fmt.Sprintln("const buggy =", buggy)+strings.NewReplacer(edits...).Replace(goBugsCode)),
		"p_test.go": goFile("p", tests+goBugsHelper),
	})
}

// savedFor returns the text of all files that are saved for a test.
func savedFor(dir, test string) (text string) {
	for _, path := range must(filepath.Glob(filepath.Join(dir, "testdata/gyre", test, "*"))) {
		text += string(must(os.ReadFile(path)))
	}
	return text
}

func (e exit) expect(t *testing.T, code int, says string) {
	t.Helper()
	if e.code != code || !strings.Contains(strings.Join(strings.Fields(e.output), " "), says) {
		t.Fatalf("want exit code %d and %q:\n%s", code, says, e)
	}
}

func TestNoiseChangesNoVerdictOfGoTests(t *testing.T) {
	longtest.AtNight(t, "it searches 24 tests three times")
	needSandbox(t)
	need.Programs(t, "true")
	dir, tests := t.TempDir(), "import \"os/exec\"\n"
	for _, bug := range slices.Sorted(maps.Keys(goBugs)) {
		for _, noise := range slices.Sorted(maps.Keys(goNoise)) {
			tests += fmt.Sprintf("func Test%s%s(t *testing.T) {\n%s\n%s\n}\n", bug, noise, goNoise[noise], goBugs[bug].body)
		}
	}
	writeGoBugs(dir, tests, false)
	gyreTest(dir, "--seeds=1..50", "--accept=later", "-run=Old").expect(t, 0, "8 with excused findings")
	writeGoBugs(dir, tests, false, "func Deposit", "func Unrelated() {}\n\nfunc Deposit")
	gyreTest(dir, "--seeds=1001..1050").expect(t, 0, "8 with excused findings")

	writeGoBugs(dir, tests, true)
	gyreTest(dir, "--seeds=1..70").expect(t, 1, "24 failed")
	for name, bug := range goBugs {
		for noise := range goNoise {
			if saved := savedFor(dir, "Test"+name+noise); !regexp.MustCompile("cause: .*" + bug.says).MatchString(saved) {
				t.Errorf("with the noise %s, no file has the cause %q:\n%s", noise, bug.says, saved)
			}
		}
	}
}

func TestNoiseChangesNoVerdictOfTheExample(t *testing.T) {
	longtest.AtNight(t, "it searches six tests three times")
	needSandbox(t)
	need.Programs(t, "true")
	read := func(name string) string {
		text := string(must(os.ReadFile(filepath.Join(checkout, "examples/cache", name))))
		return strings.NewReplacer("package cache", "package p", "func TestOnce", "func once").Replace(text)
	}
	dir, tests, buggy := t.TempDir(), "import \"os/exec\"\n", read("cache.go")
	fixed := strings.NewReplacer("\tc.mu.Unlock()", "defer c.mu.Unlock()",
		"c.mu.Lock() //", "//", "\tdefer c.mu.Unlock()", "").Replace(buggy)
	for _, noise := range slices.Sorted(maps.Keys(goNoise)) {
		tests += fmt.Sprintf("func Test%s(t *testing.T) {\n%s\nonce(t)\n}\n", noise, goNoise[noise])
	}
	writeGoBugs(dir, tests, false)
	writeFiles(dir, map[string]string{"cache.go": fixed, "cache_test.go": read("cache_test.go")})
	gyreTest(dir, "--seeds=1..50", "--accept=later", "-run=Old").expect(t, 0, "2 with excused findings")
	gyreTest(dir, "--seeds=1001..1100").expect(t, 0, "2 with excused findings")
	writeFiles(dir, map[string]string{"cache.go": buggy})
	gyreTest(dir, "--seeds=1..70").expect(t, 1, fmt.Sprint(len(goNoise), " failed"))
	for noise := range goNoise {
		if saved := savedFor(dir, "Test"+noise); !strings.Contains(saved, "cause: failure in p.once") {
			t.Errorf("with the noise %s, no file has the bug of the example:\n%s", noise, saved)
		}
	}
}

func TestBystanderNamesNoHang(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a test")
	needSandbox(t)
	dir, tests := t.TempDir(), ""
	bodies := map[string]string{
		"TestSend":    "defer StartSender()()\nAwait()",
		"TestOwnSend": "c := make(chan int)\ngo func() { c <- 1 }()\nAwait()\n<-c",
		"TestCond": "c := sync.NewCond(new(sync.Mutex))\nc.L.Lock()\ngo func() { c.Wait() }()\n" +
			"Await()\nc.L.Lock()\nc.Signal()\nc.L.Unlock()",
		"TestByDefault": "defer StartSender()()\nruntime.Gosched()\nAwaitLate()",
	}
	for _, name := range slices.Sorted(maps.Keys(bodies)) {
		tests += fmt.Sprintf("func %s(t *testing.T) {\n%s\n}\n", name, bodies[name])
	}
	writeGoBugs(dir, tests, true, "func Fetch", "func AwaitLate() {\nc := Signal(0)\nruntime.Gosched()\n<-c\n}\nfunc Fetch")
	gyreTest(dir, "--seeds=1..40").expect(t, 1, "4 failed")
	for name := range bodies {
		saved := savedFor(dir, name)
		if strings.Count(saved, "cause: ") != 1 || !strings.Contains(saved, "cause: deadlock in p.Await") {
			t.Errorf("%s has these files:\n%s", name, saved)
		}
	}
}

func TestExhaustiveSearchFindsALeakBesideAToleratedOne(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a test twice")
	needSandbox(t)
	const test = `func TestRare(t *testing.T) {
	StartLogger()
	var n atomic.Int32
	go func() {
		if n.Load() == 3 && n.Load() == 5 && buggy {
			<-make(chan int)
		}
	}()
	for range 6 {
		n.Add(1)
	}
	time.Sleep(time.Second)
}`
	dir := t.TempDir()
	writeGoBugs(dir, test, false)
	e := gyreTest(dir, "--all", "--seeds=1..1", "-v")
	e.expect(t, 0, "interleavings pass")
	if strings.Contains(e.output, "not checked in all") {
		t.Error(e)
	}
	writeGoBugs(dir, test, true)
	gyreTest(dir, "--all", "--seeds=1..1").expect(t, 1, "goroutine leak")
}

// Release 1661b26c has written the files in testdata/accepted. They record no functions, and name the hang after an
// idle worker.
func TestEarlierAcceptanceStaysWithItsBug(t *testing.T) {
	longtest.AtNight(t, "it has eight searches")
	needSandbox(t)
	const deposit = "a.balance.Store(a.balance.Load() + 1)"
	moves := []string{"type ", "// A comment.\n\ntype "}
	rewrites := []string{deposit, "v := a.balance.Load()\na.balance.Store(v + 1)", "{ <-l.open }", "{\n<-l.open\n}"}
	fixes := []string{deposit, "a.balance.Add(1)", "chan bool, 0", "chan bool, 1"}
	breaks := []string{"a.balance.Add(-1)", "a.balance.Store(a.balance.Load() - 1)", "chan int, 1", "chan int, 0"}
	for name, c := range map[string]struct {
		edits []string
		isNew bool
	}{
		"its lines move":          {moves, false},
		"its lines are edited":    {rewrites, false},
		"another bug replaces it": {slices.Concat(fixes, breaks), true},
		"another bug joins it":    {breaks, true},
	} {
		t.Run(name, func(t *testing.T) {
			const original = "testdata/accepted"
			dir := t.TempDir()
			check(os.CopyFS(dir, os.DirFS(original)))
			for _, file := range []string{"account.go", "service.go"} {
				text := string(must(os.ReadFile(filepath.Join(dir, file))))
				writeFiles(dir, map[string]string{file: strings.NewReplacer(c.edits...).Replace(text)})
			}
			for _, seeds := range []string{"--seeds=1..40", "--seeds=501..540"} {
				e := gyreTest(dir, seeds)
				if !c.isNew {
					e.expect(t, 0, "2 known")
					continue
				}
				e.expect(t, 1, "2 failed")
				for test, function := range map[string]string{"TestBalance": "Withdraw", "TestService": "Future"} {
					if now := savedFor(dir, test); !strings.Contains(now, savedFor(original, test)) || !strings.Contains(now, function) {
						t.Errorf("want the accepted file as it was, and one for %s:\n%s", function, now)
					}
				}
			}
		})
	}
}

const testOfBalance = `
func TestBalance(t *testing.T) {
	if twice(Deposit)+twice(Withdraw) != 4 {
		t.Error("the balance is wrong")
	}
}
`

func TestAcceptanceStaysWithItsBug(t *testing.T) {
	longtest.AtNight(t, "it has nine searches")
	needSandbox(t)
	need.Programs(t, "git")
	const seeds, deposit = "--seeds=1..40", "n.Store(n.Load() + 1)"
	dir := t.TempDir()
	writeGoBugs(dir, testOfBalance, false)
	gyreTest(dir, seeds, "--accept=later").expect(t, 0, "1 known")
	commitAll(dir)
	accepted := savedFor(dir, "TestBalance")
	if n := strings.Count(accepted, "accepted: later"); n != 1 {
		t.Errorf("one bug has %d files", n)
	}
	for _, c := range []struct {
		name          string
		buggy         bool
		deposit, flag string
		code          int
		says          string
	}{
		{"its line is edited", false, "\nv := n.Load()\nn.Store(v + 1)", "--base=HEAD", 0, "1 known"},
		{"another bug replaces it", true, "n.Add(1)", seeds, 1, "is decided in p.Withdraw"},
		{"another bug joins it", true, deposit, seeds, 1, "is decided in p.Withdraw"},
		{"it gets worse", false, "v := n.Load()\nfor range 50 {\nn.Load()\n}\nn.Store(v + 1)", "--base=HEAD", 1, "more frequent"},
	} {
		t.Run(c.name, func(t *testing.T) {
			check(os.RemoveAll(filepath.Join(dir, "testdata")))
			execute(dir, "git", "checkout", ".").mustPass()
			writeGoBugs(dir, testOfBalance, c.buggy, deposit, c.deposit)
			gyreTest(dir, seeds, c.flag).expect(t, c.code, c.says)
			if !c.buggy {
				return
			}
			if now := savedFor(dir, "TestBalance"); !strings.Contains(now, accepted) {
				t.Errorf("the accepted file has changed:\n%s", now)
			}
			gyreTest(dir, seeds, "--accept=that too").expect(t, 0, "accepted: that too")
			gyreTest(dir, "--seeds=501..540").expect(t, 0, "accepted: that too")
		})
	}
}
