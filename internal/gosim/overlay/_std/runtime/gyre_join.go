package runtime

import (
	"internal/goarch"
	"internal/runtime/syscall/linux"
	"unsafe"
)

// A simulated program may start others. Each child joins the simulation by connecting to the socket that GYRE_JOIN
// names and receives its own gyreSharedMem and gyreWire. The connection then serves as its handoff socket.

// gyreEnv holds what the environment says about the connection to the simulator.
var gyreEnv struct {
	wire, handoff int32  // the descriptors of the gyreWire and of the handoff socket, or -1
	join          string // the path of the socket at which child processes join
	joined        bool   // this process was started by another simulated program
}

const (
	gyreCallFcntl   = 72*goarch.IsAmd64 + 25*goarch.IsArm64
	gyreCallSocket  = 41*goarch.IsAmd64 + 198*goarch.IsArm64
	gyreCallConnect = 42*goarch.IsAmd64 + 203*goarch.IsArm64
	gyreCallOpenat  = 257*goarch.IsAmd64 + 56*goarch.IsArm64

	gyreGetStatus, gyreSetStatus, gyreSetFlags = 3, 4, 2
	gyreCloseOnExec                            = 1
	gyreNonblock                               = 0x800
)

// gyreTakeEnv removes a variable from the environment, and returns its value.
func gyreTakeEnv(name string) string {
	for i, e := range envs {
		if n := len(name); len(e) > n && e[:n] == name && e[n] == '=' {
			envs = append(envs[:i:i], envs[i+1:]...)
			return e[n+1:]
		}
	}
	return ""
}

// gyreJoin connects a child process to the simulator, waits to be admitted, and opens the two shared memory files
// whose paths it receives. It returns the descriptor of the gyreSharedMem. If the simulator is gone it exits, because
// the program must not run unsimulated.
func gyreJoin() int32 {
	const unix, packets, fdcwd, readWrite = 1, 5, -100, 2
	for fd := range uintptr(3) { // inherited pipes must block only a goroutine, not the process
		flags, _, err := linux.Syscall6(gyreCallFcntl, fd, gyreGetStatus, 0, 0, 0, 0)
		if err == 0 && !gyreIsSeekable(int32(fd)) {
			linux.Syscall6(gyreCallFcntl, fd, gyreSetStatus, flags|gyreNonblock, 0, 0, 0)
		}
	}
	var address struct {
		family uint16
		path   [108]byte
	}
	address.family = unix
	copy(address.path[:len(address.path)-1], gyreEnv.join)
	s, _, err := linux.Syscall6(gyreCallSocket, unix, packets, 0, 0, 0, 0)
	if err == 0 {
		_, _, err = linux.Syscall6(gyreCallConnect, s, uintptr(unsafe.Pointer(&address)), unsafe.Sizeof(address), 0, 0, 0)
	}
	var paths [2][64]byte // of the gyreSharedMem and the gyreWire
	const size = int32(unsafe.Sizeof(paths))
	if err != 0 || read(int32(s), noescape(unsafe.Pointer(&paths)), size) != size {
		exit(3) // the simulator is gone
	}
	var fds [2]uintptr
	for i := range paths {
		at := fdcwd
		fds[i], _, err = linux.Syscall6(gyreCallOpenat, uintptr(at), uintptr(unsafe.Pointer(&paths[i])), readWrite, 0, 0, 0)
		if err != 0 {
			exit(3)
		}
	}
	gyreEnv.handoff, gyreEnv.wire, gyreEnv.joined = int32(s), int32(fds[1]), true
	return int32(fds[0])
}

// gyreIsSeekable reports whether fd can seek, as a regular file can. Such a descriptor is always ready.
func gyreIsSeekable(fd int32) bool {
	const seek, current = 8*goarch.IsAmd64 + 62*goarch.IsArm64, 1
	_, _, err := linux.Syscall6(seek, uintptr(fd), 0, current, 0, 0, 0)
	return err == 0
}

