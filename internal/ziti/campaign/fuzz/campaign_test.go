package fuzz

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/harness"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// smallPlans limits the size of plans, so that a campaign takes seconds.
var smallPlans = generate.Config{Controllers: 3, Routers: 2, Services: 3, Cards: 4}

func config(t *testing.T, algorithm string, count uint64) Config {
	t.Helper()
	a, ok := model.LookupAlgorithm(algorithm)
	if !ok {
		t.Fatal(algorithm)
	}
	return Config{Algorithms: []model.Algorithm{a}, First: 1, Count: count, Workers: 2, Generate: smallPlans, Shrink: -1}
}

func run(t *testing.T, c Config) *Result {
	t.Helper()
	r, err := Run(context.Background(), c)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// digest renders everything that must not depend on workers, restarts and time.
func digest(r *Result) string {
	text := fmt.Sprintf("%d seeds, %d plays, %d events, %s, twice %d, unknown %d, skipped %d, coverage %v, curve %v\n%s",
		r.Seeds, r.Plays, r.Events, r.Virtual, r.Twice, r.Unknown, r.Skipped, r.Coverage, r.Curve, &r.Drawn)
	for _, f := range r.Findings {
		text += fmt.Sprintf("%v %s %d\n%s", f.Bucket, f.Seed, f.Count, f.Plan)
	}
	for _, k := range r.Known {
		text += fmt.Sprintln(*k)
	}
	return text
}

// quick runs plans without their settle phase, for tests that need no verdicts.
func quick(p *plan.Plan, o play.Options) (*play.Outcome, error) {
	p.Settle = 30 * sim.Second // in the plan itself: what is stored of it runs again
	return play.Run(p, o)
}

// TestResultIsIndependentOfWorkerCount: the result of a campaign does not depend on the number of workers.
func TestResultIsIndependentOfWorkerCount(t *testing.T) {
	strategies := []string{"coverage", "portfolio"} // the first uses the pool, the second is the default
	for _, strategy := range longtest.Or(strategies[:1], strategies) {
		var first string
		for _, workers := range []int{1, 4} {
			c := config(t, "ziti-2.1.0", longtest.Or[uint64](harness.Epoch+7, 2*harness.Epoch+7))
			c.Strategy, c.Workers, c.runPlan = strategy, workers, quick
			if got := digest(run(t, c)); first == "" {
				first = got
			} else if got != first {
				t.Errorf("%s with %d workers:\n%s\nwith one:\n%s", strategy, workers, got, first)
			}
		}
	}
}

// TestCanary: a campaign must find the spin of ziti-1.0.0. If it does not, it finds nothing.
func TestCanary(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a campaign and shrinks its finding")
	c := config(t, "ziti-1.0.0", 60)
	c.Corpus = t.TempDir()
	var spin *Finding
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	c.Found = func(f *Finding) {
		if f.Bucket.Property == "no-spin" {
			spin = f
			cancel()
		}
	}
	if _, err := Run(ctx, c); err != nil {
		t.Fatal(err)
	}
	if spin == nil {
		t.Fatal("the spin was not found")
	}
	t.Logf("seed %s: %s", spin.Seed, spin.Text)
	e, err := corpus.Read(spin.File)
	if err != nil || e.Bucket() != spin.Bucket {
		t.Fatalf("%v %+v", err, e)
	}
}

// TestKnownViolationsAreCountedNotReported: violations that the corpus has are counted but not reported. So are those in the directories of Config.Known,
// and nothing is written there.
func TestKnownViolationsAreCountedNotReported(t *testing.T) {
	longtest.BeforeMerge(t, "it plays the same seeds three times")
	c := config(t, "ziti-1.1.8", longtest.Or[uint64](3, 20))
	c.Corpus = t.TempDir()
	first, there := run(t, c), c.Corpus
	known, err := os.ReadDir(there)
	if err != nil || len(first.Findings) == 0 {
		t.Fatalf("found %d, %v", len(first.Findings), err)
	}
	checkHistory(t, there, first)
	elsewhere := c
	elsewhere.Known, elsewhere.Corpus = []string{there}, t.TempDir()
	for _, c := range []Config{elsewhere, c} {
		again := run(t, c)
		if len(again.Findings) > 0 || len(again.Known) != len(first.Findings) {
			t.Errorf("found %d, then %d, and knew %v", len(first.Findings), len(again.Findings), again.Known)
		}
		for _, k := range again.Known {
			if filepath.Dir(k.File) != there {
				t.Errorf("%s is in %q", k.Cause, k.File)
			}
		}
		if after, err := os.ReadDir(there); err != nil || len(after) != len(known) {
			t.Errorf("%v, %v", after, err)
		}
	}
}

// checkHistory compares what the journal tells with the result of the campaign.
func checkHistory(t *testing.T, dir string, r *Result) {
	t.Helper()
	h, err := ReadHistory(dir)
	if err != nil || h == nil {
		t.Fatal(h, err)
	}
	var sum campaign.StrategyShare
	for _, s := range h.Strategies {
		sum = campaign.StrategyShare{Seeds: sum.Seeds + s.Seeds, Reached: sum.Reached + s.Reached, Found: sum.Found + s.Found}
	}
	if want := (campaign.StrategyShare{Seeds: int(r.Seeds), Reached: r.Coverage[0], Found: len(r.Findings)}); sum != want {
		t.Errorf("the journal tells of %+v, want %+v", sum, want)
	}
	if len(h.Reached) != sum.Seeds || h.Reached[sum.Seeds-1] != sum.Reached || len(h.Found) != sum.Found {
		t.Errorf("%+v does not fit %+v", h, sum)
	}
	for i, f := range h.Found {
		if want := r.Findings[i]; f.Bucket != want.Bucket || f.Runs != int(want.Count) {
			t.Errorf("first %+v, want %v, %d runs", f, want.Bucket, want.Count)
		}
	}
}

// TestResumeAfterKillGivesSameResult: a campaign that was killed at any moment can be resumed, and gives the same result.
func TestResumeAfterKillGivesSameResult(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	c := config(t, "ziti-1.4.0", longtest.Or[uint64](harness.Epoch+16, 2*harness.Epoch))
	c.Corpus, c.Strategy = t.TempDir(), "coverage"
	c.runPlan = quick
	whole := run(t, c)
	path := c.journalPath()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	damaged := strings.Replace(string(text), `{"seed":9,`, `{"seed":,`, 1)
	notes := 0
	c.Note = func(cli.Note) { notes++ }
	for cut, begun := range map[int]string{
		len(text) - 1: string(text[:len(text)-1]), len(text) * 2 / 3: string(text[:len(text)*2/3]), 0: damaged,
	} {
		if err := os.WriteFile(path, []byte(begun), 0o666); err != nil {
			t.Fatal(err)
		}
		c.Resume = true
		r := run(t, c)
		if got, want := digest(r), digest(whole); got != want {
			t.Errorf("cut at %d of %d, %d resumed:\n%s\nwant\n%s", cut, len(text), r.Resumed, got, want)
		}
		if now, _ := os.ReadFile(path); string(now) != string(text) {
			t.Errorf("cut at %d: the journal differs", cut)
		}
	}
	if notes != 1 {
		t.Errorf("%d notes, want one about the damaged line", notes)
	}
}

// TestInterruptReturnsPartialResult: an interrupted campaign returns its results so far, and can be resumed.
func TestInterruptReturnsPartialResult(t *testing.T) {
	c := config(t, "ziti-2.1.0", longtest.Or[uint64](40, 2*harness.Epoch))
	c.Corpus, c.runPlan, c.Workers = t.TempDir(), quick, 1 // of two, one can be far ahead
	ctx, cancel := context.WithCancel(context.Background())
	c.Progress = func(r *Result) {
		if r.Seeds == 20 {
			cancel()
		}
	}
	r, err := Run(ctx, c)
	if err != nil || !r.Verdict.Interrupted || r.Seeds != 20 {
		t.Fatalf("%v %+v", err, r)
	}
	c.Progress, c.Resume, c.Workers = nil, true, 2
	r = run(t, c)
	if r.Seeds != c.Count || r.Resumed != 20 {
		t.Fatalf("%d seeds, %d of them resumed", r.Seeds, r.Resumed)
	}
}

// TestShardsPartitionSeeds: shards do not overlap, and together have all seeds.
func TestShardsPartitionSeeds(t *testing.T) {
	seeds := map[sim.Seed]int{}
	for i := range 3 {
		c := Config{Algorithms: model.Algorithms(), First: 5, Count: 20, Shard: i + 1, Shards: 3}
		if err := c.validate(); err != nil {
			t.Fatal(err)
		}
		for n := range c.seedsInShard() {
			seeds[c.seed(n)]++
		}
	}
	for s := sim.Seed(5); s < 25; s++ {
		if seeds[s] != 1 {
			t.Errorf("seed %s is in %d shards", s, seeds[s])
		}
	}
	if len(seeds) != 20 {
		t.Error(len(seeds))
	}
}

// TestDivergenceStopsCampaign: a campaign stops when a repeated run differs.
func TestDivergenceStopsCampaign(t *testing.T) {
	c := config(t, "ziti-2.1.0", 200)
	c.Twice = true
	var plays atomic.Uint64
	c.runPlan = func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		out, err := quick(p, o)
		out.Digest += plays.Add(1)
		return out, err
	}
	r := run(t, c)
	if !strings.HasSuffix(r.Diverged, "gave identical traces") || r.Seeds > 100 || r.Twice != 1 {
		t.Fatalf("%q after %d seeds", r.Diverged, r.Seeds)
	}
	if p := r.Verdict.Problems[0]; !strings.HasPrefix(p.Detail, "nondeterminism: ") {
		t.Errorf("got %v", p)
	}
}

