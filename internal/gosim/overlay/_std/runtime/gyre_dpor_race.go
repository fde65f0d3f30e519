package runtime

import (
	"internal/abi"
	"internal/stringslite"
	"unsafe"
)

// An exhaustive search does not preempt between plain memory accesses. It logs them, so that package dpor can detect
// data races: conflicting accesses that happens-before does not order. Accesses by the standard library are left out,
// because it also synchronises in ways that are not logged.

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

// gyreLogPlain logs a plain read or write by user code for data race detection. It skips the goroutine's own stack
// and accesses that were already logged since the last synchronisation event. A very large access marks the log as
// incomplete.
func gyreLogPlain(p unsafe.Pointer, size uintptr, op uint32) {
	const largest = 1 << 20
	gp, object := getg(), uintptr(p)
	if object >= gp.stack.lo && object < gp.stack.hi || p == nil || size == 0 || gyreDPOR.overflow || !gyreCanPreempt(gp) {
		return
	}
	access := gyrePlainAccess{object, size, op, gyreDPOR.epoch}
	// gyreRecentAccesses is a direct-mapped cache. An entry stops matching when synchronisation advances the epoch.
	seen := &gyreRecentAccesses[(object/4+uintptr(op))%uintptr(len(gyreRecentAccesses))]
	if *seen == access {
		return
	}
	if pc := gyreUserPC(); pc != 0 {
		*seen, gyreDPOR.overflow = access, size > largest
		gyreLogAccess(op, uint32(size), object, pc)
	}
}

// gyreLogCopy logs a copy as a plain read and a plain write. Either pointer may be nil.
func gyreLogCopy(to, from unsafe.Pointer, size uintptr) {
	gyreLogPlain(from, size, gyreOpReadPlain)
	gyreLogPlain(to, size, gyreOpWritePlain)
}

// gyreLogMap logs a plain access to a map. Its first byte stands for the whole map.
//
//go:linkname gyreLogMap
func gyreLogMap(m unsafe.Pointer, changes bool) {
	op := uint32(gyreOpReadPlain)
	if changes {
		op = gyreOpWritePlain
	}
	gyreLogPlain(m, 1, op)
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

// gyreUserPC returns the program counter in user code that called into the runtime, directly or through helpers
// such as package slices. It returns 0 if the call came from the rest of the standard library.
//
//go:noinline
func gyreUserPC() uintptr {
	var pcs [8]uintptr
	for _, pc := range pcs[:fpTracebackPCs(unsafe.Pointer(getfp()), pcs[:])] {
		switch gyreClassifyPC(pc) {
		case gyreCodeUser:
			return pc
		case gyreCodeLibrary, gyreCodeMapOrPool:
			return 0
		}
	}
	return 0
}

// gyreInsideMapOrPool reports whether the current atomic operation is part of an operation of sync.Map or
// sync.Pool, which counts as a single access.
//
//go:noinline
func gyreInsideMapOrPool() bool {
	var pcs [8]uintptr
	for _, pc := range pcs[:fpTracebackPCs(unsafe.Pointer(getfp()), pcs[:])] {
		if class := gyreClassifyPC(pc); class >= gyreCodeMapOrPool {
			return class == gyreCodeMapOrPool
		}
	}
	return false
}

// The classes of code that gyreClassifyPC distinguishes. Their order matters.
const (
	gyreCodeRuntime   = iota
	gyreCodeHelper    // acts on behalf of its caller, as package slices does
	gyreCodeMapOrPool // the internals of sync.Map and sync.Pool
	gyreCodeLibrary
	gyreCodeUser
)

// gyreClassCache caches the results of gyreClassifyPC.
var gyreClassCache [1 << 12]struct{ pc, whose uintptr }

// gyreClassifyPC returns the class of the code at pc, gyreCodeRuntime to gyreCodeUser, from its function's name and
// file. It finds GOROOT from the file name of Gosched. Results are cached, because this runs at every access.
func gyreClassifyPC(pc uintptr) uintptr {
	cached := &gyreClassCache[pc%uintptr(len(gyreClassCache))]
	if cached.pc == pc {
		return cached.whose
	}
	f, gosched, class := findfunc(pc), findfunc(abi.FuncPCABIInternal(Gosched)), uintptr(gyreCodeLibrary)
	if !f.valid() {
		return class
	}
	file, _ := funcline1(f, f.entry(), false)
	root, _ := funcline1(gosched, gosched.entry(), false)
	root = stringslite.TrimSuffix(root, "runtime/proc.go") // empty with -trimpath
	switch name, has := funcname(f), stringslite.HasPrefix; {
	case has(name, "runtime."), has(name, "internal/runtime/"), stringslite.HasSuffix(file, "runtime/atomic_pointer.go"):
		class = gyreCodeRuntime
	case has(name, "sync.(*Pool).pin"), has(name, "sync.(*pool"), has(name, "sync.(*Map)."), has(name, "internal/sync."):
		class = gyreCodeMapOrPool
	case has(name, "sync."), has(name, "sync/atomic."), has(name, "slices."), has(name, "maps."):
		class = gyreCodeHelper
	case !gyreIsInternalFunc(name) && (root == "" || !has(file, root)):
		class = gyreCodeUser
	}
	cached.pc, cached.whose = pc, class
	return class
}
