package openziti

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/gitbase"
	"gyre/internal/report/reportfile"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/internal/ziti/campaign/guilty"
	"gyre/internal/ziti/report/fuzzreport"
	"gyre/sim"
)

// FuzzFlags are the flags of gyre fuzz for OpenZiti.
type FuzzFlags struct {
	// SearchFlags and CI are for other subjects too, so the caller registers and sets them.
	*command.SearchFlags
	CI command.Reports

	algorithmFlags
	holds     string
	scenario  string
	baseline  string
	strategy  string
	noShrink  bool
	leaveOut  []string
	faultFree bool
	code      []string
	current   bool          // current is set if the campaign runs the newest release and the reference by default.
	earlier   *fuzz.Journal // earlier is the journal of the campaign that --resume continues.

	keepsAlgorithms bool // The campaign is resumed, and the flags choose no other algorithms than its journal has.
}

// Register adds the flags, and their completions, to cmd.
func (f *FuzzFlags) Register(cmd *cobra.Command) {
	flags := cmd.Flags()
	f.algorithmFlags.register(cmd, "")
	flags.Lookup("algorithm").Usage += " (default: the newest release and the reference)"
	flags.StringSliceVar(&f.set, "set", nil, "change a setting in every scenario, as in latency=40ms")
	command.RegisterCompletion(cmd, "set", completeSettings)
	flags.StringVar(&f.holds, "holds", "",
		"algorithm to compare with: ignore violations that it shares in the same scenario")
	command.RegisterCompletion(cmd, "holds", completeAlgorithms)
	flags.StringVar(&f.scenario, "scenario", "", "run variations of this scenario, not generated scenarios")
	flags.StringVar(&f.baseline, "baseline", "",
		"`FILE` with the rates to compare with, or "+noBaseline+
			" (default: that in a --known directory, or else in the corpus)")
	flags.StringVar(&f.strategy, "strategy", defaultStrategy(), "how scenarios are generated: "+strategyNames())
	flags.BoolVar(&f.noShrink, "no-shrink", false, "save findings without shrinking them")
	flags.StringSliceVar(&f.leaveOut, "leave-out", nil, "directives that are never generated, as in delete,deny")
	flags.BoolVar(&f.faultFree, "fault-free", false, "inject no faults, only changes by the operator")
	f.registerCode(cmd)
	command.RegisterCompletion(cmd, "strategy", completeStrategies)
	command.RegisterCompletion(cmd, "scenario", CompleteScenario)
}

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

// Fuzz runs a campaign on the model: it generates scenarios from seeds, then shrinks each new kind of failure and saves
// it to the corpus. With --code it compares the model with OpenZiti's real code instead.
func Fuzz(cmd *cobra.Command, f *FuzzFlags) error {
	if f.code != nil {
		return f.fuzzCode(cmd)
	}
	if f.Resume {
		if err := f.restoreFlags(cmd); err != nil {
			return err
		}
	}
	config, err := f.campaignConfig(cmd)
	if err != nil {
		return err
	}
	config.Flags = command.JournaledFlags(cmd) // saved for --resume
	color, err := cli.Colorful(f.Color)
	if err != nil {
		return err
	}
	if err := f.CI.Check(); err != nil {
		return err
	}
	base, err := command.FindBase(cmd, f.Base)
	if err != nil {
		return err
	}
	var done func()
	config.Base, done = guilty.OpenEarlier(cmd.Context(), f.Base)
	defer done()
	if base != nil {
		defer base.Close()
		config.AgainstBase = true
		if config.Base == nil {
			config.Base = unchangedModel
		}
	}
	return f.runCampaign(cmd, config, base, color)
}

// runCampaign runs a campaign on the model, prints its progress and its result, and writes the reports for CI.
// base is nil without --base.
func (f *FuzzFlags) runCampaign(cmd *cobra.Command, config fuzz.Config, base *gitbase.Base, color bool) error {
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "finishing the current runs", fuzzreport.Saved(&config))
	defer stop()
	start := time.Now()
	printer := &fuzzreport.Printer{
		Config: &config, Color: color, JSON: f.JSON, Verbose: f.Verbose, Newest: f.current,
		Variant: len(f.bugs)+len(f.without) > 0, Out: cmd.OutOrStdout(), Live: cli.NewLive(cmd.ErrOrStderr(), true),
	}
	config.Progress = printer.Progress
	config.Found = printer.Found
	config.Note = func(note cli.Note) {
		printer.Live.Clear()
		fmt.Fprintln(cmd.ErrOrStderr(), "gyre:", note.Text)
	}
	if !f.JSON {
		printer.Head()
	}
	result, err := fuzz.RunAndBlame(ctx, config, func(result *fuzz.Result) guilty.Options {
		show := func(text string) { printer.Live.Show(func() string { return text }) }
		begin := func() { printer.Pending(cmd.ErrOrStderr(), result) }
		options := guilty.Options{Base: base, Progress: show, Begin: begin, Found: printEdit(cmd, printer.Live)}
		if config.Corpus != "" && !config.NoJournal { // A new campaign would not blame the saved findings.
			options.Resume = config.ResumeCommand()
			if f.Base != "" { // The journal does not have it.
				options.Resume += " --base " + cli.Quote(f.Base)
			}
		}
		return options
	})
	if err == nil && base != nil {
		printer.Live.Show(func() string { return "checking which changed statements the runs have reached" })
		result.MeasureReach(ctx, &config, base, func(release string) string { return withRelease(cmd, release) })
	}
	printer.Live.Clear()
	if result == nil {
		return cli.Exit(cli.BadUsage, err)
	}

	// If an error has ended the campaign, the findings until then are still printed.
	exitErr := campaignExit(&config, result, err)
	if !f.JSON {
		printer.Summary(result)
	} else if err := printer.Encode(result); err != nil {
		return err
	}
	if f.CI.HTML != "" {
		f.CI.History, _ = fuzz.ReadHistory(config.Corpus) // it has just been written
	}
	report := reportfile.New("gyre fuzz", start)
	if f.CI.Asked() {
		fuzzreport.CI(report, result, &config)
	}
	return f.CI.Finish(report, exitErr)
}

// printEdit returns the function that shows a guilty edit while the search for those of other findings goes on.
func printEdit(cmd *cobra.Command, live *cli.Live) func(text string) {
	return func(text string) {
		live.Clear()
		fmt.Fprint(cmd.ErrOrStderr(), text)
	}
}

// withRelease returns the user's command with another release. It leaves out the flags that may not fit that one, and
// those that would continue this campaign or accept its findings.
func withRelease(cmd *cobra.Command, release string) string {
	dropped := []string{"algorithm", "bug", "without", "holds", "resume", "accept"}
	flags := command.GivenFlags(cmd, func(name string) bool { return !slices.Contains(dropped, name) })
	return command.Line([]string{"fuzz", "-a", release}, flags)
}

// campaignExit returns the error that sets the exit code. err, which may be nil, has ended the campaign.
func campaignExit(config *fuzz.Config, result *fuzz.Result, err error) error {
	switch {
	case errors.As(err, new(sim.Fault)): // a bug in Gyre
		return cli.Exit(cli.InternalError, err)
	case err != nil:
		return cli.Join(fuzzreport.Exit(result),
			cli.Usage("%w\nthe campaign ended early: resume it with %s", err, config.ResumeCommand()))
	}
	return fuzzreport.Exit(result)
}
