package openziti

import (
	"context"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/wrap"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/deciding"
	"gyre/internal/ziti/campaign/judge"
	"gyre/model"
	"gyre/scenarios/play"
)

// This file says why the two sides of gyre compare differ: which hunks break a check, and where two runs part.

// explainPair sets Blame or Event for the one pair of a comparison.
func (c *comparison) explainPair(ctx context.Context, progress func(string)) {
	run, check := c.Pair.Case.Tolerating(c.Waived...), c.Pair.Broken(c.Waived...)
	about := c.harmed(run, check)
	if c.base == nil {
		if now, before := runOf(run, c.algorithm, c.set), runOf(run, c.old, nil); now != nil && before != nil {
			c.Event = deciding.Between(now, before, about, "In the old run")
		}
		return
	}
	if check != "" {
		c.Blame = c.base.Blame(ctx, c.algorithm, run, check, about, progress)
	}
	if c.Blame == nil || c.Blame.Event == nil {
		c.Event = c.base.Event(ctx, c.algorithm, run, about)
	}
}

// runOf returns the run of a case, or nil if it cannot be watched to its end.
func runOf(c compare.Case, a model.Algorithm, set []string) *play.Outcome {
	p, err := c.Plan()
	if err != nil {
		return nil
	}
	e, err := judge.Evaluate(context.Background(), judge.Case{Plan: p, Options: play.Options{
		Algorithm: a, Set: append(p.SettingsFor(a.Version), set...), Events: c.Events, NoDigest: true, Lean: true, Hush: true,
	}})
	if err != nil || e.Outcome.Fault != nil {
		return nil
	}
	return e.Outcome
}

// harmed returns the terminator for which the new side violates a property in a run. For any other check it is zero.
func (c *comparison) harmed(run compare.Case, check string) verdict.Subject {
	if o := runOf(run, c.algorithm, c.set); o != nil && o.Breaks(check) {
		return o.Report.Verdict(check).Subject
	}
	return verdict.Subject{}
}

// cause returns the lines on the guilty hunks and the deciding event, or "".
func (c *comparison) cause() string {
	var lines []string
	if c.Blame.IsKnown() {
		lines = wrap.Words(cli.Printable("It is "+c.Blame.String()+"."), cli.PageWidth)
		lines = append(lines, c.Blame.Details(cli.PageWidth)...)
	} else if c.Blame != nil {
		lines = wrap.Words(cli.Printable("No hunk is blamed: "+c.Blame.Inconclusive+"."), cli.PageWidth)
	}
	if c.Event != nil {
		lines = append(append(lines, "The runs first differ here:"), c.Event.Lines(cli.PageWidth)...)
	}
	if lines == nil {
		return ""
	}
	return strings.Join(lines, "\n") + "\n"
}
