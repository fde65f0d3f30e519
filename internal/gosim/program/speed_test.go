package program

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
)

var against = flag.String("gyre.against", "", "the absolute path of another gyre, for BenchmarkClusters")

// cluster lasts a minute. It holds only if clients get their writes through.
const cluster = `host n1,n2,n3 runs ./clusters %[1]s
client c1,c2,c3 runs ./clusters %[1]s
20s crash n1 for=5s
settle 35s
expect says wrote 800
`

// BenchmarkClusters measures virtual seconds per second of the processor, which includes the time of the programs. With
// -gyre.against, the two commands play each seed in turn. All figures are medians.
func BenchmarkClusters(b *testing.B) {
	gyres := []string{filepath.Join(b.TempDir(), "gyre")}
	spend(b, ".", "go", "build", "-o", gyres[0], "gyre/cmd/gyre")
	if *against != "" {
		gyres = append(gyres, *against)
	}
	dirs := []string{b.TempDir(), b.TempDir()}
	for i, gyre := range gyres {
		spend(b, "testdata/clusters", gyre, "build", "-o", filepath.Join(dirs[i], "clusters"))
	}
	median := func(all []float64) float64 { return slices.Sorted(slices.Values(all))[len(all)/2] }
	for _, kind := range []string{"etcd", "grpc", "http"} {
		b.Run(kind, func(b *testing.B) {
			var speeds, ratios []float64
			for seed := 1; b.Loop(); seed++ {
				var took [2]float64
				for i, gyre := range gyres {
					if err := os.WriteFile(filepath.Join(dirs[i], "c.txt"), fmt.Appendf(nil, cluster, kind), 0o666); err != nil {
						b.Fatal(err)
					}
					took[i] = spend(b, dirs[i], gyre, "run", "c.txt", "--seed", fmt.Sprint(seed))
				}
				speeds, ratios = append(speeds, 60/took[0]), append(ratios, took[1]/took[0])
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(median(speeds), "virtual-s/cpu-s")
			if *against != "" {
				b.ReportMetric(median(ratios), "times-as-fast")
			}
		})
	}
}

// spend runs a command, and returns the seconds of the processor that it and its children took.
func spend(b *testing.B, dir, name string, args ...string) float64 {
	c := exec.Command(name, args...)
	c.Dir = dir
	if out, err := c.CombinedOutput(); err != nil {
		b.Fatalf("%s: %v\n%s", c, err, out)
	}
	return (c.ProcessState.UserTime() + c.ProcessState.SystemTime()).Seconds()
}
