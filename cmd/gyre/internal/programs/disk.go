package programs

import (
	"io"
	"slices"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/disk"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/report/programreport"
)

// checkCrashRecovery runs the scenario once for each state in which a power loss can leave the disk, up to
// maxStates of them, and prints the states from which the programs do not recover.
func checkCrashRecovery(cmd *cobra.Command, w io.Writer, p *scenario.Plan, maxStates int) ([]program.Recovery, error) {
	if maxStates < 1 || maxStates > disk.StatesMax {
		return nil, cli.Usage("--disk-states %d: write a number from 1 to %d", maxStates, disk.StatesMax)
	}
	const logWithoutTerminal = true
	progress := cli.NewLive(cmd.ErrOrStderr(), logWithoutTerminal)
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "listing what is known so far", "there is no verdict")
	defer stop()
	runs := 0
	recoveries, err := program.Recover(ctx, p, maxStates, func() {
		runs++
		progress.Show(func() string { return cli.Plural(runs, "state") + " checked" })
	})
	progress.Clear()
	if err != nil {
		return nil, command.ClassifyRunError(err)
	}
	anyFailed := programreport.Recovered(w, recoveries)
	if ctx.Err() != nil {
		return recoveries, cli.Exit(cli.Interrupted, nil)
	}
	if anyFailed {
		return recoveries, cli.Exit(cli.Violated, nil)
	}
	if slices.ContainsFunc(recoveries, func(r program.Recovery) bool { return r.Unknown != "" }) {
		return recoveries, cli.Exit(cli.Inconclusive, nil)
	}
	return recoveries, nil
}
