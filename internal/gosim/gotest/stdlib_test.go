package gotest

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/longtest"
)

// enterStdlibModule copies testdata/stdlib into a module with the given go line, and makes that the working directory.
func enterStdlibModule(t *testing.T, goLine string, more sources) {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/stdlib")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	for name, text := range more {
		// The constraint lets the file use today's language, whatever go.mod says.
		if err := os.WriteFile(name, []byte("//go:build go1.26\n\n"+text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile("go.mod", []byte("module stdlib\n\ngo "+goLine+"\n"), 0o666); err != nil {
		t.Fatal(err)
	}
}

// TestCorrectCodePassesUnderGoLines checks that no delay or preemption inside the standard library breaks it. The go
// line of a module selects old behavior through GODEBUG. At night it runs the fixed bugs of testdata/bugs too, and the
// go lines from 1.16 on take turns.
func TestCorrectCodePassesUnderGoLines(t *testing.T) {
	longtest.BeforeMerge(t, "it builds several versions of a module")
	endtoend.Test(t)
	minors, seeds, more := []int{21}, uint64(60), sources{}
	if longtest.IsNight() {
		minors = longtest.Tonight(4, []int{16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27})
		seeds, more = 300, readBugs(t, true)
		more.replaceAll(`(?m)^package bugs$`, "package stdlib")
	}
	for _, minor := range minors {
		t.Run(fmt.Sprint("go1.", minor), func(t *testing.T) {
			enterStdlibModule(t, fmt.Sprint("1.", minor), more)
			tests, w := endtoend.Build(t, build.Config{Skip: "TestReliesOnPool"})
			for _, test := range tests {
				if seed, run := nextFailingSeed(w, test, 1, seeds); run != nil {
					t.Errorf("%s fails with seed %d:\n%s", test.Name, seed, run.Outcome.Output)
				}
			}
		})
	}
}

func TestSeedsReachAllOperations(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a package")
	endtoend.Test(t)
	enterStdlibModule(t, "1.26", nil)
	tests, w := endtoend.Build(t, build.Config{Run: "TestOperations|TestReliesOnPool"})
	operations := func(modes overlay.Modes) (names []string) {
		run := schedule.RunAnchored(w, tests[0], schedule.Schedule{Modes: modes}, overlay.LogSyncPoints)
		for _, p := range run.Points {
			if p.Role == schedule.RoleRunning && p.Function == "stdlib.TestOperations" {
				names = append(names, p.Op)
			}
		}
		return names
	}
	modes := tests[0].DefaultSchedule().Modes
	present, earlier := operations(modes), operations(modes&^overlay.AllPoints)
	times := func(list []string, name string) int {
		return len(slices.DeleteFunc(slices.Clone(list), func(s string) bool { return s != name }))
	}
	// The schedules of earlier releases lack AllPoints, and must not see these points.
	for _, name := range []string{
		"Cond.Wait", "len", "reflect.Value.Send", "reflect.Value.Recv", "Map.Store", "Map.Delete", "Map.Clear", "Pool.Put",
		"Pool.Get", "time.Ticker.Reset", "time.Ticker.Stop", "atomic.Uintptr.Store", "expvar.Int.Add", "slog.LevelVar.Set",
	} {
		if got := times(present, name) - times(earlier, name); got != 1 {
			t.Errorf("AllPoints adds %d scheduling points to %s, want 1; all: %q", got, name, present)
		}
	}
	pool := tests[1]
	for seed := uint64(1); seed <= 7; seed++ {
		schedule := pool.SeededSchedule(seed)
		if o := w.Run(pool, schedule); o.Failed != (seed == 4) {
			t.Errorf("seed %d: the pool forgets = %v, want that only with seed 4\n%s", seed, o.Failed, o.Output)
		}
	}
}
