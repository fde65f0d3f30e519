package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// BenchmarkDeleteAllTerminators compares the CPU time of gyre run when the operator deletes the terminators of 80 and
// of 800 services on ten routers. The larger run has twelve times the events, and should cost at most 15 times as much.
func BenchmarkDeleteAllTerminators(b *testing.B) {
	dir := b.TempDir()
	gyre, scenario := filepath.Join(dir, "gyre.exe"), filepath.Join(dir, "delete.txt")
	if out, err := exec.Command("go", "build", "-o", gyre, ".").CombinedOutput(); err != nil {
		b.Fatalf("%v\n%s", err, out)
	}
	cpuTime := func(services int) time.Duration {
		text := fmt.Sprintf("cluster controllers=3 routers=10\nservices %d on routers\nseed 1\n"+
			"10m delete services on routers\nsettle 45m\n", services)
		if err := os.WriteFile(scenario, []byte(text), 0o600); err != nil {
			b.Fatal(err)
		}
		run := exec.Command(gyre, "run", scenario, "-a", "reference")
		run.Dir = dir
		if out, err := run.CombinedOutput(); err != nil {
			b.Fatalf("%v\n%s", err, out)
		}
		return run.ProcessState.UserTime() + run.ProcessState.SystemTime()
	}
	const samples = 4 // of the short run, whose time varies more
	var small, large time.Duration
	for b.Loop() {
		for range samples {
			small += cpuTime(80) / samples
		}
		large += cpuTime(800)
	}
	b.ReportMetric(small.Seconds()/float64(b.N), "cpu-s/80")
	b.ReportMetric(large.Seconds()/float64(b.N), "cpu-s/800")
	b.ReportMetric(large.Seconds()/small.Seconds(), "ratio")
}
