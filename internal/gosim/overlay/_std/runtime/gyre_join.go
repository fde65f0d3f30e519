package runtime

import _ "unsafe" // for go:linkname

// A simulated program may start others. Each child joins the simulation by connecting to the socket that GYRE_JOIN
// names and receives its own gyreSharedMem and gyreWire. The connection then serves as its handoff socket.

// gyreEnv holds what the environment says about the connection to the simulator.
var gyreEnv struct {
	wire, handoff int32  // the descriptors of the gyreWire and of the handoff socket, or -1
	join          string // the path of the socket at which child processes join
	joined        bool   // this process was started by another simulated program
}

// gyreTakeEnv removes a variable from the environment, and returns its value.
func gyreTakeEnv(name string) string {
	for i, e := range envs {
		if n := len(name); len(e) > n && e[:n] == name && e[n] == '=' {
			envs = append(envs[:i:i], envs[i+1:]...)
			return e[n+1:]
		}
	}
	return ""
}

// gyreQuery sends a message to the simulator and waits for its reply.
//
//go:linkname gyreQuery
func gyreQuery(kind uint32, conn uint64, body []byte) uint64 {
	gyreHost.wire.reply = 0
	gyreSend(kind, conn, body)
	gyreFlush()
	return gyreHost.wire.reply
}

// gyreJoinPath returns the path of the socket at which child processes join the simulation.
//
//go:linkname gyreJoinPath
func gyreJoinPath() string { return gyreEnv.join }

// gyreProcIndex returns the index of this process among those of its simulated host.
//
//go:linkname gyreProcIndex
func gyreProcIndex() uint64 {
	if gyreHost.wire == nil {
		return 0
	}
	return gyreHost.wire.index
}

// gyreParentIndex returns the index of the process that started this one, or -1.
//
//go:linkname gyreParentIndex
func gyreParentIndex() int {
	return int(gyreHost.wire.parent) - 1
}

// gyreHasSiblings reports whether other simulated processes run on the same host.
//
//go:linkname gyreHasSiblings
func gyreHasSiblings() bool { return gyreHost.wire != nil && gyreHost.wire.hasSiblings != 0 }

// gyreNotePipeIO notes I/O that may unblock another process of the same host, which the simulator then has to
// wake.
//
//go:linkname gyreNotePipeIO
func gyreNotePipeIO() {
	if gyreHost.wire.hasSiblings != 0 {
		gyreHost.wire.piped = 1
	}
}

// gyreHasNativeChildren reports whether the host has processes that are not simulated.
//
//go:linkname gyreHasNativeChildren
func gyreHasNativeChildren() bool { return gyreHost.wire != nil && gyreHost.wire.hasNative != 0 }

// gyreAwaitNativeChildren waits until all processes of the host that are not simulated are blocked. They may unblock
// simulated ones meanwhile, which the simulator then has to wake.
//
//go:linkname gyreAwaitNativeChildren
func gyreAwaitNativeChildren() {
	if gyreHasNativeChildren() {
		gyreNotePipeIO()
		gyreFlush()
	}
}

// gyreSortReady orders goroutines whose I/O is ready, youngest first. The kernel's order is not deterministic if a
// process of several threads has exited: whether its pidfd or its pipes are ready first depends on which thread ends
// last.
func gyreSortReady(list gList) (sorted gList) {
	// This is a selection sort: each pass pushes the oldest remaining goroutine onto the front of the result.
	for !list.empty() {
		oldest, rest := list.pop(), gList{}
		for !list.empty() {
			gp := list.pop()
			if gp.goid < oldest.goid {
				gp, oldest = oldest, gp
			}
			rest.push(gp)
		}
		sorted.push(oldest)
		list = rest
	}
	return sorted
}

// gyreSleep is time.Sleep for packages that cannot import time.
//
//go:linkname gyreSleep
func gyreSleep(ns int64) { timeSleep(ns) }

// gyreMaybeActAsSleep turns a child process that was started under the name "sleep" into sleep(1) on virtual time,
// and then exits. Shell scripts find such a link first in their PATH; the real command would sleep in real time.
// In any other process it does nothing.
func gyreMaybeActAsSleep() {
	if !gyreEnv.joined || len(argslice) < 2 {
		return
	}
	if name := argslice[0]; name != "sleep" && name != "/bin/sleep" && name != "/usr/bin/sleep" {
		return
	}
	// Parse the duration: a decimal number of seconds with an optional unit, such as 0.5 or 2m, or "infinity".
	// nanos is the fractional part, and digitNanos is the place value of its latest digit.
	seconds, nanos, digitNanos, inFraction := int64(0), int64(0), int64(1_000_000_000), false
	for _, c := range []byte(argslice[1]) {
		switch {
		case c == '.':
			inFraction = true
		case c >= '0' && c <= '9' && inFraction:
			digitNanos /= 10
			nanos += int64(c-'0') * digitNanos
		case c >= '0' && c <= '9':
			seconds = 10*seconds + int64(c-'0')
		case c == 'm':
			seconds, nanos = 60*seconds, 60*nanos
		case c == 'h':
			seconds, nanos = 3600*seconds, 3600*nanos
		case c == 'd':
			seconds, nanos = 86400*seconds, 86400*nanos
		case c == 'i': // of "infinity", for which a hundred years will do
			seconds = 100 * 365 * 86400
		}
	}
	timeSleep(seconds*1_000_000_000 + nanos)
	exit(0)
}
