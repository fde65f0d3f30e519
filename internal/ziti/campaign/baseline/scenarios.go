package baseline

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/drill"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A Scenario is one of the fixed scenarios of a baseline.
type Scenario struct {
	Name, Hash string
	Plan       *plan.Plan
	Saved      bool // it comes from a corpus file

	firstDrill sim.Seed // if not 0, it stands for a series of drills, and Plan is the first of them
}

// IsDrills reports whether s stands for a series of drills.
func (s *Scenario) IsDrills() bool { return s.firstDrill != 0 }

// NewScenario returns p as a fixed scenario that is named after the file at path.
func NewScenario(path string, p *plan.Plan) Scenario {
	name := strings.TrimSuffix(filepath.Base(path), ".txt")
	return Scenario{Name: strings.Join(strings.Fields(name), "_"), Hash: Hash(p), Plan: p}
}

// Scenarios returns the fixed scenarios: the drills, the built-in ones, which include that of every catalogued bug and
// of every report, those of the suspects, and those of the given recordings. It leaves out repetitions.
func Scenarios(saved []corpus.File) (all []Scenario, err error) {
	all = drillScenarios()
	files := slices.Concat(scenarios.Builtin(), scenarios.BugStories())
	for _, report := range scenarios.Reports() {
		if f, ok := scenarios.Load(report.Name); ok {
			files = append(files, f)
		}
	}
	const suspects = "scenarios/suspects"
	for _, name := range slices.Concat(scenarios.PathsIn(suspects), scenarios.PathsIn(suspects+"/scenes")) {
		if text, ok := scenarios.AtPath(name); ok {
			files = append(files, scenarios.File{Name: name, Text: text})
		}
	}
	add := func(s Scenario) {
		if !slices.ContainsFunc(all, func(old Scenario) bool { return old.Hash == s.Hash || old.Name == s.Name }) {
			all = append(all, s)
		}
	}
	for _, f := range files {
		p, err := plan.Parse(f.Name, f.Text)
		if err != nil {
			return nil, err
		}
		add(NewScenario(f.Name, p))
		if f.Name != upgradeStory {
			continue
		}
		for _, name := range upgradesFrom {
			from, _ := model.LookupAlgorithm(name)
			add(NewScenario(f.Name+"-from-"+name, drill.UpgradingTo(StartingWith(p, from), model.Newest().Release)))
		}
	}
	for _, f := range saved {
		if f.Entry.IsTest() { // It has a verdict of its own, and recording its failures would excuse them.
			continue
		}
		s := NewScenario(f.Path, f.Entry.Plan)
		s.Saved = true
		add(s)
	}
	return all, nil
}

// upgradeStory upgrades the release under test to ziti-2.1.0. It also runs from each release in upgradesFrom to the
// newest.
const upgradeStory = "rolling-upgrade"

var upgradesFrom = []string{"ziti-1.1.8", "ziti-1.4.0", "ziti-1.8.0", "ziti-2.1.0"}

// StartingWith returns a copy of p in which all controllers and routers start with the given release.
func StartingWith(p *plan.Plan, release model.Algorithm) *plan.Plan {
	p = p.Clone()
	p.Versions = []plan.Version{{Nodes: []string{plan.GroupControllers, plan.GroupRouters}, Release: release.Name}}
	return p
}

// Hash identifies what a scenario does. Its name, its comments and its expectations do not count.
func Hash(p *plan.Plan) string {
	bare := *p
	bare.Story, bare.Expect = nil, nil
	// Stored baselines have hashes without this setting.
	bare.Settings = slices.DeleteFunc(slices.Clone(p.Settings), func(s plan.Setting) bool {
		return s == plan.Setting{Name: "keep-alive", Value: "0s"}
	})
	return shortHash(bare.String())
}

func shortHash(text string) string { return fmt.Sprintf("%016x", sim.HashString(text))[4:] }

// withSeed returns a copy of p that has another seed and no expectations.
func withSeed(p *plan.Plan, seed sim.Seed) *plan.Plan {
	q := *p
	q.Seed, q.Expect = seed, nil
	return &q
}

// seeded returns the n-th run of the scenario as it is. The first has the scenario's own seed.
func (s *Scenario) seeded(n int) *plan.Plan { return withSeed(s.Plan, s.Plan.Seed+sim.Seed(n)) }

// variation returns the n-th variation of the scenario, mutated as a campaign does. Each has a seed of its own, so that
// they are independent samples.
func (s *Scenario) variation(n int) *plan.Plan {
	seed := sim.Seed(sim.HashString(s.Hash)>>32) + sim.Seed(n)
	other := generate.Plan(seed, generate.Config{SDKs: true})
	return generate.Mutate(withSeed(s.Plan, seed), other, seed, s.Name+"-varied")
}

// Run returns the n-th recorded run of one of the scenario's two groups.
func (s *Scenario) Run(g Group, n int) *plan.Plan {
	if g.Varied {
		return s.variation(n)
	}
	return s.seeded(n)
}

// IsFor reports whether the counts can be compared with runs of the given algorithm. They cannot if they are for
// another one, or if Gyre has changed since in a way that moves them. See Meter.CheckUnedited.
func (b *Baseline) IsFor(algorithm string) bool {
	return b.Algorithm == algorithm && b.Generator == Generator()
}

// checksRevision has to grow whenever the checker begins to report something else about the same run. No fingerprint
// could tell that from an edit of the model, whose effect on the counts is a regression.
const checksRevision = 5

// Generator returns a fingerprint of the generator of scenarios, and of the revision of the checks. It leaves out the
// time to settle, which follows the model's parameters: if those change, the counts are still to be compared.
func Generator() string {
	hashes := strconv.Itoa(checksRevision)
	for seed := range sim.Seed(64) {
		p := generate.Plan(seed, generate.Config{SDKs: true, Depth: int(seed % 2)})
		mutant := generate.Mutate(p, p, seed, p.Name)
		p.Settle, mutant.Settle = 0, 0
		hashes += Hash(p) + Hash(mutant)
	}
	return shortHash(hashes)
}

// releases returns the modelled releases, the oldest first.
var releases = sync.OnceValue(func() []model.Algorithm {
	all := model.Algorithms()
	return all[:slices.IndexFunc(all, func(a model.Algorithm) bool { return a.Release == model.Reference })]
})

// Releases returns the releases that can have a baseline, the oldest first.
var Releases = sync.OnceValue(func() []model.Algorithm {
	return slices.DeleteFunc(slices.Clone(releases()), func(a model.Algorithm) bool { return !a.Release.HasFixSwitches() })
})

// Before returns the release before one of Releases.
func Before(release model.Algorithm) model.Algorithm {
	return releases()[slices.IndexFunc(releases(), func(a model.Algorithm) bool { return a.Release == release.Release })-1]
}
