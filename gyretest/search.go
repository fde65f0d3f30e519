package gyretest

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/samecause"
	"gyre/internal/ziti/campaign/vacuity"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/model/router"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
	"gyre/sim"
)

// A search is the engine of TestScenario and TestHosting. It proposes scenarios, reviews their runs, and shrinks them.
type search struct {
	Hosting // with its defaults filled in
	options play.Options

	builtin  []*plan.Plan // the built-in scenarios to run
	given    *plan.Plan   // the scenario to run with each seed; nil if the seeds generate scenarios
	pinned   []string     // those of Scenario.Violates that no run has violated yet
	panicked []string     // the checks that have panicked in the present review

	dropped   []vacuity.Gap // what the runs of the given scenario leave out, whatever their seed
	exercised vacuity.Tally // by those runs

	hasOwnBudget bool         // the user has chosen how many runs shrinking may take
	skipsLabels  bool         // no failure is saved or accepted, so none needs the name of its bug
	isRefused    bool         // the given scenario is too long for its checks, so no further seed is run
	work         eventCounter // of all runs so far
}

const (
	defaultGenerated = 20  // seeds
	defaultBudget    = 300 // runs
)

func newSearch(h Hosting, maker router.Maker) (*search, error) {
	a, err := lookUpVersion(cmp.Or(h.Release, model.Newest().Name))
	if err != nil {
		return nil, err
	}
	if err := checkProtocol(a, maker); err != nil {
		return nil, err
	}
	s := &search{Hosting: h, hasOwnBudget: h.Budget != 0}
	s.First, s.Seeds, s.Budget = cmp.Or(h.First, 1), cmp.Or(h.Seeds, defaultGenerated), cmp.Or(h.Budget, defaultBudget)
	if maker != nil {
		// A registry is not told of a row's cost and precedence, so it cannot know when a row that it keeps has old ones.
		s.Plans.Without = slices.Concat(s.Plans.Without, []string{"cost", "precedence"})
	}
	s.options = play.Options{Algorithm: a, Registry: maker, NoDigest: maker == nil, Lean: true, Hush: true}
	return s, nil
}

// lookUpVersion is plan.Algorithm, with a suggestion for a name that is nearly right.
func lookUpVersion(name string) (model.Algorithm, error) {
	a, err := plan.Algorithm(strings.TrimSpace(name))
	if _, isVersion := model.ByFullName(name); err == nil || isVersion {
		return a, err
	}
	if name == "all" || strings.Contains(name, ",") {
		return a, fmt.Errorf("%q names several versions: give each a subtest, which then has its own findings", name)
	}
	names := strings.Fields(strings.ReplaceAll(" "+facts.Tags("ziti"), " v", " "))
	others := []model.Algorithm{model.Fixed(), model.NextAlgorithm(), model.GossipAlgorithm(), model.IdealAlgorithm()}
	for _, a := range append(model.Algorithms(), others...) {
		names = append(names, a.Name)
	}
	return a, fmt.Errorf("unknown version %q%s", name, cli.Near(name, names, "see gyre list versions"))
}

// scenarios proposes the built-in scenarios, and then one for each seed. Each comes with its seed, which is 0 for a
// built-in one.
func (s *search) scenarios() iter.Seq2[*plan.Plan, sim.Seed] {
	return func(yield func(*plan.Plan, sim.Seed) bool) {
		for _, p := range s.builtin {
			if !yield(p, 0) {
				return
			}
		}
		for n := range s.Seeds {
			if seed := s.First + sim.Seed(n); s.isRefused || !yield(s.scenarioOf(seed), seed) {
				return
			}
		}
	}
}

func (s *search) scenarioOf(seed sim.Seed) *plan.Plan {
	if s.given != nil {
		p := *s.given
		p.Seed = seed
		return &p
	}
	p := generate.Plan(seed, s.Plans)
	// As with the flag -a, the settings of the version replace those that the generator has drawn.
	for _, setting := range model.SettingsOf(s.options.Algorithm.Version) {
		name, value, _ := strings.Cut(setting, "=")
		differs := func(own plan.Setting) bool { return own.Name == name && own.Value != value }
		p.Settings = slices.DeleteFunc(p.Settings, differs)
	}
	return p
}

// Run implements play.Runner. It adds the events of a run to s.work.
func (s *search) Run(p *plan.Plan, options play.Options) (*play.Outcome, error) {
	o, err := play.Run(p, options)
	if err == nil {
		s.work += eventCounter(o.Events)
	}
	return o, err
}

// An eventCounter measures work in events, so that a busy machine gives the same result. It is an observer.
type eventCounter uint64

func (n *eventCounter) Input(sim.Stamp, *sim.Input[model.Msg]) { *n++ }
func (*eventCounter) Effect(sim.Stamp, *sim.Effect[model.Msg]) {}
func (*eventCounter) Event(sim.Time, sim.Outside)              {}
func (*eventCounter) Restart()                                 {} // The work has been done all the same.

// run runs one of the scenarios, and counts it in report.
func (s *search) run(p *plan.Plan, report *HostingReport, review func(*plan.Plan) (*review, error)) (*review, error) {
	if slices.Contains(s.builtin, p) {
		report.Scenarios++
	} else {
		report.Seeds++
	}
	r, err := s.confirm(review(p))
	if err == nil {
		report.Events += r.Outcome.Events
		s.pinned = slices.DeleteFunc(s.pinned, r.Violates)
		s.exercised.Add(r.Outcome)
	}
	return r, err
}

// shrink reduces the scenario of f to a minimal one whose failure still counts. A candidate must also satisfy keep, and
// stop ends the shrinking early. Both may be nil.
func (s *search) shrink(f *HostingFinding, keep func(*plan.Plan) bool, stop func() bool) {
	options := shrink.Options{Options: s.options, Bucket: f.Bucket, Budget: s.Budget, Stop: stop}
	options.Options.Observers = []sim.Observer[model.Msg]{&s.work}
	if keep != nil {
		isOriginal := true // The shrinker begins with the failure itself, which may be a very long run.
		options.Keep = func(o *play.Outcome) bool {
			defer func() { isOriginal = false }()
			return isOriginal || keep(o.Plan)
		}
	}
	s.panicked, options.KeepNames = nil, s.given != nil
	shrinker := samecause.Shrinker{Policy: s.policy(), Case: judge.Case{Run: s.Run}}
	if small, _, err := shrinker.Shrink(context.Background(), f.Plan, options); err == nil { // otherwise keep the plan
		f.Plan = small
	}
}

// describe reruns the scenario of f to fill in its text, and returns the run.
func (s *search) describe(f *HostingFinding) (*play.Outcome, error) {
	r, err := s.judgeToEnd(s.policy().Only(f.Bucket.Property), f.Plan)
	if err != nil {
		return nil, err
	}
	property := f.Bucket.Property
	if own := r.Counted(f.Bucket); own != nil && own.Text != "" {
		f.Text = own.Text
	} else if judge.ExcessOf(f.Bucket) == "" {
		f.Text = r.Outcome.Explain(property).Why(property)
	}
	if r.Outcome.Fault != nil && s.options.Registry != nil {
		f.Text += s.locatePanic(f.Plan)
	}
	return r.Outcome, nil
}
