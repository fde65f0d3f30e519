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
	longtest.AtNight(t, "it searches twenty tests three times")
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
	gyreTest(dir, "--seeds=1..70").expect(t, 1, "20 failed")
	for name, bug := range goBugs {
		for noise := range goNoise {
			if saved := savedFor(dir, "Test"+name+noise); !regexp.MustCompile("cause: .*" + bug.says).MatchString(saved) {
				t.Errorf("with the noise %s, no file has the cause %q:\n%s", noise, bug.says, saved)
			}
		}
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
	longtest.BeforeMerge(t, "it builds a test several times")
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
