package openziti

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/report/reportfile"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/internal/ziti/report/runpage"
	"gyre/internal/ziti/report/runreport"
	"gyre/scenarios/play"
)

// Report runs the scenario in the chosen releases of the model and writes one HTML report about all those runs.
func (s *Scenario) Report(cmd *cobra.Command, f *Overrides, output string) error {
	f.algorithm = cmp.Or(f.algorithm, s.release)
	options, err := f.runOptions(cmd)
	if err != nil {
		return err
	}
	if err := reportfile.Writable([][2]string{{"--output", output}}); err != nil {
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
	if err := reportfile.SavePage(output, runpage.Build(outcomes, reproduce)); err != nil {
		return err
	}
	fmt.Fprintf(cmd.OutOrStdout(), "written to %s\n", output)
	return nil
}

// ReportCampaign replays the findings in dirs[0] and writes a report on them, including the campaign's history if
// the directory has a journal. A second directory is an earlier campaign to compare with.
func ReportCampaign(cmd *cobra.Command, dirs []string, files command.Reports) error {
	replayer := Replay{OutputFlags: command.OutputFlags{Color: "auto"}, CI: files}
	var err error
	if files.History, err = fuzz.ReadHistory(dirs[0]); err != nil {
		return cli.Usage("%w", err)
	}
	if len(dirs) > 1 {
		if files.Earlier, err = fuzz.ReadHistory(dirs[1]); err != nil {
			return cli.Usage("%w", err)
		}
		if files.History == nil || files.Earlier == nil {
			return cli.Usage("gyre report %s %s: one of them has no campaign (gyre fuzz --corpus leaves its journal there)",
				dirs[0], dirs[1])
		}
	}
	return replayer.Run(cmd, dirs[:1])
}

// ReportSaved replays the corpus file in the release that it records, and writes the HTML report of that run.
func ReportSaved(path, output string) error {
	entry, err := corpus.Read(path)
	if err != nil {
		return cli.Usage("%w", err)
	}
	replayed, err := entry.Replay(play.Options{})
	if err != nil {
		return cli.Usage("%s: %w", path, err)
	}
	runs := []runreport.Run{{Outcome: replayed.Explain().Outcome}}
	return reportfile.SavePage(output, runpage.Build(runs, "gyre replay "+cli.Quote(path)))
}
