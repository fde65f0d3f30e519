package program

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
)

// BenchmarkOperator measures the example operator with two replicas: one run of 70 virtual seconds in each
// configuration, and the sweep of single faults. The CPU time and the memory are those of the whole command.
func BenchmarkOperator(b *testing.B) {
	const example = "../../../examples/widgets"
	dir := b.TempDir()
	gyre := filepath.Join(dir, "gyre")
	spend(b, ".", "go", "build", "-o", gyre, "gyre/cmd/gyre")
	spend(b, example, gyre, "build", "-o", filepath.Join(dir, "manager"), "./cmd")
	scenario, err := os.ReadFile(filepath.Join(example, "operator.txt"))
	if err == nil {
		err = os.CopyFS(filepath.Join(dir, "config"), os.DirFS(filepath.Join(example, "config")))
	}
	lean := string(scenario) + "settle 40s\n"
	for name, text := range map[string]string{
		"sweep": string(scenario), "lean": lean, "full": strings.Replace(lean, " with ", " full with ", 1),
	} {
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, name+".txt"), []byte(text), 0o666)
		}
	}
	if err != nil {
		b.Fatal(err)
	}
	// The first campaign builds the control plane, and tells the size of the sweep.
	out, _ := exec.Command(gyre, "fuzz", filepath.Join(dir, "sweep.txt"), "--seeds", "1..1").CombinedOutput()
	size := regexp.MustCompile(`after 1 of (\d+) runs`).FindSubmatch(out)
	if size == nil {
		b.Fatalf("the size of the sweep is not in:\n%s", out)
	}
	for _, args := range [][]string{
		{"run", "lean.txt"}, {"run", "full.txt"}, {"fuzz", "sweep.txt", "--seeds", fmt.Sprintf("1..%s", size[1])},
	} {
		b.Run(strings.TrimSuffix(args[1], ".txt"), func(b *testing.B) {
			seconds := 0.0
			for b.Loop() {
				seconds += spend(b, dir, gyre, args...)
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(seconds/float64(b.N), "cpu-s/op")
			if args[0] == "run" {
				b.ReportMetric(peakMemory(b, dir, gyre, args...), "MB")
			}
		})
	}
}

// peakMemory runs a command, and returns the highest sum of the proportional set sizes of its processes that it has
// sampled, in megabytes.
func peakMemory(b *testing.B, dir, name string, args ...string) (peak float64) {
	c := exec.Command(name, args...)
	c.Dir = dir
	if err := c.Start(); err != nil {
		b.Fatal(err)
	}
	ended := make(chan error)
	go func() { ended <- c.Wait() }()
	for {
		select {
		case err := <-ended:
			if err != nil {
				b.Fatal(err)
			}
			return peak
		case <-time.After(50 * time.Millisecond):
			peak = max(peak, float64(treeKilobytes(strconv.Itoa(c.Process.Pid)))/1024)
		}
	}
}

var proportionalSize = regexp.MustCompile(`\nPss: +(\d+) kB`)

// treeKilobytes returns the memory of a process and its descendants. One that has just ended counts as 0.
func treeKilobytes(pid string) (sum int) {
	rollup, _ := os.ReadFile("/proc/" + pid + "/smaps_rollup")
	if m := proportionalSize.FindSubmatch(rollup); m != nil {
		sum, _ = strconv.Atoi(string(m[1]))
	}
	lists, _ := filepath.Glob("/proc/" + pid + "/task/*/children")
	for _, list := range lists {
		children, _ := os.ReadFile(list)
		for child := range strings.FieldsSeq(string(children)) {
			sum += treeKilobytes(child)
		}
	}
	return sum
}
