package gotest

import (
	"cmp"
	"fmt"
	"go/version"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
	"gyre/internal/testkit/longtest"
)

// nextFailingSeed returns the first seed in [from, to] with which a test fails in a process of its own, and the run.
func nextFailingSeed(w *runner.Worker, t runner.Test, from, to uint64) (uint64, *runner.FailedRun) {
	for seed := from; seed <= to; seed++ {
		n := min(to-seed+1, 2000)
		passed, _ := w.RunInOneProcess(t, seed, n)
		seed += min(passed, n-1)
		if o := w.Run(t, t.SeededSchedule(seed)); o.Failed {
			return seed, &runner.FailedRun{Schedule: t.SeededSchedule(seed), Outcome: o}
		}
	}
	return 0, nil
}

// saveFirstFailure finds, shrinks and saves a failure of a test, as a search does. It reports whether the failure is
// rare, which means that at most 1% of the first 1,000 seeds trigger it.
func saveFirstFailure(t *testing.T, w *runner.Worker, test runner.Test) (rare bool) {
	t.Helper()
	const maxSeed, sampled, rareFailures = 300_000, 1000, 10
	seed, run := nextFailingSeed(w, test, 1, maxSeed)
	if run == nil {
		t.Fatalf("%s passes %d seeds", test.Name, maxSeed)
	}
	failures := 0
	for again := run; again != nil && seed <= sampled && failures <= rareFailures && longtest.IsNight(); failures++ {
		seed, again = nextFailingSeed(w, test, seed+1, sampled)
	}
	test.Focus = run.Outcome.Symptom
	f := investigate.Shrink(w, test, run, func() bool { return false })
	f.ScheduleText = schedule.Format(w, investigate.WithMargin(w, test, f).Reproducer())
	saveSchedule(t, test.Name, accepting(f.Cause(), "", f.Described().Test), f.ScheduleText)
	if !mustParseSchedule(t, f.ScheduleText).Anchored {
		t.Fatalf("%s is not saved with anchors:\n%s", test.Name, f.ScheduleText)
	}
	return failures <= rareFailures
}

// replayAll builds the package and replays the saved schedule of each selected test, without any other search.
func replayAll(t *testing.T, c Config) map[string]schedule.Result {
	t.Helper()
	tests, w := endtoend.Build(t, *c.forBuild())
	w.Args = c.Args
	replays := map[string]schedule.Result{}
	for _, test := range tests {
		saved, err := finding.Read(filepath.Join(scheduleDir(test), "saved"))
		check.Must(t, err)
		replays[test.Name] = schedule.ReplayFile(w, test,
			&schedule.File{Saved: saved, Schedule: mustParseSchedule(t, saved.Body)}, func(string) bool {
				return false
			})
	}
	return replays
}

// A tally counts the verdicts of replays.
type tally struct{ total, exact, outdated, fixed, stale int }

func (c tally) String() string {
	return fmt.Sprintf("%d of %d still fail (%d need a refresh), %d fixed, %d stale",
		c.exact+c.outdated, c.total, c.outdated, c.fixed, c.stale)
}

// tallyOf counts the replays of the selected tests. A failure with another cause than the saved one makes it stale.
func tallyOf(replays map[string]schedule.Result, selected func(name string) bool) (c tally) {
	for name, r := range replays {
		if !selected(name) {
			continue
		}
		c.total++
		switch {
		case r.Failure != nil && r.Outdated:
			c.outdated++
		case r.Failure != nil:
			c.exact++
		case r.Verdict == schedule.Passes:
			c.fixed++
		default:
			c.stale++
		}
	}
	return c
}

