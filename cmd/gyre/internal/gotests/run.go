package gotests

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/report/reportfile"
	"gyre/internal/report/testreport"
	"gyre/internal/safefile"
)

// runTests carries out gyre test. It downloads dependencies before it enters the sandbox, which has no network.
func (f *testFlags) runTests(cmd *cobra.Command, args []string) error {
	start := time.Now()
	// env has the working directory and the GOFLAGS for the tests. env.during applies them only for one call, because
	// entering the sandbox starts this command again, which must then find the original ones.
	env, err := f.readEnvironment(cmd)
	if err != nil {
		return err
	}
	config, err := f.config(cmd, args)
	if err != nil {
		return err
	}
	reporter, err := f.reporter(config)
	if err != nil {
		return err
	}
	if f.list != "" {
		return env.during(func() error { return f.listTests(cmd.OutOrStdout(), config, reporter) })
	}

	// With -json, progress is shown only on a terminal, because gotestsum takes each line of standard error for an error.
	live := cli.NewLive(cmd.ErrOrStderr(), !f.json)
	config.Show = func(p progress.Status) { live.Show(func() string { return testreport.Progress(p) }) }
	config.AcceptCommand = reporter.AcceptCommand
	err = env.during(func() error { return f.prepare(cmd, config) })
	live.Clear()
	if err != nil {
		return err
	}

	// Collect the notices, because with -json they go into the event stream instead of standard error.
	var notices strings.Builder
	cleanup, err := isolateTests(&notices, f.network)
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	defer cleanup()
	if f.types {
		if err := sandbox.CanConfine(); err != nil {
			return cli.Usage("--types calls methods that nobody has chosen, and cannot keep them from your files and "+
				"network here (%w); write a function Concurrent... for each type instead", err)
		}
	}
	for _, note := range env.notes {
		fmt.Fprintf(&notices, "gyre: %s\n", note)
	}
	return env.during(func() (err error) {
		// Entering the sandbox may have started the command again, so the base is looked up anew.
		if config.Base, err = command.FindBase(cmd, f.base); err != nil {
			return err
		}
		if config.Base != nil {
			defer config.Base.Close()
		}
		result, exitErr := f.search(cmd, config, reporter, live, notices.String())
		if result == nil {
			return exitErr
		}
		f.result = result
		report := reportfile.New(f.tool, start)
		reporter.Fill(report, result)
		return f.ci.Finish(report, exitErr)
	})
}

// prepare checks the flags of the reports, and downloads the modules that the tests need.
func (f *testFlags) prepare(cmd *cobra.Command, c *gotest.Config) (err error) {
	if err := f.ci.Check(); err != nil {
		return err
	}
	if sandbox.Inside() { // The command has begun again, and has no network now.
		return nil
	}
	if c.Base, err = command.FindBase(cmd, f.base); err != nil {
		return err
	}
	if c.Base != nil {
		defer c.Base.Close()
	}
	if err := gotest.Fetch(c); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	return nil
}

