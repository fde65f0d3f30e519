// Package root assembles the commands of gyre into one tree, and runs a command line.
package root

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime/debug"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/gotests"
	"gyre/cmd/gyre/internal/openziti"
	"gyre/cmd/gyre/internal/programs"
	"gyre/cmd/gyre/internal/verb"
	"gyre/internal/cli"
	"gyre/internal/install"
	"gyre/internal/redact"
)

// Main runs the command line of the process, and exits.
func Main() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400) // Trade memory for speed: heaps are small, and the raft library allocates much.
	}
	signal.Ignore(syscall.SIGPIPE) // a closed pipe shows as an error of the write
	cli.Terminate = command.Terminate
	cli.HandleSignals()
	stdout := &command.CheckedStdout{File: os.Stdout}
	os.Exit(stdout.ExitCode(Run(os.Args[1:], stdout, os.Stderr)))
}

// Run runs one command line, prints its error, if any, and returns the exit code. All that it prints is made safe.
func Run(args []string, out, errs io.Writer) int {
	stdout, stderr := &cli.Output{To: out}, &cli.Output{To: errs}
	defer stdout.Flush()
	defer stderr.Flush()
	cmd := Command(stdout)
	cmd.SetErr(stderr)
	ctx, withOmissions := cli.WatchOmissions(command.WithArguments(context.Background(), args))
	args, err := translateFlags(cmd, args)
	if err == nil {
		cmd.SetArgs(args)
		cmd.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
			return cmp.Or(offerOtherVerb(c, args, err), explainFlagError(c, err))
		})
		err = cmd.ExecuteContext(ctx)
	}
	outcome, err := cli.OutcomeOf(err)
	if err != nil {
		for line := range strings.Lines(install.Explain(err).Error()) {
			prefix := "gyre: "
			if isExample := strings.HasPrefix(line, "    "); isExample { // It can be pasted.
				prefix = "    "
			}
			fmt.Fprintln(stderr, prefix+redact.Text(strings.TrimSpace(line)))
		}
	}
	return command.ExitCode(withOmissions(outcome))
}

// groupCommands puts the commands under headings in the root help. Commands without a group are listed last.
func groupCommands(root *cobra.Command) {
	for _, group := range []struct{ title, commands string }{
		{"Your Go code:", "test build init history"},
		{"Tests, programs, operators, simtest and the model of OpenZiti:", strings.Join(verb.Names, " ")},
		{"OpenZiti:", "check calibrate compare matrix sweep corpus verify"},
	} {
		root.AddGroup(&cobra.Group{ID: group.title, Title: group.title})
		for name := range strings.FieldsSeq(group.commands) {
			if c, _, err := root.Find([]string{name}); err == nil {
				c.GroupID = group.title
			}
		}
	}
}

// Command builds the tree of commands, with help wrapped to the width of the terminal. It replaces cobra's
// handling of unknown commands, flags and help topics, so that all of them are usage errors with a suggestion.
func Command(stdout io.Writer) *cobra.Command {
	root := &cobra.Command{
		Use:   "gyre",
		Short: "Deterministic simulation testing for Go",
		Long: `Gyre runs Go tests, Go programs, Kubernetes operators and a model of OpenZiti in virtual time. It controls
the order in which goroutines run, and injects faults such as crashes and network partitions. All its random choices
come from one number, the seed, so every failure can be reproduced. A scenario is a text file that says which hosts
there are, what happens to them, and what is expected.

` + command.ExitText,
		Example: `  gyre run                     # see the spin of OpenZiti, in every version
  gyre run FILE --seeds 1..50  # run a scenario of your own with many seeds
  gyre fuzz --for 1h --seed 1  # search, and save failures; vary the seed
  gyre replay                  # run the saved failures again
  gyre compare                 # say what your fix cures, breaks and costs
  gyre test ./...              # find a schedule that fails your own Go tests`,
		Version:       cli.Version(),
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          cobra.ArbitraryArgs,
		RunE:          command.RunGroup,

		PersistentPreRunE:     checkOutputs,
		DisableFlagsInUseLine: true,
	}
	test := gotests.Command()
	test.Args = verb.RefuseFiles
	root.AddCommand(test, gotests.ToolexecCommand(), versionCommand())
	root.AddCommand(programs.BuildCommand(), programs.InitCommand(), programs.HistoryCommand())
	root.AddCommand(verb.RunCommand(), verb.FuzzCommand(), verb.ReplayCommand(), verb.ShrinkCommand())
	root.AddCommand(verb.TraceCommand(), verb.DebugCommand(), verb.ReportCommand())
	root.AddCommand(openziti.Commands()...)
	if corpus, _, err := root.Find([]string{"corpus"}); err == nil {
		corpus.AddCommand(verb.MergeCommand())
	}
	programs.ReferHistories(root)
	groupCommands(root)
	verb.LayOutHelp(root, cli.Width(cli.PageWidth))
	root.SetOut(stdout) // Set this first, because the completion command captures the writer.
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, c := range root.Commands() {
		switch c.Name() {
		case "help":
			c.Run, c.RunE = nil, runHelp
		case "completion":
			c.Args, c.RunE = cobra.ArbitraryArgs, command.RunGroup
		}
	}
	return root
}

// runHelp is cobra's help command, except that an unknown topic is an error.
func runHelp(cmd *cobra.Command, args []string) error {
	topic, rest, err := cmd.Root().Find(args)
	if err != nil || len(rest) > 0 {
		return cli.Usage("unknown help topic %q (see gyre --help)", strings.Join(args, " "))
	}
	return topic.Help()
}

// explainFlagError turns an error from parsing flags into a usage error that says what to do: the expected form of
// an invalid value, or the closest known flag.
func explainFlagError(cmd *cobra.Command, err error) error {
	var unknown *pflag.NotExistError
	var invalid *pflag.InvalidValueError
	switch {
	case errors.As(err, &invalid):
		formByType := map[string]string{
			"int": "a whole number", "uint64": "a whole number from 0", "duration": "a duration, as in 10m",
			"bool": "true or false", "fail|warn|off": "fail, warn or off",
		}
		form := formByType[invalid.GetFlag().Value.Type()]
		return cli.Usage("--%s %s: write %s (see %s --help)", invalid.GetFlag().Name, invalid.GetValue(),
			cmp.Or(form, "another value"), cmd.CommandPath())
	case errors.As(err, &unknown):
		var names []string
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				names = append(names, "--"+f.Name)
			}
		})
		given := "--" + unknown.GetSpecifiedName()
		return cli.Usage("unknown flag %q for %s%s", given, cmd.CommandPath(),
			cli.Near(given, names, "all: "+cmd.CommandPath()+" --help"))
	}
	return cli.Usage("%w (see %s --help)", err, cmd.CommandPath())
}
