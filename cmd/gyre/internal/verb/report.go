package verb

import (
	"cmp"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/gotests"
	"gyre/cmd/gyre/internal/openziti"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/cli"
	"gyre/internal/report/reportfile"
)

// ReportCommand returns the command gyre report, which writes an HTML report of a run, a sweep or a campaign, or a
// bug report for OpenZiti.
func ReportCommand() *cobra.Command {
	var f subject.ReportFlags
	cmd := &cobra.Command{
		Use:   "report SCENARIO | FILE | DIR [EARLIER DIR] | BUG",
		Short: "Write an HTML report of a run, or a bug report for OpenZiti",
		Long: `Report runs a scenario and writes a self-contained HTML file with the verdict, the command that reproduces the
run, and charts of what happened. It also takes any saved failure, and a map that gyre sweep has saved.

Given a directory, it replays all failures in it, and exits as gyre replay does. If gyre fuzz has written the directory,
the report also shows how the coverage of that search grew. Given a second directory, it compares the two searches.

Given an open bug of OpenZiti (gyre list suspects), it prints a bug report in Markdown: the symptom, the versions, the
deciding lines of OpenZiti's source, a scenario with its sequence diagram, and a fix. It sends nothing.`,
		Example: `  gyre report FILE                      # a saved failure
  gyre report leader-spin -o spin.html  # a scenario, to this file
  gyre report DIR                       # all failures that a search has saved
  gyre report DIR OLDER                 # and what is new since OLDER
  gyre report S33 -o S33.md             # an open bug of OpenZiti`,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: openziti.CompleteScenario,
		RunE:              func(cmd *cobra.Command, _ []string) error { return writeReport(cmd, &f) },
	}
	gotests.RegisterGoTestFlags(cmd)
	subject.Own[openziti.VerbFlags](&f.Own).Register(cmd)
	flags := cmd.Flags()
	flags.StringVarP(&f.Output, "output", "o", "report.html", "file to write")
	return cmd
}

// writeReport writes the page of a directory, of a map, or of one scenario or saved file.
func writeReport(cmd *cobra.Command, f *subject.ReportFlags) error {
	names, _ := command.Operands(cmd)
	if len(names) == 1 || len(names) == 2 {
		if dir, _ := subject.SplitPattern(names[0]); subject.IsDirectory(dir) {
			return reportDirectory(cmd, f, names)
		}
	}
	switch {
	case len(names) == 2:
		return cli.Usage("gyre report %s %s: only the directories of two campaigns can be compared", names[0], names[1])
	case len(names) == 1 && openziti.IsSweepMap(names[0]):
		return openziti.ReportSweepMap(names[0], f.Output)
	case len(names) == 1 && openziti.IsBugName(names[0]):
		return openziti.ReportBug(cmd, names[0], f.Output)
	}
	t, err := openOperand(cmd)
	if err != nil {
		return err
	}
	return t.Report(cmd, f)
}

// reportDirectory replays the saved files in the first of dirs, and writes a page about them. Only the campaigns of the
// model have a history, and can be compared.
func reportDirectory(cmd *cobra.Command, f *subject.ReportFlags, dirs []string) error {
	files := command.CIFlags{Files: reportfile.Files{HTML: f.Output}}
	all, err := savedBatches(dirs[:1])
	_, isPattern := subject.SplitPattern(dirs[0])
	switch {
	case err != nil:
		return err
	case len(all) == 0:
		return nothingSaved(dirs[0])
	}
	if err := CheckFlags(cmd, dirs[0], all.subjects()...); err != nil {
		return err
	}
	switch {
	case len(all) == 1 && all[0].Subject == openziti.Subject && !isPattern:
		return openziti.ReportCampaign(cmd, dirs, files.Reports())
	case len(dirs) > 1:
		return command.Refuse("only two campaigns of the model can be compared",
			command.Line([]string{"replay", dirs[0], "--known", dirs[1], "--html", f.Output}))
	}
	err = all.runApart(cmd, "replay", &files)
	if _, cause := cli.OutcomeOf(err); cause == nil { // The page is written whatever the verdict is.
		err = cmp.Or(f.Announce(cmd), err)
	}
	return err
}
