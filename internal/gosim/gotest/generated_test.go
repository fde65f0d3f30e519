package gotest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// enterCopy makes a module of some files in testdata/types the working directory.
func enterCopy(t *testing.T, names ...string) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	files := map[string]string{}
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join("testdata/types", name))
		check.Must(t, err)
		files[filepath.Base(name)] = string(text)
	}
	fakebin.EnterModule(t, "example.com/desk", files)
}

func searchCalls(t *testing.T, c Config) *Result {
	t.Helper()
	c.Patterns, c.First, c.Workers, c.Timeout, c.Shrink = []string{"./..."}, 1, 2, time.Minute, time.Minute
	c.Vet, c.Found = "off", func(*investigate.Failure) {}
	r, err := Run(t.Context(), &c)
	check.Must(t, err)
	check.Equal(t, "build errors", fmt.Sprint(r.Broken), "[]")
	return r
}

// kindsOf lists the state, the kind and the number of calls of each finding, by test.
func kindsOf(r *Result) map[string]string {
	kinds := map[string]string{}
	for _, f := range r.Details {
		text := string(f.State)
		if f.Failure != nil {
			calls := f.Failure.Input.Calls
			text += fmt.Sprint(" ", f.Failure.Cause().Kind, " ", 1+strings.Count(calls, "\n")-strings.Count(calls, "new "))
		}
		kinds[strings.TrimPrefix(f.Tests[0].Name, "Concurrent")] += text
	}
	return kinds
}

func TestGeneratedCallsAreShrunkSavedAndReplayed(t *testing.T) {
	enterCopy(t, "desk.go", "desk_test.go")
	r := searchCalls(t, Config{Count: 100, Skip: "GoodTray|Empty|Atomic"})
	check.Equal(t, "findings", kindsOf(r), map[string]string{
		"Drawers": "new wrong results 2", "Lamp": "new panic 3", "Bell": "new deadlock 2", "Fan": "new goroutine leak 2",
	})
	// The plain tests must compile beside the constructors, and must not turn those into helpers.
	for i, f := range r.Details {
		check.Must(t, os.WriteFile(fmt.Sprint("pasted", i, "_test.go"), []byte(f.Failure.Described().Input.GoTest), 0o666))
	}
	if out, err := exec.Command("go", "test", "-run", "^$").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	listed, err := List(t.Context(), &Config{Patterns: []string{"."}}, regexp.MustCompile("^Concurrent"))
	check.Must(t, err)
	check.Equal(t, "generated tests", len(listed[0].Selected), 9)
	for i := range r.Details {
		check.Must(t, os.Remove(fmt.Sprint("pasted", i, "_test.go")))
	}

	text, err := os.ReadFile("desk.go")
	check.Must(t, err)
	edited := strings.NewReplacer(
		"d.taken[n] = true\n\treturn true", "was := d.taken[n]\n\td.taken[n] = true\n\treturn !was", // a fix
		"func (b *Bell) Ring() {", "func (b *Bell) Added() {}\n\nfunc (b *Bell) Ring() {",
		"func (f *Fan) Start()", "func (f *Fan) Renamed()",
	).Replace(string(text))
	check.Must(t, os.WriteFile("desk.go", []byte(edited), 0o666))
	files, err := filepath.Glob("testdata/gyre/Concurrent[DBF]*/*")
	check.Must(t, err)
	for i := range files {
		files[i], _ = filepath.Abs(files[i])
	}
	check.Equal(t, "after edits", kindsOf(searchCalls(t, Config{Count: 1, Files: files, Run: "^Concurrent[DBF]"})),
		map[string]string{"Drawers": "fixed", "Bell": "still failing deadlock 2", "Fan": "stale"})
}

func TestAtomicTypeMustBeLinearizable(t *testing.T) {
	longtest.AtNight(t, "it searches several types")
	enterCopy(t, "desk.go", "desk_test.go")
	r := searchCalls(t, Config{Count: 3000, Run: "AtomicClock", FailFast: true}) // About one seed in 500 shows it.
	check.Equal(t, "findings", kindsOf(r), map[string]string{"AtomicClock": "new wrong results 3"})
}

