package gotest

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/longtest"
)

// A goroutine that every order leaves behind is no failure, as with go test: it may be there on purpose. One that only
// some orders leave behind is a failure.
func TestLeaves(t *testing.T) {
	longtest.Only(t, "it compiles the standard library")
	dir := t.TempDir()
	for name, text := range map[string]string{"go.mod": "module leaves\n\ngo 1.26\n", "leaves_test.go": `package leaves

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
`} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(dir)
	failed := map[string]bool{}
	r, err := Run(context.Background(), &Config{
		Patterns: []string{"."}, First: 1, Count: 50, Workers: 1, Timeout: time.Minute, Shrink: time.Second,
		Found: func(f *Failure) { failed[f.Name] = true },
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(failed) != 1 || !failed["TestSometimes"] || r.Leaving() != 3 {
		t.Errorf("failed: %v, left goroutines behind: %d", failed, r.Leaving())
	}
}

// A test that works for long passes with go test. It is left out, but does not count as failed.
func TestWorksForLong(t *testing.T) {
	longtest.Only(t, "it uses ten seconds of processor time")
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
	board, err := overlay.NewBoard()
	if err != nil {
		t.Fatal(err)
	}
	defer board.Close()
	p := &player{board: board, timeout: time.Minute}
	test := Test{Package: &Package{ordinary: ordinary{file: binary}, Dir: dir}, Name: "TestLong", Whole: true}
	test.Package.ordinary.build.Do(func() {})
	a := p.why(test, &Outcome{Failed: true, Stuck: true, Output: "--- FAIL: TestLong (it goes on)\n"})
	if a == nil || a.Kind != Strange || a.Why != "it goes on" {
		t.Errorf("%+v", a)
	}
}
