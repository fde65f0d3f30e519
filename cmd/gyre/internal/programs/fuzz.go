package programs

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"runtime"
	"time"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/report/programreport"
	"gyre/internal/report/reportfile"
	"gyre/internal/shard"
)

// programSubject validates the flags and returns the subject of a campaign on the real programs of s.
func programSubject(cmd *cobra.Command, f *subject.FuzzFlags, s *programsScenario) (c *program.Subject, err error) {
	hasCorpus := cmd.Flags().Changed("corpus")
	emptyCorpus, nothingToResume := hasCorpus && f.Corpus == "", f.Resume && !hasCorpus
	if emptyCorpus || nothingToResume {
		return nil, cli.Usage("--corpus: name the campaign's directory, which has the journal for --resume")
	}
	if f.Resume {
		if err := restoreProgramFlags(cmd, f, s.plan); err != nil {
			return nil, err
		}
	}
	if err := s.applySeed(cmd); err != nil {
		return nil, err
	}
	if err := cmp.Or(f.CheckCampaignValues(cmd), checkBaseFlags(cmd, f)); err != nil {
		return nil, err
	}

	c = &program.Subject{
		Search:   program.Search{Base: s.plan, First: 1, Workers: f.Workers, Reseed: true},
		Scenario: s.name, Known: f.Known, Resume: f.Resume, Flags: command.JournaledFlags(cmd), NoExplain: f.NoExplain,
	}
	if hasCorpus {
		c.Corpus = f.Corpus
	}
	switch {
	case f.Seeds != "":
		if c.First, c.Count, err = command.ParseSeedRange(f.Seeds); err != nil {
			return nil, err
		}
	case f.Seed != "":
		c.First = s.plan.Seed // applySeed has stored --seed there
	}
	if c.Shard, err = parsedShard(f); err != nil {
		return nil, err
	}
	return c, cmp.Or(command.CheckShards(f.Seeds, c.Count, c.Shard), f.CI.Check())
}

// applyLimits gives a campaign on real programs the limits that the flags set. Without --for and --seeds the user is
// waiting for an answer, so the search ends soon after the first failure, and shrinking takes as long as it needs.
func applyLimits(f *subject.FuzzFlags, c *campaign.Campaign[*program.Case]) {
	const aftermath = 10 * time.Second
	c.For, c.Grace = f.Duration, program.ShrinkGrace(f.Duration)
	if f.Duration == 0 && f.Seeds == "" {
		c.For, c.Aftermath = command.DefaultFuzzTime, aftermath
	}
	c.StopsAt = f.Rule().Func()
}

func parsedShard(f *subject.FuzzFlags) (s shard.Shard, err error) {
	if f.Shard != "" {
		s.Index, s.Count, err = command.ParseShard(f.Shard)
	}
	return s, err
}

// restoreProgramFlags sets the flags that the journal of the resumed campaign has saved.
func restoreProgramFlags(cmd *cobra.Command, f *subject.FuzzFlags, p *scenario.Plan) error {
	part, err := parsedShard(f)
	if err != nil {
		return err
	}
	flags, path, err := program.JournaledFlags(f.Corpus, p, part)
	if err != nil {
		return cli.Usage("--resume: %w", err)
	}
	return f.SetJournaledFlags(cmd, flags, path)
}

