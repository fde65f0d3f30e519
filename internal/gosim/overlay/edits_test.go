package overlay_test

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/longtest"
)

// TestWithoutEach switches off one edit at a time. The run of the toy programs must change. To check a few, name their
// numbers or functions: -run 'TestWithoutEach/(55|Mutex)'.
func TestWithoutEach(t *testing.T) {
	longtest.Only(t, "it plays everything once for each edit")
	list, rows := overlay.Switchable(t)
	dir := filepath.Dir(list)
	functions, with := overlay.Functions(list, "./testdata/toy")
	for _, args := range [][]string{
		{"build", "-o", dir, "../../../cmd/gyre"},
		{"build", "-overlay", list, "-o", dir, "../program/testdata/toy"},
		slices.Concat([]string{"test", "-overlay", functions}, with, []string{"-c", "-o", dir, "./testdata/toy"}),
	} {
		c := exec.Command("go", args...)
		c.Stdout, c.Stderr = os.Stdout, os.Stderr
		if err := overlay.Go(c); err != nil {
			t.Fatal(err)
		}
	}
	const none = 999
	plays := []func(*testing.T, string, int) string{programs, tests("Test([CL]|P[io][pl])", 0), tests("TestThreads", 0),
		tests("TestPoints", overlay.Finely|overlay.Plainly)}
	var want []string
	for _, play := range plays {
		want = append(want, play(t, dir, none))
		if first := difference(want[len(want)-1], play(t, dir, none)); first != "" {
			t.Fatalf("two runs with all edits differ: %s", first)
		}
	}
	for _, n := range slices.Sorted(maps.Keys(rows)) {
		t.Run(fmt.Sprint(n, " ", rows[n]), func(t *testing.T) {
			for range 10 {
				for i, play := range plays {
					if first := difference(want[i], play(t, dir, n)); first != "" {
						t.Log(first)
						return
					}
				}
			}
			t.Error("nothing differs without it")
		})
	}
}

// difference returns the first lines that differ.
func difference(a, b string) string {
	as, bs := strings.Split(a, "\n"), strings.Split(b, "\n")
	for i := range min(len(as), len(bs)) {
		if as[i] != bs[i] {
			return as[i] + "\n" + bs[i]
		}
	}
	if len(as) != len(bs) {
		return fmt.Sprint(len(as), " and ", len(bs), " lines")
	}
	return ""
}

// programs plays the toy without an edit and returns the trace.
func programs(t *testing.T, dir string, without int) string {
	text, err := os.ReadFile("testdata/everything.txt")
	if err != nil {
		t.Fatal(err)
	}
	off := fmt.Sprintf("GYRE_OFF=%03d", without)
	scenario := filepath.Join(dir, "everything.txt")
	if err := os.WriteFile(scenario, bytes.ReplaceAll(text, []byte("./toy"), []byte(off+" ./toy")), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	out, _ := exec.CommandContext(ctx, filepath.Join(dir, "gyre"), "trace", scenario).CombinedOutput()
	return strings.ReplaceAll(string(out), off, "")
}

// patience is for runs that never end without an edit. With all edits, a run takes a second.
const patience = 20 * time.Second

// seconds are how long a test took.
var seconds = regexp.MustCompile(`\d+\.\d+s`)

// tests returns a function that plays tests of the toy without an edit, and returns what came of it.
func tests(names string, modes overlay.Modes) func(*testing.T, string, int) string {
	return func(t *testing.T, dir string, without int) string {
		b, err := overlay.NewBoard()
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		c := exec.Command(filepath.Join(dir, "toy.test"), "-test.run", names, "-test.v", "-test.timeout", patience.String())
		c.Env = append(os.Environ(), fmt.Sprintf("GYRE_OFF=%03d", without))
		o := overlay.Seeded(1)
		o.Modes = modes
		b.Give(c, o)
		out, _ := c.CombinedOutput()
		return fmt.Sprintf("%s%x", seconds.ReplaceAll(out, nil), b.Record().Hash)
	}
}
