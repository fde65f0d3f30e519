package fuzz

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/shard"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// TestResumeFromLegacyJournal goes on with a campaign that an earlier release has begun, and was killed while it shrank what it
// had found. The model has been corrected since: one finding no longer shows with its own seed. It
// is not fixed, because a neighbouring seed still has it.
func TestResumeFromLegacyJournal(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/journal-2")); err != nil {
		t.Fatal(err)
	}
	for again := range 2 {
		j, err := FindJournal(dir, shard.Shard{})
		if err != nil {
			t.Fatal(err)
		}
		if want := []int{2, 3}[again]; j.version != want || j.Ended != (again == 1) || j.Seeds != 1 ||
			strings.Join(j.Flags, " ") != "--algorithm=ziti-1.0.0 --seeds=1..1" {
			t.Errorf("version %d, want %d: %+v", j.version, want, j)
		}
		c := Config{First: 1, Count: 1, Workers: 1, Strategy: "portfolio", Corpus: dir, Resume: true, Flags: j.Flags, Shrink: 3}
		if c.Algorithms, err = j.Algorithms(); err != nil {
			t.Fatal(err)
		}
		r := run(t, c)
		for _, f := range r.Findings {
			if f.Gone || !f.Shrunk || corpus.Attribute(f.Entry) == nil {
				t.Errorf("%s is gone, is not shrunk, or its file does not reproduce", f.Bucket)
			}
		}
		// The runs with neighbouring seeds have further violations, which count too.
		old, _ := corpus.ReadAll([]string{"testdata/journal-2"})
		for _, file := range old {
			if f := r.Lookup(corpus.Cause(file.Entry)); f.State != finding.New || len(f.Files) != 1 {
				t.Errorf("%s is %q, with the files %q", file.Path, f.State, f.Files)
			}
		}
		if len(old) != 4 || r.News() != len(r.Findings) || r.Resumed != 1 || r.Foreign != 0 {
			t.Errorf("%d findings, %d of them new, %d seeds resumed", len(r.Findings), r.News(), r.Resumed)
		}
	}
}

func TestResumeNeverCallsARecordingFixed(t *testing.T) {
	c := config(t, "ziti-1.0.0", 1)
	c.Corpus, c.Strategy = t.TempDir(), "uniform"
	c.runPlan = func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		p, _ = plan.Parse(p.Name, "# a: b\n\ncluster controllers=1 routers=1\nservice web on rtr1\nseed 1\n\n"+
			"1m delete web on rtr1\nsettle 45m\n")
		return play.Run(p, o)
	}
	first := run(t, c).Findings[0]
	first.Entry.Plan.Steps = nil // A scenario without its fault stands in for a corrected model.
	write(t, c.Corpus, filepath.Base(first.File), first.Entry.String())
	c.Resume, c.runPlan = true, nil
	r := run(t, c)
	if f := r.Lookup(first.Cause()); f.State != finding.Stale || len(r.Verdict.Problems) != 1 {
		t.Errorf("it is %q, and %d of %d findings are new", f.State, r.News(), len(r.Findings))
	}
}

// TestParseLegacyHeader reads how journals before version 3 say what a campaign runs.
func TestParseLegacyHeader(t *testing.T) {
	for text, want := range map[string]header{
		"a,not b from 0x10 shard 2/8 sweep scenario leader crash:0cfdb208a193b26a limits 0,0,0,0 without cut,slow fault-free " +
			"set ha=1,latency=40ms events 7": {Algorithms: []string{"a"}, Holds: "b", First: 16, Shard: 2, Shards: 8,
			Strategy: "sweep", Scenario: "leader crash", Without: []string{"cut", "slow"}, FaultFree: true,
			Set: []string{"ha=1", "latency=40ms"}, Events: 7},
		"a from 1 shard 1/1 portfolio scenario - limits 0,0,0,0 without  events 0": {Algorithms: []string{"a"},
			First: sim.Seed(1), Shard: 1, Shards: 1, Strategy: "portfolio"},
		"a from 1 shard 1/1 portfolio scenario - limits 0,0,0,0 events 0": {Algorithms: []string{"a"}, // version 1
			First: sim.Seed(1), Shard: 1, Shards: 1, Strategy: "portfolio"},
	} {
		var have header
		if !have.parseLegacy(text) || !reflect.DeepEqual(have, want) {
			t.Errorf("%s:\n%+v, want\n%+v", text, have, want)
		}
	}
	if new(header).parseLegacy("something else") {
		t.Error("a sentence that says nothing of a campaign")
	}
}
