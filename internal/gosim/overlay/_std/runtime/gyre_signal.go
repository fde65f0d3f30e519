package runtime

import _ "unsafe" // for go:linkname

// gyreSignal returns the next signal for the program.
func gyreSignal() uint32 {
	for {
		for s := range uint32(_NSIG) {
			if bit := uint32(1) << (s & 31); sig.mask[s/32]&bit != 0 {
				sig.mask[s/32] &^= bit
				return s
			}
		}
		gyreHost.signals.set(getg())
		noteclear(&sig.note)          // a shell may have sent a signal for real
		sig.state.Store(sigReceiving) // signal.Stop waits for that
		gopark(nil, nil, waitReasonSelectNoCases, traceBlockForever, 1)
		sig.state.Store(sigIdle)
	}
}

// gyreSignalled delivers a signal, or does what it does to programs that do not expect it.
//
//go:linkname gyreSignalled
func gyreSignalled(s uint32) {
	bit := uint32(1) << (s & 31)
	switch {
	case sig.ignored[s/32]&bit != 0:
	case sig.wanted[s/32]&bit != 0:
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

// gyreShelled wakes who waits for signals, if a shell has sent one for real.
func gyreShelled() {
	for _, mask := range sig.mask {
		if gp := gyreHost.signals.ptr(); gp != nil && mask != 0 {
			gyreHost.signals = 0
			goready(gp, 0)
		}
	}
}
