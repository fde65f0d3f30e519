//go:build linux

package os

import (
	"internal/poll"
	"internal/syscall/unix"
	"syscall"
	"time"
	"unsafe"
)

//go:linkname gyreWholeProgram runtime.gyreWholeProgram
func gyreWholeProgram() bool

//go:linkname gyreSimulated runtime.gyreSimulated
func gyreSimulated() bool

//go:linkname gyreStandalone runtime.gyreStandalone
func gyreStandalone() bool

//go:linkname gyreSignalSibling syscall.gyreSignalSibling
func gyreSignalSibling(pid int, signal syscall.Signal) bool

// gyreAwaitChild waits through the network poller until the child process with the given pidfd has exited. Unlike
// waitid this blocks only the goroutine, so the others in its bubble can run.
func gyreAwaitChild(handle uintptr) {
	if !gyreSimulated() {
		return
	}
	d, err := unix.Fcntl(int(handle), syscall.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return
	}
	fd, ended := poll.FD{Sysfd: d}, false
	if fd.Init("file", true) == nil {
		_ = fd.RawRead(func(uintptr) bool {
			defer func() { ended = true }() // it is called again when the process has ended
			return ended
		})
	}
	_ = fd.Close()
	// Tell the runtime that there is one child fewer to wait for.
	gyreCountChildren(-1)
}

//go:linkname gyreCountChildren runtime.gyreCountChildren
func gyreCountChildren(more int)

//go:linkname gyreRunStart runtime.gyreRunStart
func gyreRunStart() int64

//go:linkname gyreLegacyStat runtime.gyreLegacyStat
func gyreLegacyStat()

//go:linkname gyreVirtualMtimes runtime.gyreVirtualMtimes
func gyreVirtualMtimes() bool

// gyreMtimes maps an inode and its real modification time to the virtual time that the program sees for it.
//
// It needs no lock, because the code that uses it has no scheduling points. The race detector does not know that,
// so it is not a Go map and the functions are not instrumented.
var gyreMtimes struct {
	began int64       // the real time at which the program started
	seen  []gyreMtime // an open-addressing hash table; inode 0 marks a free slot
	n     int
}

type gyreMtime struct {
	inode  uint64
	real   int64
	offset int64 // the virtual time, in nanoseconds since the run began
}

// gyreMtimeSlot returns the slot of the hash table that has the given key, or else the free slot where it belongs.
//
//go:norace
func gyreMtimeSlot(seen []gyreMtime, inode uint64, mtime int64) *gyreMtime {
	hash := (inode ^ uint64(mtime)*0x9e3779b97f4a7c15) * 0x9e3779b97f4a7c15 >> 32
	for i := int(hash) % len(seen); ; i = (i + 1) % len(seen) {
		if f := &seen[i]; f.inode == 0 || f.inode == inode && f.real == mtime {
			return f
		}
	}
}

// gyreStoreMtime records that a file with the real modification time mtime appears modified offset nanoseconds
// into the run. It doubles the table when that is half full.
//
//go:norace
func gyreStoreMtime(inode uint64, mtime, offset int64) {
	// t.seen is a hash table with open addressing, in which inode 0 marks a free slot.
	t := &gyreMtimes
	if 2*t.n >= len(t.seen) {
		grown := make([]gyreMtime, max(64, 2*len(t.seen)))
		for i := range t.seen {
			if f := &t.seen[i]; f.inode != 0 {
				*gyreMtimeSlot(grown, f.inode, f.real) = *f
			}
		}
		t.seen = grown
	}
	f := gyreMtimeSlot(t.seen, inode, mtime)
	if f.inode == 0 {
		t.n++
	}
	*f = gyreMtime{inode, mtime, offset}
}

// gyreRealTime returns the real time, bypassing the virtual clock. The first call also notes the program's start.
//
//go:norace
func gyreRealTime() int64 {
	var now syscall.Timespec
	_, _, _ = syscall.RawSyscall6(syscall.SYS_CLOCK_GETTIME, 0, uintptr(unsafe.Pointer(&now)), 0, 0, 0, 0)
	if gyreMtimes.began == 0 {
		gyreMtimes.began = now.Nano()
	}
	return now.Nano()
}

func init() {
	if gyreWholeProgram() {
		gyreRealTime()
	}
}

// gyreVirtualMtime translates a file's real modification time to virtual time in a whole program. A file that was
// written during the run without getting a virtual timestamp, for example by a child process, appears modified at
// the moment when the program first sees that version.
//
// A whole program is a process that runs entirely in virtual time.
//
//go:norace
func gyreVirtualMtime(mtime time.Time, inode uint64) time.Time {
	if !gyreWholeProgram() {
		return mtime
	}
	// Earlier releases consumed a random number here, so replays of their failures must too.
	gyreLegacyStat()
	if inode == 0 {
		return mtime
	}
	now, nanos, t := gyreRealTime(), mtime.UnixNano(), &gyreMtimes
	if gyreVirtualMtimes() && (nanos < t.began-1e9 || nanos > now) {
		return mtime // it predates the program, or already has a virtual timestamp
	}
	if len(t.seen) == 0 || gyreMtimeSlot(t.seen, inode, nanos).inode == 0 {
		offset := time.Now().UnixNano() - gyreRunStart()
		// A file from more than a second before the program began keeps its age.
		if age := t.began - nanos; age > 1e9 {
			offset = -age
		}
		gyreStoreMtime(inode, nanos, offset)
	}
	return time.Unix(0, gyreRunStart()+gyreMtimeSlot(t.seen, inode, nanos).offset)
}

// gyreNoteChtimes records a modification time that a standalone program has set, so that it reads the same time
// back.
func gyreNoteChtimes(name string, at time.Time) {
	var s syscall.Stat_t
	if gyreStandalone() && !at.IsZero() && syscall.Stat(name, &s) == nil {
		gyreLegacyStat()
		gyreStoreMtime(s.Ino, s.Mtim.Nano(), at.UnixNano()-gyreRunStart())
	}
}
