//go:build linux

package syscall

import "unsafe"

// The kinds of records in the simulator's journal, see package overlay.
const (
	gyreRecordEntries    = 21
	gyreRecordSize       = 22
	gyreRecordSyncFailed = 24
)

// Linux soon flushes a file that was truncated to zero and then closed, so the journal needs such closes. See
// overlay.Closing.
var (
	gyreAnyTruncated bool   // some file was truncated to zero
	gyreClosingInode uint64 // the file that is being closed
)

const gyreClosing = 1<<64 - 1

// gyreMappedFiles has the inodes of the files that were mapped shared and writable.
var gyreMappedFiles = map[uint64]bool{}

// gyreJournalSyscall tells the simulator how a successful system call changed directory entries or file sizes, so that
// it can undo the change at a simulated power loss. Plain writes were already reported by gyreAfterSuccess. For a
// change that it cannot describe, it has the simulator reread the file (gyreJournalOpaque).
//
// trap is the number of the call, a1 to a4 are its arguments, and r1 is its result. For mmap, a1 is the descriptor.
func gyreJournalSyscall(trap, a1, a2, a3, a4, r1 uintptr) {
	const exists, removed = true, false              // the state of a directory entry after the call
	const keepSize = 1                               // FALLOC_FL_KEEP_SIZE
	const clone, cloneRange = 0x40049409, 0x4020940d // the ioctls FICLONE and FICLONERANGE
	// gyreAfterSuccess has saved the call's paths. Only a link or a rename has a second one.
	from, to := &gyreSavedPaths[0], &gyreSavedPaths[1]
	switch trap {
	case SYS_OPENAT:
		// a3 is the flags, and r1 the new descriptor.
		if a3&O_CREAT != 0 {
			gyreJournalEntries(from.appendEntry(nil, exists))
		}
		if a3&(O_WRONLY|O_RDWR|O_TRUNC) != 0 {
			// Opening a file of the real machine for writing copies it to the simulated disk.
			gyreAnnounceOutsideFile(r1)
		}
		if a3&O_TRUNC != 0 && gyreIsDiskFile(r1) {
			gyreJournalSize(0)
		}
	case SYS_CLOSE:
		// Linux soon flushes a file that was truncated to zero and then closed. gyreInjectError has saved the inode if that
		// may be the case, and the special size gyreClosing reports the close.
		if gyreClosingInode != 0 {
			gyreSend(gyreRecordSize, gyreClosingInode, gyreAppendUint64(nil, gyreClosing))
			gyreClosingInode = 0
		}
	case SYS_MKDIRAT, SYS_SYMLINKAT:
		gyreJournalEntries(from.appendEntry(nil, exists))
	case SYS_UNLINKAT:
		gyreJournalEntries(from.appendEntry(nil, removed))
	case SYS_LINKAT:
		gyreJournalEntries(to.appendEntry(nil, exists))
	case SYS_RENAMEAT:
		gyreJournalEntries(to.appendEntry(from.appendEntry(nil, removed), exists))
	case gyreRenameat2:
		gyreJournalEntries(to.appendEntry(from.appendEntry(nil, exists), exists)) // they may have been exchanged
	case SYS_TRUNCATE:
		// The call has a path and the new size a2. Open the file to learn whether it is on the simulated disk.
		if fd, ok := from.open(); ok {
			gyreAnnounceOutsideFile(fd)
			isDiskFile := gyreIsDiskFile(fd)
			RawSyscall(SYS_CLOSE, fd, 0, 0)
			if isDiskFile {
				gyreJournalSize(uint64(a2))
			}
		}
	case SYS_FTRUNCATE, SYS_FALLOCATE:
		if !gyreIsDiskFile(a1) { // this also leaves the file's inode and new size in gyreStatBuf
			return
		}
		// Modes beyond FALLOC_FL_KEEP_SIZE, such as punching a hole, can change the contents.
		if trap == SYS_FALLOCATE && a2 > keepSize {
			gyreJournalRescan(gyreStatBuf.Ino)
			return
		}
		gyreJournalSize(uint64(gyreStatBuf.Size))
	case SYS_WRITEV, SYS_PWRITEV, gyrePwritev2, SYS_SENDFILE:
		gyreJournalOpaque(a1)
	case SYS_SPLICE, gyreCopyRange:
		gyreJournalOpaque(a3) // the descriptor of the destination
	case SYS_IOCTL:
		if a2 == clone || a2 == cloneRange {
			gyreJournalOpaque(a1)
		}
	case SYS_MMAP:
		// Writes to a shared mapping are invisible here, so the file is reread when it is synced.
		if a3&PROT_WRITE != 0 && a4&MAP_SHARED != 0 && gyreIsDiskFile(a1) {
			gyreMappedFiles[gyreStatBuf.Ino] = true
		}
	}
}

// gyreJournalOpaque has the simulator reread fd's file, and counts that as a disk operation.
func gyreJournalOpaque(fd uintptr) {
	if gyreIsDiskFile(fd) {
		gyreJournalRescan(gyreStatBuf.Ino)
		gyreCountDiskOp()
	}
}

