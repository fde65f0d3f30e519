package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/internal/cli"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/report/programreport"
	"gyre/internal/report/reportfile"
	"gyre/internal/report/trace"
	"gyre/internal/safefile"
	"gyre/sim"
)

func buildCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "build [FLAGS OF GO BUILD] [PACKAGE]",
		Short: "Build a Go program so that scenarios can run it",
		Long: `Build works like go build and takes the same flags. The program needs no changes, and behaves normally when you
start it by hand. Its clock, its network and the schedule of its goroutines are simulated only inside a scenario.

The first build compiles the standard library, which takes a few minutes. Programs are built without cgo.

A scenario is a text file beside the program. Hosts find each other by name. Gyre's docs/programs.md lists all
directives. For example:

  host n1,n2,n3 runs ./kv serve --name {host}
  client c1 runs ./kv put a 1
  10s crash n1 for=4s
  settle 1m
  expect succeeds ./kv get a`,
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
			return build(args)
		},
	}
}

func build(args []string) error {
	list, err := overlay.Cached()
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	folder := 0 // -C must come first
	if len(args) > 1 && strings.TrimLeft(args[0], "-") == "C" {
		folder = 2
	} else if len(args) > 0 && strings.HasPrefix(strings.TrimLeft(args[0], "-"), "C=") {
		folder = 1
	}
	c := exec.Command("go", slices.Concat([]string{"build"}, args[:folder], []string{"-overlay", list}, args[folder:])...)
	var problems bytes.Buffer
	c.Stdout, c.Stderr = os.Stdout, io.MultiWriter(os.Stderr, &problems)
	if err := overlay.Go(c); err != nil {
		return cli.Exit(cli.BadUsage, fmt.Errorf("go build: %w%s", err, overlay.Cgo(problems.String())))
	}
	return nil
}

// playPrograms plays a plan where nothing can leave the machine.
func playPrograms(p *program.Plan, observers ...sim.Observer[program.Message]) (*program.Outcome, error) {
	if err := sandbox.Enter(); err != nil {
		return nil, cli.Exit(cli.BadUsage, err)
	}
	o, err := program.Run(p, observers...)
	if err != nil {
		return nil, notPlayed(err)
	}
	return o, nil
}

// notPlayed chooses the exit code for a run that has no verdict.
func notPlayed(err error) error {
	limit, fault := sim.Limit{}, sim.Fault{}
	switch {
	case errors.As(err, &limit):
		return cli.Exit(cli.Unknown, err)
	case errors.As(err, &fault):
		return cli.Exit(cli.Fault, fmt.Errorf("internal error: %s", fault.Text))
	}
	return cli.Exit(cli.BadUsage, err)
}

// run runs the real programs once and prints the verdict. With --twice it also checks that the run is deterministic.
// With --disk-states it goes on to check recovery from every state that a power loss can leave on disk.
func (s *programsSubject) run(cmd *cobra.Command, f *runFlags) error {
	p := s.plan
	err := seeded(cmd, p, "seed", "twice", "html", "disk-states")
	if err != nil {
		return err
	}
	var o *program.Outcome
	if f.html == "" {
		o, err = playPrograms(p)
	} else {
		o, err = filmPrograms(p, f.html, "gyre run "+cli.Quote(s.name)+" --seed "+p.Seed.String())
	}
	if err != nil {
		return err
	}
	if f.twice {
		where, err := program.Again(p, o)
		if err != nil {
			return err
		}
		if where != "" {
			return cli.Exit(cli.Diverged, fmt.Errorf("nondeterminism: two runs of %s, seed %s, diverge here:\n%s", p.Name,
				p.Seed, where))
		}
	}
	w := cmd.OutOrStdout()
	for _, line := range slices.Concat(o.Missing, o.Idle, o.Unjudged) {
		fmt.Fprintln(w, "note:", line)
	}
	if v := o.Violation; v != nil {
		fmt.Fprintf(w, "%s  violated  %s\n  %s\n", p.Name, v.Proven(), v)
		programreport.Because(w, v)
		fmt.Fprintf(w, "  digest %016x; see: gyre trace %s --seed %s\n", o.Digest, cli.Quote(s.name), p.Seed)
		if f.states > 0 {
			fmt.Fprintln(w, "  --disk-states: no other state was tried, since this one already fails")
		}
		return cli.Exit(cli.Violated, nil)
	}
	if why := o.Unknown(); why != "" {
		fmt.Fprintf(w, "%s  unknown  %s\n", p.Name, why)
		return cli.Exit(cli.Unknown, nil)
	}
	fmt.Fprintf(w, "%s  holds  %s in %d events, seed %s, digest %016x\n", p.Name, o.Virtual, o.Events, p.Seed, o.Digest)
	if cmd.Flags().Changed("disk-states") {
		return recovers(cmd, p, f.states)
	}
	return nil
}

// only refuses all flags but some, and says why.
func only(cmd *cobra.Command, why string, have []string) (wrong error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if !slices.Contains(have, f.Name) {
			wrong = cli.Usage("--%s %s (have --%s)", f.Name, why, strings.Join(have, ", --"))
		}
	})
	return wrong
}

