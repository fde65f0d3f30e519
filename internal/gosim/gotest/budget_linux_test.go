package gotest

import (
	"os/exec"
	"syscall"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/testkit/endtoend"
)

// BenchmarkDefaultSearch runs the default search on the packages of a module. It reports the tests that fail, the seeds
// of those that pass, and the CPU time by purpose, beside that of one go test -race. Builds are not counted.
//
//	go test ./internal/gosim/gotest -run XXX -bench DefaultSearch -v -gyre.race -gyre.module DIRECTORY
func BenchmarkDefaultSearch(b *testing.B) {
	if *benchModule == "" {
		b.Skip("it needs -gyre.module")
	}
	if endtoend.SandboxErr != nil {
		b.Fatal(endtoend.SandboxErr)
	}
	s := buildBenchModule(b)
	s.FailFast, s.search.FailFast, s.Config.Shrink = false, false, 30*time.Second
	allBefore, ownBefore := cpuTime(), ownCPUTime()
	r, err := s.runTests(b.Context())
	if err != nil {
		b.Fatal(err)
	}
	all, own := cpuTime()-allBefore, ownCPUTime()-ownBefore
	for _, f := range r.Details {
		for _, t := range f.Tests {
			b.Logf("%s fails: %s", t.Name, f.Summary)
		}
	}
	reportSeeds(b, r)
	b.ReportMetric(0, "ns/op") // this hides the metric, which would include the builds
	b.ReportMetric(float64(r.Failed), "failing-tests")
	b.ReportMetric(s.search.CPU().Seconds(), "s-searching")
	b.ReportMetric((all - own - s.search.CPU()).Seconds(), "s-investigating")
	b.ReportMetric(own.Seconds(), "s-in-gyre")
	if *benchCPU > 0 {
		b.ReportMetric(goTestCPUTime(b, s.search.Packages()).Seconds(), "s-go-test-race")
	}
}

// reportSeeds counts the passing tests that may be concurrent, their seeds, and those of them that have too few.
func reportSeeds(b *testing.B, r *Result) {
	var concurrent, starved, seeds uint64
	for _, t := range r.Passed {
		if t.Deterministic || t.Interleavings == 1 && t.Seeds > 1 {
			continue
		}
		b.Logf("%s passes %d seeds", t.Name, t.Seeds)
		concurrent, seeds = concurrent+1, seeds+t.Seeds
		if t.Seeds < max(search.MinSeeds, r.MostSeeds/search.MaxSeedRatio) {
			starved++
		}
	}
	b.ReportMetric(float64(concurrent), "concurrent-tests")
	b.ReportMetric(float64(starved), "starved")
	b.ReportMetric(float64(seeds), "seeds")
}

func ownCPUTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // it fails only for wrong arguments
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// goTestCPUTime runs the selected tests of some packages once with the race detector, and logs whether they fail.
func goTestCPUTime(b *testing.B, packages []*build.Package) (cpu time.Duration) {
	for _, p := range packages {
		c := exec.Command(buildForGoTest(b, p), "-test.run", *benchTests, "-test.timeout", benchWait.String())
		c.Dir = p.Dir
		if err := c.Run(); err != nil {
			b.Logf("go test -race %s: %v", p.Path, err)
		}
		cpu += c.ProcessState.UserTime() + c.ProcessState.SystemTime()
	}
	return cpu
}
