package gyretest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"gyre/internal/campaign/intest"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/sim"
)

// A searchVerdict is what a search says about one seed.
type searchVerdict struct {
	events            uint64 // shows that the scenarios are the same
	fails, unresolved bool
	known             string // the causes
}

// Package openziti has the same test for gyre run.
func TestGeneratedScenarioHasTheVerdictOfGyreFuzz(t *testing.T) {
	longtest.BeforeMerge(t, "it runs 200 campaigns")
	kinds := map[string]int{}
	for _, version := range []string{"ziti-2.1.0", "ziti-2.1.0+B32", "ziti-1.4.0", "1.6.9", "reference"} {
		s, err := newScenarioSearch(Scenario{Version: version})
		check.Must(t, err)
		s.Plans = generate.Config{Controllers: 3, Routers: 2, Services: 3, Cards: 10, SDKs: s.Plans.SDKs, OneRelease: true}
		mayHaveSDKs := s.Plans.SDKs
		for seed := range sim.Seed(40) {
			// A campaign allows programs in half of its seeds, so that the reference can run the others.
			s.Plans.SDKs = mayHaveSDKs && new((seed+1).Stream("kind")).Chance(1, 2)
			inFuzz, ok := verdictOfFuzz(t, s, seed+1)
			if !ok {
				continue
			}
			if got := verdictOfTest(s, seed+1); got != inFuzz {
				t.Errorf("%s, seed %s: the test has %+v, and gyre fuzz %+v", version, seed+1, got, inFuzz)
			}
			kinds[fmt.Sprint("fails ", inFuzz.fails, ", known ", inFuzz.known != "")]++
		}
	}
	t.Log(kinds)
	if len(kinds) < 3 {
		t.Errorf("the seeds lack passes, known bugs or failures: %v", kinds)
	}
}

func verdictOfTest(s *search, seed sim.Seed) (v searchVerdict) {
	// With -gyre.accept, a spin does not cut the run short.
	subject, known := newSubject(s, &intest.Options{Accept: "all"}), map[string]bool{}
	for _, f := range subject.runScenario(s.scenarioOf(seed), seed).Failures {
		if f.Known != "" {
			known[f.Cause.Kind] = true
		} else {
			v.fails = true
		}
	}
	v.events, v.unresolved = subject.report.Events, subject.unresolved > 0
	v.known = strings.Join(slices.Sorted(maps.Keys(known)), ", ")
	return v
}

// verdictOfFuzz reports false if the campaign has run another scenario, since only it mixes releases.
func verdictOfFuzz(t *testing.T, s *search, seed sim.Seed) (v searchVerdict, ok bool) {
	r, err := fuzz.Run(t.Context(), fuzz.Config{
		Algorithms: []model.Algorithm{s.options.Algorithm}, Strategy: "uniform", Generate: s.Plans,
		First: seed, Count: 1, Workers: 1, Shrink: -1,
	})
	check.Must(t, err)
	var known []string
	for _, k := range r.Known {
		known = append(known, k.Cause)
	}
	v = searchVerdict{r.Events, len(r.Findings) > 0, r.Unresolved > 0, strings.Join(known, ", ")}
	upgrading := s.Plans
	upgrading.OneRelease = false
	return v, r.Kinds["mixed"] == 0 && generate.Plan(seed, upgrading).String() == generate.Plan(seed, s.Plans).String()
}
