package testreport

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/harness/evidence"
	"gyre/internal/report/ci"
)

// AnyOrder identifies in CI reports the property that gyre test checks: a test passes under every schedule.
const AnyOrder = "any-order"

// Fill adds the result of a search to a CI report: a case for each finding, one for each problem, and one for each test
// that has neither.
func (c *Command) Fill(report *ci.Report, r *gotest.Result) {
	report.Tests, report.Seeds = true, r.MostSeeds
	report.Facts = [][2]string{{"runs", fmt.Sprint(r.Runs)}, {"time", cli.Wall(r.Wall)}}
	if len(r.Passed) > r.Deterministic()+r.Unaffected() {
		seeds := fmt.Sprint(r.Seeds)
		if r.Seeds < r.MostSeeds {
			seeds += fmt.Sprint(" to ", r.MostSeeds)
		}
		report.Facts = append(report.Facts, [2]string{"seeds of each test that passed", seeds})
	}
	if n := r.Deterministic(); n > 0 {
		report.Facts = append(report.Facts, [2]string{"deterministic tests, which need no seeds", fmt.Sprint(n)})
	}
	report.Facts = append(report.Facts, changeFacts(r)...)
	if n := r.InRealTime(); n > 0 {
		report.Facts = append(report.Facts, [2]string{"tests in real time, which may have fewer seeds", fmt.Sprint(n)})
	}
	if len(r.CutByTime) > 0 {
		report.Facts = append(report.Facts, [2]string{"tests cut short by CPU time", fmt.Sprint(len(r.CutByTime))})
	}
	for _, f := range r.Details {
		report.Cases = append(report.Cases, c.findingCase(f))
	}
	passed, otherProblems := passedCases(r)
	report.AddProblems(otherProblems)
	for _, t := range r.Skipped {
		if t.Reason == triage.SkipsItself { // The others are problems.
			report.Cases = append(report.Cases, ci.Case{
				Bucket: bucket(t.Test), Status: ci.LeftOut, Detail: "it skips itself", Wall: t.Took,
				Source: c.place(t.Declaration()),
			})
		}
	}
	report.Cases = append(report.Cases, passed...)
	for _, err := range r.Broken {
		report.Notices = append(report.Notices, ci.Notice{Error: true, Text: err.Error()})
	}
}

// passedCases returns the cases of the tests whose runs have passed, and the problems that are not among them. Such a
// test has a problem if its runs do not cover all that was asked for.
func passedCases(r *gotest.Result) (cases []ci.Case, otherProblems []campaign.Problem) {
	otherProblems = slices.Clone(r.Problems)
	for _, t := range r.Passed {
		c := ci.Case{Bucket: bucket(t), Status: ci.Holds, Runs: t.Seeds, Wall: t.Took}
		if t.Exhaustive != nil {
			c.Exhaustive = &ci.Exhaustive{Complete: t.Exhaustive.Proven(), Text: t.Exhaustive.String()}
		}
		if problems, names := r.ProblemsOf(t.Package); slices.Contains(names, t.Name) {
			c.SetProblem(problems[slices.Index(names, t.Name)])
			otherProblems = slices.DeleteFunc(otherProblems, func(p campaign.Problem) bool { return p == *c.Problem })
		}
		cases = append(cases, c)
	}
	return cases, otherProblems
}

// place returns a line of a file as reports name it, or nil if the file is empty.
func (c *Command) place(file string, line int) *ci.Place {
	if file == "" {
		return nil
	}
	return &ci.Place{File: c.reportPath(file), Line: line}
}

// reportPath undoes -fullpath for a file below c.Root, because CI systems know only the paths of the repository.
func (c *Command) reportPath(file string) string {
	if rel, err := filepath.Rel(c.Root, file); err == nil && filepath.IsAbs(file) && filepath.IsLocal(rel) {
		file = rel
	}
	return filepath.ToSlash(file)
}

// withReportPaths returns a copy of an explanation whose files are named as reportPath names them.
func (c *Command) withReportPaths(e *explain.Explanation) *explain.Explanation {
	if e == nil {
		return nil
	}
	convert := func(steps []explain.Step) []explain.Step {
		steps = slices.Clone(steps)
		for i := range steps {
			steps[i].Stack = slices.Clone(steps[i].Stack)
			for j, f := range steps[i].Stack {
				steps[i].Stack[j].File = c.reportPath(f.File)
			}
		}
		return steps
	}
	copied := *e
	copied.Steps = convert(e.Steps)
	if e.Passing != nil {
		copied.Passing = new(*e.Passing)
		copied.Passing.Steps = convert(e.Passing.Steps)
	}
	return &copied
}

// bucket identifies the case of a test. For Go tests the fields Algorithm and Class hold the package and the test.
func bucket(t runner.Test) evidence.Bucket {
	return evidence.Bucket{Algorithm: t.Package.Path, Property: AnyOrder, Class: t.Name}
}

// findingCase converts a finding, which is a failure that may occur in several tests, to a case of a CI report. The
// case belongs to the first of those tests, and its text names the others.
func (c *Command) findingCase(found gotest.Finding) ci.Case {
	result := ci.Case{Bucket: bucket(found.Tests[0]), Wall: found.Tests[0].Took}
	result.Source = c.place(found.Tests[0].Declaration())
	if f := found.Failure; f != nil {
		f.Finding = found.Finding // it may have been accepted since it was reported
		result.Seed, result.Runs, result.File = fmt.Sprint(f.Seed), f.Sampled, f.SavedTo
		result.Text, result.More = headerAndMessages(f, false), circumstanceLines(f)
		result.Explanation = c.withReportPaths(f.Explanation)
		result.Plan, result.Traces = f.UnsavedText, sideBySide(f.Trace(), f.Triggers())
		result.Source = cmp.Or(c.place(f.Site()), result.Source)
	} else if found.Detail != "" { // A saved finding did not occur in this run.
		result.More = []string{found.Detail}
	}
	if len(found.Tests) > 1 {
		result.More = append(result.More, "All its tests: "+strings.Join(found.Subjects, ", "))
	}
	// SetFinding sets the status, and fills in the text, file and command if they are still empty. So the path of the file
	// can be made relative to the repository only afterwards.
	result.SetFinding(c.withCommand(found))
	result.File = c.reportPath(result.File)
	return result
}

// circumstanceLines returns all circumstances of a failure, in a layout that does not depend on the terminal.
func circumstanceLines(f *investigate.Failure) (lines []string) {
	const width = 120
	for _, p := range circumstances(f, true) {
		lines = append(lines, p.text)
		lines = append(lines, formatTable(p.rows, 2, width)...)
	}
	return lines
}
