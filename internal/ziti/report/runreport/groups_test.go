package runreport

import (
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/plan"
	"gyre/sim"
)

func TestSummaryGroupsRunsAndDescribesOnlyTheFailures(t *testing.T) {
	passes := craftedRun(t, "reference", holds("no-spin"), holds("converges"))
	r := reportOf(passes, craftedRun(t, "ziti-1.0.0", violated("no-spin")),
		craftedRun(t, "ziti-1.4.0", violated("no-spin"), violated("converges")))
	outcomes := []string{"spins ziti-1.0.0, ziti-1.4.0", "converges reference"}
	wantPrinted(t, r, r.printSummary, append(outcomes, "ziti-1.4.0: wrong. Violates no-spin, converges.")...)
	r.Verbose = true
	wantPrinted(t, r, r.printSummary, outcomes...)

	r = reportOf(passes, passes)
	wantPrinted(t, r, r.printSummary, "converges reference, reference", "reference: fine")
	r = reportOf(craftedRun(t, "reference", violated("converges"), violated("no-spin")))
	wantPrinted(t, r, r.printSummary, "spins reference", "no-spin: wrong", "converges: wrong")
}

func TestGroupSaysWhyItsRunWasCutShort(t *testing.T) {
	const raise = "reference: limit: more than 3 events (--events allows more)"
	events, memory := &sim.Limit{Name: "events", Max: 3}, &sim.Limit{Name: "bytes", Max: 3}
	for _, c := range []struct {
		verdict verdict.Verdict
		limit   *sim.Limit
		fault   *sim.Fault
		want    []string
	}{
		{holds("no-spin"), events, nil, []string{raise}},
		{holds("no-spin"), memory, nil, []string{"reference: limit: more than 3 bytes"}},
		{violated("no-spin"), events, nil, []string{raise, "no-spin: wrong"}},
		{violated("no-spin"), events, &sim.Fault{Text: "two leaders"}, []string{"reference: two leaders"}},
		{holds("converges"), nil, nil, nil}, // There is no verdict on no-spin to describe it with.
	} {
		run := craftedRun(t, "reference", c.verdict)
		run.Limit, run.Fault = c.limit, c.fault
		r := reportOf(run)
		wantPrinted(t, r, func() { r.printGroup(r.groupByOutcome()[0]) }, c.want...)
	}
}

func TestOutcomesAreColouredByHowBadTheyAre(t *testing.T) {
	for words, color := range map[string]string{
		"spins": cli.BoldRed, notKnown: cli.Yellow, endsInOutage: cli.Yellow, "converges": cli.Green,
	} {
		var out strings.Builder
		r := reportOf()
		r.W, r.Color = &out, true
		r.printOutcomes([]*runGroup{{Result: Result{Words: words, Fails: words == "spins"}}})
		if !strings.HasPrefix(out.String(), cli.Paint(true, color, words)) {
			t.Errorf("got %q", &out)
		}
	}
}

func TestBriefVerdictNamesAFirstTerminatorByItsService(t *testing.T) {
	names := craftedRun(t, "reference").Names
	for _, c := range []struct {
		who   string
		index uint16
		forks bool
		want  string
	}{
		{"who", 0, false, "web on rtr1: what"}, {"who", 1, false, "who: what"},
		{"", 0, false, "what"}, {"", 0, true, "all"},
	} {
		v := verdict.Verdict{Text: "all", Parts: verdict.Sentence{Who: c.who, What: "what"},
			Subject: verdict.Subject{Router: 2, Service: 1, Index: c.index}}
		if got := (&Report{Forks: c.forks}).briefVerdict(v, names); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestWrongTerminatorsAreDescribedInASentence(t *testing.T) {
	for property, want := range map[string]string{
		"no-orphan":    "still list a terminator of web that rtr1 no longer hosts",
		"no-missing":   "lack a terminator of web that rtr1 should host",
		"no-duplicate": "list a terminator of web on rtr1 more than once",
	} {
		v := violated(property)
		v.Subject = verdict.Subject{Router: 2, Service: 1}
		if got := new(Report).briefVerdict(v, craftedRun(t, "reference").Names); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCycleSaysIfItIsFromAnEarlierSpin(t *testing.T) {
	r := reportOf()
	r.Plan = plantest.Parse(t, "# a\ncluster controllers=1 routers=1\nsettle 1m\n")
	for at, want := range map[sim.Time]string{5: "the spin", 20: "an earlier spin"} {
		spin := verdict.Verdict{At: at, Dispute: &verdict.Dispute{Turns: []verdict.Turn{{At: 4}, {At: 10}}}}
		wantPrinted(t, r, func() { r.printCycle(&runGroup{Result: Result{Main: spin}, name: "it"}) },
			"One cycle of "+want+" in it:")
	}
}

func TestMainPropertyIsTheRecordedOrElseTheFirstExpected(t *testing.T) {
	expects := &plan.Plan{Expect: []plan.Expectation{{Property: "first"}, {Property: "second"}}}
	for _, c := range []struct {
		report Report
		want   string
	}{
		{Report{Plan: expects, Recorded: "recorded"}, "recorded"},
		{Report{Plan: expects, Recorded: verdict.Fault}, "first"},
		{Report{Plan: expects}, "first"},
		{Report{Plan: &plan.Plan{}}, ""},
		{Report{Plan: &plan.Plan{}, Scenario: "mine.txt"}, ""},
	} {
		if got := c.report.mainProperty(); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
