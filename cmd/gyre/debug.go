package main

import (
	"bytes"
	"encoding/json"
	"os"
	"runtime"
	"slices"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/report/debugger"
	"gyre/internal/report/programreport"
)

type debugFlags struct {
	schedule scheduleFlags
	host     hostFlags
	model    modelFlags
}

// debugCommand returns the command gyre debug, which opens the schedule of a test or a program of a scenario in Delve,
// or steps through the recorded run of a scenario in the terminal.
func debugCommand() *cobra.Command {
	var f debugFlags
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
		ValidArgsFunction: completeScenario,
		RunE: func(cmd *cobra.Command, _ []string) error {
			// A child process in the sandbox has the same flags, but begins in that directory.
			if f.schedule.dir != "" && !sandbox.Inside() {
				if err := os.Chdir(f.schedule.dir); err != nil {
					return cli.Usage("-C: %w", err)
				}
			}
			t, err := openOperand(cmd)
			if err != nil {
				return err
			}
			return t.debug(cmd, &f)
		},
	}
	f.model.register(cmd)
	f.schedule.register(cmd)
	f.host.register(cmd)
	return cmd
}

// needTerminal returns an error unless the terminal debugger can be shown. The child process that records real programs
// in the sandbox needs no terminal.
func needTerminal(cmd *cobra.Command) error {
	if term.IsTerminal(int(os.Stdin.Fd())) && term.IsTerminal(int(os.Stdout.Fd())) || sandbox.Inside() {
		return nil
	}
	isOfTrace := func(flag string) bool { return findVerb(cmd, "trace").Flags().Lookup(flag) != nil }
	return command.Refuse("gyre debug needs a terminal, but gyre trace prints the same events",
		command.Rewritten(cmd, "trace", isOfTrace))
}

// debug runs the real programs and opens the recording in the terminal debugger. The programs must run in the sandbox,
// where the terminal gives no input. So debug starts the same command line again in the sandbox, and that child process
// sends the recording back as JSON on its standard output.
func (ps *programsScenario) debug(cmd *cobra.Command, f *debugFlags) error {
	if err := ps.applySeed(cmd); err != nil {
		return err
	}
	if slices.ContainsFunc(append(hostFlagNames, "listen"), cmd.Flags().Changed) {
		return f.host.debugHost(cmd, ps, f.schedule.listen)
	}
	if err := needTerminal(cmd); err != nil {
		return err
	}
	if sandbox.Inside() {
		screen, err := programreport.Record(ps.plan, runPrograms)
		if err != nil {
			return err
		}
		return json.NewEncoder(os.Stdout).Encode(screen)
	}
	runtime.LockOSThread() // The child process is killed when the thread that started it ends.
	defer runtime.UnlockOSThread()
	child := sandbox.Command("/proc/self/exe", os.Args[1:]...)
	var recorded bytes.Buffer
	child.Stdout, child.Stderr = &recorded, os.Stderr
	if err := child.Run(); err != nil {
		if child.ProcessState == nil {
			err = sandbox.Refused(err)
		}
		return cli.Exit(cli.BadUsage, err)
	}
	screen := &debugger.Screen{}
	if err := json.Unmarshal(recorded.Bytes(), screen); err != nil {
		return err
	}
	return screen.Show()
}
