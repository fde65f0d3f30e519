package openziti

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/guilty"
	"gyre/internal/ziti/campaign/replay"
	"gyre/internal/ziti/report/replayreport"
)

// Replay is gyre replay for corpus files of the model. Each field has the value of the flag of its name.
type Replay struct {
	command.OutputFlags
	Update bool
	Stop   campaign.StopRule
	Known  []string
	Accept string
	CI     command.Reports
}

// findCorpus returns the paths of the corpus files that args names, by default those in the corpus directory.
// Finding none is an error, so that a check of nothing cannot pass.
func findCorpus(args []string) ([]string, error) {
	if len(args) == 0 {
		args = []string{corpus.Dir}
	}
	files, err := corpus.Find(args)
	if err != nil {
		return nil, cli.Usage("%w", err)
	}
	if len(files) == 0 {
		return nil, cli.Usage("corpus %s: there is no corpus file in it", strings.Join(args, ", "))
	}
	return files, nil
}

// Run replays the corpus files in parallel, prints the results in order, and writes the report files.
func (f *Replay) Run(cmd *cobra.Command, args []string) error {
	files, options, err := f.prepare(cmd, args)
	if err != nil {
		return err
	}
	color, err := cli.Colorful(f.Color)
	if err != nil {
		return err
	}
	if err := f.CI.Check(); err != nil {
		return err
	}

	const logWithoutTerminal = false
	out, start, live := cmd.OutOrStdout(), time.Now(), cli.NewLive(cmd.ErrOrStderr(), logWithoutTerminal)
	options.Progress = func(done, total int) {
		live.Show(func() string {
			return fmt.Sprintf("%s  %d of %s", cli.Bar(float64(done)/float64(total)), done, cli.Plural(total, "run"))
		})
	}
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "finishing the current runs", "there is no verdict")
	defer stop()
	summary, err := replay.All(ctx, files, options)
	if err == nil && ctx.Err() == nil {
		earlier := readBlames(f.Known)
		guilty.Find(ctx, earlier.restore(summary.Failures()), guilty.Options{
			LastGreen: earlier.LastGreen, Progress: func(text string) { live.Show(func() string { return text }) },
			Found: printEdit(cmd, live),
		})
		summary.SetBlames()
	}
	live.Clear()
	if err != nil {
		return err
	}
	if f.JSON {
		results := summary.Files
		for _, r := range summary.Regressions {
			results = append(results, summary.RegressionFile(r))
		}
		for _, result := range results {
			if err := result.JSON(out); err != nil {
				return err
			}
		}
	} else {
		summary.Print(out, color, f.Verbose)
	}
	report := command.ReplayReport(start, len(files))
	if f.CI.Asked() {
		replayreport.AddTo(report, summary)
	}
	exitErr := summary.Verdict.Exit()
	if ctx.Err() != nil {
		exitErr = interruptedExit(exitErr)
	}
	return f.CI.Finish(report, exitErr)
}

// prepare returns the corpus files that args names, and the options, which have the files of regressions among args.
func (f *Replay) prepare(cmd *cobra.Command, args []string) (files []string, o replay.Options, err error) {
	regressions := baseline.FindRegressions(args)
	if len(regressions) == 0 {
		files, err = findCorpus(args)
	} else if files, err = corpus.Find(args); err != nil {
		err = cli.Usage("%w", err)
	}
	files = slices.DeleteFunc(files, func(path string) bool { return slices.Contains(regressions, path) })
	if err == nil {
		o, err = f.options(cmd, files)
	}
	if err == nil {
		o.Regressions = regressions
		if o.Baseline, err = readBaseline("", f.Known); len(regressions) == 0 {
			err = nil // Regression tests then keep their own limits.
		}
	}
	return files, o, err
}

// options checks the flags that concern the given files.
func (f *Replay) options(cmd *cobra.Command, files []string) (o replay.Options, err error) {
	for _, flag := range []string{"update", "accept"} {
		if cmd.Flags().Changed(flag) && slices.Contains(files, standardInput) {
			return o, cli.Usage("--%s: standard input cannot be rewritten (give the path of a file)", flag)
		}
	}
	if err := finding.CheckReason(f.Accept); err != nil && cmd.Flags().Changed("accept") {
		return o, cli.Usage("--accept: %w", err)
	}
	return replay.Options{Update: f.Update, Known: f.Known, Accept: f.Accept, Stop: f.Stop}, nil
}
