package page

import (
	"encoding/json"
	"encoding/xml"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/harness/evidence"
	"gyre/internal/report/ci"
)

// reportOfEveryState returns a report on one test, which has a finding in each state and a timing warning.
func reportOfEveryState() *ci.Report {
	ledger := finding.Ledger{Timing: finding.TimingWarn}
	saved := func(cause, reason string) finding.Saved {
		s := finding.Saved{Record: finding.Record{Cause: finding.Cause{Kind: cause}, Accepted: reason}}
		s.Path = "saved/" + cause
		ledger.Register(s)
		return s
	}
	observe := func(cause string, rank finding.Rank) {
		ledger.Observe(finding.Occurrence{Cause: finding.Cause{Kind: cause}, File: "saved/" + cause, Rank: rank})
	}
	saved("beta", "")
	saved("delta", "<b>harmless</b>")
	for _, cause := range []string{"alpha", "beta", "delta"} {
		observe(cause, finding.Violation)
	}
	observe("gamma", finding.Timing)
	ledger.NotReproduced(saved("epsilon", ""), "", finding.Diverged)
	ledger.NotReproduced(saved("zeta", ""), "", finding.Passed)
	r := &ci.Report{Tool: "gyre test", Tests: true}
	for _, f := range ledger.Findings() {
		c := ci.Case{Bucket: evidence.Bucket{Algorithm: "pkg", Property: "passes", Class: "TestA"}}
		c.SetFinding(f)
		r.Cases = append(r.Cases, c)
	}
	return r
}

func TestEveryFormatNamesTheStateOfEachFinding(t *testing.T) {
	r := reportOfEveryState()
	var html strings.Builder
	if err := WriteCases(&html, &Cases{Report: r}); err != nil {
		t.Fatal(err)
	}
	messages := []string{
		"new: alpha", "still failing: beta", "new, warning: gamma", "known: delta", "stale: epsilon", "fixed: zeta",
	}
	const outcome = "1 new, 1 still failing, 1 warning, 1 known, 1 stale, 1 fixed"
	for _, c := range []struct {
		format, text string
		want         []string
	}{
		{"JUnit", ci.JUnit(r), messages},
		{"SARIF", ci.SARIF(r, []ci.Rule{{ID: "passes", Text: "it passes"}}), messages},
		{"Markdown", ci.Summary(r), []string{
			outcome, "<b>still failing</b>", "**new, warning** gamma", "**stale** epsilon", "**fixed** zeta",
			"accepted: &lt;b&gt;harmless",
		}},
		{"HTML", html.String(), []string{
			outcome, ">still failing</span>", ">new, warning</span>", ">stale</span>", ">fixed</span>",
			"accepted: &lt;b&gt;harmless",
		}},
	} {
		for _, want := range c.want {
			if !strings.Contains(c.text, want) {
				t.Errorf("%s lacks %q", c.format, want)
			}
		}
	}
}

func TestJUnitFailsOnlyForNewAndStillFailingFindings(t *testing.T) {
	var suites struct {
		Failures int `xml:"failures,attr"`
		Skipped  int `xml:"skipped,attr"`
		Cases    []struct {
			Name string `xml:"name,attr"`
		} `xml:"testsuite>testcase"`
	}
	if err := xml.Unmarshal([]byte(ci.JUnit(reportOfEveryState())), &suites); err != nil {
		t.Fatal(err)
	}
	names := map[string]bool{}
	for _, c := range suites.Cases {
		names[c.Name] = true
	}
	if suites.Failures != 2 || suites.Skipped != 3 || len(names) != 6 {
		t.Errorf("got %+v; want 2 failures, 3 skipped and 6 distinct names", suites)
	}
}

func TestSARIFOpensNoAlertForAFixedFinding(t *testing.T) {
	var log struct {
		Runs []struct {
			Results []struct {
				Level, BaselineState string
				Suppressions         []struct{ Justification string }
				PartialFingerprints  map[string]string
				Properties           struct{ Cause string }
			}
		}
	}
	if err := json.Unmarshal([]byte(ci.SARIF(reportOfEveryState(), nil)), &log); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, r := range log.Runs[0].Results {
		words := []string{r.Properties.Cause, r.Level, r.BaselineState}
		for _, s := range r.Suppressions {
			words = append(words, s.Justification)
		}
		got = append(got, strings.Join(words, " "))
		if hash := r.PartialFingerprints["primaryLocationLineHash"]; hash != finding.ID(r.Properties.Cause)+":1" {
			t.Errorf("%s has the fingerprint %s", r.Properties.Cause, hash)
		}
	}
	const want = "alpha error new; beta error unchanged; gamma warning new; delta note unchanged <b>harmless</b>; " +
		"epsilon note unchanged"
	if text := strings.Join(got, "; "); text != want {
		t.Errorf("got  %s\nwant %s", text, want)
	}
}
