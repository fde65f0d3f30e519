package runreport

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestRowsOfARunShowItsProblemsOrElseTheMainProperty(t *testing.T) {
	type verdicts = []verdict.Verdict
	lasso := verdict.Verdict{Property: "b", Status: verdict.Violated, Rung: verdict.Lasso, At: sim.Time(sim.Second)}
	unknown := verdict.Verdict{Property: "c", Status: verdict.Unknown}
	for _, c := range []struct {
		verdicts verdicts
		verbose  bool
		limit    *sim.Limit
		want     []string
	}{
		{nil, false, nil, nil},
		{verdicts{holds("a"), advisory(lasso)}, false, nil, []string{"reference|a|holds|||0.0|fine"}},
		{verdicts{holds("a"), holds("main"), holds("z")}, false, nil, []string{"reference|main|holds|||0.0|fine"}},
		{verdicts{holds("a"), lasso, unknown}, false, nil,
			[]string{"reference|b|violated|livelock|1.000s|0.0|", "|c|unknown||||"}},
		{verdicts{holds("a"), violated("b")}, true, nil,
			[]string{"reference|a|holds|||0.0|fine", "|b|violated||0.000s||wrong"}},
		{verdicts{holds("a")}, false, &sim.Limit{Name: "events", Max: 3},
			[]string{"reference||unknown||||limit: more than 3 events (--events allows more)"}},
	} {
		run := craftedRun(t, "reference", c.verdicts...)
		run.Limit = c.limit
		r := reportOf(run)
		r.Verbose, r.Plan.Expect = c.verbose, []plan.Expectation{{Property: "main"}}
		var got []string
		for _, row := range r.verdictRows(run, nil) {
			got = append(got, strings.Join(row, "|"))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestOnlyTheHeadingAndVerdictsAreColoured(t *testing.T) {
	for _, c := range []struct {
		row, column int
		cell, color string
	}{
		{0, verdictColumn, "holds", cli.Dim}, {1, verdictColumn, "holds", cli.Green},
		{1, verdictColumn, "not judged", ""}, {1, propertyColumn, "holds", ""},
	} {
		for _, on := range []bool{false, true} {
			got := (&Report{Color: on}).paintVerdict(c.row, c.column, c.cell)
			if want := cli.Paint(on && c.color != "", c.color, c.cell); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
}

func TestRecordedPropertyIsNeverAdvisory(t *testing.T) {
	r := &Report{Recorded: "a", planned: make([]play.Options, 1)}
	r.Runs = []Run{r.evaluate(0, craftedRun(t, "reference", advisory(holds("a")), advisory(holds("b")), holds("c")))}
	for _, v := range r.Runs[0].Report.Verdicts {
		if v.Advisory != (v.Property == "b") {
			t.Errorf("%s: advisory is %t", v.Property, v.Advisory)
		}
	}
}

func TestConclusionComparesWithTheExpectations(t *testing.T) {
	differs := []string{"not as expected:", "no-spin, reference, line 4", "want violated", "have holds churn 0.0"}
	advice := []string{"If the scenario is unchanged, the model has been corrected since it was written.",
		"Review the differences, then accept them with: gyre run FILE --update"}
	for _, c := range []struct {
		expected string // empty if the expectation has no line yet
		update   bool
		want     []string
	}{
		{"holds", false, []string{"as expected"}},
		{"violated", false, slices.Concat(differs, advice)},
		{"violated", true, differs},
		{"", false, []string{"nothing is expected yet for no-spin: gyre run FILE --update writes it"}},
		{"", true, nil},
	} {
		r := reportOf(craftedRun(t, "reference", holds("no-spin")), craftedRun(t, "ziti-1.0.0", holds("no-spin")))
		r.Plain, r.AsWritten, r.Update = true, true, c.update
		r.Plan.Expect = []plan.Expectation{{Property: "no-spin"}}
		if c.expected != "" {
			r.Plan.Expect[0].Lines = []plan.Line{{Algorithm: "reference", Text: c.expected, Line: 4}}
		}
		r.Runs[0].Plan, r.Runs[1].Plan = r.Plan, r.Plan
		r.Runs[0].suppose(nil)
		r.Runs[1].suppose(nil)
		r.Runs[0].mismatches = play.Mismatches(r.Runs[0].Outcome)
		wantPrinted(t, r, r.printConclusion, c.want...)
	}
}

func TestExpectationsApplyOnlyToTheScenarioAsWritten(t *testing.T) {
	for _, c := range []struct {
		asWritten, plain bool
		expectedOf       string
		want             bool
	}{
		{true, false, "reference", true}, {true, false, "other", false}, {true, true, "other", true},
		{true, true, "", false}, {false, false, "reference", false},
	} {
		r := reportOf(craftedRun(t, "reference"))
		r.AsWritten, r.Plain = c.asWritten, c.plain
		if c.expectedOf != "" {
			r.Plan.Expect = []plan.Expectation{{Lines: []plan.Line{{Algorithm: c.expectedOf}}}}
		}
		if r.checksExpectations() != c.want {
			t.Errorf("want %+v", c)
		}
	}
}

func TestLongReasonForAnUndecidedVerdictIsCutAtAClause(t *testing.T) {
	longest := "short; " + strings.Repeat("x", 193)
	for text, want := range map[string]string{longest: longest, longest + "x": "short (-v has the rest)"} {
		got := describeUndecided("reference", &verdict.Verdict{Property: "converges", Text: text})
		if got != "converges could not be decided in reference: "+want {
			t.Errorf("got %q, want it to end in %q", got, want)
		}
	}
}

func TestAlgorithmsThatCannotRunAreSkippedUnlessOneIsAlone(t *testing.T) {
	release := play.Options{Algorithm: plantest.Algorithm(t, "ziti-2.1.0")}
	reference := play.Options{Algorithm: plantest.Algorithm(t, "reference")}
	r := &Report{Plan: &plan.Plan{Name: "sdk", SDKs: []plan.SDKs{{}}}, Chosen: "all"}
	if got := r.Playable(t.Context(), []play.Options{reference}); len(got) != 1 || r.skippedRuns != "" {
		t.Errorf("alone: %d are left, skipped %q", len(got), r.skippedRuns)
	}
	got := r.Playable(t.Context(), []play.Options{reference, release})
	if len(got) != 1 || got[0].Algorithm.Name != "ziti-2.1.0" ||
		!strings.HasPrefix(r.skippedRuns, "reference: reference does not support") {
		t.Errorf("%d are left, skipped %q", len(got), r.skippedRuns)
	}
}

func TestRepeatNamesASeedOnlyIfThatKeepsTheResult(t *testing.T) {
	expects := []plan.Expectation{{Lines: []plan.Line{{Algorithm: "ziti-1.0.0"}}}}
	for name, c := range map[string]struct {
		edit func(*Report)
		want string
	}{
		"one seed":     {func(*Report) {}, "true"},
		"no flags":     {func(r *Report) { r.Plain = true }, "false"},
		"expectations": {func(r *Report) { r.AsWritten, r.Plan.Expect = true, expects }, "false"},
		"a sample":     {func(r *Report) { r.rates = &rates{} }, "false"},
		"--seeds":      {func(r *Report) { r.Seeds = Seeds{3, 2} }, "false --seeds 3..4"},
	} {
		r := reportOf(craftedRun(t, "ziti-1.0.0"))
		r.Command = func(c Command) string { return fmt.Sprint(c.Seed != nil) }
		c.edit(r)
		if have := r.Repeat(); have != c.want {
			t.Errorf("%s: have %q, want %q", name, have, c.want)
		}
	}
}

func TestLargeScenarioGetsFewerSeeds(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=1 routers=1\nservice web on rtr1\nsettle 1s\n")
	for events, want := range map[uint64]int{100: sampleSeeds, sampleEvents/2 + 1: 1} {
		o := plantest.Play(t, p, "ziti-2.1.0", play.Options{})
		o.Events = events
		r := &Report{Plan: p, Runs: []Run{{Outcome: o}}, planned: []play.Options{{Algorithm: o.Algorithm}},
			Live: cli.NewLive(io.Discard, false)}
		r.prepareAdvice()
		r.Runs[0] = r.evaluate(0, r.Runs[0])
		if err := r.sample(); err != nil || r.rates.Count != want {
			t.Errorf("%d events: %d seeds, want %d (%v)", events, r.rates.Count, want, err)
		}
	}
}
