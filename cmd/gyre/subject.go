package main

import (
	"strings"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/gosim/program"
	"gyre/internal/ziti/corpus"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
)

// A subject is the system under test, together with the scenario that the user has named for it. Each method carries
// out the command of the same name. The commands parse their flags, call openSubject and then call one method, so they
// do not know which kind of subject they have.
type subject interface {
	run(cmd *cobra.Command, f *runFlags) error
	fuzz(cmd *cobra.Command, f *fuzzFlags) error
	shrink(cmd *cobra.Command, f *shrinkFlags) error
	trace(cmd *cobra.Command, f *traceFlags) error
	debug(cmd *cobra.Command, f *overrides) error
	report(cmd *cobra.Command, f *reportFlags) error
}

// programsSubject is a set of real Go programs that were built with gyre build.
type programsSubject struct {
	name string // name is the scenario as the user typed it.
	plan *program.Plan
}

// modelSubject is the model of OpenZiti.
type modelSubject struct {
	name    string     // name is the scenario as the user typed it.
	plan    *plan.Plan // plan is nil if gyre fuzz is to generate the scenarios.
	text    string     // text is what plan was parsed from.
	release string     // release is the default for commands that show a single release.
	// recorded is the property whose violation a corpus file records. It is empty for any other scenario.
	recorded string
}

// realCodeSubject is a checkout of OpenZiti that runs beside the model. Only run and fuzz have the flag --code.
type realCodeSubject struct{ *modelSubject }

// savedFailure is the path of a corpus file. Run, shrink and report use the violation that the file records. The
// other commands use only its scenario.
type savedFailure string

// openSubject returns the subject of a scenario, which is a built-in name, a path, or - for standard input. withCode
// says whether --code was given.
func openSubject(name string, o *overrides, withCode bool) (subject, error) {
	if strings.HasSuffix(name, corpus.Extension) && !withCode {
		return savedFailure(name), nil
	}
	return loadSubject(name, o, withCode)
}

// loadSubject reads the named scenario and returns what a command is to run. The scenario's text decides whether that
// is real programs or the model of OpenZiti. For the model, o has the values of --set to apply to the scenario, and
// withCode (--code) asks for OpenZiti's real code to run beside it.
func loadSubject(name string, o *overrides, withCode bool) (subject, error) {
	file, err := findScenario(name)
	if err != nil {
		return nil, err
	}
	if program.Real(file.Text) {
		p, err := program.Parse(file.Name, file.Text)
		if err == nil {
			err = buildControlPlane(p) // only if the scenario uses Kubernetes
		}
		if err != nil {
			return nil, cli.Exit(cli.BadUsage, err)
		}
		return &programsSubject{name: name, plan: p}, nil
	}
	p, err := o.parse(file)
	if err != nil {
		return nil, err
	}
	m := &modelSubject{name: name, plan: p, text: file.Text, release: defaultRelease(p)}
	// A saved failure also says in which release it violated which property.
	if failure, err := corpusfile.Parse(file.Name, file.Text); err == nil {
		m.release, m.recorded = failure.Algorithm, failure.Property
	}
	return zitiSubject(m, withCode), nil
}

// zitiSubject returns the model alone or, if --code was given, OpenZiti's real code beside the model.
func zitiSubject(m *modelSubject, withCode bool) subject {
	if withCode {
		return realCodeSubject{m}
	}
	return m
}

// defaultRelease returns the gossip design if the scenario's expectations are about that design, and otherwise the
// oldest release that can run the scenario.
func defaultRelease(p *plan.Plan) string {
	if design := model.GossipAlgorithm().Name; defaultAlgorithms(p, "") == design {
		return design
	}
	return p.Algorithms()[0].Name
}

// withScenario loads the scenario in the corpus file and calls command with its subject.
func (s savedFailure) withScenario(o *overrides, command func(subject) error) error {
	scenario, err := loadSubject(string(s), o, false)
	if err != nil {
		return err
	}
	return command(scenario)
}

func (s savedFailure) run(cmd *cobra.Command, f *runFlags) error {
	return s.withScenario(&f.overrides, func(scenario subject) error { return scenario.run(cmd, f) })
}

func (s savedFailure) fuzz(cmd *cobra.Command, f *fuzzFlags) error {
	return s.withScenario(&overrides{}, func(scenario subject) error { return scenario.fuzz(cmd, f) })
}

func (s savedFailure) trace(cmd *cobra.Command, f *traceFlags) error {
	return s.withScenario(&f.overrides, func(scenario subject) error { return scenario.trace(cmd, f) })
}

func (s savedFailure) debug(cmd *cobra.Command, f *overrides) error {
	return s.withScenario(f, func(scenario subject) error { return scenario.debug(cmd, f) })
}
