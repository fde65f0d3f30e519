package runtime

import "unsafe"

// In an exhaustive search one process runs the test repeatedly, and gets the schedule of each run from the driver.

// gyreStartLog starts the event log of an exhaustive search when the test function is called. The goroutines of
// package testing that ran earlier are left out, because they would only multiply the interleavings.
//
//go:linkname gyreStartLog
func gyreStartLog() {
	if !gyreLogging {
		gyreDPOR = gyreDPORState{epoch: gyreDPOR.epoch + 1}
	}
	// driverFD is the socket to the process that runs the search.
	if shared := gyre.shared; gyreExhaustive() && shared.driverFD != 0 && shared.logState == gyreLogNotStarted {
		shared.logLen, shared.logState, gyreLogging = 0, gyreLogRecording, true
		id := getg().gyreID
		if id == 0 { // it is in no bubble, and will open one
			const placeholderID = 1 << 28 // far above the IDs that bubbles assign
			id = placeholderID
		}
		gyreLogForcedStep(id)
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

// gyreStopLog ends the event log of a run, after giving goroutines that are still enabled a few chances to run.
// Disabled goroutines then attempt their operations and block, so that the leak check sees them.
//
// A goroutine is enabled if its next operation would not block.
func gyreStopLog() {
	const maxRounds = 8
	// Sleeping for a nanosecond of virtual time lets the other goroutines run.
	if gyreUniformSteps() && gyreHost.bubble != nil { // the usual last step must not depend on who else is enabled
		timeSleep(1)
	}
	for i, b := 0, gyreHost.bubble; i < maxRounds && b != nil && b.gyre.anyOtherEnabled(getg()); i++ {
		timeSleep(1) // let goroutines run that have just woken
	}
	gyreLogging = false
	if gyre.shared.logState == gyreLogRecording { // an overflow stays visible
		gyre.shared.logState = gyreLogFinished
	}
	if b := gyreHost.bubble; b != nil {
		b.gyre.enableAll = true
		if b.gyre.n > 0 {
			timeSleep(1)
		}
	}
}