// search builds the tests and runs them under many schedules. It prints the notices first, each failure as soon as it
// is found and the summary at the end, and writes the coverage profile. It returns the result, which is nil if the
// tests could not start, and the error that sets the exit code.
func (f *testFlags) search(
	cmd *cobra.Command, c *gotest.Config, reporter *testreport.Command, progress *cli.Live, notices string,
) (r *gotest.Result, exitErr error) {
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "saving what was found", "what was found is saved")
	defer stop()
	out := clearingWriter{cmd.OutOrStdout(), progress}
	events := reporter.NewEventStream(out)
	if f.json {
		events.Notify(notices)
		c.Started, c.Found = events.Started, events.Found
	} else {
		fmt.Fprint(cmd.ErrOrStderr(), notices)
		if c.Shuffle != nil {
			fmt.Fprintln(out, "-test.shuffle", *c.Shuffle)
		}
		c.Found = func(failure *investigate.Failure) { reporter.Failure(out, failure) }
		if len(c.Files) == 0 { // That a saved schedule fails is no news.
			c.Found = func(failure *investigate.Failure) { reporter.Found(out, failure) }
			c.Failing = func(test, summary string) {
				testreport.Failing(clearingWriter{cmd.ErrOrStderr(), progress}, test, summary)
			}
		}
	}
	r, err := gotest.Run(ctx, c)
	progress.Clear()
	undefined, isUndefinedFlag := errors.AsType[*gotest.UndefinedFlagError](err)
	switch {
	case r == nil && ctx.Err() != nil:
		return nil, cli.Exit(cli.Interrupted, nil)
	case isUndefinedFlag && undefined.Flag == "seed":
		return nil, cli.Usage("%w (for Gyre's own, write --seed before the packages)", err)
	case isUndefinedFlag:
		return nil, cli.Usage("%w%s", err, suggestTestFlag(cmd, undefined.Flag, "see gyre test --help"))
	case r == nil:
		return nil, cli.Exit(cli.BadUsage, err)
	case f.json:
		err = errors.Join(err, events.Finish(r))
	default:
		reporter.Rest(cmd.OutOrStdout(), r)
	}
	if f.coverProfile != "" {
		err = errors.Join(err, safefile.Replace(f.coverFile(), r.Coverage().String()))
	}
	if errors.Is(err, context.Canceled) { // Ctrl-C after the search only ends the experiment with the change.
		return r, cli.Exit(cli.Interrupted, nil)
	}
	return r, f.outcome(r, err)
}

// A clearingWriter erases the progress line before each write, because both may go to one terminal.
type clearingWriter struct {
	out      io.Writer
	progress *cli.Live
}

func (w clearingWriter) Write(p []byte) (int, error) {
	w.progress.Clear()
	return w.out.Write(p)
}

// outcome returns the error that sets the exit code of gyre test, given the result and the error of the search, or nil
// for success. It is an error if -run selects no test, or if -skip leaves none.
func (f *testFlags) outcome(r *gotest.Result, err error) error {
	hasTests := r.Failed+r.Tolerated+len(r.Skipped) > 0 ||
		slices.ContainsFunc(r.Passed, func(t runner.Test) bool { return !t.MatchedNothing() })
	hasTestFunctions := func(p gotest.PackageResult) bool { return len(p.TestNames) > 0 }
	switch {
	case err != nil:
		return cli.Exit(cli.Worse(r.Outcome(), cli.BadUsage), err)
	case r.AcceptErr != nil:
		return cli.Exit(cli.BadUsage, fmt.Errorf("--accept: %w", r.AcceptErr))
	case r.Outcome() != cli.Holds:
		return cli.Exit(r.Outcome(), nil)
	case f.excusesNothing && r.Tolerated > 0:
		return cli.Exit(cli.Violated, nil)
	case hasTests, len(r.Packages) > 0 && f.run == "" && !slices.ContainsFunc(r.Packages, hasTestFunctions):
		return nil
	case f.run != "":
		return cli.Exit(cli.BadUsage, fmt.Errorf("no test in these packages matches -run %s", cli.Quote(f.run)))
	case f.skip != "":
		return cli.Exit(cli.BadUsage, fmt.Errorf("-skip %s leaves no test", cli.Quote(f.skip)))
	}
	return cli.Exit(cli.BadUsage, errors.New("no package matches"))
}

// listTests carries out gyre test -list.
func (f *testFlags) listTests(out io.Writer, c *gotest.Config, reporter *testreport.Command) error {
	pattern, err := regexp.Compile(f.list)
	if err != nil {
		return cli.Usage("--list %s: %w", f.list, err)
	}
	packages, err := gotest.List(context.Background(), c, pattern)
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	if f.json {
		return reporter.NewEventStream(out).List(packages)
	}
	reporter.List(out, packages)
	return nil
}
