package runtime

import (
	"internal/goarch"
	"internal/runtime/syscall/linux"
	"unsafe"
)

// This file has the system calls by which the program of a simulated host reaches its simulator.

const (
	gyreCallFcntl   = 72*goarch.IsAmd64 + 25*goarch.IsArm64
	gyreCallSocket  = 41*goarch.IsAmd64 + 198*goarch.IsArm64
	gyreCallConnect = 42*goarch.IsAmd64 + 203*goarch.IsArm64
	gyreCallOpenat  = 257*goarch.IsAmd64 + 56*goarch.IsArm64

	gyreGetStatus, gyreSetStatus, gyreSetFlags = 3, 4, 2
	gyreCloseOnExec                            = 1
	gyreNonblock                               = 0x800
)

// gyreJoin connects a child process to the simulator, waits to be admitted, and opens the two shared memory files
// whose paths it receives. It returns the descriptor of the gyreSharedMem. If the simulator is gone it exits, because
// the program must not run unsimulated.
func gyreJoin() int32 {
	const afUnix, sockSeqpacket, atFDCWD, readWrite = 1, 5, -100, 2 // Linux's constants; the last is O_RDWR

	for fd := range uintptr(3) { // inherited pipes must block only a goroutine, not the process
		flags, _, err := linux.Syscall6(gyreCallFcntl, fd, gyreGetStatus, 0, 0, 0, 0)
		if err == 0 && !gyreIsSeekable(int32(fd)) {
			linux.Syscall6(gyreCallFcntl, fd, gyreSetStatus, flags|gyreNonblock, 0, 0, 0)
		}
	}

	// Connect to the simulator's socket. The address is a struct sockaddr_un.
	var address struct {
		family uint16
		path   [108]byte
	}
	address.family = afUnix
	copy(address.path[:len(address.path)-1], gyreEnv.join)
	conn, _, err := linux.Syscall6(gyreCallSocket, afUnix, sockSeqpacket, 0, 0, 0, 0)
	if err == 0 {
		_, _, err = linux.Syscall6(gyreCallConnect, conn, uintptr(unsafe.Pointer(&address)), unsafe.Sizeof(address),
			0, 0, 0)
	}

	// Receive the two paths and open them.
	var paths [2][64]byte // of the gyreSharedMem and the gyreWire
	const size = int32(unsafe.Sizeof(paths))
	if err != 0 || read(int32(conn), noescape(unsafe.Pointer(&paths)), size) != size {
		exit(3) // the simulator is gone
	}
	var fds [2]uintptr
	for i := range paths {
		cwd := atFDCWD // a negative constant cannot be converted to uintptr
		fds[i], _, err = linux.Syscall6(gyreCallOpenat, uintptr(cwd), uintptr(unsafe.Pointer(&paths[i])), readWrite, 0, 0, 0)
		if err != 0 {
			exit(3)
		}
	}
	gyreEnv.handoff, gyreEnv.wire, gyreEnv.joined = int32(conn), int32(fds[1]), true
	return int32(fds[0])
}

// gyreIsSeekable reports whether fd can seek, as a regular file can. Such a descriptor is always ready.
func gyreIsSeekable(fd int32) bool {
	const seek, current = 8*goarch.IsAmd64 + 62*goarch.IsArm64, 1
	_, _, err := linux.Syscall6(seek, uintptr(fd), 0, current, 0, 0, 0)
	return err == 0
}

// gyreMapWire maps the memory shared with the simulator and keeps child processes from inheriting the handoff
// socket. overlay.CheckBinary searches binaries for the error message here, so that text must stay.
func gyreMapWire(fd int32) *gyreWire {
	p := gyreMapShared(fd, unsafe.Sizeof(gyreWire{}))
	if p == nil {
		throw("gyre: cannot map the wire of version GYRE-VERSION") // package overlay substitutes the version
	}
	gyreHost.handoff = gyreEnv.handoff
	linux.Syscall6(gyreCallFcntl, uintptr(gyreHost.handoff), gyreSetFlags, gyreCloseOnExec, 0, 0, 0)
	return (*gyreWire)(p)
}

// gyreHandOff lets the simulator run and blocks until it resumes this process. It uses raw system calls that Go's
// scheduler does not see, because no other goroutine may run meanwhile. It exits if the simulator is gone.
func gyreHandOff() {
	var signal byte
	p := noescape(unsafe.Pointer(&signal))
	write1(uintptr(gyreHost.handoff), p, 1)
	n := read(gyreHost.handoff, p, 1)
	for n == -_EINTR {
		n = read(gyreHost.handoff, p, 1)
	}
	if n != 1 {
		exit(3) // the simulator is gone
	}
}
