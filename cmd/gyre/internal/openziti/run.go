package openziti

import (
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/report/reportfile"
	"gyre/internal/safefile"
	"gyre/internal/textfile"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/report/export"
	"gyre/internal/ziti/report/lifeline"
	"gyre/internal/ziti/report/runpage"
	"gyre/internal/ziti/report/runreport"
	"gyre/internal/ziti/study/exhaust"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// RunFlags are the flags of gyre run for OpenZiti.
type RunFlags struct {
	// These are for other subjects too, so the caller registers and sets them.
	command.OutputFlags
	Twice bool
	HTML  string
	CI    command.Reports

	Overrides
	Export  []string // It applies to real programs too.
	measure bool
	update  bool
	seeds   runreport.Seeds

	certificate string
	forks       uint64
	linearHTML  string
	svg         string
	code        codeFlags
	exhaustive  bool
	search      exhaust.Command
}

// exhaustiveFlags lists the flags that can be combined with --all.
const exhaustiveFlags = "all for algorithm bug without seed set events json color"

const allReleasesRun = "a run of the model compares its releases, and so needs all of them"

// forksMax bounds --forks.
const forksMax = 10_000

// Register adds the flags to cmd.
func (f *RunFlags) Register(cmd *cobra.Command) {
	f.Overrides.Register(cmd, "all")
	flags := cmd.Flags()
	flags.String("seeds", "", "run the seeds A..B (N is 1..N), count the results, and fail if any seed fails")
	flags.BoolVar(&f.measure, "measure", false, "also count requests, log entries, and how long clients had no service")
	flags.BoolVar(&f.update, "update", false, "write the results to the scenario file as its expectations")
	flags.StringVar(&f.certificate, "certificate", "", "write the proof of an endless spin to this file (see gyre verify)")
	flags.Uint64Var(&f.forks, "forks", 0, "after a violation, run this many more runs with other randomness, "+
		"and count those that recover")
	flags.StringVar(&f.linearHTML, "linear-html", "", "write porcupine's picture of a contradiction to this file")
	flags.StringVar(&f.svg, "svg", "", "write a chart of the terminators' lifetimes to this file")
	flags.StringArrayVar(&f.Export, "export", nil, export.Usage())
	f.code.register(cmd)
	flags.BoolVar(&f.exhaustive, "all", false, strings.ReplaceAll(exhaust.Usage, "\n", " "))
	flags.DurationVar(&f.search.TimeLimit, "for", exhaust.DefaultTimeLimit,
		"with --all: give up after this time, in each release")
	f.RegisterOrder(cmd)
}

// checkExhaustiveFlags refuses flags that conflict with --all, and --for without --all.
func (f *RunFlags) checkExhaustiveFlags(cmd *cobra.Command) error {
	if f.exhaustive {
		return command.AllowOnlyFlags(cmd, "cannot be combined with --all", strings.Fields(exhaustiveFlags))
	}
	if cmd.Flags().Changed("for") {
		keep := func(flag string) bool {
			return slices.Contains(strings.Fields("for algorithm bug without seed set"), flag)
		}
		return command.Refuse("in gyre run, --for needs --all", command.Rewritten(cmd, "run", keep)+" --all",
			command.Rewritten(cmd, "fuzz", keep))
	}
	return nil
}

// Run runs the scenario in the model: once in each chosen release or, with --all, in every interleaving. With --code
// it runs OpenZiti's real code beside the model.
func (s *Scenario) Run(cmd *cobra.Command, f *RunFlags) error {
	if err := f.checkExhaustiveFlags(cmd); err != nil {
		return err
	}
	if err := f.parseSeeds(cmd); err != nil {
		return err
	}
	if f.code.paths != nil {
		return s.runOnCode(cmd, f)
	}
	command.WarnIgnored(cmd, "failfast", allReleasesRun)
	command.WarnIgnored(cmd, "stop-at-first", allReleasesRun)
	command.WarnIgnored(cmd, "keep", "it applies only with --code")
	if s.test != nil && f.asksOnlyForVerdict(cmd) && s.name != standardInput {
		return s.runTest(cmd, f)
	}
	scenario, plan := s.name, s.plan
	options, err := s.chooseRuns(cmd, &f.Overrides)
	if err != nil {
		return err
	}
	if f.exhaustive {
		if err := f.checkCanRun(cmd, plan, options); err != nil {
			return err
		}
		search := f.search
		search.Plan, search.JSON, search.Out, search.Err = plan, f.JSON, cmd.OutOrStdout(), cmd.ErrOrStderr()
		search.CommandLine = func(o play.Options) string { return f.reproduceCommand("run", scenario, o.Seed, o.Algorithm) }
		return search.Run(options)
	}
	return f.runAndCheck(cmd, s, options)
}

// asksOnlyForVerdict reports whether no flag changes the run, or asks for more than a replay can tell.
func (f *RunFlags) asksOnlyForVerdict(cmd *cobra.Command) (only bool) {
	only = true
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		only = only && slices.Contains(reportfile.WithFlags("color"), flag.Name) && flag.Name != "html"
	})
	return only
}

