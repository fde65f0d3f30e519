package gyretest

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"pgregory.net/rapid"

	"gyre/internal/campaign"
	"gyre/internal/campaign/intest"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/explanation"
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
	if isListingCorpus() {
		listInput(scenario)
		return
	}
	// The inputs of f.Add and of testdata/fuzz must be right. Those that the fuzzer has made need not be.
	isMutated, err := isMutation(t.Name(), scenario)
	if err != nil {
		t.Fatal(err)
	}
	if isMutated && !isWorthRunning(scenario) {
		t.Skip("the scenario is invalid, or too large")
	}
	scenario.Seeds = cmp.Or(scenario.Seeds, 1)
	s, err := newScenarioSearch(scenario)
	if err != nil {
		t.Fatal(printable(err))
	}
	if isMutated {
		s.options.Events = mutatedEvents
	}
	s.testSeeds(t, isDrawn || isMutated)
	if property, ok := t.(*rapid.T); ok && !scenario.namesSeed() {
		s.testDrawnSeeds(property)
	}
}

// testSeeds runs the seeds of s, and ends the test at the first that does not pass.
func (s *search) testSeeds(t TB, mayDiscard bool) {
	t.Helper()
	switch property, description, problem := s.firstFailure(); {
	case description != "":
		fatalAs(t, property, "\n"+description)
	case problem != nil && mayDiscard && problem.Outcome == cli.Inconclusive:
		noteDiscard(t, problem)
		t.Skip(problem.Detail)
	case problem != nil:
		t.Fatal("no verdict: " + problem.Detail)
	case len(s.pinned) > 0:
		t.Fatal("no run violates " + strings.Join(s.pinned, ", "))
	}
}

// firstFailure runs the scenarios until one fails or lacks a verdict. It leaves the report to its caller, because the
// body of a loop over an iterator is a function of its own, which T.Helper does not cover.
func (s *search) firstFailure() (property, description string, problem *campaign.Problem) {
	subject := newSubject(s, new(intest.Options))
	s.skipsLabels = true
	for p, seed := range s.scenarios() {
		r := subject.runScenario(p, seed)
		isKnown := func(f *failure) bool { return f.Known != "" }
		if failures := slices.DeleteFunc(r.Failures, isKnown); len(failures) > 0 {
			f := slices.MinFunc(failures, mostTellingFirst)
			subject.Explain(context.Background(), f)
			described := f.Case.failure(finding.New)
			described.Origin = "seed " + seed.String()
			// The tool that shrinks calls this for each candidate, so no experiment looks for the bug.
			text := explanation.Report(explanation.Cause{described}, explanation.Options{Width: intest.Width})
			return f.Case.Bucket.Property, text, nil
		}
		if len(r.Problems) > 0 {
			return "", "", &r.Problems[0]
		}
	}
	if problems := subject.gaps(); problems != nil {
		return "", "", &problems[0]
	}
	return "", "", nil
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
