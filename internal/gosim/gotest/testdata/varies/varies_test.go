// Package varies has tests that each print one thing which a test can observe.
package varies

import (
	"bytes"
	crypto "crypto/rand"
	"fmt"
	"hash/maphash"
	"math/rand/v2"
	"net"
	"os"
	"reflect"
	"runtime"
	"runtime/metrics"
	"runtime/pprof"
	"sync"
	"syscall"
	"testing"
	"time"
	"unsafe"
)

func show(values ...any) { fmt.Println("seen:", fmt.Sprint(values...)) }

//go:linkname now time.now
func now() (sec int64, nsec int32, mono int64)

//go:linkname nanotime runtime.nanotime
func nanotime() int64

//go:linkname cputicks runtime.cputicks
func cputicks() int64

//go:linkname fastrand runtime.fastrand
func fastrand() uint32

//go:linkname cheaprand runtime.cheaprand
func cheaprand() uint32

//go:linkname cheaprandn runtime.cheaprandn
func cheaprandn(n uint32) uint32

//go:linkname memhash runtime.memhash
func memhash(p unsafe.Pointer, seed, size uintptr) uintptr

func TestConstant(*testing.T) { show(os.Getenv("HOME")) }

func TestNow(*testing.T)      { show(time.Now()) }
func TestCPUTicks(*testing.T) { show(cputicks()) }

func TestDeadline(t *testing.T) { show(t.Deadline()) }

func TestLinkedNow(t *testing.T) {
	before := time.Now().Round(0)
	sec, nsec, _ := now()
	if linked := time.Unix(sec, int64(nsec)); linked.Before(before) || linked.After(time.Now()) {
		t.Errorf("the linked clock says %v at %v", linked, before)
	}
	show(sec, nsec)
}

func TestLinkedNanotime(*testing.T) {
	start := nanotime()
	for nanotime() < start+int64(time.Millisecond) {
	}
	show(nanotime() - start)
}

func TestGettimeofday(*testing.T) {
	var tv syscall.Timeval
	show(syscall.Gettimeofday(&tv), tv)
}

func TestRandom(*testing.T)     { show(rand.Int()) }
func TestCrypto(*testing.T)     { show(crypto.Text()) }
func TestMaphash(*testing.T)    { show(maphash.String(maphash.MakeSeed(), "a")) }
func TestFastrand(*testing.T)   { show(fastrand()) }
func TestCheaprand(*testing.T)  { show(cheaprand()) }
func TestCheaprandn(*testing.T) { show(cheaprandn(1000)) }

func TestURandom(*testing.T) {
	f, _ := os.Open("/dev/urandom")
	defer f.Close()
	b := make([]byte, 8)
	f.Read(b)
	show(b)
}

func TestMapKeys(*testing.T) {
	show(reflect.ValueOf(map[int]int{1: 1, 2: 2, 3: 3, 4: 4, 5: 5, 6: 6, 7: 7}).MapKeys()[0].Int())
}

func TestSyncMap(*testing.T) {
	var m sync.Map
	for i := range 9 {
		m.Store(i, i)
	}
	for key := range m.Range {
		show(key)
	}
}

func TestSelect(*testing.T) {
	c := make(chan int)
	close(c)
	for range 9 {
		select {
		case <-c:
			show(1)
		case <-c:
			show(2)
		}
	}
}

func TestTempDir(t *testing.T) { show(t.TempDir()) }

func TestPort(*testing.T) {
	l, _ := net.Listen("tcp", "127.0.0.1:0")
	defer l.Close()
	show(l.Addr())
}

// afterSubtests shows a count after each of some subtests, whose goroutines may not have ended yet.
func afterSubtests(t *testing.T, count func() any) {
	for range 5 {
		t.Run("", func(*testing.T) {})
		show(count())
	}
}

func TestGoroutinesCounted(t *testing.T) {
	afterSubtests(t, func() any { return runtime.NumGoroutine() })
}

func TestGoroutinesInStack(t *testing.T) {
	buf := make([]byte, 1<<16)
	afterSubtests(t, func() any { return bytes.Count(buf[:runtime.Stack(buf, true)], []byte("\n\n")) })
}

func TestGoroutinesInProfile(t *testing.T) {
	afterSubtests(t, func() any { return pprof.Lookup("goroutine").Count() })
}

func TestGoroutinesInMetrics(t *testing.T) {
	sample := []metrics.Sample{{Name: "/sched/goroutines:goroutines"}}
	afterSubtests(t, func() any {
		metrics.Read(sample)
		return sample[0].Value.Uint64()
	})
}

var kept *int

func TestAddress(*testing.T) {
	kept = new(int)
	show(kept)
}

func TestProcessID(*testing.T) { show(os.Getpid()) }

func TestMemhash(*testing.T) { show(memhash(unsafe.Pointer(new(int64)), 0, 8)) }

func TestMemoryInUse(*testing.T) {
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	show(stats.HeapAlloc, stats.Mallocs, stats.Sys)
}

func TestCPUTime(*testing.T) {
	var usage syscall.Rusage
	show(syscall.Getrusage(syscall.RUSAGE_SELF, &usage), usage.Utime, usage.Stime)
}
