package gotest

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/testkit/endtoend"
)

var (
	benchModule   = flag.String("gyre.module", "", "directory of the module that a benchmark measures")
	benchPackages = flag.String("gyre.packages", "./...", "its packages, separated by spaces")
	benchTests    = flag.String("gyre.tests", "^Test", "its tests, as for -run")
	benchRace     = flag.Bool("gyre.race", false, "measure gyre test -race")
	benchLeaks    = flag.Bool("gyre.leaks", false, "measure gyre test --leaks")
	benchCPU      = flag.Int("gyre.cpu", 30, "seconds of CPU time after which go test gives up on a test; 0 omits go test")
	benchWait     = flag.Duration("gyre.wait", 2*time.Minute, "real time after which go test gives up on a test")
)

// An attempt is how far one tool got in making one test fail.
type attempt struct {
	failed  bool
	message string        // what went wrong, so that the reader can check that both tools found the same bug
	cpu     time.Duration // until the first failure, or until the tool gave up
	elapsed time.Duration
}

func (a attempt) String() string {
	times := fmt.Sprintf("%v of CPU time, %v in all", a.cpu.Round(time.Millisecond/10), a.elapsed.Round(time.Millisecond))
	if !a.failed {
		return "no failure in " + times
	}
	return fmt.Sprintf("fails after %s: %s", times, a.message)
}

// BenchmarkFirstFailure measures, for each test of a module, the CPU time until it first fails: under the default
// search of gyre test, and under go test -race -count. Builds are not counted, and neither is the shrinking that
// follows a failure. The tests have no network, so run go mod download in the module first.
//
//	go test ./internal/gosim/gotest -run XXX -bench FirstFailure -v -timeout 0 -gyre.module DIRECTORY -gyre.tests TestFlaky
func BenchmarkFirstFailure(b *testing.B) {
	if *benchModule == "" {
		b.Skip("it needs -gyre.module")
	}
	if endtoend.SandboxErr != nil {
		b.Fatal(endtoend.SandboxErr)
	}
	built := buildBenchModule(b)
	var byGyre, byGoTest int
	var cpuSpeedups, realSpeedups []float64
	for _, test := range built.search.Tests() {
		gyre := searchUntilFailure(b, built.Config, test.Test)
		b.Logf("%s.%s\ngyre test:     %v", test.Package.Path, test.Name, gyre)
		var goTest attempt
		if *benchCPU > 0 {
			goTest = repeatUntilFailure(b, test.Test)
			b.Logf("\ngo test -race: %v", goTest)
		}
		if gyre.failed {
			byGyre++
		}
		if goTest.failed {
			byGoTest++
		}
		if gyre.failed && goTest.failed {
			cpuSpeedups = append(cpuSpeedups, float64(goTest.cpu)/float64(gyre.cpu))
			realSpeedups = append(realSpeedups, float64(goTest.elapsed)/float64(gyre.elapsed))
		}
	}
	b.ReportMetric(0, "ns/op") // this hides the metric, which would include the builds
	b.ReportMetric(float64(len(built.search.Tests())), "tests")
	b.ReportMetric(float64(byGyre), "fail-in-gyre")
	b.ReportMetric(float64(byGoTest), "fail-in-go-test")
	if len(cpuSpeedups) > 0 {
		b.ReportMetric(median(cpuSpeedups), "median-CPU-speedup")
		b.ReportMetric(median(realSpeedups), "median-real-speedup")
	}
}

func median(values []float64) float64 {
	sorted, n := slices.Sorted(slices.Values(values)), len(values)
	return (sorted[(n-1)/2] + sorted[n/2]) / 2
}

// buildBenchModule builds the selected tests in a copy of the module, since a search saves schedules there.
func buildBenchModule(b *testing.B) *subject {
	dir := b.TempDir()
	if err := os.CopyFS(dir, os.DirFS(*benchModule)); err != nil {
		b.Fatal(err)
	}
	b.Chdir(dir)
	s := newSubject(&Config{
		Patterns: strings.Fields(*benchPackages), Run: *benchTests, Leaks: *benchLeaks, First: 1, Count: search.DefaultSeeds,
		Budget: search.DefaultBudget, Workers: 1, Timeout: time.Minute, FailFast: true, Found: func(*investigate.Failure) {},
	})
	if *benchRace {
		s.Build = []string{"-race"}
	}
	if err := s.prepare(b.Context(), b.TempDir()); err != nil || len(s.Broken) > 0 {
		b.Fatal(err, s.Broken)
	}
	if len(s.search.Tests()) == 0 {
		b.Fatalf("no test matches -gyre.tests %s", *benchTests)
	}
	return s
}

