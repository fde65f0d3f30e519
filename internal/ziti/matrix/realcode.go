package matrix

import (
	"fmt"
	"io"
	"os"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/parallel"
	"gyre/internal/ziti/realcode"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Worlds runs each scenario and seed both in the model and on real controllers and routers, and prints a Markdown
// table of the results.
func Worlds(out io.Writer, plans []*plan.Plan, ziti realcode.Program, seeds int, set []string) error {
	a, _, ok := model.ForVersion(ziti.Version)
	if !ok {
		return cli.Usage("%s has no version stamp", ziti.File)
	}
	fmt.Fprintf(out, "\n## %s\n\n| scenario, seed | model: %s | code | first difference |\n|---|---|---|---|\n",
		strings.TrimSpace(ziti.Version+" "+strings.Join(set, " ")), a.Name)
	for line := range parallel.Each(len(plans)*seeds, func(i int) string {
		seed := sim.Seed(i%seeds + 1)
		return comparisonRow(plans[i/seeds], play.Options{Algorithm: a, Seed: &seed, Set: set}, ziti)
	}) {
		fmt.Fprintln(out, line)
	}
	return nil
}

// comparisonRow runs one scenario and seed in the model and on real code. It returns a Markdown table row with
// both summaries and the first difference, or with the error.
func comparisonRow(p *plan.Plan, o play.Options, ziti realcode.Program) string {
	cells := []string{fmt.Sprintf("%s, %s", p.Name, *o.Seed)}
	dir, err := os.MkdirTemp("", "gyre-code")
	if err == nil {
		defer os.RemoveAll(dir)
		var both *realcode.Pair
		if both, err = realcode.Play(p, o, ziti, dir); err == nil {
			cells = append(cells, both.Model.Sum(), both.Code.Sum(), "")
			if differences := realcode.Differences(both.Model, both.Code.World); len(differences) > 0 {
				cells[3] = differences[0].String()
			}
			if both.Code.Violation != nil {
				cells[3] = "a process fails: " + both.Code.Violation.String()
			}
		}
	}
	if err != nil {
		cells = append(cells, "", "", "not run: "+err.Error())
	}
	return "| " + strings.ReplaceAll(strings.Join(cells, " | "), "\n", " ") + " |"
}
