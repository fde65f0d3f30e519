package fuzz

import (
	"slices"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/replay"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// TestLifeOfARegressionTest follows a mistake in the newest release from the search to its return.
func TestLifeOfARegressionTest(t *testing.T) {
	longtest.BeforeMerge(t, "it runs seven campaigns")
	buggy := withHiddenB45
	c := guarded(t, "no-goodbye", 2)
	c.Baseline, c.Corpus, c.runPlan, c.Shrink, c.Strategy = nil, t.TempDir(), buggy, -1, "uniform"
	first := run(t, c)
	files := corpusFiles(t, c.Corpus)
	if first.Verdict.Outcome() != cli.Violated || len(files) == 0 {
		t.Fatalf("the bug is not found: %s", digest(first))
	}
	if causes := explanation.Group(first.Failures()); len(causes) != 1 {
		t.Errorf("one mistake has %d causes:\n%s", len(causes), explanation.Reports(causes, explanation.Options{Width: 80}))
	}

	// The later campaigns have a scenario without the bug, so only the files can show it.
	saved := c.Corpus
	later := guarded(t, "early-remove", 1)
	later.Baseline, later.Known = nil, []string{saved}
	for _, step := range []struct {
		name, accept string
		run          trial.RunFunc
		want         finding.State
	}{
		{"it is committed", "", buggy, finding.StillFailing},
		{"it is fixed", "", nil, finding.Fixed},
		{"it returns", "", buggy, finding.StillFailing},
		{"it is accepted", "issue 7", buggy, finding.Known},
	} {
		wantsRed := step.want == finding.StillFailing
		s, err := replay.All(t.Context(), files, replay.Options{Run: step.run, Accept: step.accept})
		if err != nil || s.Files[0].State != step.want || (s.Verdict.Outcome() == cli.Violated) != wantsRed {
			t.Errorf("%s: the replay has %s and ends as %s (%v)", step.name, s.Files[0].State, s.Verdict.Outcome(), err)
		}
		later.runPlan = step.run
		if r := run(t, later); r.Tests[0].State != step.want || (r.Verdict.Outcome() == cli.Violated) != wantsRed {
			t.Errorf("%s: the campaign has %s and ends as %s", step.name, r.Tests[0].State, r.Verdict.Outcome())
		}
		if wantsRed && (run(t, c).Verdict.Outcome() != cli.Violated || !slices.Equal(corpusFiles(t, saved), files)) {
			t.Errorf("%s: the first campaign passes the second time, or has saved %v", step.name, corpusFiles(t, saved))
		}
	}
}

func TestOnlyABugThatCanBeFixedIsSavedAsARegressionTest(t *testing.T) {
	for algorithm, scenario := range map[string]string{"ziti-1.0.0": "follower-lag", "ziti-2.1.0+B45": "no-goodbye"} {
		c := guarded(t, scenario, 2)
		c.Algorithms = []model.Algorithm{plantest.Algorithm(t, algorithm)}
		c.Baseline, c.Corpus, c.Shrink, c.Strategy = nil, t.TempDir(), -1, "uniform"
		run(t, c)
		files, err := corpus.ReadAll([]string{c.Corpus})
		if err != nil || len(files) == 0 || slices.ContainsFunc(files, func(f corpus.File) bool { return f.Entry.IsTest() }) {
			t.Errorf("%s: %d files, not all of them recordings (%v)", algorithm, len(files), err)
		}
	}
}

// Regression tests, recordings and the search share one ledger, in which none may excuse another.
func TestExcuseOfOneFileDoesNotCoverAnotherKindOfFailure(t *testing.T) {
	c := guarded(t, "no-goodbye", 2)
	c.Baseline, c.Corpus, c.runPlan, c.Strategy = nil, t.TempDir(), withHiddenB45, "uniform"
	saved := run(t, c).Findings[0]

	t.Run("a recording and a test", func(t *testing.T) {
		recording := *saved.Entry
		recording.Version = corpusfile.Version
		later := guarded(t, "early-remove", 1)
		later.Baseline, later.runPlan, later.Known = nil, withHiddenB45, []string{t.TempDir(), saved.File}
		write(t, later.Known[0], "recording.trace", recording.String())
		if f := run(t, later).Lookup(saved.Cause()); f.State != finding.StillFailing {
			t.Errorf("the test is %s", f.State)
		}
	})
	t.Run("an accepted test that passes and the search", func(t *testing.T) {
		passing := *saved.Entry
		passing.Plan = plantest.Builtin(t, "quiet-start")
		passing.Seed = passing.Plan.Seed.String()
		record := finding.Record{Cause: finding.Cause{Kind: saved.Cause()}, Accepted: "it was another scenario"}
		later := c
		later.Corpus, later.Known = t.TempDir(), []string{t.TempDir()}
		write(t, later.Known[0], "test.trace", record.Insert(passing.String()))
		if r := run(t, later); r.Tests[0].Failure != nil || r.Lookup(saved.Cause()).State != finding.New {
			t.Errorf("the test is %s, and the finding %s", r.Tests[0].State, r.Lookup(saved.Cause()).State)
		}
	})
}

func withHiddenB45(p *plan.Plan, o play.Options) (*play.Outcome, error) {
	o.NoDigest = false // Otherwise saving the run would repeat it for its hash, without the bug.
	return plantest.WithHiddenBugs(model.BugsOf(model.B45))(p, o)
}
