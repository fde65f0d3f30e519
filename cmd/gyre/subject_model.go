package main

import (
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/openziti"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/textfile"
	"gyre/internal/ziti/baseline"
	"gyre/internal/ziti/corpus"
	"gyre/internal/ziti/report/clustertrace"
	"gyre/internal/ziti/report/fuzzreport"
	"gyre/internal/ziti/report/sweeppage"
	"gyre/internal/ziti/sweep"
	"gyre/scenarios"
	"gyre/scenarios/corpusfile"
)

// modelSubject is the model of OpenZiti, and with --code its real code too.
var modelSubject = &subject{
	name: "the model of OpenZiti",
	flags: map[string]string{
		"run": "algorithm bug without set events order all for certificate forks linear-html measure svg update " +
			"code keep export twice",
		"fuzz": "algorithm bug without set holds scenario baseline strategy no-shrink leave-out fault-free code " +
			"base workers corpus known resume",
		"replay": "known update",
		"shrink": "algorithm bug without set events seed holds property",
		"trace":  "algorithm bug without set events seed order from to at near",
		"report": "algorithm bug without set events seed",
		"debug":  "algorithm bug without set events seed",
	},
	ignored: map[string]string{
		"run": "disk-states history no-explain", "fuzz": "no-explain", "replay": "no-explain", "trace": "full",
	},
	owns: func(_, path string) bool {
		return strings.HasSuffix(path, corpus.Extension) || strings.HasSuffix(path, baseline.Extension)
	},
	findSaved: func(dir string) ([]string, error) {
		paths, err := corpus.Find([]string{dir})
		return append(paths, baseline.FindRegressions([]string{dir})...), err
	},
	open: func(name string, file scenarioFile) (target, error) {
		return modelScenario{name, file}, nil
	},
	replay: replayModel,
}

// The verbs import nothing of OpenZiti. This is what they need of it, besides modelSubject.
var (
	modelCommands       = openziti.Commands
	modelRules          = fuzzreport.Rules
	findScenario        = openziti.FindScenario
	completeScenario    = openziti.CompleteScenario
	completeNodes       = openziti.CompleteNodes
	isSweepMap          = sweep.IsMap
	reportSweepMap      = sweeppage.Report
	reportModelCampaign = openziti.ReportCampaign
)

const (
	defaultCorpus = corpus.Dir
	hiddenEvents  = clustertrace.Noise // what gyre trace shows only with --all
)

// A scenarioFile is the name and the text of a scenario.
type scenarioFile = scenarios.File

func isBuiltinScenario(name string) bool {
	_, ok := scenarios.Load(name)
	return ok
}

func hasCorpusExtension(name string) bool { return strings.HasSuffix(name, corpus.Extension) }

// modelFlags has the values of the model's flags. Each verb uses one field.
type modelFlags struct {
	run       openziti.RunFlags
	fuzz      openziti.FuzzFlags
	shrink    openziti.ShrinkFlags
	overrides openziti.Overrides // of the other verbs
}

// register adds the flags that the model has for the verb cmd.
func (f *modelFlags) register(cmd *cobra.Command) {
	registerOverrides := func(algorithmUsage string) {
		f.overrides.Register(cmd, "") // --algorithm has no fixed default.
		cmd.Flags().Lookup("algorithm").Usage = algorithmUsage
	}
	switch cmd.Name() {
	case "run":
		f.run.Register(cmd)
	case "fuzz":
		f.fuzz.Register(cmd)
	case "shrink":
		f.shrink.Register(cmd)
	case "trace":
		registerOverrides("release to run (default: the oldest)")
		f.overrides.RegisterOrder(cmd)
	case "report":
		registerOverrides("releases to run, NAME[,NAME] (default: the oldest)")
	case "debug":
		registerOverrides("release to run (default: the oldest, or that of the corpus file)")
	}
}

// fuzzOpenZiti runs a campaign on the model of OpenZiti, and with --code on its real code too.
func (f *fuzzFlags) fuzzOpenZiti(cmd *cobra.Command) error {
	f.model.fuzz.SearchFlags, f.model.fuzz.CI = &f.SearchFlags, f.ci.reports()
	return openziti.Fuzz(cmd, &f.model.fuzz)
}

