package runtime

import "unsafe"

// An exhaustive search does not preempt between plain memory accesses. It logs them, so that package dpor can detect
// data races: conflicting accesses that happens-before does not order. The accesses of the standard library are logged
// only in a build in which all its atomic operations are visible too.

// gyreLogging is set while a run of an exhaustive search logs its events.
//
//go:linkname gyreLogging
var gyreLogging bool

// gyreRecentAccesses caches the latest plain accesses, so that repetitions within one epoch are logged only once.
var gyreRecentAccesses [1 << 10]gyrePlainAccess

type gyrePlainAccess struct {
	object, size uintptr
	op           uint32
	epoch        uint64
}

// gyreLogsLibraries reports whether the standard library is instrumented, so that its accesses are logged too.
func gyreLogsLibraries() bool { return gyre.shared.modes&gyreModeLogLibraries != 0 }

// gyreLogPlain logs a plain read or write for data race detection.
func gyreLogPlain(p unsafe.Pointer, size uintptr, op uint32) { gyreLogPlainAs(uintptr(p), size, op) }

// gyreLogPlainAs logs an unsynchronised read or write of size bytes at object, so that the search of all interleavings
// can detect data races. op is gyreOpReadPlain or gyreOpWritePlain, possibly with flags. It skips the goroutine's own
// stack, and accesses that were already logged since the last synchronisation event. An access of more than a megabyte
// marks the log as incomplete (gyreDPOR.overflow), after which nothing is logged.
func gyreLogPlainAs(object, size uintptr, op uint32) {
	const largest = 1 << 20
	gp := getg()
	onOwnStack := object >= gp.stack.lo && object < gp.stack.hi
	if onOwnStack || object == 0 || size == 0 || gyreDPOR.overflow {
		return
	}
	if gyreIsUnscheduled(gp) { // it runs outside any bubble
		op |= gyreUnscheduled
	} else if !gyreCanPreempt(gp) { // the runtime is at work, or gp is not under the control of the search
		return
	}
	access := gyrePlainAccess{object, size, op, gyreDPOR.epoch}
	// Skip a repeated access. gyreRecentAccesses is a direct-mapped cache, whose entries stop matching when
	// synchronisation advances the epoch.
	seen := &gyreRecentAccesses[(object/4+uintptr(op))%uintptr(len(gyreRecentAccesses))]
	if *seen == access {
		return
	}

	caller := gyreFindCaller()
	byUser := caller.class == gyreCodeUser
	if byUser && op == gyreOpWritePlain { // a write shows that the test is not busy-waiting
		gyreDPOR.sinceProgress = 0
	}
	// The accesses of the standard library count only in a build that instruments it, and outside critical sections.
	byLoggedLibrary := caller.class == gyreCodeLibrary && gyreLogsLibraries() && gp.gyreCritical == 0
	if byUser || byLoggedLibrary {
		*seen = access
		gyreDPOR.overflow = size > largest
		gyreLogAccess(op, uint32(size), object, caller.pc)
	}
}

// gyreLogCopy logs a copy as a plain read and a plain write. Either pointer may be nil.
func gyreLogCopy(to, from unsafe.Pointer, size uintptr) {
	gyreLogPlain(from, size, gyreOpReadPlain)
	gyreLogPlain(to, size, gyreOpWritePlain)
}

// gyreLogMap logs a plain access to a map. Its first byte stands for the whole map, so a change also reads it: the
// other entries stay as they were.
//
//go:linkname gyreLogMap
func gyreLogMap(m unsafe.Pointer, changes bool) {
	gyreLogPlain(m, 1, gyreOpReadPlain)
	if changes {
		gyreLogPlain(m, 1, gyreOpWritePlain)
	}
}

// gyreAccessPool is called before a sync.Pool is used. Only uses by user code are accesses: the standard library
// does not care what its own pools return.
//
//go:linkname gyreAccessPool
func gyreAccessPool(pool unsafe.Pointer) {
	if gyreExhaustive() && gyreUserPC() != 0 {
		gyreAccess(pool, gyreOpWrite, 0)
	}
}

// gyreDropsLibraryItem reports whether Pool.Put drops an item of the standard library. Its pools are no accesses, so an
// item that went from one goroutine to another would look like a data race.
//
//go:linkname gyreDropsLibraryItem
func gyreDropsLibraryItem() bool {
	return gyreLogging && gyreLogsLibraries() && gyreMeasuring == 0 && gyreUserPC() == 0
}
