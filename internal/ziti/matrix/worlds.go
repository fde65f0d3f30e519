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

// Worlds compares the model with real controllers and routers, and prints a table in Markdown.
func Worlds(out io.Writer, plans []*plan.Plan, ziti realcode.Program, seeds int, set []string) error {
	a, _, ok := model.ForVersion(ziti.Version)
	if !ok {
		return cli.Usage("%s does not say its version", ziti.File)
	}
	fmt.Fprintf(out, "\n## %s\n\n| scenario, seed | model: %s | code | first difference |\n|---|---|---|---|\n",
		strings.TrimSpace(ziti.Version+" "+strings.Join(set, " ")), a.Name)
	for line := range parallel.Each(len(plans)*seeds, func(i int) string {
		seed := sim.Seed(i%seeds + 1)
		return inBoth(plans[i/seeds], play.Options{Algorithm: a, Seed: &seed, Set: set}, ziti)
	}) {
		fmt.Fprintln(out, line)
	}
	return nil
}

// inBoth plays a scenario with one seed.
func inBoth(p *plan.Plan, o play.Options, ziti realcode.Program) string {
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
		cells = append(cells, "", "", "not played: "+err.Error())
	}
	return "| " + strings.ReplaceAll(strings.Join(cells, " | "), "\n", " ") + " |"
}
