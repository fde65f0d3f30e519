package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/corpus"
	"gyre/internal/ziti/replay"
)

type replayFlags struct {
	json    bool
	update  bool
	verbose bool
	color   string
	known   []string
	accept  string
	ci      ciFlags
}

// replayCommand returns the command gyre replay, which checks that corpus files still reproduce their failures.
func replayCommand() *cobra.Command {
	var f replayFlags
	cmd := &cobra.Command{
		Use:   "replay [PATH...]",
		Short: "Replay corpus files and compare with the recorded results",
		Long: `Replay runs corpus files again, by default all in ` + corpus.Dir + `/, and compares each result with the
recorded one. The path - is standard input. Each scenario must still violate its property. Replay also reports a changed
trace or changed evidence, and shows the first trace line that differs. --update accepts such changes, but never weaker
evidence or a property that now holds.

Replay ends with the list of findings. A file that reproduces is known. One that holds now is fixed if neighbouring
seeds hold as well, and stale if that cannot be decided. Both change the exit code, until the file is deleted. What
else its scenario violates now is a finding of its own.

With --known, a finding is new unless those corpora have its cause, it belongs to a documented bug (see gyre fuzz
--help), or it is accepted. Use this to combine findings from several machines. --accept writes a reason into the files
that have none.

If the scenario language has changed and a directive is no longer valid, replay names it and runs the directives that
come before it.

Findings of real programs are replayed too, as files or in directories. Each is listed as still failing, known, fixed or
stale, or with --known as new or known. The exit code is 1 if one is new or still failing.

Exit codes: 0 all as recorded; 1 something is not; 2 bad usage, or an unreadable file; 3 inconclusive (a limit was
reached); 4 internal error; 130 interrupted.`,
		Example: `  gyre replay
  gyre replay FINDING.trace
  gyre replay --json | jq -r 'select(.status != "as recorded") | .file'
  gyre replay --update
  gyre replay --junit junit.xml --summary summary.md
  gyre replay --known corpus found --sarif gyre.sarif`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			files, err := findProgramFindings(args)
			if err != nil {
				return err
			}
			if len(files) > 0 {
				return f.replayPrograms(cmd, files)
			}
			return f.run(cmd, args)
		},
	}
	flags := cmd.Flags()
	flags.BoolVar(&f.json, "json", false, "print one JSON object per file and line, schema "+replay.Schema)
	flags.BoolVar(&f.update, "update", false, "accept a changed digest or trace, and stronger evidence")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "a line for every file, however many there are")
	flags.StringSliceVar(&f.known, "known", nil, "treat the files as findings, new unless one of these corpora has them")
	flags.StringVar(&f.accept, "accept", "", "mark the findings as known, with this `REASON`")
	flags.StringVar(&f.color, "color", "auto", "auto, always or never")
	f.ci.register(cmd)
	registerCompletion(cmd, "color", cobra.FixedCompletions(cli.Colors, cobra.ShellCompDirectiveNoFileComp))
	return cmd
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
		return nil, cli.Usage("corpus %s: no file in it ends in %s", strings.Join(args, ", "), corpus.Extension)
	}
	return files, nil
}

// run replays the corpus files in parallel, prints the results in order, and writes the report files.
func (f *replayFlags) run(cmd *cobra.Command, args []string) error {
	files, err := findCorpus(args)
	if err != nil {
		return err
	}
	options, err := f.options(cmd, files)
	if err != nil {
		return err
	}
	color, err := cli.Colorful(f.color)
	if err != nil {
		return err
	}
	if err := f.ci.Check(); err != nil {
		return err
	}

	const logWithoutTerminal = false
	out, start, live := cmd.OutOrStdout(), time.Now(), cli.NewLive(cmd.ErrOrStderr(), logWithoutTerminal)
	options.Progress = func(done, total int) {
		live.Show(func() string {
			return fmt.Sprintf("%s  %d of %s", cli.Bar(float64(done)/float64(total)), done, cli.Plural(total, "run"))
		})
	}
	summary, err := replay.All(cmd.Context(), files, options)
	live.Clear()
	if err != nil {
		return err
	}
	if f.json {
		for _, result := range summary.Files {
			if err := result.JSON(out); err != nil {
				return err
			}
		}
	} else {
		summary.Print(out, color, f.verbose || len(files) <= replay.TableMax)
	}
	report := replayReport(start, len(files))
	if f.ci.Asked() {
		summary.AddTo(report)
	}
	return f.ci.Finish(report, summary.Verdict.Exit())
}

// options checks the flags that concern the given files.
func (f *replayFlags) options(cmd *cobra.Command, files []string) (o replay.Options, err error) {
	for _, flag := range []string{"update", "accept"} {
		if cmd.Flags().Changed(flag) && slices.Contains(files, standardInput) {
			return o, cli.Usage("--%s: standard input cannot be rewritten (give the path of a file)", flag)
		}
	}
	if err := finding.CheckReason(f.accept); err != nil && cmd.Flags().Changed("accept") {
		return o, cli.Usage("--accept: %w", err)
	}
	return replay.Options{Update: f.update, Known: f.known, Accept: f.accept}, nil
}
