package openziti

import (
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/spf13/cobra"

	"gyre"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/checkout"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/judge"
	"gyre/model"
	"gyre/scenarios/play"
)

// The model is compiled into Gyre, so an edit of a checkout has no effect on an installed command. Such a command
// therefore builds the checkout, and leaves the work to that build.

// rebuiltVariable is set in the environment of a command that runEdited has built.
const rebuiltVariable = "GYRE_REBUILT"

// isStale reports whether the working directory is in a checkout whose model differs from that of this program.
func isStale() bool {
	root, err := checkout.Root()
	if err != nil {
		return false
	}
	stale, ok := staleByRoot.Load(root)
	if !ok {
		files, err := checkout.Differences(gyre.ModelSource, os.DirFS(root))
		stale = err != nil || len(files) > 0 // The build reports a file that cannot be read.
		staleByRoot.Store(root, stale)
	}
	return stale.(bool)
}

// staleByRoot keeps the results of isStale, which reads hundreds of files.
var staleByRoot sync.Map

// withModel carries out a command that runs the model. In a checkout, that is the model of the checkout.
func withModel(cmd *cobra.Command, run func() error) error {
	if isStale() {
		return runEdited(cmd, command.Arguments(cmd))
	}
	return remindingOfHA(cmd, run)
}

// onModel applies withModel to a command and its subcommands.
func onModel(cmd *cobra.Command) *cobra.Command {
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return withModel(cmd, func() error { return run(cmd, args) })
	}
	for _, sub := range cmd.Commands() {
		onModel(sub)
	}
	return cmd
}

// runEdited builds Gyre from the checkout, and runs that with the given arguments. If it does not build, there is no
// verdict.
func runEdited(cmd *cobra.Command, args []string) error {
	if os.Getenv(rebuiltVariable) != "" {
		return cli.Exit(cli.Inconclusive, errors.New("no verdict: even a fresh build lacks the model of this checkout\n"+
			"was it edited during the build, or does GOFLAGS have an overlay?"))
	}
	fmt.Fprintln(cmd.ErrOrStderr(), "gyre: building this checkout, whose model differs from that of the command")
	program, err := checkout.Build(cmd.Context())
	if err != nil {
		return cli.Exit(cli.Inconclusive, fmt.Errorf("no verdict: this checkout does not build\n%w", err))
	}
	cli.AtSignal(func() {}) // The child gets the signal too, and decides how to end.
	outcome, err := command.RunGyre(cmd, program, args, rebuiltVariable+"=1")
	if err != nil || outcome == cli.Holds {
		return err
	}
	return cli.Exit(outcome, nil)
}

// unchangedModel is the base of a change that does not edit the model.
func unchangedModel(a model.Algorithm) compare.Side {
	if _, err := checkout.Root(); err != nil {
		return compare.Failing(err)
	}
	return judge.InProcess(a, play.Run)
}
