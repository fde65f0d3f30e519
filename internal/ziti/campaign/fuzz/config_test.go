package fuzz

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/shard"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestShardsTogetherRunEachSeedOnce(t *testing.T) {
	for count := uint64(1); count <= 7; count++ {
		var got, want []sim.Seed
		for shard := 1; shard <= 3; shard++ {
			c := Config{First: 10, Count: count, Shard: shard, Shards: 3}
			for n := range min(c.seedsInShard(), 100) {
				got = append(got, c.seed(n))
			}
		}
		for n := range count {
			want = append(want, sim.Seed(10+n))
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Errorf("%d seeds: got %v", count, got)
		}
	}
	if n := (&Config{Shard: 1, Shards: 1}).seedsInShard(); n != math.MaxUint64 {
		t.Errorf("without a limit: %d seeds", n)
	}
}

func TestInvalidConfigIsRejected(t *testing.T) {
	a := []model.Algorithm{{Name: "a"}}
	for want, c := range map[string]Config{
		"a campaign needs an algorithm": {},
		`unknown strategy "best"`:       {Algorithms: a, Strategy: "best"},
		"shard 0/2":                     {Algorithms: a, Shards: 2},
		"shard 3/2":                     {Algorithms: a, Shard: 3, Shards: 2},
		"a cannot hold where it fails":  {Algorithms: a, Holds: a[0]},
		"<nil>":                         {Algorithms: a, Strategy: "uniform", Shard: 2, Shards: 2},
	} {
		if err := c.validate(); !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestRepeatedRunMustHaveSameDigestAndEventCount(t *testing.T) {
	outcome := func(digest, events uint64) *play.Outcome {
		o := &play.Outcome{Names: &model.Names{}}
		o.Digest, o.Events = digest, events
		return o
	}
	const first = "digest 0000000000000001 after 2 events, then "
	for want, second := range map[string]*play.Outcome{
		"":       outcome(1, 2),
		"broken": nil,
		first + "0000000000000003 after 2; broken": outcome(3, 2),
		first + "0000000000000001 after 3; broken": outcome(1, 3),
	} {
		got := CheckDeterminism(outcome(1, 2), func(watch sim.Observer[model.Msg]) (*play.Outcome, error) {
			if second == nil || watch != nil {
				return nil, errors.New("broken")
			}
			return second, nil
		})
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestFindJournalSelectsTheShard(t *testing.T) {
	dir := t.TempDir()
	check := func(name, want string) {
		t.Helper()
		var part shard.Shard
		_, _ = fmt.Sscanf(name, "%d/%d", &part.Index, &part.Count)
		j, err := FindJournal(dir, part)
		got := fmt.Sprint(err)
		if err == nil {
			got = filepath.Base(j.Path)
		}
		if !strings.Contains(got, want) {
			t.Errorf("shard %q: got %s, want %s", name, got, want)
		}
	}
	add := func(shard int) {
		c := &Config{Corpus: dir, Shard: shard, Shards: 3}
		head := c.header().encode()
		if err := os.WriteFile(c.journalPath(), []byte(head), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	check("", "there is no campaign to resume")
	add(1)
	check("", "campaign-1-of-3.journal")
	check("1/1", "campaign-1-of-3.journal")
	check("2/3", "campaign-2-of-3.journal is missing")
	add(2)
	check("", "the journals of 2 shards")
	check("2/3", "campaign-2-of-3.journal")
}

func TestOnlyAnUnfinishedOrNewerJournalIsProtected(t *testing.T) {
	head := header{First: 1, Shard: 1, Shards: 1}.encode()
	const seed = `{"seed":1}` + "\n"
	for text, protected := range map[string]bool{
		"": false, "other text\n": false, head: false, head + seed: true, head + seed + endedLine: false,
		head + `{"seed":2}` + "\n": false, head + `{"seed":1}`: false,
		journalMagic + "0\n": true, fmt.Sprint(journalMagic, journalVersion+1, "\n"): true,
	} {
		c := config(t, "ziti-2.1.0", 1)
		c.Corpus = t.TempDir()
		write(t, c.Corpus, "campaign.journal", text)
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if _, err := Run(ctx, c); (err != nil) != protected {
			t.Errorf("%q: got %v, want protected %t", text, err, protected)
		}
	}
}

func TestSweepGetsOneSeedPerSiteUnlessItHasALimit(t *testing.T) {
	for name, limit := range map[string]Config{"no limit": {}, "seeds": {Count: 3}, "time": {For: time.Minute}} {
		c := config(t, "ziti-2.1.0", limit.Count)
		c.Strategy, c.Scenario, c.For = "sweep", plantest.Builtin(t, "quiet-start"), limit.For
		if err := c.validate(); err != nil {
			t.Fatal(err)
		}
		want := limit.Count
		if name == "no limit" {
			want = uint64(len(c.sites))
		}
		if c.Count != want {
			t.Errorf("%s: got %d seeds, want %d", name, c.Count, want)
		}
	}
}

func TestResumeCommandSelectsTheJournal(t *testing.T) {
	for want, c := range map[string]Config{
		"gyre fuzz --resume":                            {Corpus: "corpus", Shard: 1, Shards: 1},
		"gyre fuzz --resume --corpus 'a b' --shard 2/8": {Corpus: "a b", Shard: 2, Shards: 8},
	} {
		if got := c.ResumeCommand(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
