package main

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/explain"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/report/programreport"
	"gyre/internal/textfile"
	"gyre/internal/trace"
	"gyre/sim"
)

// buildCommand returns the command gyre build. It parses no flags itself, since all of them belong to go build.
func buildCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "build [FLAGS OF GO BUILD] [PACKAGE]",
		Short: "Build a Go program so that scenarios can run it",
		Long: `Build works like go build and takes the same flags. The program needs no changes, and behaves normally when you
start it by hand. Its clock, its network and the schedule of its goroutines are simulated only inside a scenario.

The first build compiles the standard library, which takes a few minutes. Programs are built without cgo.

A scenario is a text file beside the program. Hosts find each other by name. Gyre's docs/program-scenarios.md
lists all directives. For example:

  host n1,n2,n3 runs ./kv serve --name {host}
  client c1 runs ./kv put a 1
  10s crash n1 for=4s
  settle 1m
  expect succeeds ./kv get a

A Kubernetes operator runs against the real API server, and needs no expectation (docs/operators.md). gyre init
writes its first scenario, which may also be as short as:

  kubernetes 1.37 with config/crd
  operator op1,op2 runs ./manager --leader-elect
  10s apply config/samples/a.yaml`,
		Example: `  gyre build -o kv .
  gyre run SCENARIO
  gyre fuzz SCENARIO`,
		DisableFlagParsing: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 && (args[0] == "-h" || args[0] == "--help") {
				return cmd.Help()
			}
			if err := sandbox.Supported(); err != nil {
				return cli.Exit(cli.BadUsage, err)
			}
			return goBuild(args)
		},
	}
}

// goBuild runs go build with the given arguments and with the overlay that patches the standard library for
// simulation.
func goBuild(args []string) error {
	overlayFile, err := overlay.Cached()
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	chdirArgs := 0 // The go command wants -C and its directory before all other flags.
	if len(args) > 1 && strings.TrimLeft(args[0], "-") == "C" {
		chdirArgs = 2
	} else if len(args) > 0 && strings.HasPrefix(strings.TrimLeft(args[0], "-"), "C=") {
		chdirArgs = 1
	}
	goArgs := slices.Concat([]string{"build"}, args[:chdirArgs], overlay.ProgramFlags(overlayFile, args), args[chdirArgs:])
	c := exec.Command("go", goArgs...)
	var stderr bytes.Buffer
	c.Stdout, c.Stderr = os.Stdout, io.MultiWriter(os.Stderr, &stderr)
	if err := overlay.Go(c); err != nil {
		return cli.Exit(cli.BadUsage, fmt.Errorf("go build: %w%s", err, overlay.CgoHint(stderr.String())))
	}
	return nil
}

// runPrograms runs a scenario of real programs in the sandbox, from which no traffic can leave the machine.
func runPrograms(p *scenario.Plan, observers ...sim.Observer[world.Message]) (*expect.Outcome, error) {
	if err := sandbox.Enter(); err != nil {
		return nil, cli.Exit(cli.BadUsage, err)
	}
	o, err := program.Run(p, observers...)
	if err != nil {
		return nil, command.ClassifyRunError(err)
	}
	return o, nil
}

// run runs the real programs once and prints the verdict. With --twice it also checks that the run is deterministic.
// With --disk-states it goes on to check recovery from every state that a power loss can leave on disk.
func (s *programsSubject) run(cmd *cobra.Command, f *runFlags) error {
	p := s.plan
	err := applyProgramFlags(cmd, p, "seed", "twice", "html", "export", "disk-states", "history", "no-explain")
	if err != nil {
		return err
	}
	p.KeepHistory = f.history != ""
	files, err := s.runFiles(f.html, f.model.Export)
	if err != nil {
		return err
	}
	observers := files.observers()
	runLog := world.NewRunLog(p) // With --twice, the second run is compared with this log of the first.
	if f.twice {
		observers = append(observers, runLog)
	}
	outcome, err := runPrograms(p, observers...)
	if err != nil {
		return err
	}
	var e *explain.Explanation
	if !f.noExplain {
		e = s.explain(cmd, outcome)
	}
	if err := files.write(outcome, e); err != nil {
		return err
	}
	if f.twice {
		divergence, err := runLog.Again(program.Run, p, outcome)
		if err != nil {
			return err
		}
		if divergence != "" {
			return cli.Exit(cli.Nondeterministic,
				fmt.Errorf("nondeterminism: two runs of %s, seed %s, diverge here:\n%s", p.Name, p.Seed, divergence))
		}
	}

	if err := s.printVerdict(cmd.OutOrStdout(), outcome, e, f); err != nil {
		return err
	}
	if cmd.Flags().Changed("disk-states") {
		return checkCrashRecovery(cmd, p, f.diskStates)
	}
	return nil
}

