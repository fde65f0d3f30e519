package main

import (
	"bytes"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"runtime/pprof"
	"strings"
	"sync"
	"syscall"
	"time"
	"unsafe"
)

// nanotime is what many libraries use for a fast clock.
//
//go:linkname nanotime runtime.nanotime
func nanotime() int64

func clockGettime(id int) int64 {
	var now syscall.Timespec
	_, _, err := syscall.Syscall(syscall.SYS_CLOCK_GETTIME, uintptr(id), uintptr(unsafe.Pointer(&now)), 0)
	if err != 0 {
		fmt.Println(err)
	}
	return now.Nano()
}

func timeOfDay() int64 {
	var now syscall.Timeval
	syscall.Gettimeofday(&now)
	return now.Nano()
}

// clocks says whether all clocks go on while the program sleeps, and agree.
func clocks([]string) {
	const realtime, monotonic, boot = 0, 1, 7
	for i, clock := range []func() int64{
		nanotime, timeOfDay, func() int64 { return clockGettime(realtime) }, func() int64 { return clockGettime(monotonic) },
		func() int64 { return clockGettime(boot) }, func() int64 { t, _ := syscall.Time(nil); return 1e9 * int64(t) },
	} {
		before, start := clock(), time.Now()
		time.Sleep(1100 * time.Millisecond)
		slept, passed := time.Duration(clock()-before), time.Since(start)
		fmt.Println("clock", i, slept >= time.Second && slept < passed+time.Second, clock() >= before)
	}
	wall := time.Duration(clockGettime(realtime) - time.Now().UnixNano()).Abs()
	fmt.Println("wall", wall < time.Second, time.Duration(timeOfDay()-time.Now().UnixNano()).Abs() < time.Second)
}

// machine says what a program can learn of its machine and itself.
func machine([]string) {
	pid := os.Getpid()
	fmt.Println("own number", strings.HasPrefix(text(fmt.Sprintf("/proc/%d/stat", pid)), fmt.Sprint(pid, " (toy) ")))
	_, err := os.Stat(fmt.Sprintf("/proc/%d", pid))
	exe, wrong := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid))
	fmt.Println("own folder", err, exe == try(os.Readlink("/proc/self/exe")), wrong)
	name := try(os.Hostname())
	fmt.Println("name", text("/proc/sys/kernel/hostname") == name+"\n")
	var rusage syscall.Rusage
	var info syscall.Sysinfo_t
	var disk syscall.Statfs_t
	fmt.Println(syscall.Getrusage(0, &rusage), rusage.Maxrss > 0, syscall.Sysinfo(&info), info.Uptime > 0,
		info.Totalram > info.Freeram, syscall.Statfs(".", &disk), disk.Blocks > disk.Bavail)
	for _, file := range []string{
		"loadavg", "uptime", "stat", "meminfo", "vmstat", "self/stat", "self/statm", "self/status", "self/io", "self/maps",
		"sys/kernel/random/uuid", "sys/kernel/random/boot_id",
	} {
		fmt.Println(file, len(text("/proc/"+file)) > 5)
	}
}

// blockInEachWay gives the block profile an entry for each kind of wait. Some waits are so short that the profile
// takes only a sample of them.
func blockInEachWay() {
	c, never := make(chan int), make(chan int)
	var mu sync.Mutex
	changed := sync.NewCond(&mu)
	soon := func(f func()) { time.AfterFunc(time.Millisecond, f) }
	soon(func() { <-c })
	c <- 1
	soon(func() { c <- 1 })
	<-c
	soon(func() { close(c) })
	select {
	case <-c:
	case <-never:
	}
	mu.Lock()
	soon(changed.Signal)
	changed.Wait()

	runtime.SetBlockProfileRate(int(2 * time.Millisecond))
	for range 100 {
		<-time.After(time.Millisecond)
	}
}

// figures prints what differs from run to run in real time: figures of the machine and the runtime, and profiles.
func figures([]string) {
	runtime.SetMutexProfileFraction(2)
	runtime.SetBlockProfileRate(100)
	var mu sync.Mutex
	var all sync.WaitGroup
	for range 50 {
		all.Go(func() {
			for range 20 {
				mu.Lock()
				time.Sleep(time.Microsecond)
				mu.Unlock()
			}
		})
	}
	all.Wait()
	blockInEachWay()
	runtime.GC()
	var heap strings.Builder
	pprof.Lookup("heap").WriteTo(&heap, 1)
	fmt.Println("the heap profile has the resident size:", strings.Contains(heap.String(), "MaxRSS"))
	for _, name := range []string{"block", "mutex", "goroutine"} {
		var b bytes.Buffer
		pprof.Lookup(name).WriteTo(&b, 1)
		fmt.Println(name, b.String())
	}
	for _, file := range []string{
		"loadavg", "uptime", "stat", "meminfo", "vmstat", "self/stat", "self/status", "self/maps",
	} {
		fmt.Println(text("/proc/" + file))
	}
	for _, file := range []string{"/proc/interrupts", "/proc/self/sched", "/proc/net/unix", "/sys/fs/cgroup/cpu.stat"} {
		counters, err := os.ReadFile(file)
		fmt.Println(string(counters), err)
	}
	var rusage syscall.Rusage
	var info syscall.Sysinfo_t
	var disk syscall.Statfs_t
	var memory runtime.MemStats
	var collector debug.GCStats
	syscall.Getrusage(0, &rusage)
	syscall.Sysinfo(&info)
	syscall.Statfs(".", &disk)
	runtime.ReadMemStats(&memory)
	debug.ReadGCStats(&collector)
	fmt.Println(rusage, info, disk.Bavail, memory.PauseTotalNs, memory.LastGC, collector)
	for _, m := range metrics.All() {
		s := []metrics.Sample{{Name: m.Name}}
		switch metrics.Read(s); {
		case strings.HasPrefix(m.Name, "/gc/heap/"): // a few objects are those of threads
		case s[0].Value.Kind() == metrics.KindFloat64Histogram:
			fmt.Println(m.Name, s[0].Value.Float64Histogram().Counts)
		case strings.HasPrefix(m.Name, "/cpu/"):
			fmt.Println(m.Name, s[0].Value.Float64())
		}
	}
}
