package play_test

import (
	"strings"
	"testing"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

const blocks = `# s
cluster controllers=1 routers=1
settle 1m

expect no-spin
----
ziti-2.1.0   violated  old news

# kept
expect converges
----
`

func handMade(t *testing.T, name string, v ...verdict.Verdict) *play.Outcome {
	t.Helper()
	a, ok := model.LookupAlgorithm(name)
	p, err := plan.Parse("hand", blocks)
	if !ok || err != nil {
		t.Fatal(name, err)
	}
	names := &model.Names{Nodes: []string{"", "ctl1", "rtr1"}, Services: []string{"", "web"}}
	return &play.Outcome{Plan: p, Algorithm: a, Names: names, Report: checker.Report{Verdicts: v, Churn: 1960}}
}

// Update fills empty blocks, replaces old lines, keeps those of other algorithms and everything around.
func TestUpdateRewritesOnlyExpectations(t *testing.T) {
	first := handMade(t, "ziti-1.0.0",
		verdict.Verdict{Property: "no-spin", Status: verdict.Violated, Rung: verdict.Closure, Period: 40400,
			Length: 300*sim.Second + 4000, Creates: 7105, Deletes: 7105},
		verdict.Verdict{Property: "converges", Status: verdict.Violated, Rung: verdict.Deadline,
			At: 65 * sim.Time(sim.Second), Subject: verdict.Subject{Router: 2, Service: 1, Index: 2}})
	for property, want := range map[string]string{
		"no-spin":   "violated  closure  period 40ms, ends after 5m, 14210 lifecycle operations",
		"converges": "violated  deadline  rtr1 web/2 since 1m5s",
	} {
		if got := play.Summary(first, property); got != want {
			t.Errorf("the summary of %s is %q, want %q", property, got, want)
		}
	}
	got := play.Update(blocks, first)
	want := strings.NewReplacer(
		"ziti-2.1.0   violated  old news\n",
		"ziti-1.0.0   violated\n"+
			"ziti-2.1.0   violated  old news\n",
		"expect converges\n----\n",
		"expect converges\n----\nziti-1.0.0   violated\n",
	).Replace(blocks)
	if got != want {
		t.Fatalf("got:\n%s\nwant:\n%s", got, want)
	}
	if again := play.Update(got, first); again != got {
		t.Errorf("updated twice:\n%s", again)
	}
	p, err := plan.Parse("hand", got)
	if err != nil {
		t.Fatal(err)
	}
	first.Plan = p
	if len(play.Mismatches(first)) > 0 {
		t.Errorf("the updated file does not agree with its own outcome: %v", play.Mismatches(first))
	}
	second := handMade(t, "ziti-2.1.0", verdict.Verdict{Property: "no-spin", Status: verdict.Holds})
	second.Plan = p
	m := play.Mismatches(second)
	if len(m) != 1 || m[0].Want != "violated  old news" || m[0].Got != "holds     churn 2.0" || m[0].Line != 8 {
		t.Errorf("mismatches: %v", m)
	}
	if second.Plan, err = plan.Parse("hand", blocks); err != nil {
		t.Fatal(err)
	}
	if m := play.Mismatches(second); len(m) != 2 || m[1].Want != "" || m[1].Got != "not-judged" {
		t.Errorf("an expectation that is still to be written: %v", m)
	}
	windows := strings.ReplaceAll(blocks, "\n", "\r\n")
	if updated := play.Update(windows, first); updated != strings.ReplaceAll(got, "\n", "\r\n") {
		t.Errorf("the line ends of the file are not kept: %q", updated)
	}
}

func TestExpectationIsComparedByItsVerdict(t *testing.T) {
	o := handMade(t, "ziti-2.1.0", verdict.Verdict{Property: "no-spin", Status: verdict.Holds})
	for want, ok := range map[string]bool{
		"holds": true, "holds churn 2.0": true, "holds \t  churn": true, "holds churn 7": true, "hold": false,
		"violated": false, "holds, as it should": true, "violated churn 2.0": false,
	} {
		o.Plan.Expect = []plan.Expectation{{Property: "no-spin", Lines: []plan.Line{{Algorithm: "ziti-2.1.0", Text: want}}}}
		if m := play.Mismatches(o); (len(m) == 0) != ok {
			t.Errorf("%q: %v", want, m)
		}
	}
}

// A run that hit a limit never passes, and a fault is neither a pass nor a violation.
func TestSummaryOfBrokenRuns(t *testing.T) {
	o := handMade(t, "ziti-2.1.0", verdict.Verdict{Property: "no-spin", Status: verdict.Holds})
	o.Limit = &sim.Limit{Name: "events", Max: 9}
	if got := play.Summary(o, "no-spin"); got != "unknown   limit: more than 9 events" {
		t.Error(got)
	}
	o.Fault, o.Events = &sim.Fault{Text: "two leaders"}, 77
	if got := play.Summary(o, "no-spin"); got != "fault     step 77: two leaders" {
		t.Error(got)
	}
}