// Fuzz runs a campaign on the scenario. It prints each new finding as soon as it is saved. At the end it lists them
// all, writes the requested CI reports, and returns an error that carries the exit code.
func (s *programsScenario) Fuzz(cmd *cobra.Command, f *subject.FuzzFlags) error {
	subject, err := programSubject(cmd, f, s)
	if err != nil {
		return err
	}
	color, err := f.Colorful()
	if err != nil {
		return err
	}
	base, err := checkOutBase(cmd, f, s.name)
	if err != nil {
		return err
	}
	if base != nil {
		defer func() { _ = os.RemoveAll(base.Dir) }()
	}
	if err := sandbox.Enter(); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "saving what was found", "what was found is saved")
	defer stop()
	printer := programreport.NewPrinter(cmd.OutOrStdout(), cli.NewLive(cmd.ErrOrStderr(), true), f.JSON)
	subject.Progress, subject.Smaller, subject.Explaining = printer.Progress, printer.Shrinking, printer.Explaining
	c, err := subject.NewCampaign()
	if err != nil {
		return command.ClassifyRunError(err)
	}
	c.Accept, c.Replayed, c.Found = f.Accept, printer.Replayed, printer.Found
	c.ExplainKnown, printer.Color = c.ExplainKnown || f.Verbose, color
	applyLimits(f, c)
	if base != nil {
		c.Base = subject.BaseAt(*base)
	}
	stopProgress := printer.KeepAlive()
	result, runErr := subject.Run(ctx)
	stopProgress()
	if base != nil && runErr == nil {
		findGuiltyHunks(ctx, f, subject, result, printer.Live)
	}
	printer.Live.Clear()

	exitErr := result.Exit()
	switch saveErr := errors.Join(result.SaveErrors...); {
	case runErr != nil:
		outcome, cause := cli.OutcomeOf(command.ClassifyRunError(runErr))
		exitErr = cli.Exit(cli.Worse(outcome, result.Outcome()), errors.Join(cause, saveErr))
	case result.Interrupted && subject.Corpus != "": // The exit code says that it can be resumed, whatever was found.
		exitErr = cli.Exit(cli.Interrupted, saveErr)
	}
	outcome, _ := cli.OutcomeOf(exitErr)
	if err := printer.Campaign(&subject.Search, result, outcome); err != nil {
		return err
	}

	// The CI report lists the properties of the searched scenario as passing, unless the search did not get far enough.
	report, searched := reportfile.New("gyre fuzz", printer.Start), s.plan
	report.Seeds = result.Seeds
	report.Facts = [][2]string{{"ran", printer.Totals(result)}}
	if result.Seeds == 0 || runErr != nil || outcome == cli.Inconclusive {
		searched = nil
	}
	return f.CI.Finish(programreport.CI(report, searched, result), exitErr)
}

// replayPrograms runs saved findings of real programs and reports the state of each.
func replayPrograms(cmd *cobra.Command, f *subject.ReplayFlags, files []string) error {
	color, err := f.Colorful()
	if err := cmp.Or(err, f.CI.Check()); err != nil {
		return err
	}
	if err := cmp.Or(buildRequestClientFor(files), buildControlPlaneFor(files)); err != nil {
		return command.ClassifyRunError(err)
	}
	if err := sandbox.Enter(); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "listing what is known so far", "no file was changed")
	defer stop()
	start := time.Now()
	subject := &program.Subject{Search: program.Search{Workers: runtime.GOMAXPROCS(0)}, Known: f.Known}
	c, err := subject.NewReplay(files)
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	printer := programreport.NewPrinter(cmd.OutOrStdout(), cli.NewLive(cmd.ErrOrStderr(), true), f.JSON)
	c.Replayed, c.Found, printer.Color = printer.Replayed, printer.Found, color
	c.Accept, c.StopsAt = f.Accept, f.Stop.Rule().Func()
	subject.NoExplain, subject.Explaining = f.NoExplain, printer.Explaining
	// An explanation takes dozens of runs, which the known findings of a whole corpus are not worth.
	const maxExplained = 3
	c.ExplainKnown = f.Verbose || len(files) <= maxExplained
	stopProgress := printer.KeepAlive()
	result, err := subject.Run(ctx)
	stopProgress()
	printer.Live.Clear()
	if err != nil {
		return command.ClassifyRunError(err)
	}
	exitErr := result.Exit()
	if f.JSON {
		outcome, _ := cli.OutcomeOf(exitErr)
		err = programreport.JSON(cmd.OutOrStdout(), result, outcome, time.Since(start))
	} else {
		_, err = fmt.Fprint(cmd.OutOrStdout(), programreport.Findings(result))
	}
	if err != nil {
		return err
	}
	// Write the requested CI reports, and end with the exit code.
	return f.CI.Finish(programreport.CI(command.ReplayReport(start, len(files)), nil, result), exitErr)
}