func replayModel(cmd *cobra.Command, f *replayFlags, b batch) error {
	for _, name := range b.args {
		if isModelScenario(name) {
			return command.Refuse(name+" is a scenario, and records no result to compare with",
				command.Line([]string{"run", name}))
		}
	}
	model := openziti.Replay{
		OutputFlags: f.OutputFlags, Update: f.update, Known: f.known, Accept: f.accept, Stop: f.stop.Rule(),
		CI: f.ci.reports(),
	}
	return model.Run(cmd, b.args)
}

// isModelScenario reports whether name stands for a scenario of the model, as opposed to a corpus file.
func isModelScenario(name string) bool {
	if isBuiltin := isBuiltinScenario(name); isBuiltin || !strings.HasSuffix(name, ".txt") {
		return isBuiltin
	}
	text, _ := textfile.Begin(name) // The replay reports the error.
	_, isOfModel := scenario.Language(text)
	return isOfModel && !corpusfile.Is(text)
}

// isOtherTrace reports whether a file only shares the extension of corpus files, as Go's execution traces do. In the
// default directory, it counts as a corpus file that is damaged.
func isOtherTrace(path string) bool {
	if filepath.Ext(path) != corpus.Extension || filepath.Base(filepath.Dir(path)) == corpus.Dir {
		return false
	}
	text, _ := textfile.Begin(path) // A binary file has no text.
	return !corpusfile.Is(text)
}

// A modelScenario is a scenario of the model, or a corpus file. Of the latter, run, shrink and report use the violation
// that it records, and the other verbs only its scenario.
type modelScenario struct {
	name string // as the user typed it
	file scenarios.File
}

func (s modelScenario) isCorpusFile() bool { return hasCorpusExtension(s.name) }

// with parses the scenario, and calls do with it.
func (s modelScenario) with(o *openziti.Overrides, do func(*openziti.Scenario) error) error {
	parsed, err := openziti.Open(s.name, s.file, o)
	if err != nil {
		return err
	}
	return do(parsed)
}

func (s modelScenario) run(cmd *cobra.Command, f *runFlags) error {
	flags := &f.model.run
	flags.OutputFlags, flags.Twice, flags.HTML = f.OutputFlags, f.twice, f.takePage()
	flags.CI = f.ci.reports()
	return s.with(&flags.Overrides, func(m *openziti.Scenario) error { return m.Run(cmd, flags) })
}

// fuzz runs variations of the scenario.
func (s modelScenario) fuzz(cmd *cobra.Command, f *fuzzFlags) error {
	if cmd.Flags().Changed("scenario") || s.name == textfile.StandardInput {
		return command.Refuse("a campaign varies one scenario of the model, which must have a name or a file",
			"gyre fuzz --scenario SCENARIO")
	}
	if err := cmd.Flags().Set("scenario", s.name); err != nil {
		return err
	}
	return f.fuzzOpenZiti(cmd)
}

func (s modelScenario) shrink(cmd *cobra.Command, f *shrinkFlags) error {
	flags := &f.model.shrink
	flags.Output, flags.Budget = f.out, f.budget
	if s.isCorpusFile() {
		return openziti.ShrinkSaved(cmd, s.name, flags)
	}
	return s.with(&flags.Overrides, func(m *openziti.Scenario) error { return m.Shrink(cmd, flags) })
}

func (s modelScenario) trace(cmd *cobra.Command, f *traceFlags) error {
	o := &f.model.overrides
	return s.with(o, func(m *openziti.Scenario) error { return m.Trace(cmd, o, &f.TraceFilter) })
}

func (s modelScenario) report(cmd *cobra.Command, f *reportFlags) error {
	if o := &f.model.overrides; !s.isCorpusFile() {
		return s.with(o, func(m *openziti.Scenario) error { return m.Report(cmd, o, f.output) })
	}
	if err := openziti.ReportSaved(s.name, f.output); err != nil {
		return err
	}
	return f.announce(cmd)
}

func (s modelScenario) debug(cmd *cobra.Command, f *debugFlags) error {
	o := &f.model.overrides
	return s.with(o, func(m *openziti.Scenario) error {
		if err := needTerminal(cmd); err != nil {
			return err
		}
		return m.Debug(cmd, o)
	})
}