// gyreQuery sends a message to the simulator and waits for its reply.
//
//go:linkname gyreQuery
func gyreQuery(kind uint32, conn uint64, body []byte) uint64 {
	gyreHost.wire.reply = 0
	gyreSend(kind, conn, body)
	gyreFlush()
	return gyreHost.wire.reply
}

// gyreJoinPath returns the path of the socket at which child processes join the simulation.
//
//go:linkname gyreJoinPath
func gyreJoinPath() string { return gyreEnv.join }

// gyreProcIndex returns the index of this process among those of its simulated host.
//
//go:linkname gyreProcIndex
func gyreProcIndex() uint64 {
	if gyreHost.wire == nil {
		return 0
	}
	return gyreHost.wire.index
}

// gyreParentIndex returns the index of the process that started this one, or -1.
//
//go:linkname gyreParentIndex
func gyreParentIndex() int {
	return int(gyreHost.wire.parent) - 1
}

// gyreHasSiblings reports whether other simulated processes run on the same host.
//
//go:linkname gyreHasSiblings
func gyreHasSiblings() bool { return gyreHost.wire != nil && gyreHost.wire.hasSiblings != 0 }

// gyreNotePipeIO notes I/O that may unblock another process of the same host, which the simulator then has to
// wake.
//
//go:linkname gyreNotePipeIO
func gyreNotePipeIO() {
	if gyreHost.wire.hasSiblings != 0 {
		gyreHost.wire.piped = 1
	}
}

// gyreHasNativeChildren reports whether the host has processes that are not simulated.
//
//go:linkname gyreHasNativeChildren
func gyreHasNativeChildren() bool { return gyreHost.wire != nil && gyreHost.wire.hasNative != 0 }

// gyreAwaitNativeChildren waits until all processes of the host that are not simulated are blocked. They may unblock
// simulated ones meanwhile, which the simulator then has to wake.
//
//go:linkname gyreAwaitNativeChildren
func gyreAwaitNativeChildren() {
	if gyreHasNativeChildren() {
		gyreNotePipeIO()
		gyreFlush()
	}
}

// gyreSortReady orders goroutines whose I/O is ready, youngest first. The kernel's order is not deterministic if a
// process of several threads has exited: whether its pidfd or its pipes are ready first depends on which thread ends
// last.
func gyreSortReady(list gList) (sorted gList) {
	for !list.empty() {
		oldest, rest := list.pop(), gList{}
		for !list.empty() {
			gp := list.pop()
			if gp.goid < oldest.goid {
				gp, oldest = oldest, gp
			}
			rest.push(gp)
		}
		sorted.push(oldest)
		list = rest
	}
	return sorted
}

// gyreSleep is time.Sleep for packages that cannot import time.
//
//go:linkname gyreSleep
func gyreSleep(ns int64) { timeSleep(ns) }

// gyreMaybeActAsSleep turns a child process that was started under the name "sleep" into sleep(1) on virtual time,
// and then exits. Shell scripts find such a link first in their PATH; the real command would sleep in real time.
// In any other process it does nothing.
func gyreMaybeActAsSleep() {
	if !gyreEnv.joined || len(argslice) < 2 {
		return
	}
	if name := argslice[0]; name != "sleep" && name != "/bin/sleep" && name != "/usr/bin/sleep" {
		return
	}
	seconds, nanos, scale, dot := int64(0), int64(0), int64(1_000_000_000), false
	for _, c := range []byte(argslice[1]) {
		switch {
		case c == '.':
			dot = true
		case c >= '0' && c <= '9' && dot:
			scale /= 10
			nanos += int64(c-'0') * scale
		case c >= '0' && c <= '9':
			seconds = 10*seconds + int64(c-'0')
		case c == 'm':
			seconds, nanos = 60*seconds, 60*nanos
		case c == 'h':
			seconds, nanos = 3600*seconds, 3600*nanos
		case c == 'd':
			seconds, nanos = 86400*seconds, 86400*nanos
		case c == 'i': // infinity
			seconds = 100 * 365 * 86400
		}
	}
	timeSleep(seconds*1_000_000_000 + nanos)
	exit(0)
}
