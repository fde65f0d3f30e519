//go:build !race

package runtime

import (
	"internal/runtime/atomic"
	"internal/runtime/sys"
	"unsafe"
)

// This file implements the functions of package sync/atomic with a scheduling point before each operation. Only user
// code calls them: in the standard library the compiler still emits the instructions. gyre_race_atomic.go takes its
// place in a build with the race detector.
//
// The functions that modify a pointer call those for uintptr after the write barrier. There must be no preemption
// between the two, so StoreUintptr, SwapUintptr and CompareAndSwapUintptr check who calls them.

// gyreAtomicsArePoints reports whether atomic operations are scheduling points in this process. In the programs of a
// scenario's hosts they are not, so that such a program has the same schedules whether or not the compiler has turned
// the operations into calls.
func gyreAtomicsArePoints() bool { return gyreEnv.wire < 0 }

// gyreAtomicPoint is the scheduling point before an atomic write.
func gyreAtomicPoint() {
	if gyreAtomicsArePoints() {
		gyreFinePoint()
	}
}

// gyreAtomicPollPoint is the scheduling point before an atomic operation that programs repeat while they busy-wait.
func gyreAtomicPollPoint() {
	if gyreAtomicsArePoints() {
		gyrePollPoint()
	}
}

//go:linkname gyreAtomicLoadInt32 sync/atomic.LoadInt32
func gyreAtomicLoadInt32(p *int32) int32 {
	gyreAtomicPollPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpRead, gyreAtomic)
	return int32(atomic.Load((*uint32)(unsafe.Pointer(p))))
}

//go:linkname gyreAtomicStoreInt32 sync/atomic.StoreInt32
func gyreAtomicStoreInt32(p *int32, v int32) {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	atomic.Store((*uint32)(unsafe.Pointer(p)), uint32(v))
}

//go:linkname gyreAtomicSwapInt32 sync/atomic.SwapInt32
func gyreAtomicSwapInt32(p *int32, v int32) int32 {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return int32(atomic.Xchg((*uint32)(unsafe.Pointer(p)), uint32(v)))
}

//go:linkname gyreAtomicCompareAndSwapInt32 sync/atomic.CompareAndSwapInt32
func gyreAtomicCompareAndSwapInt32(p *int32, old, v int32) bool {
	gyreAtomicPollPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return atomic.Cas((*uint32)(unsafe.Pointer(p)), uint32(old), uint32(v))
}

//go:linkname gyreAtomicAddInt32 sync/atomic.AddInt32
func gyreAtomicAddInt32(p *int32, v int32) int32 {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return int32(atomic.Xadd((*uint32)(unsafe.Pointer(p)), v))
}

//go:linkname gyreAtomicAndInt32 sync/atomic.AndInt32
func gyreAtomicAndInt32(p *int32, v int32) int32 {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return int32(atomic.And32((*uint32)(unsafe.Pointer(p)), uint32(v)))
}

//go:linkname gyreAtomicOrInt32 sync/atomic.OrInt32
func gyreAtomicOrInt32(p *int32, v int32) int32 {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return int32(atomic.Or32((*uint32)(unsafe.Pointer(p)), uint32(v)))
}

//go:linkname gyreAtomicLoadUint32 sync/atomic.LoadUint32
func gyreAtomicLoadUint32(p *uint32) uint32 {
	gyreAtomicPollPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpRead, gyreAtomic)
	return atomic.Load(p)
}

//go:linkname gyreAtomicStoreUint32 sync/atomic.StoreUint32
func gyreAtomicStoreUint32(p *uint32, v uint32) {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	atomic.Store(p, v)
}

//go:linkname gyreAtomicSwapUint32 sync/atomic.SwapUint32
func gyreAtomicSwapUint32(p *uint32, v uint32) uint32 {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return atomic.Xchg(p, v)
}

//go:linkname gyreAtomicCompareAndSwapUint32 sync/atomic.CompareAndSwapUint32
func gyreAtomicCompareAndSwapUint32(p *uint32, old, v uint32) bool {
	gyreAtomicPollPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return atomic.Cas(p, old, v)
}

//go:linkname gyreAtomicAddUint32 sync/atomic.AddUint32
func gyreAtomicAddUint32(p *uint32, v uint32) uint32 {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return atomic.Xadd(p, int32(v))
}

//go:linkname gyreAtomicAndUint32 sync/atomic.AndUint32
func gyreAtomicAndUint32(p *uint32, v uint32) uint32 {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return atomic.And32(p, v)
}

//go:linkname gyreAtomicOrUint32 sync/atomic.OrUint32
func gyreAtomicOrUint32(p *uint32, v uint32) uint32 {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return atomic.Or32(p, v)
}

//go:linkname gyreAtomicLoadInt64 sync/atomic.LoadInt64
func gyreAtomicLoadInt64(p *int64) int64 {
	gyreAtomicPollPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpRead, gyreAtomic)
	return int64(atomic.Load64((*uint64)(unsafe.Pointer(p))))
}

//go:linkname gyreAtomicStoreInt64 sync/atomic.StoreInt64
func gyreAtomicStoreInt64(p *int64, v int64) {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	atomic.Store64((*uint64)(unsafe.Pointer(p)), uint64(v))
}

//go:linkname gyreAtomicSwapInt64 sync/atomic.SwapInt64
func gyreAtomicSwapInt64(p *int64, v int64) int64 {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return int64(atomic.Xchg64((*uint64)(unsafe.Pointer(p)), uint64(v)))
}

