package verb

import (
	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/gotests"
	"gyre/cmd/gyre/internal/openziti"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/cli"
)

// ShrinkCommand returns the command gyre shrink, which reduces a failing scenario to a minimal case.
func ShrinkCommand() *cobra.Command {
	var f subject.ShrinkFlags
	cmd := &cobra.Command{
		Use:   "shrink SCENARIO | FILE",
		Short: "Shrink a failure to a minimal case",
		Long: `Shrink removes faults, nodes, services and settings from a failing scenario, and makes its times earlier
and rounder. It keeps a change only if the scenario still violates the same property, with a proof as strong and the
same kind of cause, and still belongs to the same bug. Comments are kept. FILE is a built-in scenario, a scenario file
(also of real programs), a saved failure, or - for standard input.

The smallest scenario so far is saved after every step, beside FILE or to the path of -o. So Ctrl-C loses nothing, and
the same command resumes from there. A path that ends in .trace is written for gyre replay, any other as a scenario.

A file that gyre test or package simtest has saved is shrunk again, for example after the code has changed. The result
replaces it, unless -o names another file.

Exit codes: 0 shrunk, or already minimal; 2 bad usage or input, or nothing is violated; 3 the file of a test no longer
fails; 130 interrupted.`,
		Example: `  gyre shrink FILE                        # a saved failure, after an edit
  gyre shrink SCENARIO -a ziti-1.0.0      # a scenario, in that release
  gyre shrink SCENARIO -o corpus/a.trace  # and save it for gyre replay`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("budget") && f.Budget < 1 {
				return cli.Usage("--budget %d: write a number from 1", f.Budget)
			}
			t, err := openOperand(cmd)
			if err != nil {
				return err
			}
			return t.Shrink(cmd, &f)
		},
		ValidArgsFunction: openziti.CompleteScenario,
	}
	flags := cmd.Flags()
	flags.StringVarP(&f.Out, "output", "o", "",
		"where to save (default: in place for a finding, or else as in NAME.shrunk.txt)")
	flags.IntVar(&f.Budget, "budget", 0, "maximum number of runs (default: 2000, or the limit of the test)")
	subject.Own[openziti.VerbFlags](&f.Own).Register(cmd)
	gotests.RegisterGoTestFlags(cmd)
	return cmd
}
