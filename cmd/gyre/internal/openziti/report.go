package openziti

import (
	"fmt"
	"io"
	"os"
	"regexp"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/report/reportfile"
	"gyre/internal/safefile"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/report/bugreport"
	"gyre/internal/ziti/report/runpage"
	"gyre/internal/ziti/report/runreport"
	"gyre/internal/ziti/study/catalogue"
	"gyre/scenarios/play"
)

// Report writes a page that opens on the run which gyre run explains. It also has the other releases that the user has
// chosen.
func (s *Scenario) Report(cmd *cobra.Command, f *Overrides, output string) error {
	r, err := s.evaluate(cmd, f)
	if err != nil {
		return err
	}
	var chosen []runreport.Run
	if cmd.Flags().Changed("algorithm") {
		chosen = r.RunsToCompare()
	}
	if err := reportfile.SavePage(output, runpage.Build(r.Example(), chosen...)); err != nil {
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
	run := runreport.Run{Outcome: judge.Confirmed(replayed.Outcome)}
	run.Require(entry.Property)
	example := runreport.Example{Run: run, Name: entry.Label(), Property: entry.Property,
		Command: new(Overrides).reproduceCommand("run", path, nil, run.Algorithm)}
	page := runpage.Build(example)
	page.Command = "gyre replay " + cli.Quote(path)
	return reportfile.SavePage(output, page)
}

var bugName = regexp.MustCompile(`^[BbSs]\d+$`)

// IsBugName reports whether an argument names an open bug or looks like S33 or B24, and is not the name of a file.
func IsBugName(name string) bool {
	if _, err := os.Stat(name); err == nil {
		return false
	}
	_, err := catalogue.FindOpenBug(name)
	return err == nil || bugName.MatchString(name)
}

// ReportBug prints the report on an open bug of OpenZiti, or writes it to the file that --output names.
func ReportBug(cmd *cobra.Command, name, output string) error {
	if err := command.AllowOnlyFlags(cmd, "does not apply to a bug report", []string{"output"}); err != nil {
		return err
	}
	bug, err := catalogue.FindOpenBug(name)
	if err != nil {
		return cli.Usage("%w", err)
	}
	live := cli.NewLive(cmd.ErrOrStderr(), false)
	live.Show(func() string { return "trying the fix with other seeds, orders and scenarios" })
	text, err := bugreport.Markdown(cmd.Context(), bug, bugreport.DefaultBudget)
	live.Clear()
	if err != nil {
		return err
	}
	if !cmd.Flags().Changed("output") {
		_, err := io.WriteString(cmd.OutOrStdout(), text)
		return err
	}
	if err := safefile.Replace(output, text); err != nil {
		return err
	}
	fmt.Fprintf(cmd.OutOrStdout(), "written to %s\n", output)
	return nil
}
