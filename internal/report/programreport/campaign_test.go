package programreport

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/report/ci"
)

// shrunkFinding returns a finding whose scenario had three directives, and has none left.
func shrunkFinding(t *testing.T) *program.Finding {
	p, err := scenario.Parse("kv.txt", "host n1 runs ./kv\nsettle 1m\nexpect never BAD\nexpect never BAD lock\n")
	if err != nil {
		t.Fatal(err)
	}
	v := &expect.Violation{Property: "expect never BAD", Text: "wrong", Because: []string{"because"}}
	return &program.Finding{Plan: p, From: 3, Runs: 2, Outcome: &expect.Outcome{Violation: v}}
}

func TestCampaignBeginsWithItsVerdict(t *testing.T) {
	search := &program.Search{Base: shrunkFinding(t).Plan}
	for _, c := range []struct {
		outcome cli.Outcome
		state   finding.State
		want    string
	}{
		{cli.Holds, finding.Fixed, string(cli.Holds)},
		{cli.Holds, finding.Known, "nothing new"},
		{cli.Violated, finding.New, string(cli.Violated)},
		{cli.Inconclusive, finding.Known, "unknown"},
		{cli.BadUsage, finding.Known, "error"},
		{cli.InternalError, finding.Known, "error"},
	} {
		var b strings.Builder
		r := &program.Result{Seeds: 2}
		r.Findings = []finding.Finding{{State: c.state, Cause: "the cause"}}
		err := NewPrinter(&b, nil, false).Campaign(search, r, c.outcome)
		if got := b.String(); err != nil || !strings.HasPrefix(got, search.Base.Name+"  "+c.want+"  2 runs") ||
			!strings.Contains(got, "the cause") || strings.Contains(got, "No run satisfied") {
			t.Errorf("want %q, got %v and\n%s", c.want, err, got)
		}
	}
}

func TestFoundPrintsTheScenarioAndWhatToDoNext(t *testing.T) {
	for _, c := range []struct {
		file    string
		stopped bool
		want    string
	}{
		{"f.txt", false, "reproduce it with: " + program.RunCommand("f.txt")},
		{"f.txt", true, "shrinking stopped early\ncontinue with: gyre shrink " + cli.QuotePath("f.txt")},
		{"", true, "it could not be saved\nTo reproduce it, copy the lines above into a file beside the programs."},
	} {
		r := shrunkFinding(t)
		f := &campaign.Failure[*program.Case]{Case: &program.Case{Finding: r}}
		f.File, r.Stopped = c.file, c.stopped
		var text, asJSON strings.Builder
		NewPrinter(&text, cli.NewLive(nil, false), false).Found(f)
		NewPrinter(&asJSON, cli.NewLive(nil, false), true).Found(f)
		shown := r.Scenario()
		if c.file == "" { // The user has to save it, and needs its cause for that.
			shown = r.Text()
		}
		end := shown + "\n3 directives shrunk to 0 in 2 runs; " + c.want + "\n\n"
		if got := text.String(); !strings.HasPrefix(got, r.Plan.Name+"  violated  ") || !strings.HasSuffix(got, end) ||
			asJSON.Len() > 0 {
			t.Errorf("got %q, and %q among JSON; want it to end in %q", got, &asJSON, end)
		}
	}
}

func TestFindingWithoutAFileCarriesItsScenario(t *testing.T) {
	for file, firstLine := range map[string]int{"": 0, "f.txt": 1} {
		reproducer := &program.Reproducer{Finding: shrunkFinding(t), File: file}
		reproducer.Identity = reproducer.Finding.Cause()
		r := &program.Result{Notes: cli.Remarks(cli.Advice, []string{"note"}), Reproducers: map[string]*program.Reproducer{"id": reproducer}}
		r.Findings = []finding.Finding{{ID: "id", State: finding.New}}
		var b bytes.Buffer
		var line findingJSON
		var totals campaignJSON
		lines := json.NewDecoder(&b)
		err := errors.Join(JSON(&b, r, cli.Violated, 0), lines.Decode(&line), lines.Decode(&totals))
		if err != nil || (line.Plan == reproducer.Text()) != (file == "") ||
			!slices.Equal(line.Because, []string{"because"}) || totals.States[finding.New] != 1 {
			t.Errorf("file %q: got %+v, %+v, %v", file, line, totals, err)
		}
		report := CI(&ci.Report{}, nil, r)
		if len(report.Cases) != 1 || report.Cases[0].First != firstLine || len(report.Notices) != 1 ||
			len(report.Rules) != len(reproducer.Plan.Properties()) {
			t.Errorf("file %q: got %+v", file, report)
		}
	}
}

func TestPropertyOfASavedFindingIsTheLongestThatBeginsItsCause(t *testing.T) {
	f := shrunkFinding(t)
	f.Outcome = nil
	for cause, want := range map[string]string{
		"expect never BAD: a": "expect never BAD", "expect never BAD lock: a": "expect never BAD lock", "other": "other",
	} {
		record, _, _ := finding.Split("cause: " + cause)
		if got := propertyOf(&program.Reproducer{Finding: f, Identity: record.Cause}); got != want {
			t.Errorf("%s: got %q, want %q", cause, got, want)
		}
	}
}

func TestProgressSaysThatTheScenarioIsUntested(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, isUntested := range []bool{false, true} {
			var log strings.Builder
			p := NewPrinter(io.Discard, cli.NewLive(&log, true), false)
			time.Sleep(time.Minute)
			p.Progress(&program.Result{Seeds: 2, IsUntested: isUntested})
			if !strings.HasPrefix(log.String(), "2 runs") || strings.Contains(log.String(), "no verdict") != isUntested {
				t.Errorf("untested is %t, and the line is %q", isUntested, &log)
			}
		}
	})
}
