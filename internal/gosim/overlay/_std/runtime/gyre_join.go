package runtime

import (
	"internal/goarch"
	"internal/runtime/syscall/linux"
	"unsafe"
)

// A played program may start others. Each of them asks the simulator for a board and a wire of its own: it dials the
// socket that the environment names. The connection is then the socket over which they take turns.

// gyreWires has the descriptors that a played program gets, or -1, and where the programs ask that it starts.
var gyreWires struct {
	wire, turns int32
	join        string
	joined      bool // it was started by another played program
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

// gyreJoin joins the simulator, and returns the descriptor of the board. Without a simulator the program must not run.
func gyreJoin() int32 {
	const unix, packets, fdcwd, readWrite = 1, 5, -100, 2
	for fd := range uintptr(3) { // what it gets from its parent: it must wait for that as for the network
		flags, _, err := linux.Syscall6(gyreCallFcntl, fd, gyreGetStatus, 0, 0, 0, 0)
		if err == 0 && !gyreRegular(int32(fd)) {
			linux.Syscall6(gyreCallFcntl, fd, gyreSetStatus, flags|gyreNonblock, 0, 0, 0)
		}
	}
	var address struct {
		family uint16
		path   [108]byte
	}
	address.family = unix
	copy(address.path[:len(address.path)-1], gyreWires.join)
	s, _, err := linux.Syscall6(gyreCallSocket, unix, packets, 0, 0, 0, 0)
	if err == 0 {
		_, _, err = linux.Syscall6(gyreCallConnect, s, uintptr(unsafe.Pointer(&address)), unsafe.Sizeof(address), 0, 0, 0)
	}
	var paths [2][64]byte // of the board and the wire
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
	gyreWires.turns, gyreWires.wire, gyreWires.joined = int32(s), int32(fds[1]), true
	return int32(fds[0])
}

// gyreRegular reports whether a descriptor is a regular file, which is always ready.
func gyreRegular(fd int32) bool {
	const seek, current = 8*goarch.IsAmd64 + 62*goarch.IsArm64, 1
	_, _, err := linux.Syscall6(seek, uintptr(fd), 0, current, 0, 0, 0)
	return err == 0
}

// gyreAsks sends a question to the simulator, and returns the answer.
//
//go:linkname gyreAsks
func gyreAsks(kind uint32, conn uint64, body []byte) uint64 {
	gyreHost.wire.child = 0
	gyreSend(kind, conn, body)
	gyreFlush()
	return gyreHost.wire.child
}

// gyreJoinAt returns where programs join the simulator.
//
//go:linkname gyreJoinAt
func gyreJoinAt() string { return gyreWires.join }

// gyreOrdinal returns the number of the program on its host.
//
//go:linkname gyreOrdinal
func gyreOrdinal() uint64 {
	if gyreHost.wire == nil {
		return 0
	}
	return gyreHost.wire.number
}

// gyreElder returns the number of the program that has started this one, or -1.
//
//go:linkname gyreElder
func gyreElder() int {
	return int(gyreHost.wire.parent) - 1
}

// gyreFamily reports whether other programs run on the same host.
//
//go:linkname gyreFamily
func gyreFamily() bool { return gyreHost.wire != nil && gyreHost.wire.family != 0 }

// gyrePiped notes that the program did something that another one of its host may wait for.
//
//go:linkname gyrePiped
func gyrePiped() {
	if gyreHost.wire.family != 0 {
		gyreHost.wire.piped = 1
	}
}

//go:linkname gyrePause
func gyrePause(ns int64) { timeSleep(ns) }

// gyreTool is called when a program begins. Shells find it under the name sleep, which must keep the simulator's time.
func gyreTool() {
	if !gyreWires.joined || len(argslice) < 2 || argslice[0] != "sleep" {
		return
	}
	whole, part, scale, dot := int64(0), int64(0), int64(1_000_000_000), false
	for _, c := range []byte(argslice[1]) {
		switch {
		case c == '.':
			dot = true
		case c >= '0' && c <= '9' && dot:
			scale /= 10
			part += int64(c-'0') * scale
		case c >= '0' && c <= '9':
			whole = 10*whole + int64(c-'0')
		case c == 'm':
			whole, part = 60*whole, 60*part
		case c == 'h':
			whole, part = 3600*whole, 3600*part
		}
	}
	timeSleep(whole*1_000_000_000 + part)
	exit(0)
}
