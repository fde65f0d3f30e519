package replay

import (
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/report/ci"
	"gyre/internal/ziti/report/fuzzreport"
)

// AddTo adds a case to a CI report for each file, for each finding that no file stands for, and for each other problem.
func (s *Summary) AddTo(report *ci.Report) {
	for _, r := range s.Files {
		report.Cases = append(report.Cases, r.Case())
	}
	for _, r := range s.Files {
		for _, other := range r.others {
			if f := s.lookup(other.cause); len(f.Files) == 0 && !hasFinding(report, f.ID) {
				c := ci.Case{Bucket: other.Labelled(), File: r.File, First: 1}
				c.SetFinding(f)
				report.Cases = append(report.Cases, c)
			}
		}
	}
	report.AddProblems(s.withoutVerdict())
}

func hasFinding(report *ci.Report, id string) bool {
	return slices.ContainsFunc(report.Cases, func(c ci.Case) bool { return c.Finding != nil && c.Finding.ID == id })
}

// Case converts the result to a case for the CI reports.
func (r *File) Case() ci.Case {
	const scenarioLine = 1 // FillCase corrects it if the file could be read.
	c := ci.Case{File: r.File, First: scenarioLine, More: r.Text, Repeat: r.Replay, Wall: r.wall}
	if r.entry != nil && r.entry.Plan != nil {
		fuzzreport.FillCase(&c, r.entry, r.diagram)
	}
	c.Bucket, c.Seed = r.bucket(), r.Seed
	if c.Text == "" {
		c.Text = strings.Join(r.Text, " ")
	}
	if r.State != "" {
		c.SetFinding(r.finding)
	}
	if r.Problem != nil && r.Problem.Outcome != cli.Violated {
		c.SetProblem(*r.Problem)
	}
	r.setCaseStatus(&c)
	return c
}

// setCaseStatus sets the status of c, the CI case for this file, and the detail that is shown with it. Like the exit
// code, they depend on how the replay compares with the recording.
func (r *File) setCaseStatus(c *ci.Case) {
	switch r.Status {
	case New, Known: // The case keeps the status of its finding.
	case AsRecorded, Updated:
		c.Status, c.Detail = ci.Recorded, r.Status
	case Faulty, Unreadable, Unwritten, Unknown:
		c.Status, c.Detail = ci.Bad, r.Status
	default:
		c.Status, c.Detail = ci.Changed, r.Status
	}
	if c.Detail == string(r.State) { // It would only repeat the state of the finding.
		c.Detail = ""
	}
}
