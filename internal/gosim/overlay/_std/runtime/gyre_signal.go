package runtime

import _ "unsafe" // for go:linkname

// gyreSignalRecv replaces signal_recv in a whole program: it returns the next pending signal. It waits by parking
// the goroutine and not in a system call, so that the bubble can become idle.
//
// A whole program is a process that runs entirely in virtual time. It can advance its clock only when all goroutines
// of its bubble are blocked.
func gyreSignalRecv() uint32 {
	for {
		for s := range uint32(_NSIG) {
			if bit := uint32(1) << (s & 31); sig.mask[s/32]&bit != 0 {
				sig.mask[s/32] &^= bit
				return s
			}
		}
		gyreHost.signals.set(getg())
		noteclear(&sig.note)          // a shell may have sent a real signal
		sig.state.Store(sigReceiving) // signal.Stop waits for that
		gopark(nil, nil, waitReasonSelectNoCases, traceBlockForever, 1)
		sig.state.Store(sigIdle)
	}
}

// gyreDeliverSignal delivers the simulated signal s. If the program has called signal.Notify for it, the signal is
// queued. If it neither wants nor ignores it, the default action applies, which may end the process.
//
//go:linkname gyreDeliverSignal
func gyreDeliverSignal(s uint32) {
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

// gyreWakeForRealSignal wakes the signal receiver if a real signal is pending, such as one that a shell script
// sent.
func gyreWakeForRealSignal() {
	for _, mask := range sig.mask {
		if gp := gyreHost.signals.ptr(); gp != nil && mask != 0 {
			gyreHost.signals = 0
			goready(gp, 0)
		}
	}
}
