package main

import (
	"cmp"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/report/reportfile"
	"gyre/internal/ziti/corpus"
	"gyre/internal/ziti/fuzz"
	"gyre/internal/ziti/report/runpage"
	"gyre/internal/ziti/report/runreport"
	"gyre/internal/ziti/sweep"
	"gyre/scenarios/play"
)

type reportFlags struct {
	overrides
	output string
}

// reportCommand returns the command gyre report, which writes an HTML report of a run, a sweep or a campaign.
func reportCommand() *cobra.Command {
	var f reportFlags
	cmd := &cobra.Command{
		Use:   "report SCENARIO|FILE|DIR [EARLIER DIR]",
		Short: "Write an HTML report of a run",
		Long: `Report runs a scenario and writes a self-contained HTML file with the verdict, the command that reproduces the
run, and charts of what happened. It also takes a corpus file, or a map that gyre sweep has saved.

Given a directory, it replays all findings in it. If the directory has the journal of a campaign, the report also shows
how the campaign's coverage grew. Given a second directory, it compares the two campaigns.`,
		Example: `  gyre report leader-spin -o spin.html
  gyre report FINDING.trace
  gyre report leader-spin -a ziti-1.0.0,ziti-2.1.0
  gyre report found found-last-week`,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: completeScenario,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 || len(args) > 2 {
				return cli.Usage("gyre report needs one scenario: a file, a corpus, or a name from: gyre list scenarios")
			}
			if info, err := os.Stat(args[0]); err == nil && info.IsDir() {
				return f.reportCampaign(cmd, args)
			}
			if len(args) > 1 {
				return cli.Usage("gyre report %s %s: only the directories of two campaigns can be compared", args[0], args[1])
			}
			if sweep.IsMap(args[0]) {
				return sweep.Report(args[0], f.output)
			}
			const withCode = false // This command has no flag --code.
			s, err := openSubject(args[0], &f.overrides, withCode)
			if err != nil {
				return err
			}
			return s.report(cmd, &f)
		},
	}
	f.register(cmd, "")
	flags := cmd.Flags()
	flags.Lookup("algorithm").Usage = "releases to run, NAME[,NAME] (default: the oldest)"
	flags.StringVarP(&f.output, "output", "o", "report.html", "file to write")
	return cmd
}

// report runs the scenario in the chosen releases of the model and writes one HTML report about all those runs.
func (s *modelSubject) report(cmd *cobra.Command, f *reportFlags) error {
	f.algorithm = cmp.Or(f.algorithm, s.release)
	options, err := f.runOptions(cmd)
	if err != nil {
		return err
	}
	if err := reportfile.Writable([][2]string{{"--output", f.output}}); err != nil {
		return err
	}
	var outcomes []runreport.Run
	const checkDeterminism = false
	for run := range runreport.PlayAll(s.plan, options, checkDeterminism) {
		if run.Err != nil {
			return cli.Exit(cli.BadUsage, run.Err)
		}
		outcomes = append(outcomes, run)
	}
	reproduce := f.reproduceCommand("run", s.name, &outcomes[0].Seed, runreport.AlgorithmsOf(outcomes)...)
	if err := runpage.Save(f.output, runpage.Build(outcomes, reproduce)); err != nil {
		return err
	}
	fmt.Fprintf(cmd.OutOrStdout(), "written to %s\n", f.output)
	return nil
}

// reportCampaign replays the findings in dirs[0] and writes a report on them, including the campaign's history if
// the directory has a journal. A second directory is an earlier campaign to compare with.
func (f *reportFlags) reportCampaign(cmd *cobra.Command, dirs []string) error {
	replayer := replayFlags{color: "auto", ci: ciFlags{Files: reportfile.Files{HTML: f.output}}}
	var err error
	if replayer.ci.History, err = fuzz.ReadHistory(dirs[0]); err != nil {
		return cli.Usage("%w", err)
	}
	if len(dirs) > 1 {
		if replayer.ci.Earlier, err = fuzz.ReadHistory(dirs[1]); err != nil {
			return cli.Usage("%w", err)
		}
		if replayer.ci.History == nil || replayer.ci.Earlier == nil {
			return cli.Usage("gyre report %s %s: one of them has no campaign (gyre fuzz --corpus leaves its journal there)",
				dirs[0], dirs[1])
		}
	}
	return replayer.run(cmd, dirs[:1])
}

// report replays the corpus file in the release that it records, and writes the HTML report of that run.
func (s savedFailure) report(_ *cobra.Command, f *reportFlags) error {
	path := string(s)
	entry, err := corpus.Read(path)
	if err != nil {
		return cli.Usage("%w", err)
	}
	replayed, err := entry.Replay(play.Options{})
	if err != nil {
		return cli.Usage("%s: %w", path, err)
	}
	runs := []runreport.Run{{Outcome: replayed.Explain().Outcome}}
	return runpage.Save(f.output, runpage.Build(runs, "gyre replay "+cli.Quote(path)))
}
