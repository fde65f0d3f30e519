package openziti

import (
	"slices"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/textfile"
	"gyre/internal/ziti/campaign/vacuity"
	"gyre/internal/ziti/report/runreport"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// This file chooses and makes the runs of a scenario. The verbs share it, so that they show the same run.

// chooseRuns returns the options of a run for each release that the user has chosen, or that the scenario implies.
func (s *Scenario) chooseRuns(cmd *cobra.Command, o *Overrides) ([]play.Options, error) {
	if !cmd.Flags().Changed("algorithm") || o.algorithm == "" {
		o.algorithm = "all"
		if len(o.bugs)+len(o.without) == 0 {
			o.algorithm = s.impliedAlgorithms(o.algorithm)
		}
	}
	runs, err := o.runOptions(cmd, s.plan)
	s.allowVerdict(runs)
	return runs, err
}

// allowVerdict lengthens a saved or shrunk scenario if it is to run in another version than its own. It ends as soon as
// its own version has failed, and another may not even have created a terminator by then.
func (s *Scenario) allowVerdict(runs []play.Options) {
	isOther := func(o play.Options) bool { return o.Algorithm.FullName() != s.savedFor }
	if s.savedFor != "" && slices.ContainsFunc(runs, isOther) {
		s.plan = generate.UntilVerdict(s.plan)
	}
}

// impliedAlgorithms returns the releases in which to run the scenario if the user has chosen none. It returns fallback
// if the scenario does not imply any either.
func (s *Scenario) impliedAlgorithms(fallback string) string {
	// A failure that was saved for a variant (a release with extra bugs or fixes, such as ziti-2.1.0+B24) occurs in no
	// plain release, so run that variant. A regression test is about one release, too.
	saved, _ := model.ByFullName(s.release)
	released, _, _ := model.ForVersion(saved.Version)
	isItsRelease := func(a model.Algorithm) bool { return a.Name == saved.Name }
	isVariant := !slices.ContainsFunc(append(model.Algorithms(), released), isItsRelease)
	if s.test != nil || s.recorded != "" && isVariant {
		return s.release
	}
	return defaultAlgorithms(s.plan, fallback)
}

// newReport returns the report, still without results, on the given runs of the scenario.
func (s *Scenario) newReport(cmd *cobra.Command, o *Overrides, runs []play.Options) *runreport.Report {
	chosen := ""
	if cmd.Flags().Changed("algorithm") {
		chosen = o.algorithm
	}
	var omissions []cli.Note
	for _, gap := range vacuity.Dropped(s.plan, o.settings()) {
		omissions = append(omissions, cli.Omit(cmd.Context(), "%s", gap.Why))
	}
	for i := 0; i < len(runs) && chosen != "" && chosen != "all"; i++ {
		for _, gap := range vacuity.Unused(s.plan, runs[i].Algorithm) {
			omissions = append(omissions, cli.Omit(cmd.Context(), "%s", gap.Why))
		}
	}
	return &runreport.Report{
		Omissions: omissions,
		Plan:      s.plan, Scenario: s.name, Recorded: s.recorded, Set: o.settings(), Chosen: o.algorithm,
		Plain: !o.anyGiven(cmd), AsWritten: !o.changesRun(cmd, runs),
		Sample: plan.LacksSeed(textfile.Plain(s.text)) && !cmd.Flags().Changed("seed") && o.order == nil,
		IsDemo: cmd.Flags().NArg()+cmd.Flags().NFlag() == 0,
		W:      cmd.OutOrStdout(), Live: cli.NewLive(cmd.ErrOrStderr(), true /* also in a log */),
		Command: func(c runreport.Command) string { return o.commandLine(s.name, chosen, c) },
	}
}

// execute makes the runs of a report. If the user has asked for all releases, and not for JSON, it also runs the
// versions of OpenZiti that differ from those releases.
func (o *Overrides) execute(cmd *cobra.Command, r *runreport.Report, runs []play.Options) error {
	requested := len(runs)
	if requested == 0 {
		return cli.Usage("--algorithm %s: none of them can run %s (name one, to see why)", o.algorithm, r.Plan.Name)
	}
	for i := range runs {
		runs[i].Reconfirm = true // Check that a missed deadline is also missed with a much longer one.
	}
	allReleasesUnchanged := o.algorithm == "all" && len(o.bugs) == 0 && len(o.without) == 0
	if hasRates := r.Sample || r.Seeds.Count > 0; allReleasesUnchanged && r.JSON && requested > 1 && hasRates {
		if err := o.countEveryVersion(cmd, r, runs); err != nil {
			return err
		}
	}
	if allReleasesUnchanged && !r.JSON && requested > 1 {
		runs = append(runs, r.WithVersions(runs)...)
	}
	stopBusy := r.Live.Busy()
	defer func() { stopBusy() }()
	watch := func(runs []play.Options) func() { // The bar takes the place of that line.
		stopBusy()
		stopBar := showProgress(cmd.ErrOrStderr(), r.Plan, runs)
		return func() {
			stopBar()
			stopBusy = r.Live.Busy()
		}
	}
	if err := r.Execute(runs, requested, watch); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	return nil
}

// countEveryVersion gives a report in JSON the rates that its text would have.
func (o *Overrides) countEveryVersion(cmd *cobra.Command, r *runreport.Report, runs []play.Options) error {
	text, runs := *r, slices.Clone(runs)
	text.JSON, text.Twice, r.EveryVersion = false, false, &text
	for i := range runs {
		runs[i].Observers, runs[i].Forks = nil, 0
	}
	return o.execute(cmd, &text, runs)
}

// evaluate returns the report that gyre run would print with the same flags. But by default, a saved failure runs only
// in the release that it records.
func (s *Scenario) evaluate(cmd *cobra.Command, o *Overrides) (*runreport.Report, error) {
	if o.algorithm == "" && (s.recorded != "" || s.risen != nil) {
		if err := cmd.Flags().Set("algorithm", s.release); err != nil {
			return nil, err
		}
	}
	runs, err := s.chooseRuns(cmd, o)
	if err != nil {
		return nil, err
	}
	r := s.newReport(cmd, o, runs)
	return r, o.execute(cmd, r, r.Playable(cmd.Context(), runs))
}
