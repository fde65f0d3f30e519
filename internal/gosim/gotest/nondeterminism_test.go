package gotest

import (
	"testing"
	"time"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

const varyingTests = `package vary

import (
	"os"
	"sync"
	"testing"
)

func work(n int) {
	var all sync.WaitGroup
	for range n {
		all.Go(func() {})
	}
	all.Wait()
}

func TestSame(t *testing.T) { work(3) }

func TestOther(t *testing.T) {
	runs, _ := os.ReadFile("runs")
	_ = os.WriteFile("runs", append(runs, 'x'), 0o666)
	work(len(runs))
}
`

// TestNondeterminismIsDetected checks that a test that counts its runs in a file is marked as nondeterministic,
// and that another test is not.
func TestNondeterminismIsDetected(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	fakebin.EnterModule(t, "vary", map[string]string{"vary_test.go": varyingTests})
	r, err := Run(t.Context(), &Config{Patterns: []string{"."}, First: 1, Count: 8, Repeat: 2, Workers: 1,
		Timeout: time.Minute, Found: func(*investigate.Failure) {}})
	if err != nil || len(r.Passed) != 2 {
		t.Fatalf("%v: %+v", err, r)
	}
	for _, test := range r.Passed {
		if test.Nondeterministic != (test.Name == "TestOther") {
			t.Errorf("%s varies: %t", test.Name, test.Nondeterministic)
		}
	}
}
