package gotest

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/progress"
)

// BenchmarkSmallTests measures schedules per second of CPU time, for Gyre and for synctest with the race detector.
// Builds are not counted.
func BenchmarkSmallTests(b *testing.B) {
	const tests, seeds = 3, 20_000
	for _, line := range []struct {
		name   string
		config Config
		tests  int
	}{
		{"gyre", Config{Skip: "InBubble"}, tests},
		{"gyreOneTest", Config{Run: "Account$"}, 1},
		{"gyreInBubble", Config{Run: "InBubble"}, tests},
		{"gyreRace", Config{Skip: "InBubble", Build: []string{"-race"}}, tests},
	} {
		b.Run(line.name, func(b *testing.B) {
			var built time.Duration
			c, tests := line.config, line.tests
			c.Patterns, c.First, c.Count, c.Workers, c.Timeout = []string{"./testdata/small"}, 1, seeds, 1, time.Minute
			c.Found = func(f *investigate.Failure) { b.Error(f.Output) }
			c.Show = func(p progress.Status) {
				if built == 0 && p.Runs > 0 {
					built = cpuTime()
				}
			}
			if r, err := Run(b.Context(), &c); err != nil || len(r.Passed) != tests {
				b.Fatal(r, err)
			}
			b.ReportMetric(float64(tests*seeds)/(cpuTime()-built).Seconds(), "schedules/s")
		})
	}
	b.Run("synctestRace", func(b *testing.B) {
		run := func(name string, args ...string) {
			if out, err := exec.Command(name, args...).CombinedOutput(); err != nil {
				b.Fatalf("%v\n%s", err, out)
			}
		}
		binary := filepath.Join(b.TempDir(), "small.test")
		run("go", "test", "-c", "-race", "-vet=off", "-o", binary, "./testdata/small")
		built := cpuTime()
		run(binary, "-test.run=InBubble", "-test.cpu=1", fmt.Sprint("-test.count=", seeds))
		b.ReportMetric(tests*seeds/(cpuTime()-built).Seconds(), "schedules/s")
	})
}
