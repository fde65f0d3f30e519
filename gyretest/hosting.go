package gyretest

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/campaign/intest"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/model"
	"gyre/model/router"
	"gyre/scenarios"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
	"gyre/sim"
)

// Hosting configures the test of your own hosting registry: the OpenZiti controllers and routers around it, and
// the generated scenarios. The zero value is a good start.
type Hosting struct {
	Release  string          // release of the controllers and the router, see gyre list algorithms; empty is ziti-2.1.0
	First    sim.Seed        // the first seed; 0 is 1
	Seeds    int             // scenarios to generate; 0 is 20
	Plans    generate.Config // limits for plans
	Tolerate []string        // properties that may be violated, and limits of drills that may be exceeded
	Budget   int             // maximum number of runs for shrinking; 0 is 300
	Dir      string          // where TestHosting saves findings, in a subdirectory per test; empty is testdata/simtest

	// Drills makes TestHosting also compare the registry with the release's own, as gyre compare does, in 300 small
	// scenarios that limit the time of a recovery. They fail a registry that is right, but takes more than three times
	// as long as the release may. That takes about 15 CPU seconds.
	Drills bool
}

// HostingReport is the result of testing a registry.
type HostingReport struct {
	Scenarios int // built-in scenarios run
	Seeds     int // generated scenarios run
	Events    uint64
	Finding   *HostingFinding // the first one; nil if no property was violated, except tolerated ones
}

// HostingFinding is a plan under which a registry violates a property, or fails an assertion (play.Fault).
type HostingFinding struct {
	Bucket verdict.Bucket
	Text   string     // what the checker says
	Plan   *plan.Plan // shrunk
	From   int        // directives before shrinking
	Trace  []string   // lines of the trace around the violation
	// a command that reproduces it, for String to print; RunHosting leaves it empty
	Repeat string
	Seed   sim.Seed // from which the plan was generated; 0 for built-in scenarios

	maker router.Maker
}

// TestHosting tests your own hosting registry (the part of an OpenZiti router that creates and deletes terminators).
// Every simulated router gets one from maker. It replays the failures that earlier runs have saved, and then runs the
// built-in scenarios and scenarios generated from seeds. Findings are shrunk, saved and accepted as in simtest.Test.
// Those that probably have one cause are described together, by a scenario and the few events that lead to the failure.
// The flags -gyre.seed and -gyre.seeds override h, and skip the built-in scenarios.
//
// The release's documented bugs are known, if its own registry violates the same property in the same scenario and the
// fix of the bug removes the violation. The test also fails if the registry repeats requests or deletes terminators far
// more often than the release's own, even if it stops in time for every property.
//
// A scenario that reaches a limit, or leaves a property without a verdict, fails the test too, unless -gyre.accept has
// waived that or the run is the same as with the release's own registry.
func TestHosting(t testing.TB, h Hosting, maker router.Maker) {
	t.Helper()
	if err := intest.ApplySeeds(&h.First, &h.Seeds); err != nil {
		t.Fatal(err)
	}
	options, err := intest.ReadOptions(t, h.Dir)
	if err != nil {
		t.Fatal(err)
	}
	search, err := newHostingSearch(h, maker)
	if err != nil {
		t.Fatal(err)
	}
	search.Budget = options.ShrinkBudget(search.Budget)
	if intest.SeedsGiven() {
		search.builtin = nil
	}
	subject := &hostingSubject{hostingSearch: search, test: options}
	intest.Configure(&campaign.Campaign[*hostingCase]{}, options, subject).Test(t)
	switch {
	case t.Failed() || intest.SeedsGiven() || options.OnlyReplays():
	case h.Drills:
		search.testDrills(t, numDrills)
	case search.options.Algorithm.Release == model.Ziti210:
		t.Log("A registry that is only slow passes these scenarios. Hosting.Drills checks that too.")
	}
}

// RunHosting tests your own hosting registry, the part of an OpenZiti router that creates and deletes terminators, on
// the built-in scenarios and on generated ones. Unlike TestHosting, it stops at the first violation, returns a report
// instead of failing a test, and neither reads nor writes files. It returns an error if the release does not exist,
// or if a failure does not repeat.
func RunHosting(h Hosting, maker router.Maker) (*HostingReport, error) {
	search, err := newHostingSearch(h, maker)
	if err != nil {
		return nil, err
	}
	report := &HostingReport{}
	for p, seed := range search.scenarios() {
		r, err := search.run(p, report)
		if err != nil {
			return report, err
		}
		if findings := r.findings(seed); len(findings) > 0 {
			report.Finding = &findings[0]
			search.shrink(report.Finding)
			return report, search.addTrace(report.Finding)
		}
	}
	return report, nil
}