// TestSavedSchedulesSurviveEdits saves a failure of each bug in testdata/bugs. After each harmless edit, 95% of the
// saved schedules must still fail, and none may count as fixed. After the fixes none may fail, and most must count as
// fixed. It runs a sample, except at night.
func TestSavedSchedulesSurviveEdits(t *testing.T) {
	longtest.BeforeMerge(t, "it builds several versions of a module")
	endtoend.Test(t)
	selection := "DoubleLoad|Backoff"
	edits := []harmlessEdit{severalEdits}
	if longtest.IsNight() {
		selection, edits = "", longtest.Tonight(5, harmlessEdits)
	}
	buggy, fixed := readBugs(t, false), readBugs(t, true)
	isHeldOut := func(name string) bool { return strings.Contains(buggy["heldout.go"], name[len("Test"):]+"(") }
	fakebin.EnterModule(t, "bugs", map[string]string{})
	buggy.write(t)
	tests, w := endtoend.Build(t, build.Config{Run: selection})
	rare := map[string]bool{}
	for _, test := range tests {
		rare[test.Name] = saveFirstFailure(t, w, test)
	}
	measure := func(t *testing.T, s sources, e harmlessEdit, unexpected func(schedule.Result) bool) tally {
		s.write(t)
		replays := replayAll(t, Config{Run: selection, Build: e.build, Args: e.args})
		all := tallyOf(replays, func(string) bool { return true })
		if longtest.IsNight() {
			t.Logf("all:      %s", all)
			t.Logf("rare:     %s", tallyOf(replays, func(name string) bool { return rare[name] }))
			t.Logf("held out: %s", tallyOf(replays, isHeldOut))
		}
		for _, name := range slices.Sorted(maps.Keys(replays)) {
			if r := replays[name]; unexpected(r) {
				t.Logf("%s: %s", name, cmp.Or(r.Detail, "it fails in another way"))
			}
		}
		return all
	}
	isLost := func(r schedule.Result) bool { return r.Failure == nil }
	for _, e := range edits {
		t.Run(e.name, func(t *testing.T) {
			s := maps.Clone(buggy)
			if e.apply != nil {
				e.apply(s)
			}
			if e.olderGo {
				useOlderGo(t)
			}
			if c := measure(t, s, e, isLost); 100*(c.exact+c.outdated) < 95*c.total || c.fixed > 0 {
				t.Errorf("%s, want 95%% failing and none fixed", c)
			}
		})
	}
	t.Run("the fixes", func(t *testing.T) {
		longtest.AtNight(t, "TestReplayVerdicts has a fix")
		c := measure(t, fixed, harmlessEdit{}, func(r schedule.Result) bool { return r.Verdict != schedule.Passes })
		if c.exact+c.outdated > 0 || c.fixed <= c.stale {
			t.Errorf("%s, want none failing and most fixed", c)
		}
	})
}

// useOlderGo makes the go commands of a test use another patch release of Go, which must have been downloaded.
func useOlderGo(t *testing.T) {
	longtest.AtNight(t, "it compiles the library of another toolchain")
	// overlay.Cached changes these, and t.Setenv restores them.
	t.Setenv("GOROOT", "")
	t.Setenv("PATH", os.Getenv("PATH"))
	t.Setenv("GOTOOLCHAIN", longtest.OlderGo)
}