// searchUntilFailure runs the search on one test, which has the whole budget and no saved schedules.
func searchUntilFailure(b *testing.B, c *Config, test runner.Test) (a attempt) {
	if err := os.RemoveAll(filepath.Join(test.Package.Dir, "testdata", "gyre")); err != nil {
		b.Fatal(err)
	}
	ctx, cancel := context.WithCancel(b.Context())
	defer cancel()
	s := subjectOf(c, test)
	wasBuilt := hasNativeBinary(test.Package)
	startCPU, start := cpuTime(), time.Now()
	s.divertFailure = func(r *runner.FailedRun) {
		if !a.failed {
			a = attempt{true, source.FirstError(r.Outcome.Output), cpuTime() - startCPU, time.Since(start)}
			cancel()
		}
	}
	_, err := s.runTests(ctx)
	switch {
	case !wasBuilt && hasNativeBinary(test.Package): // Gyre has built the test for go test, and builds do not count
		return searchUntilFailure(b, c, test)
	case a.failed:
		return a
	case err != nil:
		b.Fatal(err)
	}
	return attempt{cpu: cpuTime() - startCPU, elapsed: time.Since(start)}
}

// timedOut matches the message with which a test binary stops at its timeout, and how long the last run had taken.
var timedOut = regexp.MustCompile(`(?m)^panic: test timed out after .*\n(?:\trunning tests:\n\t\t\S+ \((.*)\))?`)

// repeatUntilFailure runs a test again and again with the race detector. A process runs an example only once, whatever
// -count says, so an example gets one process after another.
func repeatUntilFailure(b *testing.B, test runner.Test) (total attempt) {
	for {
		a := repeatInOneProcess(b, test)
		total = attempt{a.failed, a.message, total.cpu + a.cpu, total.elapsed + a.elapsed}
		isOver := total.cpu >= time.Duration(*benchCPU)*time.Second || total.elapsed >= *benchWait
		if total.failed || isOver || !strings.HasPrefix(test.Name, "Example") {
			return total
		}
	}
}

// buildForGoTest returns the binary that go test -race runs for a package.
func buildForGoTest(b *testing.B, p *build.Package) string {
	binary := p.Binary + ".race"
	if _, err := os.Stat(binary); err != nil {
		build := exec.Command("go", "test", "-c", "-race", "-vet=off", "-o", binary, p.Path)
		if out, err := build.CombinedOutput(); err != nil {
			b.Fatalf("%v\n%s", err, out)
		}
	}
	return binary
}

// repeatInOneProcess runs a test with the race detector until it fails or reaches a limit of the benchmark.
func repeatInOneProcess(b *testing.B, test runner.Test) attempt {
	binary := buildForGoTest(b, test.Package)
	// The shell sets the limit, at which the kernel kills the process, and is then replaced by the test binary.
	c := exec.Command("sh", "-c", `ulimit -t "$0"; exec "$@"`, strconv.Itoa(*benchCPU), binary, "-test.failfast",
		"-test.run", test.RunPattern(), "-test.count", "1000000000", "-test.timeout", benchWait.String())
	output := &runner.LimitedBuffer{}
	c.Dir, c.Stdout, c.Stderr = test.Package.Dir, output, output
	c.Env = append(os.Environ(), "GORACE=halt_on_error=1")
	start := time.Now()
	if err := c.Run(); !diagnose.ExitedByItself(err) {
		b.Fatal(err)
	}
	a := attempt{cpu: c.ProcessState.UserTime() + c.ProcessState.SystemTime(), elapsed: time.Since(start)}
	status, _ := c.ProcessState.Sys().(syscall.WaitStatus)
	switch timeout := timedOut.FindStringSubmatch(output.String()); {
	case timeout != nil:
		// A run that has taken half of all the time is taken to hang. If none was running, the duration is empty.
		lastRun, _ := time.ParseDuration(timeout[1])
		a.failed, a.message = lastRun >= *benchWait/2, "it hangs"
	case !status.Signaled() && status.ExitStatus() != 0:
		a.failed, a.message = true, cmp.Or(regexp.MustCompile(`(?m)^WARNING: DATA RACE`).FindString(output.String()),
			source.FirstError(output.String()))
	}
	return a
}

func hasNativeBinary(p *build.Package) bool {
	_, err := os.Stat(p.Binary + ".ordinary")
	return err == nil
}
