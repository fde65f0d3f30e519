// Package openziti is the part of the gyre command that concerns OpenZiti: its own commands, such as check and
// matrix, and what run, fuzz, replay, shrink, trace, report and debug do with its model and its real code.
package openziti

import (
	"slices"

	"github.com/spf13/cobra"

	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/shrinkfile"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
)

// Commands returns the commands that only OpenZiti has.
func Commands() []*cobra.Command {
	return []*cobra.Command{
		onModel(calibrateCommand()), checkCommand(), corpusCommand(), listCommand(), onModel(matrixCommand()),
		onModel(sweepCommand()), onModel(verifyCommand()), compareCommand(),
	}
}

// A Scenario is a scenario of the model. Each exported method carries out the command of the same name.
type Scenario struct {
	name    string // name is the scenario as the user typed it.
	plan    *plan.Plan
	text    string // text is what plan was parsed from.
	release string // release is the default for commands that show a single release.
	// recorded is the property whose violation a corpus file records. It is empty for any other scenario.
	recorded string
	// savedFor is the model or version for which the scenario was saved or shrunk. It is empty for any other scenario.
	savedFor string
	// test is the entry of a regression test, and nil for any other scenario.
	test *corpusfile.Entry
	// risen is the rise above the baseline that an earlier release has saved with the scenario, or nil.
	risen *baseline.Regression
}

// Open parses the file that FindScenario has returned for name, and applies the values of --set in o to it.
func Open(name string, file scenarios.File, o *Overrides) (*Scenario, error) {
	p, err := o.parse(file)
	if err != nil {
		return nil, err
	}
	m := &Scenario{name: name, plan: p, text: file.Text, release: defaultRelease(p), savedFor: shrinkfile.ShrunkFor(p)}
	// A saved failure also says in which release it violated which property.
	if failure, err := corpusfile.Parse(file.Name, file.Text); err == nil {
		m.release, m.recorded = failure.Label(), failure.Property
		m.savedFor = m.release
		if failure.IsTest() {
			m.test = failure
		}
	} else if risen, err := baseline.ParseRegression(file.Name, file.Text); err == nil {
		m.release, m.risen = risen.Algorithm, risen
		p.Story = risen.Example.Story // without the counts
	} else if record, _, err := finding.Split(file.Text); err == nil && !record.Cause.IsZero() {
		m.recorded, m.savedFor = propertyOf(record.Cause), "the version of a test" // The file does not name it.
	}
	// Shrinking writes the settings of a version into the scenario. They must not follow it into other versions.
	savedFor, _ := model.ByFullName(m.savedFor)
	p.Settings = slices.DeleteFunc(p.Settings, func(s plan.Setting) bool {
		return slices.Contains(model.SettingsOf(savedFor.Version), s.Name+"="+s.Value)
	})
	return m, nil
}

// defaultRelease returns the gossip design if the scenario's expectations are about that design, and otherwise the
// oldest release that can run the scenario.
func defaultRelease(p *plan.Plan) string {
	if design := model.GossipAlgorithm().Name; defaultAlgorithms(p, "") == design {
		return design
	}
	return p.Algorithms()[0].Name
}
