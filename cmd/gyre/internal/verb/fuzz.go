package verb

import (
	"cmp"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/gotests"
	"gyre/cmd/gyre/internal/openziti"
	"gyre/cmd/gyre/internal/programs"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/cli"
)

// FuzzCommand returns the command gyre fuzz, which searches for faults that make the subject fail.
func FuzzCommand() *cobra.Command {
	var f subject.FuzzFlags
	cmd := &cobra.Command{
		Use:   "fuzz [SCENARIO | FILE | PACKAGE...]",
		Short: "Search for faults or schedules that fail, and shrink the failure",
		Long: `Fuzz runs many seeds. Failures with the same cause are one finding, which it shrinks to a minimal case and
saves. A finding fails the search until it is fixed, accepted with --accept, or in a --known directory. With --base, a
new finding does not fail it if the merge base of HEAD and REF has it too, about as often.

With a scenario of real programs (see gyre build --help), fuzz replays its saved findings, and then injects generated
faults. It saves beside the scenario, or in --corpus. Without --for and --seeds, the search ends 10s after the first
failure. Runs without a verdict give exit code 3, unless --accept has excused their kind. For --base, the shell command
--build builds the programs in a temporary copy of the base.

With packages, fuzz is gyre test. In a package whose tests import simtest, it runs go test instead, and divides --for
among those tests. A saved failure of a test stands for that test. Arguments after -- go to the test binaries.

Without an argument, fuzz generates scenarios for the model of OpenZiti, and with a scenario of the model it varies that
one. docs/openziti/verdicts.md says which findings are known. New ones are saved in --corpus, and do not depend on the
number of workers. Ctrl-C ends the search once the current runs finish, and a second Ctrl-C immediately.
--base needs a checkout of Gyre.

Exit codes: 0 nothing new, 1 new findings, 2 bad usage or input, 3 inconclusive (runs had no verdict, a program used
something that is not simulated, or saved findings have lost their scenario), 4 internal error, 5 nondeterminism,
130 interrupted.`,
		Example: `  gyre fuzz SCENARIO --for 10m       # inject faults into your programs
  gyre fuzz ./... --for 10m          # search the schedules of your tests
  gyre fuzz --seeds 1..200           # search the model of OpenZiti
  gyre fuzz --for 6h --shard 2/8     # as the second of eight machines
  gyre fuzz --resume --corpus found  # continue after an interruption`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if names, _ := command.Operands(cmd); len(names) > 0 {
				return runOrFuzz(cmd, names, &f.CI, func(s subject.Searcher) error { return s.Fuzz(cmd, &f) })
			}
			if cmd.Flags().Changed("build") {
				return cli.Usage("--build is for real programs: name their scenario, as in gyre fuzz SCENARIO")
			}
			if err := cmp.Or(CheckFlags(cmd, "it", openziti.Subject), checkModelIsIntended(cmd)); err != nil {
				return err
			}
			return openziti.FuzzGenerated(cmd, &f)
		},
	}
	registerFuzzFlags(cmd, &f)
	return cmd
}

// registerFuzzFlags adds the flags of gyre fuzz to cmd.
func registerFuzzFlags(cmd *cobra.Command, f *subject.FuzzFlags) {
	flags := cmd.Flags()
	flags.StringVar(&f.Corpus, "corpus", openziti.DefaultCorpus, "directory of known findings, to which new ones are "+
		"saved; the default is only for the model")
	flags.String("run", "", gotests.RunUsage)
	flags.Bool("simtest", false, "search only the packages that use simtest, if there are any")
	gotests.RegisterGoTestFlags(cmd)
	flags.BoolVar(&f.NoExplain, "no-explain", false, programs.NoExplainUsage)
	flags.StringVar(&f.Build, "build", "", programs.BuildUsage)
	f.Register(cmd)
	f.CI.Register(cmd)
	subject.Own[openziti.VerbFlags](&f.Own).Register(cmd)
}
