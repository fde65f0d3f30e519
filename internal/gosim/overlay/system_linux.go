package overlay

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"runtime"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A handoffSocket is one end of a socket on which two processes hand control back and forth, one byte at a time.
type handoffSocket int

// newHandoffPair returns this process's end of a new handoff socket, and the other end as a file for a child to
// inherit.
func newHandoffPair() (handoffSocket, *os.File, error) {
	// Packets take a quarter less time than a stream.
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_SEQPACKET|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return 0, nil, os.NewSyscallError("socketpair", err)
	}
	return handoffSocket(ends[0]), os.NewFile(uintptr(ends[1]), "turns"), nil
}

// connectRunner sets up c to inherit the other end of a new handoff socket. The caller must close childFiles once c has
// started. childFDs is the value for gyreSharedMem.driverFD.
func connectRunner(c *exec.Cmd) (handoff handoffSocket, childFDs uint64, childFiles []*os.File, err error) {
	handoff, childEnd, err := newHandoffPair()
	if err != nil {
		return 0, 0, nil, err
	}
	fd := inherit(c, childEnd)
	return handoff, packDriverFDs(fd, fd), []*os.File{childEnd}, nil
}

// listen creates a non-blocking Unix socket at path, on which other processes establish handoff sockets.
func listen(path string) (handoffSocket, error) {
	s, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_SEQPACKET|syscall.SOCK_CLOEXEC|syscall.SOCK_NONBLOCK, 0)
	if err != nil {
		return 0, os.NewSyscallError("socket", err)
	}
	if err = syscall.Bind(s, &syscall.SockaddrUnix{Name: path}); err == nil {
		err = syscall.Listen(s, syscall.SOMAXCONN)
	}
	return handoffSocket(s), os.NewSyscallError("bind", err)
}

// accept returns the next pending connection and the PID of the process that made it. It does not block.
func (g handoffSocket) accept() (handoffSocket, int, error) {
	s, _, err := syscall.Accept4(int(g), syscall.SOCK_CLOEXEC)
	if err != nil {
		return 0, 0, err
	}
	who, err := syscall.GetsockoptUcred(s, syscall.SOL_SOCKET, syscall.SO_PEERCRED)
	if err != nil {
		return 0, 0, errors.Join(err, syscall.Close(s))
	}
	return handoffSocket(s), int(who.Pid), nil
}

// send writes a message and reports whether that succeeded.
func (g handoffSocket) send(b []byte) bool {
	_, err := syscall.Write(int(g), b)
	return err == nil
}

// AwaitExit blocks until a process can be reaped or the timeout has passed. It polls a pidfd, because the state in
// /proc shows the exit slightly before wait4 does.
func AwaitExit(pid int, timeout time.Duration) {
	fd, err := unix.PidfdOpen(pid, 0)
	if err != nil {
		return // somebody has waited for it already
	}
	defer func() { _ = syscall.Close(fd) }()
	// Poll again after an interruption. The system call updates limit to the time that is left.
	limit := unix.NsecToTimespec(int64(timeout))
	for err = unix.EINTR; errors.Is(err, unix.EINTR); {
		_, err = unix.Ppoll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, &limit, nil)
	}
}

// CPUTime returns the CPU time that all threads of a process have used, or 0 if that is unknown.
func CPUTime(pid int) time.Duration {
	const scheduled = 2 // see clock_getcpuclockid(3)
	var t unix.Timespec
	_ = unix.ClockGettime(int32(^pid<<3|scheduled), &t)
	return time.Duration(t.Nano())
}

// StdinPipe returns a pipe for the standard input of a simulated program. It is non-blocking, so a read parks only
// one goroutine.
func StdinPipe() (input, keyboard *os.File, err error) {
	var ends [2]int
	if err := syscall.Pipe2(ends[:], syscall.O_CLOEXEC|syscall.O_NONBLOCK); err != nil {
		return nil, nil, os.NewSyscallError("pipe", err)
	}
	return os.NewFile(uintptr(ends[0]), "input"), os.NewFile(uintptr(ends[1]), "keyboard"), nil
}

// setTimeout makes wait return after d at the latest.
func (g handoffSocket) setTimeout(d time.Duration) error {
	limit := syscall.NsecToTimeval(int64(d))
	return syscall.SetsockoptTimeval(int(g), syscall.SOL_SOCKET, syscall.SO_RCVTIMEO, &limit)
}

// wait blocks until the other process hands over control, and then returns true for ours. again is true after a
// timeout or an interruption. If both are false, the other process is gone.
func (g handoffSocket) wait() (ours, again bool) {
	n, err := g.transferByte(syscall.SYS_READ)
	return n == 1 && err == 0, err == syscall.EINTR || err == syscall.EAGAIN
}

// handOff hands control to the other process.
func (g handoffSocket) handOff() {
	for err := syscall.EINTR; err == syscall.EINTR; {
		_, err = g.transferByte(syscall.SYS_WRITE)
	}
}

// transferByte reads or writes one byte with a raw system call. It bypasses Go's scheduler, for which finding
// other work would take longer than most steps of a simulated program.
func (g handoffSocket) transferByte(number uintptr) (uintptr, syscall.Errno) {
	var turn byte
	n, _, err := syscall.RawSyscall(number, uintptr(g), uintptr(unsafe.Pointer(&turn)), 1)
	return n, err
}

func (g handoffSocket) close() { _ = syscall.Close(int(g)) }

// Inode returns the number of a file that stays the same when it is renamed.
func Inode(info fs.FileInfo) uint64 { return info.Sys().(*syscall.Stat_t).Ino }

var pinned atomic.Uint32

// Pin binds the calling goroutine's thread, and the processes that it starts, to one CPU until unpin is called.
// Processes that run in lockstep are twice as fast on one CPU. Successive callers get different CPUs.
func Pin() (unpin func()) {
	const callingThread = 0
	runtime.LockOSThread()
	var allowed, chosen unix.CPUSet
	if unix.SchedGetaffinity(callingThread, &allowed) != nil {
		return runtime.UnlockOSThread
	}
	var cpus []int
	for cpu := 0; len(cpus) < allowed.Count(); cpu++ {
		if allowed.IsSet(cpu) {
			cpus = append(cpus, cpu)
		}
	}
	chosen.Set(cpus[int(pinned.Add(1))%len(cpus)])
	_ = unix.SchedSetaffinity(callingThread, &chosen) // An error only costs time.
	return func() {
		_ = unix.SchedSetaffinity(callingThread, &allowed)
		runtime.UnlockOSThread()
	}
}
