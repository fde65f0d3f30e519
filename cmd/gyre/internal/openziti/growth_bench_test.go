package openziti_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
)

// A largeFailure is a scenario that fails with seed 3 in a cluster of any size.
type largeFailure struct {
	name, fails, passes string // the versions in which it does
	scenario            func(terminators int) string
}

var largeFailures = []largeFailure{
	{"spin", "1.2.2", "1.3.2", func(n int) string {
		return fmt.Sprintf("cluster controllers=3 routers=1\nservices %d on rtr1\nseed 3\nset latency=50ms\n"+
			"link rtr1<->ctl1 latency=1ms\n1m restart rtr1\nsettle 45m\n", n)
	}},
	{"outage", "ziti-2.1.0", "ziti-2.1.0-S33", func(n int) string {
		return fmt.Sprintf("cluster controllers=3 routers=%d\nservices 10 on routers\nseed 3\n"+
			"1m bind web on rtr1\n1m5s allow web on rtr1\nsettle 45m\n", n/10)
	}},
}

// commandsOfTheMainJob are run in a directory with the scenario s.txt, and its saved failure saved.trace. Each begins
// with its name in the results. One point of a sweep is the verdict alone.
func commandsOfTheMainJob(f largeFailure) []string {
	in := "s.txt -a " + f.fails
	all := []string{
		"sweep: sweep " + in + " --x jitter=2ms --seeds 1 --seed 3",
		"run: run " + in,
		"trace: trace " + in,
		"shrink: shrink " + in + " -o out.txt",
		"report: report " + in + " -o out.html",
		"replay: replay saved.trace",
		"fuzz: fuzz " + in + " --seeds 3..3 --corpus out",
		"compare: compare s.txt --seed 3 -a " + f.passes + "," + f.fails,
		"matrix: matrix " + in + " --seeds 1",
	}
	for _, format := range []string{"events", "perfetto", "otlp", "ndjson", "shiviz", "itf", "mermaid", "sequence"} {
		if format != "sequence" || f.name == "spin" {
			all = append(all, format+": run "+in+" --export "+format+"=out")
		}
	}
	return all
}

// BenchmarkFailingCluster measures the CPU time of each command on failing clusters of three sizes. The metric growth
// is the ratio to the tenth of the size, and refused is 1 if an export is over its limit.
func BenchmarkFailingCluster(b *testing.B) {
	for _, f := range largeFailures {
		for _, line := range commandsOfTheMainJob(f) {
			name, args, _ := strings.Cut(line, ": ")
			var smaller time.Duration
			for _, terminators := range []int{10, 100, 1000} {
				b.Run(fmt.Sprintf("%s/%s/%d", f.name, name, terminators), func(b *testing.B) {
					spent := benchmarkCommand(b, f, terminators, strings.Fields(args))
					b.ReportMetric(0, "ns/op")
					b.ReportMetric(spent.Seconds(), "cpu-s/op")
					if smaller > 0 {
						b.ReportMetric(spent.Seconds()/smaller.Seconds(), "growth")
					}
					smaller = spent
				})
			}
		}
	}
}

// benchmarkCommand returns the mean CPU time of a command, each time in a new directory.
func benchmarkCommand(b *testing.B, f largeFailure, terminators int, args []string) time.Duration {
	var total time.Duration
	for b.Loop() {
		dir := b.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "s.txt"), []byte(f.scenario(terminators)), 0o666); err != nil {
			b.Fatal(err)
		}
		if slices.Contains(args, "saved.trace") { // With one run, shrinking leaves the scenario as it is.
			cpuTimeOf(b, dir, "shrink", "s.txt", "-a", f.fails, "--budget", "1", "-o", "saved.trace")
		}
		total += cpuTimeOf(b, dir, args...)
	}
	return total / time.Duration(b.N)
}

// cpuTimeOf runs gyre in a process of its own.
func cpuTimeOf(b *testing.B, dir string, args ...string) time.Duration {
	var errs strings.Builder
	cmd := exec.Command(cmdtest.Binary, args...)
	cmd.Dir, cmd.Stderr = dir, &errs
	err := cmd.Run()
	switch code := cmd.ProcessState.ExitCode(); {
	case code == command.ExitBadUsage && strings.Contains(errs.String(), "over the limit"):
		b.ReportMetric(1, "refused")
	case !cmdtest.IsVerdict(code):
		b.Fatalf("gyre %s: %v\n%s", strings.Join(args, " "), err, &errs)
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}
