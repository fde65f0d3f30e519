package gotests

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"syscall"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/cli"
	"gyre/internal/gocmd"
	"gyre/internal/gosim/delve"
	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/gotest/standalone"
	"gyre/internal/gosim/replayenv"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/report/testreport"
)

// ScheduleFlags holds the flags of gyre debug that apply to the saved schedule of a test.
type ScheduleFlags struct {
	Dir      string
	Listen   string
	settings string
}

var settingsForms = []string{"shell", "vscode", "goland"}

// Register adds the flags to cmd.
func (f *ScheduleFlags) Register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVarP(&f.Dir, "directory", "C", "", "change to `DIR` first")
	flags.StringVar(&f.Listen, "listen", "", "run Delve without a terminal, for an editor to attach to this `ADDRESS`, "+
		"as in 127.0.0.1:2345")
	flags.StringVar(&f.settings, "settings", "", "print the settings with which go test replays the schedule, in this "+
		"`FORM`: shell, vscode or goland")
	RegisterGoTestFlags(cmd)
}

// config validates the flags, and returns the configuration for a schedule file. args are for the test binary.
func (f *ScheduleFlags) config(cmd *cobra.Command, file string, args []string) (*standalone.Config, error) {
	switch printsSettings := cmd.Flags().Changed("settings"); {
	case printsSettings && !slices.Contains(settingsForms, f.settings):
		return nil, cli.Usage("--settings %s: write shell, vscode or goland", f.settings)
	case printsSettings && f.Listen != "":
		return nil, cli.Usage("--settings starts no debugger, so it cannot be combined with --listen")
	}
	replay := &standalone.Config{File: file, Build: subject.GivenGoFlags(cmd, subject.BuildFlagNames)}
	if command.IsOn(cmd, "race") {
		replay.Build = append(replay.Build, "-race")
	}
	if command.IsOn(cmd, "short") {
		replay.Args = append(replay.Args, "-test.short")
	}
	if skip := cmd.Flag("skip").Value.String(); skip != "" {
		replay.Args = append(replay.Args, "-test.skip="+skip)
	}
	replay.Args = append(replay.Args, args...)
	return replay, nil
}

