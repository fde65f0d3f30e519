package gotest

import (
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/overlay"
)

func TestPlainRunHasTheTestsThatMayPassInTime(t *testing.T) {
	s := readyTests(Config{}, 8)
	s.tests[0].waits, s.tests[1].waits, s.tests[2].waits = 4*time.Second, 2*time.Second, time.Second
	s.tests[2].firstCPU, s.tests[3].ready, s.tests[6].uses = time.Millisecond, false, overlay.UsedPort
	s.tests[4].closed.Store(true)
	s.tests[5].unfitForPlainRun.Store(true)
	for _, c := range []struct {
		offline bool
		repeat  int
		members string
		took    time.Duration
	}{
		{false, 0, "Test1 Test2 Test6 Test7", 3001 * time.Millisecond},
		{true, 1, "Test1 Test2 Test7", 3001 * time.Millisecond},
		{false, 9, "Test2 Test6 Test7", 2002 * time.Millisecond},
	} {
		setOffline(t, c.offline)
		s.Repeat = c.repeat
		group, took := s.plainRunOf(s.listed[0])
		expect(t, "members, time, count", []any{strings.Join(group.Together, " "), took, group.count},
			[]any{c.members, c.took, min(max(c.repeat, 1), 2)})
	}
	s = readyTests(Config{}, 0)
	group, _ := s.plainRunOf(s.listed[0])
	expect(t, "without tests", group.Name, mainTest)
}

// runOnlyPlainly runs a campaign that has nothing but the plain run of TestA and TestB.
func runOnlyPlainly(t *testing.T, f *fakeBinary, c Config) *search {
	t.Helper()
	s, _ := f.search(c, "TestA", "TestB")
	s.tests[0].ready, s.tests[1].ready = true, true
	s.runRound(t, s.plainRuns())
	return s
}

func TestPlainRunFailsOnlyIfItAlwaysDoesAndGoTestAgrees(t *testing.T) {
	f := newFake(t, passes)
	a, b := failsAt(4), failsWith(reportResult("TestA", "pass")+failsIn("TestB", 10).output)
	for name, c := range map[string]struct {
		behavior  behavior
		processes string
		findings  []string
	}{
		"passes":             {passes, "real$", nil},
		"fails twice":        {inTurn(a, a), "real real real$", nil},
		"fails in two tests": {inTurn(a, b, a), "real real$", nil},
		"go test passes":     {inTurn(a, a, a), "real real real native$", nil},
		"always fails":       {always(a), "real real real native", []string{"new: " + firstCause + ", TestA"}},
	} {
		f.set(c.behavior)
		s := runOnlyPlainly(t, f, Config{Timing: finding.TimingOff})
		expect(t, name, listFindings(s), c.findings)
		expect(t, name+": "+f.history(), regexp.MustCompile("^"+c.processes).MatchString(f.history()), true)
		expect(t, name+": is green", s.Outcome() == cli.Holds, c.findings == nil)
		if c.findings != nil {
			failure := s.Details[0].Failure
			expect(t, name+": under go test, file", []any{failure.UnderGoTest, failure.SavedTo}, []any{true, ""})
		}
	}
}

func TestPlainRunGoesOnAfterACrash(t *testing.T) {
	crash := failsWith(reportResult("TestA", "fail") + panicWith("no"))
	f := newFake(t, func(r fakeRun) fakeResult {
		return map[bool]fakeResult{true: crash, false: failsIn("TestB", 10)}[strings.Contains(r.args, "TestA")]
	})
	expect(t, "findings", listFindings(runOnlyPlainly(t, f, Config{})),
		[]string{"new: panic in m.TestA: no, TestA", "new: failure in m.TestB: go other(): wrong, TestB"})
}

func TestPlainRunThatGoTestCannotConfirmIsAProblem(t *testing.T) {
	f := newFake(t, always(failsAt(4)))
	f.test.Package.native.err = errors.New("no compiler")
	s := runOnlyPlainly(t, f, Config{})
	expect(t, "problems", listProblems(s), []string{"TestA unfinished: no compiler"})
	expect(t, "outcome", s.Outcome(), cli.Inconclusive)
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
	endToEnd(t)
	enterModule(t, "m", map[string]string{
		"late/late_test.go": realTimeTests,
		"main/main_test.go": "package main\nimport (\"os\"; \"testing\")\nfunc TestMain(*testing.M) { os.Exit(3) }\n",
	})
	r, _ := runSearch(t, func(c *Config) { c.Patterns, c.Count = []string{"./..."}, 1 })
	checkFindings(t, "search", r, `new!: failure in late.TestDeadline: t.Error("too slow"): too slow`,
		"new!: failure in main.TestMain: the test process ended: exit status N")
	if f := r.Details[0].Failure; !f.RealTime || !f.UnderGoTest || f.isGroup() || len(r.Passed) != 1 {
		t.Errorf("%d tests pass, and the failure is %+v", len(r.Passed), f)
	}
}

func TestAcceptedFailureOfAPlainRunIsReplayedInRealTime(t *testing.T) {
	f := newFake(t, only(failsAt(4), "real native"))
	for _, c := range []struct{ accept, state string }{{"later", "known"}, {"", "known"}, {"", "fixed"}} {
		if c.state == "fixed" {
			f.set(passes)
		}
		s := searchBriefly(t, f, Config{Accept: c.accept})
		expect(t, "findings", listFindings(s), []string{c.state + ": " + firstCause + ", TestA"})
		expect(t, "outcome", s.Outcome(), cli.Holds)
	}
}
