package gotest

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
	"gyre/internal/testkit/longtest"
)

func TestMistypedFlagIsReportedBeforeTheSearch(t *testing.T) {
	f := fakerun.New(t, fakebin.InTurn(fakebin.Result{}, fakebin.FailsWith("flag provided but not defined: -x\n")))
	s, _ := subjectOn(f, Config{}, "TestA")
	check.Equal(t, "accepted", s.checkArgs(), nil)
	check.Equal(t, "refused", s.checkArgs(), error(&UndefinedFlagError{"m", "x"}))
}

func TestSearchRunsDefaultSchedulesThenTheGroupThenSeedsThenInRealTime(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	for _, keepLogs := range []bool{false, true} {
		var started []string
		c := Config{First: 1, Count: 1, Repeat: 2, KeepLogs: keepLogs}
		c.Started = func(t runner.Test) { started = append(started, t.Name) }
		s, _ := subjectOn(f, c, "TestA", "TestB")
		f.Set(fakebin.Always(fakebin.Result{Output: "hello\n"}))
		s.drive(t, nil)
		check.Equal(t, "processes", f.History(), "replay replay replay 1 1 1 real")
		check.Equal(t, "started", started, []string{"TestA", "TestB"})
		check.Equal(t, "passed, seeds", []uint64{uint64(len(s.Passed)), s.Seeds}, []uint64{2, 1})
		check.Equal(t, "the log is kept", s.Passed[0].RawLog != "", keepLogs)
	}
}

func TestOnlyWhatIsOwedIsRunAfterTheTimeLimit(t *testing.T) {
	f := fakerun.New(t, fakebin.Racing(fakebin.AtSend))
	saveSchedule(t, "TestA", accepting(fakerun.CheckAt(4), "later", "TestA"), fakebin.RacingSchedule)
	s, _ := subjectOn(f, Config{For: 1, First: 1}, "TestA")
	s.drive(t, nil)
	check.Equal(t, "findings", listFindings(s), []string{"known: " + fakebin.FirstCause + ", TestA"})
	check.Equal(t, "processes", regexp.MustCompile(`^replay real( replay)+$`).MatchString(f.History()), true)
	check.Equal(t, "outcome", s.Outcome(), cli.Holds)
}

func TestFailFastEndsTheSearchAtAFinding(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	for _, failFast := range []bool{false, true} {
		forgetSchedules(t)
		f.Set(fakebin.FailsIf(func(r fakebin.Run) bool { return r.Replay && strings.Contains(r.Args, "TestA") }))
		s, _ := subjectOn(f, Config{First: 1, Count: 1, Repeat: 2, FailFast: failFast}, "TestA", "TestB")
		s.drive(t, nil)
		check.Equal(t, "outcome", s.Outcome(), cli.Violated)
		check.Equal(t, "no seed was run", s.test(1).Seeds == 0, failFast)
	}
}

// TestRaceIsShrunkSavedAndReplayed checks that a race is found, shrunk and saved, that the next search replays it
// first, and that the fixed program passes.
// enterToy copies the module on which package overlay tests the runtime into the working directory, and returns its
// code. Its only bug is the one that TestOnce finds.
func enterToy(t *testing.T) string {
	endtoend.Test(t)
	files := map[string]string{}
	for _, name := range []string{"toy.go", "toy_test.go"} {
		text, err := os.ReadFile(filepath.Join("../overlay/testdata/toy", name))
		check.Must(t, err)
		files[name] = string(text)
	}
	fakebin.EnterModule(t, "toy", files)
	return files["toy.go"]
}

func TestDefaultSearchPassesTheTestsOfTheRuntime(t *testing.T) {
	longtest.AtNight(t, "it spends the budget of a package")
	enterToy(t)
	r, failures := runSearch(t, func(c *Config) {
		c.Count, c.Budget = search.DefaultSeeds, search.DefaultBudget
		c.Skip = "TestOnce|TestThreads" // Each run of the latter starts a thousand threads.
	})
	if len(failures) != 0 || r.Failed != 0 || len(r.Passed) < 5 {
		t.Errorf("%d tests have passed, and these have failed: %+v", len(r.Passed), failures)
	}
}

func TestRaceIsShrunkSavedAndReplayed(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	race := enterToy(t)
	wall := time.Duration(0)
	run := func(count uint64) (*Result, []*investigate.Failure) {
		var failures []*investigate.Failure
		r, err := Run(context.Background(), &Config{
			Patterns: []string{"."}, First: 1, Count: count, For: wall, Workers: 2, Timeout: time.Minute, Shrink: time.Minute,
			Run: "TestOnce", Found: func(f *investigate.Failure) { failures = append(failures, f) },
		})
		if err != nil {
			t.Fatal(err)
		}
		return r, failures
	}
	_, first := run(300)
	if len(first) != 1 || first[0].Name != "TestOnce" || len(first[0].Switches) > 2 || !first[0].Reproducible {
		t.Fatalf("failures: %+v", first)
	}
	_, again := run(1)
	if len(again) != 1 || again[0].Hash != first[0].Hash || again[0].SavedTo == "" {
		t.Fatalf("the saved schedule: %+v", again)
	}
	realTime := regexp.MustCompile(`\(\d+\.\d+s\)`) // Package testing prints it in the line "--- FAIL".
	check.Equal(t, "the output of the replay", realTime.ReplaceAllString(again[0].Output, ""),
		realTime.ReplaceAllString(first[0].Output, ""))
	repaired := strings.NewReplacer(
		"v, ok := c.values[key]\n\tc.mu.Unlock()", "defer c.mu.Unlock()\n\tv, ok := c.values[key]",
		"\tc.mu.Lock() // another goroutine may have loaded it by now\n\tdefer c.mu.Unlock()\n", "",
	).Replace(race)
	check.Must(t, os.WriteFile("toy.go", []byte(repaired), 0o666))
	if r, failures := run(200); len(failures) != 0 || r.Seeds != 200 {
		t.Errorf("after the repair: %+v, %+v", r, failures)
	}
	if !longtest.IsNight() { // on a busy machine, a short time limit may not be enough for one seed
		return
	}
	wall = 2 * time.Second // the build does not count
	if r, _ := run(0); r.Seeds == 0 || r.Seeds > r.Runs {
		t.Errorf("%d seeds in %d runs", r.Seeds, r.Runs)
	}
}
