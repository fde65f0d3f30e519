package runtime

import "unsafe"

// This file writes the event log of an exhaustive search, which package overlay decodes for package dpor. The log takes
// the place of the trace in the shared memory. It consists of 32-bit words. The low byte of an event's first word is
// its type.
const (
	// A step continues with the goroutine that takes it and with those that could have, terminated by 0.
	gyreEventStep = 1 + iota
	// An access has its kind and flags in the higher bits. It continues with a number, two words for the object, two for
	// the program counter, and the object's shape.
	gyreEventAccess
	// The choice of a select continues with the case that it takes and with the ready ones, terminated by 0.
	gyreEventCase
)

// The kinds of accesses. They must match package dpor and the numbers in package sync.
const (
	gyreOpRead = iota
	gyreOpWrite
	gyreOpLock
	gyreOpUnlock
	gyreOpAdd
	gyreOpDone
	gyreOpWait
	gyreOpReadPlain
	gyreOpWritePlain
	gyreOpStart
	gyreOpWake
	gyreOpIdle
	gyreOpTryLock
	gyreOpReadLock
	gyreOpReadUnlock
	gyreOpExclude
	gyreOpAwaitReaders
	gyreOpAwait
	gyreOpResume
	gyreOpYield
	gyreOpMakeChan
)

// The flags of an access. They must match package overlay.
const (
	gyrePending       = 1 << (8 + iota) // the goroutine stops in front of the operation
	gyreBeginsStep                      // it begins a step that no other goroutine could have taken
	gyreUnscheduled                     // it is made outside any bubble
	gyreLibraryAtomic                   // it is an atomic operation that the normal build has as an instruction
)

// The classes of objects that are read or written. They must match package dpor.
const (
	gyreAtomic = 1 + iota
	_          // files, see package syscall
	gyreSockets
	gyreAbandonedCase
	gyreChanSend
	gyreChanReceive
	gyreBlockingReceive
	gyreFailedTryLock
	gyreMapUpdate
	gyrePart
	gyreParallelTest
)

// The values of gyreSharedMem.logState.
const (
	gyreLogNotStarted = iota
	gyreLogRecording
	gyreLogOverflowed
	gyreLogFinished
)

// gyreLogWords appends words to the event log while recording is on. If events have to be dropped and the run has had
// a choice, it marks the log as overflowed, so that the driver does not claim to have covered all interleavings.
//
//go:nosplit
func gyreLogWords(words ...uint32) {
	shared, run := gyre.shared, &gyreDPOR
	if shared.logState != gyreLogRecording {
		return
	}
	// The log is kept in the byte array shared.trace, of which logLen bytes are used.
	const wordSize = 4
	if run.overflow || shared.logLen+wordSize*uint64(len(words)) > uint64(len(shared.trace)) {
		run.overflow = true
		if run.hadChoice {
			shared.logState = gyreLogOverflowed
		}
		return
	}
	for _, w := range words {
		(*[len(shared.trace) / wordSize]uint32)(unsafe.Pointer(&shared.trace))[shared.logLen/wordSize] = w
		shared.logLen += wordSize
	}
}

// gyreLogAccess appends an access to an object to the event log, from which the search of all interleavings derives the
// schedules to try next. Unlike gyreAccess it is no scheduling point. op is the kind of the access, possibly with
// flags. The meaning of detail depends on op; it may be a size or a kind of object. pc is where the access is made.
func gyreLogAccess(op, detail uint32, object, pc uintptr) {
	const kindMask = 0xff // the flags are in the higher bits
	stableID := uint32(0) // identifies the object across runs, in which its address differs
	// A repeated read or write of memory is logged only once per epoch, so each synchronisation must begin a new epoch.
	switch op & kindMask {
	case gyreOpReadPlain, gyreOpWritePlain:
		// An ordinary read or write of memory does not synchronise.
	case gyreOpStart, gyreOpWake, gyreOpIdle, gyreOpResume: // these show that the test is not spinning
		gyreDPOR.sinceProgress = 0
		gyreDPOR.epoch++
	default: // an operation on a lock, a channel or the like
		stableID = gyreShape(object)
		gyreDPOR.epoch++
	}
	pc = gyrePortablePC(pc)
	// The log consists of 32-bit words, so addresses take two. The low byte of the first is the type of the event.
	gyreLogWords(gyreEventAccess|op<<8, detail, uint32(object), uint32(object>>32), uint32(pc), uint32(pc>>32), stableID)
}

// gyrePortablePC returns a program counter that is the same in each process. macOS and Windows load a program at a
// random address, so there it counts from gyreTextStart. An unknown program counter is 0, and stays so.
func gyrePortablePC(pc uintptr) uintptr {
	if GOOS == "linux" || pc == 0 {
		return pc
	}
	return pc - firstmoduledata.text + gyreTextStart
}

// gyreTextStart must match textStart in package overlay.
const gyreTextStart = 1 << 22

// gyreShape returns a number that an object has in every run, although its address changes: a hash of the size of its
// allocation and its offset there. It is 0 for all objects that have no such number.
func gyreShape(object uintptr) uint32 {
	data := &firstmoduledata
	if object >= data.noptrdata && object < data.enoptrbss {
		return uint32(gyreMix(uint64(object - data.noptrdata)))
	}
	// Several tiny objects share an allocation, in the order in which they are made.
	if s := spanOfHeap(object); s != nil && s.spanclass != tinySpanClass {
		return uint32(gyreMix(uint64(s.elemsize<<32 | (object-s.base())%s.elemsize)))
	}
	return 0
}

// gyreLogForcedStep logs a step that only the given goroutine could take.
func gyreLogForcedStep(goroutine uint32) {
	gyreDPOR.epoch++
	gyreDPOR.steps++
	gyreLogWords(gyreEventStep, goroutine, 0)
}

// logStep logs a scheduling choice for the search of all interleavings: next runs after gp. The event also lists all
// goroutines that could have run, the default first, terminated by 0. These include gp only if it can continue.
func (d *gyreSched) logStep(gp, next *g, canContinue bool) {
	gyreDPOR.epoch++
	gyreDPOR.steps++
	gyreLogWords(gyreEventStep, next.gyreID)
	choices := 0
	if canContinue {
		gyreLogWords(gp.gyreID)
		choices++
	}
	for i := range d.n {
		if other := d.at(i); other != gp && d.enabled(other) {
			gyreLogWords(other.gyreID)
			choices++
		}
	}
	gyreDPOR.hadChoice = gyreDPOR.hadChoice || choices > 1
	gyreLogWords(0)
}