func TestMisuseIsNoFailureAndNoVerdict(t *testing.T) {
	enterCopy(t, "desk.go", "desk_test.go")
	r := searchCalls(t, Config{Count: 100, Run: "GoodTray"})
	check.Equal(t, "outcome", r.Outcome(), cli.Holds)
	n := r.Passed[0].Workload
	check.Equal(t, "checked, compared, discarded", []bool{n.Checked > 0, n.Compared > 0, n.Discarded > 0},
		[]bool{true, true, true})
	check.Equal(t, "if all programs block", searchCalls(t, Config{Count: 4, Run: "Empty"}).Outcome(), cli.Inconclusive)
}

func TestGeneratedCallbacksMayBeSlow(t *testing.T) {
	enterCopy(t, "oven.go", "oven_test.go")
	r := searchCalls(t, Config{Count: 200, Run: "Oven", FailFast: true})
	check.Equal(t, "findings", kindsOf(r), map[string]string{"Oven": "new panic 2"})
	check.Equal(t, "a callback is slow", strings.Contains(r.Details[0].Failure.Input.Calls, "slow func{}"), true)
}

func TestGeneratedCallsAreNotBlamedForTheTimeOfDay(t *testing.T) {
	enterCopy(t, "oven.go", "oven_test.go")
	r := searchCalls(t, Config{Count: 200, Run: "Calendar"})
	check.Equal(t, "findings", kindsOf(r), map[string]string{})
	check.Equal(t, "results were compared", len(r.Passed) == 1 && r.Passed[0].Workload.Compared > 0, true)
}

// summariesOf lists the state and the message of each finding.
func summariesOf(r *Result) (summaries []string) {
	for _, f := range r.Details {
		summaries = append(summaries, fmt.Sprint(f.State, " ", regexp.MustCompile(`^\S+:\d+: | between .*`).
			ReplaceAllString(f.Summary, "")))
	}
	return slices.Sorted(slices.Values(summaries))
}

func TestRacesOnOneFieldAreOneFindingUnlessAnEarlierFileNamesTheirLines(t *testing.T) {
	longtest.AtNight(t, "it searches several times with the race detector")
	needRaceDetector(t)
	enterCopy(t, "oven.go", "oven_test.go")
	config := Config{Count: 8, Run: "Meter", Build: []string{"-race"}}
	check.Equal(t, "findings", summariesOf(searchCalls(t, config)), []string{"new data race on Meter.reading"})

	// Revision 888f42a3 has accepted the race of Reset with a read. That covers none between two calls of Reset.
	check.Must(t, os.RemoveAll("testdata"))
	check.Must(t, os.CopyFS("testdata/gyre/ConcurrentMeter", os.DirFS(filepath.Join(typesDir, "released"))))
	check.Equal(t, "findings beside the file", summariesOf(searchCalls(t, config)),
		[]string{"known data race on Meter.reading", "new data race on Meter.reading"})
}

func TestRaceOnAGeneratedCallbackIsPartOfThatOnItsField(t *testing.T) {
	needRaceDetector(t)
	enterCopy(t, "hooks/hooks.go", "hooks/hooks_test.go")
	r := searchCalls(t, Config{Count: 8, Build: []string{"-race"}})
	check.Equal(t, "findings", summariesOf(r), []string{"new data race on Hooks.list"})
}

func TestRaceOnAGeneratedCallbackIsNoPartOfAnUnrelatedOne(t *testing.T) {
	longtest.AtNight(t, "it investigates two races")
	needRaceDetector(t)
	enterCopy(t, "hooks/bell.go")
	r := searchCalls(t, Config{Count: 16, Types: true, Build: []string{"-race"}})
	check.Equal(t, "the races on the count and on the callback", len(r.Details), 2)
}

var typesDir, _ = filepath.Abs("testdata/types")

