package command

import (
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
)

// RunGyre runs a build of gyre in place of cmd, with additions to the environment, and returns its outcome. The
// terminal sends Ctrl-C to the child too, but SIGTERM has to be passed on.
func RunGyre(cmd *cobra.Command, program string, args []string, env ...string) (cli.Outcome, error) {
	child := exec.Command(program, args...)
	child.Env = append(child.Environ(), env...)
	child.Stdin, child.Stdout, child.Stderr = os.Stdin, cmd.OutOrStdout(), cmd.ErrOrStderr()
	if checked, ok := child.Stdout.(CheckedStdout); ok { // The child must see the terminal.
		child.Stdout = checked.Unchecked()
	}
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
