package main

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/report/reportfile"
	"gyre/internal/safefile"
	"gyre/internal/ziti/corpus"
	"gyre/internal/ziti/exhaust"
	"gyre/internal/ziti/report/export"
	"gyre/internal/ziti/report/lifeline"
	"gyre/internal/ziti/report/runpage"
	"gyre/internal/ziti/report/runreport"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

type runFlags struct {
	overrides
	json       bool
	verbose    bool
	measure    bool
	twice      bool
	diskStates int
	history    string
	update     bool
	color      string

	certificate string
	forks       uint64
	linearHTML  string
	svg         string
	html        string
	export      []string
	code        codeFlags
	exhaustive  bool
	search      exhaust.Command
}

// exhaustiveFlags lists the flags that can be combined with --all.
const exhaustiveFlags = "all for algorithm bug without seed set events json color"

// forksMax bounds --forks.
const forksMax = 10_000

// leaderSpin is the default scenario of gyre run.
const leaderSpin = "leader-spin"

// runCommand returns the command gyre run, which runs one scenario and checks its properties.
func runCommand() *cobra.Command {
	var f runFlags
	cmd := &cobra.Command{
		Use:   "run [SCENARIO]",
		Short: "Run a scenario and check its properties",
		Long: `Run runs a scenario and prints the verdicts. For scenarios of your own programs, see gyre build --help.

A scenario of OpenZiti, by default ` + leaderSpin + `, runs in the model of every release. If it has expectations for
only one release, it runs in that one. SCENARIO is a built-in name (see gyre list scenarios), a file, a failure that
gyre fuzz has saved, or - for standard input.

If the scenario has expectations, the exit code says whether they are met. If it has none, or if --seed, --set, --events
or --forks change the run, the exit code says whether a property was violated.

` + exitText,
		Example: `  gyre run
  gyre run leader-spin --algorithm ziti-1.0.0,ziti-2.1.0 --seed 0x2a
  gyre run leader-spin --set latency=80ms -v
  gyre run leader-spin --json | jq .status
  gyre run ./mine.txt --update
  gyre run leader-spin --twice
  gyre run hosting-register --linear-html spin.html`,
		Args:              atMostArgs(1, "one scenario"),
		ValidArgsFunction: completeScenario,
		RunE: func(cmd *cobra.Command, args []string) error {
			name := leaderSpin
			if len(args) > 0 {
				name = args[0]
			}
			s, err := openSubject(name, &f.overrides, f.code.paths != nil)
			if err != nil {
				return err
			}
			return s.run(cmd, &f)
		},
	}
	f.register(cmd, "all")
	flags := cmd.Flags()
	flags.BoolVar(&f.json, "json", false, "print one line of JSON per algorithm, schema "+runreport.Schema)
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "show every property, and what led to each violation")
	flags.BoolVar(&f.measure, "measure", false, "also count requests, log entries, and how long clients had no service")
	flags.BoolVar(&f.twice, "twice", false, "run everything twice to check determinism")
	flags.StringVar(&f.history, "history", "", "write the clients' operations to this file, as JSON")
	flags.IntVar(&f.diskStates, "disk-states", 0, "run again for up to this many "+
		"states in which a power loss can leave the disk")
	flags.BoolVar(&f.update, "update", false, "write the results to the scenario file as its expectations")
	flags.StringVar(&f.certificate, "certificate", "", "write the proof of an endless spin to this file (see gyre verify)")
	flags.Uint64Var(&f.forks, "forks", 0, "after a violation, run this many more runs with other randomness, "+
		"and count those that recover")
	flags.StringVar(&f.linearHTML, "linear-html", "", "write the first non-linearizable history to this file")
	flags.StringVar(&f.svg, "svg", "", "write a chart of the terminators' lifetimes to this file")
	flags.StringVar(&f.html, "html", "", "write an HTML report of the runs to this file (see gyre report)")
	flags.StringArrayVar(&f.export, "export", nil, export.Usage())
	f.code.register(cmd)
	flags.BoolVar(&f.exhaustive, "all", false, strings.ReplaceAll(exhaust.Usage, "\n", " "))
	flags.DurationVar(&f.search.TimeLimit, "for", exhaust.DefaultTimeLimit,
		"with --all: give up after this time, in each release")
	f.registerOrder(cmd)
	flags.StringVar(&f.color, "color", "auto", "auto, always or never")
	registerCompletion(cmd, "color", cobra.FixedCompletions(cli.Colors, cobra.ShellCompDirectiveNoFileComp))
	return cmd
}

