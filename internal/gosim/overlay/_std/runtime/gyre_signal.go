package runtime

// gyreSignalRecv replaces signal_recv in a whole program: it returns the next pending signal. It waits by parking
// the goroutine and not in a system call, so that the bubble can become idle.
//
// A whole program is a process that runs entirely in virtual time. It can advance its clock only when all goroutines
// of its bubble are blocked.
func gyreSignalRecv() uint32 {
	for {
		// sig.mask is the set of pending signals. Remove and return the lowest.
		for s := range uint32(_NSIG) {
			if bit := uint32(1) << (s & 31); sig.mask[s/32]&bit != 0 {
				sig.mask[s/32] &^= bit
				return s
			}
		}
		// None is pending. Register as the goroutine that gyreDeliverSignal wakes, and park.
		gyreHost.signals.set(getg())
		noteclear(&sig.note)          // the handler of a real signal, as from a shell, may have set the note
		sig.state.Store(sigReceiving) // signal.Stop waits until the receiver is in this state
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
