// Package replayreport turns the results of gyre replay for the model into cases of the reports for CI.
package replayreport

import (
	"slices"

	"gyre/internal/report/ci"
	"gyre/internal/ziti/campaign/replay"
	"gyre/internal/ziti/report/fuzzreport"
)

// AddTo adds a case to a CI report for each file, for each finding that no file stands for, and for each other problem.
func AddTo(report *ci.Report, s *replay.Summary) {
	for _, r := range s.Files {
		report.Cases = append(report.Cases, fuzzreport.ReplayCase(r))
	}
	for _, other := range s.Unsaved() {
		if !hasFinding(report, other.Finding.ID) {
			c := ci.Case{Bucket: other.Bucket, File: other.File, First: 1}
			c.SetFinding(other.Finding)
			report.Cases = append(report.Cases, c)
		}
	}
	for _, r := range s.Regressions {
		c := fuzzreport.RegressionCase(r)
		c.SetFinding(s.Verdict.Lookup(r.Cause()))
		report.Cases = append(report.Cases, c)
	}
	fuzzreport.AddCauses(report, s.Reported())
	report.AddProblems(s.WithoutVerdict())
}

func hasFinding(report *ci.Report, id string) bool {
	return slices.ContainsFunc(report.Cases, func(c ci.Case) bool { return c.Finding != nil && c.Finding.ID == id })
}
