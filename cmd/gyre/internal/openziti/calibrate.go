package openziti

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/textfile"
	"gyre/internal/ziti/upstream/calibrate"
	"gyre/internal/ziti/upstream/processlog"
	"gyre/model"
	"gyre/scenarios/plan"
)

// timelinesMax bounds a file of timelines.
const timelinesMax = 64 << 20

// calibrateFlags has the flags of gyre calibrate.
type calibrateFlags struct {
	calibrate.Printer
	story, algorithm string
}

// calibrateCommand returns the command gyre calibrate, which compares the model with recordings of the real code.
func calibrateCommand() *cobra.Command {
	c := &calibrateFlags{}
	cmd := &cobra.Command{
		Use:   "calibrate [FILE]",
		Short: "Compare the model with recordings of the real code",
		Long: `Calibrate replays timelines that were recorded from OpenZiti's own router code. The model's router runs alone,
against controllers that do what the recording says. For each timeline it prints how the script was interpreted, and
whether the two agree, where they first differ, or why they cannot be compared. Exact timelines must agree to the
millisecond. Timelines that depend on scheduling, map order or jitter agree if their figures lie in the range of the
model's runs with 100 seeds.

With --scenario, FILE is a recording of a whole cluster, and the scenario says what was done to it. For the event logs
of its controllers, or a table of its terminators, calibrate compares how often terminators were created and deleted
with runs of 20 seeds. For the process logs of its routers and controllers, it looks for each logged request, leader,
index, validation and delete in runs of up to 200 seeds, and shows the first line that none explains. A directory may
have both kinds of logs.

Without FILE it uses the built-in timelines. docs/openziti/model.md#calibration describes both kinds of
files and how to record them.

Exit codes: 0 everything that can be compared agrees, 1 something differs, 2 bad usage or input, 3 a part of the
recording could not be read or replayed, 4 internal error, 130 interrupted.`,
		Example: `  gyre calibrate
  gyre calibrate --brief
  gyre calibrate recorded.json --json
  gyre calibrate logs/ --scenario upgrade.txt -a ziti-2.1.0`,
		Args: command.AtMostArgs(1, "one file"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if c.story != "" {
				return c.compareCluster(cmd, args)
			}
			if cmd.Flags().Changed("algorithm") {
				return cli.Usage("--algorithm needs --scenario: each timeline names the code that it was recorded from")
			}
			file, err := loadTimelines(args)
			if err != nil {
				return err
			}
			return c.compareTimelines(cmd, file)
		},
	}
	f := cmd.Flags()
	f.BoolVar(&c.JSON, "json", false, "print one JSON object per timeline, then one with the totals")
	f.BoolVar(&c.Brief, "brief", false, "print only the totals")
	f.StringVar(&c.story, "scenario", "", "the scenario that describes what happened to the cluster of FILE")
	f.StringVarP(&c.algorithm, "algorithm", "a", model.Newest().Name, "what the cluster ran, for --scenario")
	f.BoolVarP(&c.Verbose, "verbose", "v", false, "a line for each kind of event, and every difference of process logs")
	return cmd
}

// loadTimelines parses the file of recorded timelines that args names, or returns the built-in timelines if args
// is empty.
func loadTimelines(args []string) (*calibrate.File, error) {
	if len(args) == 0 {
		return calibrate.LoadBuiltin()
	}
	text, err := readFile("timelines", args[0], timelinesMax,
		"give a readable file, or none for those that come with Gyre; "+
			"a recording of a cluster needs --scenario SCENARIO")
	if err != nil {
		return nil, err
	}
	file, err := calibrate.Parse(args[0], []byte(textfile.PlainOutsideQuotes(text)))
	if err != nil && !strings.HasSuffix(args[0], ".json") {
		return nil, cli.Usage("%w; if it is a recording of a cluster, add --scenario SCENARIO", err)
	}
	if err != nil {
		return nil, cli.Exit(cli.BadUsage, err)
	}
	return file, nil
}

