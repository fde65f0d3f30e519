package fuzz

import (
	"runtime/debug"
	"testing"

	"gyre/model"
)

// BenchmarkCampaign is gyre fuzz -a ziti-2.1.0 --seeds 1..600 --no-shrink -j 1, for the profiler.
func BenchmarkCampaign(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // as the command has it
	a, _ := model.LookupAlgorithm("ziti-2.1.0")
	for b.Loop() {
		r, err := Run(b.Context(), Config{Algorithms: []model.Algorithm{a}, First: 1, Count: 600, Shrink: -1, Twice: true,
			Corpus: b.TempDir()})
		if err != nil {
			b.Fatal(err)
		}
		b.ReportMetric(float64(r.Events), "events")
		b.ReportMetric(float64(len(r.Findings)), "findings")
	}
}
