package fuzz

import (
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

const committedBaseline = "../../../../corpus/" + baseline.FileName

// guarded returns a campaign of ziti-2.1.0 on variations of a built-in scenario that is compared with the committed
// baseline. The scenarios of the catalogued bugs are written for that release.
func guarded(t *testing.T, scenario string, seeds uint64) Config {
	t.Helper()
	return guardedIn(t, "ziti-2.1.0", scenario, seeds)
}

func guardedIn(t *testing.T, release, scenario string, seeds uint64) Config {
	t.Helper()
	c := config(t, release, seeds)
	f, _ := scenarios.Load(scenario)
	var err error
	if c.Scenario, err = plan.Parse(scenario, f.Text); err != nil {
		t.Fatal(err)
	}
	if c.Baseline, err = baseline.Read(committedBaseline); err != nil {
		t.Fatal(err)
	}
	if c.Baseline, err = c.Baseline.For(release); err != nil {
		t.Fatal(err)
	}
	c.Generate = generate.Config{}
	return c
}

func TestEachReleaseWithFixesHasItsOwnBaseline(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	for _, release := range baseline.Releases() {
		c := guardedIn(t, release.Name, "stale-yes", 1)
		c.Baseline, _ = baseline.Read(committedBaseline) // The campaign has to find the right one.
		c.StopFirst = true
		if r := expectOutcome(t, c, cli.Holds); r.Baseline == nil || r.Baseline.Runs == 0 || r.Baseline.LeftOut != nil {
			t.Fatalf("%s: compared %+v", release.Name, r.Baseline)
		}
		c.runPlan = plantest.WithHiddenBugs(model.BugsOf(model.B26))
		rises := expectOutcome(t, c, cli.Violated).Regressions
		if len(rises) == 0 || rises[0].Algorithm != release.Name {
			t.Errorf("%s with B26: the regressions are %+v", release.Name, rises)
		}
	}
}

func TestUpgradesLeadToTheReleaseOfTheCampaign(t *testing.T) {
	for _, release := range baseline.Releases() {
		c, upgrades := config(t, release.Name, 1), 0
		c.Generate = generate.Config{}
		for seed := range sim.Seed(300) {
			p := c.fromScratch(seed, c.generatorConfig())
			for _, step := range p.Steps {
				if step.Verb != "upgrade" {
					continue
				}
				upgrades++
				if from := p.Versions[0].Release; step.Word != release.Name || from != baseline.Before(release).Name {
					t.Fatalf("%s, seed %d: an upgrade from %s to %s", release.Name, seed, from, step.Word)
				}
			}
		}
		if upgrades == 0 {
			t.Errorf("%s: no scenario has an upgrade", release.Name)
		}
	}
}

// TestBugsThatComeBackAreRegressions brings back each catalogued bug, hidden from attribution.
func TestBugsThatComeBackAreRegressions(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a campaign for each bug")
	bugs := slices.DeleteFunc(model.Catalogue(), func(b model.BugInfo) bool {
		return !b.HasSwitch(model.Newest().Release) || b.Cure || b.Scenario == ""
	})
	sample := model.BugsOf(model.B11, model.B18, model.B26) // one only costs requests, and one is about an SDK
	for _, bug := range bugs {
		if !longtest.IsNight() && !sample.Has(bug.Bug) {
			continue
		}
		c := guardedIn(t, model.Newest().Name, bug.Scenario, 1)
		if bug.Bug == model.B24 { // In the newest release, the removal of its scenario waits for the create.
			text, _ := scenarios.AtPath("scenarios/suspects/S62-wait-runs-out.txt")
			c.Scenario = plantest.Parse(t, text)
		}
		c.runPlan, c.StopFirst = plantest.WithHiddenBugs(bug.With.With(bug.Bug)), true
		r := run(t, c)
		if len(r.Regressions) == 0 || r.Verdict.Outcome() != cli.Violated {
			t.Errorf("%s in %s: %s, with %d regressions", bug.Bug, bug.Scenario, r.Verdict.Outcome(), len(r.Regressions))
		}
	}
}

func TestRegressionIsNewAlthoughADocumentedFixCoversIt(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	c := guarded(t, "early-remove", 8)
	c.Corpus, c.runPlan = t.TempDir(), plantest.WithHiddenBugs(model.BugsOf(model.B24))
	r := run(t, c)
	if len(r.Known) == 0 || len(r.Findings) > 0 {
		t.Fatalf("attribution no longer covers B24 up, so this test needs another bug: %s", digest(r))
	}
	f := r.Lookup("ziti-2.1.0 baseline no-orphan")
	if f.State != finding.New || !f.Fails || len(f.Files) != 1 || !strings.HasPrefix(f.Notes[0], "early-remove: ") {
		t.Fatalf("%+v", f)
	}
	saved, err := corpus.Read(f.Files[0])
	if err != nil || !saved.IsTest() || saved.Property != "no-orphan" {
		t.Fatalf("%v in:\n%s", err, saved)
	}

	// The file fails while the bug exists, also without the baseline.
	buggy, files := c.runPlan, corpusFiles(t, c.Corpus)
	if again := run(t, c); again.Lookup(f.Cause).State != finding.StillFailing || len(corpusFiles(t, c.Corpus)) != len(files) {
		t.Errorf("the second campaign: %+v, with the files %v", again.Lookup(f.Cause), corpusFiles(t, c.Corpus))
	}
	c.Baseline = nil
	for i, want := range []cli.Outcome{cli.Violated, cli.Holds, cli.Violated} {
		c.runPlan = map[cli.Outcome]trial.RunFunc{cli.Violated: buggy}[want]
		if r := run(t, c); r.Verdict.Outcome() != want {
			t.Errorf("campaign %d without the baseline: %s, want %s", i, r.Verdict.Outcome(), want)
		}
	}
}

func corpusFiles(t *testing.T, dir string) []string {
	t.Helper()
	paths, err := corpus.Find([]string{dir})
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

// inventedBaseline has no runs of fixed scenarios, and says that no generated scenario has failed.
func inventedBaseline(t *testing.T) *baseline.Baseline {
	b := &baseline.Baseline{Path: "invented", Algorithm: model.Newest().Name, Generator: baseline.Generator()}
	b.Generated = map[string]baseline.Tally{"all": {Runs: 1e6}, kindSDK: {Runs: 1e6}, kindUpgrade: {Runs: 1e6}}
	all, err := baseline.Scenarios(nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range all {
		b.Put(baseline.Entry{Name: s.Name, Hash: s.Hash})
	}
	return b
}

func TestRatesOfTheSearchAreComparedAlsoWhenResumed(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	c := config(t, model.Newest().Name, 60)
	c.Baseline, c.Corpus = inventedBaseline(t), t.TempDir()
	whole := run(t, c)
	isOfSearch := func(r *baseline.Regression) bool { return r.Rises[0].Searched && r.Rises[0].Kind != "" }
	if !slices.ContainsFunc(whole.Regressions, isOfSearch) || whole.Verdict.Outcome() != cli.Violated {
		t.Fatalf("no documented bug has risen:\n%s", digest(whole))
	}
	c.Resume = true
	if resumed := run(t, c); resumed.Resumed != c.Count || !reflect.DeepEqual(resumed.Baseline, whole.Baseline) ||
		resumed.Regressions[0].Rises[0].String() != whole.Regressions[0].Rises[0].String() {
		t.Errorf("resumed: %+v, at first: %+v", resumed.Baseline, whole.Baseline)
	}
}

func TestBaselineThatDoesNotFitIsNotGreen(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	for want, change := range map[string]func(c *Config){
		"":                 func(*Config) {},
		"have been edited": func(c *Config) { c.Baseline.Edited = true },
		"whether they did before": func(c *Config) {
			c.Scenario, c.Strategy = guarded(t, "new-ids", 1).Scenario, "uniform"
			c.Scenario.Seed, c.Count = 99, 4
		},
		"clearly less often": func(c *Config) {
			*c = guarded(t, "early-remove", 1)
			e := c.Baseline.Entry(baseline.Hash(c.Scenario))
			e.Seeds.Hits["no-orphan"] = e.Seeds.Runs
		},
	} {
		c := config(t, model.Newest().Name, 1)
		c.Baseline = inventedBaseline(t)
		change(&c)
		v := run(t, c).Verdict
		if want == "" && v.Outcome() != cli.Holds ||
			want != "" && (v.Outcome() != cli.Inconclusive || !strings.Contains(v.Problems[0].Name+v.Problems[0].Reason, want)) {
			t.Errorf("%q: %s, %+v", want, v.Outcome(), v.Problems)
		}
	}
}

func TestBaselineThatPredatesAScenarioComparesTheOthers(t *testing.T) {
	c := config(t, model.Newest().Name, 1)
	c.Baseline = inventedBaseline(t)
	gained := c.Baseline.Entries[0].Name
	c.Baseline.Complete, c.Baseline.Entries = true, c.Baseline.Entries[1:]
	if r := expectOutcome(t, c, cli.Holds); !slices.Equal(r.Baseline.Missing, []string{gained}) {
		t.Errorf("it names %q, want %s", r.Baseline.Missing, gained)
	}
}

func TestShardsCheckEachFixedScenarioOnce(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	c := guarded(t, "early-remove", 1)
	c.Scenario = nil
	fixed := func(shard, shards int) (names []string) {
		c.Shard, c.Shards = shard, shards
		s := newSubject(&c)
		if err := s.openBaseline(nil); err != nil {
			t.Fatal(err)
		}
		for _, scenario := range s.watch.fixed {
			names = append(names, scenario.Name)
		}
		return names
	}
	parts := slices.Concat(fixed(1, 3), fixed(2, 3), fixed(3, 3))
	if whole := slices.Sorted(slices.Values(fixed(1, 1))); !slices.Equal(slices.Sorted(slices.Values(parts)), whole) ||
		!slices.Contains(whole, "early-remove") {
		t.Errorf("three shards check %v, and one checks %v", parts, whole)
	}
}

func TestRegressionIsPreexistingOnlyIfTheBaseHasItToo(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	c := guarded(t, "early-remove", 1)
	c.Corpus, c.runPlan, c.StopFirst = t.TempDir(), plantest.WithHiddenBugs(model.BugsOf(model.B24)), true
	c.AgainstBase = true
	for base, side := range map[string]judge.Base{
		"the same": baseWith(c.runPlan), "correct": baseWith(play.Run), "broken": brokenBase,
	} {
		want := map[bool]cli.Outcome{true: cli.Holds, false: cli.Violated}[base == "the same"]
		c.Base = side
		c.Corpus = t.TempDir()
		r := run(t, c)
		saved := corpusFiles(t, c.Corpus)
		// A regression that is excused neither ends the search nor is saved.
		if r.Verdict.Outcome() != want || r.Regressions[0].Base == "" || (want == cli.Holds) != (r.Seeds == 1) ||
			(want == cli.Holds) != (len(saved) == 0) {
			t.Errorf("base %s: %s after %d seeds, %v, %+v", base, r.Verdict.Outcome(), r.Seeds, saved, r.Verdict.Findings)
		}
	}
}

func TestReferenceSkipsWhatOnlyTheNewestReleaseCanRun(t *testing.T) {
	longtest.BeforeMerge(t, "it generates 300 scenarios, of which a few are upgrades")
	c := config(t, model.Newest().Name, 300)
	c.Algorithms = append(c.Algorithms, config(t, "reference", 0).Algorithms...)
	c.runPlan = quick
	r := run(t, c)
	skipped := 2*r.Seeds - r.Plays
	if r.Kinds[kindSDK] == 0 || r.Kinds[kindUpgrade] == 0 || skipped < r.Kinds[kindSDK] || skipped > r.Seeds/2 {
		t.Errorf("%d runs of %d seeds, of the kinds %v", r.Plays, r.Seeds, r.Kinds)
	}
}

func TestShardsTogetherHaveTheRisesOfTheWholeCampaign(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	rises := func(all []*baseline.Regression) (texts []string) {
		for _, r := range all {
			texts = append(texts, r.Sign()+" "+r.Rises[0].String())
		}
		return texts
	}
	c := config(t, model.Newest().Name, 60)
	c.Baseline, c.Generate, c.Shrink = inventedBaseline(t), generate.Config{}, -1
	want := rises(run(t, c).Regressions)
	var journals []string
	for c.Shard, c.Shards = 1, 4; c.Shard <= c.Shards; c.Shard++ {
		c.Corpus = t.TempDir()
		run(t, c)
		journals = append(journals, c.journalPath())
	}
	merged := Config{Baseline: c.Baseline, Corpus: filepath.Join(t.TempDir(), "found")}
	all, err := CompareShards(t.Context(), merged, append(journals, journals[0]))
	if got := rises(all); err != nil || len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
	if len(corpusFiles(t, merged.Corpus)) == 0 {
		t.Error("no regression test was saved")
	}

	c.First, c.Shard, c.Corpus = 1000, 1, t.TempDir()
	run(t, c)
	all, err = CompareShards(t.Context(), merged, append(journals, c.journalPath()))
	if got := rises(all); err != nil || !slices.Equal(got[:min(len(got), len(want))], want) {
		t.Errorf("beside the shard of another campaign: got %q, %v; want %q first", got, err, want)
	}
}
