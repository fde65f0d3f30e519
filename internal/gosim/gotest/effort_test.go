package gotest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// buildChoices builds testdata/choices, and returns its tests with a worker for them.
func buildChoices(t *testing.T) ([]runner.Test, *runner.Worker) {
	t.Helper()
	endtoend.Test(t)
	t.Chdir("testdata/choices")
	return endtoend.Build(t, build.Config{})
}

func TestRuntimeKnowsWhatASeedDecides(t *testing.T) {
	tests, w := buildChoices(t)
	kinds := map[string]overlay.Choices{
		"testnothing": 0, "example_nothing": 0, "testgoroutine": overlay.ChoseGoroutine,
		"example_goroutine": overlay.ChoseGoroutine, "testorder": overlay.ChoseOrder, "testclock": overlay.ChoseClock,
		"testrandom": overlay.ChoseRandom,
	}
	for _, test := range tests {
		schedule := test.DefaultSchedule()
		schedule.Trace = true
		o := w.Run(test, schedule, "-test.v")
		for prefix, want := range kinds {
			isWrong := o.Choices&want != want || want == 0 && o.Choices != 0 ||
				o.Choices&overlay.ChoseGoroutine > want&overlay.ChoseGoroutine
			if strings.HasPrefix(strings.ToLower(test.Name), prefix) && (isWrong || o.Failed || o.SetupChoices != 0) {
				t.Errorf("%s: choices %05b and %05b in the setup, want %05b\n%s", test.Name, o.Choices, o.SetupChoices, want, o.Output)
			}
		}
	}
}

// A run that logs its points skips no test, and so shows what skipping must preserve.
func TestUnselectedTestsCostNothingAndChangeNoSchedule(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	tests, w := buildChoices(t)
	test := tests[slices.IndexFunc(tests, func(t runner.Test) bool { return t.Name == "TestGoroutineUnawaited" })]
	run := func(schedule overlay.RunConfig, logging overlay.PointLogging) ([]overlay.Switch, uint64) {
		schedule.PointLog = logging
		return w.Run(test, schedule).Switches, w.Board.Points()
	}
	_, all := run(test.DefaultSchedule(), overlay.LogSyncPoints)
	if _, some := run(test.DefaultSchedule(), overlay.LogNoPoints); all-some < uint64(2*(len(tests)-5)) {
		t.Errorf("%d of %d points are left among %d tests", some, all, len(tests))
	}
	for seed := range uint64(20) {
		schedule := test.SeededSchedule(seed)
		want, _ := run(schedule, overlay.LogSyncPoints)
		got, _ := run(schedule, overlay.LogNoPoints)
		check.Equal(t, "the switches of a seed", got, want)
		schedule.Replay, schedule.Switches = true, want
		got, _ = run(schedule, overlay.LogNoPoints)
		check.Equal(t, "the switches of its replay", got, want)
	}
}

func TestBudgetGoesToTheTestThatHasChoices(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	crowd := ""
	for i := range 30 {
		crowd += fmt.Sprintf("func TestPlain%d(*testing.T) { kept = make([]byte, 1<<20) }\n", i)
	}
	fakebin.EnterModule(t, "crowd", map[string]string{"a_test.go": `package crowd

import (
	"math/rand/v2"
	"sync"
	"testing"
)

var kept []byte

func TestRare(t *testing.T) {
	first, wg := make(chan int, 2), new(sync.WaitGroup)
	wg.Go(func() { first <- 1 })
	wg.Go(func() { first <- 2 })
	wg.Wait()
	if <-first == 2 && rand.IntN(100) == 0 {
		t.Error("rare")
	}
}
` + crowd})
	var events []string
	r, err := Run(t.Context(), &Config{
		Patterns: []string{"."}, Vet: "off", First: 1, Count: search.DefaultSeeds, Budget: search.DefaultBudget, Workers: 1,
		Timeout: time.Minute, FailFast: true,
		Failing: func(test, summary string) { events = append(events, test+": "+summary) },
		Found:   func(f *investigate.Failure) { events = append(events, "found "+f.Name) },
	})
	check.Must(t, err)
	check.Equal(t, "events", events, []string{"TestRare: a_test.go:17: rare", "found TestRare"})
	check.Equal(t, "deterministic, cut short", []int{r.Deterministic(), len(r.CutByTime)}, []int{30, 0})
}

func TestCoverageTakesFewSeeds(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module twice")
	endtoend.Test(t)
	unused := "package frames\n"
	for i := range 1000 {
		unused += fmt.Sprintf("func F%d() int { return 0 }\n", i)
	}
	fakebin.EnterModule(t, "frames", map[string]string{"unused.go": unused, "a_test.go": `package frames

import (
	"math/rand/v2"
	"testing"
)

func TestExchange(*testing.T) {
	link := make(chan int)
	go func() { link <- rand.Int() }()
	<-link
}
`})
	seeds := func(flags ...string) uint64 {
		r, err := Run(t.Context(), &Config{
			Patterns: []string{"."}, Build: flags, Vet: "off", First: 1, Count: 1e6, Budget: 2 * time.Second, Workers: 1,
			Timeout: time.Minute,
		})
		check.Must(t, err)
		return r.Seeds
	}
	if plain, covered := seeds(), seeds("-cover"); 4*covered < 3*plain {
		t.Errorf("%d seeds, and %d with -cover", plain, covered)
	}
}

func TestSetupCanMakeATestDependOnTheSeed(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	fakebin.EnterModule(t, "setup", map[string]string{
		"random/a_test.go": `package a

import (
	"math/rand/v2"
	"testing"
)

var n = rand.IntN(8)

func TestAlone(t *testing.T) {
	if n == 5 {
		t.Error("five")
	}
}
`,
		"goroutine/a_test.go": `package a

import "testing"

var started bool

func init() { go func() { started = true }() }

func TestEmpty(*testing.T) {}

func TestStarted(t *testing.T) { t.Log(started) }
`})
	r, err := Run(t.Context(), &Config{
		Patterns: []string{"./..."}, Vet: "off", First: 1, Count: 40, Budget: search.DefaultBudget, Workers: 1,
		Timeout: time.Minute, Found: func(*investigate.Failure) {},
	})
	check.Must(t, err)
	check.Equal(t, "failed, deterministic", []int{r.Failed, r.Deterministic()}, []int{1, 0})
}
