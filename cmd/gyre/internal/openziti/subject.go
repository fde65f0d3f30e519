package openziti

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/textfile"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/report/clustertrace"
	"gyre/internal/ziti/report/fuzzreport"
	"gyre/internal/ziti/report/sweeppage"
	"gyre/internal/ziti/study/sweep"
	"gyre/scenarios"
)

// Subject is the model of OpenZiti, and with --code its real code too.
var Subject = &subject.Subject{
	Name: "the model of OpenZiti",
	Flags: map[string]string{
		"run": "algorithm bug without set events order all for certificate forks linear-html measure svg update " +
			"code keep export twice seeds",
		"fuzz": "algorithm bug without set holds scenario baseline strategy no-shrink leave-out fault-free code " +
			"base workers corpus known resume",
		"replay": "known update",
		"shrink": "algorithm bug without set events seed holds property",
		"trace":  "algorithm bug without set events seed order from to at near",
		"report": "algorithm bug without set events seed order",
		"debug":  "algorithm bug without set events seed order",
	},
	Kinds:   []finding.Kind{finding.CorpusFile, finding.RisenRate},
	Owns:    func(_, path string) bool { return corpus.Is(path) || baseline.IsSaved(finding.Inspect(path)) },
	IsSaved: func(f finding.Listed) bool { return corpus.IsSaved(f) || baseline.IsSaved(f) },
	Open: func(name string, file subject.ScenarioFile) (subject.Target, error) {
		return modelScenario{name, scenarios.File(file)}, nil
	},
	Replay: replayModel,
}

func init() { command.AddRules(fuzzreport.Rules) }

// IsSweepMap reports whether a file is a map that gyre sweep has saved.
func IsSweepMap(path string) bool { return sweep.IsMap(path) }

// ReportSweepMap writes the page of such a map.
func ReportSweepMap(path, output string) error { return sweeppage.Report(path, output) }

// These are for the help of the verbs.
const (
	DefaultCorpus = corpus.Dir
	HiddenEvents  = clustertrace.Noise // what gyre trace shows only with --all
)

// IsBuiltinScenario reports whether a name is that of a scenario that comes with Gyre.
func IsBuiltinScenario(name string) bool {
	_, ok := scenarios.Load(name)
	return ok
}

// IsCorpusFile reports whether a name is that of a corpus file, which may be damaged.
func IsCorpusFile(name string) bool { return corpus.Is(name) }

// VerbFlags has the values of the model's flags. Each verb uses one field.
type VerbFlags struct {
	run       RunFlags
	fuzz      FuzzFlags
	shrink    ShrinkFlags
	overrides Overrides // of the other verbs
}

// Register adds the flags that the model has for the verb cmd.
func (f *VerbFlags) Register(cmd *cobra.Command) {
	registerOverrides := func(algorithmUsage string) {
		f.overrides.Register(cmd, "") // --algorithm has no fixed default.
		cmd.Flags().Lookup("algorithm").Usage = algorithmUsage
		f.overrides.RegisterOrder(cmd)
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
	case "report":
		registerOverrides("releases to run, NAME[,NAME] (default: the one that gyre run explains)")
	case "debug":
		registerOverrides("release to run (default: the one that gyre run explains, or that of the corpus file)")
	}
}

// FuzzGenerated runs a campaign on the model of OpenZiti, and with --code on its real code too.
func FuzzGenerated(cmd *cobra.Command, f *subject.FuzzFlags) error { return fuzzModel(cmd, f, "") }

// fuzzModel runs a campaign. operand is the scenario to vary, if the user has named it without --scenario.
func fuzzModel(cmd *cobra.Command, f *subject.FuzzFlags, operand string) error {
	flags := &subject.Own[VerbFlags](&f.Own).fuzz
	flags.SearchFlags, flags.CI = &f.SearchFlags, f.CI.Reports()
	return withModel(cmd, func() error {
		if operand != "" {
			if err := cmd.Flags().Set("scenario", operand); err != nil {
				return err
			}
		}
		return Fuzz(cmd, flags)
	})
}

func replayModel(cmd *cobra.Command, f *subject.ReplayFlags, b subject.Batch) error {
	for _, name := range b.Args {
		if IsModelScenario(name) {
			return command.Refuse(name+" is a scenario, and records no result to compare with",
				command.Line([]string{"run", name}))
		}
	}
	model := Replay{
		OutputFlags: f.OutputFlags, Update: f.Update, Known: f.Known, Accept: f.Accept, Stop: f.Stop.Rule(),
		CI: f.CI.Reports(),
	}
	return withModel(cmd, func() error { return model.Run(cmd, b.Args) })
}

