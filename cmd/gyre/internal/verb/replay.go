package verb

import (
	"strings"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/gotests"
	"gyre/cmd/gyre/internal/openziti"
	"gyre/cmd/gyre/internal/programs"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/cli"
	"gyre/internal/finding"
)

// ReplayCommand returns the command gyre replay, which checks what has become of saved failures.
func ReplayCommand() *cobra.Command {
	var f subject.ReplayFlags
	cmd := &cobra.Command{
		Use:   "replay [PATH...]",
		Short: "Replay saved failures, and list which still occur",
		Long: `Replay runs saved failures again, without a search. A path is a file, a directory with files of any
kind, or a pattern such as ./..., which leaves out other modules. The default is ` +
			openziti.DefaultCorpus + `/ if that exists,
and otherwise the pattern. Arguments after -- go to the test binaries.

Failures with the same cause are one finding. Each finding of a test or of real programs is listed as still failing,
known (accepted with a reason), fixed, or stale (its file no longer fits the code). The exit code is 1 if one is still
failing, or new. With --known, a finding of real programs is new unless those directories have it.

A file of the model of OpenZiti is a regression test or a recording; - is standard input. corpus/README.md says when
each of them passes.

A recording shows a known bug, and passes if its seed or a nearby one shows its violation. Otherwise it has no verdict,
and replay shows the first trace line that differs. --update saves the present run, also one with another cause or
stronger evidence, but never weaker evidence or a property that now holds.

With --known, a finding is new unless those corpora have its cause, it is known in a search (see
docs/openziti/verdicts.md), or it is accepted. Use this to combine findings from several machines. --accept writes a
reason into the files that have none. A file ending in .risen is a rate above the baseline that an earlier release has
saved. It is new until its scenarios are within the baseline of --known again.

If the scenario language has changed and a line is no longer valid, replay names it and runs the lines before it.

Exit codes: 0 every failure is excused or as recorded; 1 one is not; 2 bad usage, or an unreadable file;
3 inconclusive (a limit was reached, or a recording is not reproduced); 4 internal error; 130 interrupted.`,
		Example: `  gyre replay                       # all saved failures in corpus/
  gyre replay ./...                 # those of your tests and programs
  gyre replay FILE -v               # one of them, with more detail
  gyre replay --junit junit.xml     # with a report for CI
  gyre replay FILE --accept REASON  # mark a bug that stays as known`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return replaySaved(cmd, &f) },
	}
	flags := cmd.Flags()
	f.OutputFlags.Register(cmd, "explain known findings too, and print a line for every file of the model")
	f.Stop.Register(cmd)
	gotests.RegisterGoTestFlags(cmd)
	flags.BoolVar(&f.Update, "update", false, "accept a changed run hash or trace, and stronger evidence")
	flags.BoolVar(&f.NoExplain, "no-explain", false, programs.NoExplainUsage)
	flags.StringSliceVar(&f.Known, "known", nil, "treat the files as findings, new unless one of these corpora has them")
	flags.StringVar(&f.Accept, "accept", "", "mark the findings as known, with this `REASON`")
	f.CI.Register(cmd)
	return cmd
}

// replaySaved finds the saved files that the arguments stand for, and has their subjects replay them.
func replaySaved(cmd *cobra.Command, f *subject.ReplayFlags) error {
	paths, _ := command.Operands(cmd)
	switch {
	case len(paths) > 0:
	case subject.IsDirectory(openziti.DefaultCorpus):
		paths = []string{openziti.DefaultCorpus}
	default:
		paths = []string{"./..."}
	}
	if err := finding.CheckReason(f.Accept); err != nil && cmd.Flags().Changed("accept") {
		return cli.Usage("--accept: %w", err)
	}
	if err := checkNotMistaken(cmd, paths[0]); err != nil && len(paths) == 1 { // Other files must still be replayed.
		return err
	}
	all, err := savedBatches(paths)
	if err != nil {
		return err
	}
	if len(all) == 0 { // A check of nothing must not pass.
		return nothingSaved(paths...)
	}
	if err := CheckFlags(cmd, strings.Join(paths, " "), all.subjects()...); err != nil {
		return err
	}
	if len(all) == 1 {
		return all[0].Subject.Replay(cmd, f, all[0])
	}
	return all.runApart(cmd, "replay", &f.CI)
}
