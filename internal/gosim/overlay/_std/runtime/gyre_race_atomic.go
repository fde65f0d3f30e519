//go:build race

package runtime

import "unsafe"

// This file is gyre_atomic.go for builds with the race detector. The functions whose names begin with gyreRace are the
// detector's own, which the overlay has renamed.

// race.go declares the others.
func gyreRaceStoreUintptr(p *uintptr, v uintptr)
func gyreRaceSwapUintptr(p *uintptr, v uintptr) uintptr
func gyreRaceCompareAndSwapUintptr(p *uintptr, old, v uintptr) bool

//go:linkname gyreAtomicLoadInt32 sync/atomic.LoadInt32
//go:nosplit
func gyreAtomicLoadInt32(p *int32) int32 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpRead, true)
	return gyreLeaveAtomic(gyreRaceLoadInt32(p))
}

//go:linkname gyreAtomicStoreInt32 sync/atomic.StoreInt32
//go:nosplit
func gyreAtomicStoreInt32(p *int32, v int32) {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	gyreRaceStoreInt32(p, v)
	racefuncexit()
}

//go:linkname gyreAtomicSwapInt32 sync/atomic.SwapInt32
//go:nosplit
func gyreAtomicSwapInt32(p *int32, v int32) int32 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceSwapInt32(p, v))
}

//go:linkname gyreAtomicCompareAndSwapInt32 sync/atomic.CompareAndSwapInt32
//go:nosplit
func gyreAtomicCompareAndSwapInt32(p *int32, old, v int32) bool {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, true)
	return gyreLeaveAtomic(gyreRaceCompareAndSwapInt32(p, old, v))
}

//go:linkname gyreAtomicAddInt32 sync/atomic.AddInt32
//go:nosplit
func gyreAtomicAddInt32(p *int32, v int32) int32 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceAddInt32(p, v))
}

//go:linkname gyreAtomicAndInt32 sync/atomic.AndInt32
//go:nosplit
func gyreAtomicAndInt32(p *int32, v int32) int32 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceAndInt32(p, v))
}

//go:linkname gyreAtomicOrInt32 sync/atomic.OrInt32
//go:nosplit
func gyreAtomicOrInt32(p *int32, v int32) int32 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceOrInt32(p, v))
}

//go:linkname gyreAtomicLoadUint32 sync/atomic.LoadUint32
//go:nosplit
func gyreAtomicLoadUint32(p *uint32) uint32 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpRead, true)
	return gyreLeaveAtomic(gyreRaceLoadUint32(p))
}

//go:linkname gyreAtomicStoreUint32 sync/atomic.StoreUint32
//go:nosplit
func gyreAtomicStoreUint32(p *uint32, v uint32) {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	gyreRaceStoreUint32(p, v)
	racefuncexit()
}

//go:linkname gyreAtomicSwapUint32 sync/atomic.SwapUint32
//go:nosplit
func gyreAtomicSwapUint32(p *uint32, v uint32) uint32 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceSwapUint32(p, v))
}

//go:linkname gyreAtomicCompareAndSwapUint32 sync/atomic.CompareAndSwapUint32
//go:nosplit
func gyreAtomicCompareAndSwapUint32(p *uint32, old, v uint32) bool {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, true)
	return gyreLeaveAtomic(gyreRaceCompareAndSwapUint32(p, old, v))
}

//go:linkname gyreAtomicAddUint32 sync/atomic.AddUint32
//go:nosplit
func gyreAtomicAddUint32(p *uint32, v uint32) uint32 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceAddUint32(p, v))
}

//go:linkname gyreAtomicAndUint32 sync/atomic.AndUint32
//go:nosplit
func gyreAtomicAndUint32(p *uint32, v uint32) uint32 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceAndUint32(p, v))
}

//go:linkname gyreAtomicOrUint32 sync/atomic.OrUint32
//go:nosplit
func gyreAtomicOrUint32(p *uint32, v uint32) uint32 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceOrUint32(p, v))
}

//go:linkname gyreAtomicLoadInt64 sync/atomic.LoadInt64
//go:nosplit
func gyreAtomicLoadInt64(p *int64) int64 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpRead, true)
	return gyreLeaveAtomic(gyreRaceLoadInt64(p))
}

//go:linkname gyreAtomicStoreInt64 sync/atomic.StoreInt64
//go:nosplit
func gyreAtomicStoreInt64(p *int64, v int64) {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	gyreRaceStoreInt64(p, v)
	racefuncexit()
}

//go:linkname gyreAtomicSwapInt64 sync/atomic.SwapInt64
//go:nosplit
func gyreAtomicSwapInt64(p *int64, v int64) int64 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceSwapInt64(p, v))
}

