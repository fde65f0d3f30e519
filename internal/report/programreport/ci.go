package programreport

import (
	"cmp"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness/evidence"
	"gyre/internal/report/ci"
)

// CI adds the result of a campaign or a replay to a CI report, and returns the report. Each finding becomes a case, and
// each property of the scenario p that no finding violates becomes a passing case. p is nil if no search was done, and
// then no property is reported as passing.
func CI(report *ci.Report, p *scenario.Plan, r *program.Result) *ci.Report {
	violated := map[string]bool{}
	for _, f := range r.Findings {
		c := caseOf(f, r.Reproducers[f.ID])
		report.Cases = append(report.Cases, c)
		if f.State.Occurred() { // as opposed to a saved finding that this run has not reproduced
			violated[c.Bucket.Property] = true
		}
		// The report needs a rule, a name and a description, for each property. One that the scenario does not declare is a
		// check in the programs. The second call adds nothing for a declared one.
		addRules(report, r.Reproducers[f.ID].Plan.Properties())
		addRules(report, [][2]string{{c.Bucket.Property, "A check in the programs themselves."}})
	}
	report.AddProblems(r.Problems)
	for _, note := range slices.Concat(expect.UncheckedNote(r.Requests.Unchecked), cli.NoteTexts(r.Notes)) {
		report.Notices = append(report.Notices, ci.Notice{Text: note})
	}
	if p == nil {
		return report
	}
	addRules(report, p.Properties())
	for _, property := range p.Properties() {
		if name := property[0]; !violated[name] {
			bucket := evidence.Bucket{Algorithm: p.Name, Property: name}
			report.Cases = append(report.Cases, ci.Case{Bucket: bucket, Status: ci.Holds})
		}
	}
	return report
}

// addRules adds the properties that the report lacks. Each is a name and a description.
func addRules(report *ci.Report, properties [][2]string) {
	for _, p := range properties {
		if !slices.ContainsFunc(report.Rules, func(r ci.Rule) bool { return r.ID == p[0] }) {
			report.Rules = append(report.Rules, ci.Rule{ID: p[0], Text: p[1]})
		}
	}
}

// caseOf converts a finding, and the scenario r that reproduces it, to a case of a CI report. The case's name depends
// only on the cause, so it stays the same when the finding becomes known or fixed.
func caseOf(f finding.Finding, r *program.Reproducer) ci.Case {
	property := propertyOf(r)
	class := r.Identity.Detail(property)
	c := ci.Case{
		Bucket: evidence.Bucket{Algorithm: r.Plan.ScenarioName(), Property: property, Class: class},
		Runs:   r.Seeds, Seed: r.Plan.Seed.String(), File: r.File, Size: len(r.Plan.Steps), Drawn: r.From,
	}
	// A saved finding that no longer occurs has no outcome.
	if r.Outcome != nil {
		c.Text, c.More, c.Plan = r.Violation.String(), slices.Concat(r.Violation.Because, r.Advice()), r.Text()
		c.Explanation = WithDebug(r.Explanation, r.Plan, r.File)
	}
	if r.File != "" {
		c.First = 1 // The scenario begins on the first line of the file.
	}
	c.SetFinding(f)
	return c
}

// propertyOf returns the property that a finding violates. The file of an earlier release does not name it. If such a
// finding no longer occurs, its property is the longest of the scenario that fits its cause.
func propertyOf(r *program.Reproducer) (property string) {
	if r.Identity.Kind != "" {
		return r.Identity.Kind
	}
	for _, p := range r.Plan.Properties() {
		if name := p[0]; r.Identity.IsKind(name) && len(name) > len(property) {
			property = name
		}
	}
	return cmp.Or(property, r.Identity.String(), "the failure saved in "+r.File)
}
