package fuzz

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/ziti/campaign/attribution"
)

func TestHistoryMergesShardsInSeedOrder(t *testing.T) {
	spin, missing := verdict.Bucket{Property: "no-spin"}, verdict.Bucket{Property: "no-missing"}
	for _, strategy := range []string{"coverage", "removed"} {
		dir := t.TempDir()
		write := func(shard int, seeds ...seedRecord) {
			head := header{First: 1, Shard: shard, Shards: 2, Strategy: strategy}.encode()
			text := head + (&Journal{seeds: seeds}).encodeRecords()
			if err := os.WriteFile((&Config{Corpus: dir, Shard: shard, Shards: 2}).journalPath(), []byte(text), 0o666); err != nil {
				t.Fatal(err)
			}
		}
		check := func(want *campaign.History) {
			t.Helper()
			got, err := ReadHistory(dir)
			if diff := cmp.Diff(want, got); diff != "" || err != nil {
				t.Errorf("%s: %v\n%s", strategy, err, diff)
			}
		}
		check(nil)
		write(1)
		check(nil)
		write(1, seedRecord{Seed: 1, New: []int{1, 2}}, seedRecord{Seed: 3, Violations: []attribution.Violation{{Bucket: missing}, {Bucket: spin}}})
		write(2, seedRecord{Seed: 2, New: []int{2, 3}, Violations: []attribution.Violation{{Bucket: spin}}})
		check(&campaign.History{
			Reached:    []int{2, 3, 3},
			Found:      []campaign.FirstFinding{{Bucket: spin, Seed: 2, Runs: 2}, {Bucket: missing, Seed: 3, Runs: 1}},
			Strategies: []campaign.StrategyShare{{Name: strategy, Seeds: 3, Reached: 3, Found: 2}},
		})
		if err := os.WriteFile(filepath.Join(dir, "campaign.journal"), nil, 0o666); err != nil {
			t.Fatal(err)
		}
		if _, err := ReadHistory(dir); err == nil {
			t.Error("an empty journal is accepted")
		}
	}
}
