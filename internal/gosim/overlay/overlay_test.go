package overlay

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/sandbox"
	"gyre/internal/testkit/longtest"
)

// overlayDir returns a new directory for Write, and undoes Write's changes to the environment after the test.
func overlayDir(t *testing.T) string {
	for _, name := range []string{"GOROOT", "GOTOOLCHAIN", "PATH"} {
		t.Setenv(name, os.Getenv(name))
	}
	return t.TempDir()
}

// The edits fit the standard library of the Go that runs this test.
func TestEditsApplyToInstalledGo(t *testing.T) {
	dir := overlayDir(t)
	list, err := Write(dir)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(list)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range []string{"src/runtime/proc.go", "src/runtime/gyre.go", "src/sync/mutex.go"} {
		if !strings.Contains(string(text), f) {
			t.Errorf("%s does not replace %s:\n%s", list, f, text)
		}
	}
	if again, err := Write(dir); again != list || err != nil {
		t.Errorf("the second time: %s, %v", again, err)
	}
}

func TestEditIsInsertedAtItsAnchor(t *testing.T) {
	const file = "package p\n\ntype t struct {\n\ta int // one\n\tb  int\n}\n\nfunc (x *t) f() {\n\tif x.a > 0 {\n\t\treturn\n\t}\n\tx.b++\n}\n"
	for _, c := range []struct{ within, before, want string }{
		{"t.f", "", "func (x *t) f() {HERE \n\tif"},
		{"t.f", "if x.a > 0 {", "\tHERE if x.a"},
		{"t.f", "return", "\t\tHERE return"},
		{"t", "b int", "\tHERE b  int"},
		{"t.f", "x.c++", "t.f has 0 places"},
		{"t.g", "", "t.g has 0 places"},
	} {
		got, err := applyEdits([]edit{{"p.go", c.within, c.before, "HERE"}}, "p.go", file)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s, %q: %s", c.within, c.before, got)
		}
	}
}

// buildToy builds the test binary of the package in testdata/toy with the overlay. It skips the test where
// there is no sandbox: the toy dials an outside address, and a broken overlay would let that packet leave.
func buildToy(t *testing.T) string {
	if testing.Short() || runtime.GOOS != "linux" {
		t.Skip("it builds and runs a test binary with the overlay, on Linux")
	}
	if err := sandbox.Command("go", "version").Run(); err != nil {
		t.Skip(sandbox.Refused(err))
	}
	longtest.BeforeMerge(t, "it compiles the patched runtime")
	list, err := Write(overlayDir(t))
	if err != nil {
		t.Fatal(err)
	}
	bin := filepath.Join(t.TempDir(), "toy.test")
	c := exec.Command("go", "test", "-c", "-overlay", list, "-o", bin, "./testdata/toy")
	c.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := c.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return bin
}

// runToy runs one test of the toy binary under a configuration, and returns its output without durations and its
// record. The test must open exactly one bubble.
func runToy(t *testing.T, b *SharedMem, bin, test string, o RunConfig) (string, Record) {
	c := sandbox.Command(bin, "-test.run", "^"+test+"$", "-test.v", "-test.timeout", "1m")
	b.Attach(c, o)
	out, _ := c.CombinedOutput()
	r := b.Record()
	if r.Bubbles != 1 {
		t.Fatalf("%s, %+v: %d bubbles\n%s", test, o, r.Bubbles, out)
	}
	printed, _ := CutReports(string(out))
	return elapsed.ReplaceAllString(printed, ""), r
}

// elapsed is how long a test took on the wall clock.
var elapsed = regexp.MustCompile(` \(\d+\.\d+s\)`)

func TestSameSeedGivesSameRun(t *testing.T) {
	bin := buildToy(t)
	b, err := NewSharedMem()
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()

	// A seed decides everything that the program can see, and another seed decides otherwise.
	seen := map[string]uint64{}
	for seed := range uint64(10) {
		o := RunConfig{Seed: seed, PreemptProb: 0.1}
		first, r := runToy(t, b, bin, "TestChance", o)
		if !strings.Contains(first, "--- PASS") {
			t.Fatalf("seed %d:\n%s", seed, first)
		}
		for range 5 {
			if again, r2 := runToy(t, b, bin, "TestChance", o); again != first || r2.Hash != r.Hash {
				t.Fatalf("seed %d, twice:\n%s\n%s", seed, first, again)
			}
		}
		if other, ok := seen[first]; ok {
			t.Errorf("seeds %d and %d have the same output:\n%s", other, seed, first)
		}
		seen[first] = seed

		// The recorded switches alone give the same schedule.
		if _, r2 := runToy(t, b, bin, "TestChance", RunConfig{Seed: seed, Replay: true, Switches: r.Switches}); r2.Hash != r.Hash {
			t.Errorf("seed %d: its %d switches give another schedule", seed, len(r.Switches))
		}
	}
}

// Goroutines may wait for something outside the bubble, or busy-wait, and the schedule stays the same.
func TestExternalWaitsAreDeterministic(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a program of its own")
	bin := buildToy(t)
	b, err := NewSharedMem()
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	for _, test := range []string{"TestPipe", "TestChild", "TestPoll", "TestLock"} {
		hashes := map[uint64]bool{}
		for range 10 {
			out, r := runToy(t, b, bin, test, RunConfig{Seed: 1, PreemptProb: 0.1, Modes: FixedMachine})
			if !strings.Contains(out, "--- PASS") {
				t.Fatal(out)
			}
			hashes[r.Hash] = true
		}
		if len(hashes) != 1 {
			t.Errorf("%s: ten runs of a seed have %d schedules", test, len(hashes))
		}
	}
}

