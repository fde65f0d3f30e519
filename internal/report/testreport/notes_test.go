package testreport

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/testkit/check"
)

func TestTestsWithFewSeedsAreExceptionsToTheEstimate(t *testing.T) {
	estimate := func(percent string) string {
		return "A bug that fewer than " + percent + " of seeds trigger may have been missed."
	}
	partly := func(percent string) string {
		return "In 1 of the 2 tests that passed with seeds, a" + strings.TrimPrefix(estimate(percent), "A")
	}
	const fewer = "\nexcept TestA "
	for _, c := range []struct {
		test        runner.Test
		seeds, most uint64
		want        string
	}{
		{runner.Test{Summary: runner.Summary{Seeds: 9}}, 9, 9, ""},
		{runner.Test{Summary: runner.Summary{Seeds: 9}}, 9, 50, partly("6%") + fewer + "(9)."},
		{runner.Test{Summary: runner.Summary{Seeds: 29}}, 29, 300, partly("1%") + fewer + "(29)."},
		{runner.Test{Summary: runner.Summary{Seeds: 30}}, 30, 300, estimate("10%")},
		{runner.Test{Summary: runner.Summary{Seeds: 30}}, 50, 50, estimate("10%")},
		{runner.Test{
			Options: runner.Options{RealTime: true}, Summary: runner.Summary{Seeds: 30},
		}, 50, 50, partly("6%") + fewer + "(30)."},
		{runner.Test{
			Options: runner.Options{RealTime: true}, Summary: runner.Summary{Seeds: 50},
		}, 50, 50, estimate("6%")},
	} {
		c.test.Name = "TestA"
		r := &gotest.Result{Passed: []runner.Test{c.test, {Summary: runner.Summary{Seeds: c.most}}},
			Seeds: c.seeds, MostSeeds: c.most, Searched: 30 * time.Second}
		if got := estimateOf(r); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestTestsWithoutAVerdictFollowTheirRemedy(t *testing.T) {
	r := &gotest.Result{}
	r.Problems = []campaign.Problem{
		{Name: "TestA", Reason: "they are odd", Remedy: "Fix them.", Detail: "DETAIL"},
		{Name: "p", Reason: "they do not build", Outranks: true},
		{Name: "TestB", Waived: "later"},
	}
	var b strings.Builder
	new(Command).Rest(&b, r)
	const want = "\nFix them. These have no verdict, because they are odd:\n  TestA: DETAIL\n" +
		"Not checked, but waived: TestB.\n"
	if !strings.HasSuffix(b.String(), want) {
		t.Errorf("got %q, want it to end with %q", &b, want)
	}
}

func TestAtMostTwentyLeaksAndLockInversionsAreShown(t *testing.T) {
	for _, n := range []int{maxFindings, maxFindings + 1} {
		test := runner.Test{Name: "TestA"}
		for i := range n {
			at := source.Location{Position: fmt.Sprint("a.go:", i)}
			test.Leaked = append(test.Leaked, diagnose.Leak{At: at})
			test.LockInversions = append(test.LockInversions, diagnose.LockInversion{at})
		}
		var b strings.Builder
		new(Command).printNotes(&b, &gotest.Result{Passed: []runner.Test{test}})
		more := n - maxFindings
		for text, want := range map[string]int{
			"TestA leaks a goroutine": maxFindings, "TestA acquires two locks": maxFindings, "With --leaks": 1,
			" more leak": more, " more pair": more,
		} {
			if got := strings.Count(b.String(), text); got != want {
				t.Errorf("with %d of each, %q occurs %d times, want %d", n, text, got, want)
			}
		}
	}
}

func TestAdviceDependsOnTheResult(t *testing.T) {
	fails := []gotest.Finding{{Finding: finding.Finding{State: finding.New, Fails: true, Files: []string{"f"}}}}
	fixed := []gotest.Finding{{Finding: finding.Finding{State: finding.Fixed, Files: []string{"f"}}, Detail: "it passes"}}
	stale := []gotest.Finding{{Finding: finding.Finding{State: finding.Stale, Files: []string{"f"}}}}
	const accept, keep, cut, apart = "--accept REASON", "as a regression test", "cut the search of TestA", "together: why"
	for i, c := range []struct {
		result gotest.Result
		want   string
	}{
		{*withFindings(gotest.Result{}, fails...), accept},
		{*withFindings(gotest.Result{Verdict: campaign.Verdict{AcceptErr: errors.New("full")}}, fails...), ""},
		{*withFindings(gotest.Result{}, fixed...), keep},
		{*withFindings(gotest.Result{}, stale...), ""},
		{gotest.Result{CutByTime: []runner.Test{{Name: "TestA"}}}, cut},
		{gotest.Result{Separations: []search.Separation{{Package: &build.Package{}, Reason: "why"}}}, apart},
	} {
		var b strings.Builder
		new(Command).Rest(&b, &c.result)
		for _, advice := range []string{accept, keep, cut, apart, " is stale: "} {
			if strings.Contains(b.String(), advice) != (advice == c.want) {
				t.Errorf("case %d: %q is wrong or missing in\n%s", i, advice, &b)
			}
		}
	}
}

func TestFailureSaysWhatBecameOfItsFile(t *testing.T) {
	for want, f := range map[string]*investigate.Failure{
		"": {}, "Saved to f": {NewlySaved: true}, "Replayed from f": {Replayed: true},
		"Refreshed f to fit the code": {Replayed: true, Refreshed: true},
	} {
		f.Package, f.SavedTo = &build.Package{}, "f"
		var b strings.Builder
		printFile(&b, f)
		if got := strings.TrimSpace(b.String()); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestDeterministicTestsAreCountedApartFromSeeds(t *testing.T) {
	plain, seeded := runner.Test{Name: "TestA", Summary: runner.Summary{Deterministic: true}}, runner.Test{
		Name: "TestB", Summary: runner.Summary{Seeds: 30, Interleavings: 7},
	}
	r := &gotest.Result{Passed: []runner.Test{plain}}
	check.Equal(t, "alone", []string{summary(r), estimateOf(r)}, []string{"1 test run: 0 failed, 1 deterministic (0 runs, " + cli.Wall(0) + ")", ""})
	r = &gotest.Result{Passed: []runner.Test{plain, seeded}, Seeds: 30, MostSeeds: 30, Searched: time.Hour}
	check.Equal(t, "beside another", estimateOf(r), "A bug that fewer than 10% of seeds trigger may have been missed.")
	check.Equal(t, "verdicts", []string{describePass(plain), describePass(seeded)},
		[]string{"passed, and is deterministic", "passed with 30 seeds and 7 interleavings"})
}

// estimateOf returns what the summary says about missed bugs, and the tests that it excepts.
func estimateOf(r *gotest.Result) string {
	text, exceptions := missedBugs(r)
	for _, t := range exceptions {
		if text != "" {
			text += fmt.Sprintf("\nexcept %s (%d).", t.Name, t.Seeds)
		}
	}
	return text
}

func TestSummarySaysWhatWasNotChecked(t *testing.T) {
	const few = "Too few seeds to mean much: TestA (3). To run more:\n  gyre test -race --for 5m -run '^TestA$' ./p\n"
	const noRaces = "Data races were not checked. Add -race for that.\n"
	for _, c := range []struct {
		flags      []string
		namesSeeds bool
		want       string
	}{{[]string{"-race"}, false, few}, {[]string{"-race"}, true, ""}, {nil, true, noRaces}} {
		p := &build.Package{Flags: c.flags, Args: []string{"./p"}}
		r := &gotest.Result{Passed: []runner.Test{{Package: p, Name: "TestA", Summary: runner.Summary{Seeds: 3}}}, Seeds: 3, MostSeeds: 3}
		var b strings.Builder
		(&Command{NamesSeeds: c.namesSeeds}).printSummary(&b, r)
		_, got, _ := strings.Cut(b.String(), "\n")
		check.Equal(t, "after the totals", got, c.want)
	}
}
