//go:build linux

package syscall

import "unsafe"

// This file gives modified files virtual timestamps, and makes waits for file locks pass in virtual time.

//go:linkname gyreClockNow runtime.gyreClockNow
func gyreClockNow() int64

//go:linkname gyreIdleHook runtime.gyreIdleHook
var gyreIdleHook func()

//go:linkname gyreVirtualMtimes runtime.gyreVirtualMtimes
func gyreVirtualMtimes() bool

func init() {
	if gyreVirtualMtimes() {
		gyreIdleHook = gyreStampFiles
	}
}

// gyreUnstamped has the descriptors of the files that were modified at the current virtual time and still need
// their timestamps.
var gyreUnstamped struct {
	n     int
	fds   [16]uintptr
	wrote [16]bool // the file was written, not only created
}

// gyreMarkModified notes that fd's file needs a virtual timestamp, because it was written (wrote is true) or only
// created or truncated when it was opened. To save system calls, gyreStampFiles sets the timestamps later, unless
// inotify(7) or another process could observe a written file before then.
//
//go:nosplit
//go:norace
func gyreMarkModified(fd uintptr, wrote bool) {
	pending := &gyreUnstamped
	if gyreIsOutput(fd) || !gyreVirtualMtimes() {
		return
	}
	// Find fd in the table of files that await a timestamp, or add it. gyreStampFiles empties the table.
	slot := 0
	for slot < pending.n && pending.fds[slot] != fd {
		slot++
	}
	if slot == len(pending.fds) { // fd is not in the table, and that is full
		gyreStampFiles()
		slot = 0
	}
	if slot == pending.n { // fd is not in the table
		pending.fds[slot], pending.wrote[slot] = fd, false
		pending.n = slot + 1
	}
	pending.wrote[slot] = pending.wrote[slot] || wrote
	if wrote && (gyreUsesInotify || gyreHasSiblings()) { // at once, so that a watcher sees a single write
		gyreStampFiles()
	}
}

// gyreUsesInotify is set once the program uses inotify(7).
var gyreUsesInotify bool

var gyreTimes [2]Timespec

// gyreStampFiles sets the timestamps of the files in gyreUnstamped to the virtual time. It runs before a file is
// examined or closed and before time jumps. For a written file it sets only the modification time, which
// inotify(7) reports as one more write and not as a change of attributes.
//
//go:nosplit
//go:norace
func gyreStampFiles() {
	pending := &gyreUnstamped
	if pending.n == 0 {
		return
	}
	now := gyreClockNow()
	const omit = 1<<30 - 2 // UTIME_OMIT
	// gyreTimes holds the access time and then the modification time.
	gyreTimes[1] = Timespec{Sec: now / 1e9, Nsec: now % 1e9}
	for i := range pending.n {
		gyreTimes[0] = gyreTimes[1]
		if pending.wrote[i] {
			gyreTimes[0].Nsec = omit
		}
		RawSyscall6(SYS_UTIMENSAT, pending.fds[i], 0, uintptr(unsafe.Pointer(&gyreTimes)), 0, 0, 0)
	}
	pending.n = 0
}

// gyreHideRealTimes overwrites the access and change times in the Stat_t at the given address, which are real,
// with the modification time, if the program runs on a simulated host.
//
//go:nosplit
//go:norace
func gyreHideRealTimes(file uintptr) {
	if s := (*Stat_t)(unsafe.Pointer(file)); gyreOnHost {
		s.Atim, s.Ctim = s.Mtim, s.Mtim
	}
}

//go:linkname gyreFillRandom runtime.gyreFillRandom
func gyreFillRandom(p, n uintptr)

// gyreIsRandom reports whether a descriptor is /dev/random or /dev/urandom.
//
//go:nosplit
//go:norace
func gyreIsRandom(fd uintptr) bool {
	const random, urandom = 1<<8 | 8, 1<<8 | 9 // their device numbers
	_, _, err := RawSyscall6(SYS_FSTAT, fd, uintptr(unsafe.Pointer(&gyreStatBuf)), 0, 0, 0, 0)
	return err == 0 && gyreStatBuf.Mode&S_IFMT == S_IFCHR && (gyreStatBuf.Rdev == random || gyreStatBuf.Rdev == urandom)
}

// gyreAwaitFlock acquires a lock of flock(2) by polling in virtual time. Blocking in the kernel would stop the
// whole program, including a goroutine that may hold the lock.
func gyreAwaitFlock(fd, how uintptr) {
	for gyreWholeProgram() && how&LOCK_NB == 0 {
		if _, _, err := RawSyscall(SYS_FLOCK, fd, how|LOCK_NB, 0); err != EWOULDBLOCK {
			return
		}
		gyreSleep(1_000_000)
	}
}

// gyreWantedLock is a copy of the record lock that the current fcntl(2) waits for.
var gyreWantedLock Flock_t

// gyreIsLockWait reports whether an fcntl(2) command waits for a record lock in a whole program, and if so copies
// the lock to gyreWantedLock.
//
//go:nosplit
//go:norace
func gyreIsLockWait(cmd, lock uintptr) bool {
	const openWait = 38 // F_OFD_SETLKW
	if !gyreWholeProgram() || cmd != F_SETLKW && cmd != openWait {
		return false
	}
	gyreWantedLock = *(*Flock_t)(unsafe.Pointer(lock))
	return true
}

// gyreAwaitRecordLock acquires the lock in gyreWantedLock by polling in virtual time. cmd-1 is the non-blocking variant
// of the command.
func gyreAwaitRecordLock(fd, cmd uintptr) Errno {
	for lock := gyreWantedLock; ; {
		_, _, err := RawSyscall(SYS_FCNTL, fd, cmd-1, uintptr(unsafe.Pointer(&lock)))
		if err != EAGAIN && err != EACCES {
			return err
		}
		gyreSleep(1_000_000)
	}
}
