package gotest

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// TestOnlyScheduleDependentLeaksFail checks that a goroutine that leaks under every schedule is tolerated, as with
// go test, and that one that leaks under some schedules is a failure.
func TestOnlyScheduleDependentLeaksFail(t *testing.T) {
	endToEnd(t)
	fakebin.EnterModule(t, "leaves", map[string]string{"leaves_test.go": `package leaves

import (
	"sync"
	"testing"
)

func TestWorker(t *testing.T) {
	work, done := make(chan int), make(chan bool)
	go func() {
		for range work {
			done <- true
		}
	}()
	work <- 1
	<-done
}

func TestQueue(t *testing.T) {
	var mu sync.Mutex
	work := make(chan int)
	for range 3 {
		go func() {
			mu.Lock()
			defer mu.Unlock()
			<-work
		}()
	}
}

func TestLock(t *testing.T) {
	var mu sync.Mutex
	mu.Lock()
	go mu.Lock()
}

func TestSometimes(t *testing.T) {
	first, second := make(chan int, 1), make(chan int)
	go func() { first <- 1 }()
	go func() {
		select {
		case <-first:
		default:
			<-second
		}
	}()
}
`})
	failed := map[string]bool{}
	r, err := Run(context.Background(), &Config{
		Patterns: []string{"."}, First: 1, Count: 50, Workers: 1, Timeout: time.Minute, Shrink: time.Second,
		Found: func(f *investigate.Failure) { failed[f.Name] = true },
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(failed) != 1 || !failed["TestSometimes"] || r.Leaking() != 3 {
		t.Errorf("failed: %v, leaked: %d", failed, r.Leaking())
	}
}

// TestLongComputationIsSkippedNotFailed checks that a test that Gyre stopped for computing too long is skipped if
// it passes under go test.
func TestLongComputationIsSkippedNotFailed(t *testing.T) {
	endToEnd(t)
	longtest.Only(t, "it uses ten seconds of CPU time")
	dir := t.TempDir()
	binary := filepath.Join(dir, "long.test")
	text := `package long

import (
	"syscall"
	"testing"
)

func TestLong(t *testing.T) {
	for used := (syscall.Rusage{}); used.Utime.Sec < 10; {
		for range 1_000_000 {
		}
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &used)
	}
}
`
	if err := os.WriteFile(filepath.Join(dir, "long_test.go"), []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("go", "test", "-c", "-o", binary, filepath.Join(dir, "long_test.go")).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	board, err := overlay.NewSharedMem()
	if err != nil {
		t.Fatal(err)
	}
	defer board.Close()
	p := &runner.Worker{Board: board, Timeout: time.Minute, Pool: new(runner.Pool)}
	test := runner.Test{Package: &build.Package{Tree: source.Tree{Dir: dir}}, Name: "TestLong", WholeProcess: true}
	test.Package.UseNative(binary, nil)
	a, _ := triage.ClassifyConstantFailure(p, test, &diagnose.Outcome{Failed: true, StopReason: runner.ErrSpins})
	if a == nil || a.Reason != triage.FailsOnlyInGyre || a.Detail != runner.ErrSpins.Error() {
		t.Errorf("%+v", a)
	}
}

// A test that deadlocks under every schedule is not excused by passing in real time, if locks form the cycle.
func TestLockCycleIsNoArtifact(t *testing.T) {
	endToEnd(t)
	fakebin.EnterModule(t, "example.com/cycle", map[string]string{"cycle_test.go": `package cycle

import (
	"sync"
	"testing"
	"time"
)

func TestRelock(t *testing.T) {
	var mu sync.Mutex
	mu.Lock()
	start := time.Now()
	for i := 0; i < 1e8; i++ {
	}
	if time.Since(start) < 5*time.Millisecond {
		mu.Lock()
	}
}
`})
	tests, w := buildPackage(t, Config{})
	if r := (&triage.Triager{Worker: w}).FirstRun(tests[0]); r.Failure == nil || r.Skipped != nil || r.Test.RealTime {
		t.Errorf("failure %v, skipped %v, real time %v", r.Failure != nil, r.Skipped, r.Test.RealTime)
	}
}
