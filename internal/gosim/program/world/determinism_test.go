package world

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// Two runs of a seed are equal to the last packet, and another seed gives another run.
func TestSameSeedGivesSameDigest(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	dir := programtest.Toy(t)
	for text, says := range map[string]string{
		"host n1 runs ./toy stress":  "1 saw ",
		"host n1 runs ./toy figures": " 08:01 2 /", // in /proc/self/maps, with a device and an inode that never change
		"host n1,n2 runs ./toy serve\nclient c every 100ms runs ./toy ask n1:7000 put k{n} v{n}\n" +
			"1s crash n1 for=1s\n3s pause n1 for=2s\n6s cut c->n1 for=1s\n8s break c<->n1": "answer v",
	} {
		seeds, repeats := longtest.Or(2, 3), longtest.Or(2, 3)
		digests := map[uint64]sim.Seed{}
		for seed := range sim.Seed(seeds) {
			for range repeats {
				o, lines := runScenario(t, dir, fmt.Sprintf("%s\nseed %d\nsettle 5s", text, seed+1))
				if all := strings.Join(lines, "\n"); o.Violation != nil || !strings.Contains(all, says) {
					t.Fatalf("%v, and it should say %q\n%s", o.Violation, says, all)
				}
				if other, ok := digests[o.Digest]; ok && other != seed {
					t.Errorf("seeds %d and %d give the same run", seed, other)
				}
				digests[o.Digest] = seed
			}
		}
		if len(digests) != seeds {
			t.Errorf("%d seeds, each run %d times, give %d digests:\n%s", seeds, repeats, len(digests), text)
		}
	}
}

// A file that was modified in real time just before a run gets a virtual time, and an older one does not.
func TestAgeOfFilesDoesNotChangeDigest(t *testing.T) {
	dir := programtest.Toy(t)
	var outputs []string
	for _, age := range []time.Duration{time.Hour, 0} {
		modified := time.Now().Add(-age)
		if err := os.Chtimes(filepath.Join(dir, "toy"), modified, modified); err != nil {
			t.Fatal(err)
		}
		_, lines := runScenario(t, dir, "client c runs ./toy stats /proc/self/exe /proc /dev .\nsettle 1s")
		outputs = append(outputs, strings.Join(lines, "\n"))
	}
	if !strings.Contains(outputs[0], "examined") || outputs[0] != outputs[1] {
		t.Errorf("with an old executable:\n%s\nwith a new one:\n%s", outputs[0], outputs[1])
	}
}

// With -gcflags of its own, a program has atomic instructions where it otherwise calls the patched runtime.
func TestCompilerFlagsDoNotChangeDigest(t *testing.T) {
	longtest.BeforeMerge(t, "it builds the toy once more")
	const text = "host n1 runs ./toy stress\nsettle 5s"
	usual, _ := runScenario(t, programtest.Toy(t), text)
	dir := t.TempDir()
	programtest.BuildToy(t, "build", "-gcflags=-e", "-o", filepath.Join(dir, "toy"))
	if other, _ := runScenario(t, dir, text); other.Digest != usual.Digest {
		t.Errorf("the digest is %x with -gcflags, and %x without", other.Digest, usual.Digest)
	}
}

// A program does ahead of time what it would do anyway, so the run is the same if it may not.
func TestLookaheadDoesNotChangeDigest(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	dir := programtest.Toy(t)
	defer func() { lookahead = true }()
	for _, text := range []string{
		"host n1 runs ./toy serve\nclient c runs ./toy talk n1:7000\nclient e every 100ms runs ./toy ask n1:7000 put k{n} v\n" +
			"1s slow-disk n1 by=3ms for=2s\n1234ms skew c by=2h\n2345ms crash n1 for=1s\n4567ms pause n1 for=2s\nsettle 5s",
		"host n1 runs ./toy gossip\nhost n2 runs ./toy gossip n1 localhost\nhost n3,n4 runs ./toy stress\nsettle 5s",
		"host n1 runs ./toy bulk\nclient c runs ./toy bulk n1:7000\n100ms cut n1->c for=3s\n1s unplug n1\nsettle 1m",
		"host n1 runs ./toy sockets listen :7000\nclient c,d runs ./toy wait n1:7000 write\nclient e runs ./toy wait n1:7000\n" +
			"client f at 2s runs ./toy ask n1:7000 get k\n1s cut d->n1 for=5m\n1500ms unplug n1 for=100ms\nsettle 1m",
		"host n1 runs ./toy serve\nclient c1..c9 runs ./toy talk n1:7000\n1500ms unplug n1 after=9999 for=3s\nsettle 5s",
	} {
		lookahead = true
		with, lines := runScenario(t, dir, text)
		lookahead = false
		if without, _ := runScenario(t, dir, text); with.Digest != without.Digest {
			t.Errorf("digests %x and %x\n%s\n%s", with.Digest, without.Digest, text, strings.Join(lines, "\n"))
		}
	}
}

// The simulator knows when a program has printed a line, though the program may be ahead of it.
func TestPrintsAtItsTime(t *testing.T) {
	dir := programtest.Toy(t)
	p, err := scenario.Parse(filepath.Join(dir, "test.txt"), "client c runs ./toy clock\nsettle 1s")
	if err != nil {
		t.Fatal(err)
	}
	c := clocks{start: p.Date}
	if _, err := Run(t.Context(), p, nil, &c); err != nil || c.right != 20 || len(c.wrong) > 0 {
		t.Errorf("%v; %d lines are right, these are not: %s", err, c.right, c.wrong)
	}
}

