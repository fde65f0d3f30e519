package runreport

import (
	"gyre/checker/verdict"
	"gyre/internal/report/ci"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/study/doubt"
)

// AddTo adds a case to a CI report for each property in each run. If the scenario's expectations apply, they decide as
// they do for the exit code: only a result that differs from them fails.
func (r *Report) AddTo(report *ci.Report) {
	runs, expected := r.all(), r.checksExpectations()
	if expected {
		runs = r.Runs
		for _, m := range r.mismatches() {
			report.Cases = append(report.Cases, ci.Case{
				Bucket: verdict.Bucket{Algorithm: m.Algorithm, Property: m.Property, Class: "expectation"},
				Status: ci.Changed, Detail: "not as expected", Text: m.Error(), Repeat: r.Repeat(),
			})
		}
	}
	for run, o := range runs {
		for _, v := range o.Report.Verdicts {
			if v.Advisory {
				continue
			}
			c := ci.Case{Bucket: verdict.Bucket{Algorithm: o.Algorithm.Label(), Property: v.Property}, Seed: o.Seed.String()}
			if v.Status == verdict.Violated && !expected {
				v.Status = doubt.Status(&v, r.doubts(run))
			}
			switch v.Status {
			case verdict.Violated:
				c.Status, c.Detail = ci.New, "violated"
				if expected {
					c.Status = ci.Recorded
				}
				c.Text, c.Plan, c.Size = v.Text, r.Plan.String(), len(r.Plan.Steps)
				c.Repeat, c.Explanation = r.commandFor("run", run, o.Seed), explanation.Of(o.Outcome, v.Property)
			case verdict.Unknown:
				c.Status, c.Detail, c.Text = ci.LeftOut, "undecided", v.Text
			}
			report.Cases = append(report.Cases, c)
		}
	}
}
