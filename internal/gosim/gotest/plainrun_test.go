package gotest

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
	"gyre/internal/testkit/longtest"
)

// runOnlyPlainly runs a campaign that has nothing but the plain run of TestA and TestB.
func runOnlyPlainly(t *testing.T, f *fakerun.Binary, c Config) *fakeSubject {
	t.Helper()
	s, _ := subjectOn(f, c, "TestA", "TestB")
	s.skipFirstRuns()
	s.drive(t, func(context.Context) { s.propose(s.search.PlainRuns()) })
	return s
}

func TestPlainRunFailsOnlyIfItAlwaysDoesAndGoTestAgrees(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	a, b := fakebin.FailsAt(4), fakebin.FailsWith(fakebin.ReportResult("TestA", "pass")+fakebin.FailsIn("TestB", 10).Output)
	for name, c := range map[string]struct {
		behavior  fakebin.Behavior
		processes string
		findings  []string
	}{
		"passes":             {fakebin.Passes, "real$", nil},
		"fails twice":        {fakebin.InTurn(a, a), "real real real$", nil},
		"fails in two tests": {fakebin.InTurn(a, b, a), "real real$", nil},
		"go test passes":     {fakebin.InTurn(a, a, a), "real real real native$", nil},
		"always fails":       {fakebin.Always(a), "real real real native", []string{"new: " + fakebin.FirstCause + ", TestA"}},
	} {
		f.Set(c.behavior)
		s := runOnlyPlainly(t, f, Config{Timing: finding.TimingOff})
		check.Equal(t, name, listFindings(s), c.findings)
		check.Equal(t, name+": "+f.History(), regexp.MustCompile("^"+c.processes).MatchString(f.History()), true)
		check.Equal(t, name+": is green", s.Outcome() == cli.Holds, c.findings == nil)
		if c.findings != nil {
			failure := s.Details[0].Failure
			check.Equal(t, name+": under go test, file", []any{failure.UnderGoTest, failure.SavedTo}, []any{true, ""})
		}
	}
}

func TestPlainRunGoesOnAfterACrash(t *testing.T) {
	crash := fakebin.FailsWith(fakebin.ReportResult("TestA", "fail") + fakebin.PanicWith("no"))
	f := fakerun.New(t, func(r fakebin.Run) fakebin.Result {
		return map[bool]fakebin.Result{true: crash, false: fakebin.FailsIn("TestB", 10)}[strings.Contains(r.Args, "TestA")]
	})
	check.Equal(t, "findings", listFindings(runOnlyPlainly(t, f, Config{})),
		[]string{"new: panic in m.TestA: no, TestA", "new: failure in m.TestB: go other(): wrong, TestB"})
}

func TestPlainRunThatGoTestCannotConfirmIsAProblem(t *testing.T) {
	f := fakerun.New(t, fakebin.Always(fakebin.FailsAt(4)))
	f.Test.Package.UseNative("", errors.New("no compiler"))
	s := runOnlyPlainly(t, f, Config{})
	check.Equal(t, "problems", listProblems(s), []string{"TestA unfinished: no compiler"})
	check.Equal(t, "outcome", s.Outcome(), cli.Inconclusive)
}

// realTimeTests pass in virtual time, in which computing takes no time.
const realTimeTests = `package late

import (
	"testing"
	"time"
)

func TestDeadline(t *testing.T) {
	start := time.Now()
	for i := 0; i < 1e7; i++ {
	}
	if time.Since(start) > 500*time.Microsecond {
		t.Error("too slow")
	}
}

func TestBystander(t *testing.T) {}
`

func TestWhatFailsOnlyInRealTimeIsFound(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	fakebin.EnterModule(t, "m", map[string]string{
		"late/late_test.go": realTimeTests,
		"main/main_test.go": "package main\nimport (\"os\"; \"testing\")\nfunc TestMain(*testing.M) { os.Exit(3) }\n",
	})
	r, _ := runSearch(t, func(c *Config) { c.Patterns, c.Count = []string{"./..."}, 1 })
	checkFindings(t, "search", r, `new!: failure in late.TestDeadline: t.Error("too slow"): too slow`,
		"new!: failure in main.TestMain: the test process ended: exit status N")
	if f := r.Details[0].Failure; !f.RealTime || !f.UnderGoTest || f.IsGroup() || len(r.Passed) != 1 {
		t.Errorf("%d tests pass, and the failure is %+v", len(r.Passed), f)
	}
}

func TestAcceptedFailureOfAPlainRunIsReplayedInRealTime(t *testing.T) {
	f := fakerun.New(t, only(fakebin.FailsAt(4), "real native"))
	for _, c := range []struct{ accept, state string }{{"later", "known"}, {"", "known"}, {"", "fixed"}} {
		if c.state == "fixed" {
			f.Set(fakebin.Passes)
		}
		s := searchBriefly(t, f, Config{Accept: c.accept})
		check.Equal(t, "findings", listFindings(s), []string{c.state + ": " + fakebin.FirstCause + ", TestA"})
		check.Equal(t, "outcome", s.Outcome(), cli.Holds)
	}
}
