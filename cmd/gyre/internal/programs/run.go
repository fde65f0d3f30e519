package programs

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/world"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/report/programreport"
	"gyre/internal/report/reportfile"
	"gyre/internal/textfile"
	"gyre/internal/trace"
	"gyre/sim"
)

// Run runs the real programs once and prints the verdict. With --disk-states it goes on to check recovery from every
// state that a power loss can leave on disk. A run ends at its first violation, so --failfast has nothing to add.
func (s *programsScenario) Run(cmd *cobra.Command, f *subject.RunFlags) error {
	start := time.Now()
	color, err := f.Colorful()
	if err := cmp.Or(err, s.applySeed(cmd)); err != nil {
		return err
	}
	text := cmd.OutOrStdout()
	if f.JSON {
		text = io.Discard
	}
	var events bytes.Buffer
	var observers []sim.Observer[world.Message]
	hosts := s.plan.Cast()
	tracer := trace.Trace(&events, trace.Options{Names: hosts, Hosts: len(hosts), Color: color},
		world.HideTraffic(s.plan, world.Words()))
	if f.Verbose {
		observers = append(observers, tracer)
	}
	exports := cmd.Flags().Lookup("export").Value.(pflag.SliceValue).GetSlice() // The model has registered that flag.
	files, err := s.runFiles(f.TakePage(), exports)
	if err != nil {
		return err
	}
	run, err := s.runOnce(cmd, f, append(observers, files.observers()...))
	if run == nil {
		return err
	}
	writeErr := files.write(run.Outcome, run.Explanation)
	if err == nil {
		_ = tracer.Flush() // Writing to a buffer never fails.
		printLastLines(text, events.String())
		for _, line := range run.Notes() {
			programreport.Note(text, line)
		}
		writeErr = cli.Join(writeErr, programreport.History(text, run.Outcome, f.History))
		err = s.printVerdict(text, run, f, color)
	}
	if err == nil && cmd.Flags().Changed("disk-states") {
		run.Recoveries, err = checkCrashRecovery(cmd, text, s.plan, f.DiskStates)
	}
	err = cli.Join(err, writeErr)
	if f.JSON {
		outcome, _ := cli.OutcomeOf(err)
		err = cmp.Or(run.JSON(cmd.OutOrStdout(), outcome), err)
	}
	report := reportfile.New("gyre run", start)
	run.AddTo(report)
	return f.CI.Finish(report, err)
}

// runOnce runs the programs, and explains a violation. With --twice it also checks that the run is deterministic, and
// returns it with an error if it is not.
func (s *programsScenario) runOnce(cmd *cobra.Command, f *subject.RunFlags, observers []sim.Observer[world.Message],
) (*programreport.Run, error) {
	p := s.plan
	p.KeepHistory = f.History != ""
	runLog := new(world.RunLog) // With --twice, the second run is compared with this log of the first.
	if f.Twice {
		observers = append(observers, runLog)
	}
	run := &programreport.Run{Plan: p, Command: s.runCommand()}
	if s.name != textfile.StandardInput {
		run.File = s.name
	}
	if err := sandbox.Enter(); err != nil {
		return nil, cli.Exit(cli.BadUsage, err)
	}
	if err := p.CheckPrograms(); err != nil { // The dry run lacks the upgrades, which excuse an old program.
		return nil, command.ClassifyRunError(err)
	}
	var err error
	withProgress(cmd, p.HasRequests(), func(*programreport.Printer) {
		if run.Draft, err = dryRun(cmd.Context(), p); err == nil {
			run.Outcome, err = runPrograms(p, observers...)
		}
	})
	if err != nil {
		return nil, err
	}
	if run.Requests != nil && run.Violation == nil {
		run.Requests.Add(&requests.Tally{Unchecked: expect.UntestedProgress(p, run.Outlasted)})
	}
	ctx, stop := untilExplained(cmd, run.Outcome)
	defer stop()
	if !f.NoExplain {
		run.Explanation = s.explain(ctx, cmd, run.Outcome)
	}
	if !f.Twice || ctx.Err() != nil {
		return run, nil
	}
	var divergence string
	withProgress(cmd, p.HasRequests(), func(*programreport.Printer) {
		divergence, err = runLog.Again(program.Run, p, run.Outcome)
	})
	if err == nil && divergence != "" {
		err = cli.Exit(cli.Nondeterministic,
			fmt.Errorf("nondeterminism: two runs of %s, seed %s, diverge here:\n%s", p.Name, p.Seed, divergence))
	}
	return run, err
}

// withProgress calls work, and shows the elapsed time whenever that has long shown nothing on its printer. The caller
// must have entered the sandbox, or else the process that waits outside would show progress too.
func withProgress(cmd *cobra.Command, alsoWithoutTerminal bool, work func(*programreport.Printer)) {
	printer := programreport.NewPrinter(io.Discard, cli.NewLive(cmd.ErrOrStderr(), alsoWithoutTerminal), false)
	defer printer.Live.Clear()
	defer printer.KeepAlive()()
	work(printer)
}

// printLastLines prints the end of a trace, if there is one.
func printLastLines(w io.Writer, events string) {
	const maxLines = 40
	if events == "" {
		return
	}
	lines := strings.Split(strings.TrimSuffix(events, "\n"), "\n")
	if omitted := len(lines) - maxLines; omitted > 0 {
		fmt.Fprintf(w, "# after %s, which gyre trace shows\n", cli.Plural(omitted, "line"))
		lines = lines[omitted:]
	}
	fmt.Fprintf(w, "%s\n%s\n\n", trace.LegendComment(cli.Width(cli.PageWidth)), strings.Join(lines, "\n"))
}

// printVerdict prints the verdict of a run. Unless that is "holds", it returns an error that carries the exit code.
func (s *programsScenario) printVerdict(w io.Writer, run *programreport.Run, f *subject.RunFlags, color bool) error {
	p, outcome := s.plan, run.Outcome
	if v := outcome.Violation; v != nil {
		fmt.Fprintf(w, "%s  %s  %s\n  %s\n", p.Name, cli.PaintVerdict(color, "violated"), v.Proven(), v)
		programreport.Because(w, v, run.Explanation)
		fmt.Fprintf(w, "  run hash %016x; see: gyre trace %s --seed %s\n", outcome.Digest, cli.QuotePath(s.name),
			p.Seed)
		if f.DiskStates > 0 {
			fmt.Fprintln(w, "  --disk-states: no other state was tried, since this one already fails")
		}
		return cli.Exit(cli.Violated, nil)
	}
	if why := run.Unknown(); why != "" {
		fmt.Fprintf(w, "%s  %s  %s\n", p.Name, cli.PaintVerdict(color, "unknown"), why)
		programreport.Requests(w, p, outcome.Requests)
		programreport.Exercised(w, outcome)
		return cli.Exit(cli.Inconclusive, nil)
	}
	fmt.Fprintf(w, "%s  %s  %s in %d events, seed %s, run hash %016x%s\n",
		p.Name, cli.PaintVerdict(color, "holds"), display.Time(outcome.Virtual), outcome.Events, p.Seed, outcome.Digest,
		programreport.Unchecked(run.Unchecked()))
	programreport.Requests(w, p, outcome.Requests)
	programreport.Exercised(w, outcome)
	return nil
}
