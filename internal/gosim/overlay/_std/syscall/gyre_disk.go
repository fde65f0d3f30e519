package syscall

import "unsafe"

// The disk of a played program. The simulator may say that it fails, and keep a journal of what is done to it: what was
// not synced is lost when the host loses its power.
//
// The functions for a system call's arguments must not let the stack grow, because what they point to may be there.

// What is wrong with the disk, as in package overlay.
const (
	gyreIsFull = 1 << iota
	gyreReadOnly
	gyreNoReads
	gyreNoWrites
	gyreNoSyncs
	gyreWrongBytes
)

const gyreOutput = 2 // this descriptor, and those below, are no files of the program

//go:linkname gyreFaults runtime.gyreFaults
func gyreFaults() uint64

//go:linkname gyreWatched runtime.gyreWatched
func gyreWatched() bool

//go:linkname gyreWrote runtime.gyreWrote
//go:noescape
func gyreWrote(inode uint64, at int64, p, n uintptr)

//go:linkname gyreSynced runtime.gyreSynced
func gyreSynced(inode uint64)

//go:linkname gyreChanged runtime.gyreChanged
func gyreChanged(inode uint64)

//go:linkname gyreOperated runtime.gyreOperated
func gyreOperated()

// gyreLook is for questions in between. One goroutine runs at a time.
var gyreLook Stat_t

var gyreHere = [2]byte{'.'}

// gyreDevice is the disk on which the program starts.
var gyreDevice = func() uint64 {
	if !gyreHosted() || !gyreLookAt(gyreFolder, &gyreHere[0], 0) {
		return 0
	}
	return gyreLook.Dev
}()

const gyreFolder = ^uintptr(99) // AT_FDCWD

// gyreLookAt looks at a name.
//
//go:nosplit
//go:norace
func gyreLookAt(folder uintptr, name *byte, flags uintptr) bool {
	to := uintptr(unsafe.Pointer(&gyreLook))
	_, _, err := RawSyscall6(gyreStat, folder, uintptr(unsafe.Pointer(name)), to, flags, 0, 0)
	return err == 0
}

// gyreIsFile looks at a descriptor, and reports whether it is a file on the program's disk.
//
//go:nosplit
//go:norace
func gyreIsFile(fd uintptr) bool {
	if gyreSays(fd) {
		return false
	}
	_, _, err := RawSyscall6(SYS_FSTAT, fd, uintptr(unsafe.Pointer(&gyreLook)), 0, 0, 0, 0)
	return err == 0 && gyreLook.Mode&S_IFMT == S_IFREG && gyreLook.Dev == gyreDevice
}

// gyreAt returns the place in a file that a descriptor is at.
//
//go:nosplit
//go:norace
func gyreAt(fd uintptr) int64 {
	const current = 1
	at, _, _ := RawSyscall6(SYS_LSEEK, fd, 0, current, 0, 0, 0)
	return int64(at)
}

// gyreFails returns the error that a system call has before it does anything, because of the disk.
//
//go:nosplit
//go:norace
func gyreFails(trap, a1, a2, a3, a4, a5 uintptr) Errno {
	switch trap {
	case SYS_CLOSE, SYS_FSTAT, gyreStat:
		gyreStamp()
		if trap == SYS_CLOSE && gyreCuts && gyreIsFile(a1) {
			gyreClosed = gyreLook.Ino
		}
	case SYS_BIND, SYS_CONNECT, SYS_LISTEN, SYS_SENDTO, SYS_SENDMSG, gyreSendmmsg:
		if gyreHosted() && !gyreAlone() && gyreLeaves(trap, a1, a2, a5) {
			gyreLeft = true
			return EPERM
		}
	}
	faults := gyreFaults()
	if faults == 0 {
		return 0
	}
	switch trap {
	case SYS_READ, SYS_PREAD64, SYS_READV, SYS_PREADV:
		if faults&gyreNoReads != 0 && gyreIsFile(a1) {
			return EIO
		}
	case SYS_FSYNC, SYS_FDATASYNC:
		if faults&gyreNoSyncs != 0 && gyreIsFile(a1) {
			return EIO
		}
	case SYS_WRITE, SYS_PWRITE64, SYS_WRITEV, SYS_PWRITEV, SYS_FTRUNCATE, SYS_FALLOCATE:
		switch {
		case !gyreIsFile(a1):
		case faults&gyreReadOnly != 0:
			return EROFS
		case faults&gyreNoWrites != 0:
			return EIO
		case faults&gyreIsFull != 0 && gyreGrows(trap, a1, a2, a3, a4):
			return ENOSPC
		}
	case SYS_OPENAT:
		if faults&gyreReadOnly == 0 || a3&(O_WRONLY|O_RDWR|O_CREAT|O_TRUNC) == 0 {
			return 0
		}
		exists := gyreLookAt(a1, (*byte)(unsafe.Pointer(a2)), 0)
		if exists && (gyreLook.Mode&S_IFMT != S_IFREG || a3&(O_WRONLY|O_RDWR|O_TRUNC) == 0 || a3&O_EXCL != 0) {
			return 0
		}
		return EROFS
	case SYS_MKDIRAT:
		if faults&gyreReadOnly != 0 && !gyreLookAt(a1, (*byte)(unsafe.Pointer(a2)), 0) {
			return EROFS
		}
	case SYS_UNLINKAT, SYS_LINKAT, SYS_SYMLINKAT, SYS_RENAMEAT, gyreRenameat2:
		if faults&gyreReadOnly != 0 {
			return EROFS
		}
	}
	return 0
}