// checkExhaustiveFlags refuses flags that conflict with --all, and --for without --all.
func (f *runFlags) checkExhaustiveFlags(cmd *cobra.Command) error {
	if f.exhaustive {
		return allowOnlyFlags(cmd, "cannot be combined with --all", strings.Fields(exhaustiveFlags))
	}
	if cmd.Flags().Changed("for") {
		return cli.Usage("--for needs --all")
	}
	return nil
}

// run runs the scenario in the model: once in each chosen release or, with --all, in every interleaving.
func (s *modelSubject) run(cmd *cobra.Command, f *runFlags) error {
	if err := f.checkExhaustiveFlags(cmd); err != nil {
		return err
	}
	warnIgnored(cmd, "history", "it applies only to real programs")
	warnIgnored(cmd, "disk-states", "it applies only to real programs")
	warnIgnored(cmd, "keep", "it applies only with --code")
	scenario, plan := s.name, s.plan
	if f.code.ci.Asked() {
		return cli.Usage("--junit, --sarif and --summary need --code here (for scenarios without it: gyre replay, gyre fuzz)")
	}
	if userChose := cmd.Flags().Changed("algorithm") || len(f.bugs)+len(f.without) > 0; !userChose {
		f.algorithm = s.impliedAlgorithms(f.algorithm)
	}
	options, err := f.runOptions(cmd)
	if err != nil {
		return err
	}
	if f.exhaustive {
		search := f.search
		search.Plan, search.JSON, search.Out, search.Err = plan, f.json, cmd.OutOrStdout(), cmd.ErrOrStderr()
		search.CommandLine = func(o play.Options) string { return f.reproduceCommand("run", scenario, o.Seed, o.Algorithm) }
		return search.Run(options)
	}
	return f.runAndCheck(cmd, s, options)
}

// impliedAlgorithms returns the releases in which to run the scenario if the user has chosen none. It returns fallback
// if the scenario does not imply any either.
func (s *modelSubject) impliedAlgorithms(fallback string) string {
	// A failure that was saved for a variant (a release with extra bugs or fixes, such as ziti-2.1.0+B24) occurs in no
	// plain release, so run that variant.
	isSavedFailure := s.recorded != ""
	isItsRelease := func(a model.Algorithm) bool { return a.Name == s.release }
	if isSavedFailure && !slices.ContainsFunc(model.Algorithms(), isItsRelease) {
		return s.release
	}
	return defaultAlgorithms(s.plan, fallback)
}

// runAndCheck runs the scenario once for each element of runs, writes the requested files and prints the verdicts.
// The returned error carries the outcome of the command.
func (f *runFlags) runAndCheck(cmd *cobra.Command, s *modelSubject, runs []play.Options) error {
	scenario, plan := s.name, s.plan
	color, err := cli.Colorful(f.color)
	if err != nil {
		return err
	}
	if f.update {
		if err := f.checkUpdatable(cmd, scenario, plan); err != nil {
			return err
		}
	}
	if err := f.checkOutputFlags(); err != nil {
		return err
	}

	report := f.newReport(cmd, s, runs, color)

	// Drop the releases that cannot run the scenario, and make the others record what the flags ask for.
	runs = report.Playable(runs)
	for i := range runs {
		runs[i].Reconfirm = true // Check that a missed deadline is also missed with a much longer one.
		runs[i].Record = f.linearHTML != ""
		runs[i].Measure, runs[i].Forks = f.measure, f.forks
	}
	var recorders []*lifeline.Recorder
	if f.svg != "" {
		recorders = addLifelineRecorders(runs)
	}
	finishExports, err := export.Watch(f.export, plan, runs)
	if err != nil {
		return err
	}
	if err := f.executeRuns(cmd, report, runs); err != nil {
		return err
	}

	// Write the files before printing: the program ends when the reader of its output closes the pipe.
	notes, err := f.writeFiles(scenario, report, recorders)
	err = errors.Join(err, finishExports(report.Runs))
	if err := errors.Join(report.Print(notes), err); err != nil {
		return err
	}
	if f.update && report.Sound() { // The expectations have just been rewritten to match the results.
		return nil
	}
	return report.Exit()
}

// newReport returns the report, still without results, that will print the verdicts of the given runs of s.
func (f *runFlags) newReport(cmd *cobra.Command, s *modelSubject, runs []play.Options, color bool) *runreport.Report {
	hasNoFlags := !f.anyGiven(cmd) && f.forks == 0
	onlyChoosesReleases := !f.changesRun(cmd, runs) && f.forks == 0
	return &runreport.Report{
		Plan: s.plan, Scenario: s.name, Recorded: s.recorded,
		Set: f.set, Settings: f.settingsOf, Chosen: f.algorithm, Forks: f.forks > 0, Update: f.update,
		Plain: hasNoFlags, AsWritten: onlyChoosesReleases,
		W: cmd.OutOrStdout(), Color: color, Verbose: f.verbose, JSON: f.json,
		Command: func(seed *sim.Seed, algorithms ...model.Algorithm) string {
			return f.reproduceCommand("run", s.name, seed, algorithms...)
		},
	}
}

