package openziti

import (
	"cmp"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/ziti/study/matrix"
	"gyre/internal/ziti/upstream/realcode"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
)

// matrixSeeds is the default number of seeds in each cell.
const matrixSeeds = 10

// samplesMax bounds --seeds of gyre matrix and gyre matrix cures.
const samplesMax = 10_000

// matrixCommand returns the command gyre matrix, which compares releases across scenarios, with its subcommands.
func matrixCommand() *cobra.Command {
	releases := &matrix.Releases{}
	var color, algorithms string
	var bugs bool
	cmd := &cobra.Command{
		Use:   "matrix [SCENARIO...]",
		Short: "Compare releases over all built-in scenarios and several seeds",
		Long: `Matrix runs scenarios, by default all built-in ones, in every release and with several seeds. Each row is one
property in one scenario, and each cell says with how many seeds the release violates it. Only the property that a
release violates most often gets a row. --long lists all violated properties, with the evidence for each violation.

With --bugs it runs each bug of the catalogue in the scenario that triggers it, and prints the violated properties with
the number of the event that violates them. Without the bug, the first of these properties holds in the same scenario. A
bug that violates nothing is measured instead: by the time to converge, or by the number of creates and deletes.

Exit codes: 0 the matrix was made, whatever it shows; 2 bad usage; 4 internal error; 130 interrupted.`,
		Example: `  gyre matrix
  gyre matrix leader-spin late-policy --seeds 100
  gyre matrix --long
  gyre matrix --bugs`,
		Args: cobra.ArbitraryArgs,
		ValidArgsFunction: func(cmd *cobra.Command, _ []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
			return CompleteScenario(cmd, nil, typed)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			var err error
			if releases.Color, err = cli.Colorful(color); err != nil {
				return err
			}
			if algorithms != "all" {
				releases.Algorithms, err = parseAlgorithms(algorithms, releases.Set, cmd.ErrOrStderr())
			}
			if err = cmp.Or(err, checkSettings(releases.Set)); err != nil {
				return err
			}
			releases.Out, releases.Live = cmd.OutOrStdout(), cli.NewLive(cmd.ErrOrStderr(), false)
			switch {
			case bugs && len(args) > 0:
				return cli.Usage("--bugs runs the scenarios that trigger the bugs: omit %s", args[0])
			case bugs:
				return matrix.Bugs(releases.Out, releases.Color)
			case releases.Seeds < 1 || releases.Seeds > samplesMax:
				return cli.Usage("--seeds %d: write a number from 1 to %d", releases.Seeds, samplesMax)
			}
			plans, err := loadScenarios(args)
			if err != nil {
				return err
			}
			signals := &lateInterrupt{w: cmd.ErrOrStderr()}
			defer signals.stop()
			releases.Interrupted = signals.hasOccurred
			return releases.Print(plans)
		},
	}
	command.SeedCountVar(cmd.Flags(), &releases.Seeds, matrixSeeds, "number of seeds to run, starting at 1")
	cmd.Flags().StringVarP(&algorithms, "algorithm", "a", "all", "algorithms to run: NAME[,NAME] or all")
	cmd.Flags().StringArrayVar(&releases.Set, "set", nil, "change a setting, as in fixes=all; may be repeated")
	cmd.Flags().BoolVar(&releases.Long, "long", false, "name every violated property, a line per release")
	command.RegisterColor(cmd, &color)
	cmd.Flags().BoolVar(&bugs, "bugs", false, "bugs by properties instead of scenarios by releases")
	cmd.AddCommand(curesCommand(), costCommand(), measureCommand(), worldsCommand())
	return cmd
}

// loadScenarios loads the named scenarios, or all built-in ones if names is empty.
func loadScenarios(names []string) ([]*plan.Plan, error) {
	if len(names) == 0 {
		for _, f := range scenarios.Builtin() {
			names = append(names, f.Name)
		}
	}
	var plans []*plan.Plan
	for _, name := range names {
		p, err := loadScenario(name)
		if err != nil {
			return nil, err
		}
		plans = append(plans, p)
	}
	return plans, nil
}

