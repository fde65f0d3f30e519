package fuzz

import (
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/replay"
)

func TestAcceptingATestLeavesAnotherViolationOfItsRunRed(t *testing.T) {
	c := guarded(t, "no-goodbye", 2)
	c.Baseline, c.Corpus, c.runPlan, c.Shrink, c.Strategy = nil, t.TempDir(), withHiddenB45, -1, "uniform"
	saved := run(t, c).Findings[0]

	// The file now looks as if an edit had changed its run, and brought in the other violations.
	saved.Entry.Digest++
	write(t, c.Corpus, filepath.Base(saved.File), strings.Replace(saved.Entry.String(), "# also violates:", "#", 1))
	for _, reason := range []string{"later", "later", ""} {
		s, err := replay.All(t.Context(), []string{saved.File}, replay.Options{Run: withHiddenB45, Accept: reason})
		check.Must(t, err)
		check.Must(t, s.Verdict.AcceptErr)
		check.Equal(t, "the file's finding", s.Verdict.Lookup(saved.Cause()).State, finding.Known)
		check.Equal(t, "the outcome", s.Verdict.Outcome(), cli.Violated)
	}
	c.Known, c.Corpus = []string{c.Corpus}, t.TempDir()
	check.Equal(t, "with the file in the corpus", run(t, c).Verdict.Outcome(), cli.Violated)
}

func TestBaselineRecordedWithAnUndocumentedBugDoesNotExcuseIt(t *testing.T) {
	longtest.BeforeMerge(t, "it records a baseline")
	c := guarded(t, "no-goodbye", 2)
	c.Baseline, c.runPlan, c.Shrink, c.Strategy = inventedBaseline(t), withHiddenB45, -1, "uniform"
	e, err := baseline.Meter{Algorithm: c.Algorithms[0], Run: c.runPlan}.Record(baseline.NewScenario("no-goodbye", c.Scenario))
	check.Must(t, err)
	c.Baseline.Put(e)
	if r := run(t, c); len(r.Regressions) > 0 || r.News() == 0 {
		t.Errorf("got %d rises and %d findings that fail", len(r.Regressions), r.News())
	}
}
