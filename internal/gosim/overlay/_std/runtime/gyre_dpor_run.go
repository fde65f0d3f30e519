package runtime

import "unsafe"

// In an exhaustive search one process runs the test repeatedly, and gets the schedule of each run from the driver.

// gyreStartLog is called when the test function starts. In a search of all interleavings it begins the event log, from
// which the search derives the schedules to try next. The goroutines of package testing that ran earlier are left out,
// because they would only multiply the interleavings.
//
//go:linkname gyreStartLog
func gyreStartLog() {
	if !gyreLogging {
		// No log is being recorded, so a new run begins: reset the search's state. Only the epoch is kept and advanced,
		// which invalidates the cache of accesses that were already logged.
		gyreDPOR = gyreDPORState{epoch: gyreDPOR.epoch + 1}
	}
	// Log only if a parent process is searching (driverFD is the socket to it), and only once in each run.
	if shared := gyre.shared; gyreExhaustive() && shared.driverFD != 0 && shared.logState == gyreLogNotStarted {
		shared.logLen, shared.logState, gyreLogging = 0, gyreLogRecording, true
		id := getg().gyreID
		if id == 0 { // it is in no bubble, and will open one
			const placeholderID = 1 << 28 // far above the IDs that bubbles assign
			id = placeholderID
		}
		gyreLogForcedStep(id) // the log begins with this goroutine running
	}
}

// gyreAtSearchEnd is set by package testing, and called before the process of an exhaustive search exits.
//
//go:linkname gyreAtSearchEnd
var gyreAtSearchEnd func()

// gyreAwaitSchedule tells the driver, the parent process that runs the search, that this process is ready for a run. It
// blocks until the next schedule is in the shared memory, and exits when the driver closes the socket.
func gyreAwaitSchedule() {
	var ready [1]byte
	shared := gyre.shared
	// The word holds two descriptors, which are the same if the connection is a socket.
	toDriver, fromDriver := uintptr(shared.driverFD>>32), int32(shared.driverFD)
	write1(toDriver, noescape(unsafe.Pointer(&ready)), 1)
	if !gyreAwaitByte(fromDriver) {
		gyreAtSearchEnd()
		exit(0)
	}
	shared.logLen, shared.failed, shared.logState = 0, 0, gyreLogNotStarted
}

// gyreStopLog ends the event log of a run in a search of all interleavings. It first gives the goroutines that can
// still proceed a few chances to run, so that their accesses are logged. Afterwards it lets go of those that the search
// has held back because their next operation would block. They then really block, and the leak check sees them.
func gyreStopLog() {
	const (
		maxRounds = 8
		instant   = 1 // nanoseconds; even so short a sleep lets the other goroutines run
	)
	// Always sleep once, so that how the test ends does not depend on which other goroutines can run. Only schedules that
	// an earlier release saved lack this sleep.
	if gyreUniformSteps() && gyreHost.bubble != nil {
		timeSleep(instant)
	}
	for i, b := 0, gyreHost.bubble; i < maxRounds && b != nil && b.gyre.anyOtherEnabled(getg()); i++ {
		timeSleep(instant) // let goroutines run that have just woken
	}
	gyreLogging = false
	if gyre.shared.logState == gyreLogRecording { // an overflow stays visible
		gyre.shared.logState = gyreLogFinished
	}
	if b := gyreHost.bubble; b != nil {
		b.gyre.enableAll = true // hold no goroutine back
		if b.gyre.n > 0 {       // the run queue is not empty
			timeSleep(instant)
		}
	}
}
