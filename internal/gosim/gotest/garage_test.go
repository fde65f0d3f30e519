package gotest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// A garage is a copy of testdata/garage in the working directory.
type garage struct {
	t     *testing.T
	lines []string // those of garage.go
}

func enterGarage(t *testing.T) garage {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	files := map[string]string{}
	for _, name := range []string{"garage.go", "garage_test.go"} {
		text, err := os.ReadFile(filepath.Join("testdata/garage", name))
		check.Must(t, err)
		files[name] = string(text)
	}
	fakebin.EnterModule(t, "example.com/garage", files)
	return garage{t, strings.Split(files["garage.go"], "\n")}
}

func needRaceDetector(t *testing.T) {
	if _, err := exec.LookPath("gcc"); err != nil {
		t.Skip("the race detector needs a C compiler")
	}
}

func (g garage) config(tests string, flags ...string) *Config {
	return &Config{
		Patterns: []string{"."}, Run: "^Test(" + tests + ")$", Build: flags, Vet: "off", First: 1, Count: 400, Workers: 2,
		Timeout: time.Minute, Shrink: time.Minute, Timing: finding.TimingWarn, Found: func(*investigate.Failure) {},
	}
}

func (g garage) run(c *Config) *Result {
	g.t.Helper()
	r, err := Run(g.t.Context(), c)
	check.Must(g.t, err)
	check.Equal(g.t, "build errors", len(r.Broken), 0)
	return r
}

// label returns the comment at the end of a line of garage.go.
func (g garage) label(file string, line int) string {
	if filepath.Base(file) != "garage.go" {
		return fmt.Sprint(file, ":", line)
	}
	_, label, _ := strings.Cut(g.lines[line-1], "// ")
	return label
}

// describe lists each finding with its tests, and with the labels of its deciding operations.
func (g garage) describe(r *Result) (list []string) {
	for _, f := range r.Details {
		var tests, labels []string
		for _, test := range f.Tests {
			tests = append(tests, strings.TrimPrefix(test.Name, "Test"))
		}
		if f.Failure != nil && f.Failure.Explanation != nil {
			for _, step := range f.Failure.Explanation.Steps {
				labels = append(labels, g.label(step.Stack[0].File, step.Stack[0].Line))
			}
		}
		labels = slices.DeleteFunc(labels, func(label string) bool { return label == "" })
		slices.Sort(tests)
		slices.Sort(labels)
		list = append(list, fmt.Sprint(slices.Compact(tests), slices.Compact(labels)))
	}
	slices.Sort(list)
	return list
}

func (g garage) savedFiles() []string {
	files, err := filepath.Glob("testdata/gyre/*/*")
	check.Must(g.t, err)
	return files
}

func statesOf(r *Result) (states []finding.State) {
	for _, f := range r.Findings {
		states = append(states, f.State)
	}
	return slices.Compact(states)
}

// Each flag must find the bugs whose only scheduling points are atomic operations and plain accesses. What it saves
// must fail without it, and the other way round.
func TestBuildFlagsHideNoBug(t *testing.T) {
	longtest.AtNight(t, "it compiles the standard library for each flag")
	all := []string{"-race", "-race -cover", "-race -trimpath", "-race -gcflags=-l", "-cover", "-trimpath", "-tags=x",
		"-gcflags=-l", "-gcflags=all=-l"}
	for _, flags := range longtest.Tonight(3, all) {
		t.Run(flags, func(t *testing.T) {
			g := enterGarage(t)
			needRaceDetector(t)
			const tests = "AtomicCounter|AtomicPointer"
			for _, builds := range [][2]string{{flags, ""}, {"", flags}} {
				check.Must(t, os.RemoveAll("testdata"))
				check.Equal(t, "failed tests", g.run(g.config(tests, strings.Fields(builds[0])...)).Failed, 2)
				replay := g.config(tests, strings.Fields(builds[1])...)
				replay.Count = 1
				r := g.run(replay)
				check.Equal(t, "replayed", statesOf(r), []finding.State{finding.StillFailing})
				check.Equal(t, "findings", len(r.Findings), 2)
			}
			r := g.run(g.config("PlainCounter", strings.Fields(flags)...))
			// With -race, the lost update is a note of the data race that causes it.
			isLostUpdate := func(f Finding) bool { return strings.Contains(fmt.Sprint(f.Cause, f.Notes), "a car is not counted") }
			check.Equal(t, "the lost update is found", slices.ContainsFunc(r.Details, isLostUpdate), true)
		})
	}
}

