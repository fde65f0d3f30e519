package gyretest

import (
	"cmp"
	"context"
	"flag"
	"slices"
	"strings"

	"gyre/internal/campaign/intest"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// This file serves rapid and go test -fuzz, which search, shrink and save by themselves.

// Go's fuzzer takes an input that needs ten seconds for a hang, and its instrumentation makes a run several times
// slower. So mutated scenarios have these limits.
const (
	mutatedEvents      = 100_000
	mutatedTerminators = 200
)

// testInput runs one input of such a tool. isDrawn is set for rapid.
func testInput(t TB, scenario Scenario, isDrawn bool) {
	t.Helper()
	// The inputs of f.Add and of testdata/fuzz must be right. Those that only the fuzzer's workers see need not be.
	worker := flag.Lookup("test.fuzzworker")
	isMutated := worker != nil && worker.Value.String() == "true"
	if isMutated && !isWorthRunning(scenario) {
		t.Skip("the scenario is invalid, or too large")
	}
	scenario.Seeds = cmp.Or(scenario.Seeds, 1)
	s, _, err := newScenarioSearch(scenario)
	if err != nil {
		t.Fatal(printable(err))
	}
	if isMutated {
		s.options.Events = mutatedEvents
	}
	subject := newSubject(s, new(intest.Options))
	for p, seed := range s.scenarios() {
		r := subject.runScenario(p, seed)
		isKnown := func(f *failure) bool { return f.Known != "" }
		if failures := slices.DeleteFunc(r.Failures, isKnown); len(failures) > 0 {
			f := slices.MinFunc(failures, mostTellingFirst)
			subject.Explain(context.Background(), f)
			t.Fatal("\n" + f.Case.failure(finding.New).Brief("seed "+seed.String(), intest.Width))
		}
		for _, problem := range r.Problems {
			if (isDrawn || isMutated) && problem.Outcome == cli.Inconclusive {
				t.Skip(problem.Detail)
			}
			t.Fatal("no verdict: " + problem.Detail)
		}
	}
	if len(s.pinned) > 0 {
		t.Fatal("no run violates " + strings.Join(s.pinned, ", "))
	}
}

// isWorthRunning reports whether a mutated scenario is valid, and small enough.
func isWorthRunning(scenario Scenario) bool {
	p, err := scenario.load()
	if err != nil || p == nil {
		return err != nil && scenario.File != "" // A missing file is a mistake of the test.
	}
	size := p.Routers + p.SDKCount()
	p.EachHosted(func(string, sim.NodeID, int) { size++ })
	a, err := plan.Algorithm(scenario.Version)
	return size <= mutatedTerminators && (err != nil || p.Plays(a) == nil)
}