// printVerdict prints the notes on a run, its history if f asks for it, and its verdict. Unless the verdict is "holds",
// it returns an error that carries the exit code.
func (s *programsSubject) printVerdict(w io.Writer, outcome *expect.Outcome, e *explain.Explanation,
	f *runFlags,
) error {
	p := s.plan
	// Note the unsupported features that the programs used, the directives without effect, and what was not checked.
	for _, line := range slices.Concat(outcome.Missing, display.Directives(outcome.Idle), outcome.Unjudged) {
		fmt.Fprintln(w, "note:", line)
	}
	if err := programreport.History(w, outcome, f.history); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	if v := outcome.Violation; v != nil {
		fmt.Fprintf(w, "%s  violated  %s\n  %s\n", p.Name, v.Proven(), v)
		programreport.Because(w, v, e)
		fmt.Fprintf(w, "  run hash %016x; see: gyre trace %s --seed %s\n", outcome.Digest, program.QuotePath(s.name),
			p.Seed)
		if f.diskStates > 0 {
			fmt.Fprintln(w, "  --disk-states: no other state was tried, since this one already fails")
		}
		return cli.Exit(cli.Violated, nil)
	}
	if why := outcome.Unknown(); why != "" {
		fmt.Fprintf(w, "%s  unknown  %s\n", p.Name, why)
		programreport.Exercised(w, outcome)
		return cli.Exit(cli.Inconclusive, nil)
	}
	fmt.Fprintf(w, "%s  holds  %s in %d events, seed %s, run hash %016x\n",
		p.Name, display.Time(outcome.Virtual), outcome.Events, p.Seed, outcome.Digest)
	programreport.Exercised(w, outcome)
	return nil
}

const noExplainUsage = "for real programs: do not explain a failure, which takes up to 60 more runs"

// explain returns the explanation of a run's violation, or nil. Ctrl-C cuts it short.
func (s *programsSubject) explain(cmd *cobra.Command, outcome *expect.Outcome) *explain.Explanation {
	if outcome.Violation == nil {
		return nil
	}
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "showing what is known so far", "the failure is not explained")
	defer stop()
	progress := cli.NewLive(cmd.ErrOrStderr(), true /* also without a terminal */)
	defer progress.Clear()
	e := program.Explain(ctx, s.plan, outcome, func(runs int) { programreport.ShowExplaining(progress, runs) })
	switch {
	case s.name == textfile.StandardInput:
		return e
	case cmd.Flags().Changed("seed"):
		return programreport.WithDebug(e, s.plan, s.name, "--seed", s.plan.Seed.String())
	}
	return programreport.WithDebug(e, s.plan, s.name)
}

// applyProgramFlags refuses all flags except the listed ones, since the others apply only to the model, and
// applies --seed to the scenario.
func applyProgramFlags(cmd *cobra.Command, p *scenario.Plan, flags ...string) error {
	refused := command.AllowOnlyFlags(cmd, "is for the model of OpenZiti, and "+p.Name+" runs real programs", flags)
	if text := cmd.Flags().Lookup("seed").Value.String(); text != "" && refused == nil {
		seed, err := sim.ParseSeed(text)
		if err != nil {
			return cli.Usage("--seed: %w", err)
		}
		p.Seed = seed
	}
	return refused
}

// trace runs the real programs and prints one line for each event that the flags select, followed by the verdict.
func (s *programsSubject) trace(cmd *cobra.Command, f *traceFlags) error {
	p := s.plan
	allowed := []string{"seed", "all", "node", "from", "to", "at", "near", "grep", "color", "full", "causes"}
	if err := applyProgramFlags(cmd, p, allowed...); err != nil {
		return err
	}
	hosts := p.Cast()
	// hosts serves both to name the nodes in the trace and as the list of nodes that the flags may select.
	options, err := f.Options(cmd, hosts, hosts)
	if err != nil {
		return err
	}
	options.Hosts, options.OnPastEnd = len(hosts), nil // Real programs run to the end, even with --to.
	w := cmd.OutOrStdout()
	if f.causes {
		return traceCauses(w, p, options)
	}
	format := world.Words()
	if f.full {
		format = world.Whole()
	}
	format = world.HideTraffic(p, format)
	tracer := trace.Trace(w, options, format)
	if err := sandbox.Enter(); err != nil { // before anything is printed, since the command begins again inside
		return cli.Exit(cli.BadUsage, err)
	}
	fmt.Fprintf(w, "# %s  seed %s\n%s\n", p.Name, p.Seed, trace.LegendComment(cli.Width(cli.Unlimited)))
	outcome, err := runPrograms(p, tracer)
	if err != nil {
		return err
	}
	if err := tracer.Flush(); err != nil {
		return err
	}
	fmt.Fprintf(w, "# %s, %d events, run hash %016x\n", display.Time(outcome.Virtual), outcome.Events, outcome.Digest)
	if outcome.Violation != nil {
		fmt.Fprintf(w, "# violated: %s: %s\n", outcome.Violation.Proven(), outcome.Violation)
		for _, line := range outcome.Violation.Because {
			fmt.Fprintln(w, "#  ", line)
		}
	}
	return nil
}
