package fuzz

import (
	"strings"
	"testing"

	"gyre/sim"
)

func TestOnlyNewCampaignsHaveBusySeeds(t *testing.T) {
	for _, isNew := range []bool{false, true} {
		var c Config
		h := header{Algorithms: []string{"ziti-2.1.0"}, Strategy: "portfolio", Shard: 1, Shards: 1, Busy: isNew}
		if err := c.adopt(h); err != nil {
			t.Fatal(err)
		}
		busy := 0
		for seed := range sim.Seed(100) {
			if strategy, _ := strategyOf(c.mix(), seed); strategy != "busy" {
				continue
			}
			busy++
			if p := c.planFor(seed, nil); isGenerated(seed) || !strings.Contains(p.String(), "steady calls") {
				t.Errorf("seed %d is in the baseline, or is not busy:\n%s", seed, p)
			}
		}
		if isNew && busy < 5 || !isNew && busy > 0 || c.header().Busy != isNew {
			t.Errorf("%+v gives %d busy seeds and the header %+v", h, busy, c.header())
		}
	}
}