// TestShrunkFindingReplacesItsFile: a finding is shrunk, still violates the same property, and replaces its own file.
func TestShrunkFindingReplacesItsFile(t *testing.T) {
	longtest.BeforeMerge(t, "TestCanary finds, and scenarios/shrink shrinks")
	c := config(t, "ziti-1.0.0", 200)
	c.Corpus, c.Shrink, c.StopFirst = t.TempDir(), longtest.Or(10, 200), true
	r := run(t, c)
	if len(r.Findings) == 0 {
		t.Fatal("nothing was found")
	}
	files, err := corpus.Find([]string{c.Corpus})
	if err != nil || len(files) != len(r.Findings) {
		t.Fatalf("%v: %v", err, files)
	}
	for _, f := range r.Findings {
		e, err := corpus.Read(f.File)
		if err != nil || e.Bucket() != f.Bucket || !reflect.DeepEqual(e.Plan.Steps, f.Plan.Steps) && len(e.Plan.Steps) > f.Drawn {
			t.Errorf("%v: %v %v", f.Bucket, err, e)
		}
		if len(f.Plan.Steps) > f.Drawn {
			t.Errorf("%v grew from %d directives to %d", f.Bucket, f.Drawn, len(f.Plan.Steps))
		}
	}
}

// TestBadCorpusIsReportedAndUnchanged: problems with the corpus directory are reported, and nothing in it is changed.
func TestBadCorpusIsReportedAndUnchanged(t *testing.T) {
	for _, b := range []struct {
		name   string
		spoil  func(t *testing.T, dir string)
		resume bool
		want   string
	}{
		{"half a file", func(t *testing.T, dir string) { write(t, dir, "a.trace", "gyre corpus 1\nalgorithm") }, false, "a.trace"},
		{"newer", func(t *testing.T, dir string) { write(t, dir, "a.trace", "gyre corpus 99\n") }, false, "a.trace:1"},
		{"a file", func(t *testing.T, dir string) {
			if err := os.Remove(dir); err != nil {
				t.Fatal(err)
			}
			write(t, filepath.Dir(dir), filepath.Base(dir), "")
		}, false, "is not a directory"},
		{"no journal", func(*testing.T, string) {}, true, "there is no campaign to resume"},
		{"empty journal", func(t *testing.T, dir string) { write(t, dir, "campaign.journal", "") }, true,
			"campaign.journal:1: truncated journal: no seed had finished (omit --resume)"},
		{"other journal", func(t *testing.T, dir string) {
			write(t, dir, "campaign.journal", "gyre campaign 2 | ziti-1.0.0 from 1 shard 1/1 portfolio scenario - limits 0,0,0,0 "+
				"without  events 0\n[]\n")
		}, true, "a flag or the scenario has changed"},
		{"newer journal", func(t *testing.T, dir string) {
			write(t, dir, "campaign.journal", "gyre campaign 9 | x\n")
		}, true, "unsupported journal version"},
		{"read-only", func(t *testing.T, dir string) {
			need.FilePermissions(t)
			if err := os.Chmod(dir, 0o500); err != nil {
				t.Fatal(err)
			}
		}, false, "cannot write: permission denied (ask for access, or name another place)"},
	} {
		t.Run(b.name, func(t *testing.T) {
			c := config(t, "ziti-2.1.0", 1)
			c.Corpus, c.Resume = filepath.Join(t.TempDir(), "corpus"), b.resume
			if err := os.Mkdir(c.Corpus, 0o777); err != nil {
				t.Fatal(err)
			}
			b.spoil(t, c.Corpus)
			_, err := Run(context.Background(), c)
			if err == nil || !strings.Contains(err.Error(), b.want) {
				t.Fatalf("%v, want %q", err, b.want)
			}
			t.Log(err)
		})
	}
}