// costCommand returns the command gyre matrix cost, which counts requests and log entries in two algorithms.
func costCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "cost",
		Short: "Compare what hosting costs in the newest release and the reference, in every built-in scenario",
		Long: `Cost runs every built-in scenario in the newest release and the reference. It prints the costs that
gyre compare counts: the terminators that routers asked to create and to remove, those that controllers checked, the
audits of routers, the writes to the log about terminators, and the churn, which is the rows that were added or
deleted.

That is one seed of each. gyre compare -a RELEASE,reference says which differences are more than chance.

Exit codes: 0 the table was made, whatever it shows; 4 internal error; 130 interrupted.`,
		Example: "  gyre matrix cost",
		Args:    command.AtMostArgs(0, "no argument"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return matrix.Cost(cmd.Context(), cmd.OutOrStdout())
		},
	}
}

// curesCommand returns the command gyre matrix cures. A cure is one of the mechanisms with which the reference
// algorithm avoids a spin (an endless loop of creates and deletes). The command shows the effect of switching each off.
func curesCommand() *cobra.Command {
	var seeds int
	cmd := &cobra.Command{
		Use:   "cures",
		Short: "Run the reference with each combination of its cures, under each combination of conditions",
		Long: `Cures runs 16 variants of the reference, with each of its four cures on or off, under the eight combinations of
the conditions in which the spin was reported. Every variant gets the same samples: scenarios generated from the seeds 1
to --seeds. The conditions are:

  several controllers: 5, not 1, and one applies the log 0.5 to 3 s late
  frequent changes: one service goes and comes every 0.2 to 2 s for a minute
  high latency: 400 to 500 ms one way, instead of 10 to 12 ms

In every sample the router briefly loses a controller, another router restarts, and the operator deletes a row.

Exit codes: 0 the table was made, whatever it shows; 2 bad usage; 3 inconclusive (a limit was reached); 4 internal
error; 130 interrupted.`,
		Example: "  gyre matrix cures --seeds 20",
		Args:    command.AtMostArgs(0, "no argument"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if seeds < 1 || seeds > samplesMax {
				return cli.Usage("--seeds %d: write a number from 1 to %d", seeds, samplesMax)
			}
			progress := cli.NewLive(cmd.ErrOrStderr(), false) // shown only on a terminal
			return matrix.Cures(cmd.OutOrStdout(), progress, seeds)
		},
	}
	command.SeedCountVar(cmd.Flags(), &seeds, 3, "samples in each cell")
	return cmd
}

// measureCommand returns the command gyre matrix measure, which reports outages over many seeds.
func measureCommand() *cobra.Command {
	var seeds int
	cmd := &cobra.Command{
		Use:   "measure SCENARIO...",
		Short: "Measure scenarios with many seeds: the median, the worst, and how often it took minutes",
		Long: `Measure runs scenarios with many seeds and reports what gyre run --measure reports for one seed: how many
deletes routers requested, and for how long terminators were missing, clients could not reach a service, or terminators
led nowhere. It prints the median and the worst value of each figure. A directory stands for the scenarios in it.

A scenario runs in the releases that its expectations name if some of them are variants, such as ziti-2.1.0-S11, and
otherwise in the newest release.

Exit codes: 0 the table was made, whatever it shows; 2 bad usage; 4 internal error; 130 interrupted.`,
		Example: `  gyre matrix measure scenarios/suspects
  gyre matrix measure scenarios/suspects/S15-lost-on-the-way.txt --seeds 200`,
		Args: command.NeedsArgs("scenarios, or directories of them"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if seeds < 1 || seeds > samplesMax {
				return cli.Usage("--seeds %d: write a number from 1 to %d", seeds, samplesMax)
			}
			rows, err := measuredRows(args)
			if err != nil {
				return err
			}
			progress := cli.NewLive(cmd.ErrOrStderr(), false) // shown only on a terminal
			return matrix.Measure(cmd.OutOrStdout(), progress, rows, seeds)
		},
	}
	command.SeedCountVar(cmd.Flags(), &seeds, 30, "number of seeds to run, starting at 1")
	return cmd
}

