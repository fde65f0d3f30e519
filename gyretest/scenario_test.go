package gyretest_test

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"gyre/checker"
	"gyre/gyretest"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
	"gyre/model/hosting"
	"gyre/model/router"
	"gyre/sim"
)

const (
	restart = "cluster controllers=3 routers=1\nservice web on rtr1\nset latency=50ms\n1m restart rtr1\nsettle 45m"
	edits   = "cluster controllers=3 routers=2\nservice web on rtr1\n5m restart rtr2\n6m touch web\n7m snapshot ctl1\nsettle 45m"
)

var keepsRows = checker.Check{Name: "keeps-rows", Func: func(h *checker.History) error {
	for _, t := range h.Terminators {
		if t.Deleted != sim.Never {
			return fmt.Errorf("%s on %s went at %v", t.Service, t.Router, t.Deleted)
		}
	}
	return nil
}}

func (r *recorder) Fatal(args ...any) { r.Error(args...) }

// run calls TestScenario as a test of its own, with some flags and their values, and returns what it reports.
func run(t *testing.T, s gyretest.Scenario, flags ...string) (r *recorder) {
	for pair := range slices.Chunk(append([]string{"test.short", "false"}, flags...), 2) {
		value := flag.Lookup(pair[0]).Value
		defer value.Set(value.String())
		value.Set(pair[1])
	}
	t.Run("", func(t *testing.T) {
		r = &recorder{TB: t}
		gyretest.TestScenario(r, s)
	})
	r.TB, r.raw, r.text = t, r.text, strings.Join(strings.Fields(r.text), " ")
	return r
}

func (r *recorder) expect(fails bool, parts ...string) *recorder {
	r.TB.Helper()
	missing := slices.DeleteFunc(parts, func(part string) bool { return strings.Contains(r.text, part) })
	if r.failed != fails || len(missing) > 0 {
		r.TB.Fatalf("failed is %t, want %t; the report lacks %q:\n%s", r.failed, fails, missing, r.raw)
	}
	return r
}

func onlyFile(t *testing.T) string {
	t.Helper()
	files, _ := filepath.Glob("testdata/simtest/*/*.txt")
	if len(files) != 1 {
		t.Fatalf("have the files %q, want one", files)
	}
	return files[0]
}

func TestSpinIsSavedFixedAndReturns(t *testing.T) {
	t.Chdir(t.TempDir())
	old, fixed := gyretest.Scenario{Text: restart, Version: "1.2.2"}, gyretest.Scenario{Text: restart, Version: "1.3.2", Seeds: 3}
	r := run(t, old).expect(true, "new: A terminator is created and deleted over and over (no-spin in 1.2.2)", "controllers=2", "One cycle", "not linearizable", "go test . -run")
	if lines := strings.Count(r.raw, "\n"); lines > 35 {
		t.Errorf("the report has %d lines:\n%s", lines, r.raw)
	}
	run(t, old).expect(true, " 1 still failing;")
	run(t, fixed).expect(false, "1 fixed")
	run(t, old, "gyre.replay", onlyFile(t)).expect(true, "still failing: A terminator is created and deleted")
}

func TestSpinUnderTheConditionsOfItsReportIsSavedAndFixed(t *testing.T) {
	text, err := os.ReadFile("../scenarios/first/three-conditions.txt")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	old := gyretest.Scenario{Text: string(text), Version: "1.2.2"}
	run(t, old).expect(true, "new: A terminator is created and deleted over and over (no-spin in 1.2.2)")
	run(t, old, "gyre.replay", onlyFile(t)).expect(true, "still failing: A terminator is created and deleted")
	run(t, gyretest.Scenario{Text: old.Text, Version: "1.3.2", Seeds: 5}).expect(false, "1 fixed")
}

func TestAcceptanceCoversOnlyItsFinding(t *testing.T) {
	t.Chdir(t.TempDir())
	s := gyretest.Scenario{Text: restart, Version: "1.2.2", Seeds: 3}
	run(t, s).expect(true)
	run(t, s, "gyre.replay", onlyFile(t), "gyre.accept", "later").expect(false)
	run(t, s).expect(false, "known")
	s.Checks = []checker.Check{keepsRows}
	run(t, s).expect(true, "new: keeps-rows")
}

