package gotest

import (
	"fmt"
	"regexp"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

const poolTests = `package pool

import (
	"sync"
	"testing"
	"time"
)

func TestLoadOnce(t *testing.T) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	loads := 0
	for range 2 {
		wg.Go(func() {
			mu.Lock()
			loaded := loads > 0
			mu.Unlock()
			if !loaded {
				mu.Lock() // line 19
				loads++
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	if loads != 1 {
		t.Errorf("%d loads", loads) // line 27
	}
}

func TestDeadlock(t *testing.T) {
	var a, b sync.Mutex
	done := make(chan bool)
	go func() {
		b.Lock() // line 35
		a.Lock()
		a.Unlock()
		b.Unlock()
		close(done)
	}()
	a.Lock() // line 41
	b.Lock()
	b.Unlock()
	a.Unlock()
	<-done
}

func TestInversion(t *testing.T) {
	var a, b sync.Mutex
	a.Lock() // line 50
	b.Lock()
	b.Unlock()
	a.Unlock()
	time.Sleep(time.Second)
	b.Lock() // line 55
	a.Lock()
	a.Unlock()
	b.Unlock()
}
`

// summarize returns the positions, code and notes of rows, without goroutine IDs, which depend on the version of Go.
func summarize(rows []source.Row) (s string) {
	for _, r := range rows {
		s += fmt.Sprintf("%s %s (%s)\n", r.Position, r.Code, r.Note)
	}
	return regexp.MustCompile(`\bg\d+`).ReplaceAllString(s, "g")
}

// Every path in the explanation of a failure is relative to the working directory, not to the package.
func TestFailuresAreExplainedWithOpenablePaths(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	fakebin.EnterModule(t, "example.com/m", map[string]string{"pool/pool_test.go": poolTests})
	failed := map[string]*investigate.Failure{}
	r, err := Run(t.Context(), &Config{
		Patterns: []string{"./..."}, All: true, First: 1, Count: 4, Workers: 1, Timeout: time.Minute, Shrink: time.Minute,
		Found: func(f *investigate.Failure) { failed[f.Name] = f }, skipFullBuild: true,
	})
	if err != nil || len(failed) != 2 || len(r.Passed) != 1 || len(r.Passed[0].LockInversions) != 1 {
		t.Fatalf("%v, failed: %v, %+v", err, failed, r)
	}
	race := failed["TestLoadOnce"]
	triggers := race.Triggers()
	if len(triggers) != 1 || triggers[0].Kind != investigate.Preemption || !race.FoundExhaustively() || !race.NewlySaved {
		t.Fatalf("triggers %+v of %+v", triggers, race)
	}
	for _, c := range [][2]string{
		{race.Messages(), "    pool/pool_test.go:27: 2 loads"},
		{summarize([]source.Row{triggers[0].Row}), "pool/pool_test.go:19 mu.Lock() ()\n"},
		{regexp.MustCompile(`\w{16}$`).ReplaceAllString(race.File(), ""), "pool/testdata/gyre/TestLoadOnce/"},
		{fmt.Sprint(race.Package.Args), "[./pool]"},
		{summarize(failed["TestDeadlock"].Blocked()), `pool/pool_test.go:42 b.Lock() (waits for a lock)
pool/pool_test.go:35 b.Lock() (held by g)
pool/pool_test.go:36 a.Lock() (waits for a lock)
pool/pool_test.go:41 a.Lock() (held by g)
`},
		{summarize(r.Passed[0].LockInversions[0].Rows()), `pool/pool_test.go:50 a.Lock() (locks A)
pool/pool_test.go:51 b.Lock() (then B)
pool/pool_test.go:55 b.Lock() (locks B)
pool/pool_test.go:56 a.Lock() (then A)
`},
	} {
		if c[0] != c[1] {
			t.Errorf("got\n%s\nwant\n%s", c[0], c[1])
		}
	}
}