func TestTypesGetRealInstances(t *testing.T) {
	longtest.AtNight(t, "it investigates seven findings")
	needRaceDetector(t)
	enterCopy(t, "instances/instances.go", "instances/instances_test.go")
	r := searchCalls(t, Config{Count: 16, Types: true, Build: []string{"-race"}})
	var want []string
	for _, field := range strings.Fields(
		"Board.notes Dial.calls Pump.strokes Rack.looks Tally.marks Valve.limit largeShed.tools") {
		want = append(want, "new data race on "+field)
	}
	check.Equal(t, "findings", summariesOf(r), want)
	check.Must(t, os.Remove("instances_test.go"))
	for i, f := range r.Details {
		text := f.Failure.Described().Input.GoTest
		check.Must(t, os.WriteFile(fmt.Sprint("pasted", i, "_test.go"), []byte(text), 0o666))
	}
	if out, err := exec.Command("go", "test", "-vet=off", "-run", "^$").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

func TestLostWakeUpIsToldFromCallsThatAreRightToBlock(t *testing.T) {
	longtest.AtNight(t, "it searches twelve types")
	enterCopy(t, "waiters/waiters.go")
	r := searchCalls(t, Config{Count: 150, Types: true})
	var got []string
	for _, f := range r.Details {
		got = append(got, fmt.Sprint(f.Tests[0].Name, " ", f.Failure.Cause().Class, " ", f.Fails))
	}
	check.Equal(t, "findings", slices.Sorted(slices.Values(got)), []string{
		"ConcurrentCounter waiter not woken false", "ConcurrentLockers lost wake-up true", "ConcurrentMailbox  true",
		"ConcurrentSeats lost wake-up true",
	})
	check.Equal(t, "the tests with warnings", r.Warned(), 1)
	for _, test := range r.Passed {
		check.Equal(t, test.Name+" has had many programs", test.Workload.Checked > 100, true)
	}
}

func TestWrittenConstructorSuppliesArguments(t *testing.T) {
	enterCopy(t, "oven.go", "oven_test.go")
	r := searchCalls(t, Config{Count: 100, Run: "Safe", FailFast: true})
	check.Equal(t, "findings", kindsOf(r), map[string]string{"Safe": "new panic 2"})
	check.Equal(t, "the calls", r.Details[0].Failure.Input.Calls, "A c.Open(v1)\nB c.Open(v1)")
}

func TestTypesNeedNoTestAndReachNoFile(t *testing.T) {
	enterCopy(t, "desk.go")
	// The calls may use the temporary directory.
	dir, err := os.MkdirTemp("/var/tmp", "gyre")
	if err != nil {
		t.Skip("there is no second temporary directory: ", err)
	}
	t.Cleanup(func() { check.Must(t, os.RemoveAll(dir)) })
	precious := filepath.Join(dir, "file")
	check.Must(t, os.WriteFile(precious, nil, 0o666))
	t.Setenv("PRECIOUS", precious)
	check.Must(t, os.Mkdir("onlytests", 0o777))
	check.Must(t, os.WriteFile("onlytests/a_test.go", []byte("package onlytests\n"), 0o666))

	r := searchCalls(t, Config{Count: 60, Types: true, Run: "Drawers|Shredder|Notepad"})
	check.Equal(t, "findings", kindsOf(r), map[string]string{"Drawers": "new wrong results 2"})
	check.Equal(t, "wrong results only warn", r.Outcome(), cli.Holds)
	check.Equal(t, "the shredder has run", r.Passed[0].Workload.Checked > 0, true)
	_, err = os.Stat(precious)
	check.Must(t, err)
	check.Equal(t, "a later run without --types", searchCalls(t, Config{Count: 1}).Outcome(), cli.Holds)
}

func TestCorrectTypesOfTheStandardLibraryPass(t *testing.T) {
	longtest.AtNight(t, "it tries two dozen types")
	enterCopy(t, "correct/correct_test.go")
	r := searchCalls(t, Config{Count: 200})
	for _, f := range r.Details {
		t.Errorf("%s: %s", f.Tests[0].Name, f.Cause)
		if f.Failure != nil {
			t.Logf("%s\n%s", f.Failure.Input.Calls, f.Failure.Messages())
		}
	}
	check.Equal(t, "outcome", r.Outcome(), cli.Holds)
}

func TestRapidInputIsShrunkWithItsSchedule(t *testing.T) {
	longtest.AtNight(t, "it shrinks an input and a schedule")
	goMod, err := os.ReadFile("../../../go.mod")
	check.Must(t, err)
	goSum, err := os.ReadFile("../../../go.sum")
	check.Must(t, err)
	enterCopy(t, "rapid/rapid_test.go")
	lines := strings.Split(string(goMod), "\n")
	rapid := lines[slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, "/rapid ") })]
	check.Must(t, os.WriteFile("go.mod", []byte("module p\n\ngo 1.26\n\nrequire "+rapid+"\n"), 0o666))
	check.Must(t, os.WriteFile("go.sum", goSum, 0o666))
	for _, state := range []finding.State{finding.New, finding.StillFailing} {
		r := searchCalls(t, Config{Count: 5, FailFast: true})
		check.Equal(t, "states", statesOf(r), []finding.State{state})
		if messages := r.Details[0].Failure.Messages(); !strings.Contains(messages, "lost with [70 70]") {
			t.Errorf("%s: the input is not the smallest:\n%s", state, messages)
		}
	}
}

