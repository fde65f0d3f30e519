package main

import (
	"cmp"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
)

type fuzzFlags struct {
	command.SearchFlags
	build     string
	noExplain bool
	ci        ciFlags
	model     modelFlags
}

// fuzzCommand returns the command gyre fuzz, which searches for faults that make the subject fail.
func fuzzCommand() *cobra.Command {
	var f fuzzFlags
	cmd := &cobra.Command{
		Use:   "fuzz [SCENARIO | FILE | PACKAGE...]",
		Short: "Search for faults or schedules that fail, and shrink the failure",
		Long: `Fuzz injects generated faults into a scenario of real programs (see gyre build --help). It first replays the
scenario's saved findings. Then it shrinks each failure with a new cause to a minimal case, and saves it beside the
scenario, or in --corpus if that is given. A finding that is new or still failing fails the run, unless it was accepted
with --accept or is in a --known directory. Without --for and --seeds, the search ends 10s after the first failure.
Runs without a verdict give exit code 3, unless --accept has waived their kind.

With --base, a new finding does not fail the run if the merge base of HEAD and REF has it too, about as often. Gyre
checks that in a temporary copy of the base, in which it runs the shell command --build to build the programs.

With packages, fuzz is gyre test. In a package whose tests import simtest, it runs go test instead, and divides --for
among those tests. A saved failure of a test stands for that test. Arguments after -- go to the test binaries.

Without an argument, fuzz runs a campaign on the model of OpenZiti, and with a scenario of the model it varies that one.
It generates scenarios from seeds, and groups the
violations by cause. Each cause is a finding. In the newest release, a violation belongs to the bug whose fix removes
it, such as S11, and is known if the release is documented to have that bug. Other violations have the same cause if
they agree in algorithm, property, evidence and causal class. The findings depend only on the seeds and flags, not on
the number of workers. One run in twenty is executed twice to check determinism.

New findings are saved immediately to the directory --corpus, and then shrunk. Those of the newest release and the
reference, which run by default, are regression tests: later campaigns replay the ones in --corpus and --known, and fail
until the bug is fixed or accepted. Those of other releases are recordings, which make their findings known. --accept
writes its reason into the files in --corpus whose findings occurred. If a --known directory has a baseline (see gyre
corpus baseline --help), the campaign first checks its fixed scenarios. Whatever occurs clearly more often than the
baseline says is new, even if it belongs to a documented bug. -v lists every finding, and the statistics of the search.
Ctrl-C ends a campaign once the current runs finish, and a second Ctrl-C ends it immediately. --resume continues the
campaign in --corpus with its original flags. --base builds Gyre as it is at the merge base, so for the model it needs a
checkout of Gyre.

Exit codes: 0 nothing new, 1 new findings, 2 bad usage or input, 3 inconclusive (runs had no verdict, a program used
something that is not simulated, or saved findings have lost their scenario), 4 internal error, 5 nondeterminism,
130 interrupted.`,
		Example: `  gyre fuzz SCENARIO --for 10m
  gyre fuzz SCENARIO --base origin/main --build 'gyre build -o kv .'
  gyre fuzz ./... --for 10m --failfast
  gyre fuzz --algorithm all --for 10m
  gyre fuzz --seeds 1..1000 --algorithm ziti-2.1.0 --strategy coverage
  gyre fuzz --for 6h --shard 2/8 --corpus shard-2
  gyre fuzz --seed $(git rev-parse HEAD) --for 10m --stop-at-first
  gyre fuzz --scenario leader-crash --seeds 1..200
  gyre fuzz --algorithm ziti-2.1.0 --bug B24
  gyre fuzz --known corpus --corpus found --junit junit.xml
  gyre fuzz --resume --corpus found`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if names, _ := command.Operands(cmd); len(names) > 0 {
				return runOrFuzz(cmd, names, &f.ci, func(s searcher) error { return s.fuzz(cmd, &f) })
			}
			if cmd.Flags().Changed("build") {
				return cli.Usage("--build is for real programs: name their scenario, as in gyre fuzz SCENARIO")
			}
			if err := cmp.Or(checkFlags(cmd, "it", modelSubject), checkModelIsIntended(cmd)); err != nil {
				return err
			}
			return f.fuzzOpenZiti(cmd)
		},
	}
	f.registerFlags(cmd)
	return cmd
}

// registerFlags adds the flags of gyre fuzz to cmd.
func (f *fuzzFlags) registerFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.Corpus, "corpus", defaultCorpus, "directory of known findings, to which new ones are saved; "+
		"the default is only for the model")
	flags.String("run", "", runUsage)
	registerGoTestFlags(cmd)
	flags.BoolVar(&f.noExplain, "no-explain", false, noExplainUsage)
	flags.StringVar(&f.build, "build", "", buildUsage)
	f.Register(cmd)
	f.ci.register(cmd)
	f.model.register(cmd)
}
