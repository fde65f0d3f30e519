package fuzz

import (
	"context"
	"slices"
	"testing"
	"time"

	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// patience is the maximum CPU time of a campaign in BenchmarkFind.
const patience = 15 * time.Second

// BenchmarkFind measures how long a campaign takes, on one core, to find a bug that another algorithm does not have,
// and to shrink the plan. It runs two kinds of campaign: one with the default settings, without the built-in scenario
// of the bug (drawn), and one with variations of that scenario (told).
//
// go test ./internal/ziti/campaign/fuzz -run - -bench Find -benchtime 3x -timeout 0
//
// It reports medians over the campaigns, which have different seeds. Times are CPU times, so other load on the machine
// does not matter. Drawn campaigns find 20 of 36 bugs in two of three attempts. Told ones find all, in 0.8 s at the
// median and 7.8 s at most, and shrink them to six lines or fewer.
func BenchmarkFind(b *testing.B) {
	for _, q := range targets(b) {
		c := Config{Algorithms: []model.Algorithm{q.hunted}, Holds: q.without, Workers: 1}
		told, drawn := c, c
		drawn.excluded = q.story
		file, ok := scenarios.Load(q.story)
		if !ok {
			b.Fatal(q.story)
		}
		var err error
		if told.Scenario, err = plan.Parse(file.Name, file.Text); err != nil {
			b.Fatal(err)
		}
		b.Run("drawn/"+q.name, func(b *testing.B) { finds(b, drawn, q.property) })
		b.Run("told/"+q.name, func(b *testing.B) { finds(b, told, q.property) })
	}
}

// finds runs campaigns that look for a violation of the property.
func finds(b *testing.B, c Config, property string) {
	var cpu, plays, size []float64
	missed := 0
	for i := 0; b.Loop(); i++ {
		c.First = sim.Seed(1 + 1_000_000*i)
		start := cpuTime()
		r, f := find(b, c, property, start)
		cpu = append(cpu, (cpuTime() - start).Seconds())
		plays = append(plays, float64(r.Plays))
		if f == nil {
			missed++
			continue
		}
		size = append(size, float64(len(f.Plan.Steps)))
	}
	b.ReportMetric(0, "ns/op") // the wall time depends on other load
	b.ReportMetric(medianOf(cpu), "cpu-s")
	b.ReportMetric(medianOf(plays), "plans")
	b.ReportMetric(medianOf(size), "directives")
	b.ReportMetric(float64(missed), "missed")
}

// find runs a campaign until it has found a violation of the property and shrunk its plan, or until patience is used
// up.
func find(tb testing.TB, c Config, property string, start time.Duration) (*Result, *Finding) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var found *Finding
	c.Found = func(f *Finding) {
		if f.Bucket.Property == property && found == nil {
			found = f
			cancel()
		}
	}
	c.Progress = func(*Result) {
		if cpuTime()-start > patience {
			cancel()
		}
	}
	r, err := Run(ctx, c)
	if err != nil {
		tb.Fatal(err)
	}
	return r, found
}

// medianOf returns the median, or 0 for an empty list.
func medianOf(all []float64) float64 {
	if len(all) == 0 {
		return 0
	}
	slices.Sort(all)
	return all[len(all)/2]
}
