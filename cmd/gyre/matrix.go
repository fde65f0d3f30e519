package main

import (
	"cmp"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/ziti/matrix"
	"gyre/internal/ziti/realcode"
	"gyre/scenarios"
	"gyre/scenarios/plan"
)

// matrixSeeds is the default number of seeds in each cell.
const matrixSeeds = 10

// samplesMax bounds --seeds of gyre matrix and gyre matrix cures.
const samplesMax = 10_000

func matrixCommand() *cobra.Command {
	m := &matrix.Releases{}
	var color, named string
	var bugs bool
	cmd := &cobra.Command{
		Use:   "matrix [SCENARIO...]",
		Short: "Compare releases over all built-in scenarios and several seeds",
		Long: `Matrix plays scenarios, by default all that are built in, in every release and with several seeds. A row is
about one property in one scenario, and a cell says with how many of the seeds the release violates it. Only the
property that a release violates most often has a row. --long names all properties that are violated, and how surely
each violation is proven.

With --bugs it plays each bug of the catalogue in the scenario that shows it, and prints the properties that are
violated with the number of the event at which they are; without the bug the first one holds in the same scenario. A
bug that violates nothing is measured: by how long it takes until all is as desired, or by creates and deletes.

Exit codes: 0 the matrix was made, whatever it shows; 2 bad usage; 4 fault in Gyre itself; 130 interrupted.`,
		Example: `  gyre matrix
  gyre matrix leader-spin late-policy --seeds 100
  gyre matrix --long
  gyre matrix --bugs`,
		Args: cobra.ArbitraryArgs,
		ValidArgsFunction: func(cmd *cobra.Command, _ []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
			return completeScenario(cmd, nil, typed)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			var err error
			if m.Color, err = cli.Colorful(color); err != nil {
				return err
			}
			if named != "all" {
				m.Algorithms, err = algorithms(named, m.Set, cmd.ErrOrStderr())
			}
			if err = cmp.Or(err, checkSettings(m.Set)); err != nil {
				return err
			}
			m.Out, m.Live = cmd.OutOrStdout(), cli.NewLive(cmd.ErrOrStderr(), false)
			switch {
			case bugs && len(args) > 0:
				return cli.Usage("--bugs plays the scenarios that show the bugs: leave out %s", args[0])
			case bugs:
				return matrix.Bugs(m.Out, m.Color)
			case m.Seeds < 1 || m.Seeds > samplesMax:
				return cli.Usage("--seeds %d: write a number from 1 to %d", m.Seeds, samplesMax)
			}
			plans, err := loadAll(args)
			if err != nil {
				return err
			}
			return m.Print(plans)
		},
	}
	cmd.Flags().IntVar(&m.Seeds, "seeds", matrixSeeds, "seeds to play, from 1 on")
	cmd.Flags().StringVarP(&named, "algorithm", "a", "all", "algorithms to play: NAME[,NAME] or all")
	cmd.Flags().StringArrayVar(&m.Set, "set", nil, "change a setting, as in mends=all; may be given again")
	cmd.Flags().BoolVar(&m.Long, "long", false, "name every violated property, a line per release")
	cmd.Flags().StringVar(&color, "color", "auto", "auto, always or never")
	cmd.Flags().BoolVar(&bugs, "bugs", false, "bugs by properties instead of scenarios by releases")
	complete(cmd, "color", cobra.FixedCompletions(cli.Colors, cobra.ShellCompDirectiveNoFileComp))
	cmd.AddCommand(curesCommand(), costCommand(), measureCommand(), worldsCommand())
	return cmd
}

// loadAll loads scenarios; without names, all that are built in.
func loadAll(names []string) ([]*plan.Plan, error) {
	if len(names) == 0 {
		for _, f := range scenarios.Builtin() {
			names = append(names, f.Name)
		}
	}
	var plans []*plan.Plan
	for _, name := range names {
		p, err := load(name)
		if err != nil {
			return nil, err
		}
		plans = append(plans, p)
	}
	return plans, nil
}

func costCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "cost",
		Short: "Compare what hosting costs in ziti-2.1.0 and in the reference, in every built-in scenario",
		Long: `Cost plays every built-in scenario in ziti-2.1.0 and in the reference and counts, for each: the create and
remove requests that routers sent; the checks, which are validation requests of controllers or audits of routers; how
many terminators all these and their answers name, which is what their size grows with; the entries that creates and
deletes of terminators made in the log, the operator's left out and a batch counted once; and the rows that came or
went.

Exit codes: 0 the table was made, whatever it shows; 4 fault in Gyre itself; 130 interrupted.`,
		Example: "  gyre matrix cost",
		Args:    atMost(0, "no argument"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return matrix.Cost(cmd.OutOrStdout())
		},
	}
}

func curesCommand() *cobra.Command {
	var seeds int
	cmd := &cobra.Command{
		Use:   "cures",
		Short: "Play the reference without each combination of its cures, under each combination of conditions",
		Long: `Cures plays the 16 corners of the reference: each of its four cures on or off, under the eight combinations of
the conditions under which the spin was reported. A cell is the same samples for every corner: plans drawn from seeds 1
to the number given. It says in how many of them the corner spins (no-spin is violated), and after a plus in how many
more it violates something else.

  c  several controllers: 5, not 1, and one applies the log 0.5 to 3 s late
  f  frequent changes: one service goes and comes every 0.2 to 2 s for a minute
  l  high latency: 400 to 500 ms one way, instead of 10 to 12 ms

In every sample the router loses a controller for a moment, another router restarts, and the operator deletes a row.

Exit codes: 0 the table was made, whatever it shows; 2 bad usage; 3 a limit was reached; 4 fault in Gyre itself;
130 interrupted.`,
		Example: "  gyre matrix cures --seeds 20",
		Args:    atMost(0, "no argument"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if seeds < 1 || seeds > samplesMax {
				return cli.Usage("--seeds %d: write a number from 1 to %d", seeds, samplesMax)
			}
			return matrix.Cures(cmd.OutOrStdout(), cli.NewLive(cmd.ErrOrStderr(), false), seeds)
		},
	}
	cmd.Flags().IntVar(&seeds, "seeds", 3, "samples in each cell")
	return cmd
}