// TestReplayVerdicts checks the verdicts on schedule files that do not fit the code exactly.
func TestReplayVerdicts(t *testing.T) {
	longtest.BeforeMerge(t, "it builds several versions of a module")
	endtoend.Test(t)
	code, err := os.ReadFile("testdata/saved/saved_test.go")
	if err != nil {
		t.Fatal(err)
	}
	fakebin.EnterModule(t, "saved", map[string]string{"saved_test.go": string(code)})
	tests, w := endtoend.Build(t, build.Config{})
	const header = "gyre.schedule/4\nseed 1\nmodes 23494673\nprocess whole\n"
	const goroutines = `goroutine A at WaitGroup.Go[1] in saved.twice "wg.Go(load)"
		goroutine B at WaitGroup.Go[2] in saved.twice "wg.Go(load)"
		`
	step := func(occurrence int, function string) string {
		return fmt.Sprintf("preempt A for B at Mutex.Lock[%d] in saved.%s \"mu.Lock()\"\n", occurrence, function)
	}
	for _, c := range []struct {
		name, test, text string
		want             schedule.Verdict
		outdated         bool
	}{
		{"exact", "TestRacy", header + goroutines + step(2, "TestRacy"), schedule.Reproduced, false},
		{"another occurrence", "TestRacy", header + goroutines + step(1, "TestRacy"), schedule.Reproduced, true},
		{"renamed", "TestRacy", header + goroutines + step(2, "TestOld"), schedule.Reproduced, true},
		{"version 2, one goroutine off", "TestRacy", "gyre.schedule/2\nseed 10\nmodes 23461917\nswitch 2 3 3",
			schedule.Reproduced, true},
		{"fixed", "TestLocked", header + goroutines + step(2, "TestLocked"), schedule.Passes, false},
		{"fragile", "TestLocked", header + "fragile\n" + goroutines + step(2, "TestLocked"), schedule.NotFollowed, false},
		{"another Go", "TestLocked", header + "toolchain go1.2\n", schedule.NotFollowed, false},
		{"the same Go", "TestSequential", header + "toolchain " + version.Lang(runtime.Version()), schedule.Passes, false},
		{"version 2, fixed", "TestLocked", "gyre.schedule/2\nseed 10\nmodes 23461917\nswitch 3 3 4",
			schedule.NotFollowed, false},
		{"the goroutines are gone", "TestSequential", header + goroutines + step(2, "TestSequential"),
			schedule.NotFollowed, false},
		{"the function is gone", "TestLocked", header + goroutines + `preempt A for B at send[1] in saved.f "c <- 1"`,
			schedule.NotFollowed, false},
		{"it opened a bubble", "TestLocked", strings.Replace(header, "whole", "bubble", 1), schedule.NotFollowed, false},
	} {
		// Each of these takes a whole search, so one is a sample.
		if c.want == schedule.NotFollowed && c.test != "TestSequential" && !longtest.On() {
			continue
		}
		test := tests[slices.IndexFunc(tests, func(t runner.Test) bool { return t.Name == c.test })]
		r := schedule.ReplaySaved(w, test, mustParseSchedule(t, c.text), fakerun.AnyFailure)
		if r.Verdict != c.want || r.Outdated != c.outdated {
			t.Errorf("%s: got %+v, want the verdict %d, outdated %v", c.name, r, c.want, c.outdated)
		}
	}
	// A search near the schedule must not take another bug for the saved one.
	other := mustParseSchedule(t, header+goroutines+step(1, "TestRacy"))
	if r := schedule.ReplaySaved(w, tests[0], other, func(*diagnose.Outcome) bool { return false }); r.Verdict != schedule.Passes {
		t.Errorf("a failure with another cause gives the verdict %d", r.Verdict)
	}
}

// TestOnlyAnUnacceptedFindingFollowsARename checks what becomes of a file whose function is renamed and whose line is
// edited.
func TestOnlyAnUnacceptedFindingFollowsARename(t *testing.T) {
	longtest.AtNight(t, "it builds three times")
	endtoend.Test(t)
	code, err := os.ReadFile("testdata/saved/saved_test.go")
	if err != nil {
		t.Fatal(err)
	}
	const schedule = `gyre.schedule/4
		seed 1
		modes 23494673
		process whole
		goroutine A at WaitGroup.Go[1] in saved.twice "wg.Go(load)"
		goroutine B at WaitGroup.Go[2] in saved.twice "wg.Go(load)"
		preempt A for B at Mutex.Lock[2] in saved.TestRacy "mu.Lock()"
	`
	const file = "testdata/gyre/TestRacy/saved"
	const present = `failure in saved.TestRacy: t.Fatal("loaded twice"): loaded twice`
	gone := fakerun.CheckIn("saved.TestOld", `t.Error("too many loads")`)
	for _, c := range []struct {
		record finding.Record
		want   finding.State
	}{
		{accepting(gone, "", "TestRacy"), finding.StillFailing},
		{accepting(gone, "it is harmless", "TestRacy"), finding.New},
		// This line still exists, so the failure is another one.
		{accepting(fakerun.CheckIn("saved.TestLocked", `t.Fatal("loaded twice")`), "", "TestRacy"), finding.New},
	} {
		fakebin.EnterModule(t, "saved", map[string]string{"saved_test.go": string(code), file: c.record.Insert(schedule)})
		r, _ := runSearch(t, func(c *Config) { c.Run, c.Count = "TestRacy", 1 })
		if len(r.Findings) == 0 || r.Findings[0].Cause != present || r.Findings[0].State != c.want {
			t.Errorf("saved as %+v: got %+v, want the state %v", c.record, r.Findings, c.want)
		}
		saved, err := finding.Read(file)
		renamed := saved.Cause.String() == present
		if err != nil || renamed != (c.want == finding.StillFailing) || saved.Accepted != c.record.Accepted {
			t.Errorf("saved as %+v: the file now has %+v, %v", c.record, saved.Record, err)
		}
	}
}