func TestCheckIsShrunkSavedAndReplayed(t *testing.T) {
	for name, registry := range map[string]router.Maker{"alone": nil, "with a registry": hosting.New} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			s := gyretest.Scenario{Text: edits, Seeds: 3, Registry: registry}
			run(t, s).expect(false)
			checked := s
			checked.Checks = []checker.Check{keepsRows}
			run(t, checked).expect(true, "keeps-rows fails", "web on rtr1 went", "3 directives shrunk to 1", "settle 45m")
			run(t, checked, "gyre.replay", onlyFile(t)).expect(true, "still failing: keeps-rows")
			run(t, s, "gyre.replay", onlyFile(t)).expect(true, "is about the check keeps-rows", "Run the test that has the check")
			run(t, s).expect(false, "is stale", "no check keeps-rows any more")
			run(t, checked, "gyre.accept", "later").expect(false, "1 known")
			checked.Checks[0].Func = func(*checker.History) error { return errors.New("something else") }
			run(t, checked).expect(true, "new: keeps-rows", "something else")
		})
	}
}

func TestShrinkingKeepsWhatACheckLooksFor(t *testing.T) {
	t.Chdir(t.TempDir())
	isHosted := checker.Check{Name: "hosted", Func: func(h *checker.History) error {
		if !slices.ContainsFunc(h.Terminators, func(t checker.Terminator) bool { return t.Deleted == sim.Never }) {
			return errors.New("nothing is hosted")
		}
		return nil
	}}
	// A documented bug loses the terminator, and is no excuse.
	s := gyretest.Scenario{Text: strings.Replace(restart, "1m restart rtr1", "9m delete web on rtr1", 1), Seeds: 1,
		Version: "ziti-2.1.0", Checks: []checker.Check{isHosted}, Violates: []string{"no-missing", "agree", "reachable"}}
	run(t, s).expect(true, "hosted fails", "delete web")
	s.Version, s.Violates = "reference", nil
	run(t, s).expect(false, "1 fixed")
}

func TestMistakesAreNamed(t *testing.T) {
	calls := 0
	check := func(f func(*checker.History) error) []checker.Check { return []checker.Check{{Name: "mine", Func: f}} }
	panics := check(func(h *checker.History) error { return errors.New(h.Steps[9].Text) })
	for want, s := range map[string]gyretest.Scenario{
		"did you mean reference?":                  {Version: "referenc"},
		"the nearest are 1.6.3":                    {Version: "1.6.4"},
		"give each a subtest":                      {Version: "1.2.2,1.3.2"},
		"did you mean no-spin?":                    {Violates: []string{"spin"}},
		"did you mean restart.txt?":                {File: "testdata/restrat.txt"},
		"both a File and a Text":                   {File: "restart.txt", Text: restart},
		"scenario:4":                               {Text: strings.Replace(restart, "restart", "reboot", 1)},
		"name of a built-in property":              {Text: restart, Checks: []checker.Check{{Name: "agree"}}},
		"panics with seed 1, at scenario_test.go:": {Text: restart, Checks: panics, Violates: []string{"mine"}},
		"no seed has violated them: no-spin":       {File: "restart.txt", Version: "1.3.2", Violates: []string{"no-spin"}},
		"newer than what Gyre knows":               {Text: restart, Version: "9.0.0"},
		"settle for longer":                        {Text: strings.Replace(restart, "45m", "1s", 1)},
		"no client reaches web":                    {Text: strings.Replace(restart, "restart", "crash", 1) + " without=rtr1"},
		"the check mine is not deterministic": {Text: restart, Checks: check(func(*checker.History) error {
			calls++
			return []error{nil, errors.New("odd")}[calls%2]
		})},
	} {
		t.Run(want, func(t *testing.T) {
			t.Chdir(t.TempDir())
			os.WriteFile("restart.txt", []byte("\uFEFF"+strings.ReplaceAll(restart, "\n", "\r\n")), 0o666)
			s.Seeds = 1
			run(t, s).expect(true, strings.Split(want, ", at ")...)
		})
	}
}

func TestPinnedBugExcusesNoOther(t *testing.T) {
	t.Chdir(t.TempDir())
	s := gyretest.Scenario{Text: restart, Version: "1.2.2", Seeds: 3, Violates: []string{"no-spin"}}
	run(t, s).expect(false)
	s.Text = strings.Replace(restart, "settle", "20m delete web on rtr1\nsettle", 1)
	run(t, s).expect(true, "new: ")
}

func TestFileOfAPinnedBugIsKnown(t *testing.T) {
	t.Chdir(t.TempDir())
	s := gyretest.Scenario{Text: restart, Version: "1.2.2", Seeds: 3}
	run(t, s).expect(true, "Cause:", "did not know rtr1's session", "One cycle", "bug B01: ", "fix upgrade to ")
	s.Violates = []string{"no-spin"}
	r := run(t, s)
	if r.expect(false, "1 known"); strings.Contains(r.text, "stale") {
		t.Errorf("the file still shows its bug, but: %s", r.text)
	}
}

func TestGeneratedScenariosExcuseOnlyDocumentedBugs(t *testing.T) {
	longtest.BeforeMerge(t, "it attributes the failures of 50 generated scenarios")
	t.Chdir(t.TempDir())
	run(t, gyretest.Scenario{Seeds: 50}).expect(false, "50 seeds in", "known")
	run(t, gyretest.Scenario{Version: "1.2.2"}).expect(true, "no-spin in 1.2.2")
}

