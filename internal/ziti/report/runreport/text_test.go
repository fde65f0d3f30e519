package runreport

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/checker"
	"gyre/checker/gauge"
	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// craftedRun returns a run of an algorithm of the model that has these verdicts. Its node 2 is rtr1, its service 1 web.
func craftedRun(t *testing.T, algorithm string, verdicts ...verdict.Verdict) Run {
	o := &play.Outcome{
		Plan:      new(plan.Plan),
		Algorithm: plantest.Algorithm(t, algorithm),
		Names:     &model.Names{Nodes: []string{"", "ctl1", "rtr1"}, Services: []string{"", "web"}},
		Report:    checker.Report{Verdicts: verdicts},
	}
	e, err := judge.Evaluate(t.Context(), judge.Case{Outcome: o})
	check.Must(t, err)
	return Run{Outcome: o, evidence: e, policy: judge.Policy{Use: judge.Run}}
}

// suppose replaces what reruns would show about a run.
func (o Run) suppose(outage []string, doubts ...doubt.Doubt) {
	o.evidence.Outage = func() []string { return outage }
	o.evidence.Doubts = func() []doubt.Doubt { return doubts }
}

func reportOf(runs ...Run) *Report {
	return &Report{Plan: &plan.Plan{Name: "crafted"}, Runs: runs,
		Command: func(Command) string { return "gyre run" }}
}

// wantPrinted compares the lines that print writes to r with want. It ignores empty lines and the widths of columns.
func wantPrinted(t *testing.T, r *Report, print func(), want ...string) {
	t.Helper()
	var out strings.Builder
	r.W = &out
	print()
	var have []string
	for line := range strings.Lines(out.String()) {
		if words := strings.Fields(line); len(words) > 0 {
			have = append(have, strings.Join(words, " "))
		}
	}
	if diff := cmp.Diff(want, have); diff != "" {
		t.Errorf("-want +have\n%s", diff)
	}
}

func TestEachCaveatIsPrintedOnceWithTheRunsThatHaveIt(t *testing.T) {
	old, middle, recent := craftedRun(t, "ziti-1.0.0"), craftedRun(t, "ziti-1.4.0"), craftedRun(t, "ziti-2.1.0")
	old.Skipped = []string{"line 3"}
	old.Idle, middle.Idle, recent.Idle = []string{"line 4"}, []string{"line 5"}, []string{"line 4"}
	middle.Porcupine, recent.Porcupine = linear.Undecided, linear.Illegal
	r := reportOf(old, middle, recent)
	r.Verbose = true // Otherwise the report also warns that these runs have no verdicts.
	r.skippedRuns = "ziti-gossip: it has no log"
	wantPrinted(t, r, r.printStepsNotDone,
		"skipped ziti-1.0.0: line 3",
		"idle ziti-1.0.0, ziti-2.1.0: line 4",
		"idle ziti-1.4.0: line 5")
	wantPrinted(t, r, r.printCaveats,
		"checked porcupine finds 1 run not linearizable: ziti-2.1.0; 1 run linearizable",
		"in all creates and deletes (too many answers for a second check):",
		"ziti-1.4.0",
		"skipped ziti-gossip: it has no log")
}

func TestRunWithNothingToCheckSaysHowManyPropertiesThatAffects(t *testing.T) {
	const why = "nothing is hosted"
	run := craftedRun(t, "ziti-1.0.0",
		verdict.Verdict{Property: "converges", Status: verdict.NotJudged, Text: why},
		verdict.Verdict{Property: "no-spin", Status: verdict.NotJudged, Text: why},
		verdict.Verdict{Property: "no-storm", Status: verdict.NotJudged, Text: "for another reason"},
		verdict.Verdict{Property: "no-orphan", Status: verdict.Holds, Text: why})
	r := reportOf(run)
	wantPrinted(t, r, r.printCaveats,
		"note ziti-1.0.0: 2 of 4 properties were not checked, because nothing is", "hosted (-v shows them)")
	run.Report.Verdicts[0].Status = verdict.Holds
	wantPrinted(t, r, r.printCaveats)
}

