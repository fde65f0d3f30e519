package main

import (
	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/openziti"
	"gyre/internal/ziti/corpus"
	"gyre/internal/ziti/replay"
)

type replayFlags struct {
	json      bool
	update    bool
	verbose   bool
	noExplain bool
	color     string
	known     []string
	accept    string
	ci        ciFlags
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
that have none. A file ending in .risen is a rate above the baseline. It is new until its scenarios are within the
baseline of --known again.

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
			model := openziti.Replay{
				JSON: f.json, Update: f.update, Verbose: f.verbose, Color: f.color, Known: f.known, Accept: f.accept,
				CI: f.ci.reports(),
			}
			return model.Run(cmd, args)
		},
	}
	flags := cmd.Flags()
	flags.BoolVar(&f.json, "json", false, "print one JSON object per file and line, schema "+replay.Schema)
	flags.BoolVar(&f.update, "update", false, "accept a changed run hash or trace, and stronger evidence")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "a line for every file, however many there are")
	flags.BoolVar(&f.noExplain, "no-explain", false, noExplainUsage)
	flags.StringSliceVar(&f.known, "known", nil, "treat the files as findings, new unless one of these corpora has them")
	flags.StringVar(&f.accept, "accept", "", "mark the findings as known, with this `REASON`")
	command.RegisterColor(cmd, &f.color)
	f.ci.register(cmd)
	return cmd
}