// A failure in a shared process counts only if its seed fails alone too.
func TestGeneratedRunIsTheSameInAnyProcess(t *testing.T) {
	enterCopy(t, "desk.go", "desk_test.go")
	tests, w := endtoend.Build(t, build.Config{Run: "ConcurrentDrawers|ConcurrentBell|ConcurrentLamp"})
	inputs := map[string]string{
		"ConcurrentBell": "A c.Ring()\nB c.Await(context.Background(), Loud())",
		"ConcurrentLamp": "first r1 := c.Borrow(\"a\")\nA r1.Return()\nB c.Borrow(\"a\")",
	}
	for _, test := range tests {
		test.Input.Calls = inputs[test.Name]
		const seeds = 80
		var alone, shared []uint64
		for seed := uint64(1); seed <= seeds; seed++ {
			if w.Run(test, test.SeededSchedule(seed)).Failed {
				alone = append(alone, seed)
			}
		}
		for seed := uint64(1); seed <= seeds; seed++ {
			passed, last := w.RunInOneProcess(test, seed, seeds+1-seed)
			seed += passed
			if last.Failed {
				shared = append(shared, seed)
			}
		}
		check.Equal(t, "some fail", len(alone) > 1, true)
		if test.Input.Calls == "" { // A search hears of each symptom once.
			alone = alone[:1]
		}
		check.Equal(t, "the seeds with which "+test.Name+" fails", shared, alone)
	}
}

// A package that uses sync.Map compiles its own copy of that type's code, whose atomic operations are calls. The caches
// of package reflect then use that copy too, and earlier runs have filled them. Those runs may also leave timers.
func TestEarlierRunsDoNotChangeGeneratedRuns(t *testing.T) {
	longtest.AtNight(t, "it repeats many generated runs")
	enterCopy(t, "correct/correct_test.go")
	tests, w := endtoend.Build(t, build.Config{Run: "Map$|ExpvarInt|Timer"})
	check.Equal(t, "the number of tests", len(tests), 4)
	for _, test := range tests {
		for seed := uint64(1); seed <= 8; seed++ {
			passed, shared := w.RunInOneProcess(test, 1, seed)
			check.Equal(t, "the seeds that pass", passed, seed)
			alone := w.Run(test, test.SeededSchedule(seed))
			check.Equal(t, fmt.Sprintf("the run hash of %s with seed %d", test.Name, seed), shared.Hash, alone.Hash)
		}
	}
}

func TestEndlessRecursionEndsEarlyAndIsNoFinding(t *testing.T) {
	enterCopy(t, "endless/endless_test.go")
	tests, w := endtoend.Build(t, build.Config{Run: "ConcurrentRing"})
	out := w.Run(tests[0], tests[0].SeededSchedule(1))
	check.Equal(t, "the run has failed", out.Failed, false)
	check.Equal(t, "the stack has ended at 32 MB", strings.Contains(out.Output, "exceeds 33554432-byte limit"), true)
	check.Equal(t, "outcome", searchCalls(t, Config{Count: 2}).Outcome(), cli.Inconclusive)
}
