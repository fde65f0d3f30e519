package runreport

import (
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/judge"
	"gyre/scenarios/play"
)

// An expect block excuses only what it names. This file finds the violations that the blocks of a scenario leave out.

// hasLine reports whether the scenario states the verdict of o on a property, or is about to.
func (r *Report) hasLine(o Run, property string) bool {
	if r.Update {
		return r.Plan.Expects(property)
	}
	if _, ok := r.Plan.Want(property, r.expectationName(o.Algorithm)); !ok {
		return false
	}
	return property != play.Linearizable || !r.underExpectedName(o).ExpectsOnlyAnswers()
}

// underExpectedName returns the outcome of o with the name under which the scenario lists its algorithm.
func (r *Report) underExpectedName(o Run) *play.Outcome {
	renamed := *o.Outcome
	renamed.Algorithm.Name = r.expectationName(o.Algorithm)
	return &renamed
}

// unexpected returns the violations that count in o, and that no expectation covers. o is the given run of r.Runs, with
// any seed.
//
// One fault of a terminator violates several properties. So an expected violation also covers its weaker forms, and the
// other violations about the same service.
func (r *Report) unexpected(run int, o Run) (all []verdict.Verdict) {
	first := r.Runs[run]
	var expected []verdict.Verdict
	for _, v := range slices.Concat(first.Report.Verdicts, o.Report.Verdicts) {
		if v.Status == verdict.Violated && first.Breaks(v.Property) && r.hasLine(first, v.Property) {
			expected = append(expected, v)
		}
	}
	var counted []string
	for _, d := range o.decision().Runs() {
		for _, v := range d.Counting() {
			counted = append(counted, v.Property)
		}
	}
	for _, v := range o.Report.Verdicts {
		covers := func(e verdict.Verdict) bool {
			isOfSameService := e.Subject.Service != 0 && e.Subject.Service == v.Subject.Service
			return isOfSameService || slices.Contains(judge.WeakerForms(e.Property), v.Property)
		}
		if slices.Contains(counted, v.Property) && !r.hasLine(o, v.Property) && !slices.ContainsFunc(expected, covers) {
			all = append(all, v)
		}
	}
	return all
}

// hasUnexpected reports whether any of r.Runs has such a violation.
func (r *Report) hasUnexpected() bool {
	for run, o := range r.Runs {
		if r.unexpected(run, o) != nil {
			return true
		}
	}
	return false
}

// printUnexpected names those violations, and says how to expect them.
func (r *Report) printUnexpected() {
	var properties []string
	runsOf := map[string][]int{}
	for run, o := range r.Runs {
		for _, v := range r.unexpected(run, o) {
			if runsOf[v.Property] == nil {
				properties = append(properties, v.Property)
			}
			runsOf[v.Property] = append(runsOf[v.Property], run)
		}
	}
	if properties == nil {
		return
	}
	var parts []string
	for _, property := range properties {
		parts = append(parts, property+" in "+r.namesOf(runsOf[property]))
	}
	const head = "violated, and not expected"
	text := cli.Hang(fmt.Sprintf(`%s: %s. To expect that, add the line "expect %s", and run: gyre run FILE --update`,
		head, strings.Join(parts, "; "), properties[0]), cli.Width(cli.PageWidth), 2)
	fmt.Fprintf(r.W, "\n%s", strings.Replace(text, head, cli.Paint(r.Color, cli.Red, head), 1))
}
