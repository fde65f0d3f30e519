package os

import (
	"internal/poll"
	"internal/syscall/unix"
	"syscall"
	"time"
	"unsafe"
)

//go:linkname gyreHosted runtime.gyreHosted
func gyreHosted() bool

//go:linkname gyreSimulated runtime.gyreSimulated
func gyreSimulated() bool

//go:linkname gyreAlone runtime.gyreAlone
func gyreAlone() bool

//go:linkname gyreTold syscall.gyreTold
func gyreTold(pid int, signal syscall.Signal) bool

// gyreAwait waits for the end of a child process as for a pipe, so that other goroutines of a bubble may run.
func gyreAwait(handle uintptr) {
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
	gyreOffspring(-1)
}

//go:linkname gyreOffspring runtime.gyreOffspring
func gyreOffspring(more int)

//go:linkname gyreDate runtime.gyreDate
func gyreDate() int64

//go:linkname gyreLooksAtFile runtime.gyreLooksAtFile
func gyreLooksAtFile()

//go:linkname gyreStamps runtime.gyreStamps
func gyreStamps() bool

// gyreFiles says when the program first saw a file as it is, by its number and its real time.
//
// Goroutines may use it at the same time: none is interrupted in here, since nothing that it calls is a place for that.
// It is no map, and not instrumented, because the race detector does not know this.
var gyreFiles struct {
	began int64      // in real time
	seen  []gyreFile // by hash; those without an inode are free
	n     int
}

type gyreFile struct {
	inode uint64
	at    int64
	since int64 // nanoseconds since the program began
}

// gyreFind returns the place of a file in a table, or where it belongs.
//
//go:norace
func gyreFind(seen []gyreFile, inode uint64, at int64) *gyreFile {
	hash := (inode ^ uint64(at)*0x9e3779b97f4a7c15) * 0x9e3779b97f4a7c15 >> 32
	for i := int(hash) % len(seen); ; i = (i + 1) % len(seen) {
		if f := &seen[i]; f.inode == 0 || f.inode == inode && f.at == at {
			return f
		}
	}
}

// gyreSee notes when the program saw a file.
//
//go:norace
func gyreSee(inode uint64, at, since int64) {
	t := &gyreFiles
	if 2*t.n >= len(t.seen) {
		more := make([]gyreFile, max(64, 2*len(t.seen)))
		for i := range t.seen {
			if f := &t.seen[i]; f.inode != 0 {
				*gyreFind(more, f.inode, f.at) = *f
			}
		}
		t.seen = more
	}
	f := gyreFind(t.seen, inode, at)
	if f.inode == 0 {
		t.n++
	}
	*f = gyreFile{inode, at, since}
}

// gyreRealTime returns the real time.
//
//go:norace
func gyreRealTime() int64 {
	var now syscall.Timespec
	_, _, _ = syscall.RawSyscall6(syscall.SYS_CLOCK_GETTIME, 0, uintptr(unsafe.Pointer(&now)), 0, 0, 0, 0)
	if gyreFiles.began == 0 {
		gyreFiles.began = now.Nano()
	}
	return now.Nano()
}

func init() {
	if gyreHosted() {
		gyreRealTime()
	}
}

// gyreModified returns the time at which a file was modified, for a program whose time is not that of the disk. A file
// that another program writes meanwhile is as old as the moment in which this one sees it.
//
//go:norace
func gyreModified(at time.Time, inode uint64) time.Time {
	if !gyreHosted() {
		return at
	}
	gyreLooksAtFile()
	if inode == 0 {
		return at
	}
	now, on, t := gyreRealTime(), at.UnixNano(), &gyreFiles
	if gyreStamps() && (on < t.began-1e9 || on > now) {
		return at // it was there before, or has the program's time
	}
	if len(t.seen) == 0 || gyreFind(t.seen, inode, on).inode == 0 {
		since := time.Now().UnixNano() - gyreDate()
		if old := t.began - on; old > 1e9 {
			since = -old
		}
		gyreSee(inode, on, since)
	}
	return time.Unix(0, gyreDate()+gyreFind(t.seen, inode, on).since)
}

// gyreChanged notes that the program has set the time of a file.
func gyreChanged(name string, at time.Time) {
	var s syscall.Stat_t
	if gyreAlone() && !at.IsZero() && syscall.Stat(name, &s) == nil {
		gyreLooksAtFile()
		gyreSee(s.Ino, s.Mtim.Nano(), at.UnixNano()-gyreDate())
	}
}
