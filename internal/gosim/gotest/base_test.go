package gotest

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/overlay"
)

// counterTests returns a file whose tests lose an update under some schedules.
func counterTests(tests ...string) string {
	text := `package counter

import (
	"sync"
	"sync/atomic"
	"testing"
)

func count(t *testing.T) {
	var n atomic.Int32
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() { n.Store(n.Load() + 1) })
	}
	wg.Wait()
	if n.Load() != 2 {
		t.Error("lost")
	}
}
`
	for _, name := range tests {
		text += "\nfunc " + name + "(t *testing.T) { count(t) }\n"
	}
	return text
}

func TestFindingStaysNewUnlessTheBaseShowsItToo(t *testing.T) {
	endToEnd(t)
	const alwaysFails = "\nfunc TestAlways(t *testing.T) { t.Error(\"wrong\") }\n"
	enterModule(t, "m", map[string]string{
		"old/a_test.go": counterTests("TestOld") + alwaysFails, "broken/a_test.go": counterTests("TestA") + "var _ = x\n",
	})
	base := commitAsBase(t)
	must(t, errors.Join(os.Mkdir("added", 0o777), rewrite("added/a_test.go", counterTests("TestA")),
		rewrite("broken/a_test.go", counterTests("TestA")),
		rewrite("old/a_test.go", counterTests("TestOld", "TestAdded")+alwaysFails)))
	r, _ := runSearch(t, func(c *Config) { c.Patterns, c.Base, c.Timing = []string{"./..."}, base, finding.TimingOff })
	got := map[string]string{}
	for _, f := range r.Details {
		for i, test := range f.Tests {
			got[test.Package.Path+"."+test.Name] = string(f.States[i].State) + ": " + strings.Join(f.States[i].Notes, "; ")
		}
	}
	const notCompared = "new: it was not compared with the base: "
	for test, want := range map[string]string{
		"m/old.TestOld":    "pre-existing: the base has it too: ",
		"m/old.TestAlways": "new: it fails under plain go test too",
		"m/old.TestAdded":  notCompared + "it has no test TestAdded",
		"m/added.TestA":    notCompared + "it does not have the package",
		"m/broken.TestA":   notCompared + "it does not build: ",
	} {
		if !strings.HasPrefix(got[test], want) {
			t.Errorf("%s: got %q, want %q", test, got[test], want)
		}
	}
	// The pre-existing finding is not saved, and the comparison leaves nothing else behind.
	status, err := exec.Command("git", "status", "--porcelain", "old").Output()
	must(t, err)
	expect(t, "changes", string(status), " M old/a_test.go\n?? old/testdata/\n")
	saved, _ := os.ReadDir("old/testdata/gyre")
	expect(t, "tests with schedules", len(saved) == 1 && saved[0].Name() == "TestAdded", true)
}

func TestRunOfTheBaseCountsOnlyIfItFailsAsEasily(t *testing.T) {
	test, delay := Test{Package: fakePackage(t), Name: "TestA"}, delayAt(1, time.Second)
	both := failsWith(failsAt(5).output + failsAt(4).output)
	for name, c := range map[string]struct {
		needs switches
		base  fakeResult
		want  bool
	}{
		"passes":                {nil, fakeResult{}, false},
		"fails":                 {nil, failsAt(4), true},
		"fails elsewhere":       {nil, failsAt(5), false},
		"fails there too":       {nil, both, true},
		"only it needs a delay": {nil, failsAt(4).after(delay), false},
		"both need a delay":     {switches{delay}, failsAt(4).after(delay), true},
		"it needs no delay":     {switches{delay}, failsAt(4), true},
	} {
		compared := &comparison{failure: failureOf(test, c.needs...), baseTest: test}
		expect(t, name, compared.failsOnBase(new(c.base.outcomeOf(test))), c.want)
	}
}

func TestSampleRunsOneSeedOnBothVersions(t *testing.T) {
	f := newFake(t, passes)
	const seed = 12 // it injects delays
	for delays, made := range map[overlay.Modes]switches{0: nil, delayModes: {delayAt(1, time.Second)}} {
		c := &comparison{failure: failureOf(f.test, made...), baseTest: f.test, firstSeed: seed - 2, worker: f.worker}
		c.failure.focus = inFirst
		for _, failing := range []int{0, 1} {
			f.set(failsIf(func(r fakeRun) bool { return r.number == failing }))
			change, base, err := c.Sample(t.Context(), 2)
			must(t, err)
			expect(t, "the change and the base fail", []bool{change, base}, []bool{failing == 0, failing == 1})
			expect(t, "processes", f.history(), "12 12")
			expect(t, "delays", []overlay.Modes{f.asked()[0].Modes & delayModes, f.asked()[1].Modes & delayModes},
				[]overlay.Modes{delays, delays})
		}
	}
}

func TestComparisonLeavesTheBudgetToTheSearch(t *testing.T) {
	f := newFake(t, passes)
	s, _ := f.search(Config{}, "TestA")
	p, base := f.test.Package, &baseVersion{search: s}
	base.builds.Store(p, func() (*Package, error) { return p, nil })
	c, err := base.Open(t.Context(), &runFailure{Case: &testCase{state: s.tests[0], failure: failureOf(f.test)}})
	must(t, err)
	for n := 0; f.cpu == 0; n++ { // The clock may be too coarse for one process.
		_, _, err := c.Sample(t.Context(), n)
		must(t, err)
	}
	c.Close()
	expect(t, "the CPU time of the package", p.cpu.Load(), 0)
	w, release := s.acquireWorker(s.tests[0], time.Time{})
	defer release()
	expect(t, "later runs are charged to the package", w.account, nil)
}
