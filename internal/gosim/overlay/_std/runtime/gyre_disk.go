package runtime

import (
	"internal/byteorder"
	"unsafe"
)

// The disk of a played program. Its system calls reach real files; the simulator says what is wrong with the disk, and
// keeps a journal of what was done to it, if the host may lose its power.

// gyreFaults returns what is wrong with the disk: see overlay.DiskFault.
//
//go:linkname gyreFaults
//go:nosplit
func gyreFaults() uint64 {
	if gyreHost.wire == nil {
		return 0
	}
	return gyreHost.wire.faults
}

// gyreWatched reports whether the simulator keeps a journal of the disk.
//
//go:linkname gyreWatched
//go:nosplit
func gyreWatched() bool { return gyreHost.wire != nil && gyreHost.wire.syncs != 0 }

// gyreWrote tells the simulator that n bytes were written to a file. They may be on the stack, which must not move.
//
//go:linkname gyreWrote
//go:nosplit
func gyreWrote(inode uint64, at int64, p, n uintptr) {
	const wrote, most = 20, 1 << 20 // overlay.Wrote
	systemstack(func() {
		for n > 0 {
			part := min(n, most)
			body := gyreRoom(wrote, inode, 8+uint64(part))
			byteorder.LEPutUint64(body, uint64(at))
			memmove(unsafe.Pointer(&body[8]), unsafe.Pointer(p), part)
			gyreHost.wire.sent += gyreHeader + 8 + uint64(part)
			p, n, at = p+part, n-part, at+int64(part)
		}
		gyreOperated()
	})
}

// gyreOperated counts the operations on the disk. The power may fail in the middle of one.
//
//go:linkname gyreOperated
func gyreOperated() {
	const dark = 2 // in full
	w := gyreHost.wire
	if w.fuse == 0 {
		return
	}
	w.fuse--
	if w.fuse == 0 {
		w.full = dark
		gyreWait() // for ever
	}
}

// gyreSynced tells the simulator that what was done to a file or folder, or to all if inode is 0, is on the disk.
//
//go:linkname gyreSynced
func gyreSynced(inode uint64) {
	const synced = 16 // overlay.Synced
	if slow := gyreHost.wire.slow; slow > 0 {
		timeSleep(slow)
	}
	if gyreWatched() {
		gyreOperated()
		gyreSend(synced, inode, nil)
	}
}

// gyreChanged lets the simulator look at a file that was changed in a way that it does not know.
//
//go:linkname gyreChanged
func gyreChanged(inode uint64) {
	const changed = 23 // overlay.Changed
	gyreSend(changed, inode, nil)
	gyreFlush()
}

// gyreClockNow returns the time on the host's clock, in nanoseconds since 1970.
//
//go:linkname gyreClockNow
//go:nosplit
func gyreClockNow() int64 { return gyreHost.bubble.now + gyreHost.wire.ahead }

// gyreScatter fills n bytes with numbers from the seed.
//
//go:linkname gyreScatter
//go:nosplit
func gyreScatter(p, n uintptr) {
	stream := &getg().gyreRandom
	for i := range n {
		*(*byte)(unsafe.Pointer(p + i)) = byte(stream.draw() >> 32)
	}
}
