package syscall

import "unsafe"

// A file has the simulated time at which the program last changed it.

//go:linkname gyreClockNow runtime.gyreClockNow
func gyreClockNow() int64

//go:linkname gyreYields runtime.gyreYields
var gyreYields func()

//go:linkname gyreStamps runtime.gyreStamps
func gyreStamps() bool

func init() {
	if gyreStamps() {
		gyreYields = gyreStamp
	}
}

// gyreTouched has the descriptors of files that were changed at the present moment.
var gyreTouched struct {
	n     int
	fds   [16]uintptr
	wrote [16]bool // not only made
}

// gyreTouch notes that a file is changed, or made.
//
//go:nosplit
//go:norace
func gyreTouch(fd uintptr, wrote bool) {
	t := &gyreTouched
	if gyreSays(fd) || !gyreStamps() {
		return
	}
	i := 0
	for i < t.n && t.fds[i] != fd {
		i++
	}
	if i == len(t.fds) {
		gyreStamp()
		i = 0
	}
	if i == t.n {
		t.n, t.fds[i], t.wrote[i] = i+1, fd, false
	}
	t.wrote[i] = t.wrote[i] || wrote
	if wrote && (gyreWatches || gyreFamily()) { // at once, so that who watches hears of one write
		gyreStamp()
	}
}

// gyreWatches says that the program watches files with inotify(7).
var gyreWatches bool

var gyreTimes [2]Timespec

// gyreStamp gives the changed files their time, before somebody looks, or time passes. Who watches the files with
// inotify(7) hears of it: as of another write if only one of the times is set, which makes no difference after a write.
//
//go:nosplit
//go:norace
func gyreStamp() {
	t := &gyreTouched
	if t.n == 0 {
		return
	}
	now := gyreClockNow()
	const omit = 1<<30 - 2 // UTIME_OMIT
	gyreTimes[1] = Timespec{Sec: now / 1e9, Nsec: now % 1e9}
	for i := range t.n {
		gyreTimes[0] = gyreTimes[1]
		if t.wrote[i] {
			gyreTimes[0].Nsec = omit
		}
		RawSyscall6(SYS_UTIMENSAT, t.fds[i], 0, uintptr(unsafe.Pointer(&gyreTimes)), 0, 0, 0)
	}
	t.n = 0
}

// gyreAges replaces the times of a file on the program's disk that are real.
//
//go:nosplit
//go:norace
func gyreAges(file uintptr) {
	if s := (*Stat_t)(unsafe.Pointer(file)); gyreHosted() && !gyreAlone() && s.Dev == gyreDevice {
		s.Atim, s.Ctim = s.Mtim, s.Mtim
	}
}

//go:linkname gyreScatter runtime.gyreScatter
func gyreScatter(p, n uintptr)

// gyreIsRandom reports whether a descriptor is /dev/random or /dev/urandom.
//
//go:nosplit
//go:norace
func gyreIsRandom(fd uintptr) bool {
	const random, urandom = 1<<8 | 8, 1<<8 | 9 // their device numbers
	_, _, err := RawSyscall6(SYS_FSTAT, fd, uintptr(unsafe.Pointer(&gyreLook)), 0, 0, 0, 0)
	return err == 0 && gyreLook.Mode&S_IFMT == S_IFCHR && (gyreLook.Rdev == random || gyreLook.Rdev == urandom)
}

// gyreLock waits for a lock of flock(2) as for other goroutines, one of which may have it.
func gyreLock(fd, how uintptr) {
	for gyreHosted() && how&LOCK_NB == 0 {
		if _, _, err := RawSyscall(SYS_FLOCK, fd, how|LOCK_NB, 0); err != EWOULDBLOCK {
			return
		}
		gyrePause(1_000_000)
	}
}

// gyrePart is the lock that a program waits for with fcntl(2).
var gyrePart Flock_t

// gyreWaitsForPart reports whether a command of fcntl(2) waits for a lock, and keeps that.
//
//go:nosplit
//go:norace
func gyreWaitsForPart(cmd, lock uintptr) bool {
	const openWait = 38 // F_OFD_SETLKW
	if !gyreHosted() || cmd != F_SETLKW && cmd != openWait {
		return false
	}
	gyrePart = *(*Flock_t)(unsafe.Pointer(lock))
	return true
}

// gyreLockPart waits for the lock as gyreLock does.
func gyreLockPart(fd, cmd uintptr) Errno {
	for part := gyrePart; ; {
		_, _, err := RawSyscall(SYS_FCNTL, fd, cmd-1, uintptr(unsafe.Pointer(&part)))
		if err != EAGAIN && err != EACCES {
			return err
		}
		gyrePause(1_000_000)
	}
}
