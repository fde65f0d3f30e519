package main

import (
	"crypto/rand"
	"fmt"
	"hash/fnv"
	"iter"
	weak "math/rand"
	"os"
	"runtime"
	"runtime/pprof"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// stress uses everything that could differ between two runs, and prints a hash of what it saw.
func stress([]string) {
	const workers = 1000
	runtime.GOMAXPROCS(4) // does nothing
	sum := fnv.New64a()
	var mu sync.Mutex
	note := func(v ...any) {
		mu.Lock()
		defer mu.Unlock()
		fmt.Fprintln(sum, v...)
	}
	var all sync.WaitGroup
	var turns atomic.Int64
	queue, quit := make(chan int, 10), make(chan bool)
	condition := sync.NewCond(&mu)
	byAddress := map[*[10]int]int{}
	var seen sync.Map
	var gate sync.RWMutex
	pool := sync.Pool{New: func() any { return new([10]int) }}
	for worker := range workers {
		all.Go(func() {
			if worker%100 == 0 {
				runtime.LockOSThread()
			}
			for range 20 {
				exchange(queue, worker, note)
				key := pool.Get().(*[10]int)
				waste(worker, note)
				gate.RLock()
				seen.Store(weak.Intn(100), worker)
				gate.RUnlock()
				mu.Lock()
				byAddress[key] = worker
				condition.Signal()
				mu.Unlock()
				pool.Put(key)
				if turns.Add(1)%97 == 0 {
					runtime.Gosched()
				}
			}
		})
	}
	starve(&mu, note)
	over := false
	go func() {
		mu.Lock()
		for !over {
			condition.Wait()
			fmt.Fprintln(sum, "woken", turns.Load())
		}
		mu.Unlock()
		close(quit)
	}()
	all.Wait()
	mu.Lock()
	over = true
	condition.Signal()
	mu.Unlock()
	<-quit
	gate.Lock()
	seen.Range(func(key, worker any) bool { note(key, worker); return true })
	gate.Unlock()
	name := leave(chance())
	for key, worker := range byAddress {
		note(fmt.Sprintf("%p", key), worker)
	}
	note(name, string(try(os.ReadFile(name))), runtime.NumGoroutine())
	fmt.Printf("saw %x in process %d\n", sum.Sum64(), os.Getpid())
}

// starve keeps a mutex for so long that it is handed over in order from then on. It does so between two values of an
// iterator that is a coroutine.
func starve(mu *sync.Mutex, note func(...any)) {
	next, stop := iter.Pull(func(yield func(int) bool) {
		for i := 0; yield(i); i++ {
			mu.Lock()
			time.Sleep(10 * time.Millisecond)
			mu.Unlock()
		}
	})
	values := make(chan int)
	go func() {
		for range 5 {
			value, _ := next()
			values <- value
		}
		stop()
		close(values)
	}()
	for value := range values {
		note(value)
	}
}

// chance returns random numbers from each source.
func chance() string {
	b := make([]byte, 24)
	try(try(os.Open("/dev/random")).Read(b[:8]))
	try(try(os.Open("/dev/urandom")).Read(b[8:16]))
	try(unix.Getrandom(b[16:], 0))
	return fmt.Sprintf("%s%x", rand.Text(), b)
}

// leave puts a text into a new file.
func leave(text string) (name string) {
	file := try(os.CreateTemp(".", "x"))
	fmt.Fprintln(file, text)
	return file.Name()
}

// exchange waits for a partner, but not for long.
func exchange(queue chan int, worker int, note func(...any)) {
	select {
	case queue <- worker:
	case got := <-queue:
		note("got", worker, got)
	case <-time.After(time.Duration(weak.Intn(1000)) * time.Microsecond):
		note("late", worker, time.Now().UnixNano())
	}
}

// waste makes work for the collector, and wants to hear of it.
func waste(worker int, note func(...any)) {
	bytes := make([]byte, 1+weak.Intn(50_000))
	runtime.SetFinalizer(&bytes[0], func(*byte) { note("finalized", worker) })
	runtime.AddCleanup(&bytes, func(worker int) { note("cleaned up", worker) }, worker)
}

// threads lets threads begin, end and wait, and prints how many there were and where memory is afterwards.
func threads([]string) {
	for i := range 1000 {
		ended := make(chan bool)
		go func() {
			runtime.LockOSThread() // so its thread ends with it
			close(ended)
		}()
		<-ended
		if i%100 == 0 {
			try(0, syscall.Nanosleep(&syscall.Timespec{Nsec: 20e6}, nil))
		}
	}
	fmt.Printf("%d, %p\n", pprof.Lookup("threadcreate").Count(), new([1 << 16]byte))
}
