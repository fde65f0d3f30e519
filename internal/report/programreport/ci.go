package programreport

import (
	"slices"

	"gyre/harness/evidence"
	"gyre/internal/cli"
	"gyre/internal/gosim/program"
	"gyre/internal/report/ci"
)

// CI adds the result of a search on scenario p to a CI report and returns the report. It adds one failed case for the
// finding f, which is saved in file, or one passed case per property if f is nil. plans says in words how many
// scenarios were run.
func CI(report *ci.Report, p *program.Plan, f *program.Finding, file, plans string) *ci.Report {
	report.Facts = [][2]string{{"ran", plans}}
	// Each element is a property's name and its description.
	for _, e := range p.Properties() {
		report.Rules = append(report.Rules, ci.Rule{ID: e[0], Text: e[1]})
		if f == nil {
			b := evidence.Bucket{Algorithm: p.Name, Property: e[0]}
			report.Cases = append(report.Cases, ci.Case{Bucket: b, Status: ci.Holds})
		}
	}
	if f == nil {
		return report
	}
	v := f.Violation
	// A property that the scenario does not list comes from the program itself.
	if !slices.ContainsFunc(report.Rules, func(r ci.Rule) bool { return r.ID == v.Property }) {
		report.Rules = append(report.Rules, ci.Rule{ID: v.Property, Text: "An assertion in the program."})
	}
	report.Cases = append(report.Cases, ci.Case{
		Bucket: evidence.Bucket{Algorithm: p.Name, Property: v.Property, Rung: v.Rung}, Status: ci.New,
		Seed: f.Plan.Seed.String(), File: file, First: 1, Size: len(f.Plan.Steps), Drawn: f.From, Text: v.String(),
		Plan: f.Text(), Repeat: "gyre run " + cli.Quote(file),
	})
	return report
}
