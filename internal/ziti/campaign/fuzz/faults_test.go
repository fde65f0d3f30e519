package fuzz

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// TestFailedSaveRerunsSeedOnResume: if findings cannot be saved, the campaign ends with an error. It reports every finding of the seed with
// its plan, and runs the seed again when it is resumed.
func TestFailedSaveRerunsSeedOnResume(t *testing.T) {
	longtest.BeforeMerge(t, "it plays the same seeds several times, with the goroutines of TestWorkers")
	c := config(t, "ziti-1.1.8", 60)
	c.Algorithms = append(c.Algorithms, config(t, "ziti-1.0.0", 1).Algorithms...) // Each run has one finding.
	c.Corpus = filepath.Join(t.TempDir(), "corpus")
	aside := c.Corpus + "-aside"
	c.Workers = 1
	gone := false
	c.runPlan = func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		out, err := play.Run(p, o)
		if err == nil && len(out.Explain().Buckets) > 1 && !gone { // move the directory away in the middle of the campaign
			gone = true
			if err := os.Rename(c.Corpus, aside); err != nil {
				t.Fatal(err)
			}
			write(t, filepath.Dir(c.Corpus), "corpus", "in the way")
		}
		return out, err
	}
	var told []*Finding
	c.Found = func(f *Finding) { told = append(told, f) }
	r, err := Run(context.Background(), c)
	if err == nil || !strings.Contains(err.Error(), "not a directory") {
		t.Fatal(err)
	}
	var unsaved []*Finding
	for _, f := range r.Findings {
		if f.File == "" {
			unsaved = append(unsaved, f)
		}
	}
	if len(unsaved) < 2 || unsaved[0].Plan == nil || !slices.Equal(told, r.Findings) {
		t.Fatalf("%d unsaved, %d told of %d", len(unsaved), len(told), len(r.Findings))
	}
	if err := os.Remove(c.Corpus); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(aside, c.Corpus); err != nil {
		t.Fatal(err)
	}
	c.Resume, c.Found, c.Count = true, nil, r.Seeds+1
	again := run(t, c)
	for _, f := range unsaved {
		if !slices.ContainsFunc(again.Findings, func(g *Finding) bool { return g.Bucket == f.Bucket && g.Seed == f.Seed && g.File != "" }) {
			t.Errorf("%v of seed %s is lost", f.Bucket, f.Seed)
		}
	}
}

// TestKilledBeforeJournal kills a campaign after it has saved a finding and before the seed is in the journal. The
// resumed campaign counts the finding as its own, and shrinks it.
func TestKilledBeforeJournal(t *testing.T) {
	longtest.BeforeMerge(t, "it plays the same seeds several times, with the goroutines of TestWorkers")
	c := config(t, "ziti-1.0.0", 8)
	c.Corpus, c.StopFirst = t.TempDir(), true
	first := run(t, c)
	if len(first.Findings) == 0 {
		t.Fatal("nothing was found")
	}
	text, err := os.ReadFile(c.journalPath())
	if err != nil {
		t.Fatal(err)
	}
	before, _, _ := strings.Cut(string(text), `{"finding"`) // neither it nor the seed that found it
	write(t, c.Corpus, "campaign.journal", before)
	c.Resume, c.StopFirst, c.Count = true, false, first.Seeds
	again := run(t, c)
	if len(again.Known) > 0 || len(again.Findings) == 0 || again.Findings[0].File != first.Findings[0].File {
		t.Fatalf("%v, known %v", again.Findings, again.Known)
	}
	c.Shrink = longtest.Or(20, 100)
	run(t, c)
	e, err := corpus.Read(first.Findings[0].File)
	if err != nil || len(e.Plan.Steps) >= first.Findings[0].Drawn || strings.HasSuffix(e.Found, "not shrunk") {
		t.Errorf("%v: %d of %d directives, %s", err, len(e.Plan.Steps), first.Findings[0].Drawn, e.Found)
	}
}

// TestKilledAmongFindingsOfOneSeed kills a campaign after each file that it has saved, before the journal has that
// file. The resumed campaign has the same findings in the same order, and the same journal.
func TestKilledAmongFindingsOfOneSeed(t *testing.T) {
	longtest.BeforeMerge(t, "it resumes a campaign once for each of its findings")
	c := config(t, "ziti-1.0.0", 2)
	c.Algorithms = append(c.Algorithms, config(t, "ziti-1.1.8", 1).Algorithms...) // Each run has one finding.
	c.First, c.Corpus = 4, t.TempDir()
	whole := run(t, c)
	for len(whole.Findings) <= int(whole.Seeds) && c.First < 40 {
		c.First, c.Corpus = c.First+2, t.TempDir()
		whole = run(t, c)
	}
	if len(whole.Findings) <= int(whole.Seeds) {
		t.Fatalf("%d findings, want a seed with several", len(whole.Findings))
	}
	read := func(path string) string {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	journal := read(c.journalPath())
	parts := strings.Split(journal, `{"finding"`)
	for i := range whole.Findings {
		c.Corpus, c.Resume = t.TempDir(), true
		write(t, c.Corpus, "campaign.journal", strings.Join(parts[:i+1], `{"finding"`))
		for _, f := range whole.Findings[:i+1] {
			write(t, c.Corpus, filepath.Base(f.File), read(f.File))
		}
		resumed := run(t, c)
		if !slices.EqualFunc(resumed.Findings, whole.Findings, func(a, b *Finding) bool { return a.Cause() == b.Cause() }) {
			t.Errorf("killed after file %d: the findings or their order differ", i+1)
		}
		if got := read(c.journalPath()); got != journal {
			t.Errorf("killed after file %d: the journal is\n%s\nwant\n%s", i+1, got, journal)
		}
	}
}
