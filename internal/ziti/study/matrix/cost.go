package matrix

import (
	"context"
	"fmt"
	"io"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/judge"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// Cost runs the built-in scenarios with ziti-2.1.0 and the reference algorithm, and prints the requests and writes
// that each needs. It skips scenarios that the reference algorithm cannot run.
func Cost(ctx context.Context, w io.Writer) error {
	var cases []compare.Case
	for _, file := range scenarios.Builtin() {
		p, err := plan.Parse(file.Name+".txt", file.Text)
		if err != nil {
			return cli.Exit(cli.InternalError, err)
		}
		cases = append(cases, compare.NewCase(file.Name, compare.Named, p))
	}
	names := []string{model.Newest().Name, "reference"}
	side := func(name string) compare.Side {
		a, _ := model.LookupAlgorithm(name)
		return judge.InProcess(a, func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
			o.Hush = false // The audits of an idle cluster count too.
			return play.Run(p, o)
		})
	}
	pairs, err := compare.RunPairs(ctx, side(names[0]), side(names[1]), cases)
	if err != nil {
		return err
	}
	const format = "%-21v  %-10v  %7v %7v %7v %7v %6v %6v\n"
	costs := []any{"creates", "removes", "checks", "audits", "writes", "churn"}
	fmt.Fprintf(w, format, append([]any{"scenario", "algorithm"}, costs...)...)
	for _, p := range slices.DeleteFunc(pairs, func(p *compare.Pair) bool { return p.Skipped() != "" }) {
		name := p.Case.Name
		for i, o := range []compare.Observation{p.Old, p.New} {
			if o.Cut {
				return cli.Exit(cli.InternalError, fmt.Errorf("%s has ended early in %s: %v", p.Case.Name, names[i], o.Failures))
			}
			row := []any{name, names[i]}
			for _, cost := range costs {
				row = append(row, o.Costs[cost.(string)])
			}
			fmt.Fprintf(w, format, row...)
			name = "" // Only the first row of a scenario shows its name.
		}
	}
	return nil
}