// gyreJournalSize journals a new size for the file in gyreStatBuf.
func gyreJournalSize(size uint64) {
	gyreAnyTruncated = gyreAnyTruncated || size == 0
	gyreSend(gyreRecordSize, gyreStatBuf.Ino, gyreAppendUint64(nil, size))
	gyreCountDiskOp()
}

// gyreJournalEntries journals changed directory entries, which are encoded by gyrePath.appendEntry.
func gyreJournalEntries(entries []byte) {
	gyreSend(gyreRecordEntries, 0, entries)
	gyreCountDiskOp()
}

func gyreAppendUint64(b []byte, n uint64) []byte {
	return append(b, byte(n), byte(n>>8), byte(n>>16), byte(n>>24), byte(n>>32), byte(n>>40), byte(n>>48), byte(n>>56))
}

// appendEntry appends the directory entry for p to b, in the format of overlay.NextEntry: the inodes of the
// directory and the file, the mode, and the name. The file's inode is 0 if it does not exist. It overwrites p.
func (p *gyrePath) appendEntry(b []byte, exists bool) []byte {
	const noFollow = 0x100 // AT_SYMLINK_NOFOLLOW
	// Find the last element of the NUL-terminated path, ignoring trailing slashes.
	nameEnd := 0
	for p.text[nameEnd] != 0 {
		nameEnd++
	}
	for nameEnd > 1 && p.text[nameEnd-1] == '/' {
		nameEnd--
	}
	p.text[nameEnd] = 0
	nameStart := nameEnd
	for nameStart > 0 && p.text[nameStart-1] != '/' {
		nameStart--
	}
	name := string(p.text[nameStart:nameEnd])
	inode, mode := uint64(0), uint64(0)
	if exists && gyreStatAt(p.dirfd, &p.text[0], noFollow) {
		inode, mode = gyreStatBuf.Ino, uint64(gyreStatBuf.Mode)
	}

	// Cut the path down to its directory.
	p.text[nameStart] = 0
	if nameStart == 0 { // the path had no slash, so its directory is "."
		p.text[0], p.text[1] = '.', 0
	}
	// An entry outside the host's working directory is journaled under its whole path.
	if fd, ok := p.open(); ok {
		outsideDir := gyreOutsidePath(fd)
		RawSyscall(SYS_CLOSE, fd, 0, 0)
		if outsideDir != "" {
			return gyreAppendOutsideEntry(b, outsideDir, name, inode != 0)
		}
	}
	dirInode := uint64(0) // stays 0 unless the directory is on the simulated disk
	if gyreStatAt(p.dirfd, &p.text[0], 0) && gyreStatBuf.Dev == gyreDevice {
		dirInode = gyreStatBuf.Ino
	}
	return gyreAppendEntry(b, dirInode, inode, mode, name)
}

func gyreAppendEntry(b []byte, dir, inode, mode uint64, name string) []byte {
	b = gyreAppendUint64(gyreAppendUint64(gyreAppendUint64(b, dir), inode), mode)
	return append(gyreAppendUint64(b, uint64(len(name))), name...)
}

// open returns a descriptor that only locates the file at p. The caller closes it.
func (p *gyrePath) open() (fd uintptr, ok bool) {
	const pathOnly = 0x200000 // O_PATH
	fd, _, err := RawSyscall6(SYS_OPENAT, p.dirfd, uintptr(unsafe.Pointer(&p.text)), pathOnly|O_CLOEXEC, 0, 0, 0)
	return fd, err == 0
}

// gyreAfterFsync tells the simulator that a file or directory was synced or, if err is not 0, that its unsynced
// data is lost. A mapped file is reread first, because writes to memory are not journaled.
func gyreAfterFsync(fd uintptr, err Errno) {
	_, _, statErr := RawSyscall6(SYS_FSTAT, fd, uintptr(unsafe.Pointer(&gyreStatBuf)), 0, 0, 0, 0)
	kind, inode := gyreStatBuf.Mode&S_IFMT, gyreStatBuf.Ino
	isFileOrDir := statErr == 0 && (kind == S_IFREG || kind == S_IFDIR)
	if !isFileOrDir {
		return
	}
	// A host that writes a file of the real machine gets a private copy on the simulated disk, and the journal knows the
	// file by the inode of that copy. gyreLocate leaves its path in gyreOwn.path, and gyreStatAt refills gyreStatBuf.
	isOutsideDisk := gyreJournaling() && gyreStatBuf.Dev != gyreDevice
	hasPrivateCopy := isOutsideDisk && gyreLocate(fd) && gyreStatAt(gyreCwd, &gyreOwn.path[0], 0)
	if hasPrivateCopy {
		inode = gyreStatBuf.Ino
	}
	if gyreMappedFiles[inode] && gyreJournaling() {
		gyreJournalRescan(inode)
	}
	if err == 0 {
		gyreJournalSync(inode) // even without a journal, because it also waits for an injected latency
	} else if gyreJournaling() {
		gyreSend(gyreRecordSyncFailed, inode, nil)
	}
}

// gyreAfterSyncAll tells the simulator that all files were synced, after it has reread the mapped ones.
func gyreAfterSyncAll() {
	if gyreJournaling() {
		for inode := range gyreMappedFiles {
			gyreJournalRescan(inode)
		}
	}
	gyreJournalSync(0)
}
