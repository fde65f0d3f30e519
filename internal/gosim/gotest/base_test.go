package gotest

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"gyre/internal/campaign/rerun"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
	"gyre/internal/testkit/longtest"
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
	longtest.BeforeMerge(t, "it builds several versions of a module")
	endtoend.Test(t)
	const alwaysFails = "\nfunc TestAlways(t *testing.T) { t.Error(\"wrong\") }\n"
	fakebin.EnterModule(t, "m", map[string]string{
		"old/a_test.go": counterTests("TestOld") + alwaysFails, "broken/a_test.go": counterTests("TestA") + "var _ = x\n",
	})
	base := commitAsBase(t)
	check.Must(t, errors.Join(os.Mkdir("added", 0o777), rewrite("added/a_test.go", counterTests("TestA")),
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
	check.Must(t, err)
	check.Equal(t, "changes", string(status), " M old/a_test.go\n?? old/testdata/\n")
	saved, _ := os.ReadDir("old/testdata/gyre")
	check.Equal(t, "tests with schedules", len(saved) == 1 && saved[0].Name() == "TestAdded", true)
}

func TestRunOfTheBaseCountsOnlyIfItFailsAsEasily(t *testing.T) {
	test, delay := runner.Test{Package: fakerun.Package(t), Name: "TestA"}, fakebin.DelayAt(1, time.Second)
	both := fakebin.FailsWith(fakebin.FailsAt(5).Output + fakebin.FailsAt(4).Output)
	for name, c := range map[string]struct {
		needs fakebin.Switches
		base  fakebin.Result
		want  rerun.Outcome
	}{
		"passes":                {nil, fakebin.Result{}, rerun.Pass},
		"fails":                 {nil, fakebin.FailsAt(4), rerun.Fail},
		"fails elsewhere":       {nil, fakebin.FailsAt(5), rerun.Unresolved},
		"fails there too":       {nil, both, rerun.Fail},
		"only it needs a delay": {nil, fakebin.FailsAt(4).After(delay), rerun.Unresolved},
		"both need a delay":     {fakebin.Switches{delay}, fakebin.FailsAt(4).After(delay), rerun.Fail},
		"it needs no delay":     {fakebin.Switches{delay}, fakebin.FailsAt(4), rerun.Fail},
	} {
		compared := &testVersion{failure: failureOf(test, c.needs...), test: test}
		check.Equal(t, name, compared.outcomeOf(new(fakerun.OutcomeFor(c.base, test))), c.want)
	}
}

func TestSampleHasDelaysOnlyIfTheFailureHasOne(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	s, _ := subjectOn(f, Config{}, "TestA")
	const seed = 12 // it injects delays
	for delays, made := range map[overlay.Modes]fakebin.Switches{0: nil, runner.DelayModes: {fakebin.DelayAt(1, time.Second)}} {
		f.Set(fakebin.FailsIf(func(r fakebin.Run) bool { return r.Number == 1 }))
		v := &testVersion{subject: s.subject, failure: failureOf(f.Test, made...), test: f.Test, firstSeed: seed - 2}
		tally, err := v.Sample(t.Context(), 2, 4)
		check.Must(t, err)
		check.Equal(t, "both processes count as work", v.Work() >= search.WorkOf(2*runner.StepsPerProcess), true)
		check.Equal(t, "outcomes", tally, rerun.Tally{rerun.Pass: 1, rerun.Fail: 1})
		check.Equal(t, "processes", f.History(), "12 13")
		check.Equal(t, "delays", f.Asked()[0].Modes&runner.DelayModes, delays)
	}
}

func TestComparisonLeavesTheBudgetToTheSearch(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	s, _ := subjectOn(f, Config{}, "TestA")
	s.Base = new(gitbase.Base)
	p, base := f.Test.Package, &baseVersion{subject: s.subject}
	base.builds.Store(p, func() (*build.Package, error) { return p, nil })
	_, c, err := base.Open(t.Context(), &runFailure{Case: &testCase{state: s.test(0), failure: failureOf(f.Test)}})
	check.Must(t, err)
	for n := 0; f.CPU == 0; n++ { // The clock may be too coarse for one process.
		_, err := c.Sample(t.Context(), n, n+1)
		check.Must(t, err)
	}
	check.Equal(t, "the CPU time of the package", f.Pool.CPU(p).Load(), 0)
	w, release := s.search.Acquire(s.test(0), time.Time{})
	defer release()
	check.Equal(t, "later runs are charged to the package", w.Account, nil)
}

func TestBaseMayHaveDelaysIfTheRaceHasOne(t *testing.T) {
	test := runner.Test{Package: fakerun.Package(t), Name: "TestA"}
	delayed := fakebin.FailsAt(4).After(fakebin.DelayAt(1, time.Millisecond))
	for want, result := range map[bool]fakebin.Result{true: delayed, false: fakebin.FailsAt(4)} {
		race := &investigate.Failure{Test: test, Outcome: fakerun.OutcomeFor(result, test), InBetween: want}
		c := &testVersion{failure: race, test: test}
		check.Equal(t, "a delayed run of the base counts", c.fails(new(fakerun.OutcomeFor(delayed, test))), want)
	}
}
