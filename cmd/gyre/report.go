package main

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/report/reportfile"
)

type reportFlags struct {
	output string
	model  modelFlags
}

// reportCommand returns the command gyre report, which writes an HTML report of a run, a sweep or a campaign.
func reportCommand() *cobra.Command {
	var f reportFlags
	cmd := &cobra.Command{
		Use:   "report SCENARIO | FILE | DIR [EARLIER DIR]",
		Short: "Write an HTML report of a run",
		Long: `Report runs a scenario and writes a self-contained HTML file with the verdict, the command that reproduces the
run, and charts of what happened. It also takes any saved failure, and a map that gyre sweep has saved.

Given a directory, it replays all failures in it, and exits as gyre replay does. If gyre fuzz has written the directory,
the report also shows how the coverage of that search grew. Given a second directory, it compares the two searches.`,
		Example: `  gyre report FILE                      # a saved failure
  gyre report leader-spin -o spin.html  # a scenario, to this file
  gyre report DIR                       # all failures that a search has saved
  gyre report DIR OLDER                 # and what is new since OLDER`,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: completeScenario,
		RunE:              func(cmd *cobra.Command, _ []string) error { return f.report(cmd) },
	}
	registerGoTestFlags(cmd)
	f.model.register(cmd)
	flags := cmd.Flags()
	flags.StringVarP(&f.output, "output", "o", "report.html", "file to write")
	return cmd
}

// report writes the page of a directory, of a map, or of one scenario or saved file.
func (f *reportFlags) report(cmd *cobra.Command) error {
	names, _ := command.Operands(cmd)
	if len(names) == 1 || len(names) == 2 {
		if dir, _ := splitPattern(names[0]); isDirectory(dir) {
			return f.reportDirectory(cmd, names)
		}
	}
	switch {
	case len(names) == 2:
		return cli.Usage("gyre report %s %s: only the directories of two campaigns can be compared", names[0], names[1])
	case len(names) == 1 && isSweepMap(names[0]):
		return reportSweepMap(names[0], f.output)
	}
	t, err := openOperand(cmd)
	if err != nil {
		return err
	}
	return t.report(cmd, f)
}

// reportDirectory replays the saved files in the first of dirs, and writes a page about them. Only the campaigns of the
// model have a history, and can be compared.
func (f *reportFlags) reportDirectory(cmd *cobra.Command, dirs []string) error {
	files := ciFlags{Files: reportfile.Files{HTML: f.output}}
	all, err := savedBatches(dirs[:1])
	_, isPattern := splitPattern(dirs[0])
	switch {
	case err != nil:
		return err
	case len(all) == 0:
		return nothingSaved(dirs[0])
	}
	if err := checkFlags(cmd, dirs[0], all.subjects()...); err != nil {
		return err
	}
	switch {
	case len(all) == 1 && all[0].subject == modelSubject && !isPattern:
		return reportModelCampaign(cmd, dirs, files.reports())
	case len(dirs) > 1:
		return command.Refuse("only two campaigns of the model can be compared",
			command.Line([]string{"replay", dirs[0], "--known", dirs[1], "--html", f.output}))
	}
	err = all.runApart(cmd, "replay", &files)
	if _, cause := cli.OutcomeOf(err); cause == nil { // The page is written whatever the verdict is.
		err = cmp.Or(f.announce(cmd), err)
	}
	return err
}

// announce says where the page is.
func (f *reportFlags) announce(cmd *cobra.Command) error {
	_, err := fmt.Fprintf(cmd.OutOrStdout(), "written to %s\n", f.output)
	return err
}
