package runreport

import (
	"cmp"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/report/ci"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/explanation"
)

// AddTo adds a case to a CI report for each property in each run. If the scenario's expectations apply, they decide as
// they do for the exit code: a result fails if it differs from them, or is a violation that they leave out.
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
				isThis := func(other verdict.Verdict) bool { return other.Property == v.Property }
				if expected && !slices.ContainsFunc(r.unexpected(o), isThis) {
					c.Status = ci.Recorded
				}
				c.Text, c.Plan, c.Size = v.Text, r.Plan.String(), len(r.Plan.Steps)
				c.Repeat, c.Explanation = r.commandFor("run", run, o.Seed), explanation.Of(o.Outcome, v.Property)
			case verdict.Holds:
				if r.failsWithSomeSeed(run, func(t tally) bool { return t.violates(v.Property) }) {
					c.Status, c.Detail = ci.LeftOut, "violated with another seed"
				}
			case verdict.Unknown:
				c.Status, c.Detail, c.Text = ci.LeftOut, notKnown, v.Text
			}
			report.Cases = append(report.Cases, c)
		}
	}
	r.addAnswerTo(report)
	report.Tolerates = slices.ContainsFunc(report.Cases, func(c ci.Case) bool { return c.Status >= ci.Recorded })
}

// addAnswerTo adds the rates and the deciding seed to a CI report.
func (r *Report) addAnswerTo(report *ci.Report) {
	seed, _ := r.decidingSeed()
	report.Facts = append(report.Facts, [2]string{"deciding seed", seed.String()})
	if outcome, why := r.conclude(); outcome == cli.Inconclusive && !r.Update {
		report.Notices = append(report.Notices, ci.Notice{Error: true, Text: notKnown + ": " + PlainVersions(why)})
	}
	for _, text := range r.rateSentences() {
		report.Notices = append(report.Notices, ci.Notice{Text: text})
	}
	if r.rates != nil {
		cmp.Or(r.EveryVersion, r).addOtherSeedsTo(report)
	}
}

// addOtherSeedsTo adds a case for each bad or unknown result that only seeds have which the report does not show.
func (r *Report) addOtherSeedsTo(report *ci.Report) {
	for _, g := range r.groupByOutcome() {
		isListed := func(c ci.Case) bool { return c.Status >= ci.Recorded && c.Bucket.Property == g.Main.Property }
		if g.isClean() || g.Fails && slices.ContainsFunc(report.Cases, isListed) {
			continue
		}
		c := ci.Case{
			Bucket: verdict.Bucket{Algorithm: r.all()[g.run].Algorithm.Label(), Property: g.Main.Property, Class: "sample"},
			Status: ci.LeftOut, Detail: g.Words, Runs: uint64(r.rates.find(g.run, g.Words).count), Seed: g.seed.String(),
			Repeat: r.commandFor("run", g.run, g.seed),
		}
		if g.Fails {
			c.Status, c.Text = ci.Warning, g.Main.Text
			if r.rates.find(g.run, g.Words).outcome == cli.Violated && !r.checksExpectations() {
				c.Status = ci.New
			}
		}
		report.Cases = append(report.Cases, c)
	}
}
