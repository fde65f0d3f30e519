package fuzz

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// These tests try to make a campaign green that must not be.

// pretended returns a campaign that runs nothing. Its runs pass, unless change alters their outcomes.
func pretended(t *testing.T, seeds uint64, change func(o *play.Outcome)) Config {
	c := config(t, "ziti-1.0.0", seeds)
	c.Strategy, c.Corpus = "uniform", t.TempDir()
	c.runPlan = func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		out := &play.Outcome{Plan: p, Algorithm: o.Algorithm, Seed: p.Seed, Events: 10}
		change(out)
		return out, nil
	}
	return c
}

func passes(*play.Outcome) {}

// spinning returns a campaign of one seed, whose scenario soon spins.
func spinning(t *testing.T) Config {
	t.Helper()
	e, err := corpus.Read("../../../../corpus/ziti-1.0.0-no-spin-reconnect.trace")
	if err != nil {
		t.Fatal(err)
	}
	c := config(t, "ziti-1.0.0", 1)
	c.Strategy, c.Corpus, c.Scenario = "uniform", t.TempDir(), plantest.Parse(t, e.Plan.String())
	return c
}

func expectOutcome(t *testing.T, c Config, want cli.Outcome) *Result {
	t.Helper()
	r := run(t, c)
	if got := r.Verdict.Outcome(); got != want {
		t.Fatalf("got %s, want %s: %+v", got, want, r.Verdict)
	}
	return r
}

func TestOwedRunsWithoutVerdictAreInconclusiveAlsoWhenResumed(t *testing.T) {
	undecided := func(o *play.Outcome) {
		o.Report.Verdicts = []verdict.Verdict{{Property: "converges", Status: verdict.Unknown}}
	}
	forSeed2 := func(change func(*play.Outcome)) func(*play.Outcome) {
		return func(o *play.Outcome) {
			if o.Seed == 2 {
				change(o)
			}
		}
	}
	noSeed := pretended(t, 1, passes)
	noSeed.Shard, noSeed.Shards = 2, 2
	for name, c := range map[string]struct {
		config Config
		want   cli.Outcome
	}{
		"all pass":         {pretended(t, 3, passes), cli.Holds},
		"one is undecided": {pretended(t, 3, forSeed2(undecided)), cli.Holds},
		"all are":          {pretended(t, 3, undecided), cli.Inconclusive},
		"one hits a limit": {pretended(t, 3, forSeed2(func(o *play.Outcome) { o.Limit = &sim.Limit{} })), cli.Inconclusive},
		"no seed":          {noSeed, cli.Inconclusive},
	} {
		t.Run(name, func(t *testing.T) {
			expectOutcome(t, c.config, c.want)
			c.config.Resume = true
			expectOutcome(t, c.config, c.want)
		})
	}
}

func TestResumeWithAnotherBuildRunsTheSeedsAgain(t *testing.T) {
	broken := false
	c := pretended(t, 3, func(o *play.Outcome) {
		if broken && o.Seed == 2 {
			o.Limit = &sim.Limit{}
		}
	})
	for i, step := range []struct {
		build  string
		broken bool
		rerun  uint64
	}{
		{"first", false, 0}, {"first", false, 0}, {"second", false, 3}, {"second", false, 0}, {"first", false, 3},
		{"third", true, 3}, {"third", true, 3}, // The journal lacks what this build has shown.
	} {
		c.build, c.Resume, broken = step.build, i > 0, step.broken
		r := run(t, c)
		if r.Rerun != step.rerun || r.Foreign != 0 || r.Seeds != 3 || (r.Verdict.Outcome() == cli.Holds) == step.broken {
			t.Errorf("step %d: %d of %d seeds ran again, and it is %s", i, r.Rerun, r.Seeds, r.Verdict.Outcome())
		}
	}
}

func TestResumeWithAnotherBuildFindsItsBug(t *testing.T) {
	c := spinning(t)
	c.build, c.runPlan = "first", pretended(t, 1, passes).runPlan
	expectOutcome(t, c, cli.Holds)
	c.build, c.runPlan, c.Resume = "second", nil, true
	expectOutcome(t, c, cli.Violated)
	expectOutcome(t, c, cli.Violated)
}

func TestResumeDoesNotForgetAFindingWhoseFileIsGone(t *testing.T) {
	c := spinning(t)
	first := expectOutcome(t, c, cli.Violated)
	for _, f := range first.Findings {
		if err := os.Remove(f.File); err != nil {
			t.Fatal(err)
		}
	}
	c.Resume = true
	if again := expectOutcome(t, c, cli.Violated); digest(again) != digest(first) {
		t.Errorf("got\n%s\nwant\n%s", digest(again), digest(first))
	}
}

func TestDamagedFileIsAnErrorAlsoWhenResumed(t *testing.T) {
	c := spinning(t)
	path := run(t, c).Findings[0].File
	text, _ := corpus.Text(path)
	for _, damaged := range []string{
		"", "<<<<<<< HEAD\naccepted: yes\n=======\n>>>>>>> other\n" + text, strings.Replace(text, "settle ", "settel ", 1),
		"accepted: yes\naccepted: no\n" + text,
	} {
		write(t, c.Corpus, filepath.Base(path), damaged)
		asKnown := c
		asKnown.Corpus, asKnown.Known, asKnown.Resume = t.TempDir(), []string{c.Corpus}, false
		for _, c.Resume = range []bool{false, true} {
			_, err := Run(t.Context(), c)
			if _, knownErr := Run(t.Context(), asKnown); err == nil || knownErr == nil ||
				!strings.Contains(errors.Join(err, knownErr).Error(), path) {
				t.Errorf("%.30q: %v, and with --known %v", damaged, err, knownErr)
			}
		}
	}
}

func TestUnacceptedFindingOfAnEarlierCampaignStillFails(t *testing.T) {
	c := spinning(t)
	first := expectOutcome(t, c, cli.Violated)
	files := len(first.Findings)
	r := expectOutcome(t, c, cli.Violated)
	if f := r.Verdict.Findings[0]; len(r.Unaccepted) != files || f.State != finding.StillFailing {
		t.Errorf("%d of %d files are named, and the state is %q", len(r.Unaccepted), files, f.State)
	}
	c.Resume = true
	expectOutcome(t, c, cli.Violated)
	c.Resume, c.Accept = false, "Harmless"
	if r := expectOutcome(t, c, cli.Holds); len(r.Unaccepted) > 0 {
		t.Errorf("unaccepted: %q", r.Unaccepted)
	}
	c.Accept = ""
	r = expectOutcome(t, c, cli.Holds)
	after, _ := corpus.Find([]string{c.Corpus})
	if f := r.Verdict.Findings[0]; len(r.Unaccepted) > 0 || f.State != finding.Known || f.Reason != "Harmless" || len(after) != files {
		t.Errorf("%+v, unaccepted %q, files %q", f, r.Unaccepted, after)
	}
}
