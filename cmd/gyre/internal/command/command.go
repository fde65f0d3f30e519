// Package command has the flags and the checks of arguments that gyre's commands share between their subjects.
package command

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/internal/cli"
	"gyre/internal/report/ci"
	"gyre/internal/report/reportfile"
	"gyre/sim"
)

// RunGroup is the action of a command that has only subcommands. Without arguments it prints the help. An
// argument is an unknown subcommand, so it returns an error that suggests the closest one.
func RunGroup(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return cmd.Help()
	}
	var names []string
	for _, c := range cmd.Commands() {
		if !c.Hidden {
			names = append(names, c.Name())
		}
	}
	return cli.Usage("unknown command %q for %s%s", args[0], cmd.CommandPath(), cli.Hint(args[0], names))
}

// AtMostArgs is cobra.MaximumNArgs with a clearer message.
func AtMostArgs(max int, what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) > max {
			return cli.Usage("%s takes %s, not %s (see %[1]s --help)", cmd.CommandPath(), what,
				cli.Plural(len(args), "argument"))
		}
		return nil
	}
}

// NeedsArgs is cobra.MinimumNArgs(1) with a message that says what is missing.
func NeedsArgs(what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			return cli.Usage("%s needs %s (see %[1]s --help)", cmd.CommandPath(), what)
		}
		return nil
	}
}

// AllowOnlyFlags returns a usage error if a flag was given that is not in allowed. why completes the sentence that
// begins with that flag. The error has the command without such flags.
func AllowOnlyFlags(cmd *cobra.Command, why string, allowed []string) (err error) {
	isAllowed := func(flag string) bool { return slices.Contains(allowed, flag) }
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if !isAllowed(f.Name) {
			verb := strings.TrimPrefix(cmd.CommandPath(), "gyre ")
			err = Refuse("--"+f.Name+" "+why, Rewritten(cmd, verb, isAllowed))
		}
	})
	return err
}

// ClassifyRunError gives the outcome to an error that prevented a verdict: inconclusive if a limit was reached,
// internal error if an assertion failed, and bad usage otherwise. An error that has an outcome keeps it.
func ClassifyRunError(err error) error {
	limit, fault := sim.Limit{}, sim.Fault{}
	switch {
	case errors.As(err, new(cli.OutcomeError)):
		return err
	case errors.As(err, &limit):
		return cli.Exit(cli.Inconclusive, err)
	case errors.As(err, &fault):
		return cli.Exit(cli.InternalError, fmt.Errorf("internal error: %s", fault.Text))
	}
	return cli.Exit(cli.BadUsage, err)
}

// WarnIgnored prints a note if the flag was given although it has nothing to apply to. That is no error, since
// scripts pass the same flags for scenarios of different kinds.
func WarnIgnored(cmd *cobra.Command, flag, why string) {
	if cmd.Flags().Changed(flag) {
		fmt.Fprintln(cmd.ErrOrStderr(), "gyre:", cli.Remark(cli.NotApplicable, "--%s is ignored: %s", flag, why))
	}
}

// RegisterCompletion registers the shell completion of a flag. It panics if the flag does not exist.
func RegisterCompletion(cmd *cobra.Command, flag string, f cobra.CompletionFunc) {
	if err := cmd.RegisterFlagCompletionFunc(flag, f); err != nil {
		panic(err)
	}
}

// RegisterColor adds the flag --color, whose value is for cli.Colorful.
func RegisterColor(cmd *cobra.Command, color *string) {
	cmd.Flags().StringVar(color, "color", "auto", "use colours: auto, always or never")
	RegisterCompletion(cmd, "color", cobra.FixedCompletions(cli.Colors, cobra.ShellCompDirectiveNoFileComp))
}

// Reports are the report files that the flags of a command ask for.
type Reports struct {
	*reportfile.Files
	// Finish writes them at the end of a command whose result is end, and returns the command's final error.
	Finish func(report *ci.Report, end error) error
}

// ReplayReport starts the report of a replay.
func ReplayReport(start time.Time, files int) *ci.Report {
	report := reportfile.New("gyre replay", start)
	report.Facts = [][2]string{{"files", fmt.Sprint(files)}, {"wall time", cli.Wall(report.Wall)}}
	return report
}