func TestJSONOfAViolationHasItsEvidence(t *testing.T) {
	run := craftedRun(t, "ziti-1.0.0", verdict.Verdict{
		Property: "no-spin", Status: verdict.Violated, Rung: verdict.Deadline, At: sim.Time(3 * sim.Second),
		Period: 2 * sim.Second, Length: sim.Minute, Growth: 1050, Forks: 4, Factor: 16, Step: 7, Creates: 5, Deletes: 6,
		Subject: verdict.Subject{Router: 2, Service: 1, Index: 3, Term: 2<<48 | 1<<32 | 9},
		Chain:   []verdict.Link{{Step: 7, Cause: 6, At: sim.Time(sim.Second), Node: 1, What: "it wrote", Action: "created"}},
	}, verdict.Verdict{Property: "converges", Status: verdict.Violated, Rung: verdict.Deadline},
		verdict.Verdict{Property: "no-storm", Status: verdict.Holds, At: 1, Period: sim.Second, Step: 7})
	for i, want := range []string{
		`{"status":"violated","rung":"deadline","at_ms":3000,"step":7,"period_ms":2000,"length_ms":60000,"growth":1.050,` +
			`"reconfirmed":16,"forks":4,"escaped":0,"creates":5,"deletes":6,` +
			`"subject":{"router":"rtr1","service":"web","index":3,"term":"rtr1#9"},"text":"",` +
			`"chain":[{"step":7,"cause":6,"at_ms":1000,"node":"ctl1","what":"it wrote","action":"created"}],` +
			`"explanation":{"summary":"Each of these steps causes the next",` +
			`"steps":[{"kind":"event","at":1000000000,"actor":"ctl1","text":"it wrote"}]}}`,
		`{"status":"violated","rung":"deadline","at_ms":0,"text":""}`,
		`{"status":"holds","text":""}`,
	} {
		encoded, err := json.Marshal(toVerdictJSON(&run.Report.Verdicts[i], run.Names))
		if err != nil {
			t.Fatal(err)
		}
		if have := "{" + string(encoded[strings.Index(string(encoded), `"status"`):]); have != want {
			t.Errorf("have %s\nwant %s", have, want)
		}
	}
}

func TestDoubtTurnsOnlyThePropertiesThatItConcernsUnknown(t *testing.T) {
	about := func(properties ...string) []doubt.Doubt {
		return []doubt.Doubt{{RunAs: "so", Why: "why", Breaks: properties}}
	}
	for _, c := range []struct {
		converges verdict.Status
		doubts    []doubt.Doubt
		want      string // the statuses of the run, of converges and of no-spin
	}{
		{verdict.Holds, nil, "holds holds holds"},
		{verdict.Holds, about(), "unknown unknown unknown"},
		{verdict.Holds, about("no-spin"), "unknown holds unknown"},
		{verdict.Violated, about(), "violated violated unknown"},
	} {
		run := craftedRun(t, "ziti-1.0.0", verdict.Verdict{Property: "converges", Status: c.converges},
			verdict.Verdict{Property: "no-spin", Status: verdict.Holds})
		var out strings.Builder
		r := reportOf(run)
		r.W = &out
		var j RunJSON
		run.suppose(nil, c.doubts...)
		if err := r.printJSON(0); err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal([]byte(out.String()), &j); err != nil {
			t.Fatal(err)
		}
		have := fmt.Sprint(j.Status, " ", j.Verdicts[0].Status, " ", j.Verdicts[1].Status)
		if have != c.want || len(j.Doubts) != len(c.doubts) {
			t.Errorf("%s with doubts %v: %s and doubts %q, want %s", c.converges, c.doubts, have, j.Doubts, c.want)
		}
	}
}

func TestNumbersAreRoundedForDisplay(t *testing.T) {
	for n, want := range map[uint64]string{0: "0.0", 49: "0.0", 50: "0.1", 1949: "1.9", 1950: "2.0", 12345: "12.3"} {
		if have := thousandths(n); have != want {
			t.Errorf("%d thousandths: %s, want %s", n, have, want)
		}
	}
	for ms, want := range map[sim.Duration]string{99: "99ms", 199: "100ms", 2399: "2.3s"} {
		if have := formatSpan(gauge.Span{Length: ms * sim.Millisecond}); have != want {
			t.Errorf("%d ms: %s, want %s", ms, have, want)
		}
	}
}

func TestRepeatedStepsArePrintedOnceWithACount(t *testing.T) {
	old, recent := craftedRun(t, "ziti-1.0.0"), craftedRun(t, "ziti-2.1.0")
	old.Skipped = []string{"1s call: refused", "2s transfer: nobody leads", "2s5ms call: refused", "4s transfer: nobody leads"}
	old.FailedCalls = []string{old.Skipped[0], old.Skipped[2]}
	recent.Skipped, recent.FailedCalls = []string{"3s call: refused"}, []string{"3s call: refused"}
	r := reportOf(old, recent)
	wantPrinted(t, r, r.printStepsNotDone,
		"skipped ziti-1.0.0: 2s transfer: nobody leads (2 times)",
		"failed ziti-1.0.0, ziti-2.1.0: 1s call: refused (up to 2 times)")
}