// IsModelScenario reports whether name stands for a scenario of the model, as opposed to a corpus file.
func IsModelScenario(name string) bool {
	if finding.ReadHeader(name).Kind == finding.CorpusFile || baseline.IsSaved(finding.Inspect(name)) {
		return false
	}
	if isBuiltin := IsBuiltinScenario(name); isBuiltin || !strings.HasSuffix(name, ".txt") {
		return isBuiltin
	}
	text, _ := textfile.Begin(name) // The replay reports the error.
	_, isOfModel := scenario.Language(text)
	return isOfModel
}

// IsOtherTrace reports whether a file only shares the extension of corpus files, as Go's execution traces do. In the
// default directory, it counts as a corpus file that is damaged.
func IsOtherTrace(f finding.Listed) bool {
	return f.Kind == finding.NoKind && filepath.Ext(f.Path) == corpus.Extension &&
		filepath.Base(filepath.Dir(f.Path)) != corpus.Dir
}

// A modelScenario is a scenario of the model, or a corpus file. Of the latter, run, shrink and report use the violation
// that it records, and the other verbs only its scenario.
type modelScenario struct {
	name string // as the user typed it
	file scenarios.File
}

func (s modelScenario) isCorpusFile() bool { return IsCorpusFile(s.name) }

// with parses the scenario, and calls do with it.
func (s modelScenario) with(cmd *cobra.Command, o *Overrides, do func(*Scenario) error) error {
	if isStale() {
		return runEdited(cmd, s.passOn(cmd))
	}
	parsed, err := Open(s.name, s.file, o)
	if err != nil {
		return err
	}
	return remindingOfHA(cmd, func() error { return do(parsed) })
}

// passOn returns the arguments with which another process carries out the command. A pipe can be read only once, so
// that process gets the scenario of one on its standard input.
func (s modelScenario) passOn(cmd *cobra.Command) []string {
	args := command.Arguments(cmd)
	if info, err := os.Stat(s.name); s.name == standardInput || err == nil && !info.Mode().IsRegular() {
		cmd.SetIn(strings.NewReader(s.file.Text))
		args[slices.Index(args, s.name)] = standardInput
	}
	return args
}

func (s modelScenario) Run(cmd *cobra.Command, f *subject.RunFlags) error {
	flags := &subject.Own[VerbFlags](&f.Own).run
	flags.OutputFlags, flags.Twice, flags.HTML = f.OutputFlags, f.Twice, f.TakePage()
	flags.CI = f.CI.Reports()
	return s.with(cmd, &flags.Overrides, func(m *Scenario) error { return m.Run(cmd, flags) })
}

// Fuzz runs variations of the scenario.
func (s modelScenario) Fuzz(cmd *cobra.Command, f *subject.FuzzFlags) error {
	if cmd.Flags().Changed("scenario") || s.name == textfile.StandardInput {
		return command.Refuse("a campaign varies one scenario of the model, which must have a name or a file",
			"gyre fuzz --scenario SCENARIO")
	}
	return fuzzModel(cmd, f, s.name)
}

func (s modelScenario) Shrink(cmd *cobra.Command, f *subject.ShrinkFlags) error {
	flags := &subject.Own[VerbFlags](&f.Own).shrink
	flags.Output, flags.Budget = f.Out, f.Budget
	if s.isCorpusFile() {
		return withModel(cmd, func() error { return ShrinkSaved(cmd, s.name, flags) })
	}
	return s.with(cmd, &flags.Overrides, func(m *Scenario) error { return m.Shrink(cmd, flags) })
}

func (s modelScenario) Trace(cmd *cobra.Command, f *subject.TraceFlags) error {
	o := &subject.Own[VerbFlags](&f.Own).overrides
	return s.with(cmd, o, func(m *Scenario) error { return m.Trace(cmd, o, &f.TraceFilter) })
}

func (s modelScenario) Report(cmd *cobra.Command, f *subject.ReportFlags) error {
	if o := &subject.Own[VerbFlags](&f.Own).overrides; !s.isCorpusFile() || o.anyGiven(cmd) {
		return s.with(cmd, o, func(m *Scenario) error { return m.Report(cmd, o, f.Output) })
	}
	return withModel(cmd, func() error {
		if err := ReportSaved(s.name, f.Output); err != nil {
			return err
		}
		return f.Announce(cmd)
	})
}

func (s modelScenario) Debug(cmd *cobra.Command, f *subject.DebugFlags) error {
	o := &subject.Own[VerbFlags](&f.Own).overrides
	return s.with(cmd, o, func(m *Scenario) error {
		if err := subject.NeedTerminal(cmd); err != nil {
			return err
		}
		return m.Debug(cmd, o)
	})
}