// compareTimelines replays in the model the timelines that were recorded from OpenZiti's router code, and prints the
// comparison. The outcome is a violation if the model differs from any of them.
func (c *calibrateFlags) compareTimelines(cmd *cobra.Command, file *calibrate.File) error {
	results, err := calibrate.ReplayAll(file)
	if err != nil {
		return cli.Exit(cli.InternalError, fmt.Errorf("%s: internal error: %w", file.Name, err))
	}
	same, err := c.Timelines(cmd.OutOrStdout(), file, results)
	for _, r := range results {
		if why := r.Omission(); why != "" {
			fmt.Fprintln(cmd.ErrOrStderr(), "gyre:", cli.Omit(cmd.Context(), "%s", cli.Printable(r.Name+": "+why)))
		}
	}
	if len(results) == 0 {
		fmt.Fprintln(cmd.ErrOrStderr(), "gyre:", cli.Omit(cmd.Context(), "%s has no timeline", file.Name))
	}
	if err == nil && !same {
		err = cli.Exit(cli.Violated, nil)
	}
	return err
}

// compareCluster compares the recording of a real cluster with the model's runs of the --scenario scenario: the
// lifetimes of its terminators, its process logs, or both. The outcome is a violation if they differ.
func (c *calibrateFlags) compareCluster(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return cli.Usage("--scenario: name the recording, too (gyre calibrate events.log --scenario %s)", c.story)
	}
	lifetimes, err := calibrate.ReadLives(args[0])
	if errors.Is(err, calibrate.ErrUnread) {
		return cli.Exit(cli.Inconclusive, err)
	}
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	logs, err := processlog.Read(args[0])
	if err != nil {
		return cli.Exit(cli.Inconclusive, err)
	}
	if len(lifetimes) == 0 && logs == nil {
		return cli.Usage("%s has no terminators: give the event logs of the controllers, a table of terminators, or "+
			"files with the process logs of routers and controllers", args[0])
	}
	scenario, err := loadScenario(c.story)
	if err != nil {
		return err
	}
	algorithm, err := lookupAlgorithm("--algorithm", c.algorithm)
	if err != nil {
		return err
	}
	sameLives, sameLogs := true, true
	if len(lifetimes) > 0 {
		sameLives, err = c.compareLives(cmd.OutOrStdout(), lifetimes, scenario, algorithm)
	}
	if err == nil && logs != nil {
		if len(lifetimes) > 0 && !c.JSON && !c.Brief {
			fmt.Fprintln(cmd.OutOrStdout())
		}
		sameLogs, err = c.validateLogs(cmd, logs, scenario, algorithm)
	}
	if err == nil && (!sameLives || !sameLogs) {
		err = cli.Exit(cli.Violated, nil)
	}
	return err
}

// compareLives prints how the lifetimes of real terminators compare with the model's, and reports whether they agree.
func (c *calibrateFlags) compareLives(w io.Writer, lifetimes []calibrate.Life, scenario *plan.Plan,
	algorithm model.Algorithm) (bool, error) {
	comparison, err := calibrate.Compare(lifetimes, scenario, algorithm)
	if err != nil {
		return false, cli.Exit(cli.BadUsage, err)
	}
	return c.Fates(w, comparison)
}

// validateLogs prints how process logs compare with the model, and reports whether it explains them.
func (c *calibrateFlags) validateLogs(cmd *cobra.Command, logs *processlog.Logs, scenario *plan.Plan,
	algorithm model.Algorithm) (bool, error) {
	result, err := processlog.Validate(logs, scenario, algorithm)
	if err != nil {
		return false, cli.Exit(cli.BadUsage, err)
	}
	switch w := cmd.OutOrStdout(); {
	case c.JSON:
		err = result.WriteJSON(w)
	case c.Brief:
		_, err = io.WriteString(w, result.Summary())
	default:
		_, err = io.WriteString(w, result.Text(c.Verbose))
	}
	for _, text := range result.Omissions() {
		fmt.Fprintln(cmd.ErrOrStderr(), "gyre:", cli.Omit(cmd.Context(), "%s", text))
	}
	return len(result.Differences) == 0, err
}
