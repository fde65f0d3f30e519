package runtime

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
