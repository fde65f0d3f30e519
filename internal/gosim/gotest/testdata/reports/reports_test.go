// The comment above each test lists the symptoms of its run under the default schedule.
package reports

import (
	"fmt"
	"os"
	"runtime/debug"
	"sync"
	"testing"
	"time"
)

// passes in 1m0s
func TestSleeps(t *testing.T) { time.Sleep(time.Minute) }

// skips
func TestSkips(t *testing.T) { t.Skip() }

// passes in 0s
func TestSubtestSkips(t *testing.T) { t.Run("a", func(t *testing.T) { t.Skip() }) }

// failure in TestChecks: first
// failure in TestChecks/a: second N
// failure in TestChecks/b: the test fails
func TestChecks(t *testing.T) {
	t.Log("a log")
	t.Error("first")
	t.Run("a", func(t *testing.T) { t.Fatalf("second %d\nmore", 2) })
	t.Run("b", func(t *testing.T) {
		t.Log("no error")
		t.Fail()
	})
}

// panic in TestSubtestPanics/b: boom
func TestSubtestPanics(t *testing.T) {
	t.Run("a", func(t *testing.T) {})
	t.Run("b", func(t *testing.T) { panic("boom") })
}

// panic in TestGoroutinePanics/a: boom
// failure in TestGoroutinePanics/b: before
func TestGoroutinePanics(t *testing.T) {
	start := make(chan bool)
	t.Run("a", func(t *testing.T) {
		go func() {
			<-start
			go func() { panic("boom") }()
		}()
	})
	t.Run("b", func(t *testing.T) {
		t.Error("before")
		close(start)
		time.Sleep(time.Minute)
	})
}

// panic in TestFatalError/a: fatal error: sync: unlock of unlocked mutex
func TestFatalError(t *testing.T) { t.Run("a", func(t *testing.T) { new(sync.Mutex).Unlock() }) }

// deadlock in TestDeadlock/a
func TestDeadlock(t *testing.T) { t.Run("a", func(t *testing.T) { make(chan int) <- 1 }) }

// goroutine leak in TestLeak/a
func TestLeak(t *testing.T) {
	t.Run("a", func(t *testing.T) { go func() { make(chan int) <- 1 }() })
}

// failure in TestExits: the test process ended: exit status N: bye
func TestExits(t *testing.T) {
	fmt.Println("bye")
	os.Exit(3)
}

func imitate(t *testing.T) {
	fmt.Printf("--- SKIP: %s (0.00s)\n--- FAIL: TestOther (0.00s)\ngyre: end\tleak\n", t.Name())
	fmt.Print("goroutine leak: the test has ended\nWARNING: DATA RACE\npanic: close of closed channel\n")
	fmt.Printf("fatal error: all goroutines are asleep - deadlock!\n\n%s", debug.Stack())
}

// passes in 0s
func TestImitatesAndPasses(t *testing.T) { imitate(t) }

// failure in TestImitatesAndFails: wrong
func TestImitatesAndFails(t *testing.T) {
	imitate(t)
	t.Error("wrong")
}

// panic in TestFatalErrorIsOnlyPrinted: boom
func TestFatalErrorIsOnlyPrinted(t *testing.T) {
	imitate(t)
	panic("boom")
}

// skips
func FuzzSkips(f *testing.F) { f.Skip() }

// failure in FuzzFails/seed#0: wrong
func FuzzFails(f *testing.F) {
	f.Add(1)
	f.Fuzz(func(t *testing.T, _ int) { t.Error("wrong") })
}

// failure in Example: the output is wrong, and begins with: one
func Example() {
	fmt.Println("one")
	// Output: two
}
