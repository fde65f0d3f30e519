// Package simtestreport presents what the tests that use package simtest have answered to the gyre command.
package simtestreport

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/campaign/viatest"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/harness/evidence"
	"gyre/internal/redact"
	"gyre/internal/report/ci"
)

// Print prints each failure and the verdict of each test, then the findings, and what has no verdict.
func Print(w io.Writer, r *viatest.Result, color bool) {
	width := cli.Width(cli.PageWidth)
	for _, p := range r.Packages {
		if p.FailsOtherwise {
			fmt.Fprintln(w, p.Output)
		}
		for _, a := range answersWithResults(p) {
			for _, f := range a.Failures {
				printFailure(w, f)
			}
			fmt.Fprintf(w, "%s  %s  %s\n", a.Test, cli.PaintVerdict(color, verdictOf(a)), p.Dir)
			for line := range strings.Lines(a.Totals) {
				fmt.Fprint(w, "  ", cli.Hang(line, width, 4))
			}
			for _, f := range a.Findings {
				if why := a.Stale[f.ID]; why != "" && len(f.Files) > 0 {
					fmt.Fprint(w, "  ", cli.Hang(cli.Printable(f.Files[0]+" is stale: "+why), width, 4))
				}
			}
			for _, text := range a.Errors {
				fmt.Fprintln(w, " ", text)
			}
		}
	}
	findings, problems := collect(r)
	fmt.Fprint(w, finding.List(findings, width), campaign.Summary(problems, width))
}

func printFailure(w io.Writer, f viatest.Failure) {
	fmt.Fprintln(w, f.Details)
	switch {
	case f.Replayed:
		fmt.Fprintf(w, "Replayed from %s\n\n", f.File)
	case f.File != "":
		fmt.Fprintf(w, "Saved to %s\n\n", f.File)
	case f.Text != "":
		fmt.Fprintf(w, "It could not be saved. To keep it, save this text:\n\n%s\n", f.Text)
	}
}

// answersWithResults leaves out the campaigns that had nothing to do, as when a file belongs to another subtest.
func answersWithResults(p viatest.Package) []viatest.Answer {
	return slices.DeleteFunc(slices.Clone(p.Answers), func(a viatest.Answer) bool {
		return a.Outcome == cli.Holds && a.Totals == "" && len(a.Taken) == 0
	})
}

// verdictOf returns the word for the outcome of a campaign.
func verdictOf(a viatest.Answer) string {
	occurred := func(f finding.Finding) bool { return f.State.Occurred() }
	switch {
	case a.Outcome == cli.Inconclusive:
		return "unknown"
	case a.Outcome == cli.Holds && (slices.ContainsFunc(a.Findings, occurred) || len(a.Problems) > 0):
		return "nothing new" // All of them are excused.
	case a.Outcome == cli.BadUsage:
		return "error"
	}
	return string(a.Outcome)
}

// collect returns the findings and the problems of all campaigns.
func collect(r *viatest.Result) (findings []finding.Finding, problems []campaign.Problem) {
	for _, p := range r.Packages {
		for _, a := range p.Answers {
			findings, problems = append(findings, a.Findings...), append(problems, a.Problems...)
		}
	}
	slices.SortStableFunc(findings, func(a, b finding.Finding) int {
		return cmp.Compare(slices.Index(finding.States, a.State), slices.Index(finding.States, b.State))
	})
	return findings, append(problems, r.Problems...)
}

// failureOf returns the failure that stands for a finding. It is zero if the finding was only counted.
func failureOf(a viatest.Answer, f finding.Finding) viatest.Failure {
	if i := slices.IndexFunc(a.Failures, func(x viatest.Failure) bool { return x.FindingID == f.ID }); i >= 0 {
		return a.Failures[i]
	}
	return viatest.Failure{}
}

// Schema is the version of the format that JSON prints.
const Schema = "gyre.simtest/1"

type findingJSON struct {
	Schema string `json:"schema"`
	Kind   string `json:"kind"` // always "finding"
	finding.Finding
	Package string `json:"package"` // its directory
	Test    string `json:"test"`
	Text    string `json:"text,omitempty"`
	Plan    string `json:"plan,omitempty"`
}

type campaignJSON struct {
	Schema   string                `json:"schema"`
	Kind     string                `json:"kind"` // always "campaign"
	Outcome  cli.Outcome           `json:"outcome"`
	WallMS   int64                 `json:"wall_ms"`
	States   map[finding.State]int `json:"states"` // the number of findings in each state
	Notes    []string              `json:"notes,omitempty"`
	Problems []campaign.Problem    `json:"problems,omitempty"`
}

// JSON prints one line for each finding, and a last one with the totals.
func JSON(w io.Writer, r *viatest.Result, wall time.Duration) error {
	encoder := json.NewEncoder(w)
	totals := campaignJSON{
		Schema: Schema, Kind: "campaign", Outcome: r.Outcome(), WallMS: wall.Milliseconds(), States: map[finding.State]int{},
	}
	_, totals.Problems = collect(r)
	for _, p := range r.Packages {
		for _, a := range p.Answers {
			totals.Notes = append(totals.Notes, a.Errors...)
			for _, f := range a.Findings {
				totals.States[f.State]++
				failure := failureOf(a, f)
				line := findingJSON{Schema, "finding", f, p.Dir, a.Test, failure.Details, failure.Scenario}
				if err := encoder.Encode(redact.Value(line)); err != nil {
					return err
				}
			}
		}
	}
	return encoder.Encode(totals)
}

// CI adds a case to a report for each finding, for each problem, and for each test that has neither. It returns the
// report.
func CI(report *ci.Report, r *viatest.Result) *ci.Report {
	rule := ci.Rule{ID: "simulation", Text: "The checks of a test hold under every plan of faults."}
	report.Tests, report.Rules = true, append(report.Rules, rule)
	for _, p := range r.Packages {
		for _, a := range answersWithResults(p) {
			report.Seeds += a.Seeds
			bucket := evidence.Bucket{Algorithm: p.Dir, Property: rule.ID, Class: a.Test}
			for _, f := range a.Findings {
				failure := failureOf(a, f)
				c := ci.Case{Bucket: bucket, Text: failure.Details, Plan: failure.Scenario, First: 1}
				c.SetFinding(f)
				report.Cases = append(report.Cases, c)
			}
			if len(a.Findings) == 0 && a.Outcome == cli.Holds {
				report.Cases = append(report.Cases, ci.Case{Bucket: bucket, Status: ci.Holds})
			}
			for _, text := range a.Errors {
				report.Notices = append(report.Notices, ci.Notice{Error: true, Text: text})
			}
		}
	}
	_, problems := collect(r)
	report.AddProblems(problems)
	return report
}