func TestPassSaysThatNothingWasHosted(t *testing.T) {
	text := strings.Replace(restart, "1m restart", "10m toggle web on rtr1 every=2s until=10m4s\n13m restart", 1)
	run(t, gyretest.Scenario{Text: text, Seeds: 1}).expect(false, "toggle leaves web removed", "13m restart rtr1")
}

// late is a test whose -timeout has run out.
type late struct{ *recorder }

func (late) Deadline() (time.Time, bool) { return time.Unix(1, 0), true }

func TestFlagsOfGoTest(t *testing.T) {
	s := gyretest.Scenario{Text: restart, Seeds: 10}
	run(t, s, "test.short", "true").expect(false, "2 seeds")
	run(t, s, "test.short", "true", "gyre.seeds", "3").expect(false, "3 seeds")
	r := &recorder{TB: t}
	gyretest.TestScenario(late{r}, s)
	r.expect(true, "time ran out")
}

func TestParallelTestsKeepTheirChecks(t *testing.T) {
	for i := range 4 {
		t.Run("", func(t *testing.T) {
			t.Parallel()
			s := gyretest.Scenario{Text: edits, Seeds: 3}
			if i%2 == 0 {
				s.Checks, s.Violates = []checker.Check{keepsRows}, []string{keepsRows.Name}
			}
			gyretest.TestScenario(t, s)
		})
	}
}

func TestRapidFindsTheSpinAndSavesNothing(t *testing.T) {
	t.Chdir(t.TempDir())
	planted.Found(t, "the spin", func(t *rapid.T) {
		text := strings.Replace(restart, "50ms", fmt.Sprint(rapid.IntRange(1, 200).Draw(t, "latency"), "ms"), 1)
		gyretest.TestScenario(t, gyretest.Scenario{Text: text, Version: "1.2.2"})
	})
	if files, _ := os.ReadDir("."); len(files) > 0 {
		t.Errorf("it has left %v", files)
	}
}

func TestMemoryDoesNotGrowWithTheSeeds(t *testing.T) {
	longtest.BeforeMerge(t, "it runs 1,000 seeds")
	var heap []int64
	probe := checker.Check{Name: "probe", Func: func(h *checker.History) error {
		if h.Seed%500 == 0 {
			var stats runtime.MemStats
			runtime.GC()
			runtime.GC() // The first leaves the contents of pools.
			runtime.ReadMemStats(&stats)
			heap = append(heap, int64(stats.HeapAlloc))
		}
		return nil
	}}
	const text = "cluster controllers=1 routers=1\nservice web on rtr1\nsettle 1m"
	run(t, gyretest.Scenario{Text: text, Version: "reference", Seeds: 1000, Checks: []checker.Check{probe}}).expect(false)
	if perSeed := (heap[1] - heap[0]) / 500; perSeed > 200 {
		t.Errorf("each seed keeps %d bytes", perSeed)
	}
}

func TestStepThatExplainsNothingDoesNotHideAnOutage(t *testing.T) {
	file, err := filepath.Abs("../scenarios/first/clock-steps.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, registry := range []router.Maker{nil, hosting.New} {
		t.Chdir(t.TempDir())
		s := gyretest.Scenario{File: file, Version: "ziti-2.1.0", Seeds: 1, Registry: registry}
		why := "with ziti-fixed, the same steps cause"
		if registry != nil {
			why = "does not explain that: the reference has no such outage"
		}
		run(t, s).expect(true, "(reachable in", "ziti-2.1.0)", why)
		saved, _ := filepath.Glob("testdata/simtest/*/*.txt")
		if len(saved) != 1 {
			t.Fatalf("saved: %v", saved)
		}
		if text, _ := os.ReadFile(saved[0]); registry != nil && strings.Contains(string(text), "skew") {
			t.Errorf("the saved scenario has the step:\n%s", text)
		}
		run(t, s).expect(true, "saved by an earlier run")
		s.Version, s.Registry = "ziti-2.1.0-S33", nil
		run(t, s).expect(false, "fixed")
	}
}

func TestFixedReleasePassesWhatAnOpenBugFails(t *testing.T) {
	t.Chdir(t.TempDir())
	const lateAllow = "cluster controllers=1 routers=1\n1m bind web on rtr1\n1m5s allow web on rtr1\nsettle 30m"
	run(t, gyretest.Scenario{Text: lateAllow, Seeds: 3}).expect(true, "S33")
	run(t, gyretest.Scenario{Text: lateAllow, Seeds: 3, Version: "ziti-fixed"}).expect(false, "1 fixed")
}