//go:linkname gyreAtomicCompareAndSwapInt64 sync/atomic.CompareAndSwapInt64
func gyreAtomicCompareAndSwapInt64(p *int64, old, v int64) bool {
	gyreAtomicPollPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return atomic.Cas64((*uint64)(unsafe.Pointer(p)), uint64(old), uint64(v))
}

//go:linkname gyreAtomicAddInt64 sync/atomic.AddInt64
func gyreAtomicAddInt64(p *int64, v int64) int64 {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return int64(atomic.Xadd64((*uint64)(unsafe.Pointer(p)), v))
}

//go:linkname gyreAtomicAndInt64 sync/atomic.AndInt64
func gyreAtomicAndInt64(p *int64, v int64) int64 {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return int64(atomic.And64((*uint64)(unsafe.Pointer(p)), uint64(v)))
}

//go:linkname gyreAtomicOrInt64 sync/atomic.OrInt64
func gyreAtomicOrInt64(p *int64, v int64) int64 {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return int64(atomic.Or64((*uint64)(unsafe.Pointer(p)), uint64(v)))
}

//go:linkname gyreAtomicLoadUint64 sync/atomic.LoadUint64
func gyreAtomicLoadUint64(p *uint64) uint64 {
	gyreAtomicPollPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpRead, gyreAtomic)
	return atomic.Load64(p)
}

//go:linkname gyreAtomicStoreUint64 sync/atomic.StoreUint64
func gyreAtomicStoreUint64(p *uint64, v uint64) {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	atomic.Store64(p, v)
}

//go:linkname gyreAtomicSwapUint64 sync/atomic.SwapUint64
func gyreAtomicSwapUint64(p *uint64, v uint64) uint64 {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return atomic.Xchg64(p, v)
}

//go:linkname gyreAtomicCompareAndSwapUint64 sync/atomic.CompareAndSwapUint64
func gyreAtomicCompareAndSwapUint64(p *uint64, old, v uint64) bool {
	gyreAtomicPollPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return atomic.Cas64(p, old, v)
}

//go:linkname gyreAtomicAddUint64 sync/atomic.AddUint64
func gyreAtomicAddUint64(p *uint64, v uint64) uint64 {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return atomic.Xadd64(p, int64(v))
}

//go:linkname gyreAtomicAndUint64 sync/atomic.AndUint64
func gyreAtomicAndUint64(p *uint64, v uint64) uint64 {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return atomic.And64(p, v)
}

//go:linkname gyreAtomicOrUint64 sync/atomic.OrUint64
func gyreAtomicOrUint64(p *uint64, v uint64) uint64 {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return atomic.Or64(p, v)
}

//go:linkname gyreAtomicLoadUintptr sync/atomic.LoadUintptr
func gyreAtomicLoadUintptr(p *uintptr) uintptr {
	gyreAtomicPollPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpRead, gyreAtomic)
	return atomic.Loaduintptr(p)
}

//go:linkname gyreAtomicStoreUintptr sync/atomic.StoreUintptr
func gyreAtomicStoreUintptr(p *uintptr, v uintptr) {
	gyreAccessUintptr(p, sys.GetCallerPC())
	atomic.Storeuintptr(p, v)
}

//go:linkname gyreAtomicSwapUintptr sync/atomic.SwapUintptr
func gyreAtomicSwapUintptr(p *uintptr, v uintptr) uintptr {
	gyreAccessUintptr(p, sys.GetCallerPC())
	return atomic.Xchguintptr(p, v)
}

//go:linkname gyreAtomicCompareAndSwapUintptr sync/atomic.CompareAndSwapUintptr
func gyreAtomicCompareAndSwapUintptr(p *uintptr, old, v uintptr) bool {
	gyreAccessUintptr(p, sys.GetCallerPC())
	return atomic.Casuintptr(p, old, v)
}

//go:linkname gyreAtomicAddUintptr sync/atomic.AddUintptr
func gyreAtomicAddUintptr(p *uintptr, v uintptr) uintptr {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return atomic.Xadduintptr(p, v)
}

//go:linkname gyreAtomicAndUintptr sync/atomic.AndUintptr
func gyreAtomicAndUintptr(p *uintptr, v uintptr) uintptr {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return atomic.Anduintptr(p, v)
}

//go:linkname gyreAtomicOrUintptr sync/atomic.OrUintptr
func gyreAtomicOrUintptr(p *uintptr, v uintptr) uintptr {
	gyreAtomicPoint()
	gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	return atomic.Oruintptr(p, v)
}

//go:linkname gyreAtomicLoadPointer sync/atomic.LoadPointer
func gyreAtomicLoadPointer(p *unsafe.Pointer) unsafe.Pointer {
	if !gyreIgnoresAccess() {
		gyreAtomicPollPoint()
	}
	gyreAccess(unsafe.Pointer(p), gyreOpRead, gyreAtomic)
	return atomic.Loadp(unsafe.Pointer(p))
}

// gyreAccessUintptr is the scheduling point before an atomic write to a uintptr. It skips calls from the runtime's
// pointer functions, which have had theirs before their write barrier.
func gyreAccessUintptr(p *uintptr, caller uintptr) {
	if gyre.shared != nil && gyreAtomicsArePoints() && gyreClassifyPC(caller) != gyreCodeRuntime {
		gyreExtraPoint()
		gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)
	}
}
