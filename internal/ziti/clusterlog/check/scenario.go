package check

import (
	"context"
	"fmt"
	"io"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/safefile"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/internal/ziti/clusterlog/reproduce"
)

// makeScenario implements --reproduce. It builds a scenario that imitates the worst violation at a known router, saves
// it, and prints whether the model violates the same property in it. findings must be sorted worst first. log is a
// second pass over the event log, from which the events around the violation are taken.
func (c *command) makeScenario(
	ctx context.Context, w io.Writer, log *eventlog.Log, findings []oscillation.Finding,
) error {
	isViolated := func(f oscillation.Finding) bool { return f.Verdict.Status == verdict.Violated }
	worst := slices.IndexFunc(findings, func(f oscillation.Finding) bool { return isViolated(f) && f.Router != "" })
	if worst < 0 {
		const text = "no scenario: the log shows no wrong terminator together with its router"
		if slices.ContainsFunc(findings, isViolated) {
			printNote(w, cli.Omit(ctx, text))
		} else {
			printNote(w, cli.Remark(cli.NotApplicable, text))
		}
		return nil
	}
	collector := reproduce.NewLog(&findings[worst])
	for e := range log.Events() {
		c.aliases.Hide(e)
		collector.Add(e)
	}
	scenario, err := collector.Scenario()
	if err != nil {
		return err
	}
	if err := safefile.Replace(c.Reproduce, eventlog.Clean(scenario.Text)); err != nil {
		return cli.Usage("--reproduce: %w", err)
	}
	verb := "does not violate"
	if scenario.Violated() {
		verb = "violates"
	}
	_, err = fmt.Fprintf(w, "scenario in %s: the model %s %s in it (%s)\n", c.Reproduce, verb, scenario.Property,
		scenario.Outcome.Algorithm.Name)
	for _, d := range doubt.About(scenario.Outcome) {
		note := cli.Remark(cli.Limit, "not known: %s", d.Why) // It is about the model, and not about the log.
		_, err = io.WriteString(w, cli.Hang(note.String(), cli.Width(cli.PageWidth), 2))
	}
	return err
}
