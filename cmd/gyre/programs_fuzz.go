package main

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/report/programreport"
	"gyre/internal/report/reportfile"
	"gyre/internal/shard"
	"gyre/internal/ziti/corpus"
)

// programFuzzFlags are the flags of gyre fuzz that apply to real programs.
var programFuzzFlags = []string{
	"seed", "seeds", "for", "workers", "corpus", "known", "accept", "resume", "shard", "stop-at-first", "json", "junit",
	"sarif", "sarif-at", "summary", "html",
}

// programReplayFlags are the flags of gyre replay that apply to real programs.
var programReplayFlags = []string{"known", "json", "verbose", "color", "junit", "sarif", "sarif-at", "summary", "html"}

// programCampaign validates the flags and returns the campaign on the real programs of s. Without --for and --seeds,
// it lasts for defaultFuzzTime at most.
func (f *fuzzFlags) programCampaign(cmd *cobra.Command, s *programsSubject) (c *program.Campaign, err error) {
	hasCorpus := cmd.Flags().Changed("corpus")
	emptyCorpus, nothingToResume := hasCorpus && f.corpus == "", f.resume && !hasCorpus
	if emptyCorpus || nothingToResume {
		return nil, cli.Usage("--corpus: name the campaign's directory, which has the journal for --resume")
	}
	if f.resume {
		if err := f.restoreProgramFlags(cmd, s.plan); err != nil {
			return nil, err
		}
	}
	if err := applyProgramFlags(cmd, s.plan, programFuzzFlags...); err != nil {
		return nil, err
	}
	if err := f.checkCampaignValues(cmd); err != nil {
		return nil, err
	}

	c = &program.Campaign{
		Search: program.Search{Base: s.plan, First: 1, Workers: f.workers, Reseed: true, For: f.duration},
		Path:   s.name, Known: f.known, Accept: f.accept, Resume: f.resume, StopAtFirst: f.stopAtFirst,
		Flags: journaledFlags(cmd),
	}
	if hasCorpus {
		c.Corpus = f.corpus
	}
	switch {
	case f.seeds != "":
		if c.First, c.Count, err = parseSeedRange(f.seeds); err != nil {
			return nil, err
		}
	case f.seed != "":
		c.First = s.plan.Seed // applyProgramFlags has stored --seed there
	}
	if noLimit := c.For == 0 && c.Count == 0; noLimit {
		c.For = defaultFuzzTime
		c.Casual = true // The user is waiting for an answer, so end soon after the first failure.
	}
	if c.Shard, err = f.parsedShard(); err != nil {
		return nil, err
	}
	return c, f.ci.Check()
}

// checkCampaignValues returns a usage error if --workers, --for or --accept has an invalid value.
func (f *fuzzFlags) checkCampaignValues(cmd *cobra.Command) error {
	switch {
	case f.workers < 1 || f.workers > workersMax:
		return cli.Usage("--workers %d: write a number from 1 to %d", f.workers, workersMax)
	case f.duration < 0 || cmd.Flags().Changed("for") && f.duration == 0:
		return cli.Usage("--for %s: write a positive duration, as in 10m", f.duration)
	case cmd.Flags().Changed("accept") && finding.CheckReason(f.accept) != nil:
		return cli.Usage("--accept: %w", finding.CheckReason(f.accept))
	}
	return nil
}

func (f *fuzzFlags) parsedShard() (s shard.Shard, err error) {
	if f.shard != "" {
		s.Index, s.Count, err = parseShard(f.shard)
	}
	return s, err
}

// restoreProgramFlags sets the flags that the journal of the resumed campaign has saved.
func (f *fuzzFlags) restoreProgramFlags(cmd *cobra.Command, p *program.Plan) error {
	part, err := f.parsedShard()
	if err != nil {
		return err
	}
	flags, path, err := program.JournaledFlags(f.corpus, p, part)
	if err != nil {
		return cli.Usage("--resume: %w", err)
	}
	return f.setJournaledFlags(cmd, flags, path)
}

