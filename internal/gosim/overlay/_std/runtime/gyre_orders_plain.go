package runtime

import (
	"internal/abi"
	"internal/stringslite"
	"unsafe"
)

// Where every order is played, nobody is interrupted between plain reads and writes. They are recorded, so that package
// orders sees if that would have made a difference. Those of the standard library are not: it also synchronises in ways
// that leave no record.

// gyreWatches says that they are recorded now.
//
//go:linkname gyreWatches
var gyreWatches bool

// gyreRepeated has the latest ones, since most are repeated before the next record of another kind.
var gyreRepeated [1 << 10]gyreUse

type gyreUse struct {
	object, size uintptr
	how          uint32
	epoch        uint64
}

// gyrePlainTouch records a plain read or write of memory that others may use, too.
func gyrePlainTouch(p unsafe.Pointer, size uintptr, how uint32) {
	const largest = 1 << 20
	gp, object := getg(), uintptr(p)
	if object >= gp.stack.lo && object < gp.stack.hi || p == nil || size == 0 || gyreEvery.full || !gyreHolds(gp) {
		return
	}
	use := gyreUse{object, size, how, gyreEvery.epoch}
	seen := &gyreRepeated[(object/4+uintptr(how))%uintptr(len(gyreRepeated))]
	if *seen == use {
		return
	}
	if place := gyreCaller(); place != 0 {
		*seen, gyreEvery.full = use, size > largest
		gyreTouched(how, uint32(size), object, place)
	}
}

func gyreCopies(to, from unsafe.Pointer, size uintptr) {
	gyrePlainTouch(from, size, gyreToReadPlain)
	gyrePlainTouch(to, size, gyreToWritePlain)
}

// gyreUsesMap lets the first byte of a map stand for all of it.
//
//go:linkname gyreUsesMap
func gyreUsesMap(m unsafe.Pointer, changes bool) {
	how := uint32(gyreToReadPlain)
	if changes {
		how = gyreToWritePlain
	}
	gyrePlainTouch(m, 1, how)
}

// gyrePools is called before a sync.Pool is used. The standard library does not care what its own pools return.
//
//go:linkname gyrePools
func gyrePools(pool unsafe.Pointer) {
	if gyreEach() && gyreCaller() != 0 {
		gyreTouch(pool, gyreToWrite, 0)
	}
}

// gyreCaller returns the place that has called the runtime or a helper, or 0 if that is in the standard library.
//
//go:noinline
func gyreCaller() uintptr {
	var places [8]uintptr
	for _, pc := range places[:fpTracebackPCs(unsafe.Pointer(getfp()), places[:])] {
		switch gyreWhose(pc) {
		case gyreOfProgram:
			return pc
		case gyreOfLibrary, gyreOfTable:
			return 0
		}
	}
	return 0
}

// gyreInSync reports whether an atomic operation is part of one of sync.Map or sync.Pool, which is a single touch.
//
//go:noinline
func gyreInSync() bool {
	var places [8]uintptr
	for _, pc := range places[:fpTracebackPCs(unsafe.Pointer(getfp()), places[:])] {
		if whose := gyreWhose(pc); whose >= gyreOfTable {
			return whose == gyreOfTable
		}
	}
	return false
}

// Whose code an instruction is.
const (
	gyreOfRuntime = iota
	gyreOfHelper  // what it does, it does for its caller
	gyreOfTable   // the inside of sync.Map and sync.Pool
	gyreOfLibrary
	gyreOfProgram
)

// gyreOwners remembers what gyreWhose has returned.
var gyreOwners [1 << 12]struct{ pc, whose uintptr }

func gyreWhose(pc uintptr) uintptr {
	known := &gyreOwners[pc%uintptr(len(gyreOwners))]
	if known.pc == pc {
		return known.whose
	}
	f, own, whose := findfunc(pc), findfunc(abi.FuncPCABIInternal(Gosched)), uintptr(gyreOfLibrary)
	if !f.valid() {
		return whose
	}
	file, _ := funcline1(f, f.entry(), false)
	root, _ := funcline1(own, own.entry(), false)
	root = stringslite.TrimSuffix(root, "runtime/proc.go") // nothing is left with -trimpath
	switch name, has := funcname(f), stringslite.HasPrefix; {
	case has(name, "runtime."), has(name, "internal/runtime/"), stringslite.HasSuffix(file, "runtime/atomic_pointer.go"):
		whose = gyreOfRuntime
	case has(name, "sync.(*Pool).pin"), has(name, "sync.(*pool"), has(name, "sync.(*Map)."), has(name, "internal/sync."):
		whose = gyreOfTable
	case has(name, "sync."), has(name, "sync/atomic."), has(name, "slices."), has(name, "maps."):
		whose = gyreOfHelper
	case !gyreLibrary(name) && (root == "" || !has(file, root)):
		whose = gyreOfProgram
	}
	known.pc, known.whose = pc, whose
	return whose
}