// A descriptor that is read from memory takes as much virtual time as one that is read from a socket pair.
func TestReadsTakeTheirTime(t *testing.T) {
	_, memory := runScenario(t, programtest.Toy(t), "client c runs ./toy reads\nsettle 1s")
	_, pair := runScenario(t, programtest.Toy(t), "client c runs ./toy reads watching\nsettle 1s")
	if memory[0] != pair[0] || !strings.HasSuffix(pair[0], "ms") {
		t.Errorf("from memory %q, from a pair %q", memory, pair)
	}
}

// Gyre looks for new lines only if the program may have printed one. It misses none.
func TestPrintsInOtherWays(t *testing.T) {
	for _, how := range []string{"raw", "copy", "runtime"} {
		_, lines := runScenario(t, programtest.Toy(t), "client c runs ./toy whisper "+how+"\nsettle 1s")
		if len(lines) != 1 || lines[0] != "1 "+how {
			t.Errorf("%s: it prints %q", how, lines)
		}
	}
}

// clocks is an observer that compares the kernel's time of each line of output with the timestamp that the line
// contains.
type clocks struct {
	start time.Time
	right int
	wrong []string
}

func (c *clocks) Input(sim.Stamp, *sim.Input[Message]) {}
func (c *clocks) Event(sim.Time, sim.Outside)          {}
func (c *clocks) Effect(s sim.Stamp, e *sim.Effect[Message]) {
	const close = 1010 // microseconds: its clock is a little late, and continues while it runs
	at := c.start.Add(time.Duration(s.At) * time.Microsecond).UnixMicro()
	switch says, _ := strconv.ParseInt(e.Msg.Text, 10, 64); {
	case e.Kind != sim.Note || e.Msg.Kind != Output:
	case says-at >= 0 && says-at < close:
		c.right++
	default:
		c.wrong = append(c.wrong, fmt.Sprint(at, " ", e.Msg.Text))
	}
}

// A program that uses everything that could differ gives the same run each time, while both processors are busy. So
// does a test that does the same in a bubble.
func TestRunsAreDeterministicUnderLoad(t *testing.T) {
	longtest.AtNight(t, "it repeats a stress test 200 times")
	dir := programtest.Toy(t)
	p, err := scenario.Parse(filepath.Join(dir, "test.txt"), "host n1 runs ./toy stress\nsettle 1s")
	if err != nil {
		t.Fatal(err)
	}
	programtest.BuildToy(t, "test", "-c", "-o", filepath.Join(dir, "toy.test"))
	const workers, each = 4, 25
	for name, run := range map[string]func(*overlay.SharedMem) (uint64, string){
		"program": func(*overlay.SharedMem) (uint64, string) {
			var out outputLog
			o, err := Run(t.Context(), p.Clone(), nil, &out)
			if err != nil {
				return 0, err.Error()
			}
			return o.Digest, strings.Join(out.lines, "\n")
		},
		"test": func(b *overlay.SharedMem) (uint64, string) {
			c := exec.Command(filepath.Join(dir, "toy.test"), "-test.v")
			c.Dir = t.TempDir()
			b.Attach(c, overlay.Seeded(1))
			out, _ := c.CombinedOutput()
			saw, _, _ := strings.Cut(string(out), " in process ") // its number is real
			return b.Record().Hash, saw
		},
	} {
		t.Run(name, func(t *testing.T) {
			var mu sync.Mutex
			count := map[string]int{}
			var all sync.WaitGroup
			for range workers {
				b, err := overlay.NewSharedMem()
				if err != nil {
					t.Fatal(err)
				}
				all.Go(func() {
					defer b.Close()
					for range each {
						hash, out := run(b)
						mu.Lock()
						count[fmt.Sprintf("%x: %.300s", hash, out)]++
						mu.Unlock()
					}
				})
			}
			all.Wait()
			for out := range count {
				if len(count) != 1 || !strings.Contains(out, "saw ") {
					t.Fatalf("%d runs of one seed: %v", workers*each, count)
				}
			}
		})
	}
}

// The race detector finds the races of a program, and none in the simulated network. Its runs repeat, too.
func TestRaceDetectorIsAccurateAndDeterministic(t *testing.T) {
	longtest.AtNight(t, "it compiles the standard library with -race")
	dir := programtest.Toy(t)
	if _, err := exec.LookPath("gcc"); err != nil {
		t.Skip("the race detector needs a C compiler")
	}
	programtest.BuildToy(t, "build", "-race", "-o", filepath.Join(dir, "racy"))
	for _, c := range []struct {
		races bool
		text  string
	}{
		{true, "client c runs ./racy race"},
		{false, "client c runs ./racy stress"},
		{false, "host n1 runs ./racy bulk\nclient c runs ./racy bulk n1:7000"},
		{false, "host n1 runs ./racy gossip\nclient c runs ./racy gossip n1 localhost\nclient d runs ./racy raw"},
		{false, "host n1 runs ./racy serve\nclient c runs ./racy talk n1:7000\n1s break c<->n1"},
	} {
		first, _ := runScenario(t, dir, c.text+"\nsettle 1m")
		again, lines := runScenario(t, dir, c.text+"\nsettle 1m")
		all := strings.Join(lines, "\n")
		if strings.Contains(all, "DATA RACE") != c.races || first.Digest != again.Digest {
			t.Errorf("%s: races: %v, digests %x, %x\n%s", c.text, !c.races, first.Digest, again.Digest, all)
		}
	}
}
