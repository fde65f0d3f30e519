package main

import (
	"cmp"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/trace"
	"gyre/internal/ziti/report/clustertrace"
	"gyre/internal/ziti/report/runreport"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

type traceFlags struct {
	overrides
	all      bool
	full     bool
	nodes    []string
	from, to string
	at, near string
	grep     string
	color    string
}

// traceCommand returns the command gyre trace, which prints the events of a run.
func traceCommand() *cobra.Command {
	var f traceFlags
	cmd := &cobra.Command{
		Use:   "trace SCENARIO",
		Short: "Print a run as text, one line per event",
		Long: `Trace runs a scenario and prints one line per event: the virtual time, the node, a mark for its kind,
the message or state change in its canonical form, and the peer.

Marks: ` + trace.Legend + `

Hidden without --all: ` + clustertrace.Noise + `.`,
		Example: `  gyre trace leader-spin | less
  gyre trace leader-spin --node rtr1 --from 5s --to 6s
  gyre trace leader-spin --at 5.2s --near 20ms --all
  gyre trace leader-spin -a ziti-2.1.0 --grep 'state|leader'`,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: completeScenario,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return cli.Usage("gyre trace needs one scenario: a file, - for standard input, or a name from: gyre list scenarios")
			}
			const withCode = false // This command has no --code flag.
			s, err := openSubject(args[0], &f.overrides, withCode)
			if err != nil {
				return err
			}
			return s.trace(cmd, &f)
		},
	}
	f.register(cmd, "") // --algorithm has no fixed default.
	f.registerOrder(cmd)
	flags := cmd.Flags()
	flags.Lookup("algorithm").Usage = "release to run (default: the oldest)"
	flags.BoolVar(&f.all, "all", false, "show everything")
	flags.BoolVar(&f.full, "full", false, "show whole messages, however long")
	flags.StringSliceVarP(&f.nodes, "node", "n", nil, "only these nodes: NAME[,NAME]")
	flags.StringVar(&f.from, "from", "", "from this virtual time on, as in 5s or 1m30s")
	flags.StringVar(&f.to, "to", "", "up to this virtual time")
	flags.StringVar(&f.at, "at", "", "around this virtual time (see --near)")
	flags.StringVar(&f.near, "near", "100ms", "how much time --at shows before and after")
	flags.StringVarP(&f.grep, "grep", "g", "", "only lines that match this regular expression")
	flags.StringVar(&f.color, "color", "auto", "auto, always or never")
	registerCompletion(cmd, "color", cobra.FixedCompletions(cli.Colors, cobra.ShellCompDirectiveNoFileComp))
	registerCompletion(cmd, "node", completeNodes)
	return cmd
}

// trace runs the scenario in one release of the model, without checkers, and prints the events while it runs.
func (s *modelSubject) trace(cmd *cobra.Command, f *traceFlags) error {
	scenario, plan := s.name, s.plan
	f.algorithm = cmp.Or(f.algorithm, s.release)
	releases, err := f.runOptions(cmd)
	if err != nil {
		return err
	}
	if len(releases) != 1 {
		return cli.Usage("--algorithm %s: a trace shows one algorithm (have: %s)", f.algorithm,
			strings.Join(algorithmNames(), ", "))
	}
	options := releases[0]
	names := plan.Names()
	traceOptions, err := f.traceOptions(cmd, names, names.Nodes[1:]) // Node 0 is the outside world.
	if err != nil {
		return err
	}
	tracer := clustertrace.New(cmd.OutOrStdout(), traceOptions)
	seed := plan.Seed
	if options.Seed != nil {
		seed = *options.Seed
	}
	fmt.Fprintf(cmd.OutOrStdout(), "# %s  %s  seed %s\n%s\n", plan.Name, options.Algorithm.Name, seed,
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
	fmt.Fprintf(cmd.OutOrStdout(), "# %s\n", f.summary(tracer, out))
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

// traceOptions validates the filter flags and converts them to options for the tracer. nodes holds the node names
// in the order of their IDs, which start at 1.
func (f *traceFlags) traceOptions(cmd *cobra.Command, names sim.Namer, nodes []string) (trace.Options, error) {
	// Goexit ends the run once it has passed --to; see runUntilTraceEnds.
	o := trace.Options{Names: names, ShowNoise: f.all, OnPastEnd: runtime.Goexit}
	var err error
	if o.Color, err = cli.Colorful(f.color); err != nil {
		return o, err
	}
	for _, name := range f.nodes {
		i := slices.Index(nodes, name)
		if i < 0 {
			return o, cli.Usage("--node: unknown node %q%s", name, cli.Hint(name, nodes))
		}
		o.Nodes = append(o.Nodes, sim.NodeID(i+1))
	}
	if f.grep != "" {
		if o.Match, err = regexp.Compile(f.grep); err != nil {
			return o, cli.Usage("--grep: %w", err)
		}
	}

	o.From, o.To, err = f.timeWindow(cmd)
	return o, err
}

// timeWindow returns the span of virtual time to show, which is given either by --from and --to, or by --at and --near.
// An end of 0 means no limit.
func (f *traceFlags) timeWindow(cmd *cobra.Command) (start, end sim.Time, err error) {
	var from, to, at, near sim.Duration
	for _, t := range []struct {
		flag, text string
		value      *sim.Duration
	}{{"from", f.from, &from}, {"to", f.to, &to}, {"at", f.at, &at}, {"near", f.near, &near}} {
		if t.text == "" {
			continue
		}
		if *t.value, err = sim.ParseDuration(t.text); err != nil {
			return 0, 0, cli.Usage("--%s: %w", t.flag, err)
		}
	}
	if f.at == "" && cmd.Flags().Changed("near") {
		return 0, 0, cli.Usage("--near: give --at too")
	}
	if f.at != "" && (f.from != "" || f.to != "") {
		return 0, 0, cli.Usage("--at cannot be combined with --from and --to (omit them, or use --near)")
	}
	if f.at != "" {
		from, to = max(at-near, 0), at+near
	}
	if to > 0 && to < from {
		return 0, 0, cli.Usage("--to %s is before --from %s", to, from)
	}
	return sim.Time(from), sim.Time(to), nil
}

// summary returns the last line of a trace: the totals of the run, and how many lines were shown and hidden. out
// is nil if --to stopped the run early.
func (f *traceFlags) summary(text *clustertrace.Text, out *play.Outcome) string {
	var parts []string
	if out != nil {
		parts = append(parts, fmt.Sprintf("%s, %s, digest %016x", out.Virtual, cli.Plural(int(out.Events), "event"),
			out.Digest))
	}
	parts = append(parts, cli.Plural(int(text.Shown), "line"))
	if text.Shown == 0 && out != nil {
		parts = append(parts, "nothing to show: the run ends at "+out.Virtual.String())
	}
	if text.Hidden > 0 {
		parts = append(parts, fmt.Sprintf("%d more with --all (%s)", text.Hidden, clustertrace.Noise))
	}
	return strings.Join(parts, ", ")
}

// completeNodes offers the nodes of the scenario.
func completeNodes(_ *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	plan, err := loadScenario(args[0])
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return plan.Names().Nodes[1:], cobra.ShellCompDirectiveNoFileComp
}
