package matrix

import (
	"fmt"
	"io"
	"os"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/parallel"
	"gyre/internal/ziti/upstream/realcode"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// ModelVersusCode runs each scenario and seed both in the model and on real controllers and routers, and prints a
// Markdown table of the results.
func ModelVersusCode(out io.Writer, plans []*plan.Plan, ziti realcode.Program, seeds int, settings []string) error {
	release, _, ok := model.ForVersion(ziti.Version)
	if !ok {
		return cli.Usage("%s has no version stamp", ziti.File)
	}
	fmt.Fprintf(out, "\n## %s\n\n| scenario, seed | model: %s | code | first difference |\n|---|---|---|---|\n",
		strings.TrimSpace(ziti.Version+" "+strings.Join(settings, " ")), release.Name)
	// Runs are numbered by scenario, then seed.
	compare := func(i int) string {
		seed := sim.Seed(i%seeds + 1)
		return comparisonRow(plans[i/seeds], play.Options{Algorithm: release, Seed: &seed, Set: settings}, ziti)
	}
	for line := range parallel.Each(len(plans)*seeds, compare) {
		fmt.Fprintln(out, line)
	}
	return nil
}

// comparisonRow runs one scenario and seed in the model and on real code. It returns a Markdown table row with
// both summaries and the first difference, or with the error.
func comparisonRow(p *plan.Plan, o play.Options, ziti realcode.Program) string {
	row := func(inModel, inCode, difference string) string {
		cells := fmt.Sprintf("| %s, %s | %s | %s | %s |", p.Name, *o.Seed, inModel, inCode, difference)
		return strings.ReplaceAll(cells, "\n", " ")
	}
	dir, err := os.MkdirTemp("", "gyre-code")
	if err != nil {
		return row("", "", "not run: "+err.Error())
	}
	defer os.RemoveAll(dir)
	both, err := realcode.RunBoth(p, o, ziti, dir)
	if err != nil {
		return row("", "", "not run: "+err.Error())
	}
	difference := ""
	if both.Code.Violation != nil {
		difference = "a process fails: " + both.Code.Violation.String()
	} else if all := realcode.Differences(both.Model, both.Code.World); len(all) > 0 {
		difference = all[0].String()
	}
	return row(both.Model.Summary(), both.Code.Summary(), difference)
}
