package main

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/report/reportfile"
	"gyre/internal/ziti/fuzz"
	"gyre/internal/ziti/report/fuzzreport"
	"gyre/sim"
)

// A modelJournal is the journal of a campaign on the model.
type modelJournal = fuzz.Journal

func defaultStrategy() string { return fuzz.Strategies()[0][0] }

func completeStrategies(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
	var offers []cobra.Completion
	for _, s := range fuzz.Strategies() {
		offers = append(offers, cobra.CompletionWithDesc(s[0], s[1]))
	}
	return offers, cobra.ShellCompDirectiveNoFileComp
}

func strategyNames() string {
	var names []string
	for _, s := range fuzz.Strategies() {
		names = append(names, s[0])
	}
	return strings.Join(names, ", ")
}

// fuzz runs a campaign on the model: it generates scenarios from seeds, then shrinks each new kind of failure and saves
// it to the corpus. A scenario of the model is refused as an argument, because --scenario is the way to vary one.
func (s *modelSubject) fuzz(cmd *cobra.Command, f *fuzzFlags) error {
	if s.plan != nil {
		return cli.Usage("%s is not a scenario of real programs (for the model: gyre fuzz --scenario %s)", s.name, s.name)
	}
	if err := checkModelIsIntended(cmd); err != nil {
		return err
	}
	if f.resume {
		if err := f.restoreFlags(cmd); err != nil {
			return err
		}
	}
	config, err := f.campaignConfig(cmd)
	if err != nil {
		return err
	}
	config.Flags = journaledFlags(cmd) // saved for --resume
	color, err := cli.Colorful(f.color)
	if err != nil {
		return err
	}
	if err := f.ci.Check(); err != nil {
		return err
	}
	base, err := findBase(cmd, f.base)
	if err != nil {
		return err
	}
	if base != nil {
		defer base.Close()
		config.Base = fuzz.BuildIn(base.Dir)
	}
	return f.runCampaign(cmd, config, color)
}

// runCampaign runs a campaign on the model, prints its progress and its result, and writes the reports for CI.
func (f *fuzzFlags) runCampaign(cmd *cobra.Command, config fuzz.Config, color bool) error {
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "finishing the current runs", fuzzreport.Saved(config.Corpus))
	defer stop()
	start := time.Now()
	printer := &fuzzreport.Printer{
		Config: &config, Color: color, JSON: f.json, Verbose: f.verbose, Newest: f.current,
		Variant: len(f.bugs)+len(f.without) > 0, Out: cmd.OutOrStdout(), Live: cli.NewLive(cmd.ErrOrStderr(), true),
	}
	config.Progress = printer.Progress
	config.Found = printer.Found
	config.Note = func(text string) {
		printer.Live.Clear()
		fmt.Fprintf(cmd.ErrOrStderr(), "gyre: %s\n", text)
	}
	if !f.json {
		printer.Head()
	}
	result, err := fuzz.Run(ctx, config)
	printer.Live.Clear()
	if result == nil {
		return cli.Exit(cli.BadUsage, err)
	}

	// If an error has ended the campaign, the findings until then are still printed.
	exitErr := f.campaignExit(result, err)
	if !f.json {
		printer.Summary(result)
	} else if err := printer.Encode(result); err != nil {
		return err
	}
	if f.ci.HTML != "" {
		f.ci.History, _ = fuzz.ReadHistory(config.Corpus) // it has just been written
	}
	return f.ci.Finish(fuzzreport.CI(reportfile.New("gyre fuzz", start), result, &config), exitErr)
}

// campaignExit returns the error that sets the exit code. The findings decide it, unless err has ended the campaign.
func (f *fuzzFlags) campaignExit(result *fuzz.Result, err error) error {
	switch {
	case errors.As(err, new(sim.Fault)): // a bug in Gyre
		return cli.Exit(cli.InternalError, err)
	case err != nil:
		return cli.Exit(cli.BadUsage, fmt.Errorf("%w\nthe campaign ended early: resume it with %s", err,
			fuzzreport.Resume(f.corpus)))
	}
	return fuzzreport.Exit(result)
}
