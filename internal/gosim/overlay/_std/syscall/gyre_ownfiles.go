//go:build linux

package syscall

import "unsafe"

// Outside its working directory, a host sees the machine's files through overlay mounts; see package hostfs. The device
// and inode numbers that these report are of no use to the simulator. So a file that the host has written there is
// identified by its copy in the overlay's upper layer, which is on the simulated disk.

// These must match hostfs.OwnFiles and hostfs.Private.
const (
	gyreOwnFiles = "/.gyre/own"
	gyrePrivate  = "/.gyre"
)

// gyreOwn holds the result of gyreLocate. It can be global because only one goroutine runs at a time.
var gyreOwn struct {
	link [32]byte                           // /proc/self/fd/N
	path [len(gyreOwnFiles) + 4096 + 1]byte // gyreOwnFiles, followed by the file's path and a NUL
	size int                                // of the file's path
}

// gyreLocate finds the path of fd's file and leaves it in gyreOwn. It reports false if there is none.
//
//go:nosplit
//go:norace
func gyreLocate(fd uintptr) bool {
	const links, digits = "/proc/self/fd/", 10
	o := &gyreOwn
	// The digits are written backwards from the end of the buffer, and the directory in front of them.
	start := len(o.link) - 1
	for rest := uint32(fd); start == len(o.link)-1 || rest > 0; rest /= digits {
		start--
		o.link[start&31] = '0' + byte(rest%digits)
	}
	for i := len(links) - 1; i >= 0; i-- {
		start--
		o.link[start&31] = links[i]
	}
	for i := range len(gyreOwnFiles) {
		o.path[i] = gyreOwnFiles[i]
	}
	link, to := uintptr(unsafe.Pointer(&o.link[start&31])), uintptr(unsafe.Pointer(&o.path[len(gyreOwnFiles)]))
	n, _, err := RawSyscall6(SYS_READLINKAT, gyreCwd, link, to, 4095, 0, 0)
	if err != 0 {
		return false
	}
	o.size, o.path[len(gyreOwnFiles)+int(n&4095)] = int(n), 0
	return o.path[len(gyreOwnFiles)] == '/'
}

// gyreOutsidePath returns the path of fd's file if it is among the machine's directories, and otherwise "".
func gyreOutsidePath(fd uintptr) string {
	if !gyreLocate(fd) {
		return ""
	}
	path := string(gyreOwn.path[len(gyreOwnFiles):][:gyreOwn.size])
	if len(path) >= len(gyrePrivate) && path[:len(gyrePrivate)] == gyrePrivate {
		return ""
	}
	return path
}

// gyreOwnInode returns the inode and mode of what the host has written at an absolute path, or zeros.
func gyreOwnInode(path string) (inode, mode uint64) {
	const noFollow = 0x100
	name := append([]byte(gyreOwnFiles+path), 0)
	if !gyreStatAt(gyreCwd, &name[0], noFollow) {
		return 0, 0
	}
	return gyreStatBuf.Ino, uint64(gyreStatBuf.Mode)
}

// gyreAppendOutsideEntry appends a directory entry that is outside the working directory. Its name is the whole path,
// from which the simulator learns which of the machine's files and directories are involved.
func gyreAppendOutsideEntry(b []byte, dir, name string, exists bool) []byte {
	if dir == "/" {
		dir = ""
	}
	path := dir + "/" + name
	dirInode, _ := gyreOwnInode(dir + "/")
	inode, mode := uint64(0), uint64(0)
	if exists {
		inode, mode = gyreOwnInode(path)
		if inode == 0 { // it is a file of the machine, and nothing has changed
			return b
		}
	}
	return gyreAppendEntry(b, dirInode, inode, mode, path)
}

// gyreAnnounceOutsideFile tells the simulator of a file outside the working directory that was opened for writing. If
// it is one of the machine's, that has made a copy of it.
func gyreAnnounceOutsideFile(fd uintptr) {
	path := gyreOutsidePath(fd)
	if path == "" || !gyreIsDiskFile(fd) {
		return
	}
	slash := len(path) - 1
	for path[slash] != '/' {
		slash--
	}
	gyreSend(gyreRecordEntries, 0, gyreAppendOutsideEntry(nil, path[:slash], path[slash+1:], true))
}
