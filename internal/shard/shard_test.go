package shard

import (
	"math"
	"testing"

	"gyre/sim"
)

func TestSeedsAreDealtRoundRobin(t *testing.T) {
	const first = 100
	for count := 1; count <= 4; count++ {
		for seeds := uint64(1); seeds <= 9; seeds++ {
			dealt := make([]uint64, count)
			for i := range seeds {
				s := Shard{int(i)%count + 1, count}
				if got := s.Seed(first, dealt[s.Index-1]); got != sim.Seed(first+i) {
					t.Errorf("seed %d of %+v is %d, want %d", dealt[s.Index-1], s, got, first+i)
				}
				dealt[s.Index-1]++
			}
			for i, want := range dealt {
				if got := (Shard{i + 1, count}).Size(seeds); got != want {
					t.Errorf("shard %d of %d has %d of %d seeds, want %d", i+1, count, got, seeds, want)
				}
			}
		}
	}
}

func TestZeroShardIsTheWholeCampaign(t *testing.T) {
	var whole Shard
	if seed, size := whole.Seed(100, 3), whole.Size(7); seed != 103 || size != 7 {
		t.Errorf("its fourth seed is %d, and it has %d of 7", seed, size)
	}
}

func TestShardOfAnEndlessCampaignIsEndless(t *testing.T) {
	if got := (Shard{2, 3}).Size(0); got != math.MaxUint64 {
		t.Errorf("it has %d seeds", got)
	}
}

func TestJournalNamesItsShard(t *testing.T) {
	for s, want := range map[Shard]string{
		{}: "c.journal", {1, 1}: "c.journal", {1, 2}: "c-1-of-2.journal", {2, 8}: "c-2-of-8.journal",
	} {
		if got := s.JournalName("c"); got != want {
			t.Errorf("%+v: got %s, want %s", s, got, want)
		}
	}
}
