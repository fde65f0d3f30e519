package overlay

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

// folder returns a new folder for Write. What Write does to the environment is undone after the test.
func folder(t *testing.T) string {
	for _, name := range []string{"GOROOT", "GOTOOLCHAIN", "PATH"} {
		t.Setenv(name, os.Getenv(name))
	}
	return t.TempDir()
}

// The edits fit the standard library of the Go that runs this test.
func TestWrite(t *testing.T) {
	dir := folder(t)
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

func TestApply(t *testing.T) {
	const file = "package p\n\ntype t struct {\n\ta int // one\n\tb  int\n}\n\nfunc (x *t) f() {\n\tif x.a > 0 {\n\t\treturn\n\t}\n\tx.b++\n}\n"
	for _, c := range []struct{ within, before, want string }{
		{"t.f", "", "func (x *t) f() {HERE \n\tif"},
		{"t.f", "if x.a > 0 {", "\tHERE if x.a"},
		{"t.f", "return", "\t\tHERE return"},
		{"t", "b int", "\tHERE b  int"},
		{"t.f", "x.c++", "t.f has 0 places"},
		{"t.g", "", "t.g has 0 places"},
	} {
		saved := edits
		edits = []edit{{"p.go", c.within, c.before, "HERE"}}
		got, err := apply("p.go", file)
		edits = saved
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s, %q: %s", c.within, c.before, got)
		}
	}
}

// built builds the test binary of the package in testdata/toy with the overlay.
func built(t *testing.T) string {
	longtest.Only(t, "it compiles the standard library")
	list, err := Write(folder(t))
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

// play runs a test of the toy and returns what it printed.
func play(t *testing.T, b *Board, bin, test string, o Order) (string, Record) {
	c := exec.Command(bin, "-test.run", "^"+test+"$", "-test.v", "-test.timeout", "1m")
	b.Give(c, o)
	out, _ := c.CombinedOutput()
	r := b.Record()
	if r.Bubbles != 1 {
		t.Fatalf("%s, %+v: %d bubbles\n%s", test, o, r.Bubbles, out)
	}
	return elapsed.ReplaceAllString(string(out), ""), r
}

// elapsed is how long a test took on the wall clock.
var elapsed = regexp.MustCompile(` \(\d+\.\d+s\)`)

func TestPlay(t *testing.T) {
	bin := built(t)
	b, err := NewBoard()
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()

	// A seed decides everything that the program can see, and another seed decides otherwise.
	seen := map[string]uint64{}
	for seed := range uint64(10) {
		o := Order{Seed: seed, Chance: 0.1}
		first, r := play(t, b, bin, "TestChance", o)
		for range 5 {
			if again, r2 := play(t, b, bin, "TestChance", o); again != first || r2.Hash != r.Hash {
				t.Fatalf("seed %d, twice:\n%s\n%s", seed, first, again)
			}
		}
		if other, ok := seen[first]; ok {
			t.Errorf("seeds %d and %d have the same output:\n%s", other, seed, first)
		}
		seen[first] = seed

		// The recorded switches alone give the same schedule.
		if _, r2 := play(t, b, bin, "TestChance", Order{Seed: seed, Given: true, Switches: r.Made}); r2.Hash != r.Hash {
			t.Errorf("seed %d: its %d switches give another schedule", seed, len(r.Made))
		}
	}
}

// Goroutines may wait for what is outside the bubble, and without blocking.
func TestWaits(t *testing.T) {
	bin := built(t)
	b, err := NewBoard()
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	for _, test := range []string{"TestPipe", "TestChild", "TestPoll", "TestLock"} {
		hashes := map[uint64]bool{}
		for range 10 {
			out, r := play(t, b, bin, test, Order{Seed: 1, Chance: 0.1})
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

// The scheduler finds a race that needs an interruption at one place, and says where it was.
func TestFind(t *testing.T) {
	bin := built(t)
	b, err := NewBoard()
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	for seed := range uint64(1000) {
		out, r := play(t, b, bin, "TestOnce", Order{Seed: seed, Chance: 0.1})
		if !strings.Contains(out, "loaded") {
			continue
		}
		again, r := play(t, b, bin, "TestOnce", Order{Seed: seed, Given: true, Switches: r.Made})
		if again != out {
			t.Errorf("seed %d, its switches alone:\n%s", seed, again)
		}
		if s := fmt.Sprint(r.Describe); !strings.Contains(s, "Cache).Get") || !strings.Contains(s, "toy.go:") {
			t.Errorf("the switches do not name the place: %s", s)
		}
		return
	}
	t.Error("1000 seeds do not show the race")
}

// A go command stops when the process is killed that runs it. Here cat takes its place, which ends by a signal only.
func TestGoStops(t *testing.T) {
	if os.Getenv("KILLED") != "" {
		c := exec.Command("cat")
		c.Stdin, c.Stdout = os.Stdin, os.Stdout
		t.Fatal(Go(c))
	}
	c := exec.Command(os.Args[0], "-test.run", "^TestGoStops$")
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

func TestKnown(t *testing.T) {
	for version, want := range map[string]bool{
		"go1.26.8": true, "go1.27rc1": true, "go1.26.8 X:nodwarf5": true, "go1.25.5": false, "devel go1.28-f00": false,
	} {
		if err := known(version); (err == nil) != want {
			t.Errorf("%s: %v", version, err)
		}
	}
}