// executeRuns runs the scenario with each element of all and stores the results in r.Runs. If the user asked for
// all releases as text, it also runs the OpenZiti versions that differ from those releases, and stores their
// results in r.Others.
func (f *runFlags) executeRuns(cmd *cobra.Command, r *runreport.Report, all []play.Options) error {
	requested := len(all)
	allReleasesUnchanged := f.algorithm == "all" && len(f.bugs) == 0 && len(f.without) == 0
	if allReleasesUnchanged && !f.json && len(all) > 1 {
		all = append(all, r.WithVersions(all)...)
	}
	stop := showProgress(cmd.ErrOrStderr(), r.Plan, all)
	defer stop()
	for run := range runreport.PlayAll(r.Plan, all, f.twice) {
		if run.Err != nil {
			return cli.Exit(cli.BadUsage, run.Err)
		}
		r.Add(run)
	}
	r.Runs, r.Others = r.Runs[:requested:requested], r.Runs[requested:]
	return nil
}

// checkOutputFlags checks that the output files can be written and that --forks is within its limit, so that a
// mistake shows before the runs.
func (f *runFlags) checkOutputFlags() error {
	if f.forks > forksMax {
		return cli.Usage("--forks %d is over the limit of %d", f.forks, forksMax)
	}
	return reportfile.Writable([][2]string{{"--certificate", f.certificate}, {"--linear-html", f.linearHTML},
		{"--svg", f.svg}, {"--html", f.html}})
}

// writeFiles writes the files that the flags request, and returns notes for the user about them. It stops at the
// first error.
func (f *runFlags) writeFiles(scenario string, r *runreport.Report, recorders []*lifeline.Recorder) (
	notes []string, err error) {
	// note records the text that a step returned and passes its error on.
	note := func(text string, err error) error {
		notes = append(notes, text)
		return err
	}
	if f.certificate != "" {
		err = note(f.writeCertificate(r))
	}
	if f.linearHTML != "" && err == nil {
		err = note(f.writeLinearHTML(r.Runs))
	}
	if f.svg != "" && err == nil {
		err = writeSVG(r, f.svg, recorders)
	}
	if f.html != "" && err == nil {
		err = runpage.Save(f.html, runpage.Build(r.Runs, r.Repeat()))
	}
	if f.update && err == nil && r.Sound() {
		err = note(f.updateExpectations(scenario, r))
	}
	return notes, err
}

// checkUpdatable returns a usage error unless --update can rewrite the scenario. That needs a writable scenario
// file with expectations, and no flag that changes the run.
func (f *runFlags) checkUpdatable(cmd *cobra.Command, scenario string, plan *plan.Plan) error {
	_, builtin := scenarios.Load(scenario)
	switch {
	case builtin:
		return cli.Usage("--update: %s is built in (give the path of its file, as in scenarios/stories/%s.txt)",
			scenario, scenario)
	case scenario == standardInput:
		return cli.Usage("--update: standard input cannot be rewritten (give the path of a file)")
	case strings.HasSuffix(scenario, corpus.Extension):
		return cli.Usage("--update: %s is a saved failure (gyre replay --update accepts what has changed)", scenario)
	case f.anyGiven(cmd):
		return cli.Usage("--update: the expectations describe the run without flags " +
			"(omit --algorithm, --seed, --set, --events)")
	case len(plan.Expect) == 0:
		return cli.Usage("--update: %s has no expectations (add a line: expect no-spin)", scenario)
	}
	if err := safefile.Writable(scenario); err != nil {
		return cli.Usage("--update: %w", err)
	}
	return nil
}

// updateExpectations replaces the expectations in the scenario file with the results of the runs, and returns a
// note for the user.
func (f *runFlags) updateExpectations(path string, r *runreport.Report) (string, error) {
	text, err := readScenarioFile(path)
	if err != nil {
		return "", err
	}
	var outcomes []*play.Outcome
	for _, o := range r.Runs {
		outcomes = append(outcomes, o.Outcome)
	}
	updated := play.Update(text, outcomes...)
	if updated == text {
		return "expectations unchanged", nil
	}
	if err := safefile.Replace(path, updated); err != nil {
		return "", cli.Usage("--update: %w", err)
	}
	return "expectations updated in " + path, nil
}
