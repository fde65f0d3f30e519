package scenarios_test

import (
	"testing"

	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// BenchmarkChecks compares the same runs with and without all online checks, and with and without the digest,
// interleaved: a quiet hour, a terminator that spins for five minutes, and an hour under churn. on/off is what a run
// costs with checks over what it costs without; below 2.0 the checks cost less than the simulation. The monitor of the
// raft log is on in all of them. checks/sim is what the checks alone cost over what the bare simulation costs.
func BenchmarkChecks(b *testing.B) {
	spin := spinPlan(b)
	for _, run := range []struct {
		name      string
		plan      *plan.Plan
		algorithm string
		times     int // one is too short to time
	}{
		{"quiet", benchPlan(b, 6, false), "ziti-2.1.0", 1},
		{"spin", spin, "ziti-1.0.0", 3},
		{"churn", benchPlan(b, 6, true), "ziti-2.1.0", 1},
	} {
		b.Run(run.name, func(b *testing.B) {
			algorithm, _ := model.LookupAlgorithm(run.algorithm)
			time := func(o play.Options) float64 {
				o.Algorithm = algorithm
				return nanosPerUnit(func() (events uint64) {
					for range run.times {
						events += runHour(b, run.plan, o).Events
					}
					return events
				})
			}
			var on, off, plain, bare []float64
			for b.Loop() {
				for range 9 {
					on = append(on, time(play.Options{}))
					off = append(off, time(play.Options{NoChecks: true}))
					plain = append(plain, time(play.Options{NoDigest: true}))
					bare = append(bare, time(play.Options{NoDigest: true, NoChecks: true}))
				}
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(median(on), "on-ns/event")
			b.ReportMetric(median(off), "off-ns/event")
			b.ReportMetric(median(on)/median(off), "on/off")
			b.ReportMetric((median(plain)-median(bare))/median(bare), "checks/sim")
			b.ReportMetric(median(on)/median(plain), "digest-on/off")
		})
	}
}

// spinPlan is the built-in spin, with a settle phase just as long as the spin.
func spinPlan(b *testing.B) *plan.Plan {
	file, ok := scenarios.Load("leader-spin")
	if !ok {
		b.Fatal("no leader-spin")
	}
	plan, err := plan.Parse(file.Name, file.Text)
	if err != nil {
		b.Fatal(err)
	}
	plan.Settle = 6 * sim.Minute
	return plan
}

// BenchmarkChecked runs one of those runs with checks, for a profile.
func BenchmarkChecked(b *testing.B) {
	for _, run := range []struct {
		name      string
		plan      *plan.Plan
		algorithm string
	}{
		{"quiet", benchPlan(b, 6, false), "ziti-2.1.0"},
		{"spin", spinPlan(b), "ziti-1.0.0"},
		{"churn", benchPlan(b, 6, true), "ziti-2.1.0"},
	} {
		b.Run(run.name, func(b *testing.B) {
			algorithm, _ := model.LookupAlgorithm(run.algorithm)
			for b.Loop() {
				runHour(b, run.plan, play.Options{Algorithm: algorithm})
			}
		})
	}
}
