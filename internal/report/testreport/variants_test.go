package testreport

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
)

func TestFailureIsExplainedByItsOrigin(t *testing.T) {
	const run = "-run '^TestA$' ./a"
	for _, c := range []struct {
		change                     func(*investigate.Failure)
		origin, explanation, flags string
	}{
		{func(*investigate.Failure) {}, "seed 7", "It needs no preemption.", "--seeds 7..7 " + run},
		{func(f *investigate.Failure) { f.ByDefault, f.Test.Sub = true, "b" }, "default schedule",
			"It fails under the default schedule, which has no preemptions.", "-run '^TestA$/b' ./a"},
		{func(f *investigate.Failure) { f.SavedTo, f.Replayed, f.Sampled, f.DataRace = "file", true, 2, true }, "saved schedule",
			"The saved schedule fails; 2 random schedules passed.|It needs no preemption.", run},
		{func(f *investigate.Failure) {
			f.SavedTo, f.NewlySaved, f.FromSeed, f.Reproducible = "file", true, true, false
		},
			"seed 7", "The schedule could not be shrunk.", run},
		{func(f *investigate.Failure) { f.RealTime, f.RealTimeReason = true, "why" }, "seed 7",
			"It ran in real time, where a seed does not always reproduce a run. It fails in virtual time: why",
			"--count 20 --seeds 7..7 " + run},
		{func(f *investigate.Failure) { f.Diverged, f.After, f.SaveErr = true, "TestB", errors.New("full") }, "seed 7",
			"It needs no preemption.|A replay ran differently: the test depends on something that the seed does not " +
				"control.|It " + needsEarlierTests + "|The schedule could not be saved: full",
			"--seeds 7..7 -run '^(TestB|TestA)$' ./a"},
		{func(f *investigate.Failure) { f.ByDefault, f.UnderGoTest = true, true }, "default schedule",
			"It fails under the default schedule, and under plain go test too.", run},
		{func(f *investigate.Failure) { f.RealTime, f.UnderGoTest = true, true }, "as under go test",
			"It passes alone in virtual time, but fails in real time and under plain go test.", run},
	} {
		f := &investigate.Failure{Reproducible: true}
		f.Name, f.Seed, f.Package = "TestA", 7, &build.Package{Args: []string{"./a"}}
		c.change(f)
		have := [3]string{scheduleOrigin(f), strings.Join(circumstanceLines(f), "|"), new(Command).reproduceCommand(f)}
		if want := [3]string{c.origin, c.explanation, "gyre test " + c.flags}; have != want {
			t.Errorf("have %q\nwant %q", have, want)
		}
	}
}

func TestReproduceCommandKeepsFlagsThatAffectTheRun(t *testing.T) {
	f := &investigate.Failure{ByDefault: true}
	f.Name, f.Package = "TestA", &build.Package{Flags: []string{"-race"}}
	c := Command{Short: true, Leaks: true, Skip: "A/b", Args: []string{"-x"}}
	if have, want := c.reproduceCommand(f), "gyre test -race -short --leaks -skip A/b -run '^TestA$' -args -x"; have != want {
		t.Errorf("have %s\nwant %s", have, want)
	}
}

func TestTraceStartsNearTheFirstDifferenceAndIsCut(t *testing.T) {
	const merged = "    Trace, merged with that of a passing schedule"
	for _, c := range []struct {
		steps, differs       int
		heading, first, last string
	}{
		{80, -1, "    Trace:", "g0", "g79"},
		{81, 0, merged + ":", "g0", "and 1 more step"},
		{20, 10, merged + ":", "g0", "g19"},
		{20, 11, merged + ", after 1 common step:", "g1", "g19"},
	} {
		rows := make([]source.Row, c.steps)
		for i := range rows {
			rows[i].Who = fmt.Sprint("g", i)
			if i == c.differs {
				rows[i].Side = source.FailingRun
			}
		}
		var b strings.Builder
		printTrace(&b, rows)
		lines := strings.Split(strings.TrimSuffix(b.String(), "\n"), "\n")
		if lines[0] != c.heading || strings.Fields(lines[1])[0] != c.first || strings.TrimSpace(lines[len(lines)-1]) != c.last {
			t.Errorf("want %+v, have\n%s", c, &b)
		}
	}
}

func TestRestNamesCaveatsOfPassingTests(t *testing.T) {
	p := &build.Package{Tree: source.Tree{Path: "p"}}
	broken := errors.New("q does not build")
	r := &gotest.Result{
		Packages: []gotest.PackageResult{
			{Package: p, HasTestFiles: true, Selected: []string{"TestA", "TestC"}},
			{Package: &build.Package{Tree: source.Tree{Path: "q"}}, HasTestFiles: true, BuildErr: broken},
		},
		Passed: []runner.Test{
			{Package: p, Name: "TestA", Options: runner.Options{AlwaysLeaks: true}, Summary: runner.Summary{Nondeterministic: true}},
			{Package: p, Name: "TestB", After: "TestA"},
			{Package: p, Name: "TestC", Options: runner.Options{RealTime: true}, Summary: runner.Summary{RealTimeReason: "why", Seeds: 1}},
		},
		Broken: []error{broken}, NotReached: []runner.Test{{Package: p, Name: "TestD"}, {Package: p, Name: "TestE"}},
	}
	for _, test := range r.NotReached {
		r.Problems = append(r.Problems, problemOf(test.Name, ""))
	}
	var b strings.Builder
	(&Command{Verbose: true}).Rest(&b, r)
	const want = `TestB (p) fails when run alone, also under go test -run, so the tests before
  it were run first.
TestC (p) passed with 1 seed in real time. It fails in virtual time: why
=== RUN   TestA
    gyre: passed with 0 seeds, but it leaks goroutines, but it ran differently with the same seed
--- PASS: TestA (0.00s)
=== RUN   TestC
    gyre: passed with 1 seed in real time
--- PASS: TestC (0.00s)
FAIL	p	0.000s [2 tests without a verdict]
q does not build
FAIL	q [build failed]
3 tests run, some only with the default schedule: 0 failed, 1 in real time, 2 not reached, ` +
		"1 leaked goroutines, 1 ran differently with the same seed, 1 package failed to build (0 runs, 0s)\n" +
		"Too few seeds to mean much: TestA (0), TestB (0), TestC (1). To run more:\n  gyre test --for 5m -run '^TestA$'\n" +
		"\nFix it. These have no verdict, because why:\n  TestD\n  TestE\n"
	if b.String() != want {
		t.Errorf("have\n%swant\n%s", &b, want)
	}
	if have := summary(&gotest.Result{Broken: r.Broken}); have != "1 package failed to build" {
		t.Errorf("without tests: %q", have)
	}
	have := Progress(progress.Status{Tests: 3, Finished: 1, Runs: 2, Findings: 1, Running: []string{"TestA", "TestB"}})
	if have != "1 of 3 tests done  1 finding  2 runs  running TestA  TestB" {
		t.Errorf("progress: %q", have)
	}
}