// runTest runs a regression test as gyre replay does.
func (s *Scenario) runTest(cmd *cobra.Command, f *RunFlags) error {
	replayer := Replay{OutputFlags: f.OutputFlags, CI: f.CI}
	return replayer.Run(cmd, []string{s.name})
}

// runAndCheck runs the scenario once for each element of runs, writes the requested files and prints the verdicts.
// The returned error carries the outcome of the command.
func (f *RunFlags) runAndCheck(cmd *cobra.Command, s *Scenario, runs []play.Options) error {
	scenario, plan := s.name, s.plan
	color, err := cli.Colorful(f.Color)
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

	start, report := time.Now(), f.newReport(cmd, s, runs, color)

	// Drop the releases that cannot run the scenario, and make the others record what the flags ask for.
	runs = report.Playable(cmd.Context(), runs)
	for i := range runs {
		runs[i].Measure, runs[i].Forks = f.measure, f.forks
	}
	var recorders []*lifeline.Recorder
	if f.svg != "" {
		recorders = addLifelineRecorders(runs)
	}
	finishExports, err := export.Watch(f.Export, plan, runs)
	if err != nil {
		return err
	}
	signals := &lateInterrupt{w: cmd.ErrOrStderr()}
	defer signals.stop()
	report.Interrupted = signals.hasOccurred
	if err := f.execute(cmd, report, runs); err != nil {
		return err
	}
	isIncomplete := signals.hasOccurred()
	f.update = f.update && !isIncomplete

	// Doubts and advice may take further runs, which are made when they are printed.
	report.W = report.Live.Beside(report.W)
	stopBusy := report.Live.Busy()
	// Write the files before printing: the program ends when the reader of its output closes the pipe.
	notes, err := f.writeFiles(scenario, report, recorders)
	err = errors.Join(err, finishExports(report.Runs))
	err = errors.Join(report.Print(notes), err)
	stopBusy()
	exitErr := report.Exit()
	if f.update && report.Sound() && err == nil {
		exitErr = report.ExitAfterUpdate()
	}
	if isIncomplete {
		exitErr = interruptedExit(exitErr)
	}
	exitErr = cli.Join(exitErr, err)
	forCI := reportfile.New("gyre run", start)
	if f.CI.Asked() {
		report.AddTo(forCI)
	}
	return f.CI.Finish(forCI, exitErr)
}

// newReport returns the report, still without results, that will print the verdicts of the given runs of s.
func (f *RunFlags) newReport(cmd *cobra.Command, s *Scenario, runs []play.Options, color bool) *runreport.Report {
	r := s.newReport(cmd, &f.Overrides, runs)
	r.Seeds, r.Twice, r.Forks, r.Update = f.seeds, f.Twice, f.forks > 0, f.update
	r.Color, r.Verbose, r.JSON = color, f.Verbose, f.JSON
	if f.forks > 0 || f.seeds.Count > 0 {
		r.Plain, r.AsWritten = false, false
	}
	r.Sample = r.Sample && f.seeds.Count == 0 && !f.update
	return r
}