func TestDataRaceIsOneFinding(t *testing.T) {
	longtest.AtNight(t, "it investigates several data races")
	g := enterGarage(t)
	needRaceDetector(t)
	r := g.run(g.config("DataRaceInBubble"))
	check.Equal(t, "without -race", []bool{len(r.Findings) == 0, r.LacksRaceDetector()}, []bool{true, true})
	r = g.run(g.config("DataRaceInBubble", "-race"))
	if len(r.Details) != 1 {
		t.Fatalf("findings: %q", g.describe(r))
	}
	f := r.Details[0].Failure
	check.Equal(t, "reports", strings.Count(f.Messages(), "WARNING: DATA RACE"), 1)
	check.Equal(t, "the access is shown", strings.Contains(f.RacingAccesses()[0].Code, "g.plate = plate"), true)
}

// Seeds may share a process only if each makes the same run there as in a process of its own.
func TestSeedsShareProcessesUnderTheRaceDetector(t *testing.T) {
	g := enterGarage(t)
	needRaceDetector(t)
	tests, w := endtoend.Build(t, *g.config("Correct", "-race").forBuild())
	const seeds = 40
	passed, _ := w.RunInOneProcess(tests[0], 1, seeds)
	check.Equal(t, "passed", passed, seeds)
	for i, shared := range w.Board.Runs() {
		alone := w.Run(tests[0], tests[0].SeededSchedule(uint64(1+i)))
		check.Equal(t, fmt.Sprint("the hash of seed ", 1+i), shared.Hash, alone.Hash)
	}
}

func TestOneBugIsOneFinding(t *testing.T) {
	longtest.AtNight(t, "it investigates several failures")
	g := enterGarage(t)
	c := g.config("LastTicket|LastTicketAndReceipts|AtomicCounter")
	want := []string{
		"[AtomicCounter] [enters looks]", "[LastTicket LastTicketAndReceipts] [checks sells]",
		"[LastTicketAndReceipts] [reads writes]",
	}
	check.Equal(t, "findings", g.describe(g.run(c)), want)
	check.Equal(t, "files", len(g.savedFiles()), 4)

	fixed := strings.Replace(strings.Join(g.lines, "\n"), "t.left-- // sells", "if t.left == 0 { return }; t.left--", 1)
	check.Must(t, os.WriteFile("garage.go", []byte(fixed), 0o666))
	check.Equal(t, "after the fix", g.run(g.config("LastTicket")).Outcome(), cli.Holds)
}

func TestBackgroundGoroutinesHideNothing(t *testing.T) {
	longtest.AtNight(t, "it searches several tests to the end")
	g := enterGarage(t)
	for test, labels := range map[string]string{
		"HangBesideTicker": "calls queues", "HangInBubble": "calls queues", "TickerLeftBehind": "reads writes",
	} {
		r := g.run(g.config(test))
		check.Equal(t, "findings", g.describe(r), []string{fmt.Sprintf("[%s] [%s]", test, labels)})
		if strings.HasPrefix(test, "Hang") && len(r.Details) == 1 {
			check.Equal(t, "where "+test+" hangs", g.label(r.Details[0].Failure.Site()), "hangs")
		}
	}
	c := g.config("SlowBesideTicker")
	c.Count = 20
	check.Equal(t, "a long wait", g.describe(g.run(c)), nil)
}

func TestRaceAfterLongWorkIsExplained(t *testing.T) {
	longtest.BeforeMerge(t, "it shrinks a long run")
	g := enterGarage(t)
	c := g.config("RaceAfterLongWork")
	c.FailFast = true
	check.Equal(t, "findings", g.describe(g.run(c)), []string{"[RaceAfterLongWork] [checks sells]"})
}

func TestRaceThatNeedsADelayIsNoTimingAssumption(t *testing.T) {
	longtest.AtNight(t, "it shrinks a schedule with delays")
	g := enterGarage(t)
	for test, want := range map[string]cli.Outcome{"PaymentDuringInspection": cli.Violated, "ShortPayment": cli.Holds} {
		for _, when := range []string{"found", "replayed"} {
			r := g.run(g.config(test))
			check.Equal(t, test+" "+when, []any{r.Outcome(), len(r.Findings)}, []any{want, 1})
		}
	}
}

func TestFailureIsSavedBeforeItIsShrunk(t *testing.T) {
	g := enterGarage(t)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	c := g.config("AtomicCounter")
	c.Failing = func(string, string) { interrupt() }
	r, _ := Run(ctx, c)
	check.Equal(t, "findings and files", []int{len(r.Findings), len(g.savedFiles())}, []int{1, 1})
	c = g.config("AtomicCounter")
	c.Count = 1
	check.Equal(t, "the next run", statesOf(g.run(c)), []finding.State{finding.StillFailing})
	check.Equal(t, "files", len(g.savedFiles()), 1)
}
