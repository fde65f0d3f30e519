package toy

import (
	crand "crypto/rand"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"
)

func TestOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Cache
		var wg sync.WaitGroup
		loads := 0
		for range 3 {
			wg.Go(func() { c.Get("a", func() int { loads++; return loads }) })
		}
		wg.Wait()
		if loads != 1 {
			t.Fatalf("loaded %d times", loads)
		}
	})
}

// TestWork does the same thing a million times, for BenchmarkOverhead.
func TestWork(t *testing.T) {
	const times = 1_000_000
	synctest.Test(t, func(t *testing.T) {
		switch os.Getenv("WORK") {
		case "channels":
			there, back := make(chan int), make(chan int)
			go func() {
				for i := range there {
					back <- i
				}
			}()
			for i := range times {
				there <- i
				<-back
			}
			close(there)
		case "sleeps":
			for range times {
				time.Sleep(time.Millisecond)
			}
		case "locks":
			var mu sync.Mutex
			for range 100 * times {
				mu.Lock()
				mu.Unlock()
			}
		}
	})
}

// TestPipe waits for a pipe into which another goroutine writes, in a bubble and after it.
func TestPipe(t *testing.T) {
	synctest.Test(t, pipe)
	pipe(t)
}

func pipe(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	go func() {
		fmt.Fprint(w, "hello")
		w.Close()
	}()
	if b, err := io.ReadAll(r); string(b) != "hello" || err != nil {
		t.Errorf("read %q, %v", b, err)
	}
}

// TestChild waits for a process that ends only if another goroutine reads what it writes. The process begins to write
// when all goroutines are blocked. Otherwise the kernel would decide whether the reader ever waits, and thereby whether
// other goroutines are runnable while it reads.
func TestChild(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = 1 << 20
		child := exec.Command("sh", "-c", fmt.Sprintf("read line; exec head -c %d /dev/zero", size))
		input, err := child.StdinPipe()
		if err != nil {
			t.Fatal(err)
		}
		go func() {
			synctest.Wait()
			input.Close()
		}()
		out, err := child.Output()
		if len(out) != size || err != nil {
			t.Errorf("read %d bytes, %v", len(out), err)
		}
	})
}

// TestPoll asks for something without blocking.
func TestPoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		over := make(chan bool)
		go close(over)
		for {
			select {
			case <-over:
				return
			default:
			}
		}
	})
}

var outside sync.Mutex

// TestLock waits for a goroutine that is outside the bubble, and in system calls.
func TestLock(t *testing.T) {
	locked := make(chan bool)
	var wanted atomic.Bool
	go func() {
		outside.Lock()
		close(locked)
		for !wanted.Load() {
			syscall.Nanosleep(&syscall.Timespec{Nsec: 5e6}, nil)
		}
		outside.Unlock()
	}()
	<-locked
	synctest.Test(t, func(t *testing.T) {
		wanted.Store(true)
		outside.Lock()
	})
}

// TestContendedMutex lets goroutines wait so long for a mutex that Unlock hands it over and yields.
func TestContendedMutex(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		var all sync.WaitGroup
		for id := range 3 {
			all.Go(func() {
				for range 10 {
					mu.Lock()
					fmt.Println(id, "locks")
					time.Sleep(2 * time.Millisecond)
					mu.Unlock()
					fmt.Println(id, "has unlocked")
				}
			})
		}
		all.Wait()
	})
}

// TestThreads lets threads begin and end, and prints where a stack of their size is each time.
func TestThreads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		places := map[uintptr]int{}
		for range 1000 {
			ended := make(chan bool)
			go func() {
				runtime.LockOSThread() // so its thread ends with it
				close(ended)
			}()
			<-ended
			place := make(chan uintptr)
			go func() { place <- stack() }()
			places[<-place]++
		}
		t.Log(places)
	})
}

func stack() uintptr {
	var frame [9000]byte
	return uintptr(unsafe.Pointer(&frame))
}

var started = time.Now() // some packages take a seed from it

// TestChance prints what each source of chance says.
func TestChance(t *testing.T) {
	t.Log(started.UnixNano(), time.Now().After(started.AddDate(20, 0, 0)))
	outside := map[int]bool{}
	for i := range 20 {
		outside[i] = true
	}
	synctest.Test(t, func(t *testing.T) {
		a, b := make(chan int, 10), make(chan int, 10)
		for _, c := range []chan int{a, b} {
			go func() {
				for i := range 10 {
					time.Sleep(time.Second)
					c <- i
				}
			}()
		}
		order, inside := "", map[int]bool{}
		for i := range 20 {
			select {
			case <-a:
				order += "a"
			case <-b:
				order += "b"
			}
			inside[i] = true
		}
		first := func(m map[int]bool) int {
			for k := range m {
				return k
			}
			return 0
		}
		var key [4]byte
		crand.Read(key[:])
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		go func() {
			if c, err := l.Accept(); err == nil {
				fmt.Fprint(c, c.RemoteAddr())
				c.Close()
			}
			l.Close()
		}()
		c, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		heard, err := io.ReadAll(c)
		if err != nil || string(heard) != c.LocalAddr().String() {
			t.Errorf("heard %q, %v", heard, err)
		}
		if _, err := net.Dial("tcp", "192.0.2.1:80"); err == nil {
			t.Error("a packet left the machine")
		}
		t.Log(order, first(outside), first(inside), rand.IntN(1000), key, time.Now(), rand.IntN(1000))
	})
}
