package openziti

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/report/reportfile"
	"gyre/internal/ziti/report/sweeppage"
	"gyre/internal/ziti/study/sweep"
	"gyre/model"
	"gyre/scenarios/plan"
)

type sweepFlags struct {
	Overrides
	x, y          string
	columns, rows int
	seeds         int
	output, csv   string
	html          string
	json          bool
	color         string
}

// sweepCommand returns the command gyre sweep, which maps the verdicts over one or two parameters.
func sweepCommand() *cobra.Command {
	var f sweepFlags
	cmd := &cobra.Command{
		Use:   "sweep SCENARIO --x NAME=FROM..TO [--y NAME=FROM..TO]",
		Short: "Map where each release spins as one or two parameters vary",
		Long: `Sweep runs a scenario with many values of one or two parameters, with several seeds each, and prints a map for
every release. A parameter is a setting (see gyre list settings) or an option in the scenario's directives, such as
every= or controllers=. Where neighbouring points differ, it also runs the points between them.

With --output the map is also saved as JSON lines, schema ` + sweep.Schema + `: a header, and then each point as soon as
it has run. If the file exists, the sweep resumes from it.

Exit codes: 0 the map was made, whatever it shows; 2 bad usage; 4 internal error; 130 interrupted.`,
		Example: `  gyre sweep leader-spin --x controllers=3..9 --y recently-removed=10s..10m
  gyre sweep toggle-every-second --x latency=1ms..500ms --y every=100ms..10s
  gyre sweep mine.txt --x latency=5ms,50ms,500ms -a ziti-1.1.8 --seeds 20
  gyre sweep mine.txt --x latency=1ms..500ms --output map.json --csv map.csv`,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: CompleteScenario,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return cli.Usage("gyre sweep needs one scenario: a file, - for standard input, or a name from: gyre list scenarios")
			}
			return f.run(cmd, args[0])
		},
	}
	f.Overrides.Register(cmd, "all")
	flags := cmd.Flags()
	flags.Lookup("seed").Usage = "first seed: decimal, 0x hex or a commit hash (default 1)"
	flags.StringVar(&f.x, "x", "", "parameter from left to right: NAME=FROM..TO or NAME=A,B,C")
	flags.StringVar(&f.y, "y", "", "parameter from bottom to top")
	flags.IntVar(&f.columns, "columns", 33, "maximum number of values of --x")
	flags.IntVar(&f.rows, "rows", 9, "maximum number of values of --y")
	command.SeedCountVar(flags, &f.seeds, 5, "number of seeds to run at each point")
	flags.StringVarP(&f.output, "output", "o", "", "file to save the map to, and to resume from")
	flags.StringVar(&f.csv, "csv", "", "also write a table of all points to this file")
	flags.StringVar(&f.html, "html", "", "also write the map as HTML to this file")
	flags.BoolVar(&f.json, "json", false, "print what --output writes instead of the map")
	command.RegisterColor(cmd, &f.color)
	command.RegisterCompletion(cmd, "x", completeSettings)
	command.RegisterCompletion(cmd, "y", completeSettings)
	return cmd
}

// run runs the scenario at each point of a grid of parameter values, and then saves and prints the map of the verdicts.
// It resumes from --output if that file exists. An interrupted sweep is always saved, to a new file if necessary, so
// that it can be resumed.
func (f *sweepFlags) run(cmd *cobra.Command, scenario string) error {
	p, err := f.load(scenario)
	if err != nil {
		return err
	}
	grid, err := f.newMap(cmd, p)
	if err != nil {
		return err
	}
	color, err := cli.Colorful(f.color)
	if err != nil {
		return err
	}
	if err := grid.Resume(f.output); err != nil {
		return err
	}

	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "finishing the current points and saving the map",
		"the finished points are in the file, if --output names one")
	defer stop()
	const logWithoutTerminal = false
	marks, err := grid.Run(ctx, cli.NewLive(cmd.ErrOrStderr(), logWithoutTerminal))
	grid.Close()
	if err != nil {
		return err
	}

	// The sweep was interrupted and has no file yet, so pick an unused name.
	if ctx.Err() != nil && f.output == "" {
		file, err := os.CreateTemp(".", "sweep-*.json")
		if err != nil {
			return cli.Usage("the map cannot be saved: %w", err)
		}
		f.output = file.Name()
		file.Close()
	}
	// The HTML report shows how Gyre was called. Each of the three writers does nothing if its path is empty.
	commandLine := reportfile.New("", time.Now()).Command
	err = errors.Join(grid.Save(f.output), grid.WriteCSV(f.csv), sweeppage.Save(f.html, grid, marks, commandLine))
	if err != nil {
		return err
	}
	if f.json {
		fmt.Fprint(cmd.OutOrStdout(), grid.JSONLines())
	} else {
		grid.Print(cmd.OutOrStdout(), marks, cli.Width(cli.PageWidth), color)
	}
	if ctx.Err() != nil {
		return cli.Exit(cli.Interrupted, fmt.Errorf("interrupted: the same command with --output %s resumes",
			cli.Quote(f.output)))
	}
	return nil
}

// newMap validates the flags and returns the map to fill: the scenario with --set applied, the axes and the
// algorithms.
func (f *sweepFlags) newMap(cmd *cobra.Command, p *plan.Plan) (*sweep.Map, error) {
	switch {
	case f.x == "":
		return nil, cli.Usage("--x is missing: write a parameter and a range, as in --x latency=1ms..500ms")
	case f.seeds < 1 || f.seeds > samplesMax:
		return nil, cli.Usage("--seeds %d: write a number from 1 to %d", f.seeds, samplesMax)
	case min(f.columns, f.rows) < 1 || max(f.columns, f.rows) > maxAxisValues:
		return nil, cli.Usage("--columns %d --rows %d: write numbers from 1 to %d", f.columns, f.rows, maxAxisValues)
	}
	all, err := f.runOptions(cmd, p)
	if err == nil {
		err = f.checkCanRun(cmd, p, all)
	}
	if err != nil {
		return nil, err
	}
	var algorithms []model.Algorithm
	for _, o := range all {
		algorithms = append(algorithms, o.Algorithm)
	}
	set, err := f.commonSettings(p, algorithms)
	if err != nil {
		return nil, err
	}
	for _, s := range set { // Apply these first, so that the axes override them.
		name, value, _ := strings.Cut(s, "=")
		if p, err = p.With(name, value); err != nil {
			return nil, cli.Usage("--set %s: %w", s, err)
		}
	}
	// Without --y, the map has a single row.
	head := sweep.Head{Text: p.WithoutExpectations(), Seeds: f.seeds, Y: sweep.Axis{Values: []string{""}}}
	if head.X, err = sweep.ParseAxis(f.x, f.columns); err != nil {
		return nil, cli.Usage("--x %w", err)
	}
	if f.y != "" {
		if head.Y, err = sweep.ParseAxis(f.y, f.rows); err != nil {
			return nil, cli.Usage("--y %w", err)
		}
	}
	return sweep.New(p, head, all, settingNames())
}

// maxAxisValues limits the number of values on one axis of a sweep.
const maxAxisValues = 200
