package overlay

import (
	"errors"
	"io/fs"
	"os"
	"runtime"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
)

// Stacks is the signal at which a played program prints the stacks of its goroutines.
const Stacks = syscall.SIGSYS

// mapShared maps a file into memory.
func mapShared(f *os.File, size int) ([]byte, error) {
	return syscall.Mmap(int(f.Fd()), 0, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
}

func unmap(mem []byte) { _ = syscall.Munmap(mem) }

// mortal lets a process end with the thread that starts it.
func mortal() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }

// A gate is one end of a socket over which two processes take turns. The other end is a file for the other process.
type gate int

func newGate() (gate, *os.File, error) {
	// Packets take a quarter less time than a stream.
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_SEQPACKET|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return 0, nil, os.NewSyscallError("socketpair", err)
	}
	return gate(ends[0]), os.NewFile(uintptr(ends[1]), "turns"), nil
}

// listen makes a socket to which other processes connect, which are then at the other end of a gate.
func listen(path string) (gate, error) {
	s, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_SEQPACKET|syscall.SOCK_CLOEXEC|syscall.SOCK_NONBLOCK, 0)
	if err != nil {
		return 0, os.NewSyscallError("socket", err)
	}
	if err = syscall.Bind(s, &syscall.SockaddrUnix{Name: path}); err == nil {
		err = syscall.Listen(s, syscall.SOMAXCONN)
	}
	return gate(s), os.NewSyscallError("bind", err)
}

// accept returns the next process that has connected, and its number. It does not wait.
func (g gate) accept() (gate, int, error) {
	s, _, err := syscall.Accept4(int(g), syscall.SOCK_CLOEXEC)
	if err != nil {
		return 0, 0, err
	}
	who, err := syscall.GetsockoptUcred(s, syscall.SOL_SOCKET, syscall.SO_PEERCRED)
	if err != nil {
		return 0, 0, errors.Join(err, syscall.Close(s))
	}
	return gate(s), int(who.Pid), nil
}

// send sends more than a turn.
func (g gate) send(b []byte) bool {
	_, err := syscall.Write(int(g), b)
	return err == nil
}

// AwaitEnd waits until a process has ended for those who wait for it. Its state says so a little earlier.
func AwaitEnd(pid int, most time.Duration) {
	const open, readable = 434, 1 // pidfd_open(2) is not in package syscall
	fd, _, err := syscall.Syscall(open, uintptr(pid), 0, 0)
	if err != 0 {
		return // somebody has waited for it already
	}
	defer func() { _ = syscall.Close(int(fd)) }()
	question := struct {
		fd            int32
		events, found int16
	}{int32(fd), readable, 0}
	for limit := syscall.NsecToTimespec(int64(most)); err == 0 || err == syscall.EINTR; {
		var n uintptr
		n, _, err = syscall.Syscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&question)), 1,
			uintptr(unsafe.Pointer(&limit)), 0, 0, 0)
		if err == 0 && n <= 1 {
			return
		}
	}
}

// ProcessorTime returns how long the threads of a process have run.
func ProcessorTime(pid int) time.Duration {
	const scheduled = 2 // see clock_getcpuclockid(3)
	var t syscall.Timespec
	_, _, _ = syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, uintptr(^pid<<3|scheduled), uintptr(unsafe.Pointer(&t)), 0)
	return time.Duration(t.Nano())
}

// Typed returns a pipe for the standard input of a played program, which waits for it as for the network.
func Typed() (input, keyboard *os.File, err error) {
	var ends [2]int
	if err := syscall.Pipe2(ends[:], syscall.O_CLOEXEC|syscall.O_NONBLOCK); err != nil {
		return nil, nil, os.NewSyscallError("pipe", err)
	}
	return os.NewFile(uintptr(ends[0]), "input"), os.NewFile(uintptr(ends[1]), "keyboard"), nil
}

// limit makes wait return after a while.
func (g gate) limit(d time.Duration) error {
	limit := syscall.NsecToTimeval(int64(d))
	return syscall.SetsockoptTimeval(int(g), syscall.SOL_SOCKET, syscall.SO_RCVTIMEO, &limit)
}

// wait waits for our turn. It reports whether that has come, or whether to wait again; neither is true if the other
// process is gone.
func (g gate) wait() (ours, again bool) {
	n, err := g.call(syscall.SYS_READ)
	return n == 1 && err == 0, err == syscall.EINTR || err == syscall.EAGAIN
}

// pass gives the turn to the other process.
func (g gate) pass() {
	for err := syscall.EINTR; err == syscall.EINTR; {
		_, err = g.call(syscall.SYS_WRITE)
	}
}

// call reads or writes one byte. Go's scheduler does not hear of it: to look for something else to do would take longer
// than most steps of programs.
func (g gate) call(number uintptr) (uintptr, syscall.Errno) {
	var turn byte
	n, _, err := syscall.RawSyscall(number, uintptr(g), uintptr(unsafe.Pointer(&turn)), 1)
	return n, err
}

func (g gate) close() { _ = syscall.Close(int(g)) }

// Inode returns the number of a file that stays the same when it is renamed.
func Inode(info fs.FileInfo) uint64 { return info.Sys().(*syscall.Stat_t).Ino }

var pinned atomic.Uint32

// Pin keeps the caller, and the processes that it starts, on one processor, until it calls the function that it gets.
// Processes that take turns are twice as fast there. Successive callers get different processors.
func Pin() (unpin func()) {
	runtime.LockOSThread()
	var all, one [16]uint64                           // a bit for each processor
	affinity := func(call uintptr, set *[16]uint64) { // if it fails, all stays empty and nothing is pinned
		_, _, _ = syscall.RawSyscall(call, 0, unsafe.Sizeof(*set), uintptr(unsafe.Pointer(set)))
	}
	affinity(syscall.SYS_SCHED_GETAFFINITY, &all)
	var processors []int
	for i := range 64 * len(all) {
		if all[i/64]>>(i%64)&1 == 1 {
			processors = append(processors, i)
		}
	}
	if len(processors) == 0 {
		return runtime.UnlockOSThread
	}
	i := processors[int(pinned.Add(1))%len(processors)]
	one[i/64] = 1 << (i % 64)
	affinity(syscall.SYS_SCHED_SETAFFINITY, &one)
	return func() {
		affinity(syscall.SYS_SCHED_SETAFFINITY, &all)
		runtime.UnlockOSThread()
	}
}
