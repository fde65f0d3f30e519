package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"os"
	"runtime"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"gyre/internal/cli"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/report/debugger"
	"gyre/internal/ziti/report/runpage"
	"gyre/scenarios/play"
)

// debugCommand returns the command gyre debug, which steps through a recorded run in the terminal.
func debugCommand() *cobra.Command {
	var f overrides
	cmd := &cobra.Command{
		Use:   "debug SCENARIO",
		Short: "Step forwards and backwards through a run in the terminal",
		Long: `Debug runs a scenario or a corpus file and shows the run event by event: a lane for each host, messages as
arrows, and the state of a host at the cursor. The state of a real program is the last "state TEXT" that it printed.

Keys: ` + debugger.Help + `.`,
		Example: `  gyre debug leader-spin
  gyre debug FINDING.trace`,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: completeScenario,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return cli.Usage("gyre debug needs one scenario: a file, or a name from: gyre list scenarios")
			}
			terminal := term.IsTerminal(int(os.Stdin.Fd())) && term.IsTerminal(int(os.Stdout.Fd()))
			if !terminal && !sandbox.Inside() {
				return cli.Usage("gyre debug needs a terminal (gyre trace prints the same events)")
			}
			s, err := openSubject(args[0], &f, false)
			if err != nil {
				return err
			}
			return s.debug(cmd, &f)
		},
	}
	f.register(cmd, "")
	cmd.Flags().Lookup("algorithm").Usage = "release to run (default: the oldest, or that of the corpus file)"
	return cmd
}

// debug runs the scenario in one release of the model and opens the recording in the terminal debugger.
func (s *modelSubject) debug(cmd *cobra.Command, f *overrides) error {
	p := s.plan
	f.algorithm = cmp.Or(f.algorithm, s.release)
	all, err := f.runOptions(cmd)
	if err != nil {
		return err
	}
	if len(all) != 1 {
		return cli.Usage("--algorithm %s: the debugger shows one release", f.algorithm)
	}
	stop := showProgress(cmd.ErrOrStderr(), p, all)
	out, err := play.Run(p, all[0])
	stop()
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	return runpage.Record(out).Show()
}

// debug runs the real programs and opens the recording in the terminal debugger. The programs must run in the sandbox,
// where the terminal gives no input. So debug starts the same command line again in the sandbox, and that child process
// sends the recording back as JSON on its standard output.
func (ps *programsSubject) debug(*cobra.Command, *overrides) error {
	if sandbox.Inside() {
		screen, err := debugger.RecordPrograms(ps.plan, runPrograms)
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
