package gotest

import (
	"os"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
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

// "Ran differently with the same seed" is said of a test that counts its runs in a file, and of no other.
func TestVaries(t *testing.T) {
	longtest.Only(t, "it compiles the standard library")
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{"go.mod": "module vary\n\ngo 1.26\n", "vary_test.go": varyingTests} {
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	r, err := Run(t.Context(), &Config{Patterns: []string{"."}, First: 1, Count: 8, Repeat: 2, Workers: 1,
		Timeout: time.Minute, Found: func(*Failure) {}})
	if err != nil || len(r.Passed) != 2 {
		t.Fatalf("%v: %+v", err, r)
	}
	for _, test := range r.Passed {
		if test.Varies != (test.Name == "TestOther") {
			t.Errorf("%s varies: %t", test.Name, test.Varies)
		}
	}
}

// The function of a timer is not called the test.
func TestWhoIsTheTest(t *testing.T) {
	f := &Failure{Test: Test{Name: "TestA"}}
	for function, want := range map[string]string{"a.TestA": "goroutine 8 (the test)", "a.TestA.func1": "goroutine 8"} {
		g := overlay.Goroutine{ID: "8", Frames: []overlay.Frame{{Function: function}}}
		if have := f.who(g, map[string]bool{}); have != want {
			t.Errorf("%s is %s", function, have)
		}
	}
}
