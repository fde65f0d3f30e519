package gotest

import (
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/testkit/endtoend"
)

var benchSeeds = flag.Int("gyre.seeds", 12, "the number of seeds and of runs that BenchmarkSeedCost measures, from 2")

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

// BenchmarkSeedCost compares the CPU time of a seed of gyre test -race with that of a run of go test -race, for each
// selected test of a module. The cost of a seed is that of a search with -gyre.seeds, less that of one with a single
// seed, so it includes the processes and the checks that seeds need. The same goes for go test and -count.
//
//	go test ./internal/gosim/gotest -run XXX -bench SeedCost -v -gyre.module DIRECTORY -gyre.tests 'TestA|TestB'
func BenchmarkSeedCost(b *testing.B) {
	if *benchModule == "" {
		b.Skip("it needs -gyre.module")
	}
	if endtoend.SandboxErr != nil {
		b.Fatal(endtoend.SandboxErr)
	}
	*benchRace = true
	built := buildBenchModule(b)
	var ratios []float64
	for _, test := range built.search.Tests() {
		native, err := test.Package.Native()
		if err != nil {
			b.Fatal(err)
		}
		isSimulated := true
		seed := perRun(*benchSeeds, func(n int) {
			c := *built.Config
			c.Count, c.Budget, c.FailFast = uint64(n), 0, false
			s := subjectOf(&c, test.Test)
			s.divertFailure = func(*runner.FailedRun) {}
			r, err := s.runTests(b.Context())
			if err != nil {
				b.Fatal(err)
			}
			isSimulated = isSimulated && r.InRealTime() == 0 && r.Seeds == uint64(n)
		})
		if !isSimulated {
			b.Logf("%s is left out: it has not had its seeds in virtual time", test.Name)
			continue
		}
		run := perRun(*benchSeeds, func(n int) {
			c := exec.Command(native, "-test.run", test.RunPattern(), fmt.Sprint("-test.count=", n))
			c.Dir = test.Package.Dir
			_ = c.Run() // A run that fails costs as much.
		})
		ratios = append(ratios, float64(seed)/float64(run))
		b.Logf("%s: a seed takes %v, and a run of go test %v", test.Name, seed, run)
	}
	b.ReportMetric(0, "ns/op")
	if len(ratios) > 0 {
		b.ReportMetric(median(ratios), "median-runs/seed")
	}
}

// perRun returns the CPU time that run takes for each repetition after the first, of n.
func perRun(n int, run func(n int)) time.Duration {
	start := cpuTime()
	run(1)
	one := cpuTime() - start
	run(n)
	return (cpuTime() - start - 2*one) / time.Duration(n-1)
}
