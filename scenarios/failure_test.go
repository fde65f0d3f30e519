package scenarios_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/regression"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// dropDirectives drops directives of a scenario, in chunks, as long as the scenario still fails.
func dropDirectives(p *plan.Plan, fails func(p *plan.Plan) bool) *plan.Plan {
	best := p
	for size := len(p.Steps); size >= 1; size /= 2 {
		for to := len(best.Steps); to > 0; to = min(to, len(best.Steps)) {
			from := max(0, to-size)
			q := best.Clone()
			q.Steps = slices.Delete(q.Steps, from, to)
			if fails(q) {
				best = q
			}
			to = from
		}
	}
	return best
}

// shrinkAndReport returns the end of a message about a failing scenario: the scenario, made smaller, and two commands.
// again repeats the original failure and may be empty. The other command repeats the smaller scenario.
func shrinkAndReport(p *plan.Plan, o play.Options, again string, fails func(p *plan.Plan) bool) string {
	small := dropDirectives(p, fails)
	var b strings.Builder
	if again != "" {
		fmt.Fprintf(&b, "repeat: %s\n", again)
	}
	fmt.Fprintf(&b, "shrunk from %d directives to %d:\n", len(p.Steps), len(small.Steps))
	fmt.Fprintf(&b, "go run ./cmd/gyre run /dev/stdin --twice --algorithm %s <<'END'\n%sEND\n", o.Algorithm.Name, small)
	return b.String()
}

// saveTest saves a regression test that build returns, and fails the test with its description.
func saveTest(t *testing.T, build func(*regression.Maker) (*corpusfile.Entry, error)) {
	t.Helper()
	maker, err := regression.NewMaker(corpusDir, model.Newest())
	if err != nil {
		t.Fatal(err)
	}
	e, err := build(maker)
	if err != nil {
		t.Fatalf("the failure cannot be saved: %v", err)
	}
	path, _, err := corpus.Add(*saveTo, regression.Name(e), e)
	if err != nil {
		t.Fatalf("%v\n%s", err, e)
	}
	reportFailures(t, explanation.OfEntry(e, path, finding.New))
}

// failIfNew saves and reports the first violation of the given properties in a run that counts in a search.
func failIfNew(t *testing.T, o *play.Outcome, properties []string) {
	t.Helper()
	j, err := judge.Policy{Use: judge.Search}.Only(properties...).Judge(t.Context(), judge.Case{Outcome: o})
	check.Must(t, err)
	if rulings := j.Counting(); rulings != nil {
		saveTest(t, func(m *regression.Maker) (*corpusfile.Entry, error) {
			return m.OfViolation(o.Plan, rulings[0].Violation, "go test, "+t.Name())
		})
		t.FailNow()
	}
}

// checkDeterministicRun runs a scenario twice and reports what no scenario may cause, whatever the algorithm does: a
// failed assertion, or two runs that differ. It returns the run.
func checkDeterministicRun(t *testing.T, p *plan.Plan, o play.Options, again string) *play.Outcome {
	t.Helper()
	one, err := play.Run(p, o)
	if err != nil {
		t.Fatal(err)
	}
	if one.Fault != nil {
		failIfNew(t, one, one.Violated())
	}
	if two, err := play.Run(p, o); err != nil || two.Digest != one.Digest {
		t.Fatalf("%s: nondeterminism: digests %016x and %016x (%v)\n%s", o.Algorithm.Name, one.Digest, two.Digest, err,
			shrinkAndReport(p, o, again, func(p *plan.Plan) bool { return runsDiffer(p, o) }))
	}
	return one
}

func runsDiffer(p *plan.Plan, o play.Options) bool {
	one, err := play.Run(p, o)
	two, err2 := play.Run(p, o)
	return err == nil && err2 == nil && one.Digest != two.Digest
}

// smallPlans limits the scenarios of FuzzSeed.
func smallPlans() generate.Config {
	return generate.Config{Controllers: 3, Routers: 3, Services: 6, Cards: 6}
}

// FuzzSeed checks that no seed gives a scenario that fails an assertion, runs differently the second time, or has a
// violation that would be new in a campaign. Like TestSeeds, it saves a failure in the corpus. With -gyre.algorithm it
// runs only that version, in which a spin fails it too.
func FuzzSeed(f *testing.F) {
	only, isChosen := chosenAlgorithm(f)
	for i, text := range longtest.Every(10, plantest.Texts(f)) {
		if p, err := plan.Parse("seed", text); err == nil {
			f.Add(uint64(p.Seed), uint8(i))
		}
	}
	f.Fuzz(func(t *testing.T, seed uint64, which uint8) {
		p := generate.Plan(sim.Seed(seed), smallPlans())
		can := p.Algorithms() // the reference cannot run a scenario with several releases
		o := play.Options{Algorithm: can[int(which)%len(can)], Events: 200_000}
		if isChosen {
			o.Algorithm = only
		}
		if err := p.Plays(o.Algorithm); err != nil {
			t.Skip(err)
		}
		again := fmt.Sprintf("go test ./scenarios -run 'TestSeedSmall$' -gyre.seed=%d -gyre.seeds=1", seed)
		switch run := checkDeterministicRun(t, p, o, again); {
		case attribution.Covers(o.Algorithm) && run.Limit == nil:
			failIfNew(t, run, run.Violated())
		case isChosen && run.Breaks("no-spin"):
			t.Error(describeFailures(shrinkSpin(t, run)))
		}
	})
}

// TestSeedSmall is FuzzSeed for -gyre.seed, in every release.
func TestSeedSmall(t *testing.T) {
	first := parseFirstSeed(t)
	for i := range max(*seedCount, 1) {
		seed := first + sim.Seed(i)
		again := fmt.Sprintf("go test ./scenarios -run 'TestSeedSmall$' -gyre.seed=%s -gyre.seeds=1", seed)
		for _, a := range generate.Plan(seed, smallPlans()).Algorithms() {
			checkDeterministicRun(t, generate.Plan(seed, smallPlans()), play.Options{Algorithm: a, Events: 200_000}, again)
		}
	}
}

// FuzzPlan: no scenario that can be read makes a run fail an assertion, and equal runs have equal digests.
func FuzzPlan(f *testing.F) {
	for i, text := range longtest.Every(10, plantest.Texts(f)) {
		f.Add(text, uint8(i%2))
	}
	f.Fuzz(func(t *testing.T, text string, which uint8) {
		p, err := plan.Parse("fuzz", text)
		if err != nil {
			return
		}
		hosted := 0
		p.EachHosted(func(string, sim.NodeID, int) { hosted++ })
		if p.Routers > 20 || hosted > 100 {
			return // it would only be slow
		}
		algorithms := p.Algorithms()
		checkDeterministicRun(t, p, play.Options{Algorithm: algorithms[int(which)%len(algorithms)], Events: 20_000}, "")
	})
}