// debugSchedule prepares the replay of a saved schedule, and opens it in Delve or prints its settings. It does not
// enter the sandbox, in which neither the terminal nor an editor could reach Delve.
func (f *ScheduleFlags) debugSchedule(cmd *cobra.Command, file string, args []string) error {
	config, err := f.config(cmd, file, args)
	if err != nil {
		return err
	}
	dlv, err := delve.Find()
	if needsDelve := f.settings == ""; err != nil && needsDelve {
		return cli.Exit(cli.BadUsage, fmt.Errorf("%w\n--settings shell replays the schedule without it", err))
	}

	network := sandbox.NoNetwork
	if command.IsOn(cmd, "network") {
		network = sandbox.RealNetwork
	}
	// In place of the sandbox, the test gets a private temporary directory and, unless allowed, no real sockets.
	cleanup, err := sandbox.Forgo(network)
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	defer cleanup()
	if config.Dir, err = os.MkdirTemp("", "debug"); err != nil { // cleanup removes it
		return cli.Exit(cli.BadUsage, err)
	}

	signal.Reset(os.Interrupt, syscall.SIGTERM) // they would end the process, and leave Delve behind
	ctx, stop := signal.NotifyContext(cmd.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	const logWithoutTerminal = true
	live := cli.NewLive(cmd.ErrOrStderr(), logWithoutTerminal)
	config.Show = func(p progress.Status) { live.Show(func() string { return testreport.Progress(p) }) }
	replay, err := standalone.Prepare(ctx, config)
	live.Clear()
	if err != nil {
		return subject.DebugOutcome(ctx, err)
	}

	for _, note := range replayNotes(replay) {
		fmt.Fprintf(cmd.ErrOrStderr(), "gyre: %s\n", cli.Remark(cli.Advice, "%s", note))
	}
	if f.settings != "" {
		return subject.DebugOutcome(ctx, f.printSettings(cmd, replay))
	}
	return f.runDelve(ctx, cmd, dlv, replay)
}

// replayNotes returns a note for the user about each limitation of debugging this replay.
func replayNotes(r *standalone.Replay) (notes []string) {
	if r.Optimized {
		notes = append(notes, "the failure needs optimized code, so a debugger may not show all variables")
	}
	if r.Numbered {
		notes = append(notes, "the run is so long that its steps are known only by number: a debugger cannot stop at them, "+
			"and any edit may break the replay")
	}
	if !r.Verbose {
		notes = append(notes, "the failure does not occur with -v or -json, which editors may pass")
	}
	return notes
}

// printSettings prints the settings with which go test replays the schedule, for a shell, VS Code or GoLand. The
// instructions go to standard error, so that the output can be piped.
func (f *ScheduleFlags) printSettings(cmd *cobra.Command, replay *standalone.Replay) error {
	build := replayenv.Build{
		Overlay: replay.Overlay, Flags: replay.BuildFlags, Env: replay.Env, Dir: f.Dir,
		Test: replay.Name, Package: replay.Package.Args,
	}
	if f.settings == "shell" {
		fmt.Fprint(cmd.OutOrStdout(), build.Shell())
		return nil
	}
	gyre, err := os.Executable()
	if err != nil {
		return err
	}
	env, err := build.EditorEnv(gyre, gocmd.Getenv("GOFLAGS"))
	if err != nil {
		return err
	}
	instruction, text := "Add this to .vscode/settings.json", replayenv.VSCode(env)
	if f.settings == "goland" {
		instruction, text = "Paste this into Environment in the test's run configuration", replayenv.GoLand(env)
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "%s.\nThen run or debug %s. Remove it when you are done.\n\n", instruction, replay.Name)
	fmt.Fprint(cmd.OutOrStdout(), text)
	return nil
}

// runDelve runs the replay of a failing test under Delve, with breakpoints before each step that triggers the failure
// and before the failure itself. Delve runs in the terminal or, with --listen, as a server. dlv is its path.
func (f *ScheduleFlags) runDelve(ctx context.Context, cmd *cobra.Command, dlv string, replay *standalone.Replay) error {
	program := &delve.Program{
		Delve: dlv, Binary: replay.Binary, Dir: replay.Package.Dir, Args: []string{"-test.paniconexit0"},
	}
	if replay.Verbose { // t.Log then prints at once
		program.Args = append(program.Args, "-test.v")
	}
	stops := delve.Stops{FailsAt: replay.FailsAt, BeginsAt: replay.BeginsAt}
	for _, stop := range replay.Stops {
		stops.Steps = append(stops.Steps, stop.Step)
	}
	breakpoints, inUserCode, err := program.Breakpoints(ctx, stops)
	if err != nil {
		return subject.DebugOutcome(ctx, err)
	}
	out := cmd.OutOrStdout()
	printStops(out, replay)
	if !inUserCode {
		fmt.Fprintln(out, "A line that runs very often stops in the standard library instead. Use stack and frame there.")
	}
	if f.Listen != "" {
		return subject.DebugOutcome(ctx, program.Serve(ctx, f.Listen, breakpoints, out, func(address string) {
			fmt.Fprintf(out, "Delve listens at %s. Attach your editor, or press Ctrl-C to end it.\n", address)
		}))
	}
	fmt.Fprintln(out)
	// In Delve's terminal, Ctrl-C only halts the test.
	session, stop := signal.NotifyContext(cmd.Context(), syscall.SIGTERM)
	defer stop()
	return subject.DebugOutcome(session, program.Interact(session, breakpoints))
}

// printStops tells the user where the debugger will stop.
func printStops(w io.Writer, r *standalone.Replay) {
	if len(r.Stops) == 0 && r.FailsAt == "" {
		fmt.Fprintf(w, "Delve stops at the start of %s.\n", r.Name)
		return
	}
	fmt.Fprintf(w, "Delve stops %s just before:\n", r.Name)
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, stop := range r.Stops {
		fmt.Fprintf(table, "  the %s\t%s\t%s\n", stop.What, stop.Position, stop.Code)
	}
	if r.FailsAt != "" {
		fmt.Fprintf(table, "  the failure\t%s\t%s\n", r.Failure.Position, r.Failure.Code)
	}
	_ = table.Flush() // w ends the process if it cannot write
}

// ToolexecCommand returns the hidden command gyre toolexec. The editor settings that gyre debug --settings prints make
// the go command run each of its tools through this command, with the flag -toolexec.
func ToolexecCommand() *cobra.Command {
	return &cobra.Command{
		Use: replayenv.ToolexecCommand + " RULES TOOL [ARGUMENT...]", Hidden: true, DisableFlagParsing: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) < 2 {
				return cli.Usage("gyre toolexec is run by the go command (see gyre debug --help)")
			}
			rulesFile, tool, toolArgs := args[0], args[1], args[2:] // The file has the replay's -gcflags.
			err := replayenv.Toolexec(rulesFile, tool, toolArgs, cmd.OutOrStdout(), cmd.ErrOrStderr())
			if _, toolFailed := errors.AsType[*exec.ExitError](err); toolFailed { // the tool has said why
				return cli.Exit(cli.BadUsage, nil)
			}
			return subject.DebugOutcome(cmd.Context(), err)
		},
	}
}
