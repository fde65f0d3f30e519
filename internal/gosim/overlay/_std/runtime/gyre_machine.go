package runtime

import _ "unsafe" // for go:linkname

// With gyreModeFixedMachine, the standard library gets the same answers about the machine wherever it runs. Runs that
// earlier releases saved lack the mode, and ask the real machine as they did then.

func gyreHasFixedMachine() bool {
	return gyre.shared != nil && gyre.shared.modes&gyreModeFixedMachine != 0
}

// gyreOnFixedMachine reports whether the running goroutine is simulated with that mode.
//
//go:linkname gyreOnFixedMachine
func gyreOnFixedMachine() bool { return gyreHasFixedMachine() && gyreSimulated() }

// gyreFixedCPUs returns the number of CPUs: one for a host, and several for a test.
func gyreFixedCPUs() int {
	if gyreEnv.wire >= 0 {
		return 1
	}
	return gyreCPUs
}

// gyreSetAwaitsExit says whether the I/O for which the calling goroutine waits is the exit of a child process.
//
//go:linkname gyreSetAwaitsExit
func gyreSetAwaitsExit(awaits bool) { getg().gyreAwaitsExit = awaits && gyreHasFixedMachine() }