// Some seed finds a race condition that needs a preemption at one place, and its replay names that place.
func TestFindsAndReplaysRaceCondition(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a test of its own")
	bin := buildToy(t)
	b, err := NewSharedMem()
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	for seed := range uint64(1000) {
		out, r := runToy(t, b, bin, "TestOnce", RunConfig{Seed: seed, PreemptProb: 0.1})
		if !strings.Contains(out, "loaded") {
			continue
		}
		again, r := runToy(t, b, bin, "TestOnce", RunConfig{Seed: seed, Replay: true, Switches: r.Switches})
		if again != out {
			t.Errorf("seed %d, its switches alone:\n%s", seed, again)
		}
		if s := fmt.Sprint(r.Stops); !strings.Contains(s, "Cache).Get") || !strings.Contains(s, "toy.go:") {
			t.Errorf("the switches do not name the place: %s", s)
		}
		return
	}
	t.Error("1000 seeds do not show the race")
}

// A go command ends when the process that runs it is killed. Here cat stands in for it, which only a signal ends.
func TestGoCommandDiesWithParent(t *testing.T) {
	if os.Getenv("KILLED") != "" {
		c, cat := Command(t.Context(), ""), exec.Command("cat")
		c.Path, c.Args, c.Stdin, c.Stdout = cat.Path, cat.Args, os.Stdin, os.Stdout
		t.Fatal(c.Run())
	}
	c := exec.Command(os.Args[0], "-test.run", "^TestGoCommandDiesWithParent$")
	c.Env = append(os.Environ(), "KILLED=1")
	in, err := c.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, printed, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	c.Stdout = printed
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	printed.Close()
	fmt.Fprintln(in, "begun")
	if line, err := bufio.NewReader(out).ReadString('\n'); line != "begun\n" {
		t.Fatal(line, err)
	}
	_ = c.Process.Kill()
	if rest, err := io.ReadAll(out); len(rest) > 0 || err != nil { // it would wait for ever
		t.Errorf("%q, %v", rest, err)
	}
	_ = c.Wait()
}

func TestOnlySupportedGoVersionsAreAccepted(t *testing.T) {
	for version, want := range map[string]bool{
		"go1.27.5": true, "go1.27rc1": true, "go1.27.5 X:nodwarf5": true, "go1.26.8": false, "devel go1.28-f00": false,
	} {
		if err := checkGoVersion(version); (err == nil) != want {
			t.Errorf("%s: %v", version, err)
		}
	}
}

func TestOptingInAllowsNewerButNotOlderGo(t *testing.T) {
	t.Setenv(anyVersionEnv, "1")
	for version, want := range map[string]bool{"go1.99.0": true, "devel go1.99-f00": true, "go1.26.8": false} {
		if err := checkGoVersion(version); (err == nil) != want {
			t.Errorf("%s: %v", version, err)
		}
	}
}

func TestCgoIsOffUnlessTheUserOrTheRaceDetectorWantsIt(t *testing.T) {
	for _, c := range []struct{ setting, flag, want string }{
		{"", "-v", "0"}, {"1", "-v", "1"}, {"", "-race", "1"}, {"0", "--race", "1"},
	} {
		t.Setenv(cgo, c.setting)
		if !slices.Contains(Command(t.Context(), "", c.flag).Environ(), cgo+"="+c.want) {
			t.Errorf("%+v: %s has another value", c, cgo)
		}
	}
}

func TestCgoHintIsGivenForMissingCodeUnlessTheUserHasChosen(t *testing.T) {
	for _, c := range []struct {
		setting, output string
		want            bool
	}{
		{"", "undefined: sqlite3", true},
		{"", "build constraints exclude all Go files in x", true},
		{"", "syntax error", false},
		{"0", "undefined: sqlite3", false},
	} {
		t.Setenv(cgo, c.setting)
		if hint := CgoHint(c.output); (hint != "") != c.want {
			t.Errorf("%+v: the hint is %q", c, hint)
		}
	}
}

func TestBinaryIsRecognizedByItsRevision(t *testing.T) {
	const mark, chunk = "gyre: cannot map the wire of version ", 1 << 18
	path := filepath.Join(t.TempDir(), "program")
	for _, c := range []struct{ name, text, want string }{
		{"this revision", mark + Revision(), ""},
		{"across two chunks", strings.Repeat(".", chunk-len(mark)) + mark + Revision(), ""},
		{"another revision", mark + "0", "built by another version of Gyre"},
		{"no overlay", "text", "would run for real"},
	} {
		if err := os.WriteFile(path, []byte(c.text), 0o666); err != nil {
			t.Fatal(err)
		}
		if err := CheckBinary(path); (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: have %v, want %q", c.name, err, c.want)
		}
	}
}

func TestExitOfAChildComesAfterOutputThatIsReady(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a program of its own")
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has simulated tests with child processes")
	}
	bin := buildToy(t)
	b, err := NewSharedMem()
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	for modes, want := range map[Modes]string{FixedMachine: "order: output exit", 0: "order: exit output"} {
		if out, _ := runToy(t, b, bin, "TestExitAndOutput", RunConfig{Replay: true, Modes: modes}); !strings.Contains(out, want) {
			t.Errorf("modes %#x: want %q, have:\n%s", modes, want, out)
		}
	}
}