func write(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

// TestBaselineViolationsAreIgnored: violations that another algorithm shares in the same scenario are ignored. Each remaining plan, shrunk or not,
// violates the property in one algorithm only.
func TestBaselineViolationsAreIgnored(t *testing.T) {
	longtest.BeforeMerge(t, "it plays each seed twice")
	c, budgets := config(t, "ziti-1.0.0", 20), []int{-1, 60}
	if !longtest.IsNight() {
		c.First, c.Count, budgets = 13, 8, []int{30}
	}
	all := run(t, c)
	c.Holds, _ = model.LookupAlgorithm("ziti-1.1.8")
	for _, c.Shrink = range budgets {
		r := run(t, c)
		if r.Shared == 0 || len(r.Findings) == 0 || len(r.Findings) >= len(all.Findings) || r.Events != all.Events {
			t.Fatalf("%d findings of %d, %d shared, %d events instead of %d", len(r.Findings), len(all.Findings), r.Shared,
				r.Events, all.Events)
		}
		for _, f := range r.Findings {
			for _, a := range []model.Algorithm{c.Algorithms[0], c.Holds} {
				o, err := play.Run(f.Plan, play.Options{Algorithm: a})
				if err != nil {
					t.Fatal(err)
				}
				if got, want := o.Breaks(f.Bucket.Property), a.Name == f.Bucket.Algorithm; got != want {
					t.Errorf("%s, shrink %d: violated in %s: %v\n%s", f.Bucket, c.Shrink, a.Name, got, f.Plan)
				}
			}
		}
	}
	c.Algorithms = append(c.Algorithms, c.Holds)
	if _, err := Run(context.Background(), c); err == nil || !strings.Contains(err.Error(), "ziti-1.1.8 cannot hold where it fails") {
		t.Error(err)
	}
}