// expandDirectories replaces each directory in names with its .txt files. That includes a directory of the built-in
// manual, such as scenarios/suspects, if the file system has none of that name.
func expandDirectories(names []string) (all []string, err error) {
	for _, name := range names {
		files := []string{name}
		if info, err := os.Stat(name); err == nil && info.IsDir() {
			if files, err = filepath.Glob(filepath.Join(name, "*.txt")); err != nil || len(files) == 0 {
				return nil, cli.Usage("%s: there is no scenario in this directory (their names end with .txt)", name)
			}
		} else if inManual := scenarios.PathsIn(filepath.ToSlash(name)); len(inManual) > 0 {
			files = inManual
		}
		all = append(all, files...)
	}
	return all, nil
}

// measuredRows returns the rows of gyre matrix measure: one for each scenario and each of its default algorithms.
func measuredRows(names []string) (rows []matrix.Row, err error) {
	files, err := expandDirectories(names)
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		p, err := loadScenario(file)
		if err != nil {
			return nil, err
		}
		algorithms, err := parseAlgorithms(defaultAlgorithms(p, model.Newest().Name), nil, io.Discard)
		if err != nil {
			return nil, err
		}
		for _, a := range algorithms {
			if err := p.Plays(a); err != nil {
				return nil, cli.Usage("%s: %w", file, err)
			}
			rows = append(rows, matrix.Row{Plan: p, Algorithm: a})
		}
	}
	return rows, nil
}

// worldsFlags has the flags of gyre matrix worlds.
type worldsFlags struct {
	seeds int
	names []string
	set   []string
}

// worldsCommand returns the command gyre matrix worlds, which compares the model with OpenZiti's real code.
func worldsCommand() *cobra.Command {
	w := &worldsFlags{}
	cmd := &cobra.Command{
		Use:   "worlds CHECKOUT...",
		Short: "Compare the model with real controllers and routers, scenario by scenario",
		Long: `Worlds runs scenarios in the model and on OpenZiti's real code, as gyre run --code does, and prints a Markdown
table for each checkout. Each row is one seed. It says how many terminators spin, and how often and how fast the worst
one does. The last column shows the first difference.

Known differences:

- Programs compute in no virtual time. A cycle of the spin takes 65 ms with the
  code, 87 ms in the model, and 41 to 190 ms on real clusters.
- Which terminators of v1.0.0 spin depends on who leads, and on which controller
  is nearest at which moment.
- Controllers that are 250 ms apart lose their leader after half a second up to
  v1.2.0, because that is the lease of their raft library. Leaders of the model
  check their lease once a second (spin-high-latency).
- Gyre cannot make a real controller apply its log late (stale-success).
- On v1.1.8 another number of deletes overtakes the creates
  (toggle-every-second).`,
		Example: `  gyre matrix worlds ../ziti --scenarios leader-spin,edits --seeds 1`,
		Args:    command.NeedsArgs("a checkout of OpenZiti"),
		RunE:    func(cmd *cobra.Command, args []string) error { return w.run(cmd, args) },
	}
	command.SeedCountVar(cmd.Flags(), &w.seeds, 2, "number of seeds to run, starting at 1")
	cmd.Flags().StringSliceVar(&w.names, "scenarios", nil, "only these, not all that the real code can run")
	cmd.Flags().StringArrayVar(&w.set, "set", nil, "change a setting, as in ha=1; may be repeated")
	return cmd
}

// run builds each checkout of OpenZiti, enters the sandbox, and prints a table that compares the checkout with the
// model. Scenarios that the real code cannot run are skipped.
func (w *worldsFlags) run(cmd *cobra.Command, checkouts []string) error {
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
	plans, err := loadScenarios(w.names)
	if err != nil {
		return err
	}
	plans = slices.DeleteFunc(plans, func(p *plan.Plan) bool { return realcode.CheckSupported(p) != nil })
	for _, ziti := range programs {
		if err := matrix.ModelVersusCode(cmd.OutOrStdout(), plans, ziti, w.seeds, w.set); err != nil {
			return err
		}
	}
	return nil
}