// A hostingSearch is a Hosting with its defaults filled in, and the options with which its scenarios run.
type hostingSearch struct {
	Hosting
	options play.Options
	builtin []*plan.Plan // the built-in scenarios to run
}

// Built-in scenarios with more than manyTerminators come last. A mistake that a smaller one shows too is then shrunk
// sooner, and is easier to read.
const manyTerminators = 50

func newHostingSearch(h Hosting, maker router.Maker) (*hostingSearch, error) {
	h.Release, h.First = cmp.Or(h.Release, "ziti-2.1.0"), cmp.Or(h.First, 1)
	h.Seeds, h.Budget, h.Plans.OneRelease = cmp.Or(h.Seeds, 20), cmp.Or(h.Budget, 300), true
	a, ok := model.LookupAlgorithm(h.Release)
	if !ok {
		return nil, fmt.Errorf("hosting: there is no release %q (gyre list algorithms has them)", h.Release)
	}
	s := &hostingSearch{Hosting: h, options: play.Options{Algorithm: a, Registry: maker, Lean: true, Hush: true}}
	var large []*plan.Plan
	for _, f := range scenarios.Builtin() {
		p, err := plan.Parse(f.Name, f.Text)
		if err != nil {
			return nil, err
		}
		// A scenario that sets the releases of its routers is not about the registry under test.
		if len(p.Versions) > 0 {
			continue
		}
		terminators := 0
		p.EachHosted(func(string, sim.NodeID, int) { terminators++ })
		if terminators > manyTerminators {
			large = append(large, p)
		} else {
			s.builtin = append(s.builtin, p)
		}
	}
	warned, err := contractScenarios()
	if err != nil {
		return nil, err
	}
	s.builtin = slices.Concat(s.builtin, warned, large)
	return s, nil
}

// scenarios proposes the built-in scenarios, and then generated ones. Each comes with the seed from which it was
// generated, which is 0 for a built-in one.
func (s *hostingSearch) scenarios() iter.Seq2[*plan.Plan, sim.Seed] {
	return func(yield func(*plan.Plan, sim.Seed) bool) {
		for _, p := range s.builtin {
			if !yield(p, 0) {
				return
			}
		}
		for n := range s.Seeds {
			if seed := s.First + sim.Seed(n); !yield(generate.Plan(seed, s.Plans), seed) {
				return
			}
		}
	}
}

// run runs one of the scenarios, and counts it in r.
func (s *hostingSearch) run(p *plan.Plan, report *HostingReport) (*review, error) {
	if slices.Contains(s.builtin, p) {
		report.Scenarios++
	} else {
		report.Seeds++
	}
	r, err := s.reviewTwice(p)
	if err == nil {
		report.Events += r.Events
	}
	return r, err
}

// shrink reduces the scenario of f to a minimal one in which the registry is still to blame.
func (s *hostingSearch) shrink(f *HostingFinding) {
	isOwn := func(o *play.Outcome) bool {
		r, err := s.review(o.Plan)
		if err != nil {
			return false
		}
		_, ok := r.find(f.Bucket)
		return ok
	}
	options := shrink.Options{Options: s.options, Bucket: f.Bucket, Budget: s.Budget, Keep: isOwn}
	options.OnlyKeep = excessOf(f.Bucket) != ""
	if small, _, err := shrink.Plan(f.Plan, options); err == nil { // otherwise keep the plan as it is
		f.Plan = small
	}
}

// describe reruns the scenario of f to fill in its text, and returns the run.
func (s *hostingSearch) describe(f *HostingFinding) (*play.Outcome, error) {
	r, err := s.review(f.Plan)
	if err != nil {
		return nil, err
	}
	property := f.Bucket.Property
	if own, ok := r.find(f.Bucket); ok && own.excess != "" {
		f.Text = own.text
	} else if excessOf(f.Bucket) == "" {
		f.Text = r.Explain(property).Why(property)
	}
	if r.Fault != nil {
		f.Text += s.locatePanic(f.Plan)
	}
	return r.Outcome, nil
}

// addTrace fills in the text and the trace of f.
func (s *hostingSearch) addTrace(f *HostingFinding) error {
	out, err := s.describe(f)
	if err == nil {
		f.Trace, _, err = corpus.Trace(out, cmp.Or(excessOf(f.Bucket), f.Bucket.Property), s.options)
	}
	return err
}

// String renders the report in one line.
func (r *HostingReport) String() string {
	return fmt.Sprintf("%s, %s, %d events", cli.Plural(r.Scenarios, "scenario"), cli.Plural(r.Seeds, "seed"), r.Events)
}
