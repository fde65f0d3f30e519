package gyretest

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/campaign/intest"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/judge"
	"gyre/model/hosting"
	"gyre/model/router"
	"gyre/scenarios"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Hosting configures the test of your own hosting registry: the OpenZiti controllers and routers around it, and
// the generated scenarios. The zero value is a good start.
type Hosting struct {
	Release  string          // of the controllers and the router, like Scenario.Version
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

	maker      router.Maker
	version    string // of OpenZiti, if the test names one
	label      string // see labelOf
	isOfCheck  bool   // the property is a check of the user
	events     uint64 // of the run in which it was found
	refutation string // why the steps that were left out of the scenario excuse nothing; empty if none were
}

// TestHosting tests your own hosting registry (the part of an OpenZiti router that creates and deletes terminators).
// Every simulated router gets one from maker. It replays the failures that earlier runs have saved, and then runs the
// built-in scenarios and scenarios generated from seeds. Findings are grouped, shrunk, saved and accepted as in
// [TestScenario].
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
	s, err := newHostingSearch(h, maker)
	if err != nil {
		t.Fatal(err)
	}
	switch options := s.test(t); {
	case t.Failed() || intest.SeedsGiven() || options.OnlyReplays():
	case h.Drills:
		s.testDrills(t, numDrills)
	case s.options.Algorithm.Release.HasFixSwitches():
		t.Log("A registry that is only slow passes these scenarios. Hosting.Drills checks that too.")
	}
}

// RunHosting tests your own hosting registry, the part of an OpenZiti router that creates and deletes terminators, on
// the built-in scenarios and on generated ones. Unlike TestHosting, it stops at the first violation, returns a report
// instead of failing a test, and neither reads nor writes files. It returns an error if the release does not exist,
// or if a failure does not repeat.
func RunHosting(h Hosting, maker router.Maker) (*HostingReport, error) {
	s, err := newHostingSearch(h, maker)
	if err != nil {
		return nil, err
	}
	s.skipsLabels = true
	report := &HostingReport{}
	for p, seed := range s.scenarios() {
		r, err := s.run(p, report, s.reviewWhole)
		if err != nil {
			return report, err
		}
		if findings := r.findings(seed); len(findings) > 0 {
			report.Finding = &findings[0]
			s.shrink(report.Finding, nil, nil)
			return report, s.addTrace(report.Finding)
		}
	}
	return report, nil
}

// Built-in scenarios with more than manyTerminators come last. A mistake that a smaller one shows too is then shrunk
// sooner, and is easier to read.
const manyTerminators = 50

func newHostingSearch(h Hosting, maker router.Maker) (*search, error) {
	if maker == nil {
		maker = hosting.New
	}
	h.Plans.OneRelease = true
	s, err := newSearch(h, maker)
	if err != nil {
		return nil, fmt.Errorf("hosting: %w", err)
	}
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

// addTrace fills in the text and the trace of f.
func (s *search) addTrace(f *HostingFinding) error {
	out, err := s.describe(f)
	if err == nil {
		f.Trace, _, err = corpus.Trace(out, cmp.Or(judge.ExcessOf(f.Bucket), f.Bucket.Property), s.options)
	}
	return err
}

// String renders the report in one line.
func (r *HostingReport) String() string {
	return fmt.Sprintf("%s, %s, %d events", cli.Plural(r.Scenarios, "scenario"), cli.Plural(r.Seeds, "seed"), r.Events)
}
