package fuzzreport

import (
	"fmt"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/report/ci"
	"gyre/internal/ziti/campaign"
)

// CI adds the result of a campaign to a CI report and returns it. There is a case for each new or known bucket of
// failures, and a passing case for each property that no run of an algorithm violated.
func CI(report *ci.Report, r *campaign.Result, c *campaign.Config) *ci.Report {
	violated := map[[2]string]bool{}
	for _, f := range r.Findings {
		if f.Gone {
			report.Notices = append(report.Notices, ci.Notice{Text: fmt.Sprintf("%s is gone: %s", f.Bucket, goneText)})
			continue
		}
		violated[[2]string{f.Bucket.Algorithm, f.Bucket.Property}] = true
		report.Cases = append(report.Cases, findingCase(f))
	}
	for _, b := range knownBuckets(r) {
		violated[[2]string{b.Algorithm, b.Property}] = true
		known := ci.Case{Bucket: b, Status: ci.Known, Runs: r.Known[b], File: r.Files[b], First: 1}
		report.Cases = append(report.Cases, known)
	}
	for _, a := range c.Algorithms {
		for _, p := range checker.PropertiesOf(a.Release) {
			if !violated[[2]string{a.Name, p.Name}] {
				b := verdict.Bucket{Algorithm: a.Name, Property: p.Name}
				report.Cases = append(report.Cases, ci.Case{Bucket: b, Status: ci.Holds})
			}
		}
	}
	shard := "1/1"
	if c.Shards > 1 {
		shard = fmt.Sprintf("%d/%d", c.Shard, c.Shards)
	}
	report.Facts = [][2]string{
		{"first seed", c.First.String()}, {"seeds", fmt.Sprint(r.Seeds)}, {"shard", shard}, {"strategy", c.Strategy},
		{"runs", fmt.Sprint(r.Plays)}, {"events", fmt.Sprint(r.Events)}, {"virtual time", hours(r.Virtual)},
		{"wall time", cli.Wall(r.Wall)}, {"replayed to check determinism", fmt.Sprint(r.Twice)},
		{"with an undecided property", fmt.Sprint(r.Unknown)},
	}
	for i, a := range c.Algorithms {
		report.Facts = append(report.Facts, [2]string{"transitions of " + a.Name, fmt.Sprint(r.Coverage[i])})
	}
	if r.Interrupted {
		report.Notices = append(report.Notices, ci.Notice{Text: "interrupted: these results are partial"})
	}
	if r.Seeds == 0 {
		report.Notices = append(report.Notices, ci.Notice{Error: true, Text: "no scenario was run, so nothing was checked"})
	}
	return report
}

// findingCase converts a new finding into a CI case, with the command that reproduces it: a replay of its corpus
// file if it was saved, else a campaign of its one seed.
func findingCase(f *campaign.Finding) ci.Case {
	c := ci.Case{
		Status: ci.New, Runs: f.Count, File: f.File, Drawn: f.Drawn,
		Repeat: fmt.Sprintf("gyre fuzz --seeds %s..%s --algorithm %s", f.Seed, f.Seed, f.Bucket.Algorithm),
	}
	if f.Entry != nil {
		FillCase(&c, f.Entry, f.Diagram)
	} else {
		c.Text, c.Plan, c.Size, c.Diagram = f.Text, f.Plan.String(), len(f.Plan.Steps), f.Diagram
	}
	c.Bucket, c.Seed = f.Bucket, f.Seed.String()
	if f.File != "" {
		c.Repeat = "gyre replay " + cli.Quote(f.File)
	} else {
		c.First = 1
	}
	return c
}
