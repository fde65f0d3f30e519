package why_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/explain"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/why"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

func TestMain(m *testing.M) { endtoend.Main(m) }

func never() bool { return false }

// traps is the package testdata/traps.
type traps struct {
	source string
	tests  []runner.Test
	worker *runner.Worker
}

// markedLines returns the numbers of the lines of a test that its explanation must name.
func (p *traps) markedLines(name string) (lines []int) {
	inside := false
	for i, line := range strings.Split(p.source, "\n") {
		inside = strings.HasPrefix(line, "func "+name+"(") || inside && line != "}"
		if inside && strings.HasSuffix(line, "// step") {
			lines = append(lines, i+1)
		}
	}
	return lines
}

// failure returns the first failure of a test from a seed on, after shrinking until stopShrinking reports true.
func (p *traps) failure(t *testing.T, name string, seed uint64, stopShrinking func() bool) *investigate.Failure {
	t.Helper()
	test := p.tests[slices.IndexFunc(p.tests, func(test runner.Test) bool { return test.Name == name })]
	for range 20 {
		passed, _ := p.worker.RunInOneProcess(test, seed, 200)
		seed += passed
		if o := p.worker.Run(test, test.SeededSchedule(seed)); o.Failed {
			test.Focus = o.Symptom
			run := &runner.FailedRun{Schedule: test.SeededSchedule(seed), Outcome: o}
			return investigate.Shrink(p.worker, test, run, stopShrinking)
		}
		seed++
	}
	t.Fatalf("%s does not fail", name)
	return nil
}

// explain returns the explanation of f, and the number of processes that it has taken.
func (p *traps) explain(f *investigate.Failure, outOfTime func() bool) (*explain.Explanation, int) {
	before := p.worker.Pool.Runs.Load()
	e, _ := why.Explain(p.worker, f.Test, f.Schedule, f.Symptom, outOfTime)
	return e, int(p.worker.Pool.Runs.Load() - before)
}

// checkExplanation checks that the terminal shows the marked lines of a test, no other steps, and a text.
func (p *traps) checkExplanation(t *testing.T, f *investigate.Failure, pattern string) {
	t.Helper()
	e, runs := p.explain(f, never)
	if e == nil {
		t.Fatalf("no explanation of %v after %d runs", &f.Schedule, runs)
	}
	text, marked := e.Text("    ", 80), p.markedLines(f.Name)
	var named []int
	for _, step := range e.Steps {
		i := slices.IndexFunc(step.Stack, func(f explain.Frame) bool { return slices.Contains(marked, f.Line) })
		if i < 0 || !slices.Contains(strings.Fields(text), step.Stack[i].Position()) {
			t.Fatalf("step %d of %v shows none of the lines %v:\n%s", step.Number, &f.Schedule, marked, text)
		}
		named = append(named, step.Stack[i].Line)
	}
	slices.Sort(named)
	pattern = strings.ReplaceAll(pattern, `g\d+`, `(\w+ \()?g\d+\)?`) // with or without the function that it runs
	if !slices.Equal(slices.Compact(named), marked) || !regexp.MustCompile("(?s)"+pattern).MatchString(text) {
		t.Errorf("want the lines %v and %q for %v:\n%s", marked, pattern, &f.Schedule, text)
	}
	check.Equal(t, "reruns", e.Reruns, runs)
}

func TestExplain(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module, and explains dozens of failures")
	endtoend.Test(t)
	source, err := os.ReadFile("testdata/traps/traps_test.go")
	check.Must(t, err)
	worker, err := os.ReadFile("testdata/traps/worker.go")
	check.Must(t, err)
	fakebin.EnterModule(t, "traps", map[string]string{"traps_test.go": string(source), "worker.go": string(worker)})
	p := &traps{source: string(source)}
	p.tests, p.worker = endtoend.Build(t, build.Config{})

	t.Run("names the deciding lines", p.testNamesDecidingLines)
	t.Run("adds points to a coarse schedule", p.testRefines)
	t.Run("claims nothing without evidence", p.testClaimsNothing)
	t.Run("keeps to its limits", p.testLimits)
}

