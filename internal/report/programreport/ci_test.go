package programreport

import (
	"strings"
	"testing"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/report/ci"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/programtest"
)

func TestReportsHaveTheStateOfEachFinding(t *testing.T) {
	p, err := scenario.Parse("kv.txt", "host n1 runs ./kv\nsettle 1m\nexpect never BAD\nexpect never WORSE\n")
	if err != nil {
		t.Fatal(err)
	}
	cause := finding.Cause{
		Notation: finding.OfFaults, Kind: "expect never BAD", Message: "BAD lock", Needs: []string{"crash"},
	}
	for _, state := range finding.States {
		f := finding.Finding{ID: cause.ID(), Cause: cause.String(), State: state}
		reproducer := &program.Reproducer{Finding: &program.Finding{Plan: p}, Identity: cause, File: "kv-found.txt"}
		holding := 3
		if state.Occurred() {
			reproducer.Outcome = &expect.Outcome{Violation: &expect.Violation{Property: "expect never BAD", Text: "BAD lock"}}
			holding = 2
		}
		r := &program.Result{Reproducers: map[string]*program.Reproducer{f.ID: reproducer}}
		r.Findings = []finding.Finding{f}
		report := CI(&ci.Report{}, p, r)
		if c := report.Cases[0]; c.Name() != "expect never BAD BAD lock [faults: crash]" || len(report.Cases) != 1+holding {
			t.Errorf("%s: %d cases, the first is %q", state, len(report.Cases), c.Name())
		}
		var asJSON strings.Builder
		if err := JSON(&asJSON, r, cli.Holds, time.Second); err != nil {
			t.Fatal(err)
		}
		for _, text := range []string{Findings(r), asJSON.String(), ci.JUnit(report), ci.Summary(report)} {
			if !strings.Contains(text, string(state)) {
				t.Errorf("no %q in\n%s", state, text)
			}
		}
		if sarif := ci.SARIF(report, report.Rules); state == finding.New && !strings.Contains(sarif, `"ruleId": "expect never BAD"`) {
			t.Errorf("the expectation is no rule:\n%s", sarif)
		}
	}
}

func TestReportsHaveTheProblems(t *testing.T) {
	r := &program.Result{}
	r.Problems = []campaign.Problem{{Outcome: cli.Inconclusive, Name: "seed 7", Reason: "it is late", Remedy: "Hurry."}}
	var asJSON strings.Builder
	if err := JSON(&asJSON, r, cli.Inconclusive, time.Second); err != nil {
		t.Fatal(err)
	}
	report := CI(&ci.Report{}, nil, r)
	for _, text := range []string{Findings(r), asJSON.String(), ci.JUnit(report), ci.Summary(report)} {
		if !strings.Contains(text, "seed 7") || !strings.Contains(text, "Hurry") || !report.Failed() {
			t.Errorf("no problem in\n%s", text)
		}
	}
}

func TestEveryFormatSaysWhatWasNotChecked(t *testing.T) {
	p, err := scenario.Parse("kv.txt", "host a,b runs ./kv\nsettle 1m\nexpect progress within 2s while 1 of a,b\n")
	check.Must(t, err)
	operator, err := programtest.ParseCluster(t, programtest.ClusterHead+"ignore sites/a .status\nsettle 1m\n")
	check.Must(t, err)
	for want, p := range map[string]*scenario.Plan{"progress while a or b is down": p, "sites/a .status": operator} {
		run, search := &Run{Plan: p, Outcome: &expect.Outcome{}}, &program.Result{}
		search.Requests.Unchecked = expect.Unchecked(p, nil)
		var asJSON strings.Builder
		check.Must(t, run.JSON(&asJSON, cli.Holds))
		check.Must(t, JSON(&asJSON, search, cli.Holds, 0))
		check.Equal(t, asJSON.String(), strings.Count(asJSON.String(), `"unchecked":["`+want+`"]`), 2)
		ofRun := &ci.Report{}
		run.AddTo(ofRun)
		for _, report := range []*ci.Report{ofRun, CI(&ci.Report{}, p, search)} {
			for _, text := range []string{ci.JUnit(report), ci.SARIF(report, nil), ci.Summary(report)} {
				check.Equal(t, text, strings.Contains(text, "not checked: "+want), true)
			}
		}
	}
}
