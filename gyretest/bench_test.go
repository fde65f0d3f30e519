package gyretest_test

import (
	"testing"
	"time"

	"gyre/checker"
	"gyre/gyretest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model/hosting"
	"gyre/scenarios/play"
	"gyre/sim"
)

// BenchmarkPassingSeeds compares 100 seeds of TestScenario, with a check, to as many calls of play.Run: with its default
// options, and with all its shortcuts. The three take turns, so that a busy machine slows them alike.
func BenchmarkPassingSeeds(b *testing.B) {
	const seeds = 100
	passes := []checker.Check{{Name: "passes", Func: func(*checker.History) error { return nil }}}
	for _, version := range []string{"1.3.2", "2.0.3", "ziti-2.1.0"} {
		b.Run(version, func(b *testing.B) {
			p, a := plantest.Parse(b, restart), plantest.Algorithm(b, version)
			timeRuns := func(o play.Options) float64 {
				start := time.Now()
				for seed := range sim.Seed(seeds) {
					o.Algorithm, o.Seed = a, new(seed+1)
					play.Run(p, o)
				}
				return time.Since(start).Seconds()
			}
			var test, bare, shortcuts float64
			for b.Loop() {
				bare += timeRuns(play.Options{})
				shortcuts += timeRuns(play.Options{NoDigest: true, Lean: true, Hush: true})
				start, r := time.Now(), &recorder{TB: b}
				gyretest.TestScenario(r, gyretest.Scenario{Text: restart, Version: version, Seeds: seeds, Checks: passes})
				test += time.Since(start).Seconds()
				r.expect(false)
			}
			b.ReportMetric(test/bare, "x-default")
			b.ReportMetric(test/shortcuts, "x-shortcuts")
		})
	}
}

// BenchmarkSpin measures the time to find, shrink, save and report a spin.
func BenchmarkSpin(b *testing.B) {
	for name, test := range map[string]func(testing.TB){
		"given":     func(t testing.TB) { gyretest.TestScenario(t, gyretest.Scenario{Text: restart, Version: "1.2.2"}) },
		"generated": func(t testing.TB) { gyretest.TestScenario(t, gyretest.Scenario{Version: "1.2.2"}) },
		"hosting":   func(t testing.TB) { gyretest.TestHosting(t, gyretest.Hosting{Release: "ziti-1.0.0"}, hosting.New) },
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				b.Chdir(b.TempDir())
				r := &recorder{TB: b}
				test(r)
				r.expect(true, "new: no-spin")
			}
		})
	}
}
