package scenarios_test

import (
	"fmt"
	"regexp"
	"runtime"
	"testing"

	"pgregory.net/rapid"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/testkit/planted"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/internal/ziti/report/fuzzreport"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
)

// This file has what TestSeeds and the rapid tests do with -gyre.algorithm.

func chosenAlgorithm(t testing.TB) (a model.Algorithm, isChosen bool) {
	t.Helper()
	if *chosen == "" {
		return a, false
	}
	a, err := plan.Algorithm(*chosen)
	if err != nil {
		t.Fatalf("-gyre.algorithm: %v", err)
	}
	return a, true
}

// searchVersion runs the seeds of TestSeeds in one version, and describes the worst failure. It reads and writes no
// corpus, since a recording would make the next run pass. The failures are copied to -gyre.corpus, if that is given.
func searchVersion(t *testing.T, a model.Algorithm) {
	c := fuzz.Config{
		Algorithms: []model.Algorithm{a}, Set: model.SettingsOf(a.Version), First: parseFirstSeed(t),
		Count: uint64(max(*seedCount, 1)), Workers: runtime.GOMAXPROCS(0), Twice: true, Corpus: t.TempDir(), NoJournal: true,
	}
	if *firstSeed == "" && *seedCount == 0 {
		c.Count = versionSeeds
	}
	r, err := fuzz.Run(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	causes := explanation.Group(r.Failures())
	if len(causes) == 0 {
		t.Log(fuzzreport.Spins(r))
		if outcome := r.Verdict.Outcome(); outcome != cli.Holds {
			t.Errorf("the campaign has ended as %s\n%s", outcome, campaign.Summary(r.Verdict.Problems, cli.PageWidth))
		}
		return
	}
	worst, seeds := causes[0][0], fmt.Sprintf("-gyre.seed=%s -gyre.seeds=%d", c.First, c.Count)
	for _, f := range r.Findings {
		if f.File == worst.File && !f.Derived {
			seeds = "-gyre.seed=" + f.Seed.String()
		}
		if *saveTo != corpusDir {
			path, _, err := corpus.Add(*saveTo, corpus.TestName(f.File), f.Entry)
			if err != nil {
				t.Fatal(err)
			}
			t.Log("saved " + path)
		}
	}
	worst.Notes, worst.Command = nil, testCommand(t, a, seeds)
	if len(r.Findings) > 1 || r.Spins == 0 {
		t.Logf("%s; %s", fuzzreport.Spins(r), fuzzreport.Bugs(r))
	}
	t.Error(describeFailures(worst))
}

// versionSeeds is the size of the sample for an old version, in which about every third seed has a failure to shrink.
const versionSeeds = 15

func testCommand(t *testing.T, a model.Algorithm, flags string) string {
	return fmt.Sprintf("go test ./scenarios -run %s -gyre.algorithm=%s %s", t.Name(), a.FullName(), flags)
}

// checkNeverSpins checks the property neverSpins on the scenarios that draw returns. If one spins, Gyre's shrinker
// continues where rapid's has ended, because it can also shorten the run.
func checkNeverSpins(t *testing.T, a model.Algorithm, draw func(*rapid.T) *plan.Plan) {
	planted.FixSeed(t)
	planted.NoFailFile(t)
	var smallest *plan.Plan // rapid runs that last
	rapidSays, failed := planted.Check(t, neverSpins(a, func(t *rapid.T) *plan.Plan {
		smallest = draw(t)
		return smallest
	}))
	if !failed {
		return
	}
	o, err := play.Run(smallest, play.Options{Algorithm: a, NoDigest: true, Lean: true, Hush: true})
	if err != nil || !o.Breaks("no-spin") {
		t.Fatal(rapidSays)
	}
	f := shrinkSpin(t, o)
	// Only rapid knows its seed if it has drawn one, and it tells nobody but the user.
	f.Command = testCommand(t, a, regexp.MustCompile(`-rapid\.seed=\d+`).FindString(rapidSays))
	t.Error(describeFailures(f))
}

// shrinkSpin returns the spin of a run, in the smallest scenario that has it.
func shrinkSpin(t *testing.T, o *play.Outcome) *explanation.Failure {
	a := o.Algorithm
	options := play.Options{Algorithm: a, Lean: true, Hush: true}
	small, _, err := shrink.Plan(o.Plan, shrink.Options{Options: options, Bucket: o.Explain("no-spin").Buckets[0]})
	if err != nil {
		t.Fatalf("%v\n%s", err, o.Plan)
	}
	f := &explanation.Failure{State: finding.New, Algorithm: a.Name, Version: a.Version, Sign: "no-spin", Plan: small}
	f.Advise()
	return f
}
