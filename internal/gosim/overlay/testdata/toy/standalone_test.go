package toy

import (
	"math/rand/v2"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"
)

// The tests in this file log what a test sees if its whole process is simulated.

func TestStandaloneMachine(t *testing.T) {
	t.Log(runtime.NumCPU(), rand.Int(), time.Now())
	t.Log(t.Deadline())
	t.Log(os.Hostname())
}

func TestStandaloneTraceback(t *testing.T) {
	done := make(chan bool)
	defer close(done)
	go func() { <-done }()
	<-time.After(time.Second)
	stacks := make([]byte, 1<<16)
	for line := range strings.Lines(string(stacks[:runtime.Stack(stacks, true)])) {
		if _, status, isHeader := strings.Cut(line, " ["); isHeader {
			t.Log(status)
		}
	}
}

func TestStandaloneFileTimes(t *testing.T) {
	modified := func(name string) time.Time {
		info, err := os.Lstat(name)
		if err != nil {
			t.Fatal(err)
		}
		return info.ModTime()
	}
	dir := t.TempDir()
	if err := os.Symlink(".", dir+"/link"); err != nil {
		t.Fatal(err)
	}
	t.Log(modified(dir), modified(dir+"/link"))

	// A time that the kernel might have given a file must still be read back as it was set.
	realNow, err := time.Parse(time.RFC3339Nano, os.Getenv("REAL_TIME"))
	if err != nil {
		t.Skip("REAL_TIME is not set")
	}
	if err := os.Chtimes(dir, realNow, realNow); err != nil {
		t.Fatal(err)
	}
	t.Log(modified(dir).Equal(realNow))
}

func TestStandaloneFinalizers(t *testing.T) {
	for range 2 {
		runtime.SetFinalizer(new([64]byte), func(*[64]byte) { t.Log("finalized", time.Now()) })
		runtime.AddCleanup(new([64]byte), func(int) { t.Log("cleaned up", time.Now()) }, 0)
		runtime.GC()
		time.Sleep(time.Second)
	}
}

func TestStandaloneMeasurements(t *testing.T) {
	pool := sync.Pool{New: func() any { return new([64]byte) }}
	reuse := func() {
		for range 10 {
			pool.Put(pool.Get())
		}
	}
	t.Log(testing.AllocsPerRun(10, reuse))
	result := testing.Benchmark(func(b *testing.B) {
		for range b.N {
			reuse()
		}
	})
	t.Log(result.T, result.AllocsPerOp())
}

// TestStandaloneLeak leaves a goroutine behind.
func TestStandaloneLeak(*testing.T) {
	var never sync.WaitGroup
	never.Add(1)
	go never.Wait()
}
