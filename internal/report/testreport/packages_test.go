package testreport

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest"
)

func TestPackageLineHasTheFormOfGoTest(t *testing.T) {
	passed := []*testVerdict{
		{Test: gotest.Test{Took: time.Second}, action: gotest.ActionPass},
		{Test: gotest.Test{Took: time.Second / 2}, action: gotest.ActionSkip},
	}
	failed := []*testVerdict{{action: gotest.ActionFail}}
	profile := &gotest.Profile{}
	for _, c := range []struct {
		result     gotest.PackageResult
		tests      []*testVerdict
		statements int
		action     gotest.Action
		want       string
	}{
		{gotest.PackageResult{HasTestFiles: true}, passed, 0, gotest.ActionPass, "ok  \tp\t1.500s"},
		{gotest.PackageResult{HasTestFiles: true, Cached: true}, passed, 0, gotest.ActionPass, "ok  \tp\t(cached)"},
		{gotest.PackageResult{HasTestFiles: true}, nil, 0, gotest.ActionPass, "ok  \tp\t0.000s [no tests to run]"},
		{gotest.PackageResult{}, nil, 0, gotest.ActionSkip, "?   \tp\t[no test files]"},
		{gotest.PackageResult{Coverage: profile}, nil, 4, gotest.ActionPass, "\tp\t\tcoverage: 0.0% of statements"},
		{gotest.PackageResult{HasTestFiles: true, Coverage: profile}, passed, 0, gotest.ActionPass,
			"ok  \tp\t1.500s\tcoverage: [no statements]"},
		{gotest.PackageResult{HasTestFiles: true, Coverage: profile}, failed, 4, gotest.ActionFail,
			"FAIL\tp\t0.000s\tcoverage: 0.0% of statements in a, b"},
	} {
		c.result.Package = &gotest.Package{Path: "p"}
		p := &packageVerdict{PackageResult: c.result, tests: c.tests, statements: c.statements}
		if got := (&Command{CoverPackages: "a,b"}).packageLine(p); got != c.want+"\n" || p.action() != c.action {
			t.Errorf("got %s and %q, want %s and %q", p.action(), got, c.action, c.want)
		}
	}
}

func TestVerdictOfATestThatHadNoSeeds(t *testing.T) {
	skipped := func(name string, reason gotest.SkipReason, detail string) gotest.SkippedTest {
		return gotest.SkippedTest{Test: gotest.Test{Name: name}, Reason: reason, Detail: detail}
	}
	all := testVerdicts(&gotest.Result{
		NotReached: []gotest.Test{{Name: "late"}},
		Skipped: []gotest.SkippedTest{
			skipped("itself", gotest.SkipsItself, ""), skipped("broken", gotest.FailsUnderGoTest, "wrong"),
			skipped("needy", gotest.NeedsUnavailable, ""),
		},
		Findings: []gotest.Finding{
			{Finding: finding.Finding{State: finding.Known, Cause: "a"}, Failure: &gotest.Failure{},
				Tests: []gotest.Test{{Name: "known"}, {Name: "both"}}},
			{Finding: finding.Finding{State: finding.New, Cause: "b", Fails: true}, Failure: &gotest.Failure{},
				Tests: []gotest.Test{{Name: "both"}}},
		},
	})
	for name, want := range map[string]string{
		"late":   "skip [the search ended before its turn]",
		"itself": "skip []",
		"broken": "fail [it also fails under plain go test: wrong]",
		"needy":  "skip [it needs something that the sandbox lacks]",
		"known":  "pass [known: a]",
		"both":   "fail [known: a new: b]",
	} {
		v := all[testID{name: name}]
		if got := fmt.Sprintf("%s %s", v.action, v.notes); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestListHasTheFormOfGoTest(t *testing.T) {
	p := &gotest.Package{Path: "p"}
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
