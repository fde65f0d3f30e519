package fuzz

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/replay"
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
