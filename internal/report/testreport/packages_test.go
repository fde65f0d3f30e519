package testreport

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/triage"
)

func TestPackageLineHasTheFormOfGoTest(t *testing.T) {
	passed := []*testVerdict{
		{Test: runner.Test{Summary: runner.Summary{Took: time.Second}}, action: diagnose.ActionPass},
		{Test: runner.Test{Summary: runner.Summary{Took: time.Second / 2}}, action: diagnose.ActionSkip},
	}
	failed := []*testVerdict{{action: diagnose.ActionFail}}
	profile := &build.Profile{}
	for _, c := range []struct {
		result     gotest.PackageResult
		tests      []*testVerdict
		statements int
		action     diagnose.Action
		want       string
	}{
		{gotest.PackageResult{HasTestFiles: true}, passed, 0, diagnose.ActionPass, "ok  \tp\t1.500s"},
		{gotest.PackageResult{HasTestFiles: true, Cached: true}, passed, 0, diagnose.ActionPass, "ok  \tp\t(cached)"},
		{gotest.PackageResult{HasTestFiles: true}, nil, 0, diagnose.ActionPass, "ok  \tp\t0.000s [no tests to run]"},
		{gotest.PackageResult{}, nil, 0, diagnose.ActionSkip, "?   \tp\t[no test files]"},
		{gotest.PackageResult{Coverage: profile}, nil, 4, diagnose.ActionPass, "\tp\t\tcoverage: 0.0% of statements"},
		{gotest.PackageResult{HasTestFiles: true, Coverage: profile}, passed, 0, diagnose.ActionPass,
			"ok  \tp\t1.500s\tcoverage: [no statements]"},
		{gotest.PackageResult{HasTestFiles: true, Coverage: profile}, failed, 4, diagnose.ActionFail,
			"FAIL\tp\t0.000s\tcoverage: 0.0% of statements in a, b"},
	} {
		c.result.Package = &build.Package{Tree: source.Tree{Path: "p"}}
		p := &packageVerdict{PackageResult: c.result, tests: c.tests, statements: c.statements}
		if got := (&Command{CoverPackages: "a,b"}).packageLine(p); got != c.want+"\n" || p.action() != c.action {
			t.Errorf("got %s and %q, want %s and %q", p.action(), got, c.action, c.want)
		}
	}
}

// problemOf returns a problem of a test of a package in the working directory.
func problemOf(test, waived string) campaign.Problem {
	waiver := campaign.Waiver{File: filepath.Join("testdata", "gyre", "waivers"), Name: test}
	return campaign.Problem{Name: test, Reason: "why", Remedy: "Fix it.", Waived: waived, Waiver: waiver}
}

func TestVerdictOfATestThatHadNoSeeds(t *testing.T) {
	p := &build.Package{Tree: source.Tree{Path: "p"}}
	test := func(name string) runner.Test { return runner.Test{Package: p, Name: name} }
	want := map[string]string{
		"late":    "fail [no verdict: late: why. Fix it.]",
		"itself":  "skip []",
		"needy":   "fail [no verdict: needy: why. Fix it.]",
		"waived":  "skip [no verdict: waived: why (waived: later)]",
		"known":   "pass [known: a]",
		"both":    "fail [known: a new: b]",
		"excused": "pass [known: b]",
	}
	r := withFindings(gotest.Result{
		Packages:   []gotest.PackageResult{{Package: p, HasTestFiles: true, Selected: slices.Sorted(maps.Keys(want))}},
		NotReached: []runner.Test{test("late")},
		Skipped: []triage.SkippedTest{
			{Test: test("itself"), Reason: triage.SkipsItself}, {Test: test("needy"), Reason: triage.NeedsUnavailable},
			{Test: test("waived"), Reason: triage.NeedsUnavailable},
		},
	},
		gotest.Finding{Finding: finding.Finding{State: finding.Known, Cause: "a"}, Failure: &investigate.Failure{},
			Tests: []runner.Test{test("known"), test("both")}},
		gotest.Finding{Finding: finding.Finding{State: finding.New, Cause: "b", Fails: true}, Failure: &investigate.Failure{},
			Tests: []runner.Test{test("both"), test("excused")}},
	)
	r.Details[1].States[1] = finding.Finding{State: finding.Known}
	r.Problems = []campaign.Problem{problemOf("late", ""), problemOf("needy", ""), problemOf("waived", "later")}
	verdict, got := new(Command).verdicts(r)[0], map[string]string{}
	for _, v := range verdict.tests {
		got[v.Name] = fmt.Sprintf("%s %s", v.action, v.notes)
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
	if got := new(Command).packageLine(&verdict); got != "FAIL\tp\t0.000s [2 tests without a verdict]\n" {
		t.Errorf("the package has the line %q", got)
	}
}

func TestListHasTheFormOfGoTest(t *testing.T) {
	p := &build.Package{Tree: source.Tree{Path: "p"}}
	for _, c := range []struct {
		result       gotest.PackageResult
		text, action string
	}{
		{gotest.PackageResult{Package: p}, "?   \tp\t[no test files]\n", "skip"},
		{gotest.PackageResult{Package: p, HasTestFiles: true, Selected: []string{"TestA"}},
			"TestA\nok  \tp\t0.000s\n", "pass"},
	} {
		var text, stream strings.Builder
		command, packages := &Command{}, []gotest.PackageResult{c.result}
		command.List(&text, packages)
		err := command.NewEventStream(&stream).List(packages)
		events, output := readEvents(t, stream.String())
		if err != nil || text.String() != c.text || output != c.text || !slices.Equal(events, []string{"start", c.action}) {
			t.Errorf("got %q, and the events %q with %q, %v; want %q", &text, events, output, err, c.text)
		}
	}
}
