package fuzz

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/harness"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/survey"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// faulty returns a campaign that runs nothing: seeds that end in 3 have one fault, those that end in 7 another.
func faulty(t *testing.T, seeds uint64) Config {
	c := config(t, "ziti-2.1.0", seeds)
	c.Strategy = "uniform"
	c.runPlan = func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		out := &play.Outcome{Plan: p, Algorithm: o.Algorithm, Seed: p.Seed, Events: 10}
		if text := map[sim.Seed]string{3: "three", 7: "seven"}[p.Seed%10]; text != "" {
			out.Fault = &sim.Fault{Text: text}
		}
		return out, nil
	}
	return c
}

// Each kind of failure is one finding, of the first seed that has it. The others are counted.
func TestOneFindingPerBucket(t *testing.T) {
	c := faulty(t, 40)
	told := ""
	c.Found = func(f *Finding) { told += fmt.Sprint(f.Bucket.Class, " ", f.Seed, " ") }
	r := run(t, c)
	counts := ""
	for _, f := range r.Findings {
		counts += fmt.Sprint(f.Bucket.Class, " ", f.Count, " ")
	}
	if told != "three 3 seven 7 " || counts != "three 4 seven 4 " || r.Seeds != 40 || r.Events != 400 {
		t.Errorf("told %q, counted %q, %d seeds, %d events", told, counts, r.Seeds, r.Events)
	}
	c.StopFirst, told = true, ""
	if r := run(t, c); told != "three 3 " || r.Seeds != 3 {
		t.Errorf("after the first: %q, %d seeds", told, r.Seeds)
	}
	c.Shrink = 1 // really runs the plan, which has no fault
	c.Note = func(note cli.Note) { told = note.Text }
	if r := run(t, c); !strings.HasPrefix(told, "seed 3: shrinking failed: ") || len(r.Findings) != 1 {
		t.Errorf("of a plan that cannot be shrunk it says %q", told)
	}
}

// What the corpus has is no finding.
func TestBucketInCorpusIsNoFinding(t *testing.T) {
	c := faulty(t, 40)
	c.Corpus, c.Known = t.TempDir(), []string{t.TempDir()}
	for i, dir := range []string{c.Corpus, c.Known[0]} {
		o, _ := c.runPlan(c.generatePlan(sim.Seed(3+4*i), nil), play.Options{Algorithm: c.Algorithms[0]})
		e, err := corpusfile.New(o, o.Explain().Buckets[0], "a test")
		if err != nil {
			t.Fatal(err)
		}
		write(t, dir, "one.trace", e.String())
	}
	r := run(t, c)
	for _, k := range r.Known {
		if k.Count != 4 {
			t.Errorf("%s was seen %d times, want 4", k.Cause, k.Count)
		}
	}
	if len(r.Findings) > 0 || len(r.Known) != 2 {
		t.Errorf("%d findings, %d known", len(r.Findings), len(r.Known))
	}
}

// A sweep has another disturbance for each seed, and the settings of a campaign are in all its plans.
func TestSweepVariesFaultAndKeepsSettings(t *testing.T) {
	c := config(t, "ziti-2.1.0", 0)
	c.Strategy, c.Scenario, c.Set = "sweep", plantest.Builtin(t, "quiet-start"), []string{"latency=77ms"}
	if err := c.validate(); err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for seed := range sim.Seed(10) {
		p := c.planFor(seed+1, nil)
		if text := p.String(); !strings.Contains(text, "latency=77ms") {
			t.Errorf("the setting is lost:\n%s", text)
		}
		seen[fmt.Sprint(p.Steps)] = true
	}
	if len(seen) != 10 || c.Count != uint64(len(c.sites)) {
		t.Errorf("%d plans of 10 seeds; %d seeds for %d disturbances", len(seen), c.Count, len(c.sites))
	}
}

// Plans that reached new states are there for the epoch after the next, and no others.
func TestPoolIsPublishedTwoEpochsLater(t *testing.T) {
	r := &newSubject(new(faulty(t, 0))).feedback
	for n := range uint64(harness.Epoch) {
		q := &algorithmRun{}
		q.coverage.Add(int(n) / 16)
		r.learn(n, &seedRecord{New: r.cover([]*algorithmRun{q})}, &plan.Plan{Seed: sim.Seed(n + 1)})
	}
	seeds := []sim.Seed{}
	for _, p := range r.pools[2] {
		seeds = append(seeds, p.Seed)
	}
	if !slices.Equal(seeds, []sim.Seed{1, 17, 33, 49}) || len(r.pools) != 1 {
		t.Errorf("the pool has the plans of %v, and there are %d pools", seeds, len(r.pools))
	}
}

// TestResumeRestoresCoveragePool: a campaign that learns from its plans draws the same ones after it was resumed, in the third epoch and
// later: those are the first to see what others have reached.
func TestResumeRestoresCoveragePool(t *testing.T) {
	c := config(t, "ziti-2.1.0", 3*harness.Epoch+9)
	c.Corpus, c.Strategy = t.TempDir(), "coverage"
	c.runPlan = func(p *plan.Plan, o play.Options) (*play.Outcome, error) { // each seed reaches something of its own
		o.Observers[0].(*survey.Scout).Seen.Add(int(p.Seed))
		return &play.Outcome{Plan: p, Algorithm: o.Algorithm, Seed: p.Seed, Events: 10}, nil
	}
	whole := run(t, c)
	text, err := os.ReadFile(c.journalPath())
	if err != nil {
		t.Fatal(err)
	}
	begun, _, _ := strings.Cut(string(text), fmt.Sprintf(`{"seed":%d,`, 2*harness.Epoch+5))
	write(t, c.Corpus, "campaign.journal", begun)
	c.Resume = true
	if again := run(t, c); digest(again) != digest(whole) || again.Resumed != 2*harness.Epoch+4 {
		t.Errorf("%d resumed:\n%s\nwant\n%s", again.Resumed, digest(again), digest(whole))
	}
}

func TestOnlyTheTwinsOfAUsersScenarioAreMutated(t *testing.T) {
	withTwin := plantest.Parse(t, "cluster controllers=1 routers=2\nservice web on rtr1\ntwin rtr2 of rtr1\nsettle 1m\n")
	for scenario, want := range map[*plan.Plan]int{nil: 0, withTwin: 1} {
		s := newSubject(&Config{Scenario: scenario})
		s.feedback.learn(0, &seedRecord{New: []int{1}}, withTwin)
		check.Equal(t, "scenarios in the pool", len(s.feedback.pool), want)
	}
}
