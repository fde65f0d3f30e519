package fuzz

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/replay"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

func TestRunThatViolatesSeveralPropertiesIsOneFinding(t *testing.T) {
	c := guarded(t, "no-goodbye", 2)
	c.Baseline, c.Corpus, c.runPlan, c.Shrink, c.Strategy = nil, t.TempDir(), withHiddenB45, -1, "uniform"
	r := run(t, c)
	files := corpusFiles(t, c.Corpus)
	if r.News() != 1 || len(files) != 1 || r.Excused != 0 {
		t.Fatalf("got %d findings in %v, and %d excused seeds", r.News(), files, r.Excused)
	}
	if f := r.Findings[0]; f.Property != "no-missing" || !slices.Contains(corpus.Effects(f.Entry), "converges") {
		t.Fatalf("got %s with the notes %q", f.Property, f.Entry.Notes)
	}
	resumed := c
	resumed.Resume = true
	check.Equal(t, "findings after resuming", run(t, resumed).News(), 1)
	check.Equal(t, "findings of the next campaign", run(t, c).News(), 1)

	_, err := replay.All(t.Context(), files, replay.Options{Run: withHiddenB45, Accept: "later"})
	check.Must(t, err)
	check.Equal(t, "findings once it is accepted", run(t, c).News(), 0)

	// A file that names no effects, as those of earlier releases, excuses only its own violation.
	text, err := corpus.Text(files[0])
	check.Must(t, err)
	write(t, c.Corpus, filepath.Base(files[0]), strings.Replace(text, "# also violates:", "#", 1))
	check.Equal(t, "findings beside an older acceptance", run(t, c).News(), 1)
}

func TestRunWithOnlyAnEffectOfAFindingBelongsToIt(t *testing.T) {
	c := guarded(t, "no-goodbye", 2)
	s := newSubject(&c)
	leadsOf := func(properties ...string) (leads []string) {
		violations := make([]attribution.Violation, len(properties))
		for i, property := range properties {
			violations[i].Algorithm, violations[i].Property = c.Algorithms[0].Name, property
		}
		for _, l := range s.listAll(violations) {
			if !l.isEffect {
				leads = append(leads, l.Property)
			}
		}
		return leads
	}
	check.Equal(t, "the first run", leadsOf("reachable", "no-missing"), []string{"no-missing"})
	check.Equal(t, "only its effect", leadsOf("reachable"), nil)
	check.Equal(t, "its effect, and more", leadsOf("no-stuck", "reachable"), nil)
	check.Equal(t, "something else", leadsOf("no-orphan"), []string{"no-orphan"})
}

func TestSeedIsExcusedOnceAndOnlyIfAllItsViolationsAre(t *testing.T) {
	var r Result
	for _, bugs := range [][]string{{}, {"S03", "S11"}, {"S03", ""}, {"B24"}} {
		violations := make([]listed, len(bugs))
		for i, bug := range bugs {
			violations[i].Bug = bug
		}
		r.countExcused(violations)
	}
	check.Equal(t, "excused seeds", r.Excused, 1)
}

func TestRunOfAnOldReleaseSavesOneRecording(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a campaign whose scenarios spin")
	old, err := plan.Algorithm("ziti-1.0.0")
	check.Must(t, err)
	c := Config{Algorithms: []model.Algorithm{old}, First: 1, Count: 4, Shrink: -1, Corpus: t.TempDir()}
	seeds, companions := map[sim.Seed]bool{}, 0
	for _, f := range run(t, c).Findings {
		seeds[f.Seed] = true
		companions += len(corpus.Companions(f.Entry))
	}
	check.Equal(t, "files", len(corpusFiles(t, c.Corpus)), len(seeds))
	check.Equal(t, "some run has several violations", companions > 0, true)
	check.Equal(t, "findings that still fail the next campaign", run(t, c).News(), len(seeds))
	check.Equal(t, "files after that", len(corpusFiles(t, c.Corpus)), len(seeds))
	c.Known = []string{c.Corpus}
	check.Equal(t, "findings of a campaign that knows them", run(t, c).News(), 0)
}

func TestRisesThatOneRunShowsAreOneRegression(t *testing.T) {
	c := guarded(t, "no-goodbye", 2)
	var rises []baseline.Rise
	for sign, seed := range map[string]sim.Seed{"converges": 1, "no-missing": 1, "no-orphan": 2} {
		rise := baseline.Rise{Sign: sign}
		rise.Example.Plan = reseed(c.Scenario, seed)
		rises = append(rises, rise)
	}
	effects := map[string][]string{}
	for _, r := range newSubject(&c).foldRises(baseline.Regressions(c.Algorithms[0].Name, rises)) {
		effects[r.Sign()] = r.Effects
	}
	check.Equal(t, "effects", effects, map[string][]string{"no-missing": {"converges"}, "no-orphan": nil})
}

func TestSeedIsNamedOnlyIfItGivesItsScenarioAlone(t *testing.T) {
	c := Config{Algorithms: []model.Algorithm{model.Newest()}, First: 1000, Shard: 2, Shards: 3}
	check.Must(t, c.validate())
	s := newSubject(&c)
	for n := range uint64(160) {
		seed := c.seed(n)
		if strategy, _ := c.strategyOf(seed); strategy == "sweep" { // That takes a run, and has no pool.
			s.feedback.learn(n, &seedRecord{}, nil)
			continue
		}
		p := c.planFor(seed, s.feedback.poolFor(n))
		s.feedback.learn(n, &seedRecord{New: []int{1}}, p)
		f, want := Finding{Seed: seed, File: "a.trace", Derived: c.isDerived(seed)}, "a.trace"
		if p.String() == c.planFor(seed, nil).String() {
			want = "seed " + seed.String()
		}
		check.Equal(t, "the source", f.Source(), want)
	}
}