// gyreGrows reports whether a call would make the file longer that gyreIsFile has looked at.
//
//go:nosplit
//go:norace
func gyreGrows(trap, fd, a2, a3, a4 uintptr) bool {
	size := gyreLook.Size
	switch trap {
	case SYS_FTRUNCATE:
		return false // that takes no room
	case SYS_FALLOCATE:
		return int64(a3+a4) > size
	case SYS_PWRITE64, SYS_PWRITEV:
		return int64(a4+a3) > size
	}
	const flags = F_GETFL
	if f, _, _ := RawSyscall6(SYS_FCNTL, fd, flags, 0, 0, 0, 0); f&O_APPEND != 0 {
		return a3 > 0
	}
	return gyreAt(fd)+int64(a3) > size
}

// gyreReserves takes the place of a fallocate(2) that makes a file much longer, and reports whether it has. The file
// gets a hole instead: the disk is in memory, and databases reserve far more than a run writes.
func gyreReserves(fd, mode uintptr, at, size int64) bool {
	const much = 1 << 20
	if !gyreHosted() || gyreAlone() || gyreStored() || mode != 0 || at < 0 || size < much || !gyreIsFile(fd) ||
		at+size <= gyreLook.Size {
		return false
	}
	_, _, err := RawSyscall6(SYS_FTRUNCATE, fd, uintptr(at+size), 0, 0, 0, 0)
	return err == 0
}

// gyreKept is what a system call was given, for the functions that may let the stack grow.
var gyreKept [2]gyrePath

// gyrePath is a path that ends with 0, and the folder where it begins.
type gyrePath struct {
	folder uintptr
	text   [4096 + 1]byte
}

//go:nosplit
//go:norace
func (p *gyrePath) keep(folder, text uintptr) {
	p.folder = folder
	for i := range p.text {
		p.text[i] = *(*byte)(unsafe.Pointer(text + uintptr(i)))
		if p.text[i] == 0 {
			break
		}
	}
}

// gyreKeep follows every system call that was successful.
//
//go:nosplit
//go:norace
func gyreKeep(trap, a1, a2, a3, a4, r1 uintptr) {
	gyreFigures(trap, a1, a2, r1)
	switch trap {
	case SYS_FSTAT:
		gyreAges(a2)
	case gyreStat:
		gyreAges(a3)
	}
	if trap == SYS_READ || trap == SYS_PREAD64 {
		if r1 > 0 && gyreSimulated() && gyreIsRandom(a1) {
			gyreScatter(a2, r1)
		}
		if gyreFaults()&gyreWrongBytes != 0 && r1 > 0 && gyreIsFile(a1) {
			at := int64(a4)
			if trap == SYS_READ {
				at = gyreAt(a1) - int64(r1)
			}
			gyreRot(at, a2, r1)
		}
		return
	}
	switch trap {
	case SYS_WRITE, SYS_PWRITE64, SYS_WRITEV, SYS_PWRITEV, SYS_FTRUNCATE, SYS_FALLOCATE:
		gyreTouch(a1, true)
	case SYS_OPENAT:
		if a3&(O_CREAT|O_TRUNC) != 0 {
			gyreTouch(r1, false)
		}
	}
	if !gyreWatched() {
		return
	}
	switch trap {
	case SYS_WRITE, SYS_PWRITE64:
		if r1 > 0 && gyreIsFile(a1) {
			at := int64(a4)
			if trap == SYS_WRITE {
				at = gyreAt(a1) - int64(r1)
			}
			gyreWrote(gyreLook.Ino, at, a2, r1)
		}
	case SYS_OPENAT:
		if a3&(O_CREAT|O_TRUNC) != 0 {
			gyreKept[0].keep(a1, a2)
		}
	case SYS_MKDIRAT, SYS_UNLINKAT:
		gyreKept[0].keep(a1, a2)
	case SYS_TRUNCATE:
		gyreKept[0].keep(gyreFolder, a1)
	case SYS_SYMLINKAT:
		gyreKept[0].keep(a2, a3)
	case SYS_LINKAT, SYS_RENAMEAT, gyreRenameat2:
		gyreKept[0].keep(a1, a2)
		gyreKept[1].keep(a3, a4)
	}
}

// gyreRot changes a bit in each page of a file that was read: always the same, so that to read again does not help.
//
//go:nosplit
//go:norace
func gyreRot(at int64, p, n uintptr) {
	const page = 4096
	for first := at / page * page; first < at+int64(n); first += page {
		luck := uint64(first+1) * 0x9e3779b97f4a7c15 >> 32
		wrong := first + int64(luck)%min(page, max(1, gyreLook.Size-first))
		if wrong >= at && wrong < at+int64(n) {
			*(*byte)(unsafe.Pointer(p + uintptr(wrong-at))) ^= 1 << (luck >> 20 & 3)
		}
	}
}
