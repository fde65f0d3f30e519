//go:build unix

package runtime

import "unsafe"

// gyreMapShared maps an inherited file and closes its descriptor. It returns nil if the file cannot be mapped.
func gyreMapShared(fd int32, size uintptr) unsafe.Pointer {
	const mapShared = 1
	mem, err := mmap(nil, size, _PROT_READ|_PROT_WRITE, mapShared, fd, 0)
	if err != 0 {
		return nil
	}
	closefd(fd)
	return mem
}

// gyreAwaitByte blocks the process until it has read a byte from fd. It returns false at the end of the input.
func gyreAwaitByte(fd int32) bool {
	var b byte
	return read(fd, noescape(unsafe.Pointer(&b)), 1) == 1
}

// gyreDeliverSignal delivers the simulated signal s. If the program has called signal.Notify for it, the signal is
// queued. If it neither wants nor ignores it, the default action applies, which may end the process.
//
//go:linkname gyreDeliverSignal
func gyreDeliverSignal(s uint32) {
	bit := uint32(1) << (s & 31) // the runtime's sets of signals are arrays of 32-bit words
	switch {
	case sig.ignored[s/32]&bit != 0:
		// The program has called signal.Ignore.
	case sig.wanted[s/32]&bit != 0:
		// Mark the signal as pending, and wake the goroutine of package os/signal if it is waiting.
		sig.mask[s/32] |= bit
		if gp := gyreHost.signals.ptr(); gp != nil {
			gyreHost.signals = 0
			goready(gp, 0)
		}
	case s == _SIGKILL, sigtable[s].flags&_SigKill != 0:
		systemstack(func() {
			if s != _SIGKILL { // which has no handler
				setsig(s, _SIG_DFL)
			}
			dieFromSignal(s)
		})
	case sigtable[s].flags&(_SigThrow|_SigPanic) != 0:
		systemstack(func() { print(sigtable[s].name, "\n") })
		fatalthrow(throwTypeUser)
	}
}
