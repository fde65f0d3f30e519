package gotest

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// BenchmarkRaces counts the runs that it takes to find planted mistakes: with seeds, and with go test -race -count.
//
//	go test ./internal/gosim/gotest -run XXX -bench Races -benchtime 20x
func BenchmarkRaces(b *testing.B) {
	const most = 20_000 // of plain runs, for each search
	list, err := overlay.Cached()
	if err != nil {
		b.Fatal(err)
	}
	patched, plain := filepath.Join(b.TempDir(), "patched"), filepath.Join(b.TempDir(), "plain")
	for _, args := range [][]string{{"-overlay", list, "-o", patched}, {"-race", "-o", plain}} {
		c := exec.Command("go", append(append([]string{"test", "-c"}, args...), "./testdata/races")...)
		if out, err := c.CombinedOutput(); err != nil {
			b.Fatalf("%v\n%s", err, out)
		}
	}
	board, err := overlay.NewSharedMem()
	if err != nil {
		b.Fatal(err)
	}
	defer board.Close()
	p, seed := &runner.Worker{Board: board, Timeout: time.Minute, Pool: new(runner.Pool)}, uint64(0)
	for _, name := range []string{"TestLostWakeUp", "TestLockOrder", "TestCheckThenAct"} {
		b.Run(name, func(b *testing.B) {
			runs, by := 0, 0
			for b.Loop() {
				for found := false; !found; runs++ {
					seed++
					found = p.Run(runner.Test{Package: &build.Package{Tree: source.Tree{Dir: "."}, Binary: patched}, Name: name},
						overlay.Seeded(seed)).Failed
				}
				c := exec.Command(plain, "-test.run", name, "-test.v", "-test.failfast", "-test.timeout", "20s",
					"-test.count", fmt.Sprint(most))
				out, _ := c.CombinedOutput()
				by += strings.Count(string(out), "=== RUN")
				if regexp.MustCompile(`(?m)^PASS$`).Match(out) {
					b.Logf("go test -race -count %d does not find it", most)
				}
			}
			b.ReportMetric(float64(runs)/float64(b.N), "seeds/find")
			b.ReportMetric(float64(by)/float64(b.N), "plain-runs/find")
		})
	}
}