func measureCommand() *cobra.Command {
	var seeds int
	cmd := &cobra.Command{
		Use:   "measure SCENARIO...",
		Short: "Measure scenarios with many seeds: the median, the worst, and how often it took minutes",
		Long: `Measure plays scenarios with many seeds and says what gyre run --measure says of one seed: how many deletes
routers asked for, and how long terminators were missing, clients could not reach a service, or terminators led nowhere.
Each figure is the median of all seeds and the worst of them. A folder stands for the scenarios in it.

A scenario is played in the releases that its expectations name, if some of them are variants such as ziti-2.1.0-S11,
and otherwise in ziti-2.1.0.

Exit codes: 0 the table was made, whatever it shows; 2 bad usage; 4 fault in Gyre itself; 130 interrupted.`,
		Example: `  gyre matrix measure docs/suspects
  gyre matrix measure docs/suspects/S15-lost-on-the-way.txt --seeds 200`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if seeds < 1 || seeds > samplesMax {
				return cli.Usage("--seeds %d: write a number from 1 to %d", seeds, samplesMax)
			}
			rows, err := measuredRows(args)
			if err != nil {
				return err
			}
			return matrix.Measure(cmd.OutOrStdout(), cli.NewLive(cmd.ErrOrStderr(), false), rows, seeds)
		},
	}
	cmd.Flags().IntVar(&seeds, "seeds", 30, "seeds to play, from 1 on")
	return cmd
}

// measuredRows loads the scenarios, and all of each folder.
func measuredRows(names []string) ([]matrix.Row, error) {
	var rows []matrix.Row
	for _, name := range names {
		files := []string{name}
		if info, err := os.Stat(name); err == nil && info.IsDir() {
			if files, err = filepath.Glob(filepath.Join(name, "*.txt")); err != nil || len(files) == 0 {
				return nil, cli.Usage("%s: there is no scenario in this folder (their names end with .txt)", name)
			}
		}
		for _, file := range files {
			p, err := load(file)
			if err != nil {
				return nil, err
			}
			all, err := algorithms(about(p, "ziti-2.1.0"), nil, io.Discard)
			if err != nil {
				return nil, err
			}
			for _, a := range all {
				if err := p.Plays(a); err != nil {
					return nil, cli.Usage("%s: %w", file, err)
				}
				rows = append(rows, matrix.Row{Plan: p, Algorithm: a})
			}
		}
	}
	return rows, nil
}

// worlds has the flags of gyre matrix worlds.
type worlds struct {
	seeds int
	names []string
	set   []string
}

func worldsCommand() *cobra.Command {
	w := &worlds{}
	cmd := &cobra.Command{
		Use:   "worlds CHECKOUT...",
		Short: "Compare the model with real controllers and routers, scenario by scenario",
		Long: `Worlds plays scenarios in the model and with the real code of OpenZiti, as gyre run --code does. It prints a
table in Markdown for each checkout. A line is about one seed. It says how many terminators spin, and how often and how
fast the worst one does. The last column has the first difference.

Known differences:

- Programs compute in no simulated time. A cycle of the spin takes 65 ms with the code, 87 ms in the model, and 41 to
  190 ms on real clusters.
- Which terminators of v1.0.0 spin depends on who leads, and on which controller is nearest at which moment.
- Controllers that are 250 ms apart lose their leader after half a second up to v1.2.0, because that is the lease of
  their raft library. Leaders of the model check their lease once a second (spin-high-latency).
- Gyre cannot make a real controller apply its log late (stale-success).
- On v1.1.8 another number of deletes overtakes the creates (toggle-every-second).`,
		Example: `  gyre matrix worlds ../ziti --scenarios leader-spin,edits --seeds 1`,
		Args:    cobra.MinimumNArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return w.run(cmd, args) },
	}
	cmd.Flags().IntVar(&w.seeds, "seeds", 2, "seeds to play, from 1 on")
	cmd.Flags().StringSliceVar(&w.names, "scenarios", nil, "these, and not all that can be played")
	cmd.Flags().StringArrayVar(&w.set, "set", nil, "change a setting, as in ha=1; may be given again")
	return cmd
}

func (w *worlds) run(cmd *cobra.Command, checkouts []string) error {
	if err := checkSettings(w.set); err != nil {
		return err
	}
	var programs []realcode.Program
	for _, path := range checkouts {
		ziti, err := realcode.Build(path)
		if err != nil {
			return cli.Usage("%w", err)
		}
		programs = append(programs, ziti)
	}
	if err := sandbox.Enter(); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	plans, err := loadAll(w.names)
	if err != nil {
		return err
	}
	plans = slices.DeleteFunc(plans, func(p *plan.Plan) bool { return realcode.Plays(p) != nil })
	for _, ziti := range programs {
		if err := matrix.Worlds(cmd.OutOrStdout(), plans, ziti, w.seeds, w.set); err != nil {
			return err
		}
	}
	return nil
}
