package verb

import (
	"net"
	"net/netip"
	"os"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/gotests"
	"gyre/cmd/gyre/internal/openziti"
	"gyre/cmd/gyre/internal/programs"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/cli"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/report/debugger"
)

// DebugCommand returns the command gyre debug, which opens the schedule of a test or a program of a scenario in Delve,
// or steps through the recorded run of a scenario in the terminal.
func DebugCommand() *cobra.Command {
	var f subject.DebugFlags
	schedule := subject.Own[gotests.ScheduleFlags](&f.Own)
	cmd := &cobra.Command{
		Use:   "debug SCENARIO | FILE",
		Short: "Open a failure in Delve, or step through a scenario",
		Long: `With a schedule that gyre test has saved, debug runs the test under that schedule in Delve. It stops in your
code just before each preemption, and before the failure. With --listen, an editor can attach instead. With --settings,
it prints how go test, and so an editor's "run test" and "debug test", replays the schedule. Arguments after -- are
passed to the test binary. The exit code is 3 if the schedule no longer fails.

With a scenario of real programs, --host and --at open Delve in that host's program at that virtual time, while the
other hosts wait. --break goes to the goroutine that is at a line then, or that gets there next.

Otherwise, with a scenario or any other saved failure, debug shows the run event by event: a lane for each host,
messages as arrows, and the state of a host at the cursor. The state of a real program is the last "state TEXT" that it
printed.

Keys: ` + debugger.Help + `.`,
		Example: `  gyre debug FILE                        # a failure of a test, in Delve
  gyre debug --settings vscode FILE      # the same in your editor
  gyre debug SCENARIO --host n1 --at 9s  # a program of a cluster, in Delve
  gyre debug leader-spin                 # step through a scenario`,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: openziti.CompleteScenario,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("listen") && !isLoopback(schedule.Listen) {
				return cli.Usage("--listen %s: write a loopback address and a port, as in 127.0.0.1:2345", schedule.Listen)
			}
			// A child process in the sandbox has the same flags, but begins in that directory.
			if schedule.Dir != "" && !sandbox.Inside() {
				if err := os.Chdir(schedule.Dir); err != nil {
					return cli.Usage("-C: %w", err)
				}
			}
			t, err := openOperand(cmd)
			if err != nil {
				return err
			}
			f.Listen = schedule.Listen
			return t.Debug(cmd, &f)
		},
	}
	subject.Own[openziti.VerbFlags](&f.Own).Register(cmd)
	schedule.Register(cmd)
	subject.Own[programs.HostFlags](&f.Own).Register(cmd)
	return cmd
}

// isLoopback reports whether only this machine can connect to an address. Whoever can may run any code in Delve.
func isLoopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	ip, _ := netip.ParseAddr(host)
	return err == nil && (ip.IsLoopback() || host == "localhost")
}
