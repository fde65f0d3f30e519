package fuzzreport

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/report/ci"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/model"
)

// RegressionCase converts a regression into a case of a CI report, which lacks only its finding.
func RegressionCase(r *baseline.Regression) ci.Case {
	c := ci.Case{
		Bucket: r.Bucket(), File: r.File, First: 1, Repeat: r.Command(), Text: r.Title(),
		Seed: r.Example.Seed.String(), Plan: r.Example.String(), Size: len(r.Example.Steps),
	}
	for _, rise := range r.OwnRises() {
		c.Runs += uint64(rise.Now.Hits)
	}
	return c
}

// compared says what was compared with a baseline, or that a campaign which guards the newest release has none. It
// returns "" for other campaigns.
func compared(r *fuzz.Result, c *fuzz.Config) string {
	skipped := ""
	if names := c.Uncompared(); names != nil {
		skipped = fmt.Sprintf("its rates and drills are not for %s (use gyre compare -a %s,%s)",
			strings.Join(names, ", "), model.Newest().Name, names[0])
	}
	if b := r.Baseline; b != nil {
		text := fmt.Sprintf("%s: compared %s of %s, and %s of the search", b.Path, cli.Plural(b.Runs, "run"),
			cli.Plural(b.Scenarios, "fixed scenario"), cli.Plural(int(b.Searched), "seed"))
		if c.Depth == baseline.None {
			text = fmt.Sprintf("%s: compared %s of the search; the model is not edited, so the fixed scenarios were "+
				"left out (--baseline %[1]s runs them)", b.Path, cli.Plural(int(b.Searched), "seed"))
		}
		if b.Missing != nil {
			text += "; it lacks " + cli.Printable(cli.Few(b.Missing)) + " (gyre corpus baseline --missing adds them)"
		}
		if b.LeftOut != nil {
			text += "; an earlier Gyre has recorded it, so its counts do not fit (gyre corpus baseline records them again)"
		}
		if b.Missing != nil || b.LeftOut != nil {
			if c.Base != nil {
				text += "; the fixed scenarios without counts were compared with the unedited model"
			} else {
				text += "; no edit of the model is known, so only drills and fixed bugs were checked without counts"
			}
		}
		return strings.TrimSuffix(text+"; "+skipped, "; ")
	}
	if skipped != "" {
		return c.Baseline.Path + ": not compared, because " + skipped
	}
	canHaveOne := func(a model.Algorithm) bool { return a.Release.HasFixSwitches() && a.Switches().Empty() }
	if len(c.Known) > 0 && slices.ContainsFunc(c.Algorithms, canHaveOne) {
		return "none, so documented bugs are known however often they occur"
	}
	return ""
}

// kinds lists how many scenarios of each kind have run.
func kinds(r *fuzz.Result) string {
	var parts []string
	for _, kind := range fuzz.Kinds() {
		parts = append(parts, fmt.Sprintf("%s %d", kind, r.Kinds[kind]))
	}
	return strings.Join(parts, ", ")
}
