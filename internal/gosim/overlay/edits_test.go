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
	"gyre/internal/gosim/sandbox"
	"gyre/internal/testkit/longtest"
)

// TestWithoutEach is a mutation test for the table of edits. It switches off one edit at a time, and the run of
// the toy programs must change. To check a few, name their numbers or functions: -run
// 'TestWithoutEach/(55|Mutex)'.
func TestWithoutEach(t *testing.T) {
	longtest.Only(t, "it runs everything once for each edit")
	list, rows := overlay.Switchable(t)
	dir := filepath.Dir(list)
	functions, with := overlay.Instrumented(list, "./testdata/toy")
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
	workloads := []func(*testing.T, string, int) string{
		runToyPrograms, toyTestRunner("Test([CL]|P[io][pl])", 0),
		toyTestRunner("TestThreads", 0),
		toyTestRunner("TestPoints", overlay.PreemptAllSync|overlay.PreemptMemory),
	}
	var want []string
	for _, workload := range workloads {
		want = append(want, workload(t, dir, none))
		if first := firstDifference(want[len(want)-1], workload(t, dir, none)); first != "" {
			t.Fatalf("two runs with all edits differ: %s", first)
		}
	}
	for _, n := range slices.Sorted(maps.Keys(rows)) {
		t.Run(fmt.Sprint(n, " ", rows[n]), func(t *testing.T) {
			for range 10 {
				for i, workload := range workloads {
					if first := firstDifference(want[i], workload(t, dir, n)); first != "" {
						t.Log(first)
						return
					}
				}
			}
			t.Error("nothing differs without it")
		})
	}
}

// firstDifference returns the first pair of lines that differ, or "" if a and b are equal.
func firstDifference(a, b string) string {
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

// runToyPrograms runs the scenario testdata/everything.txt with the edit numbered without switched off, and
// returns the trace.
func runToyPrograms(t *testing.T, dir string, without int) string {
	text, err := os.ReadFile("testdata/everything.txt")
	if err != nil {
		t.Fatal(err)
	}
	off := fmt.Sprintf("GYRE_OFF=%03d", without)
	scenario := filepath.Join(dir, "everything.txt")
	if err := os.WriteFile(scenario, bytes.ReplaceAll(text, []byte("./toy"), []byte(off+" ./toy")), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), runTimeout(without))
	defer cancel()
	out, _ := exec.CommandContext(ctx, filepath.Join(dir, "gyre"), "trace", scenario).CombinedOutput()
	return strings.ReplaceAll(string(out), off, "")
}

// none is the number of no edit, for the runs that have them all.
const none = 999

// runTimeout ends a run that hangs without an edit. With all edits a run takes a second, but a busy machine must not
// cut it short.
func runTimeout(without int) time.Duration {
	if without == none {
		return 10 * time.Minute
	}
	return 20 * time.Second
}

// durationPattern are how long a test took.
var durationPattern = regexp.MustCompile(`\d+\.\d+s`)

// toyTestRunner returns a function that runs the named tests of the toy with one edit switched off, and returns
// their output and schedule hash.
func toyTestRunner(names string, modes overlay.Modes) func(*testing.T, string, int) string {
	return func(t *testing.T, dir string, without int) string {
		b, err := overlay.NewSharedMem()
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		c := sandbox.Command(filepath.Join(dir, "toy.test"), "-test.run", names, "-test.v",
			"-test.timeout", runTimeout(without).String())
		c.Env = append(c.Env, fmt.Sprintf("GYRE_OFF=%03d", without))
		o := overlay.Seeded(1)
		o.Modes = modes
		b.Attach(c, o)
		out, _ := c.CombinedOutput()
		return fmt.Sprintf("%s%x", durationPattern.ReplaceAll(out, nil), b.Record().Hash)
	}
}