// fuzz runs a campaign on the scenario. It prints each new finding as soon as it is saved. At the end it lists them
// all, writes the requested CI reports, and returns an error that carries the exit code.
func (s *programsSubject) fuzz(cmd *cobra.Command, f *fuzzFlags) error {
	c, err := f.programCampaign(cmd, s)
	if err != nil {
		return err
	}
	if err := sandbox.Enter(); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "saving what was found", "what was found is saved")
	defer stop()
	const logWithoutTerminal = true
	printer := programreport.NewPrinter(cmd.OutOrStdout(), cli.NewLive(cmd.ErrOrStderr(), logWithoutTerminal), f.json)
	c.Progress, c.Replayed, c.Smaller, c.Found = printer.Progress, printer.Replayed, printer.Shrinking, printer.Found
	result, runErr := c.Run(ctx)
	printer.Live.Clear()
	if result == nil { // The campaign could not begin. After a later error there is still a result to print.
		return classifyRunError(runErr)
	}
	interrupted := ctx.Err() != nil
	programreport.AddNotes(result, c, interrupted)

	unknown := whyInconclusive(c, result)
	exitErr := programsExit(ctx, result, runErr, unknown != "")
	// If the campaign can be resumed, the exit code says so, even if something was found.
	if resumable := ctx.Err() != nil && runErr == nil && c.Corpus != ""; resumable {
		exitErr = cli.Exit(cli.Interrupted, errors.Join(result.FileErrors...))
	}
	outcome, _ := cli.OutcomeOf(exitErr)
	if err := printer.Campaign(c, result, outcome, unknown); err != nil {
		return err
	}

	// The CI report lists the properties of the searched scenario as passing, unless the search did not get far enough.
	report, searched := reportfile.New("gyre fuzz", printer.Start), s.plan
	report.Facts = [][2]string{{"ran", printer.Totals(result)}}
	if noSeedFinished := result.Starved; noSeedFinished || runErr != nil {
		searched = nil
	}
	return f.ci.Finish(programreport.CI(report, searched, result), exitErr)
}

// whyInconclusive says why a campaign without findings would prove nothing. It returns "" if there is no such reason.
func whyInconclusive(c *program.Campaign, result *program.Result) string {
	if result.Starved {
		return "no run ended in time: give more with --for, or shorten the scenario"
	}
	if why := c.Undecided(); why != "" {
		return "no run had a verdict: " + why
	}
	if len(c.Missing) > 0 { // The programs used features that are not simulated.
		return (&program.Outcome{Missing: c.Missing}).Unknown()
	}
	return ""
}

// programsExit returns the error that sets the exit code of a campaign or a replay of real programs, or nil for
// success. err is the error of the run itself. A failing finding takes precedence over an error in writing files, since
// the user must hear of the finding even if it could not be saved.
func programsExit(ctx context.Context, r *program.Result, err error, inconclusive bool) error {
	fileErr := errors.Join(r.FileErrors...)
	switch {
	case err != nil:
		outcome, cause := cli.OutcomeOf(classifyRunError(err))
		return cli.Exit(outcome, errors.Join(cause, fileErr))
	case finding.AnyFails(r.Findings):
		return cli.Exit(cli.Violated, fileErr)
	case fileErr != nil:
		return cli.Exit(cli.BadUsage, fileErr)
	case ctx.Err() != nil:
		return cli.Exit(cli.Interrupted, nil)
	case inconclusive:
		return cli.Exit(cli.Inconclusive, nil)
	}
	return nil
}

// findProgramFindings returns the saved findings of real programs among the paths given to gyre replay, or nil if these
// are meant for the model.
func findProgramFindings(paths []string) ([]string, error) {
	if len(paths) == 0 {
		paths = []string{corpus.Dir}
	}
	files, _ := program.FindSaved(paths) // replaying for the model reports the paths that cannot be read
	if len(files) == 0 {
		return nil, nil
	}
	corpusFiles, _ := corpus.Find(paths)
	isOfModel := func(path string) bool { return strings.HasSuffix(path, corpus.Extension) }
	if i := slices.IndexFunc(corpusFiles, isOfModel); i >= 0 {
		return nil, cli.Usage("%s is a finding of real programs, and %s one of the model: replay them separately",
			files[0], corpusFiles[i])
	}
	return files, nil
}

// replayPrograms runs saved findings of real programs and reports the state of each.
func (f *replayFlags) replayPrograms(cmd *cobra.Command, files []string) error {
	const why = "is for corpus files of the model, and these are real programs"
	if err := allowOnlyFlags(cmd, why, programReplayFlags); err != nil {
		return err
	}
	if err := f.ci.Check(); err != nil {
		return err
	}
	if err := buildControlPlaneFor(files); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	if err := sandbox.Enter(); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "listing what is known so far", "no file was changed")
	defer stop()
	start := time.Now()
	c := program.Campaign{Search: program.Search{Workers: runtime.GOMAXPROCS(0)}, Known: f.known}
	const logWithoutTerminal = true
	printer := programreport.NewPrinter(cmd.OutOrStdout(), cli.NewLive(cmd.ErrOrStderr(), logWithoutTerminal), f.json)
	c.Replayed = printer.Replayed
	result, err := c.Replay(ctx, files)
	printer.Live.Clear()
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	const inconclusive = false // only a search can end without a verdict
	exitErr := programsExit(ctx, result, nil, inconclusive)
	if f.json {
		outcome, _ := cli.OutcomeOf(exitErr)
		err = programreport.JSON(cmd.OutOrStdout(), result, outcome, time.Since(start))
	} else {
		_, err = fmt.Fprint(cmd.OutOrStdout(), programreport.Findings(result))
	}
	if err != nil {
		return err
	}
	// Write the requested CI reports, and end with the exit code.
	return f.ci.Finish(programreport.CI(replayReport(start, len(files)), nil, result), exitErr)
}
