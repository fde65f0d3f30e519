package gyretest

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/checker"
	"gyre/internal/cli"
	"gyre/internal/redact"
	"gyre/internal/textfile"
	"gyre/internal/ziti/campaign/vacuity"
	"gyre/model/router"
	"gyre/scenarios"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
)

// A Scenario says what [TestScenario] runs, and how it judges the runs. The zero value searches the newest release with
// generated scenarios.
type Scenario struct {
	// File is the path of a scenario, or the name of a built-in one. Text is a scenario itself. If both are empty, each
	// seed generates a scenario.
	File, Text string
	// Version is what the flag -a of gyre run takes: a version of OpenZiti such as "1.3.2", or a model such as
	// "reference". If it is empty, it is the version that the scenario names, or else the model of the newest release.
	Version string
	// Seeds is the number of runs. If it is 0, it is 100 for a given scenario, and 20 for generated ones. The seeds begin
	// with that of the scenario, or else with 1.
	Seeds int

	// Checks are judged beside the built-in properties. No documented bug of OpenZiti excuses them.
	Checks []checker.Check
	// Registry, unless it is nil, gives every router its hosting registry, as in [TestHosting].
	Registry router.Maker
	// Violates pins a bug. Each of these properties or checks must be violated with at least one seed. That does not fail
	// the test, and nor do the weaker forms of such a violation, like stays-converged for no-spin. Any other still does.
	Violates []string
}

// TB is the part of [testing.TB] that the *T of package pgregory.net/rapid has too.
type TB interface {
	Helper()
	Name() string
	Fatal(args ...any)
	Skip(args ...any)
}

// TestScenario runs a scenario with many seeds, and fails the test unless gyre run FILE --seeds would succeed. Without
// a scenario it generates some, and judges them as gyre fuzz does.
//
// It first replays the failures that earlier runs of the test have saved. It shrinks a new failure, and saves it below
// testdata/simtest, with one file for all violations that probably have the same cause. The test then fails until the
// bug is fixed, or accepted with -gyre.accept REASON. If the test gives a scenario, the file only says which seed to
// try first and explains the failure, so correcting the scenario makes the test pass.
//
// The flags -gyre.seed and -gyre.seeds choose other seeds, -gyre.replay runs one saved file, and -short runs a fifth of
// the seeds. The search ends soon after its first failure, and in time for -timeout.
//
// Within a property of rapid or a fuzz test, that tool does the searching, shrinking and saving. TestScenario then runs
// one seed by default, and touches no saved file. It discards a drawn or mutated scenario that has no verdict.
// Unless the scenario names a seed, rapid draws a further one, which runs when the property has returned.
func TestScenario(t TB, scenario Scenario) {
	t.Helper()
	test, isPlain := t.(testing.TB)
	if !isPlain || strings.HasPrefix(t.Name(), "Fuzz") {
		testInput(t, scenario, !isPlain)
		return
	}
	s, err := newScenarioSearch(scenario)
	if err != nil {
		t.Fatal(printable(err))
		return
	}
	if options := s.test(test); s.given != nil && !test.Failed() && !options.OnlyReplays() {
		for _, text := range slices.Concat(s.exercised.Notes, vacuity.Settings(s.given, s.options.Algorithm, nil)) {
			test.Log(cli.Remark(cli.Advice, "%s", text))
		}
	}
}

// defaultSeeds is the number of seeds for a given scenario.
const defaultSeeds = 100

func newScenarioSearch(scenario Scenario) (s *search, err error) {
	given, err := scenario.load()
	if err != nil {
		return nil, err
	}
	if scenario.Seeds < 0 {
		return nil, fmt.Errorf("%d is not a valid number of seeds (use 1 or more, or 0 for the default)", scenario.Seeds)
	}
	h := Hosting{Release: scenario.Version, Seeds: scenario.Seeds}
	if given != nil {
		h.Release, h.First, h.Seeds = cmp.Or(h.Release, given.OwnVersion()), given.Seed, cmp.Or(h.Seeds, defaultSeeds)
	}
	if s, err = newSearch(h, scenario.Registry); err != nil {
		return nil, err
	}
	for _, check := range scenario.Checks {
		check.Name = redact.NamedVariables(check.Name) // Saved files and their names have it.
		s.addCheck(check)
	}
	for _, property := range scenario.Violates {
		if masked := redact.NamedVariables(property); s.isCheck(masked) {
			property = masked
		}
		err = errors.Join(err, s.pin(property))
	}
	a := s.options.Algorithm
	s.Plans.OneRelease = true // A test is about one version.
	switch {
	case given != nil:
		s.given, err = given, errors.Join(err, given.Plays(a))
		s.dropped, s.exercised.HasChecks = vacuity.Dropped(given, nil), len(scenario.Checks) > 0
		if scenario.Version != "" {
			s.dropped = append(s.dropped, vacuity.Unused(given, a)...)
		}
	case scenario.Registry == nil:
		withProgram := plan.Plan{SDKs: []plan.SDKs{{}}}
		s.Plans.SDKs = withProgram.Plays(a) == nil
	}
	return s, err
}

// source returns the text of the given scenario.
func (s Scenario) source() (text string, err error) {
	switch {
	case s.File == "":
		text = s.Text
	case s.Text != "":
		err = errors.New("the Scenario has both a File and a Text: give one of them")
	default:
		text, err = readScenario(s.File)
	}
	return textfile.Plain(text), err
}

// namesSeed reports whether there is a given scenario, and it says with which seed to run.
func (s Scenario) namesSeed() bool {
	text, _ := s.source() // load reports the error.
	return text != "" && !plan.LacksSeed(text)
}

// load returns the given scenario, or nil if there is none.
func (s Scenario) load() (p *plan.Plan, err error) {
	if s.File == "" && s.Text == "" {
		return nil, nil
	}
	name := cmp.Or(s.File, "scenario")
	text, err := s.source()
	if err != nil {
		return nil, err
	}
	if !corpusfile.Is(text) {
		return plan.Parse(name, text)
	}
	saved, err := corpusfile.Parse(name, text)
	if err != nil {
		return nil, err
	}
	return generate.UntilVerdict(saved.Plan), nil // It ends as soon as its own version has failed.
}

// readScenario returns the text of a file or, if there is none, of the built-in scenario with that name.
func readScenario(name string) (string, error) {
	text, err := textfile.Read(name, plan.TextMax)
	if !errors.Is(err, fs.ErrNotExist) {
		if err != nil {
			err = fmt.Errorf("scenario %s: %w", name, err)
		}
		return text, err
	}
	if builtin, ok := scenarios.Load(name); ok {
		return builtin.Text, nil
	}
	paths := map[string]string{} // by their last elements
	for _, f := range scenarios.Builtin() {
		paths[f.Name] = f.Name
	}
	for _, dir := range []string{".", "testdata", filepath.Dir(name)} {
		entries, _ := os.ReadDir(dir) // One that cannot be read has no suggestions.
		for _, e := range entries {
			paths[e.Name()] = filepath.Join(dir, e.Name())
		}
	}
	help := "paths are relative to the directory of the test's package"
	if like := cli.Closest(filepath.Base(name), slices.Sorted(maps.Keys(paths))); like != "" {
		help = "did you mean " + paths[like] + "?"
	}
	return "", fmt.Errorf("scenario %s: there is no such file (%s)", name, help)
}

// printable returns the text of an error that may quote a scenario.
func printable(err error) string {
	lines := strings.Split(err.Error(), "\n")
	for i := range lines {
		lines[i] = cli.Printable(lines[i])
	}
	return strings.Join(lines, "\n")
}
