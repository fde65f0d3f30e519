package main

import (
	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/trace"
)

type traceFlags struct {
	command.TraceFilter
	full   bool
	causes bool
	model  modelFlags
}

// traceCommand returns the command gyre trace, which prints the events of a run.
func traceCommand() *cobra.Command {
	var f traceFlags
	cmd := &cobra.Command{
		Use:   "trace SCENARIO | FILE",
		Short: "Print a run as text, one line per event",
		Long: `Trace runs a scenario or a saved failure, and prints one line per event: the virtual time, the node,
a mark for its kind, the message or state change in its canonical form, and the peer.

Marks: ` + trace.Legend + `

Hidden without --all: ` + hiddenEvents + `.

The trace of a Go test has no times. It has a line for each step of a goroutine in your code, with its source.`,
		Example: `  gyre trace FILE                               # a saved failure
  gyre trace leader-spin --node rtr1 --to 2m    # one node, up to a time
  gyre trace leader-spin --at 5.2s --near 20ms  # around an instant
  gyre trace leader-spin --grep 'state|leader'  # the lines that match`,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: completeScenario,
		RunE: func(cmd *cobra.Command, _ []string) error {
			t, err := openOperand(cmd)
			if err != nil {
				return err
			}
			return t.trace(cmd, &f)
		},
	}
	registerGoTestFlags(cmd)
	f.model.register(cmd)
	flags := cmd.Flags()
	flags.BoolVar(&f.full, "full", false, "show whole messages, however long")
	flags.BoolVar(&f.causes, "causes", false, "show what has led to the last event that is selected")
	f.Register(cmd)
	command.RegisterCompletion(cmd, "node", completeNodes)
	return cmd
}
