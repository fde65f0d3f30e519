package command

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"syscall"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
)

type argumentsKey struct{}

// WithArguments returns the context of a command that has the given arguments, without the name of the program.
func WithArguments(ctx context.Context, args []string) context.Context {
	return context.WithValue(ctx, argumentsKey{}, args)
}

// Arguments returns a copy of the arguments of the running command, as the user has written them.
func Arguments(cmd *cobra.Command) []string {
	return slices.Clone(cmd.Context().Value(argumentsKey{}).([]string))
}

// RunGyre runs a build of gyre in place of cmd, with additions to the environment, and returns its outcome. The
// terminal sends Ctrl-C to the child too, but SIGTERM has to be passed on.
func RunGyre(cmd *cobra.Command, program string, args []string, env ...string) (cli.Outcome, error) {
	child := exec.Command(program, args...)
	child.Env = append(child.Environ(), env...)
	// The child must see the terminal.
	child.Stdin, child.Stdout, child.Stderr = cmd.InOrStdin(), RawStdout(cmd), cli.Unfiltered(cmd.ErrOrStderr())
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	defer close(signals)
	defer signal.Stop(signals)
	if err := child.Start(); err != nil {
		return "", err
	}
	go func() {
		for s := range signals {
			_ = child.Process.Signal(s) // It may have ended.
		}
	}()
	if err := child.Wait(); err != nil && !errors.As(err, new(*exec.ExitError)) {
		return "", err
	}
	return OutcomeOfExit(child.ProcessState.ExitCode()), nil
}
