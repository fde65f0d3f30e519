package check

import (
	"fmt"
	"io"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/safefile"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/internal/ziti/clusterlog/reproduce"
)

// makeScenario writes the scenario for --reproduce, based on the worst violation that has a router. It reads the
// log a second time, because only now is it known which part matters.
func (c *command) makeScenario(w io.Writer, log *eventlog.Log, findings []oscillation.Finding) error {
	i := slices.IndexFunc(findings, func(f oscillation.Finding) bool {
		return f.Verdict.Status == verdict.Violated && f.Router != ""
	})
	if i < 0 {
		_, err := fmt.Fprintf(w, "no scenario: the log shows no terminator that is wrong\n")
		return err
	}
	l := reproduce.NewLog(&findings[i])
	for e := range log.Events() {
		c.aliases.Hide(e)
		l.Add(e)
	}
	r, err := l.Scenario()
	if err != nil {
		return err
	}
	if err := safefile.Replace(c.Reproduce, eventlog.Clean(r.Text)); err != nil {
		return cli.Usage("--reproduce: %w", err)
	}
	does := "does not violate"
	if r.Violated() {
		does = "violates"
	}
	_, err = fmt.Fprintf(w, "scenario in %s: the model %s %s in it (%s)\n", c.Reproduce, does, r.Property,
		r.Outcome.Algorithm.Name)
	return err
}
