package openziti

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/trace"
	"gyre/internal/ziti/report/clustertrace"
	"gyre/internal/ziti/report/runreport"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Trace runs the scenario in one release of the model, without checkers, and prints the events while it runs.
func (s *Scenario) Trace(cmd *cobra.Command, f *Overrides, filter *command.TraceFilter) error {
	f.algorithm = cmp.Or(f.algorithm, s.release)
	releases, err := f.runOptions(cmd, s.plan)
	if err != nil {
		return err
	}
	if len(releases) != 1 {
		return cli.Usage("--algorithm %s: a trace shows one algorithm (have: %s)", f.algorithm,
			strings.Join(algorithmNames(), ", "))
	}
	s.allowVerdict(releases)
	scenario, plan, options := s.name, s.plan, releases[0]
	names := plan.Names()
	traceOptions, err := filter.Options(cmd, names, names.Nodes[1:]) // Node 0 is the outside world.
	if err != nil {
		return err
	}
	tracer := clustertrace.New(cmd.OutOrStdout(), traceOptions)
	seed := plan.Seed
	if options.Seed != nil {
		seed = *options.Seed
	}
	fmt.Fprintf(cmd.OutOrStdout(), "# %s  %s  seed %s\n%s\n", plan.Name, runreport.Name(options.Algorithm), seed,
		trace.LegendComment(cli.Width(cli.Unlimited)))
	options.Observers = []sim.Observer[model.Msg]{tracer}
	options.NoChecks = true
	out, err := runUntilTraceEnds(plan, options)
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	if err := tracer.Flush(); err != nil {
		return err
	}
	fmt.Fprintf(cmd.OutOrStdout(), "# %s\n", traceSummary(tracer, out))
	if out != nil && out.Fault != nil {
		return runreport.FaultError(out, f.reproduceCommand("trace", scenario, &seed, options.Algorithm))
	}
	return nil
}

// runUntilTraceEnds runs the scenario on a goroutine of its own. When the run passes --to, the tracer stops it by
// calling runtime.Goexit, and both results are nil.
func runUntilTraceEnds(plan *plan.Plan, options play.Options) (*play.Outcome, error) {
	type result struct {
		out *play.Outcome
		err error
	}
	done := make(chan result, 1)
	go func() {
		var r result
		defer func() { done <- r }()
		r.out, r.err = play.Run(plan, options)
	}()
	r := <-done
	return r.out, r.err
}

// traceSummary returns the last line of a trace: the totals of the run, and how many lines were shown and hidden.
// out is nil if --to stopped the run early.
func traceSummary(text *clustertrace.Text, out *play.Outcome) string {
	var parts []string
	if out != nil {
		parts = append(parts, fmt.Sprintf("%s, %s, run hash %016x", display.Time(out.Virtual),
			cli.Plural(int(out.Events), "event"), out.Digest))
	}
	parts = append(parts, cli.Plural(int(text.Shown), "line"))
	if text.Shown == 0 && out != nil {
		parts = append(parts, "nothing to show: the run ends at "+display.Time(out.Virtual))
	}
	if text.Hidden > 0 {
		parts = append(parts, fmt.Sprintf("%d more with --all (%s)", text.Hidden, clustertrace.Noise))
	}
	return strings.Join(parts, ", ")
}

// CompleteNodes offers the nodes of the scenario.
func CompleteNodes(_ *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	plan, err := loadScenario(args[0])
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return plan.Names().Nodes[1:], cobra.ShellCompDirectiveNoFileComp
}
