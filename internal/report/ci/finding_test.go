package ci

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/harness/evidence"
)

// caseWith returns the case of a finding with the summary "title" that has occurred in TestA.
func caseWith(state finding.State, fails bool) Case {
	c := Case{Bucket: evidence.Bucket{Algorithm: "kv", Property: "no-spin"}}
	c.SetFinding(finding.Finding{
		ID: "id", State: state, Fails: fails, Cause: "cause", Summary: "title", Reason: "harmless",
		Subjects: []string{"TestA"},
	})
	return c
}

func TestSetFindingFillsOnlyEmptyFields(t *testing.T) {
	f := finding.Finding{Summary: "title", Files: []string{"first", "second"}, Command: "command"}
	for want, c := range map[string]Case{"title first command": {}, "a b c": {Text: "a", File: "b", Repeat: "c"}} {
		c.SetFinding(f)
		if got := c.Text + " " + c.File + " " + c.Repeat; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestLabelBeginsWithTheStateOfTheFinding(t *testing.T) {
	drifted := caseWith(finding.Known, false)
	drifted.Detail = "drifted"
	for want, c := range map[string]Case{
		"skipped": {Status: LeftOut}, "holds now": {Status: Changed, Detail: "holds now"}, "known, drifted": drifted,
		"new": caseWith(finding.New, true), "new, warning": caseWith(finding.New, false),
	} {
		if got := c.Label(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCasesAreSortedByStatusAndThenByRank(t *testing.T) {
	r := Report{Cases: []Case{
		{Text: "4", Status: Known},
		{Text: "3", Status: New, Finding: &finding.Finding{Rank: finding.Timing}},
		{Text: "2", Status: New},
		{Text: "1", Status: New, Finding: &finding.Finding{Rank: finding.Crash}},
	}}
	got := ""
	for _, c := range r.Sorted() {
		got += c.Text
	}
	if got != "1234" {
		t.Errorf("the order is %s", got)
	}
}

func TestFindingsWithOneCauseAreOneCase(t *testing.T) {
	r := new(Report)
	for _, f := range []finding.Finding{{ID: "a"}, {ID: "b", SameAs: "a"}, {ID: "c", SameAs: "of another shard"}} {
		f.State, f.Fails = finding.New, true
		c := Case{File: f.ID + ".trace"}
		c.SetFinding(f)
		r.Cases = append(r.Cases, c)
	}
	short := r.WithoutRepeats()
	if len(short.Cases) != 2 || !strings.Contains(fmt.Sprint(short.Cases[0].More), "b.trace") || len(r.Cases) != 3 {
		t.Errorf("got %+v", short.Cases)
	}
}
