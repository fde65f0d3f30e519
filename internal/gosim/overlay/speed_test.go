package overlay

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

// BenchmarkOverhead compares the processor time of a seeded bubble with that of one of plain testing/synctest.
//
//	go test ./internal/gosim/overlay -run XXX -bench Overhead -benchtime 5x
func BenchmarkOverhead(b *testing.B) {
	list, err := Cached()
	if err != nil {
		b.Fatal(err)
	}
	simulated, plain := filepath.Join(b.TempDir(), "played"), filepath.Join(b.TempDir(), "plain")
	for _, args := range [][]string{{"-overlay", list, "-o", simulated}, {"-o", plain}} {
		args = slices.Concat([]string{"test", "-c"}, args, []string{"./testdata/toy"})
		if _, err := Go(b.Context(), "", args...); err != nil {
			b.Fatal(err)
		}
	}
	shared, err := NewSharedMem()
	if err != nil {
		b.Fatal(err)
	}
	defer shared.Close()
	for _, work := range []string{"channels", "sleeps", "locks"} {
		b.Run(work, func(b *testing.B) {
			var used [2]time.Duration
			for b.Loop() {
				for i, bin := range []string{simulated, plain} {
					c := exec.Command(bin, "-test.run", "TestWork")
					c.Env = append(os.Environ(), "WORK="+work, "GOMAXPROCS=1")
					if i == 0 {
						shared.Attach(c, Seeded(1))
					}
					if out, err := c.CombinedOutput(); err != nil {
						b.Fatalf("%v\n%s", err, out)
					}
					used[i] += c.ProcessState.UserTime() + c.ProcessState.SystemTime()
				}
			}
			b.ReportMetric(float64(used[0])/float64(used[1]), "times-plain")
		})
	}
}
