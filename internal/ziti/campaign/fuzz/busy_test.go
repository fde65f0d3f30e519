package fuzz

import (
	"strings"
	"testing"

	"gyre/internal/testkit/check"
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

func TestOnlyNewCampaignsHaveHostsSeeds(t *testing.T) {
	var earlier, present Config
	h := header{Algorithms: []string{"ziti-2.1.0"}, Strategy: "portfolio", Shard: 1, Shards: 1, Busy: true}
	check.Must(t, earlier.adopt(h))
	h.Hosts = true
	check.Must(t, present.adopt(h))
	check.Equal(t, "hosts in the earlier header", earlier.header().Hosts, false)
	check.Equal(t, "hosts in the present header", present.header().Hosts, true)
	hosts := 0
	for seed := range sim.Seed(200) {
		before, _ := strategyOf(earlier.mix(), seed)
		now, _ := strategyOf(present.mix(), seed)
		if now == "hosts" && (before == "coverage" || before == "stories") {
			hosts++
			check.Equal(t, "the scenario", present.planFor(seed, nil).Name, "hosts-"+seed.String())
		} else if now != before || before == "hosts" {
			t.Errorf("seed %d had the strategy %s, and now has %s", seed, before, now)
		}
	}
	if hosts < 20 {
		t.Errorf("%d of 200 seeds have the strategy hosts, want a tenth at least", hosts)
	}
}
