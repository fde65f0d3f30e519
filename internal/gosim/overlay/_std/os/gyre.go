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
func gyreAwaitChild(pidfd uintptr) {
	if !gyreSimulated() {
		return
	}
	// Afterwards the runtime has one child fewer to wait for. If polling fails, the caller waits in waitid.
	defer gyreCountChildren(-1)
	gyreSetAwaitsExit(true)
	defer gyreSetAwaitsExit(false)

	// The poller gets a duplicate, because fd.Close below closes it, and the caller still needs pidfd.
	duplicate, err := unix.Fcntl(int(pidfd), syscall.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return
	}
	fd, calledBefore := poll.FD{Sysfd: duplicate}, false
	if fd.Init("file", true) == nil {
		// RawRead calls the function, and if that returns false, calls it again once the descriptor is readable. A pidfd is
		// readable when its process has ended. So return false the first time, and true the second.
		_ = fd.RawRead(func(uintptr) bool {
			defer func() { calledBefore = true }()
			return calledBefore
		})
	}
	_ = fd.Close()
}

//go:linkname gyreCountChildren runtime.gyreCountChildren
func gyreCountChildren(more int)

//go:linkname gyreSetAwaitsExit runtime.gyreSetAwaitsExit
func gyreSetAwaitsExit(awaits bool)

//go:linkname gyreRunStart runtime.gyreRunStart
func gyreRunStart() int64

//go:linkname gyreClockNow runtime.gyreClockNow
func gyreClockNow() int64

//go:linkname gyreLegacy runtime.gyreLegacy
func gyreLegacy() bool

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
	// initial is the table's first storage. It is not on the heap, where it would shift the addresses of later objects
	// in only those runs that happen to see a recent file.
	initial [512]gyreMtime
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
	// table.seen is a hash table with open addressing and table.n entries, in which inode 0 marks a free slot.
	table := &gyreMtimes
	if table.seen == nil {
		table.seen = table.initial[:]
	}
	if 2*table.n >= len(table.seen) {
		grown := make([]gyreMtime, 2*len(table.seen))
		for i := range table.seen {
			if slot := &table.seen[i]; slot.inode != 0 {
				*gyreMtimeSlot(grown, slot.inode, slot.real) = *slot
			}
		}
		table.seen = grown
	}
	slot := gyreMtimeSlot(table.seen, inode, mtime)
	if slot.inode == 0 {
		table.n++
	}
	*slot = gyreMtime{inode, mtime, offset}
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

// gyreVirtualMtime translates the modification time that the kernel reports for a file to virtual time, in a process
// that runs entirely in virtual time. Files that the program writes itself normally have a virtual timestamp already.
// One that has a real timestamp from during the run, for example because a child process wrote it, appears modified at
// the moment when the program first sees that version.
//
//go:norace
func gyreVirtualMtime(mtime time.Time, inode uint64) time.Time {
	const slack = 1e9 // nanoseconds; a file counts as older than the program only if it is so by more than this
	if !gyreWholeProgram() {
		return mtime
	}
	// Earlier releases consumed a random number here, so replays of their failures must too.
	gyreLegacyStat()
	if inode == 0 { // the file cannot be identified
		return mtime
	}
	realNow, realMtime, table := gyreRealTime(), mtime.UnixNano(), &gyreMtimes
	programStart := table.began // in real time
	predatesProgram := realMtime < programStart-slack
	isVirtualAlready := realMtime > realNow // no real timestamp is in the future
	// Such a time needs no translation, except in a replay of an earlier release, for which gyreVirtualMtimes is false.
	if gyreVirtualMtimes() && (predatesProgram || isVirtualAlready) {
		return mtime
	}
	// table.seen is a hash table, whose free slots have inode 0. It holds the virtual time of each version of a file, as
	// an offset from the start of the run.
	isNewVersion := len(table.seen) == 0 || gyreMtimeSlot(table.seen, inode, realMtime).inode == 0
	if isNewVersion {
		offset := gyreFirstSeen() - gyreRunStart()
		// In such a replay, a file that is older than the program keeps its age.
		if age := programStart - realMtime; age > slack {
			offset = -age
		}
		gyreStoreMtime(inode, realMtime, offset)
	}
	return time.Unix(0, gyreRunStart()+gyreMtimeSlot(table.seen, inode, realMtime).offset)
}

// gyreFirstSeen returns the virtual time for a version of a file that the program sees for the first time. Whether a
// file needs one can depend on real time: /proc is as old as the sandbox, and the executable may just have been built.
// So this reading of the clock must take no time, or all later ones would differ between runs.
func gyreFirstSeen() int64 {
	if gyreLegacy() {
		return time.Now().UnixNano()
	}
	return gyreClockNow()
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
