package programreport

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
)

func TestRecoveredListsAtMostTenFailingStates(t *testing.T) {
	v := &expect.Violation{Property: "expect never torn", Host: "n1", Text: "torn"}
	bad := program.Recovery{What: "2s unplug n1", Tried: 20, After: 1}
	want := "2s unplug n1  20 disk states, up to 1 operation later: the programs do not recover from 12\n"
	for state := range 12 {
		bad.Failed = append(bad.Failed, program.Failure{Violation: v, After: 1, State: state})
		if state < 10 {
			want += fmt.Sprintf("  after=1 state=%d  %s  %s\n", state, v.Proven(), v)
		}
	}
	want += "  and 2 more\n"
	good := program.Recovery{What: "5s unplug n2", Tried: 1, All: true}
	const recovers = "5s unplug n2  1 disk state (exhaustive): the programs recover from each\n"
	var b strings.Builder
	if failed := Recovered(&b, []program.Recovery{bad, good}); !failed || b.String() != want+recovers {
		t.Errorf("failed is %v, have\n%swant\n%s", failed, &b, want+recovers)
	}
	if Recovered(io.Discard, []program.Recovery{good}) {
		t.Error("a recovery from every state counts as a failure")
	}
}

func TestBecauseLeavesOutTheWritesThatTheExplanationShows(t *testing.T) {
	var b strings.Builder
	v := &expect.Violation{Because: []string{"1s  op1 updates pods/a: .x 1 -> 2", "2s  op1 updates pods/a: .x 2 -> 1"}}
	Because(&b, v, &explain.Explanation{Steps: []explain.Step{
		{Kind: explain.Write, Actor: "op1", Text: "updates pods/a", Note: ".x 1 -> 2; its watch is late"},
	}})
	if strings.Count(b.String(), "1 -> 2") != 1 || !strings.Contains(b.String(), "2 -> 1") {
		t.Errorf("each write must be shown once:\n%s", &b)
	}
}

func TestBecauseIndentsEachLine(t *testing.T) {
	var b strings.Builder
	Because(&b, &expect.Violation{Because: []string{"a", "b"}}, nil)
	if want := "    a\n    b\n"; b.String() != want {
		t.Errorf("have %q, want %q", &b, want)
	}
}

func TestShrinkingSavesEachNewScenarioUntilAnError(t *testing.T) {
	finding := func(settle string) *program.Finding {
		p, err := scenario.Parse("kv.txt", "host n1 runs ./kv\nsettle "+settle+"\n")
		if err != nil {
			t.Fatal(err)
		}
		return &program.Finding{Plan: p, Outcome: &expect.Outcome{Violation: &expect.Violation{Text: "wrong"}}}
	}
	dir := filepath.Join(t.TempDir(), "out")
	file := filepath.Join(dir, "found.txt")
	var failed error
	save := Shrinking(NewPrinter(io.Discard, cli.NewLive(io.Discard, false), false), file, &failed)
	for _, step := range []struct {
		name, settle           string
		hasDir, saved, failing bool
	}{
		{"first scenario", "9s", true, true, false},
		{"the same again", "9s", true, false, false},
		{"smaller scenario", "8s", true, true, false},
		{"directory is gone", "7s", false, false, true},
		{"after an error", "6s", true, false, true},
	} {
		err := os.RemoveAll(dir)
		if err == nil && step.hasDir {
			err = os.Mkdir(dir, 0o777)
		}
		if err != nil {
			t.Fatal(err)
		}
		f := finding(step.settle)
		save(f)
		text, _ := os.ReadFile(file)
		if (string(text) == f.TextAt(file)) != step.saved || (failed != nil) != step.failing {
			t.Errorf("%s: error %v, the file has %q", step.name, failed, text)
		}
	}
}

func TestShrunkDoesNotClaimToHaveRemovedNothing(t *testing.T) {
	p, err := scenario.Parse("kv.txt", "host n1 runs ./kv\n1s crash n1\n2s start n1\nsettle 1s\n")
	if err != nil {
		t.Fatal(err)
	}
	for from, want := range map[int]string{2: "2 directives kept after 1 run of shrinking;", 3: "3 directives shrunk to 2 in 1 run;"} {
		var b strings.Builder
		outcome := &expect.Outcome{Violation: &expect.Violation{Text: "wrong"}}
		Shrunk(&b, &program.Finding{Plan: p, Outcome: outcome, From: from, Runs: 1}, "kv.txt")
		if !strings.Contains(b.String(), want) {
			t.Errorf("want %q in\n%s", want, &b)
		}
	}
}

func TestCampaignSaysWhatItsVerdictRestsOn(t *testing.T) {
	for _, c := range []struct {
		seeds         uint64
		outcome       cli.Outcome
		want, wantNot string
	}{
		{0, cli.Violated, "kv  violated  before the first generated scenario had finished", "0 runs"},
		{0, cli.Interrupted, "before the first generated scenario had finished", "0 runs"},
		{7, cli.Holds, "This is a sample, not a proof", ""},
		{7, cli.Violated, "kv  violated  7 runs", "sample"},
	} {
		var b strings.Builder
		search := &program.Search{Base: &scenario.Plan{Name: "kv"}}
		err := NewPrinter(&b, nil, false).Campaign(search, &program.Result{Seeds: c.seeds}, c.outcome)
		if err != nil || !strings.Contains(b.String(), c.want) || c.wantNot != "" && strings.Contains(b.String(), c.wantNot) {
			t.Errorf("%v, want %q and not %q in\n%s", err, c.want, c.wantNot, &b)
		}
	}
}
