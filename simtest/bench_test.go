package simtest_test

import (
	"fmt"
	"testing"

	"gyre/sim"
	"gyre/simtest"
)

// BenchmarkStable searches a world in which a scheduler moves 50 entries of a map, once each.
func BenchmarkStable(b *testing.B) {
	for _, entries := range []int{100, 1000} {
		b.Run(fmt.Sprint(entries), func(b *testing.B) {
			events := uint64(0)
			for b.Loop() {
				r := simtest.Run(simtest.Config{Seeds: 2}, func(bed *simtest.Bed[word]) {
					owners, moved := map[string]int{}, 0
					for i := range entries {
						owners[fmt.Sprint("shard-", i)] = 0
					}
					bed.AddProcess("scheduler", func(p *simtest.Process[word]) {
						p.Every(sim.Second, func() {
							moved = min(moved+1, 50)
							owners[fmt.Sprint("shard-", moved)] = 1
						})
					})
					bed.Stable("the owners", func() (value, wanted any) { return owners, moved })
				})
				if r.Finding != nil {
					b.Fatal(r.Finding)
				}
				events += r.Events
			}
			b.ReportMetric(float64(events)/b.Elapsed().Seconds(), "events/s")
		})
	}
}
