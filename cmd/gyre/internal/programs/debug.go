package programs

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"unicode"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/cli"
	"gyre/internal/gosim/delve"
	"gyre/internal/gosim/program/hostdebug"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/report/debugger"
	"gyre/internal/report/programreport"
	"gyre/sim"
)

// HostFlags holds the flags of gyre debug that open Delve in a program of a scenario.
type HostFlags struct{ host, at, location string }

// hostFlagNames are the names of the flags in hostFlags.
var hostFlagNames = []string{"host", "at", "break"}

// Register adds the flags to cmd.
func (f *HostFlags) Register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.host, "host", "", "open Delve in the program of the host with this `NAME`")
	flags.StringVar(&f.at, "at", "", "with --host: stop at this virtual `TIME`, as in 9.17s")
	flags.StringVar(&f.location, "break", "", "with --host: go to this `LOCATION`, as in main.go:12")
}

// session validates the flags, and returns the session that they describe.
func (f *HostFlags) session(p *scenario.Plan, listen string) (*hostdebug.Session, error) {
	if f.host == "" || f.at == "" {
		return nil, cli.Usage("Delve needs both --host and --at, as in --host %s --at 5s", p.Cast()[0])
	}
	if !slices.Contains(p.Cast(), f.host) {
		return nil, cli.Usage("--host: unknown host %q%s", f.host, cli.Near(f.host, p.Cast(), "see the scenario"))
	}
	for _, g := range p.Groups {
		if kind := p.GroupServer(g); kind != nil && slices.Contains(g.Names, f.host) {
			return nil, cli.Usage("--host: %s runs the real %s, and Delve is for Go programs", f.host, kind.Name)
		}
	}
	at, err := sim.ParseDuration(f.at)
	if err != nil {
		return nil, cli.Usage("--at: %w", err)
	}
	if strings.ContainsFunc(f.location, unicode.IsControl) { // It becomes a line of a script for Delve.
		return nil, cli.Usage("--break %q: write a location, as in main.go:12", f.location)
	}
	return &hostdebug.Session{Host: f.host, At: sim.Time(at), Break: f.location, Listen: listen}, nil
}

// debugHost opens Delve in a program of the scenario. For each run it starts the same command line again in the
// sandbox.
func (f *HostFlags) debugHost(cmd *cobra.Command, s *programsScenario, listen string) error {
	if sandbox.Inside() {
		if err := sandbox.Enter(); err != nil {
			return cli.Exit(cli.BadUsage, err)
		}
		return hostdebug.Serve(s.plan, os.Stdin, os.Stdout)
	}
	session, err := f.session(s.plan, listen)
	if err != nil {
		return err
	}
	if s.name == "-" {
		return cli.Usage("Delve needs standard input for itself, so the scenario must be a file")
	}
	if err := sandbox.Supported(); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	if session.Delve, err = delve.Find(); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	// This process stays outside the sandbox, but its temporary files must go with it however it ends.
	cleanup, err := sandbox.Forgo(sandbox.NoNetwork)
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	defer cleanup()
	session.Out = cmd.OutOrStdout()
	session.Child = func() *exec.Cmd { return sandbox.Command("/proc/self/exe", os.Args[1:]...) }

	signal.Reset(os.Interrupt, syscall.SIGTERM) // They would end the process, and leave Delve behind.
	ctx, stop := signal.NotifyContext(cmd.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := session.Prepare(ctx); err != nil {
		return subject.DebugOutcome(ctx, err)
	}
	if listen == "" { // In Delve's terminal, Ctrl-C only halts the program.
		ctx, stop = signal.NotifyContext(cmd.Context(), syscall.SIGTERM)
		defer stop()
	}
	return subject.DebugOutcome(ctx, session.Run(ctx))
}

// Debug runs the real programs and opens the recording in the terminal debugger. The programs must run in the sandbox,
// where the terminal gives no input. So debug starts the same command line again in the sandbox, and that child process
// sends the recording back as JSON on its standard output.
func (ps *programsScenario) Debug(cmd *cobra.Command, f *subject.DebugFlags) error {
	if err := ps.applySeed(cmd); err != nil {
		return err
	}
	if slices.ContainsFunc(append(hostFlagNames, "listen"), cmd.Flags().Changed) {
		return subject.Own[HostFlags](&f.Own).debugHost(cmd, ps, f.Listen)
	}
	if err := subject.NeedTerminal(cmd); err != nil {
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
