package subject

import (
	"context"
	"errors"
	"os"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/gosim/gotest/standalone"
	"gyre/internal/gosim/sandbox"
)

// NeedTerminal returns an error unless the terminal debugger can be shown. The child process that records real programs
// in the sandbox needs no terminal.
func NeedTerminal(cmd *cobra.Command) error {
	if term.IsTerminal(int(os.Stdin.Fd())) && term.IsTerminal(int(os.Stdout.Fd())) || sandbox.Inside() {
		return nil
	}
	isOfTrace := func(flag string) bool { return command.FindVerb(cmd, "trace").Flags().Lookup(flag) != nil }
	return command.Refuse("gyre debug needs a terminal, but gyre trace prints the same events",
		command.Rewritten(cmd, "trace", isOfTrace))
}

// DebugOutcome gives err the outcome that decides the exit code of gyre debug. It returns nil if err is nil and the
// command was not interrupted.
func DebugOutcome(ctx context.Context, err error) error {
	_, notReproduced := errors.AsType[*standalone.NotReproducedError](err)
	switch {
	case ctx.Err() != nil:
		return cli.Exit(cli.Interrupted, nil)
	case notReproduced:
		return cli.Exit(cli.Inconclusive, err)
	case err != nil:
		return cli.Exit(cli.BadUsage, err)
	}
	return nil
}
