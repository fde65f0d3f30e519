package syscall

import "unsafe"

// The kinds of records in the simulator's journal, see package overlay.
const (
	gyreNames = 21
	gyreSized = 22
	gyreLost  = 24
)

// When a file is closed that was cut to nothing, the system soon writes what is in it now. See overlay.Closing.
var (
	gyreCuts   bool   // there are such files, perhaps
	gyreClosed uint64 // the file that is being closed
)

const gyreClosing = 1<<64 - 1

// gyreMaps has the files that the program may change in memory.
var gyreMaps = map[uint64]bool{}

// gyreDone tells the simulator what a successful system call has done to the disk.
func gyreDone(trap, a1, a2, a3, a4, r1 uintptr) {
	const shared, writable, clone, cloneRange = 1, 2, 0x40049409, 0x4020940d
	from, to := &gyreKept[0], &gyreKept[1]
	switch trap {
	case SYS_OPENAT:
		if a3&O_CREAT != 0 {
			gyreName(from.entry(nil, true))
		}
		if a3&O_TRUNC != 0 && gyreIsFile(r1) {
			gyreSize(0)
		}
	case SYS_CLOSE:
		if gyreClosed != 0 {
			gyreSend(gyreSized, gyreClosed, gyreNumber(nil, gyreClosing))
			gyreClosed = 0
		}
	case SYS_MKDIRAT, SYS_SYMLINKAT:
		gyreName(from.entry(nil, true))
	case SYS_UNLINKAT:
		gyreName(from.entry(nil, false))
	case SYS_LINKAT:
		gyreName(to.entry(nil, true))
	case SYS_RENAMEAT:
		gyreName(to.entry(from.entry(nil, false), true))
	case gyreRenameat2:
		gyreName(to.entry(from.entry(nil, true), true)) // they may have changed places
	case SYS_TRUNCATE:
		if gyreLookAt(from.folder, &from.text[0], 0) {
			gyreSize(uint64(a2))
		}
	case SYS_FTRUNCATE, SYS_FALLOCATE:
		if !gyreIsFile(a1) {
			return
		}
		if trap == SYS_FALLOCATE && a2 > 1 {
			gyreChanged(gyreLook.Ino)
			return
		}
		gyreSize(uint64(gyreLook.Size))
	case SYS_WRITEV, SYS_PWRITEV, gyrePwritev2, SYS_SENDFILE:
		gyreRewrote(a1)
	case SYS_SPLICE, gyreCopyRange:
		gyreRewrote(a3)
	case SYS_IOCTL:
		if a2 == clone || a2 == cloneRange {
			gyreRewrote(a1)
		}
	case SYS_MMAP:
		if a3&writable != 0 && a4&shared != 0 && gyreIsFile(a1) {
			gyreMaps[gyreLook.Ino] = true
		}
	}
}

func gyreRewrote(fd uintptr) {
	if gyreIsFile(fd) {
		gyreChanged(gyreLook.Ino)
		gyreOperated()
	}
}

// gyreSize tells that the file that was just looked at has another size.
func gyreSize(size uint64) {
	gyreCuts = gyreCuts || size == 0
	gyreSend(gyreSized, gyreLook.Ino, gyreNumber(nil, size))
	gyreOperated()
}

func gyreName(entries []byte) {
	gyreSend(gyreNames, 0, entries)
	gyreOperated()
}

func gyreNumber(b []byte, n uint64) []byte {
	return append(b, byte(n), byte(n>>8), byte(n>>16), byte(n>>24), byte(n>>32), byte(n>>40), byte(n>>48), byte(n>>56))
}

// entry appends what the path leads to now: the numbers of its folder and of the file, its mode, and its name. A file
// that is gone has the number 0. The path is of no use afterwards.
func (p *gyrePath) entry(b []byte, exists bool) []byte {
	const noFollow = 0x100
	end := 0
	for p.text[end] != 0 {
		end++
	}
	for end > 1 && p.text[end-1] == '/' {
		end--
	}
	p.text[end] = 0
	start := end
	for start > 0 && p.text[start-1] != '/' {
		start--
	}
	name := string(p.text[start:end])
	inode, mode := uint64(0), uint64(0)
	if exists && gyreLookAt(p.folder, &p.text[0], noFollow) {
		inode, mode = gyreLook.Ino, uint64(gyreLook.Mode)
	}
	p.text[start] = 0
	if start == 0 {
		p.text[0], p.text[1] = '.', 0
	}
	folder := uint64(0)
	if gyreLookAt(p.folder, &p.text[0], 0) && gyreLook.Dev == gyreDevice {
		folder = gyreLook.Ino
	}
	b = gyreNumber(gyreNumber(gyreNumber(b, folder), inode), mode)
	return append(gyreNumber(b, uint64(len(name))), name...)
}

// gyreSync tells that a file or a folder was synced.
func gyreSync(fd uintptr, err Errno) {
	_, _, wrong := RawSyscall6(SYS_FSTAT, fd, uintptr(unsafe.Pointer(&gyreLook)), 0, 0, 0, 0)
	kind, inode := gyreLook.Mode&S_IFMT, gyreLook.Ino
	if wrong != 0 || kind != S_IFREG && kind != S_IFDIR {
		return
	}
	if gyreMaps[inode] && gyreWatched() {
		gyreChanged(inode)
	}
	if err == 0 {
		gyreSynced(inode)
	} else if gyreWatched() {
		gyreSend(gyreLost, inode, nil)
	}
}

// gyreSyncAll tells that all files were synced.
func gyreSyncAll() {
	if gyreWatched() {
		for inode := range gyreMaps {
			gyreChanged(inode)
		}
	}
	gyreSynced(0)
}