// seeded applies --seed, and refuses all flags but those that mean something to real programs.
func seeded(cmd *cobra.Command, p *program.Plan, flags ...string) error {
	wrong := only(cmd, "is for the model of OpenZiti, and "+p.Name+" runs real programs", flags)
	if text := cmd.Flags().Lookup("seed").Value.String(); text != "" && wrong == nil {
		seed, err := sim.ParseSeed(text)
		if err != nil {
			return cli.Usage("--seed: %w", err)
		}
		p.Seed = seed
	}
	return wrong
}

// trace runs the real programs and prints one line for each event that the flags select, followed by the verdict.
func (s *programsSubject) trace(cmd *cobra.Command, f *traceFlags) error {
	p := s.plan
	if err := seeded(cmd, p, "seed", "all", "node", "from", "to", "at", "near", "grep", "color", "full"); err != nil {
		return err
	}
	names := p.Cast()
	show, err := f.show(cmd, names, names)
	if err != nil {
		return err
	}
	show.Hosts, show.Past = len(names), nil
	w := cmd.OutOrStdout()
	words := program.Words()
	if f.full {
		words = program.Whole()
	}
	text := trace.Trace(w, show, words)
	if err := sandbox.Enter(); err != nil { // before anything is printed, since the command begins again inside
		return cli.Exit(cli.BadUsage, err)
	}
	fmt.Fprintf(w, "# %s  seed %s\n%s\n", p.Name, p.Seed, trace.Marks(cli.Width(cli.Unlimited)))
	o, err := playPrograms(p, text)
	if err != nil {
		return err
	}
	if err := text.Flush(); err != nil {
		return err
	}
	fmt.Fprintf(w, "# %s, %d events, digest %016x\n", o.Virtual, o.Events, o.Digest)
	if o.Violation != nil {
		fmt.Fprintf(w, "# violated: %s: %s\n", o.Violation.Proven(), o.Violation)
		for _, line := range o.Violation.Because {
			fmt.Fprintln(w, "#  ", line)
		}
	}
	return nil
}

// search returns what the flags ask for.
func (f *fuzzFlags) search(cmd *cobra.Command, p *program.Plan) (s program.Search, err error) {
	s = program.Search{Base: p, First: 1, Workers: f.workers, Reseed: true, For: f.wall}
	if err := seeded(cmd, p, "seed", "seeds", "for", "workers", "junit", "sarif", "summary"); err != nil {
		return s, err
	}
	switch {
	case f.workers < 1 || f.workers > workersMax:
		return s, cli.Usage("--workers %d: write a number from 1 to %d", f.workers, workersMax)
	case f.seeds != "":
		if s.First, s.Count, err = seedRange(f.seeds); err != nil {
			return s, err
		}
	case f.seed != "":
		s.First = p.Seed
	}
	if s.For == 0 && s.Count == 0 {
		s.For = forUsual
	}
	return s, f.ci.Check()
}

// fuzz injects generated faults into the scenario until a run fails or the budget is used up. It shrinks the failing
// scenario and saves it beside the original one.
func (ps *programsSubject) fuzz(cmd *cobra.Command, f *fuzzFlags) error {
	path, p := ps.name, ps.plan
	s, err := f.search(cmd, p)
	if err != nil {
		return err
	}
	if err := sandbox.Enter(); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "finishing the current runs", "nothing was found")
	defer stop()
	l := cli.NewLive(cmd.ErrOrStderr(), true)
	plans, start := "", time.Now()
	s.Played = func(n int, virtual sim.Duration) {
		plans = fmt.Sprintf("%s  %s of simulated time  %s", cli.Plural(n, "run"), virtual, cli.Wall(time.Since(start)))
		l.Show(func() string { return plans })
	}
	var unsaved error
	to := strings.TrimSuffix(path, ".txt") + foundFile
	s.Smaller = programreport.Shrinking(l, to, &unsaved)
	found, err := s.Run(ctx)
	l.Clear()
	w := cmd.OutOrStdout()
	finish := func(end error) error {
		return f.ci.Finish(programreport.CI(reportfile.New("gyre fuzz", start), p, found, to, plans), end)
	}
	switch {
	case err != nil:
		return finish(notPlayed(err))
	case found == nil && ctx.Err() != nil:
		fmt.Fprintf(w, "%s  interrupted  %s\n", p.Name, plans)
		return finish(cli.Exit(cli.Interrupted, nil))
	case found == nil && len(s.Missing) > 0:
		for _, line := range s.Missing {
			fmt.Fprintln(w, "note:", line)
		}
		fmt.Fprintf(w, "%s  unknown  %s  %s\n", p.Name, (&program.Outcome{Missing: s.Missing}).Unknown(), plans)
		programreport.Unmet(w, &s)
		return finish(cli.Exit(cli.Unknown, nil))
	case found == nil:
		fmt.Fprintf(w, "%s  holds  %s\n", p.Name, plans)
		programreport.Unmet(w, &s)
		return finish(nil)
	}
	if err := safefile.Replace(to, found.Text()); err != nil {
		return finish(cli.Exit(cli.BadUsage, err))
	}
	fmt.Fprintf(w, "%s  violated  %s  %s\n  %s\n", p.Name, found.Violation.Proven(), plans, found.Violation)
	programreport.Shrunk(w, found, to)
	return finish(cli.Exit(cli.Violated, nil))
}
