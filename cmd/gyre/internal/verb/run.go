package verb

import (
	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/gotests"
	"gyre/cmd/gyre/internal/openziti"
	"gyre/cmd/gyre/internal/programs"
	"gyre/cmd/gyre/internal/subject"
)

// LeaderSpin is the default scenario of gyre run.
const LeaderSpin = "leader-spin"

// RunCommand returns the command gyre run, which runs one scenario and checks its properties.
func RunCommand() *cobra.Command {
	var f subject.RunFlags
	cmd := &cobra.Command{
		Use:   "run [SCENARIO | FILE | PACKAGE...]",
		Short: "Run a scenario, a saved failure or tests",
		Long: `Run prints a verdict, without a search. A saved failure of a test or of real programs fails the run if
it occurs, even if it is accepted. For scenarios of your own programs, see gyre build --help.

The tests of packages replay their saved failures, and run with one seed, by default 1; gyre fuzz and gyre test try
many. With --seed, a saved failure of a test stands for that test. Arguments after -- go to the test binaries.

A scenario of OpenZiti, by default ` + LeaderSpin + `, runs in the model of every release. If it has expectations for
only one release, it runs in that one. SCENARIO is a built-in name (see gyre list scenarios), a file, a failure that
gyre fuzz has saved, or - for standard input.

If neither the scenario nor a flag names a seed, it runs with ten, or fewer if it is large, and Gyre prints how often
each version fails. docs/openziti/writing-scenarios.md says how the seeds and the expectations decide the exit code.

` + command.ExitText,
		Example: `  gyre run                       # a bug of OpenZiti, in every version
  gyre run leader-spin -a 1.0.0  # why it happens in one version
  gyre run FILE --seeds 1..100   # how often each version fails
  gyre run FILE -v               # a saved failure, with its trace
  gyre run ./... --seed 7        # your tests, under one schedule
  gyre run SCENARIO --update     # save the model's results as expected`,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: openziti.CompleteScenario,
		RunE: func(cmd *cobra.Command, _ []string) error {
			names, _ := command.Operands(cmd)
			if len(names) == 0 {
				names = []string{LeaderSpin}
			}
			if err := f.CI.Check(); err != nil {
				return err
			}
			return runOrFuzz(cmd, names, &f.CI, func(s subject.Searcher) error { return s.Run(cmd, &f) })
		},
	}
	flags := cmd.Flags()
	flags.BoolVar(&f.Twice, "twice", false, "run everything twice to check determinism")
	flags.BoolVar(&f.NoExplain, "no-explain", false, programs.NoExplainUsage)
	flags.StringVar(&f.History, "history", "", "write the clients' operations to this file, as JSON")
	flags.IntVar(&f.DiskStates, "disk-states", 0, "run again for up to this many "+
		"states in which a power loss can leave the disk")
	flags.String("run", "", gotests.RunUsage)
	f.OutputFlags.Register(cmd, "show more: the trace of a test or of programs, every property of the model")
	f.Stop.Register(cmd)
	f.CI.Register(cmd)
	gotests.RegisterGoTestFlags(cmd)
	subject.Own[openziti.VerbFlags](&f.Own).Register(cmd)
	return cmd
}
