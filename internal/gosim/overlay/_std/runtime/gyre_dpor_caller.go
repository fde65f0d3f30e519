package runtime

import (
	"internal/abi"
	"internal/stringslite"
	"unsafe"
)

// This file tells whose code makes an access: the user's, that of package testing or that of another library.

// gyreUserPC returns the program counter in user code that called into the runtime, directly or through helpers
// such as package slices. It returns 0 if the call came from the rest of the standard library.
//
//go:noinline
func gyreUserPC() uintptr {
	var pcs [8]uintptr
	for _, pc := range pcs[:fpTracebackPCs(unsafe.Pointer(getfp()), pcs[:])] {
		switch gyreClassifyPC(pc) { // frames of other classes act for their callers, and are skipped
		case gyreCodeUser:
			return pc
		case gyreCodeLibrary, gyreCodeTesting, gyreCodeMapOrPool:
			return 0
		}
	}
	return 0
}

// A gyreCaller describes the code that makes an access.
type gyreCaller struct {
	class       uintptr // that of the innermost function that does not merely act for its caller
	callsAtomic bool    // that function calls one of gyre_atomic.go itself
	pc          uintptr // the position in the user's code or, if none is near, in that function
}

// gyreFindCaller walks up the running goroutine's stack to find out whose code is accessing a shared object: the
// user's, that of package testing or that of another part of the standard library. The search of all interleavings
// needs this to decide whether the access counts, and to report a position that the user recognises.
//
// The result has the class of the innermost function that acts on its own behalf. Its pc is that of the innermost frame
// of user code or, if there is none within maxDepth frames, a position in that function.
//
//go:noinline
func gyreFindCaller() (caller gyreCaller) {
	const maxDepth = 24
	var pcs [maxDepth]uintptr
	depth := fpTracebackPCs(unsafe.Pointer(getfp()), pcs[:])
	calleeClass := uintptr(gyreCodeRuntime) // of the function that the current frame has called
	for _, pc := range pcs[:depth] {
		class := gyreClassifyPC(pc)
		// The runtime, package sync/atomic and helpers such as package slices only act on behalf of their callers.
		actsForCaller := class <= gyreCodeHelper
		if caller.pc == 0 && !actsForCaller {
			caller = gyreCaller{class: class, callsAtomic: calleeClass == gyreCodeAtomic, pc: pc}
		}
		if class == gyreCodeUser {
			caller.pc = gyreSkipInlined(pc) // in case a function of the standard library is inlined at pc
			break
		}
		calleeClass = class
	}
	return caller
}

// gyreInlinedCache caches the results of gyreSkipInlined.
var gyreInlinedCache [1 << 12]struct{ pc, own uintptr }

// gyreSkipInlined takes a return address in a function of the user. If a function of the standard library is inlined
// there, it returns an address whose position is the call of that function.
func gyreSkipInlined(pc uintptr) uintptr {
	cached := &gyreInlinedCache[pc%uintptr(len(gyreInlinedCache))]
	if cached.pc == pc {
		return cached.own
	}
	cached.pc, cached.own = pc, pc
	// A return address is just past its call, hence the -1 here and the +1 below.
	for u, frame := newInlineUnwinder(findfunc(pc), pc-1); frame.valid(); frame = u.next(frame) {
		if file, _ := u.fileLine(frame); !gyreIsInGoroot(file) {
			cached.own = frame.pc + 1
			break
		}
	}
	return cached.own
}

// gyreIsInGoroot reports whether a file belongs to the standard library. It finds GOROOT from the file of Gosched, and
// so always reports false with -trimpath.
func gyreIsInGoroot(file string) bool {
	gosched := findfunc(abi.FuncPCABIInternal(Gosched))
	root, _ := funcline1(gosched, gosched.entry(), false)
	root = stringslite.TrimSuffix(root, "runtime/proc.go")
	return root != "" && stringslite.HasPrefix(file, root)
}

// The classes of code that gyreClassifyPC distinguishes. Their order matters.
const (
	gyreCodeRuntime   = iota
	gyreCodeAtomic    // the functions of gyre_atomic.go
	gyreCodeHelper    // acts on behalf of its caller, as package slices does
	gyreCodeMapOrPool // the internals of sync.Map and sync.Pool
	gyreCodeTesting
	gyreCodeLibrary
	gyreCodeUser
)

// gyreClassCache caches the results of gyreClassifyPC.
var gyreClassCache [1 << 12]struct{ pc, whose uintptr }

// gyreClassifyPC tells whose code is at pc, such as the user's or the runtime's, and returns one of the gyreCode
// constants. It goes by the name and the file of the function. Code that fits no other class, or is unknown, counts as
// gyreCodeLibrary. Results are cached, because a search of all interleavings asks at every access to shared memory.
func gyreClassifyPC(pc uintptr) uintptr {
	cached := &gyreClassCache[pc%uintptr(len(gyreClassCache))]
	if cached.pc == pc {
		return cached.whose
	}
	f, class := findfunc(pc), uintptr(gyreCodeLibrary)
	if !f.valid() {
		return class
	}
	file, _ := funcline1(f, f.entry(), false)
	switch name, hasPrefix := funcname(f), stringslite.HasPrefix; {
	case hasPrefix(name, "sync/atomic.") && (stringslite.HasSuffix(file, "gyre_atomic.go") ||
		stringslite.HasSuffix(file, "gyre_race_atomic.go")):
		class = gyreCodeAtomic
	case hasPrefix(name, "testing."):
		class = gyreCodeTesting
	case hasPrefix(name, "runtime."), hasPrefix(name, "internal/runtime/"),
		stringslite.HasSuffix(file, "runtime/atomic_pointer.go"):
		class = gyreCodeRuntime
	case hasPrefix(name, "sync.(*Pool).pin"), hasPrefix(name, "sync.(*pool"), hasPrefix(name, "internal/sync."):
		class = gyreCodeMapOrPool
	case hasPrefix(name, "sync."), hasPrefix(name, "sync/atomic."), hasPrefix(name, "slices."), hasPrefix(name, "maps."):
		class = gyreCodeHelper
	case !gyreIsInternalFunc(name) && !gyreIsInGoroot(file):
		class = gyreCodeUser
	}
	cached.pc, cached.whose = pc, class
	return class
}
