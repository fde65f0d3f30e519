//go:build unix

package gotest

import (
	"errors"
	"flag"
	"strings"
	"syscall"
	"testing"
	"time"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/gotest/exhaustive"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/longtest"
)

var everyOf = flag.String("gyre.every", "testdata/every", "directory of the module that TestEveryOf explores")

// cpuTime returns the CPU time of this process and of its children that have exited.
func cpuTime() (used time.Duration) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var u syscall.Rusage
		_ = syscall.Getrusage(who, &u) // it fails only for wrong arguments
		used += time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	return used
}

// TestEveryOf explores the tests of the module given by -gyre.every for one second of CPU time each, logs the
// verdicts, and cross-checks DPOR against the bounded search. Tests that panic are not cross-checked, because a
// panic ends the run before the other goroutines have made their accesses.
func TestEveryOf(t *testing.T) {
	longtest.AtNight(t, "it explores each test of a module")
	endtoend.Test(t)
	s, p := buildModule(t, *everyOf, true)
	counts := map[string]int{}
	for _, test := range s.search.Tests() {
		p.Deadline = time.Now().Add(time.Minute)
		end := cpuTime() + time.Second
		e, failed := exhaustive.Search(p, test.Test, func() bool { return cpuTime() > end })
		mark, text := "unsupported", e.String()
		if e.Proven() {
			mark = "ok"
		} else if e.Obstacle == nil {
			mark = "too large"
		}
		if failed != nil {
			mark, text = "FAIL", failed.Outcome.Symptom
		} else if mark == "ok" && cpuTime() > end {
			mark = "ok, later"
		}
		counts[mark]++
		t.Log(mark, test.Name, text)
		if e.Obstacle != nil || mark == "too large" || strings.HasPrefix(text, "panic") {
			continue
		}
		r := p.NewSession(test.Test, 0)
		differ, whole, err := dpor.CrossCheck(func(order []dpor.Switch) (*dpor.Run, error) {
			run, err := r.Run(order)
			if r.Partial { // a failing run is returned even if it is partial
				err = runner.ErrLogFull
			}
			return run, err
		}, 200)
		r.Stop()
		if errors.Is(err, dpor.ErrMissed) {
			t.Errorf("%s: %v", test.Name, err)
		}
		t.Log("  ", differ, "interleavings", err)
		if err == nil {
			counts[map[bool]string{true: "the same interleavings", false: "none missed so far"}[whole]]++
		}
	}
	t.Log(len(s.search.Tests()), "tests:", counts)
}
