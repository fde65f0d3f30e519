package verb

import (
	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/gotests"
	"gyre/cmd/gyre/internal/openziti"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/trace"
)

// TraceCommand returns the command gyre trace, which prints the events of a run.
func TraceCommand() *cobra.Command {
	var f subject.TraceFlags
	cmd := &cobra.Command{
		Use:   "trace SCENARIO | FILE",
		Short: "Print a run as text, one line per event",
		Long: `Trace runs a scenario or a saved failure, and prints one line per event: the virtual time, the node,
a mark for its kind, the message or state change in its canonical form, and the peer.

Marks: ` + trace.Legend + `

Hidden without --all: ` + openziti.HiddenEvents + `.

The trace of a Go test has no times. It has a line for each step of a goroutine in your code, with its source.`,
		Example: `  gyre trace FILE                               # a saved failure
  gyre trace leader-spin --node rtr1 --to 2m    # one node, up to a time
  gyre trace leader-spin --at 5.2s --near 20ms  # around an instant
  gyre trace leader-spin --grep 'state|leader'  # the lines that match`,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: openziti.CompleteScenario,
		RunE: func(cmd *cobra.Command, _ []string) error {
			t, err := openOperand(cmd)
			if err != nil {
				return err
			}
			return t.Trace(cmd, &f)
		},
	}
	gotests.RegisterGoTestFlags(cmd)
	subject.Own[openziti.VerbFlags](&f.Own).Register(cmd)
	flags := cmd.Flags()
	flags.BoolVar(&f.Full, "full", false, "show whole messages, however long")
	flags.BoolVar(&f.Causes, "causes", false, "show what has led to the last event that is selected")
	f.Register(cmd)
	command.RegisterCompletion(cmd, "node", openziti.CompleteNodes)
	return cmd
}