// seedsMax bounds --seeds.
const seedsMax = 100_000

// parseSeeds sets f.seeds from --seeds, and refuses the flags that are about a single seed.
func (f *RunFlags) parseSeeds(cmd *cobra.Command) error {
	if !cmd.Flags().Changed("seeds") {
		return nil
	}
	for _, flag := range []string{"seed", "order", "update", "twice", "code"} {
		if cmd.Flags().Changed(flag) {
			return cli.Usage("--%s is about one seed, and cannot be combined with --seeds", flag)
		}
	}
	first, count, err := command.ParseSeedRange(cmd.Flag("seeds").Value.String())
	if err != nil {
		return err
	}
	if count > seedsMax {
		return cli.Usage("--seeds: %d seeds are over the limit of %d (gyre fuzz has none)", count, seedsMax)
	}
	f.seeds = runreport.Seeds{First: first, Count: int(count)}
	return nil
}

// checkOutputFlags checks that --forks is within its limit, so that a mistake shows before the runs.
func (f *RunFlags) checkOutputFlags() error {
	if f.forks > forksMax {
		return cli.Usage("--forks %d is over the limit of %d", f.forks, forksMax)
	}
	return nil
}

// writeFiles writes the files that the flags request, and returns notes for the user about them. It stops at the
// first error.
func (f *RunFlags) writeFiles(scenario string, r *runreport.Report, recorders []*lifeline.Recorder) (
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
		err = note(f.writeLinearHTML(r))
	}
	if f.svg != "" && err == nil {
		err = writeSVG(r, f.svg, recorders)
	}
	if f.HTML != "" && err == nil {
		err = reportfile.SavePage(f.HTML, runpage.Build(r.Example(), r.RunsToCompare()...))
	}
	if f.update && err == nil && r.Sound() {
		err = note(f.updateExpectations(scenario, r))
	}
	return notes, err
}

// checkUpdatable returns a usage error unless --update can rewrite the scenario. That needs a writable scenario
// file with expectations, and no flag that changes the run.
func (f *RunFlags) checkUpdatable(cmd *cobra.Command, scenario string, plan *plan.Plan) error {
	_, builtin := scenarios.Load(scenario)
	switch {
	case builtin:
		return cli.Usage("--update: %s is built in (give the path of its file, as in scenarios/stories/%s.txt)",
			scenario, scenario)
	case scenario == standardInput:
		return cli.Usage("--update: standard input cannot be rewritten (give the path of a file)")
	case corpus.Is(scenario):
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
func (f *RunFlags) updateExpectations(path string, r *runreport.Report) (string, error) {
	data, err := os.ReadFile(path) // The readers of scenarios would change its line ends and its encoding.
	if err != nil {
		return "", cli.Usage("--update: %w", err)
	}
	text := textfile.Decode(data)
	if _, err := plan.Parse(path, textfile.UnixLineEnds(text)); err != nil {
		text = string(textfile.PlainLine([]byte(text))) // Pasting may have added invisible characters.
	}
	if _, err := plan.Parse(path, textfile.UnixLineEnds(text)); err != nil {
		return "", cli.Usage("--update: %s is compressed, or has changed during the run (save it as text)", path)
	}
	updated := play.Update(text, r.Outcomes()...)
	if updated == text {
		return "expectations unchanged", nil
	}
	if updated, err = textfile.EncodeLike(data, updated); err == nil {
		err = safefile.Replace(path, updated)
	}
	if err != nil {
		return "", cli.Usage("--update: %w", err)
	}
	return "expectations updated in " + path, nil
}

// ExportedFiles returns the files that the values of --export name.
func ExportedFiles(exports []string) []reportfile.Output { return export.Outputs(exports) }
