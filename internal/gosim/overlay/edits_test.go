package overlay_test

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/longtest"
)

// TestWithoutEach is a mutation test for the table of edits. It switches off one edit at a time, and the run of some
// workload must change. To check a few, name their numbers or functions: -run 'TestWithoutEach/(55|Mutex)'.
func TestWithoutEach(t *testing.T) {
	longtest.Weekly(t, "it runs everything once for each edit")
	list, rows := overlay.Switchable(t)
	dir := filepath.Dir(list)
	functions, with := overlay.Instrumented(list, "./testdata/toy")
	for _, args := range [][]string{
		{"build", "-o", dir, "../../../cmd/gyre"},
		{"build", "-overlay", list, "-o", dir, "../program/testdata/toy"},
		slices.Concat([]string{"test", "-overlay", functions}, with, []string{"-c", "-o", dir, "./testdata/toy"}),
	} {
		if _, err := overlay.Go(t.Context(), "", args...); err != nil {
			t.Fatal(err)
		}
	}
	// The quickest come first, since the first difference ends the test of an edit.
	const allPoints = overlay.PreemptAllSync | overlay.AllPoints
	workloads := []workload{
		seededTests("TestPoints", allPoints|overlay.PreemptMemory),
		exhaustiveRun("TestPoints", overlay.UniformSteps),
		exhaustiveRun("TestPoints", 0), // with the scheduling points of earlier releases of Gyre
		standaloneTests("TestStandalone", allPoints|overlay.PoolsDrop|overlay.CheckLeaks),
		toyPrograms("processes.txt"),
		toyPrograms("everything.txt"),
		seededTests("Test([CL]|P[io][pl])", 0),
		seededTests("TestThreads", 0),
		deadlocks("TestWaitForOthers", false),
		deadlocks("TestWaitForOwnPipe", true),
	}
	const attempts = 10 // an edit that prevents a race between threads is missed only in some runs
	var want []string
	for _, workload := range workloads {
		want = append(want, workload(t, dir, none))
		// A workload that varied by itself would make every edit look necessary.
		for range attempts {
			if first := firstDifference(want[len(want)-1], workload(t, dir, none)); first != "" {
				t.Fatalf("two runs with all edits differ: %s", first)
			}
		}
	}
	for _, n := range slices.Sorted(maps.Keys(rows)) {
		t.Run(fmt.Sprint(n, " ", rows[n]), func(t *testing.T) {
			for range attempts {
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
