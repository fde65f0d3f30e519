package main

import (
	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/gosim/program"
	"gyre/internal/report/programreport"
)

// recovers plays a scenario for each state in which a loss of power can leave the disk, and says from which the
// programs do not recover.
func recovers(cmd *cobra.Command, p *program.Plan, most int) error {
	if most < 1 || most > program.StatesMax {
		return cli.Usage("--disk-states %d: write a number from 1 to %d", most, program.StatesMax)
	}
	l := cli.NewLive(cmd.ErrOrStderr(), true)
	runs := 0
	all, err := p.Recover(most, func() {
		runs++
		l.Show(func() string { return cli.Plural(runs, "state") + " checked" })
	})
	l.Clear()
	if err != nil {
		return notPlayed(err)
	}
	if programreport.Recovered(cmd.OutOrStdout(), all) {
		return cli.Exit(cli.Violated, nil)
	}
	return nil
}