func (p *traps) testNamesDecidingLines(t *testing.T) {
	const swap = `\n +The test passes if 2 comes before 1\.`
	for name, pattern := range map[string]string{
		"LockInHelper":       `g\d+ runs between two steps of g\d+.*if 4 comes before 2, or if 3 comes before 1\.`,
		"HarmlessLock":       `1 .*ready\.Load.*2 .*ready\.Store.*` + swap,
		"OnlyWakesAnother":   `A delay of .*1 .*count\.Load.*2 .*count\.Add.*` + swap,
		"Unlock":             `1 .*TryLock.*2 .*mu\.Unlock.*` + swap,
		"MapWrite":           `1 +g\d+ +begins a write to the map.*2 +g\d+ +begins a write.*3 +g\d+ +finishes a write`,
		"PlainAccess":        `1 .*if !ready.*2 .*ready = true.*` + swap,
		"LostUpdate":         `1 +g\d+ +reads.*2 +g\d+ +reads.*3 +g\d+ +writes.*4 +g\d+ +writes`,
		"FailsByDefault":     `1 .*started\.Load.*2 .*started\.Store.*` + swap,
		"Deadlock":           `does not get the lock.*if 3 comes before 2, or if 4 comes before 1\.`,
		"Leak":               `1 .*wake <- true.*2 .*<-wake.*` + swap,
		"Timeout":            `lets a timer fire ahead of g\d+.*1 +timer +fires after 3ms.*` + swap,
		"Deadline":           `1 +timer +fires after 3ms.*` + swap,
		"Sleep":              `1 +g\d+ +(wakes up|.*s.free < 0).*` + swap,
		"Elapsed":            `between two uses of the clock.*1 .*reads the clock.*2 .*reads the clock.*before 1, or after 2`,
		"Expiry":             `between two uses of the clock.*1 .*expires = .*2 .*time\.Until`,
		"TimerAndReading":    `between two uses of the clock.*1 .*sets a timer.*2 .*reads the clock`,
		"Timestamp":          `1 .*done\.Load.*2 .*done\.Store.*` + swap,
		"NetworkInBetween":   `1 .*done\.Load.*2 .*done\.Store.*` + swap,
		"Select":             `select decides.*\(takes case <-b at traps_test.go:\d+\).*passes if 1 takes another case`,
		"SelectDefault":      `1 .*select.*\(takes default at traps_test.go:340\).*2 .*close.*` + swap,
		"SelectWaits":        `1 .*select.*\(takes case <-wake at traps_test.go:\d+\).*2 .*wake <- true.*` + swap,
		"SelectInLoop":       `select decides.*\(takes case <-b at traps_test.go:375\).*passes if 1 takes another case`,
		"MapOrder":           `order of a map decides.*passes if 1 gives the map another order`,
		"RandomNumber":       `random number decides.*passes if 1 draws another number`,
		"LostSignal":         `A wake-up is lost.*1 .*bell\.Signal.*2 .*bell\.Wait.*` + swap,
		"LostBroadcast":      `A wake-up is lost.*1 .*gate\.Broadcast.*2 .*gate\.Wait.*` + swap,
		"IdleWaiter":         `1 .*ready\.Load.*2 .*ready\.Store.*` + swap,
		"ContendedLocks":     `from\.Lock.*to\.Lock.*does not get the lock.*if \d comes before \d`,
		"ReaderBehindWriter": `mu\.Lock.*3 .*mu\.RLock.*if 3 comes before [12]`,
		"Worker":             `NewWorker\.func \(g[0-9]+\) gets ahead of g\d+.*` + swap,
	} {
		// Each failing seed shrinks to another schedule, with another way to go wrong.
		for _, seed := range longtest.OrAtNight([]uint64{1}, []uint64{1, 50, 100, 150, 200, 250}) {
			t.Run(fmt.Sprint(name, "/", seed), func(t *testing.T) {
				f, want := p.failure(t, "Test"+name, seed, never), pattern
				if name == "TimerAndReading" && len(f.Switches) > 1 {
					// Besides the delay, this schedule needs a preemption, which puts the callback ahead of the test.
					want = `gets ahead of test.*1 .*fired\.Store.*2 .*fired\.Load.*` + swap
				}
				p.checkExplanation(t, f, want)
			})
		}
	}
}

func (p *traps) testRefines(t *testing.T) {
	for seed := uint64(1); seed < 50; seed++ {
		if f := p.failure(t, "TestBubble", seed, never); f.Modes&overlay.PreemptAllSync == 0 {
			p.checkExplanation(t, f, `gets ahead of g\d+:\n +1 +g\d+ +traps_test.go`)
			return
		}
	}
	t.Fatal("no coarse schedule fails")
}

func (p *traps) testClaimsNothing(t *testing.T) {
	for _, name := range []string{"TestAlwaysFails", "TestOtherOrderFailsToo", "TestPassesOnlyOnce"} {
		f := p.failure(t, name, 1, never)
		f.Switches = nil
		f.Symptom = p.worker.Run(f.Test, f.RunConfig()).Symptom
		check.Must(t, os.RemoveAll("passed"))
		if e, _ := p.explain(f, never); e != nil {
			t.Errorf("%s:\n%s", name, e.Text("", 80))
		}
	}
	if _, err := os.Stat("passed"); err != nil {
		t.Errorf("TestPassesOnlyOnce has not passed: %v", err)
	}
}

func (p *traps) testLimits(t *testing.T) {
	f := p.failure(t, "TestManyRaces", 1, func() bool { return true })
	e, runs := p.explain(f, never)
	if runs < why.MaxReruns-1 || runs > 60 || len(e.Lines(76)) > 20 {
		t.Errorf("%d runs, want nearly all of 60:\n%s", runs, e.Text("", 76))
	}

	f = p.failure(t, "TestUnlock", 1, never)
	_, needed := p.explain(f, never)
	for _, allowed := range []int{0, needed / 2} {
		end := p.worker.Pool.Runs.Load() + uint64(allowed)
		e, runs := p.explain(f, func() bool { return p.worker.Pool.Runs.Load() >= end })
		if runs != allowed || allowed == 0 && e != nil {
			t.Errorf("with time for %d runs, it makes %d:\n%s", allowed, runs, e.Text("", 80))
		}
	}
}
