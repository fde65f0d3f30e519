package simtest_test

import (
	"fmt"
	"testing"

	"gyre/sim"
	"gyre/simtest"
)

func BenchmarkStable(b *testing.B) {
	type shard struct{ owner int }
	b.Run("numbers", func(b *testing.B) { benchmarkStable(b, func(owner int) int { return owner }) })
	b.Run("pointers", func(b *testing.B) { benchmarkStable(b, func(owner int) *shard { return &shard{owner} }) })
}

// benchmarkStable searches a world in which a scheduler moves 50 of the 1,000 entries of a map, once each.
func benchmarkStable[V any](b *testing.B, ownedBy func(owner int) V) {
	b.Helper()
	events := uint64(0)
	for b.Loop() {
		r := simtest.Run(simtest.Config{Seeds: 8}, func(bed *simtest.Bed[word]) {
			shards, moved := map[string]V{}, 0
			for i := range 1000 {
				shards[fmt.Sprint("shard-", i)] = ownedBy(0)
			}
			bed.AddProcess("scheduler", func(p *simtest.Process[word]) {
				p.Every(sim.Second, func() {
					if moved < 50 {
						moved++
						shards[fmt.Sprint("shard-", moved)] = ownedBy(1)
					}
				})
			})
			bed.Stable("the shards", func() (value, wanted any) { return shards, moved })
		})
		if r.Finding != nil {
			b.Fatal(r.Finding)
		}
		events += r.Events
	}
	b.ReportMetric(float64(events)/b.Elapsed().Seconds(), "events/s")
}
