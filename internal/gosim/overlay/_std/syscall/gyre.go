package syscall

import (
	errorspkg "errors"
	_ "unsafe" // for go:linkname
)

//go:linkname gyreHosted runtime.gyreHosted
func gyreHosted() bool

//go:linkname gyreAlone runtime.gyreAlone
func gyreAlone() bool

//go:linkname gyreFine runtime.gyreFine
func gyreFine()

//go:linkname gyreShow runtime.gyreShow
func gyreShow()

//go:linkname gyreTook runtime.gyreTook
func gyreTook(ns int64)

//go:linkname gyreServed runtime.gyreServed
func gyreServed(ns int64)

//go:linkname gyreSend runtime.gyreSend
func gyreSend(kind uint32, conn uint64, body []byte)

//go:linkname gyreSignalled runtime.gyreSignalled
func gyreSignalled(signal uint32)

// gyreRefuse tells the program, and the simulator, that something is not simulated.
//
//go:linkname gyreRefuse
func gyreRefuse(what string) error {
	const unknown = 3 // gyreUnknown in package net
	if gyreHosted() {
		gyreSend(unknown, 0, []byte(what))
	}
	return errorspkg.New("gyre does not simulate " + what)
}

//go:linkname gyreChild
func gyreChild(name string) error { return gyreRefuse("the child process " + name) }

// gyrePid is the number of the played process. To the program, there are no others. Linux gives no number that is so
// high, so a system call with it reaches no other process.
const gyrePid = 1<<22 + 1

// gyreSelf returns the number of this process. Those of other programs of its host follow gyrePid.
func gyreSelf() int { return gyrePid + int(gyreOrdinal()) }

// gyreParentPid returns the number of the process that has started this one. The first one of a host has none.
func gyreParentPid() int {
	if elder := gyreElder(); elder >= 0 {
		return gyrePid + elder
	}
	return 0
}

// gyreKill sends a signal: to this process, to another one of its host, or to a group of them.
func gyreKill(pid int, signal Signal) error {
	if pid == gyreSelf() && signal == SIGKILL {
		real, _, _ := RawSyscall(SYS_GETPID, 0, 0, 0)
		RawSyscall(SYS_KILL, real, uintptr(signal), 0)
	}
	if self := gyreSelf(); pid == self || pid == -self || pid == 0 {
		if pid != self {
			gyreTold(-self, signal)
		}
		if signal != 0 {
			gyreSignalled(uint32(signal))
		}
		return nil
	}
	switch real := gyreReal(pid); {
	case gyreTold(pid, signal):
		return nil
	case real != pid:
		pid = real
	case !gyreAlone():
		return ESRCH
	}
	_, _, err := RawSyscall(SYS_KILL, uintptr(pid), uintptr(signal), 0)
	return gyreError(err)
}

func gyreError(err Errno) error {
	if err == 0 {
		return nil
	}
	return err
}

//go:linkname gyreMessage runtime.gyreMessage
//go:noescape
func gyreMessage(trap, p, size, name, nameSize uintptr) (result uintptr, err Errno)

// gyreNowhere is the descriptor of gyreMail in package runtime, or 0.
//
//go:linkname gyreNowhere
var gyreNowhere uintptr

//go:linkname gyreSimulated runtime.gyreSimulated
func gyreSimulated() bool

// gyreTakes returns how long a system call with a result takes.
func gyreTakes(trap, r1 uintptr) int64 {
	const call, bytes = 1000, 4 // nanoseconds, and how many are read or written in one
	if trap == SYS_WRITE || trap == SYS_READ || trap == SYS_PWRITE64 || trap == SYS_PREAD64 {
		return call + max(0, int64(r1))/bytes
	}
	return call
}

// gyreCalled follows every system call.
func gyreCalled(trap, a1, a2, a3, a4, a5, r1 uintptr, err Errno) {
	switch trap { // others may look at the same files
	case SYS_OPENAT, SYS_MKDIRAT, SYS_UNLINKAT, SYS_LINKAT, SYS_SYMLINKAT, SYS_RENAMEAT, gyreStat, SYS_FTRUNCATE:
		gyreFine()
	}
	if gyreLeft {
		gyreLeft = false
		gyreRefuse("sockets of the program's own system calls")
	}
	if !gyreHosted() {
		return
	}
	defer gyreServed(gyreTakes(trap, r1)) // others may run then
	if err != 0 && (err != EIO || trap != SYS_FSYNC && trap != SYS_FDATASYNC) {
		return
	}
	if gyreWatched() {
		if trap == SYS_MMAP {
			a1 = a5
		}
		gyreDone(trap, a1, a2, a3, a4, r1)
	}
	switch trap {
	case SYS_READ, SYS_WRITE, SYS_CLOSE, SYS_READV, SYS_WRITEV:
		gyrePiped()
	}
	switch trap {
	case SYS_MKDIRAT, SYS_RENAMEAT: // programs name files by the time, and expect that the next has another name
		if trap == SYS_RENAMEAT || gyreAlone() { // a server makes its folders before its first client arrives
			gyreTook(1_000_000)
		}
	case SYS_FSYNC, SYS_FDATASYNC:
		gyreSync(a1, err)
	case SYS_SYNC, gyreSyncfs:
		gyreSyncAll()
	case SYS_WRITE, SYS_PWRITE64, SYS_WRITEV, SYS_PWRITEV:
		if gyreSays(a1) {
			gyreShow()
			return
		}
		if flags, err := fcntl(int(a1), F_GETFL, 0); err == nil && flags&O_DSYNC != 0 {
			gyreSync(a1, 0)
		}
	case SYS_MSYNC:
		if inode := gyreMapped(uint64(a1)); inode != 0 {
			if gyreWatched() {
				gyreChanged(inode)
			}
			gyreSynced(inode)
		}
	}
}

// gyreMapped returns the inode of the file that is mapped at an address. A line for it in /proc/self/maps is:
//
//	7f0c4000-7f0c8000 rw-s 00000000 00:1b 4711 /folder/file
func gyreMapped(address uint64) uint64 {
	fd, err := gyreOpenMaps()
	if err != 0 {
		return 0
	}
	defer Close(fd)
	const from, to, inode = 0, 1, 5
	var fields [inode + 1]uint64
	field := from
	for part := make([]byte, 1<<16); ; {
		n, _ := Read(fd, part)
		if n <= 0 {
			return 0
		}
		for _, c := range part[:n] {
			base := uint64(16)
			if field == inode {
				base = 10
			}
			switch {
			case c == '\n':
				field, fields = from, [inode + 1]uint64{}
			case field > inode:
			case c == ' ' || c == '-' && field == from:
				if field == inode && fields[from] <= address && address < fields[to] {
					return fields[inode]
				}
				field++
			case '0' <= c && c <= '9':
				fields[field] = fields[field]*base + uint64(c-'0')
			case 'a' <= c && c <= 'f':
				fields[field] = fields[field]*base + uint64(c-'a') + 10
			}
		}
	}
}
