package fuzzreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/report/ci"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/fuzz"
)

// CI adds the result of a campaign to a CI report and returns it. There is a case for each finding, and a passing case
// for each property that no run of an algorithm violated. The campaign's statistics follow.
func CI(report *ci.Report, r *fuzz.Result, c *fuzz.Config) *ci.Report {
	add := func(failure ci.Case, cause string) {
		failure.SetFinding(r.Lookup(cause))
		report.Cases = append(report.Cases, failure)
	}
	for _, f := range r.Findings {
		add(findingCase(f), f.Cause())
	}
	for _, regression := range r.Regressions {
		add(RegressionCase(regression), regression.Cause())
	}
	// These causes have a saved file already. k.First is the first violation with the cause.
	for _, k := range r.Known {
		const scenarioLine = 1
		add(ci.Case{Bucket: k.First.Labelled(), Runs: k.Count, File: k.File, First: scenarioLine}, k.Cause)
	}
	for _, test := range r.Tests {
		isListed := func(c ci.Case) bool { return c.Finding != nil && c.Finding.ID == test.Finding.ID }
		if !slices.ContainsFunc(report.Cases, isListed) {
			report.Cases = append(report.Cases, ReplayCase(test))
		}
	}
	AddCauses(report, r.Failures())
	for _, a := range c.Algorithms {
		for _, p := range checker.PropertiesOf(a.Release) {
			if r.Seeds > r.Foreign && !r.Violated(a.Name, p.Name) {
				b := verdict.Bucket{Algorithm: a.Name, Property: p.Name}
				report.Cases = append(report.Cases, ci.Case{Bucket: b, Status: ci.Holds})
			}
		}
	}
	report.AddProblems(r.Verdict.Problems)
	addCampaignFacts(report, r, c)
	return report
}

// maxCauses is the number of causes that a report describes. Each takes a run.
const maxCauses = 10

// AddCauses describes the causes of the failures in a report, as the terminal does.
func AddCauses(report *ci.Report, failures []*explanation.Failure) {
	causes := explanation.Group(failures)
	for _, c := range causes[:min(len(causes), maxCauses)] {
		cause := ci.Cause{
			State: c.State(), Title: c.Title(), Key: cmp.Or(c[0].Blame.Key(), c[0].File),
			Text: explanation.Report(c, explanation.Options{Width: cli.PageWidth, NoTitle: true}), Picture: c.Picture(),
			Short: explanation.Report(c, explanation.Options{Width: cli.PageWidth, NoTitle: true, Short: true}),
		}
		for _, f := range c {
			cause.Files = append(cause.Files, f.File)
		}
		report.Causes = append(report.Causes, cause)
	}
}

// addCampaignFacts adds the statistics of a campaign to a CI report, as pairs of label and value, and a notice if the
// campaign is incomplete.
func addCampaignFacts(report *ci.Report, r *fuzz.Result, c *fuzz.Config) {
	shard := "1/1"
	if c.Shards > 1 {
		shard = fmt.Sprintf("%d/%d", c.Shard, c.Shards)
	}
	report.Seeds = r.Seeds
	report.Facts = [][2]string{
		{"first seed", c.First.String()}, {"seeds", fmt.Sprint(r.Seeds)}, {"shard", shard}, {"strategy", c.Strategy},
		{"runs", fmt.Sprint(r.Plays)}, {"events", fmt.Sprint(r.Events)}, {"virtual time", hours(r.Virtual)},
		{"wall time", cli.Wall(r.Wall)}, {"replayed to check determinism", fmt.Sprint(r.Twice)},
		{"with an unknown property", fmt.Sprint(r.Unknown)},
	}
	if r.Small.Runs > 0 {
		report.Facts = append(report.Facts, [2]string{"covered", r.Small.String()})
	}
	label := "known"
	for i, line := range excused(r) {
		report.Facts = append(report.Facts, [2]string{label, line})
		label = fmt.Sprint("known cause ", i+1)
	}
	for i, line := range unnamed(r) {
		report.Facts = append(report.Facts, [2]string{fmt.Sprint("unnamed ", i+1), line})
	}
	report.Facts = append(report.Facts, [2]string{"kinds of scenarios", kinds(r)})
	if text := compared(r, c); text != "" {
		report.Facts = append(report.Facts, [2]string{"baseline", text})
	}
	report.Facts = append(report.Facts, r.Reach.Facts()...)
	if r.Foreign > 0 {
		report.Facts = append(report.Facts, [2]string{"seeds run only by another build", fmt.Sprint(r.Foreign)})
	}
	for i, a := range c.Algorithms {
		report.Facts = append(report.Facts, [2]string{"transitions of " + a.Name, fmt.Sprint(r.Coverage[i])})
	}
	if r.Verdict.Interrupted {
		report.Notices = append(report.Notices, ci.Notice{Text: "interrupted: these results are partial"})
	}
	if text := unaccepted(r, c); text != "" {
		report.Notices = append(report.Notices, ci.Notice{Text: strings.Replace(text, "\n", "; ", 1)})
	}
}

// findingCase converts a new finding of the campaign into a case of a CI report. It takes the details from the
// finding's saved file, if there is one.
func findingCase(f *fuzz.Finding) ci.Case {
	c := ci.Case{Runs: f.Count, File: f.File, Drawn: f.Drawn, Repeat: f.Command(), First: 1}
	if f.Entry != nil {
		FillCase(&c, f.Entry, f.Diagram)
	} else {
		c.Text, c.Plan, c.Size, c.Diagram = f.Text, f.Plan.String(), len(f.Plan.Steps), f.Diagram
	}
	c.Bucket, c.Seed, c.Explanation = f.Labelled(), seedAlone(f.Seed, f.Derived), f.Explanation
	return c
}
