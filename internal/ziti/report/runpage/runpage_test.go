package runpage

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/checker/verdict"
	"gyre/internal/explain"
	"gyre/internal/report/debugger"
	"gyre/internal/report/page"
	"gyre/internal/report/recording"
	"gyre/internal/ziti/report/runreport"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestPageShowsProblemsOrOnePassingVerdict(t *testing.T) {
	type verdicts = []verdict.Verdict
	a, b := verdict.Verdict{Property: "a", Status: verdict.Holds}, verdict.Verdict{Property: "b", Status: verdict.Holds}
	violated := verdict.Verdict{Property: "v", Status: verdict.Violated}
	unknown := verdict.Verdict{Property: "u", Status: verdict.Unknown}
	for _, c := range []struct {
		outcome     play.Outcome
		verdicts    verdicts
		named, want string
	}{
		{verdicts: verdicts{a, b}, want: "a holds"},
		{verdicts: verdicts{a, unknown}, want: "u unknown"},
		{verdicts: verdicts{a, b}, named: "b", want: "b holds"},
		{verdicts: verdicts{a, unknown, violated}, named: "a", want: "v violated"},
		{verdicts: verdicts{unknown, violated}, want: "v violated"},
		{verdicts: verdicts{{Status: verdict.Violated, Advisory: true}, a}, want: "a holds"},
		{verdicts: verdicts{{Property: "n", Status: verdict.NotJudged}}, want: " " + verdict.NotJudged.String()},
		{outcome: play.Outcome{Fault: &sim.Fault{}}, verdicts: verdicts{violated}, want: " fault"},
		{outcome: play.Outcome{Limit: &sim.Limit{}}, verdicts: verdicts{a}, want: " unknown"},
		{outcome: play.Outcome{Limit: &sim.Limit{}}, verdicts: verdicts{unknown}, want: " unknown"},
		{outcome: play.Outcome{Limit: &sim.Limit{}}, verdicts: verdicts{a, violated}, want: "v violated"},
	} {
		c.outcome.Report.Verdicts = c.verdicts
		var shown []string
		for _, v := range selectVerdicts(&c.outcome, c.named) {
			shown = append(shown, v.Property+" "+v.Status)
		}
		if got := strings.Join(shown, ", "); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestViolationHasItsEvidenceAndSteps(t *testing.T) {
	o := &play.Outcome{Names: &model.Names{Nodes: []string{"", "rtr1"}, Services: []string{"", "web"}}}
	chain := []verdict.Link{{Step: 9, At: 2, Node: 1, What: "second"}, {At: 1, Node: 1, What: "first"}}
	cycle := &verdict.Dispute{Class: "echo", Why: "why", Closed: true,
		Turns: []verdict.Turn{{At: 3, Party: "rtr1", Read: "a reply"}}}
	for _, c := range []struct {
		verdict verdict.Verdict
		want    page.Verdict
	}{
		{verdict.Verdict{Status: verdict.Holds, Rung: verdict.Lasso, Chain: chain, Text: "fine", Period: 5},
			page.Verdict{Status: "holds", Text: "fine", Period: 5}},
		{verdict.Verdict{Status: verdict.Violated, Chain: chain, Length: 8, Creates: 2, At: 4},
			page.Verdict{Status: "violated", Length: 8, At: 4,
				Explanation: &explain.Explanation{Summary: "Each of these steps causes the next", Steps: []explain.Step{
					{Kind: explain.Fault, At: 1000, Actor: "rtr1", Text: "first"},
					{Kind: explain.Event, At: 2000, Actor: "rtr1", Text: "second"},
				}}}},
		{verdict.Verdict{Status: verdict.Violated, Rung: verdict.Lasso, Chain: chain, Dispute: cycle, Period: 8, Length: 8,
			Creates: 2, Subject: verdict.Subject{Router: 1, Service: 1}},
			page.Verdict{Status: "violated", Rung: "lasso", Proof: verdict.Lasso.Proof(), Period: 4, Length: 8,
				Subject: "web on rtr1", Explanation: &explain.Explanation{Summary: "echo: why", Repeats: true,
					Steps: []explain.Step{{Kind: explain.Event, At: 3000, Actor: "rtr1", Text: "got a reply"}}}}},
	} {
		got := pageVerdict(o, &c.verdict)
		got.Why = ""
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Error(diff)
		}
	}
}

func TestLongRunIsRecordedAroundItsTurningPoints(t *testing.T) {
	o := &play.Outcome{Events: 199, Virtual: sim.Minute,
		Plan: plantest.Parse(t, "# a restart\ncluster controllers=1 routers=1\n1s restart rtr1\nsettle 1s\n")}
	o.Report.Verdicts = []verdict.Verdict{
		{Status: verdict.Holds, At: 3}, {Status: verdict.Violated, At: 7, Length: 2, Chain: []verdict.Link{{At: 7}, {At: 5}}},
	}
	if got := chooseDetail(o, 100); got.After != nil {
		t.Errorf("a short run is recorded only in part: %+v", got)
	}
	o.Events++
	want := recording.Detail{
		After: []sim.Time{0, 5, 7, 9, sim.Time(sim.Second)}, EventsEach: 20, End: sim.Time(sim.Minute),
	}
	if diff := cmp.Diff(want, chooseDetail(o, 100)); diff != "" {
		t.Error(diff)
	}
}

func TestDebuggerGetsViolationsInOrderOfTime(t *testing.T) {
	p := plantest.Parse(t, "# an idle cluster\ncluster controllers=1 routers=1\nsettle 1s\n")
	o := plantest.Play(t, p, "ideal", play.Options{})
	o.Report.Verdicts = []verdict.Verdict{
		{Property: "a", Text: "late", Status: verdict.Violated, At: 9},
		{Property: "b", Text: "fine", Status: verdict.Holds, At: 1},
		{Property: "c", Text: "advice", Status: verdict.Violated, Advisory: true, At: 2},
		{Property: "d", Text: "early", Status: verdict.Violated, At: 3},
		{Property: "e", Text: "as late", Status: verdict.Violated, At: 9},
	}
	want := []debugger.Violation{{At: 3, Text: "d: early"}, {At: 9, Text: "a: late"}, {At: 9, Text: "e: as late"}}
	if diff := cmp.Diff(want, Record(o).Violations); diff != "" {
		t.Error(diff)
	}
}

func TestPageOfAnOutageOrAStormHasItsEvents(t *testing.T) {
	const cluster = "# One.\n\ncluster controllers=1 routers=1\n"
	for property, c := range map[string]struct{ steps, want string }{
		"reachable": {"1m bind web on rtr1\n1m5s allow web on rtr1\nsettle 10m", "has failed, because no policy allows it"},
		"no-storm": {"service web on rtr1\n1m unbind web on rtr1\n1m10ms read-only on\n70s read-only off\nsettle 1m",
			"the delete of rtr1#1 has failed, because the cluster is read-only"},
	} {
		o := plantest.Play(t, plantest.Parse(t, cluster+c.steps), "ziti-2.1.0", play.Options{Reconfirm: true})
		v := Build(runreport.Example{Run: runreport.Run{Outcome: o}, Property: property}).Runs[0].Verdicts[0]
		if v.Property != property || v.Explanation == nil || strings.Contains(v.More, "not recovered") {
			t.Fatalf("%s: %+v", property, v)
		}
		hasWant := func(s explain.Step) bool { return strings.Contains(s.Text, c.want) }
		if !slices.ContainsFunc(v.Explanation.Steps, hasWant) || v.TextHasSubject != (property == "reachable") {
			t.Errorf("%s: %+v has the steps %+v, want %q", property, v, v.Explanation.Steps, c.want)
		}
	}
}
