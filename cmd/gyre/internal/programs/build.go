package programs

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/explain"
	"gyre/internal/gocmd"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/gosim/stamp"
	"gyre/internal/redact"
	"gyre/internal/report/programreport"
	"gyre/internal/textfile"
	"gyre/internal/trace"
	"gyre/sim"
)

// BuildCommand returns the command gyre build. It parses no flags itself, since all of them belong to go build.
func BuildCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "build [FLAGS OF GO BUILD] [PACKAGE]",
		Short: "Build a Go program so that scenarios can run it",
		Long: `Build works like go build and takes the same flags. The program needs no changes, and behaves normally when you
start it by hand. Its clock, its network and the schedule of its goroutines are simulated only inside a scenario.

The first build compiles the standard library, which takes a few minutes. It uses cgo only if your own or vendored
files need it. The program records the hashes of its source files. Once those change, it has no verdict until you
build it again.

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
			c, err := overlay.ProgramCommand(context.Background(), "", "build", args)
			if err != nil {
				return cli.Exit(cli.BadUsage, err)
			}
			return stamp.Build(c, args, func() error { return runBuild(c) })
		},
	}
}

// runBuild runs go build and shows its output.
func runBuild(c gocmd.Cmd) error {
	var stderr bytes.Buffer
	c.Stdout, c.Stderr = &cli.Output{To: os.Stdout}, io.MultiWriter(&cli.Output{To: os.Stderr}, &stderr)
	if err := c.Run(); err != nil {
		return cli.Exit(cli.BadUsage, fmt.Errorf("go build: %w%s", err, overlay.HintFor(c, stderr.String())))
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

// NoExplainUsage describes the flag --no-explain.
const NoExplainUsage = "do not explain a failure, which takes up to 60 more runs"

// untilExplained returns the context for explaining a run. After a violation, Ctrl-C ends that and not the process,
// until stop is called.
func untilExplained(cmd *cobra.Command, outcome *expect.Outcome) (_ context.Context, stop func()) {
	if outcome.Violation == nil {
		return cmd.Context(), func() {}
	}
	return cli.Interruptible(cmd.ErrOrStderr(), "showing what is known so far", "the failure is not explained")
}

// explain returns the explanation of a run's violation, or nil. The end of ctx cuts it short.
func (s *programsScenario) explain(
	ctx context.Context, cmd *cobra.Command, outcome *expect.Outcome,
) *explain.Explanation {
	if outcome.Violation == nil {
		return nil
	}
	var e *explain.Explanation
	withProgress(cmd, true /* also without a terminal */, func(progress *programreport.Printer) {
		e = program.Explain(ctx, s.plan, outcome, progress.Explaining)
	})
	switch {
	case s.name == textfile.StandardInput:
		return e
	case cmd.Flags().Changed("seed"):
		return programreport.WithDebug(e, s.plan, s.name, "--seed", s.plan.Seed.String())
	}
	return programreport.WithDebug(e, s.plan, s.name)
}

// Trace runs the real programs and prints one line for each event that the flags select, followed by the verdict.
func (s *programsScenario) Trace(cmd *cobra.Command, f *subject.TraceFlags) error {
	p := s.plan
	if err := s.applySeed(cmd); err != nil {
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
	if f.Causes {
		return traceCauses(w, p, options)
	}
	format := world.Words()
	if f.Full {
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
			fmt.Fprintln(w, "#  ", redact.Text(line))
		}
	}
	return nil
}