//go:linkname gyreAtomicCompareAndSwapInt64 sync/atomic.CompareAndSwapInt64
//go:nosplit
func gyreAtomicCompareAndSwapInt64(p *int64, old, v int64) bool {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, true)
	return gyreLeaveAtomic(gyreRaceCompareAndSwapInt64(p, old, v))
}

//go:linkname gyreAtomicAddInt64 sync/atomic.AddInt64
//go:nosplit
func gyreAtomicAddInt64(p *int64, v int64) int64 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceAddInt64(p, v))
}

//go:linkname gyreAtomicAndInt64 sync/atomic.AndInt64
//go:nosplit
func gyreAtomicAndInt64(p *int64, v int64) int64 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceAndInt64(p, v))
}

//go:linkname gyreAtomicOrInt64 sync/atomic.OrInt64
//go:nosplit
func gyreAtomicOrInt64(p *int64, v int64) int64 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceOrInt64(p, v))
}

//go:linkname gyreAtomicLoadUint64 sync/atomic.LoadUint64
//go:nosplit
func gyreAtomicLoadUint64(p *uint64) uint64 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpRead, true)
	return gyreLeaveAtomic(gyreRaceLoadUint64(p))
}

//go:linkname gyreAtomicStoreUint64 sync/atomic.StoreUint64
//go:nosplit
func gyreAtomicStoreUint64(p *uint64, v uint64) {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	gyreRaceStoreUint64(p, v)
	racefuncexit()
}

//go:linkname gyreAtomicSwapUint64 sync/atomic.SwapUint64
//go:nosplit
func gyreAtomicSwapUint64(p *uint64, v uint64) uint64 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceSwapUint64(p, v))
}

//go:linkname gyreAtomicCompareAndSwapUint64 sync/atomic.CompareAndSwapUint64
//go:nosplit
func gyreAtomicCompareAndSwapUint64(p *uint64, old, v uint64) bool {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, true)
	return gyreLeaveAtomic(gyreRaceCompareAndSwapUint64(p, old, v))
}

//go:linkname gyreAtomicAddUint64 sync/atomic.AddUint64
//go:nosplit
func gyreAtomicAddUint64(p *uint64, v uint64) uint64 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceAddUint64(p, v))
}

//go:linkname gyreAtomicAndUint64 sync/atomic.AndUint64
//go:nosplit
func gyreAtomicAndUint64(p *uint64, v uint64) uint64 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceAndUint64(p, v))
}

//go:linkname gyreAtomicOrUint64 sync/atomic.OrUint64
//go:nosplit
func gyreAtomicOrUint64(p *uint64, v uint64) uint64 {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceOrUint64(p, v))
}

//go:linkname gyreAtomicLoadUintptr sync/atomic.LoadUintptr
//go:nosplit
func gyreAtomicLoadUintptr(p *uintptr) uintptr {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpRead, true)
	return gyreLeaveAtomic(gyreRaceLoadUintptr(p))
}

//go:linkname gyreAtomicStoreUintptr sync/atomic.StoreUintptr
//go:nosplit
func gyreAtomicStoreUintptr(p *uintptr, v uintptr) {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	gyreRaceStoreUintptr(p, v)
	racefuncexit()
}

//go:linkname gyreAtomicSwapUintptr sync/atomic.SwapUintptr
//go:nosplit
func gyreAtomicSwapUintptr(p *uintptr, v uintptr) uintptr {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceSwapUintptr(p, v))
}

//go:linkname gyreAtomicCompareAndSwapUintptr sync/atomic.CompareAndSwapUintptr
//go:nosplit
func gyreAtomicCompareAndSwapUintptr(p *uintptr, old, v uintptr) bool {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, true)
	return gyreLeaveAtomic(gyreRaceCompareAndSwapUintptr(p, old, v))
}

//go:linkname gyreAtomicAddUintptr sync/atomic.AddUintptr
//go:nosplit
func gyreAtomicAddUintptr(p *uintptr, v uintptr) uintptr {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceAddUintptr(p, v))
}

//go:linkname gyreAtomicAndUintptr sync/atomic.AndUintptr
//go:nosplit
func gyreAtomicAndUintptr(p *uintptr, v uintptr) uintptr {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceAndUintptr(p, v))
}

//go:linkname gyreAtomicOrUintptr sync/atomic.OrUintptr
//go:nosplit
func gyreAtomicOrUintptr(p *uintptr, v uintptr) uintptr {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpWrite, false)
	return gyreLeaveAtomic(gyreRaceOrUintptr(p, v))
}

//go:linkname gyreAtomicLoadPointer sync/atomic.LoadPointer
//go:nosplit
func gyreAtomicLoadPointer(p *unsafe.Pointer) unsafe.Pointer {
	gyreEnterAtomic(unsafe.Pointer(p), gyreOpRead, true)
	return gyreLeaveAtomic(gyreRaceLoadPointer(p))
}
