package runreport

import (
	"reflect"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/scenarios/plan"
	"gyre/sim"
)

func TestSummaryGroupsRunsAndDescribesOnlyTheFailures(t *testing.T) {
	passes := craftedRun(t, "reference", holds("no-spin"), holds("converges"))
	spin := violated("no-spin")
	spin.Dispute = &verdict.Dispute{Closed: true}
	r := reportOf(passes, craftedRun(t, "ziti-1.0.0", spin), craftedRun(t, "ziti-1.4.0", spin, violated("converges")))
	r.IsDemo = true // These runs have no scenario.
	wantPrinted(t, r, r.printSummary, "spins ziti-1.0.0, ziti-1.4.0", "converges reference",
		"A terminator is created and deleted over and over (no-spin in ziti-1.4.0)", "Wrong. Violates no-spin, converges.",
		"One cycle.", "reproduce gyre run")

	r = reportOf(passes, passes)
	wantPrinted(t, r, r.printSummary, "converges reference, reference", "reference: fine")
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
		{violated("no-spin"), events, nil, []string{
			raise, "A terminator is created and deleted over and over (no-spin in reference)", "Wrong. Violates no-spin.",
			"reproduce gyre run",
		}},
		{violated("no-spin"), events, &sim.Fault{Text: "two leaders"}, []string{
			"An assertion of the model fails (fault in reference)", "Two leaders.", "reproduce gyre run",
		}},
		{holds("converges"), nil, nil, nil}, // There is no verdict on no-spin to describe it with.
	} {
		run := craftedRun(t, "reference", c.verdict)
		run.Limit, run.Fault = c.limit, c.fault
		r := reportOf(run)
		wantPrinted(t, r, func() { r.printGroup(r.groupByOutcome()[0], false) }, c.want...)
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

func TestTurnInJSONNamesASenderOnlyIfThereIsOne(t *testing.T) {
	spin := violated("no-spin")
	spin.Dispute = &verdict.Dispute{Turns: []verdict.Turn{{Party: "ctl1", From: 2}, {Party: "rtr1"}}}
	got := toVerdictJSON(&spin, craftedRun(t, "reference").Names).Dispute.Turns
	if want := []turnJSON{{Node: "ctl1", From: "rtr1"}, {Node: "rtr1"}}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
